//! Connects the model checker to an unmodified map of multi-value registers from the crate `crdts`.
//! Replicas send each other their operations.

use std::collections::BTreeSet;

use crdts::{CmRDT, MVReg, Map};
use holdfast::prelude::*;
use holdfast::program::{Event, Message, Output, Program};
use serde::{Deserialize, Serialize};

type Registers = Map<String, MVReg<String, u8>, u8>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Settings {
    pub replicas: u8,
}

pub struct Node {
    me: u8,
    replicas: u8,
    map: Registers,
    /// For each replica, the number of its operations that were applied here.
    applied: Vec<usize>,
}

#[derive(Debug, PartialEq)]
pub struct Facts {
    pub applied: Vec<usize>,
    /// What a read of `x` finds.
    pub values: BTreeSet<String>,
}

impl Program for Node {
    type Config = Settings;
    type Facts = Facts;

    fn replicas(settings: &Settings) -> u8 {
        settings.replicas
    }

    fn start(settings: &Settings, me: ReplicaId, _: Option<&[u8]>, _: &mut Output) -> Self {
        let replicas = settings.replicas;
        Self { me: me.0, replicas, map: Map::new(), applied: vec![0; replicas.into()] }
    }

    fn handle(&mut self, event: &Event, out: &mut Output) {
        match event {
            Event::Request(client, request) => {
                self.update(&request.operation, out);
                out.reply(*client, Reply::new(request.id, Outcome::Done));
            }
            Event::Message(from, message) => {
                self.map.apply(serde_json::from_slice(message.bytes()).unwrap());
                self.applied[usize::from(from.0)] += 1;
            }
            Event::Timeout(_) => unreachable!("it arms no timer"),
        }
    }

    fn describe(&self) -> Facts {
        let register = self.map.get(&"x".to_owned()).val.unwrap_or_default();
        Facts { applied: self.applied.clone(), values: register.read().val.into_iter().collect() }
    }

    // No digest: the map's state is private, and its `Debug` text has a hash map. So each history
    // is a state.
}

impl Node {
    fn update(&mut self, operation: &Operation, out: &mut Output) {
        let change = match operation {
            Operation::Write { key, value } => {
                let context = self.map.read_ctx().derive_add_ctx(self.me);
                self.map.update(key.to_string(), context, |it, context| {
                    it.write(value.to_string(), context)
                })
            }
            Operation::Delete { key } => {
                self.map.rm(key.to_string(), self.map.get(&key.to_string()).derive_rm_ctx())
            }
            other => panic!("no scenario asks to {other}"),
        };
        let message = Message::new(&operation.to_string(), &serde_json::to_vec(&change).unwrap());
        for other in (0..self.replicas).filter(|other| *other != self.me) {
            out.send(ReplicaId(other), message.clone());
        }
        self.map.apply(change);
        self.applied[usize::from(self.me)] += 1;
    }
}
