//! Defines the reachability checks (*witnesses*), which are events that a scenario must be able to
//! reach. They show that the scenario's properties do not hold merely because nothing interesting
//! happens.

use super::predicates::is_free;
use crate::Locking;
use holdfast_cluster::judging::{Converging, records};
use holdfast_cluster::{common_properties, properties};

common_properties! { for Locking;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED AN_UPDATE_IS_REFUSED AN_UPDATE_COMES_TOO_LATE
    A_READ_FINDS_A_VALUE A_READ_IS_ANSWERED A_READ_IS_REFUSED EVERY_CLIENT_IS_DONE A_REPLICA_IS_IN_DOUBT
    TWO_REPLICAS_ARE_IN_DOUBT A_DOUBT_ENDS AN_UPDATE_IS_INDETERMINATE
}

properties! { for Locking;

    /// Every update of every client is refused.
    pub const EVERY_UPDATE_IS_REFUSED = witness("every-update-is-refused", |view| {
        view.clients_are_done()
            && records(view).all(|record| !record.operation.is_update() || record.is_refused())
    });

    /// A replica is prepared, and the coordinator that knows the decision is down.
    pub const A_PARTICIPANT_IS_BLOCKED = witness("a-participant-is-blocked", |view| {
        view.running().any(|(_, replica)| {
            let mut prepared = replica.durable.prepared.iter();
            prepared.any(|(_, promise)| view.replica(promise.transaction.coordinator).is_none())
        })
    });

    /// Two transactions each wait for a lock that the other holds.
    pub const TWO_WAIT_FOR_EACH_OTHER = witness("two-wait-for-each-other", |view| {
        let waits_for = |one, other| {
            view.running().any(|(_, replica)| {
                replica.locks.iter().any(|(key, lock)| {
                    let waiting = replica.waiting.get(key);
                    lock.holder == other && waiting.is_some_and(|waiting| waiting.iter().any(|it| it.transaction == one))
                })
            })
        };
        let holders = || view.running().flat_map(|(_, replica)| replica.locks.values());
        holders().any(|one| {
            holders().any(|other| {
                waits_for(one.holder, other.holder) && waits_for(other.holder, one.holder)
            })
        })
    });

    /// Two transactions wait for one lock at one replica.
    pub const TWO_WAIT_FOR_ONE_KEY = witness("two-wait-for-one-key", |view| {
        view.running().any(|(_, replica)| {
            replica.waiting.values().any(|waiting| waiting.len() >= 2)
        })
    });

    /// All clients are done, every lock is released, and all replicas hold the same.
    pub const ALL_IS_FREE_AT_REST = witness("all-is-free-at-rest", |view| {
        view.clients_are_done() && is_free(view) && Locking::has_converged(view) && view.is_quiescent()
    });
}
