//! Lists the settings and faults under which replication with home regions gives up a guarantee.
//!
//! `check` demands every guarantee of a checked design wherever no limit applies. So if it finds a
//! violation, fix the protocol. Add a limit only if a published system of that design has it too,
//! and show it in a scenario.

use crate::{Disaster, HomeRegion, ReadRule};
use holdfast_contract::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, Faults, INTERSECTION, LINEARIZABILITY, Limit,
};

/// The limits under which an acknowledged write can be lost.
const LOSSES: &[Limit<HomeRegion>] = &[
    Limit::new(
        "disaster",
        "a region takes over a key from a home whose latest writes it lacks",
        HomeRegion::takes_over,
        &[(DURABILITY, "takeover-drops-a-write")],
    ),
    Limit::new(
        "",
        "every disk that has received a write is destroyed or restored, and at first only the home's has",
        |_, faults| faults.lost_disks() > 0,
        &[(DURABILITY, "design-home-regions-lost-machine")],
    ),
];

/// The other limits.
const OTHERS: &[Limit<HomeRegion>] = &[
    Limit::new(
        "",
        "an acknowledged write can be lost",
        // A probe of quorums cuts regions off, which makes the others time out.
        |it, faults| it.loses_writes(faults) || it.disaster == Disaster::TakeOver,
        &[
            (INTERSECTION, "takeover-drops-a-write"),
            (FRESH_READS, "takeover-drops-a-write"),
            (LINEARIZABILITY, "takeover-drops-a-write"),
        ],
    ),
    Limit::new(
        "read",
        "a region reads its own copy of a key that has another home",
        |it, _| it.read != ReadRule::Home,
        &[
            (FRESH_READS, "copy-lags-behind-its-home"),
            (LINEARIZABILITY, "copy-lags-behind-its-home"),
        ],
    ),
    Limit::new(
        "read",
        "a region is cut off, so that its snapshots stop advancing",
        |it, _| it.read == ReadRule::Snapshot,
        &[(INTERSECTION, "snapshot-stays-behind")],
    ),
    Limit::new(
        "",
        "a disk loses synced data, and its region does not detect that",
        |_, faults| faults.undetected_losses,
        &[(CONVERGENCE, "unnoticed-copy-reuses-a-number")],
    ),
    Limit::new(
        "",
        "a machine is lost for good, so that the recovery of another region's disk cannot end",
        |it, faults| faults.restored_disks > 0 && faults.lost_machines > 0 && it.replicas > 2,
        &[(CONVERGENCE, "recovery-waits-for-a-lost-region")],
    ),
];

pub(super) const LIMITS: &[&[Limit<HomeRegion>]] = &[LOSSES, OTHERS];

impl HomeRegion {
    /// Whether an acknowledged write can be lost.
    pub(crate) fn loses_writes(&self, faults: &Faults) -> bool {
        LOSSES.iter().any(|it| (it.applies)(self, faults))
    }

    pub(crate) fn takes_over(&self, faults: &Faults) -> bool {
        self.disaster == Disaster::TakeOver && faults.timeouts
    }
}
