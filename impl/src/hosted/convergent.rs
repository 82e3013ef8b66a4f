//! Runs convergent multi-leader replication (CRDTs) on a node.

use holdfast_models::multi_leader::convergent::{
    Baseline, Convergent, Durable, Fork, Message, Propagation, Repetitions, Replica, SavedWrite,
    Timer, Told, Topology, bytes_of,
};
use holdfast_models::protocol::Kinds;
use holdfast_models::vocabulary::{
    Author, ClientId, Context, Dot, Refusal, ReplicaId, Request, RequestId,
};

use super::cells::CellObserver;
use super::plausible::Plausible;
use super::{
    Backlog, CellFacts, Contents, Coordination, Facts, Hosted, Need, Observation, Service,
    UpdateOrder,
};
use crate::config::{Patience, Timers};

/// Repetitions longer than this are sent one message at a time: a replica that still misses updates
/// asks again.
const BULK: usize = 8 << 10;

impl Hosted for Convergent {
    type Observer = CellObserver;

    const KINDS: &'static [&'static str] = Message::LABELS;

    const NAMES_UPDATES: bool = true;

    const UPDATE_ORDER: UpdateOrder = UpdateOrder::Local;

    fn lacks(&self) -> &'static [Need] {
        &[Need::Agreement, Need::Log, Need::Leader, Need::Calls]
    }

    /// A recovering replica accepts no update.
    fn follows(replica: &Replica, earlier: Author) -> bool {
        Self::is_recovering(replica)
            || Self::last_request(replica, earlier.client) >= Some(earlier.request)
    }

    /// Replicas that exchange states confirm nothing.
    fn backlog(&self, me: ReplicaId, replica: &Replica) -> Option<Backlog> {
        let last = replica.durable.delivered.counter(me);
        // After a restart, only the events that are kept show what the others have.
        let oldest = replica.durable.events.after(Some(&Dot { replica: me, counter: 0 })).next();
        let all_have =
            oldest.filter(|(dot, _)| dot.replica == me).map_or(last, |(dot, _)| dot.counter - 1);
        let known = |id| replica.known.get(&id).map_or(0, |it| it.counter(me)).max(all_have);
        let confirmed = self.neighbours(me).iter().map(|id| (id, known(id))).collect();
        (self.propagation == Propagation::Events).then_some(Backlog { last, confirmed })
    }

    fn announced(&self, me: ReplicaId, message: &Message) -> Vec<Dot> {
        let Message::Events(events) = message else { return Vec::new() };
        let is_first_hand = |dot: &Dot| dot.replica == me || self.topology != Topology::AllToAll;
        events.iter().map(|event| event.dot).filter(is_first_hand).collect()
    }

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

    fn is_recovering(replica: &Self::Replica) -> bool {
        replica.durable.recovering.is_some()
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
        durable.recovering.is_none().then(|| durable.delivered.counter(author))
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
            in_recovery: durable.recovering.is_some(),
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
