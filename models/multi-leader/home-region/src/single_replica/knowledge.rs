//! Computes which data a region should have after it has received certain messages, so that checks
//! can compare the real region with that. Single log entries and complete states are merged by the
//! same operation, a semilattice join that never drops a version.

use holdfast_contract::vocabulary::{Map, ReplicaId};

use crate::{Answered, Change, Entry, Record, Settled, Stamp, Told};

/// What an entry of `maker` says.
pub(super) fn of_entry(maker: ReplicaId, entry: &Entry) -> Told {
    let Entry { number, time, epoch, .. } = *entry;
    let answer = |Settled { author, outcome }: &Settled| {
        Map::from_iter([(
            author.client,
            Answered { request: author.request, outcome: outcome.clone(), time },
        )])
    };
    let record = |home, version: Option<_>| {
        Map::from_iter([(
            entry.key.clone(),
            Record { home, epoch, versions: version.into_iter().collect() },
        )])
    };
    let (records, answered) = match &entry.change {
        Change::Put { value, settled } => (
            record(maker, Some((Stamp { epoch, time, home: maker }, value.clone()))),
            answer(settled),
        ),
        Change::Keep(settled) => (Map::default(), answer(settled)),
        Change::Move { to, latest, answered } => (record(*to, latest.clone()), answered.clone()),
    };
    Told {
        time,
        applied: [(maker, number)].into(),
        closed: [(maker, time)].into(),
        records,
        answered,
        generations: Default::default(),
    }
}

/// Adds `other` to `known`.
pub(super) fn join(known: &mut Told, other: &Told) {
    known.time = known.time.max(other.time);
    for (own, theirs) in [(&mut known.applied, &other.applied), (&mut known.closed, &other.closed)]
    {
        for (region, number) in theirs {
            own.insert(*region, *number.max(own.get(region).unwrap_or(number)));
        }
    }
    for (client, theirs) in other.answered.iter() {
        if known.answered.get(client).is_none_or(|own| own.request < theirs.request) {
            known.answered.insert(*client, theirs.clone());
        }
    }
    for (key, theirs) in other.records.iter() {
        let mut own = known.records.get(key).unwrap_or(theirs).clone();
        (own.epoch, own.home) = (own.epoch, own.home).max((theirs.epoch, theirs.home));
        own.versions.extend(theirs.versions.clone());
        known.records.insert(key.clone(), own);
    }
}
