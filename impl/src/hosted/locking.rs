//! Runs the locking protocol (two-phase commit with locks) on a node.

use holdfast_models::multi_leader::locking::{
    Claim, Locking, Message, Replica, Timer, Told, Transaction,
};
use holdfast_models::protocol::Kinds;
use holdfast_models::vocabulary::{
    ClientId, Dot, Refusal, ReplicaId, ReplicaSet, Request, RequestId,
};

use super::{
    Contents, Coordination, Facts, Hosted, LockFacts, Need, Observation, Placement, Service,
};
use crate::config::{Patience, Timers};

/// A bound on logical times and lock counts: at a billion a second it is reached after thirty
/// years.
const LATEST: u64 = 1 << 60;

impl Hosted for Locking {
    type Observer = ();

    const KINDS: &'static [&'static str] = Message::LABELS;

    /// A coordinator without a commit record presumes an abort.
    fn needs_whole_disk(message: &Message) -> bool {
        matches!(message, Message::Decided { commit: false, .. })
    }

    fn kind(message: &Message) -> usize {
        message.number()
    }

    fn patience(&self, timer: Timer, timers: &Timers) -> Patience {
        match timer {
            Timer::Repeat => Patience::exactly(timers.heartbeat),
            Timer::Silence(_) => {
                Patience { at_least: timers.suspect, at_most: timers.suspect_at_most }
            }
        }
    }

    fn asks_again(&self, timer: Timer) -> bool {
        timer == Timer::Repeat
    }

    /// A message from a replica postpones its failure detector, but never a retransmission.
    fn is_put_off(&self, timer: Timer) -> bool {
        match timer {
            Timer::Repeat => false,
            Timer::Silence(_) => true,
        }
    }

    fn is_recovering(replica: &Self::Replica) -> bool {
        replica.durable.recovering.is_some()
    }

    fn last_request(replica: &Replica, client: ClientId) -> Option<RequestId> {
        replica.durable.answered.get(&client).map(|last| last.request)
    }

    fn is_bulky(message: &Message) -> bool {
        matches!(message, Message::Recovered(..))
    }

    fn take_store(message: &mut Message) -> Option<Contents> {
        let Message::Recovered(_, told) = message else { return None };
        Some(Contents::Locked(std::mem::take(&mut told.cells)))
    }

    fn with_store(message: Message, store: Contents) -> Option<Message> {
        let (Message::Recovered(nonce, told), Contents::Locked(cells)) = (message, store) else {
            return None;
        };
        Some(Message::Recovered(nonce, Told { cells, ..told }))
    }

    fn is_plausible(&self, message: &Message) -> bool {
        let could_be = |transaction: &Transaction| {
            transaction.time < LATEST && transaction.coordinator.0 < self.replicas
        };
        match message {
            Message::Granted { transaction, grant }
            | Message::Prepare { transaction, grant, key: _, change: _ } => {
                could_be(transaction) && *grant < LATEST
            }
            Message::Lock(Claim { since, transaction }, _) => {
                could_be(transaction) && *since <= transaction.time
            }
            Message::Prepared(transaction)
            | Message::Refused(transaction)
            | Message::Decided { transaction, .. }
            | Message::Applied(transaction)
            | Message::Inquire(transaction, _) => could_be(transaction),
            Message::Disregard(_) | Message::Disregarded(_) | Message::Recover(_) => true,
            Message::Recovered(_, told) => {
                told.time < LATEST
                    && told.prepared.iter().all(|(_, prepared)| could_be(&prepared.transaction))
                    && told.cells.iter().all(|(_, cell)| {
                        let exists = |id: &ReplicaId| id.0 < self.replicas;
                        cell.grants < LATEST
                            && cell.granted.iter().all(|(id, time)| exists(id) && *time < LATEST)
                    })
            }
        }
    }

    /// The replica that gets a request coordinates it, and all remember the decision. At an
    /// acknowledgement every replica has applied the update, or is prepared to.
    fn service(&self) -> Service {
        let guaranteed_followers = usize::from(self.replicas).saturating_sub(1);
        Service {
            coordination: Coordination::Leader,
            guaranteed_followers,
            reads_compete: false,
            reports_aborts: true,
        }
    }

    fn lacks(&self) -> &'static [Need] {
        &[Need::Sets, Need::Log, Need::Leader, Need::Calls]
    }

    fn undecided(replica: &Replica) -> Vec<Dot> {
        let prepared = replica.durable.prepared.iter().map(|(_, it)| it.transaction);
        prepared.map(|it| Dot { replica: it.coordinator, counter: it.time }).collect()
    }

    fn admits(&self, request: &Request) -> Result<(), Refusal> {
        if self.supports(request) { Ok(()) } else { Err(Refusal::Unsupported) }
    }

    fn observe(&self, replica: &Replica, (): &mut ()) -> Observation {
        let Replica { durable, pending, locks, waiting, .. } = replica;
        let facts = LockFacts {
            pending: pending.len(),
            locked: locks.len(),
            waiting: waiting.values().map(std::collections::BTreeSet::len).sum(),
            prepared: durable.prepared.len(),
            decided: durable.decided.len(),
            registers: durable.cells.len(),
            in_recovery: durable.recovering.is_some(),
        };
        Observation { role: "replica", facts: Facts::Locks(facts) }
    }

    fn placement(&self, _: &Replica) -> Option<Placement> {
        let all = ReplicaSet::first(self.replicas);
        Some(Box::new(move |_| all))
    }

    fn contents(replica: &Replica) -> Contents {
        Contents::Locked(replica.durable.cells.clone())
    }
}
