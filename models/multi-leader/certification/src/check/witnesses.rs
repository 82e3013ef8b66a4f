//! Defines the reachability checks (*witnesses*), which are events that a scenario must be able to
//! reach. They show that the scenario's properties do not hold merely because nothing interesting
//! happens.

use super::predicates::memories;
use crate::Certification;
use holdfast_cluster::judging::was_answered;
use holdfast_cluster::{common_properties, properties};
use holdfast_contract::vocabulary::{LogPosition, Outcome, Refusal};
use holdfast_single_leader::FIRST_LEADER;

common_properties! { for Certification;
    AN_UPDATE_IS_ACKNOWLEDGED EVERY_UPDATE_IS_ACKNOWLEDGED A_READ_FINDS_A_VALUE A_READ_IS_ANSWERED
    EVERY_CLIENT_IS_DONE A_KEY_EXPIRES A_TRANSACTION_SEES_ANOTHER ALL_AGREE_AT_REST
}

properties! { for Certification;

    /// A client is told that its transaction was aborted.
    pub const A_TRANSACTION_IS_ABORTED = witness("a-transaction-is-aborted", |view| {
        was_answered(view, &Outcome::Refused(Refusal::Conflict))
    });

    /// A replica other than the first one leads.
    pub const ANOTHER_LEADS = witness("another-leads", |view| {
        view.running().any(|(id, replica)| id != FIRST_LEADER && replica.leads())
    });

    /// A replica is recovering, because its disk may have lost synced data.
    pub const A_REPLICA_IS_IN_DOUBT = witness("a-replica-is-in-doubt", |view| {
        view.running().any(|(_, replica)| replica.copy().is_some_and(|copy| copy.recovering.is_some()))
    });

    /// A part of the log was replaced by a snapshot.
    pub const THE_LOG_IS_COMPACTED = witness("the-log-is-compacted", |view| {
        memories(view).any(|durable| durable.log.base().position > LogPosition::ZERO)
    });
}
