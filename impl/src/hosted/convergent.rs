//! Runs convergent multi-leader replication (CRDTs) on a node.

use holdfast_models::multi_leader::convergent::{
    Baseline, Convergent, Durable, Fork, Message, Propagation, Repetitions, Replica, SavedWrite,
    Timer, Told, bytes_of,
};
use holdfast_models::protocol::Kinds;
use holdfast_models::vocabulary::{ClientId, Context, Refusal, ReplicaId, Request, RequestId};

use super::cells::CellObserver;
use super::plausible::Plausible;
use super::{CellFacts, Contents, Coordination, Facts, Hosted, Observation, Service};
use crate::config::{Patience, Timers};

/// Updates longer than this are sent one message at a time: a replica that misses others asks for
/// them.
const BULK: usize = 8 << 10;

impl Hosted for Convergent {
    type Observer = CellObserver;

    const KINDS: &'static [&'static str] = Message::LABELS;

    const NAMES_UPDATES: bool = true;

    fn kind(message: &Message) -> usize {
        message.number()
    }

    fn patience(&self, timer: Timer, timers: &Timers) -> Patience {
        match (timer, self.propagation) {
            (Timer::Gossip, Propagation::Events) => Patience::exactly(timers.heartbeat),
            // Randomised, so that replicas do not send their whole states at the same moment.
            (Timer::Gossip, Propagation::States) => {
                Patience { at_least: timers.compare / 2, at_most: timers.compare }
            }
        }
    }

    fn is_put_off(&self, timer: Timer) -> bool {
        match timer {
            Timer::Gossip => false,
        }
    }

    fn is_in_doubt(replica: &Self::Replica) -> bool {
        replica.durable.doubt.is_some()
    }

    fn last_request(replica: &Replica, client: ClientId) -> Option<RequestId> {
        replica.durable.answered.get(&client).map(|last| last.request)
    }

    fn saved_writes(
        &self,
        me: ReplicaId,
        durable: &Durable,
        fork: Fork,
        baseline: Option<&Baseline>,
    ) -> Vec<SavedWrite> {
        if self.propagation == Propagation::States {
            tracing::warn!(
                "with propagation = \"states\", removals from sets on the old copy cannot be repeated or listed"
            );
        }
        self.save(me, durable, fork, baseline)
    }

    fn repetitions(&self, me: ReplicaId, replica: &Replica, saved: Vec<SavedWrite>) -> Repetitions {
        self.repeat(me, replica, saved)
    }

    fn state_request(&self) -> Option<Message> {
        self.can_recover().then_some(Message::Inspect)
    }

    fn state_in(message: &Message) -> Option<&Told> {
        let Message::Inspected(told) = message else { return None };
        Some(told)
    }

    fn reconciles(&self, replica: &Replica, peer: ReplicaId, state: &Told) -> bool {
        Self::reconciles(self, replica, peer, state)
    }

    fn mark_fork(blank: &mut Durable, me: ReplicaId, fork: Fork) {
        fork.mark(me, blank);
    }

    fn applied_updates(durable: &Durable, author: ReplicaId) -> Option<u64> {
        durable.doubt.is_none().then(|| durable.delivered.counter(author))
    }

    fn new_baseline(
        durable: &Durable,
        me: ReplicaId,
        stored: Option<&Baseline>,
    ) -> Option<Baseline> {
        let is_valid = stored.is_some_and(|it| it.reaches(durable, me));
        (!is_valid).then(|| Baseline::of(durable, me))
    }

    fn is_bulky(message: &Message) -> bool {
        match message {
            Message::Events(events) => bytes_of(events) > BULK,
            Message::Have(_) | Message::Want(_) | Message::Inspect => false,
            Message::State(_) | Message::Relay(_) | Message::Inspected(_) => true,
            Message::Recovery(message) => message.state().is_some(),
        }
    }

    fn take_store(message: &mut Message) -> Option<Contents> {
        state_in(message).map(|told| Contents::Cells(std::mem::take(&mut told.cells)))
    }

    fn with_store(mut message: Message, store: Contents) -> Option<Message> {
        let Contents::Cells(cells) = store else { return None };
        state_in(&mut message)?.cells = cells;
        Some(message)
    }

    fn is_control(message: &Message) -> bool {
        matches!(message, Message::Have(_) | Message::Want(_))
    }

    fn split(message: &mut Message) -> Option<Message> {
        let Message::Events(events) = message else { return None };
        (events.len() > 1).then(|| Message::Events(events.split_off(events.len() / 2)))
    }

    fn coalesce(&self, earlier: &mut Message, later: Message, room: usize) -> Option<Message> {
        Self::coalesce(self, earlier, later, room)
    }

    fn is_plausible(&self, message: &Message) -> bool {
        let plausible = Plausible { policy: self };
        match message {
            Message::Events(events) => {
                events.len() <= usize::from(self.batch)
                    && events.iter().all(|event| plausible.event(event))
            }
            Message::Have(context) => plausible.context(context),
            Message::State(told) | Message::Relay(told) | Message::Inspected(told) => {
                plausible.told(told)
            }
            Message::Want(want) => plausible.want(want),
            Message::Recovery(message) => message.state().is_none_or(|told| plausible.told(told)),
            Message::Inspect => true,
        }
    }

    /// No number of other replicas is guaranteed to hold an acknowledged update.
    fn service(&self) -> Service {
        Service {
            coordination: Coordination::Keeper,
            guaranteed_followers: 0,
            reads_compete: false,
            reports_aborts: false,
        }
    }

    fn admits(&self, request: &Request) -> Result<(), Refusal> {
        let is_plausible =
            request.terms.context.iter().all(|context| Plausible { policy: self }.context(context));
        if is_plausible && self.supports(request) { Ok(()) } else { Err(Refusal::Unsupported) }
    }

    fn observe(&self, replica: &Replica, observer: &mut CellObserver) -> Observation {
        let durable = &replica.durable;
        observer.look_at(&durable.cells);
        let reached = |context: &Context| -> Vec<(ReplicaId, u64)> {
            self.ids().map(|id| (id, context.latest(id))).collect()
        };
        let facts = CellFacts {
            keys: observer.shown,
            cells: durable.cells.len(),
            erased: observer.erased,
            tombstones: durable.removed.len(),
            delivered: reached(&durable.delivered),
            seen: reached(&durable.seen),
            early: replica.waiting.len(),
            untold: durable.events.len(),
            digest: format!("{:016x}", observer.digest),
            in_doubt: durable.doubt.is_some(),
        };
        Observation { role: "leader", facts: Facts::Cells(facts) }
    }

    fn contents(replica: &Replica) -> Contents {
        Contents::Cells(replica.durable.cells.clone())
    }
}

/// The sender's state in a message, if it has one.
const fn state_in(message: &mut Message) -> Option<&mut Told> {
    match message {
        Message::State(told) | Message::Relay(told) | Message::Inspected(told) => Some(told),
        Message::Recovery(message) => message.state_mut(),
        Message::Events(_) | Message::Have(_) | Message::Want(_) | Message::Inspect => None,
    }
}

#[cfg(test)]
mod tests;
