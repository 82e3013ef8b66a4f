//! Defines the records with which the home-region protocol writes changes of its durable state to
//! disk.

use std::collections::BTreeMap;

use holdfast_models::multi_leader::home_region::{Answered, Durable, Entry, Record, Stamp};
use holdfast_models::recovery::{Attempt, Generations};
use holdfast_models::vocabulary::{ClientId, Key, ReplicaId};
use serde::{Deserialize, Deserializer, Serialize};

use super::entries::{Entries, entries, with};
use super::{Journal, former};

/// The difference between two durable states.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegionChange {
    pub(super) time: u64,
    pub(super) applied: BTreeMap<ReplicaId, u64>,
    pub(super) closed: BTreeMap<ReplicaId, u64>,
    pub(super) records: Vec<(Key, RecordChange)>,
    pub(super) answered: Entries<ClientId, Answered>,
    pub(super) entries: Entries<u64, Entry>,
    /// The generations, if they have changed.
    pub(super) generations: Option<Generations>,
    pub(super) recovering: Option<Attempt>,
}

/// The difference between two records of a key. The first two variants are encoded like the
/// `Option` that 0.6.0 wrote.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum RecordChange {
    Removed,
    Replaced(Record),
    /// `added` has only the new versions. Snapshot reads keep many while a region is down.
    Amended {
        added: Record,
        dropped: Vec<Stamp>,
    },
}

/// A record with at most this many versions is written whole.
const FEW_VERSIONS: usize = 16;

impl RecordChange {
    fn between(before: Option<&Record>, after: Option<&Record>) -> Self {
        let Some(after) = after else { return Self::Removed };
        let Some(before) = before.filter(|_| after.versions.len() > FEW_VERSIONS) else {
            return Self::Replaced(after.clone());
        };
        let new = after.versions.iter().filter(|(at, it)| before.versions.get(at) != Some(it));
        let added = Record { versions: new.map(|(at, it)| (*at, it.clone())).collect(), ..*after };
        let dropped = before.versions.keys().filter(|at| !after.versions.contains_key(at));
        Self::Amended { added, dropped: dropped.copied().collect() }
    }

    fn applied_to(self, before: Option<&Record>) -> Result<Option<Record>, String> {
        match self {
            Self::Removed => Ok(None),
            Self::Replaced(record) => Ok(Some(record)),
            Self::Amended { added, dropped } => {
                let mut versions = before.ok_or("a change of a missing record")?.versions.clone();
                dropped.iter().for_each(|at| drop(versions.remove(at)));
                versions.extend(added.versions);
                Ok(Some(Record { versions, ..added }))
            }
        }
    }
}

impl Journal for Durable {
    type Change = RegionChange;

    fn change(&self, later: &Self) -> RegionChange {
        let records = self.records.differences(&later.records).map(|(key, record)| {
            (key.clone(), RecordChange::between(self.records.get(key), record))
        });
        RegionChange {
            time: later.time,
            applied: later.applied.clone(),
            closed: later.closed.clone(),
            records: records.collect(),
            answered: entries(&self.answered, &later.answered),
            entries: entries(&self.entries, &later.entries),
            generations: (self.generations != later.generations).then_some(later.generations),
            recovering: later.recovering,
        }
    }

    fn changed(self, change: RegionChange) -> Result<Self, String> {
        let RegionChange {
            time,
            applied,
            closed,
            records,
            answered,
            entries,
            generations,
            recovering,
        } = change;
        let mut all = self.records;
        for (key, change) in records {
            let record = change.applied_to(all.get(&key))?;
            all.set(key, record);
        }
        Ok(Self {
            time,
            applied,
            closed,
            records: all,
            answered: with(self.answered, answered),
            entries: with(self.entries, entries),
            generations: generations.unwrap_or(self.generations),
            recovering,
        })
    }

    fn former<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self, D::Error> {
        former::home_region::State::deserialize(bytes).map(Into::into)
    }

    fn former_change<'de, D: Deserializer<'de>>(bytes: D) -> Result<Self::Change, D::Error> {
        former::home_region::Change::deserialize(bytes).map(Into::into)
    }

    fn migrated(self) -> Self {
        former::home_region::migrated(self)
    }
}
