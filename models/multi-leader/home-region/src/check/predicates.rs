//! Defines predicates on the states of regions. The model checker's properties and reachability
//! checks (witnesses) use them.

use crate::{Disaster, Durable, HomeRegion, Record, Replica, Timer};
use holdfast_cluster::View;
use holdfast_cluster::judging::{Converging, Remembering, pairs};
use holdfast_contract::vocabulary::{Key, ReplicaId};

pub(crate) type Moment<'a> = View<'a, HomeRegion>;

impl Remembering for HomeRegion {
    fn durable(replica: &Replica) -> &Durable {
        &replica.durable
    }

    fn is_recovering(replica: &Replica) -> bool {
        replica.durable.recovering.is_some()
    }
}

pub(crate) fn record(view: &Moment<'_>, replica: &Replica, key: &Key) -> Record {
    replica.durable.record(view.protocol(), key)
}

/// The running regions that accept updates of `key`, with their records of it.
pub(crate) fn homes(view: &Moment<'_>, key: &Key) -> Vec<(ReplicaId, Record)> {
    let certain = view.running().filter(|(_, replica)| replica.durable.recovering.is_none());
    let records = certain.map(|(id, replica)| (id, record(view, replica, key)));
    records.filter(|(id, record)| record.home == *id).collect()
}

/// The record of `key` at its latest running home.
pub(crate) fn latest_home(view: &Moment<'_>, key: &Key) -> Option<Record> {
    let latest = homes(view, key).into_iter().max_by_key(|(id, record)| (record.epoch, *id));
    latest.map(|(_, record)| record)
}

/// Whether no running region has a later version of `key` than `home`. A disk does not count
/// in the first round of its recovery.
pub(crate) fn has_the_latest(view: &Moment<'_>, key: &Key, home: &Record) -> bool {
    let stamp = |record: &Record| record.latest().map(|(stamp, _)| *stamp);
    let mut trusted = view.running().filter(|(_, replica)| !replica.is_announcing());
    trusted.all(|(_, replica)| stamp(&record(view, replica, key)) <= stamp(home))
}

/// Whether a region that may take over has armed a silence timeout for every other region that it
/// does not suspect.
pub(crate) fn detects_silence(view: &Moment<'_>, id: ReplicaId, replica: &Replica) -> bool {
    let (policy, timers) = (view.protocol(), view.timers(id));
    policy.disaster == Disaster::Wait
        || policy.others(id).all(|other| {
            replica.suspected.contains(other) || timers.contains(&Timer::Silence(other))
        })
}

impl Converging for HomeRegion {
    /// Whether all running regions have applied the same, and hold the same.
    fn has_converged(view: &Moment<'_>) -> bool {
        pairs(view).all(|(left, right)| {
            left.durable.applied == right.durable.applied && hold_the_same(left, right)
        })
    }
}

/// Whether two regions agree on the home and the latest version of every key.
pub(crate) fn hold_the_same(left: &Replica, right: &Replica) -> bool {
    let shown = |replica: &Replica| {
        let records = replica.durable.records.iter();
        let latest = records.map(|(key, record)| {
            let version = record.latest().map(|(stamp, value)| (*stamp, value.clone()));
            (key.clone(), record.home, record.epoch, version)
        });
        latest.collect::<Vec<_>>()
    };
    shown(left) == shown(right)
}
