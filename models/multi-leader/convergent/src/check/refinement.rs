//! Whether the machine that runs takes the steps of the [`proof`](crate::proof), and no others: registers and sets change
//! only by updates that their replica has not received before, and in the way that the proof allows.

use std::collections::BTreeSet;

use crate::{Cell, Change, Convergent, Durable, Event, Register, RegisterRule, Version};
use holdfast_cluster::judging::durable_of;
use holdfast_cluster::properties;
use holdfast_contract::vocabulary::{Dot, Key};

properties! { for Convergent;

    /// Every step of a replica is a step of the proved protocol, or changes nothing that the proof speaks of.
    pub const STEPS_ARE_PROVED = transition("steps-are-proved", |before, after| {
        before.ids().all(|id| {
            let nothing = Durable::default();
            let was = durable_of(before, id).unwrap_or(&nothing);
            let is = durable_of(after, id).unwrap_or(&nothing);
            is_proved(before.protocol(), was, is)
        })
    });
}

/// "receive": a replica receives some updates.
fn is_proved(policy: &Convergent, was: &Durable, is: &Durable) -> bool {
    if was.cells == is.cells && was.delivered == is.delivered {
        return true;
    }
    let is_new = |(dot, _): &(&Dot, &Event)| !was.delivered.contains(**dot);
    let new: Vec<_> = is.events.iter().filter(is_new).map(|(_, event)| event).collect();
    let keys = was.cells.iter().chain(is.cells.iter()).map(|(key, _)| key);
    was.delivered.is_subset(&is.delivered)
        && keys.collect::<BTreeSet<_>>().into_iter().all(|key| {
            let new: Vec<_> = new.iter().copied().filter(|event| event.key == *key).collect();
            let (old, now) = (cell(was, key), cell(is, key));
            shows_the_winner(policy.register, &old.register, &now.register, &new)
                && contains_what_stays(was, is, [&old, &now], &new)
        })
}

fn cell(durable: &Durable, key: &Key) -> Cell {
    durable.cells.get(key).cloned().unwrap_or_default()
}

/// The version of a register that an update writes.
fn written(event: &Event) -> Option<Version> {
    let (value, beside) = match &event.change {
        Change::Write(value) => (value, BTreeSet::new()),
        Change::Replace { value, beside } => (value, beside.clone()),
        Change::Add(_)
        | Change::Bring(_)
        | Change::Include(_)
        | Change::Exclude { .. }
        | Change::Insert { .. }
        | Change::Erase(_)
        | Change::Give { .. } => return None,
    };
    let Event { dot, past, stamp, author, .. } = event.clone();
    Some(Version { dot, past, beside, stamp, author, value: value.clone() })
}

/// A register shows the last of all writes in an order that is the same everywhere; or all that no other write has seen.
fn shows_the_winner(rule: RegisterRule, was: &Register, is: &Register, new: &[&Event]) -> bool {
    let new = new.iter().copied().filter_map(written);
    let all: Vec<_> = was.versions().iter().cloned().chain(new).collect();
    let stay: BTreeSet<_> = if rule == RegisterRule::KeepAll {
        let is_seen = |dot| all.iter().any(|other| other.knows(dot));
        all.iter().map(|version| version.dot).filter(|dot| !is_seen(*dot)).collect()
    } else {
        let time = |of: &Version| (rule != RegisterRule::HighestReplica).then_some(of.stamp);
        let winner = all.iter().max_by_key(|version| (time(version), version.dot));
        winner.map(|version| version.dot).into_iter().collect()
    };
    is.versions().iter().map(|version| version.dot).eq(stay)
}

/// A set contains the additions that no update has removed. Removals that come first are remembered.
fn contains_what_stays(
    was: &Durable,
    is: &Durable,
    [old, now]: [&Cell; 2],
    new: &[&Event],
) -> bool {
    let (mut additions, mut removed) = (BTreeSet::new(), BTreeSet::new());
    for event in new {
        match &event.change {
            Change::Include(_) => _ = additions.insert(event.dot),
            Change::Exclude { additions, .. } => removed.extend(additions.iter().copied()),
            Change::Write(_)
            | Change::Add(_)
            | Change::Bring(_)
            | Change::Insert { .. }
            | Change::Erase(_)
            | Change::Replace { .. }
            | Change::Give { .. } => {}
        }
    }
    let is_there = |dot: &Dot| !removed.contains(dot) && was.removed.get(dot).is_none();
    let is_remembered = |dot: &Dot| is.delivered.contains(*dot) || is.removed.get(dot).is_some();
    additions.extend(old.set.additions());
    additions.retain(is_there);
    additions == now.set.additions().collect() && removed.iter().all(is_remembered)
}
