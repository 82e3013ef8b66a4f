//! Lists the settings and faults under which locking gives up a guarantee.
//!
//! `check` demands every guarantee wherever no entry of this file applies. So if it finds a
//! violation, fix the protocol. Add an entry only for a limit of the design, and show it in a
//! scenario.

use crate::{Locking, ReadRule};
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
        "read",
        "a read ignores a prepared transaction that has committed",
        |it, _| it.read == ReadRule::Heedless,
        &[
            (INTERSECTION, "read-ignores-a-commit"),
            (FRESH_READS, "read-ignores-a-commit"),
            (LINEARIZABILITY, "read-ignores-a-commit"),
        ],
    ),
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

/// All limits.
pub(crate) fn all() -> impl Iterator<Item = &'static Limit<Locking>> {
    [LOSSES, OTHERS].into_iter().flatten()
}

impl Locking {
    /// Whether no limit withholds `guarantee` under `faults`.
    #[must_use]
    pub fn guarantees(&self, guarantee: &str, faults: &Faults) -> bool {
        !all().any(|it| it.withholds(guarantee, self, faults))
    }

    /// Whether an acknowledged write can be lost.
    pub(crate) fn loses_writes(&self, faults: &Faults) -> bool {
        LOSSES.iter().any(|it| (it.applies)(self, faults))
    }
}
