//! The replicas of a backlog run, with their disks, timers and links.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::take;

use holdfast_cluster::Narrate;
use holdfast_cluster::erased::have_converged;
use holdfast_contract::consistency::History;
use holdfast_contract::protocol::{Effects, Input, Persist, Purpose, Readings, SyncPolicy};
use holdfast_contract::vocabulary::{
    ClientId, Key, Operation, ReplicaId, Reply, Request, Timestamp,
};

use super::{FIRST, Fault, LAGGING};

/// The messages that a slow replica handles in one round.
const SLOW: usize = 32;

/// The messages after which replicas count as flooding each other. This bounds time and memory.
const MOST_MESSAGES: usize = 2_000_000;

/// Hides the protocol's types, so that the rest of a run is compiled once.
pub(super) trait Replicas {
    fn set_fault(&mut self, fault: Option<Fault>);
    /// Stops a replica, which loses what it has not synced.
    fn crash(&mut self, id: ReplicaId);
    /// Starts the replicas that are down.
    fn restart(&mut self);
    fn fire(&mut self, id: ReplicaId, purpose: Purpose);
    fn ask(&mut self, id: ReplicaId, from: ClientId, request: Request);
    /// Syncs the disks, and delivers the messages that were sent so far. Returns the replies.
    fn round(&mut self) -> Result<Vec<(ClientId, Reply)>, String>;
    fn have_converged(&self, keys: &[Key]) -> bool;
    /// A line for each replica, with its steps since the last call.
    fn take_steps(&mut self) -> Vec<String>;
}

pub(super) struct InPlace<P: Narrate> {
    protocol: P,
    machines: [Machine<P>; 3],
    fault: Option<Fault>,
    replies: Vec<(ClientId, Reply)>,
    now: Timestamp,
    sent: usize,
}

struct Machine<P: Narrate> {
    replica: Option<P::Replica>,
    synced: Option<P::Durable>,
    unsynced: Option<P::Durable>,
    timers: BTreeSet<P::Timer>,
    inbox: VecDeque<(ReplicaId, P::Message)>,
    /// The number of steps, by the kind of their input.
    handled: BTreeMap<&'static str, usize>,
}

impl<P: Narrate> Machine<P> {
    const OFF: Self = Self {
        replica: None,
        synced: None,
        unsynced: None,
        timers: BTreeSet::new(),
        inbox: VecDeque::new(),
        handled: BTreeMap::new(),
    };
}

impl<P: Narrate> InPlace<P> {
    pub(super) const fn new(protocol: P) -> Self {
        Self {
            protocol,
            machines: [Machine::OFF; 3],
            fault: None,
            replies: Vec::new(),
            now: Timestamp(0),
            sent: 0,
        }
    }

    fn machine(&mut self, id: ReplicaId) -> &mut Machine<P> {
        &mut self.machines[usize::from(id.0)]
    }

    fn step(&mut self, me: ReplicaId, input: Input<P>) {
        let Machine { replica: Some(replica), handled, .. } = &mut self.machines[usize::from(me.0)]
        else {
            return;
        };
        let kind = match &input {
            Input::Request { .. } => "request",
            Input::Message { message, .. } => P::message_kind(message),
            Input::Timeout(timer) => P::timer_kind(*timer),
        };
        *handled.entry(kind).or_default() += 1;
        let mut effects = Effects::none();
        self.protocol.step_at(me, replica, Readings::new(self.now, 0), input, &mut effects);
        self.carry_out(me, effects);
    }

    fn carry_out(&mut self, me: ReplicaId, Effects { persist, send, reply, arm }: Effects<P>) {
        let own = self.machine(me);
        match persist {
            Some(Persist { durable, sync: SyncPolicy::Lazy }) => own.unsynced = Some(durable),
            Some(Persist { durable, sync: SyncPolicy::BeforeRelease }) => {
                (own.synced, own.unsynced) = (Some(durable), None)
            }
            None => {}
        }
        own.timers.extend(arm);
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
}

impl<P: Narrate> Replicas for InPlace<P> {
    fn set_fault(&mut self, fault: Option<Fault>) {
        self.fault = fault;
        if fault == Some(Fault::Crashed) {
            self.crash(LAGGING);
        }
    }

    fn crash(&mut self, id: ReplicaId) {
        let own = self.machine(id);
        *own =
            Machine { synced: own.synced.take(), handled: take(&mut own.handled), ..Machine::OFF };
    }

    fn restart(&mut self) {
        for id in (0..3).map(ReplicaId) {
            let (own, mut effects) = (&mut self.machines[usize::from(id.0)], Effects::none());
            own.replica.get_or_insert_with(|| {
                self.protocol.start(id, own.synced.as_ref(), self.now, &mut effects)
            });
            self.carry_out(id, effects);
        }
    }

    fn fire(&mut self, id: ReplicaId, purpose: Purpose) {
        for timer in self.machine(id).timers.clone() {
            if self.protocol.purpose(timer) == purpose {
                self.machine(id).timers.remove(&timer);
                self.step(id, Input::Timeout(timer));
            }
        }
    }

    fn ask(&mut self, id: ReplicaId, from: ClientId, request: Request) {
        self.step(id, Input::Request { from, request });
    }

    fn round(&mut self) -> Result<Vec<(ClientId, Reply)>, String> {
        self.now = self.now.plus(1);
        let waiting = self.machines.each_ref().map(|it| it.inbox.len());
        for (id, waiting) in (0..).map(ReplicaId).zip(waiting) {
            if let Some(durable) = self.machine(id).unsynced.take() {
                let notice = self.protocol.synced(&durable);
                self.machine(id).synced = Some(durable);
                notice
                    .into_iter()
                    .for_each(|message| self.step(id, Input::Message { from: id, message }));
            }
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

    fn have_converged(&self, keys: &[Key]) -> bool {
        let mut history = History::new(1);
        keys.iter().for_each(|key| _ = history.invoke(0, Operation::Delete { key: key.clone() }));
        let replicas = self.machines.each_ref().map(|it| it.replica.clone());
        have_converged(&self.protocol, replicas, history)
    }

    fn take_steps(&mut self) -> Vec<String> {
        let active = self.machines.iter_mut().enumerate().filter(|(_, it)| !it.handled.is_empty());
        let lines = active.map(|(id, it)| {
            let steps =
                take(&mut it.handled).into_iter().map(|(kind, count)| format!("{count} × {kind}"));
            format!("- Replica {id} handles {}.", Vec::from_iter(steps).join(", "))
        });
        lines.collect()
    }
}
