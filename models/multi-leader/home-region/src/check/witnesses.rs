//! Defines the reachability checks (*witnesses*), which are situations that a scenario must reach.
//! They show that the scenario's properties do not hold merely because nothing interesting
//! happened.

use super::predicates::homes;
use crate::HomeRegion;
use holdfast_cluster::judging::{keys, was_answered};
use holdfast_cluster::{common_properties, properties};
use holdfast_contract::vocabulary::{Epoch, Outcome, Refusal};

common_properties! { for HomeRegion;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED AN_UPDATE_COMES_TOO_LATE A_READ_FINDS_A_VALUE
    A_READ_IS_ANSWERED EVERY_CLIENT_IS_DONE ALL_AGREE_AT_REST A_REPLICA_IS_IN_DOUBT A_DOUBT_ENDS
    TWO_REPLICAS_ARE_IN_DOUBT
}

properties! { for HomeRegion;

    /// A region refuses a read because it lacks what the session has seen.
    pub const A_REGION_IS_BEHIND = witness("a-region-is-behind", |view| {
        was_answered(view, &Outcome::Refused(Refusal::Behind))
    });

    /// The home of a key has moved.
    pub const A_KEY_HAS_MOVED = witness("a-key-has-moved", |view| {
        keys(view).any(|key| homes(view, key).iter().any(|(_, record)| record.epoch > Epoch(1)))
    });

    /// The old home of a key has stopped, and the new one has not started.
    pub const A_KEY_IS_ON_THE_MOVE = witness("a-key-is-on-the-move", |view| {
        keys(view).any(|key| {
            homes(view, key).is_empty()
                && view.running().any(|(_, replica)| {
                    let record = replica.durable.records.get(key);
                    record.is_some_and(|record| record.epoch > Epoch(1))
                })
        })
    });

    /// A region suspects another one.
    pub const A_REGION_IS_SUSPECTED = witness("a-region-is-suspected", |view| {
        view.running().any(|(_, replica)| !replica.suspected.is_empty())
    });

    /// A region takes another to be gone of which it has heard.
    pub const A_REGION_IS_SUSPECTED_AFTER_IT_WAS_HEARD = witness(
        "a-region-is-suspected-after-it-was-heard",
        |view| {
            view.running().any(|(_, replica)| {
                replica.suspected.iter().any(|other| replica.durable.applied(other) > 0)
            })
        }
    );

    /// A replica keeps two versions of one register.
    pub const TWO_VERSIONS_ARE_KEPT = witness("two-versions-are-kept", |view| {
        view.running().any(|(_, replica)| {
            replica.durable.records.iter().any(|(_, record)| record.versions.len() >= 2)
        })
    });
}
