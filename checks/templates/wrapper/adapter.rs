//! The adapter: it passes events to the library, and tells what the library saves, sends and
//! answers.

use std::collections::BTreeSet;

use holdfast::prelude::*;
use holdfast::program::{Event, Message, Output, Program};
use serde::{Deserialize, Serialize};

use crate::library::Register;

const PRIMARY: ReplicaId = ReplicaId(0);
const BACKUP: ReplicaId = ReplicaId(1);

/// The settings that scenarios may vary.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Settings {}

pub struct Node {
    me: ReplicaId,
    register: Register,
    /// The writes that were passed to the library. A request may arrive twice.
    taken: BTreeSet<String>,
}

/// What properties and traces see.
#[derive(Debug, PartialEq)]
pub struct Facts {
    pub value: Option<String>,
}

impl Program for Node {
    type Config = Settings;
    type Facts = Facts;

    fn replicas(_: &Settings) -> u8 {
        2
    }

    fn start(_: &Settings, me: ReplicaId, disk: Option<&[u8]>, _: &mut Output) -> Self {
        let mut node = Self { me, register: Register::default(), taken: BTreeSet::new() };
        if let [number, value, ref taken @ ..] = words(disk.unwrap_or_default())[..] {
            node.register = Register { number: number.parse().unwrap(), value: Some(value.into()) };
            node.taken = taken.iter().map(|name| (*name).to_owned()).collect();
        }
        node
    }

    fn handle(&mut self, event: &Event, out: &mut Output) {
        match event {
            Event::Request(client, request) => self.request(*client, request, out),
            Event::Message(_, message) => {
                let [number, value, client, request] = words(message.bytes())[..] else { return };
                self.register.copy(number.parse().unwrap(), value);
                let done = Reply::new(RequestId(request.parse().unwrap()), Outcome::Done);
                out.reply(ClientId(client.parse().unwrap()), done);
            }
            // `Output::arm` starts a timer.
            Event::Timeout(_) => {}
        }
        if let Register { number, value: Some(value) } = &self.register {
            let taken = Vec::from_iter(self.taken.iter().cloned()).join(" ");
            out.save(format!("{number} {value} {taken}").as_bytes(), SyncPolicy::BeforeRelease);
        }
    }

    fn describe(&self) -> Facts {
        Facts { value: self.register.value.clone() }
    }

    /// All state that can affect a later step. An audit tests that.
    fn digest(&self) -> Option<String> {
        Some(format!("{:?} {:?}", self.register, self.taken))
    }
}

impl Node {
    /// The primary takes writes, and the backup answers reads. A request without an answer stays
    /// open.
    fn request(&mut self, client: ClientId, request: &Request, out: &mut Output) {
        let name = format!("{}.{}", client.0, request.id.0);
        match &request.operation {
            Operation::Write { value, .. } if self.me == PRIMARY && self.taken.insert(name) => {
                let number = self.register.write(&value.to_string());
                let bytes = format!("{number} {value} {} {}", client.0, request.id.0);
                let text = format!("copy {number}: {value}");
                out.send(BACKUP, Message::new(&text, bytes.as_bytes()));
            }
            Operation::Read { .. } if self.me == BACKUP => {
                let value = self.register.value.as_deref().map(Value::from);
                out.reply(client, Reply::new(request.id, Outcome::Found(value)));
            }
            _ => {}
        }
    }
}

fn words(bytes: &[u8]) -> Vec<&str> {
    str::from_utf8(bytes).unwrap().split_whitespace().collect()
}
