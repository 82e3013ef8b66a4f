//! Whether the machine that runs takes the steps of the [`proof`](crate::proof), and no others.
//!
//! What one replica does is looked up at the others: a coordinator commits what all are prepared for, and replicas apply
//! what the coordinator has committed. Locks are volatile, so a crash releases them.

use std::collections::BTreeMap;

use super::predicates::Moment;
use crate::{Cell, Durable, Locking, Pending, Prepared, Replica, Transaction};
use holdfast_cluster::judging::durable_of;
use holdfast_cluster::properties;
use holdfast_contract::vocabulary::{Key, ReplicaId};

properties! { for Locking;

    /// Every step of a replica is a step of the proved protocol, or changes nothing that the proof speaks of.
    pub const STEPS_ARE_PROVED = transition("steps-are-proved", |before, after| {
        before.ids().all(|id| {
            let nothing = Durable::default();
            let was = durable_of(before, id).unwrap_or(&nothing);
            let is = durable_of(after, id).unwrap_or(&nothing);
            let (ran, runs) = (before.replica(id), after.replica(id));
            Step { before, id, was, is, ran, runs }.is_proved()
        })
    });
}

/// A step of one replica.
struct Step<'a, 'b> {
    before: &'a Moment<'b>,
    id: ReplicaId,
    was: &'a Durable,
    is: &'a Durable,
    /// The replica before the step, and after it, if it runs.
    ran: Option<&'a Replica>,
    runs: Option<&'a Replica>,
}

fn holder(replica: Option<&Replica>, key: &Key) -> Option<Transaction> {
    replica?.locks.get(key).map(|lock| lock.holder)
}

/// Whether the key of `cell` was granted to `transaction`, or to a younger one of its coordinator.
fn is_granted(cell: &Cell, transaction: Transaction) -> bool {
    let youngest = cell.granted.get(&transaction.coordinator);
    youngest.is_some_and(|youngest| *youngest >= transaction.time)
}

impl Step<'_, '_> {
    fn is_proved(&self) -> bool {
        let keeps = |(key, _): (&Key, &Cell)| self.is.cells.get(key).is_some();
        let is_proved_at = |(key, _): (&Key, &Cell)| {
            self.is_a_lock(key) && self.is_a_vote(key) && self.is_an_outcome(key)
        };
        self.was.cells.iter().all(keeps)
            && self.is.cells.iter().all(is_proved_at)
            && self.is_a_request()
            && self.is_a_decision()
    }

    /// "lock" and "unlock": a free key is granted, and to no transaction twice.
    fn is_a_lock(&self, key: &Key) -> bool {
        let (was, is) = (self.was.cell(key), self.is.cell(key));
        let remembers = |(coordinator, time): (&ReplicaId, &u64)| {
            is_granted(&is, Transaction { time: *time, coordinator: *coordinator })
        };
        let is_new = |new: &Transaction| holder(self.ran, key) != Some(*new);
        was.granted.iter().all(remembers)
            && holder(self.runs, key).filter(is_new).is_none_or(|new| {
                !is_granted(&was, new)
                    && is_granted(&is, new)
                    && self.is.prepared.get(key).is_none()
            })
    }

    /// "prepare": the transaction holds the lock, and its coordinator asked for this change.
    fn is_a_vote(&self, key: &Key) -> bool {
        let Some(Prepared { transaction, change }) = self.is.prepared.get(key) else { return true };
        if self.was.is_prepared(*transaction, key) {
            return true;
        }
        let holds = holder(self.ran, key) == Some(*transaction);
        // An aborted transaction is no longer pending, but its messages may arrive.
        let asks = |pending: &Pending| pending.change.as_ref() == Some(change);
        holds && holder(self.runs, key).is_none() && self.pending(*transaction).is_none_or(asks)
    }

    /// "apply" or "drop": what the coordinator has decided. Nothing else changes a value.
    fn is_an_outcome(&self, key: &Key) -> bool {
        let (old, new) = (self.was.cell(key).value, self.is.cell(key).value);
        let ended =
            self.was.prepared.get(key).filter(|of| !self.is.is_prepared(of.transaction, key));
        let Some(Prepared { transaction, change }) = ended else { return old == new };
        if self.is_committed(*transaction) {
            new == change.value
        } else {
            old == new && self.pending(*transaction).is_none()
        }
    }

    /// "ask to prepare": all replicas have locked the key. A transaction has a new name.
    fn is_a_request(&self) -> bool {
        let nothing = BTreeMap::new();
        let before = self.ran.map_or(&nothing, |replica| &replica.pending);
        let after = self.runs.map_or(&nothing, |replica| &replica.pending);
        after.iter().all(|(transaction, pending)| {
            let known = before.get(transaction);
            let is_named = known.is_some() || transaction.time > self.was.time;
            let asked = known.is_some_and(|known| known.change.is_some());
            let is_locked = |key| {
                let is_granted = |durable: &Durable| is_granted(&durable.cell(key), *transaction);
                is_granted(self.is) && self.others().all(is_granted)
            };
            let key = pending.request.operation.key();
            is_named && (asked || pending.change.is_none() || key.is_some_and(is_locked))
        })
    }

    /// "commit": all replicas are prepared. A decision is kept until all have applied it.
    fn is_a_decision(&self) -> bool {
        let (was, is) = (&self.was.decided, &self.is.decided);
        let is_voted = |(transaction, key): (&Transaction, &Key)| {
            let is_prepared = |durable: &Durable| durable.is_prepared(*transaction, key);
            was.get(transaction).is_some()
                || is_prepared(self.was) && self.others().all(is_prepared)
        };
        let is_over = |(transaction, key): (&Transaction, &Key)| {
            let is_prepared = |durable: &Durable| durable.is_prepared(*transaction, key);
            is.get(transaction).is_some()
                || !is_prepared(self.is) && !self.others().any(is_prepared)
        };
        is.iter().all(is_voted) && was.iter().all(is_over)
    }

    /// The transaction, if its coordinator runs and has not decided it.
    fn pending(&self, transaction: Transaction) -> Option<&Pending> {
        let coordinator = transaction.coordinator;
        let runs =
            if coordinator == self.id { self.runs } else { self.before.replica(coordinator) };
        runs?.pending.get(&transaction)
    }

    fn is_committed(&self, transaction: Transaction) -> bool {
        let coordinator = transaction.coordinator;
        let is_own = coordinator == self.id;
        let durable = if is_own { Some(self.is) } else { durable_of(self.before, coordinator) };
        durable.is_some_and(|durable| durable.decided.get(&transaction).is_some())
    }

    fn others(&self) -> impl Iterator<Item = &Durable> {
        let others = self.before.ids().filter(|id| *id != self.id);
        others.filter_map(|id| durable_of(self.before, id))
    }
}
