//! Describes messages, timeouts and changes of state in words, for the model checker's traces and
//! sequence diagrams.

use crate::machine::state::Cell;
use crate::{Claim, Durable, Locking, Message, Replica, Timer, Transaction};
use holdfast_cluster::answers::Specified;
use holdfast_cluster::judging::recovery_change;
use holdfast_cluster::{Description, Item, Narrate, Property, View, Violation, derived_kinds};
use holdfast_contract::vocabulary::ReplicaId;

impl Narrate for Locking {
    derived_kinds!();

    const RESTATEMENTS: &'static [Property<Self>] = super::restatements::ALL;
    const ALL_GUARANTEES: &'static [holdfast_cluster::ProtocolGuarantee<Self>] = Self::GUARANTEES;
    const SHARED_INVARIANTS: &'static [Property<Self>] = Property::INVARIANTS;
    const SHARED_LIVENESS: Option<Property<Self>> = Some(Property::REPLICAS_CONVERGE);
    fn violation(property: &str, view: &View<'_, Self>) -> Option<Violation> {
        holdfast_cluster::fault_free::violation(property, view)
    }

    fn message(message: &Message) -> String {
        match message {
            Message::Lock(Claim { transaction, .. }, key) => {
                format!("lock {key} for {transaction}")
            }
            Message::Granted { transaction, grant } => {
                format!("locked for {transaction}, with fencing token {grant}")
            }
            Message::Prepare { transaction, key, grant, change } => {
                let value = change.value.as_ref().map_or("nothing".to_owned(), ToString::to_string);
                format!("prepare {key} = {value} for {transaction}, with fencing token {grant}")
            }
            Message::Prepared(transaction) => format!("prepared for {transaction}"),
            Message::Refused(transaction) => format!("refused for {transaction}"),
            Message::Decided { transaction, commit: true, .. } => format!("commit {transaction}"),
            Message::Decided { transaction, commit: false, .. } => format!("abort {transaction}"),
            Message::Applied(transaction) => format!("applied {transaction}"),
            Message::Inquire(transaction, _) => {
                format!("what is the decision about {transaction}?")
            }
            Message::Disregard(_) => {
                "my disk may have lost my locks and votes: do not count on them".to_owned()
            }
            Message::Disregarded(_) => "I no longer count on your locks and votes".to_owned(),
            Message::Recover(_) => "send me your state".to_owned(),
            Message::Recovered(_, told) => {
                let held = told
                    .cells
                    .iter()
                    .filter_map(|(key, cell)| Some(format!("{key} = {}", cell.value.as_ref()?)));
                let prepared =
                    told.prepared.iter().map(|(_, it)| format!("prepared {}", it.transaction));
                let recovering = if told.is_recovering { ", and am recovering" } else { "" };
                format!(
                    "I have [{}]{recovering}",
                    held.chain(prepared).collect::<Vec<_>>().join(", ")
                )
            }
        }
    }

    fn timeout(timer: Timer) -> String {
        match timer {
            Timer::Repeat => "repeats unanswered messages".to_owned(),
            Timer::Silence(replica) => format!("suspects {replica}"),
        }
    }

    fn describe(&self, replica: &Replica) -> Description {
        let pending = replica.pending.iter().map(|(transaction, pending)| {
            Item::new(format!("{}: {}", short(transaction), pending.request.operation))
                .tentative(true)
        });
        let locks = replica
            .locks
            .iter()
            .map(|(key, lock)| Item::new(format!("{key} for {}", short(&lock.holder))));
        let waiting = replica.waiting.iter().flat_map(|(key, queue)| {
            queue.iter().map(move |it| {
                Item::new(format!("{} waits for {key}", short(&it.transaction))).tentative(true)
            })
        });
        Description::default()
            .with_items("coordinates", pending)
            .with_items("locks", locks.chain(waiting))
            .and(self.describe_durable(&replica.durable))
    }

    fn describe_durable(&self, durable: &Durable) -> Description {
        let prepared = durable.prepared.iter().map(|(key, prepared)| {
            let value =
                prepared.change.value.as_ref().map_or("nothing".to_owned(), ToString::to_string);
            Item::new(format!("{key} = {value} for {}", short(&prepared.transaction)))
                .tentative(true)
        });
        let held = durable
            .cells
            .iter()
            .filter_map(|(key, cell)| Some(Item::new(format!("{key} = {}", cell.value.as_ref()?))));
        Description::default()
            .with_some("recovering", durable.recovering.map(|_| "yes"))
            .with_items("committed", durable.decided.iter().map(|(it, _)| Item::new(short(it))))
            .with_items("prepared", prepared)
            .with_items("holds", held)
    }

    fn refusal(
        &self,
        _: &Replica,
        _: ReplicaId,
        message: &Message,
        after: &Replica,
    ) -> Option<String> {
        let Message::Lock(Claim { transaction, .. }, key) = message else { return None };
        let prepared = after.durable.prepared.get(key).map(|prepared| prepared.transaction);
        let holder = prepared.or(after.locks.get(key).map(|lock| lock.holder))?;
        (holder != *transaction).then(|| format!("does not grant the lock: {holder} holds {key}"))
    }

    fn change(&self, before: Option<&Replica>, after: &Replica) -> Vec<String> {
        let mut told = recovery_change::<Self>(before, after, "promises");
        for (key, cell) in after.durable.cells.iter() {
            let was = before.map_or_else(Cell::default, |before| before.durable.cell(key));
            if was.value != cell.value {
                let value = cell.value.as_ref().map_or("nothing".to_owned(), ToString::to_string);
                told.push(format!("holds {key} = {value}"));
            }
        }
        for (key, prepared) in after.durable.prepared.iter() {
            if before.is_none_or(|before| before.durable.prepared.get(key) != Some(prepared)) {
                told.push(format!("is prepared for {}", prepared.transaction));
            }
        }
        for (key, lock) in &after.locks {
            if before.is_none_or(|before| before.locks.get(key) != Some(lock)) {
                told.push(format!("locks {key} for {}", lock.holder));
            }
        }
        for (key, waiting) in &after.waiting {
            if before.is_none_or(|before| before.waiting.get(key) != Some(waiting)) {
                let waiting: Vec<_> = waiting.iter().map(|it| it.transaction.to_string()).collect();
                told.push(format!("lets {} wait for {key}", waiting.join(" and ")));
            }
        }
        told
    }
}

/// A transaction by its time and its coordinator.
fn short(transaction: &Transaction) -> String {
    format!("{} of {}", transaction.time, transaction.coordinator)
}
