//! Lists the settings and faults under which locking gives up a guarantee.
//!
//! `check` demands every guarantee of a checked design wherever no limit applies. So if it finds a
//! violation, fix the protocol. Add a limit only if a published system of that design has it too,
//! and show it in a scenario.

use crate::Locking;
use holdfast_contract::settings::limits::{
    CONVERGENCE, DURABILITY, FRESH_READS, Faults, INTERSECTION, LINEARIZABILITY, Limit,
};

/// The limits under which an acknowledged write can be lost.
const LOSSES: &[Limit<Locking>] = &[
    Limit::new(
        "",
        "every disk is destroyed or restored from a backup",
        |it, faults| faults.lost_disks() >= it.replicas.into() && faults.spared.is_empty(),
        &[(DURABILITY, "every-disk-returns-to-a-backup")],
    ),
    Limit::new(
        "",
        "a disk loses synced data, and its replica does not detect that",
        |_, faults| faults.undetected_losses,
        &[(DURABILITY, "backup-goes-unnoticed"), (CONVERGENCE, "backup-goes-unnoticed")],
    ),
];

/// The other limits.
const OTHERS: &[Limit<Locking>] = &[
    Limit::new(
        "",
        "an acknowledged write can be lost",
        Locking::loses_writes,
        &[
            (INTERSECTION, "backup-goes-unnoticed"),
            (FRESH_READS, "backup-goes-unnoticed"),
            (LINEARIZABILITY, "backup-goes-unnoticed"),
        ],
    ),
    Limit::new(
        "",
        "a machine is lost for good, so that prepared transactions and recoveries wait for ever",
        |it, faults| faults.lost_machines > 0 && it.replicas > 2,
        &[(CONVERGENCE, "decision-is-lost-with-its-coordinator")],
    ),
];

pub(super) const LIMITS: &[&[Limit<Locking>]] = &[LOSSES, OTHERS];

impl Locking {
    /// Whether an acknowledged write can be lost.
    pub(crate) fn loses_writes(&self, faults: &Faults) -> bool {
        LOSSES.iter().any(|it| (it.applies)(self, faults))
    }
}
