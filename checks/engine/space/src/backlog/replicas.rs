//! The replicas of a backlog run, with the links between them.

use std::collections::{BTreeMap, VecDeque};
use std::mem::take;

use holdfast_cluster::Narrate;
use holdfast_cluster::consistency::History;
use holdfast_cluster::erased::{AnyMessage, Erased, have_converged};
use holdfast_contract::bench::Bench;
use holdfast_contract::protocol::{Effects, Input, Protocol, Purpose};
use holdfast_contract::vocabulary::{ClientId, Key, Operation, ReplicaId, Reply, Request};

use super::{FIRST, Fault, LAGGING};

/// The messages that a slow replica handles in one round.
const SLOW: usize = 32;

/// The messages after which replicas count as flooding each other. This bounds time and memory.
const MOST_MESSAGES: usize = 2_000_000;

pub(super) struct Replicas {
    protocol: Erased,
    machines: [Machine; 3],
    fault: Option<Fault>,
    replies: Vec<(ClientId, Reply)>,
    now: u64,
    sent: usize,
}

#[derive(Default)]
struct Machine {
    /// `None` before the first start.
    bench: Option<Bench<Erased>>,
    is_up: bool,
    inbox: VecDeque<(ReplicaId, AnyMessage)>,
    /// The number of steps, by the kind of their input.
    handled: BTreeMap<&'static str, usize>,
}

impl Replicas {
    pub(super) fn new(protocol: &Erased) -> Self {
        let (protocol, machines) = (protocol.clone().unhashed(), Default::default());
        Self { protocol, machines, fault: None, replies: Vec::new(), now: 0, sent: 0 }
    }

    fn machine(&mut self, id: ReplicaId) -> &mut Machine {
        &mut self.machines[usize::from(id.0)]
    }

    fn running(&mut self, id: ReplicaId) -> Option<&mut Bench<Erased>> {
        let Machine { bench, is_up, .. } = self.machine(id);
        bench.as_mut().filter(|_| *is_up)
    }

    fn step(&mut self, me: ReplicaId, input: Input<Erased>) {
        let kind = match &input {
            Input::Request { .. } => "request",
            Input::Message { message, .. } => Erased::message_kind(message),
            Input::Timeout(timer) => Erased::timer_kind(*timer),
        };
        if self.running(me).is_some() {
            *self.machine(me).handled.entry(kind).or_default() += 1;
        }
        self.at(me, |bench| bench.step(input));
    }

    fn at(&mut self, me: ReplicaId, step: impl FnOnce(&mut Bench<Erased>) -> Effects<Erased>) {
        if let Some(effects) = self.running(me).map(step) {
            self.carry_out(me, effects);
        }
    }

    fn carry_out(&mut self, me: ReplicaId, Effects { send, reply, .. }: Effects<Erased>) {
        self.sent += send.len();
        for (to, message) in send {
            let is_cut = self.fault == Some(Fault::CutOff)
                || self.fault == Some(Fault::HalfCutOff) && [me, to].contains(&FIRST);
            let is_deaf = self.fault == Some(Fault::Deaf) && to == FIRST;
            if !(is_cut && [me, to].contains(&LAGGING) || is_deaf) {
                self.machine(to).inbox.push_back((me, message));
            }
        }
        self.replies.extend(reply);
    }

    pub(super) fn set_fault(&mut self, fault: Option<Fault>) {
        self.fault = fault;
        if fault == Some(Fault::Crashed) {
            self.crash(LAGGING);
        }
    }

    /// Stops a replica, which loses what it has not synced.
    pub(super) fn crash(&mut self, id: ReplicaId) {
        self.machine(id).is_up = false;
        self.machine(id).inbox.clear();
    }

    /// Starts the replicas that are down.
    pub(super) fn restart(&mut self) {
        for id in (0..3).map(ReplicaId) {
            if !self.machine(id).is_up {
                let disk = self.machine(id).bench.take().and_then(|it| it.synced);
                let (bench, effects) = Bench::boot(self.protocol.clone(), id.0, disk, self.now);
                (self.machine(id).bench, self.machine(id).is_up) = (Some(bench), true);
                self.carry_out(id, effects);
            }
        }
    }

    pub(super) fn fire(&mut self, id: ReplicaId, purpose: Purpose) {
        for timer in self.running(id).map(|it| it.armed.clone()).unwrap_or_default() {
            if self.protocol.purpose(timer) == purpose {
                self.step(id, Input::Timeout(timer));
            }
        }
    }

    pub(super) fn ask(&mut self, id: ReplicaId, from: ClientId, request: Request) {
        self.step(id, Input::Request { from, request });
    }

    /// Syncs the disks, and delivers the messages that were sent so far. Returns the replies.
    pub(super) fn round(&mut self) -> Result<Vec<(ClientId, Reply)>, String> {
        self.now += 1;
        for bench in self.machines.iter_mut().flat_map(|it| &mut it.bench) {
            bench.now.0 = self.now;
        }
        let waiting = self.machines.each_ref().map(|it| it.inbox.len());
        for (id, waiting) in (0..).map(ReplicaId).zip(waiting) {
            self.at(id, |it| if it.is_unsynced() { it.sync() } else { Effects::none() });
            let is_slow = (id, self.fault) == (LAGGING, Some(Fault::Slow));
            let count = if is_slow { waiting.min(SLOW) } else { waiting };
            for (from, message) in Vec::from_iter(self.machine(id).inbox.drain(..count)) {
                self.step(id, Input::Message { from, message });
                if self.sent > MOST_MESSAGES {
                    return Err(format!(
                        "No recovery: the replicas send over {MOST_MESSAGES} messages"
                    ));
                }
            }
        }
        Ok(take(&mut self.replies))
    }

    pub(super) fn have_converged(&self, keys: &[Key]) -> bool {
        let mut history = History::new(1);
        keys.iter().for_each(|key| _ = history.invoke(0, Operation::Delete { key: key.clone() }));
        let running = |it: &Machine| Some(it.bench.as_ref().filter(|_| it.is_up)?.replica.clone());
        have_converged(&self.protocol, self.machines.each_ref().map(running), history)
    }

    /// A line for each replica, with its steps since the last call.
    pub(super) fn take_steps(&mut self) -> Vec<String> {
        let active = self.machines.iter_mut().enumerate().filter(|(_, it)| !it.handled.is_empty());
        let lines = active.map(|(id, it)| {
            let steps =
                take(&mut it.handled).into_iter().map(|(kind, count)| format!("{count} × {kind}"));
            format!("- Replica {id} handles {}.", Vec::from_iter(steps).join(", "))
        });
        lines.collect()
    }
}
