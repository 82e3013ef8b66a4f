//! Defines the witnesses, which are events that a scenario must reach. They show that a property
//! does not hold merely because nothing happened.

use super::predicates::{have_converged, hints, is_deletion, known_homes, registers};
use crate::{Leaderless, Stage};
use holdfast_cluster::{common_properties, properties};

common_properties! { for Leaderless;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED AN_UPDATE_IS_REFUSED AN_UPDATE_IS_INDETERMINATE
    A_READ_FINDS_A_VALUE A_READ_IS_ANSWERED A_READ_IS_REFUSED EVERY_CLIENT_IS_DONE A_READ_FINDS_SIBLINGS
    A_REPLICA_IS_IN_DOUBT A_DOUBT_ENDS
    TWO_REPLICAS_ARE_IN_DOUBT
}

properties! { for Leaderless;

    /// An update is stored by some home, and its client waits.
    pub const AN_UPDATE_IS_UNDER_WAY = witness("an-update-is-under-way", |view| {
        view.running().any(|(_, replica)| {
            replica.pending.values().any(|pending| {
                pending.operation.is_update()
                    && matches!(&pending.stage, Stage::Storing { holders, .. } if !holders.is_empty())
            })
        })
    });

    /// A recovering replica has received one range of keys, and asks for the next.
    pub const A_RECOVERY_TAKES_SEVERAL_RANGES = witness("a-recovery-takes-several-ranges", |view| {
        view.running().any(|(_, replica)| replica.recovery.after.is_some())
    });

    /// A replica keeps a hint for a home.
    pub const A_HINT_IS_KEPT = witness("a-hint-is-kept", |view| hints(view).next().is_some());

    /// A home holds a tombstone.
    pub const A_TOMBSTONE_IS_HELD = witness("a-tombstone-is-held", |view| {
        registers(view)
            .any(|(_, _, register)| register.cells.iter().any(|cell| cell.value.is_none()))
    });

    /// A deletion is acknowledged, and no replica holds the value or its tombstone.
    pub const A_DELETION_IS_FORGOTTEN = witness("a-deletion-is-forgotten", |view| {
        registers(view).next().is_none()
            && view.history().acknowledged_updates().any(|(_, record)| is_deletion(&record.operation))
    });

    /// Homes change.
    pub const HOMES_CHANGE = witness("homes-change", |view| {
        known_homes(view).any(|homes| homes.changes > 0)
    });

    /// A coordinator works with an outdated list of homes.
    pub const A_COORDINATOR_IS_OUTDATED = witness("a-coordinator-is-outdated", |view| {
        view.running().any(|(_, replica)| {
            !replica.pending.is_empty()
                && known_homes(view).any(|homes| homes.changes > replica.durable.homes.changes)
        })
    });

    /// All clients are done, the cluster is at rest, and all homes hold the same.
    pub const ALL_HOMES_ARE_QUIET = witness("all-homes-are-quiet", |view| {
        view.clients_are_done() && have_converged(view) && view.is_quiescent()
    });
}
