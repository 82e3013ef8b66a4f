//! Translates a state of the real state machine into the logical relations that the [`proof`] uses.
//! With that translation, `check prove NAME --try` can test a theorem's invariants on the states
//! that the model checker explores.

use std::collections::BTreeSet;

use crate::check::predicates::{durable_of, replica_of, replicas};
use crate::{Durable, Role, SingleLeader, proof};
use holdfast_cluster::View;
use holdfast_contract::vocabulary::{Epoch, LogId, LogPosition};
use holdfast_prove::facts::Facts;

/// Scenarios whose configuration and faults the theorem is about.
pub const SCENARIOS: &[&str] =
    &["majority-elects", "candidate-stands-again", "old-entries-wait-for-a-new-one"];

/// What holds in one state. An entry is named by its epoch and position.
pub fn facts(view: &View<'_, SingleLeader>, facts: &mut Facts) {
    let logs: Vec<_> =
        view.ids().filter_map(|id| Some((id, log_ids(durable_of(view, id)?)))).collect();
    let has = logs.iter().flat_map(|(id, log)| log.iter().map(|entry| (*id, *entry)));
    facts.things::<proof::Replica>(view.ids());
    facts.relation("has", has.map(|(id, entry)| [id.to_string(), named(entry)]));

    let disks = view.ids().filter_map(|id| Some((id, view.disk(id).synced.as_deref()?.durable()?)));
    let synced =
        disks.flat_map(|(id, disk)| log_ids(disk).into_iter().map(move |entry| (id, entry)));
    facts.relation("synced", synced.map(|(id, entry)| [id.to_string(), named(entry)]));

    let entries: BTreeSet<_> = logs.iter().flat_map(|(_, log)| log.iter().copied()).collect();
    let pairs = || entries.iter().flat_map(|one| entries.iter().map(move |other| (*one, *other)));
    let precedes = |(one, other): &(LogId, LogId)| {
        let mut both = logs.iter().filter(|(_, log)| log.contains(other));
        one.position <= other.position && both.any(|(_, log)| log.contains(one))
    };
    let is_before = pairs().filter(precedes).map(|(one, other)| [named(one), named(other)]);
    facts.relation("precedes", is_before);
    facts.function("epoch", entries.iter().map(|entry| (named(*entry), entry.epoch.to_string())));
    facts.relation("created", entries.iter().map(|entry| [named(*entry)]));
    facts.constant("root", named(LogId::default()));

    let committed = view.ids().filter_map(|id| {
        let (log, reached) = (durable_of(view, id)?, replica_of(view, id)?.commit_position);
        Some(log_ids(log).into_iter().filter(move |entry| entry.position <= reached))
    });
    facts.relation("committed", committed.flatten().map(|entry| [named(entry)]));

    let in_role = |is_meant: fn(&Role) -> bool| {
        let such = replicas(view).filter(move |(_, replica)| is_meant(&replica.role));
        such.map(|(id, replica)| [id.to_string(), replica.durable.epoch.to_string()])
    };
    facts.relation("leads", in_role(|role| matches!(role, Role::Leader(_))));
    facts.relation("stands", in_role(|role| matches!(role, Role::Candidate(_))));
    let latest = view.ids().filter_map(|id| Some(durable_of(view, id)?.epoch.0)).max();
    let epochs = || (0..=latest.unwrap_or_default()).map(Epoch);
    let left = view.ids().filter_map(|id| Some((id, durable_of(view, id)?.epoch)));
    let left = left.flat_map(|(id, own)| (0..own.0).map(move |epoch| (id, Epoch(epoch))));
    facts.relation("left", left.map(|(id, epoch)| [id.to_string(), epoch.to_string()]));
    let until = epochs().flat_map(|one| epochs().map(move |other| (one, other)));
    let until = until.filter(|(one, other)| one <= other);
    facts.relation("until", until.map(|(one, other)| [one.to_string(), other.to_string()]));
}

/// The entries of a log, and the root before them.
fn log_ids(durable: &Durable) -> Vec<LogId> {
    let entries = durable.log.iter();
    let log_ids = entries.map(|(position, entry)| LogId { epoch: entry.epoch, position });
    [LogId::default()].into_iter().chain(log_ids).collect()
}

fn named(entry: LogId) -> String {
    if entry.position == LogPosition::ZERO {
        return "the root".to_owned();
    }
    format!("entry {} of {}", entry.position, entry.epoch)
}
