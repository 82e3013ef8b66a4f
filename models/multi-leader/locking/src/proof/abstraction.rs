//! Translates a state of the real state machine into the logical predicates (relations) in which
//! the [`proof`] is written. With this translation, the invariants of the protocol's safety theorem
//! can be tested on the states that the model checker explores.

use std::collections::BTreeMap;

use crate::check::predicates::Moment;
use crate::{Transaction, proof};
use holdfast_cluster::judging::durables;
use holdfast_contract::vocabulary::Key;
use holdfast_prove::facts::Facts;

/// Scenarios whose configuration and faults the theorem is about.
pub const SCENARIOS: &[&str] =
    &["locked-everywhere", "old-messages-arrive-again", "coordinator-crashes"];

/// What holds in one state.
pub fn facts(view: &Moment<'_>, facts: &mut Facts) {
    let locks = || {
        let locks =
            view.running().flat_map(|(id, replica)| replica.locks.iter().map(move |of| (id, of)));
        locks.map(|(id, (key, lock))| (id, lock.holder, key))
    };
    let prepared = || {
        let kept = durables(view).flat_map(|(id, of)| of.prepared.iter().map(move |of| (id, of)));
        kept.map(|(id, (key, prepared))| (id, prepared.transaction, key))
    };
    let coordinated = view.running().flat_map(|(_, replica)| &replica.pending);
    let coordinated =
        coordinated.filter_map(|(of, pending)| Some((*of, pending.request.operation.key()?)));
    let holding = locks().chain(prepared()).map(|(_, transaction, key)| (transaction, key));
    let keys: BTreeMap<Transaction, &Key> = coordinated.chain(holding).collect();
    let is_granted = |(transaction, key): (&Transaction, &&Key)| {
        let (transaction, key) = (*transaction, *key);
        let granted = durables(view).filter(move |(_, durable)| {
            let cell = durable.cell(key);
            let youngest = cell.granted.get(&transaction.coordinator);
            youngest.is_some_and(|youngest| *youngest >= transaction.time)
        });
        granted.map(move |(id, _)| [id.to_string(), transaction.to_string()]).collect::<Vec<_>>()
    };
    facts.things::<proof::Replica>(view.ids());
    facts.relation("locked", locks().map(|(id, of, _)| [id.to_string(), of.to_string()]));
    facts.relation("prepared", prepared().map(|(id, of, _)| [id.to_string(), of.to_string()]));
    facts.relation("spent", keys.iter().flat_map(is_granted));
    facts.function("key", keys.iter().map(|(of, key)| (of.to_string(), key.to_string())));
}
