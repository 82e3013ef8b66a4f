//! The limits of a protocol: the settings and faults under which it gives up a guarantee.
//!
//! `check` demands a guarantee of a [checked design](super::checked) wherever no limit applies, and
//! each limit names a counterexample. The warnings of nodes, the answers of `check ask` and the
//! manual come from the same list.

use super::{Deployed, GivenUp};
use crate::vocabulary::ReplicaSet;

/// No acknowledged write is lost.
pub const DURABILITY: &str = "no-acknowledged-write-is-lost";
/// Every set of replicas that can serve shows each acknowledged write.
pub const INTERSECTION: &str = "quorums-intersect";
/// All copies become equal once faults end.
pub const CONVERGENCE: &str = "replicas-converge";
/// A read returns the last acknowledged write, or a concurrent one.
pub const FRESH_READS: &str = "regular";
/// In addition, a read never returns an older value than an earlier read.
pub const LINEARIZABILITY: &str = "linearizable";
/// No read returns a write that is undone later.
pub const LASTING_READS: &str = "no-read-is-undone";
/// The cluster serves again once faults end.
pub const PROGRESS: &str = "makes-progress";

/// A condition under which configurations of the type `C` give up some guarantees.
#[derive(Debug)]
#[non_exhaustive]
pub struct Limit<C: 'static> {
    /// The setting that avoids the limit, or the empty string if none does.
    pub setting: &'static str,
    /// The condition in words, to follow "if".
    pub when: &'static str,
    /// Each guarantee that is given up, with a scenario that violates it under this condition.
    pub counterexamples: &'static [(&'static str, &'static str)],
    /// The condition.
    pub applies: fn(&C, &Faults) -> bool,
}

impl<C> Limit<C> {
    /// The limit with these fields.
    pub const fn new(
        setting: &'static str,
        when: &'static str,
        applies: fn(&C, &Faults) -> bool,
        counterexamples: &'static [(&'static str, &'static str)],
    ) -> Self {
        Self { setting, when, counterexamples, applies }
    }

    /// The guarantees that are given up where the limit applies.
    pub fn given_up(&self) -> impl Iterator<Item = GivenUp> + use<C> {
        let Self { setting, when, counterexamples, .. } = *self;
        let each = counterexamples.iter();
        each.map(move |&(property, scenario)| GivenUp { property, setting, scenario, when })
    }

    /// Whether `settings` give up `guarantee` under `faults` because of this limit.
    pub fn withholds(&self, guarantee: &str, settings: &C, faults: &Faults) -> bool {
        self.counterexamples.iter().any(|(it, _)| *it == guarantee)
            && (self.applies)(settings, faults)
    }
}

/// What may happen to a cluster, as far as a [`Limit`] depends on it. By default, messages are only
/// delayed, repeated or lost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Faults {
    /// Whether a replica may suspect another one, rightly or wrongly.
    pub timeouts: bool,
    /// Whether a replica may restart.
    pub restarts: bool,
    /// Whether a machine may lose what it has not synced.
    pub power_failures: bool,
    /// How often a disk may lose synced data, for example because it is restored from a backup.
    pub restored_disks: usize,
    /// Whether such a loss may go undetected.
    pub undetected_losses: bool,
    /// Whether a request may be executed twice, because it reaches a second replica, or a replica
    /// that has restarted since.
    pub repeated_requests: bool,
    /// Whether a client may send one addition, one edit of a set or a text, or one `Take` to
    /// several replicas.
    pub repeated_edits: bool,
    /// Whether clients may delete keys.
    pub deletions: bool,
    /// Whether such a deletion may be a `Take`, which first reads the key.
    pub takes: bool,
    /// How many machines may be lost for good.
    pub lost_machines: usize,
    /// The participants that never crash.
    pub spared: ReplicaSet,
    /// By how many ticks two clocks may drift apart.
    pub clock_skew: u64,
    /// Whether a monotonic clock may jump.
    pub clock_jumps: bool,
    /// Whether some links may stay cut while others work.
    pub cut_links: bool,
    /// The replicas that an operator may add to the members.
    pub added: ReplicaSet,
    /// The replicas that an operator may remove from the members.
    pub removed: ReplicaSet,
    /// Whether an operator may force a removal.
    pub forced_removals: bool,
    /// The fewest members that those changes may leave.
    pub fewest_members: usize,
    /// The members that take no part once faults have ended, and the members at that time.
    pub outage: Option<Outage>,
}

/// The replicas that are missing once faults have ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outage {
    /// The members at that time.
    pub members: ReplicaSet,
    /// The participants that are down or cut off.
    pub down: ReplicaSet,
    /// The replicas that run, but are recovering from a loss of data.
    pub recovering: ReplicaSet,
    /// Whether a replica that runs is known to have every committed update.
    pub has_successor: bool,
}

impl Faults {
    /// Timeouts and restarts in a cluster whose `members` never change.
    #[must_use]
    pub fn failovers(members: ReplicaSet) -> Self {
        Self { timeouts: true, restarts: true, fewest_members: members.len(), ..Self::default() }
    }

    /// What operators expect a cluster to survive, one at a time: a power failure, a lost machine
    /// and a restored disk.
    #[must_use]
    pub fn usual() -> [Self; 3] {
        let common = Self { timeouts: true, deletions: true, takes: true, ..Self::default() };
        [
            Self { restarts: true, power_failures: true, ..common },
            Self { lost_machines: 1, ..common },
            Self { restarts: true, power_failures: true, restored_disks: 1, ..common },
        ]
    }

    /// The same faults, except that no machine is lost.
    #[must_use]
    pub const fn without_lost_machines(&self) -> Self {
        Self { lost_machines: 0, ..*self }
    }

    /// How many disks may lose synced data, or be lost with their machine.
    #[must_use]
    pub const fn lost_disks(&self) -> usize {
        self.restored_disks + self.lost_machines
    }

    /// The same faults, after which the replicas in `down` stay down.
    #[must_use]
    pub const fn leaving(self, down: ReplicaSet, members: ReplicaSet) -> Self {
        let outage = Outage { members, down, recovering: ReplicaSet::EMPTY, has_successor: false };
        Self { outage: Some(outage), ..self }
    }

    /// Whether an operator adds or removes members.
    #[must_use]
    pub const fn change_members(&self) -> bool {
        !self.added.union(self.removed).is_empty()
    }
}

/// What `limits` withhold from `settings` under `faults`. A limit that names no setting is put down
/// to the first one that does, since it is then a consequence of that limit.
pub(super) fn withheld<C: 'static>(
    limits: impl IntoIterator<Item = &'static Limit<C>>,
    settings: &C,
    faults: &Faults,
) -> Vec<GivenUp> {
    let applying = limits.into_iter().filter(|it| (it.applies)(settings, faults));
    let mut all = Vec::from_iter(applying.flat_map(Limit::given_up));
    let cause = all.iter().map(|it| it.setting).find(|it| !it.is_empty()).unwrap_or_default();
    all.iter_mut().filter(|it| it.setting.is_empty()).for_each(|it| it.setting = cause);
    all
}

/// The first reason for each guarantee that the `chosen` settings give up and the `usual` ones
/// keep, under any of the `troubles`.
pub fn newly_given_up<C: Deployed>(chosen: &C, usual: &C, troubles: &[Faults]) -> Vec<GivenUp> {
    let mut all: Vec<GivenUp> = Vec::new();
    for faults in troubles {
        let usual = usual.withheld(faults);
        for reason in chosen.withheld(faults) {
            if usual.iter().chain(&all).all(|it| it.property != reason.property) {
                all.push(reason);
            }
        }
    }
    all
}
