//! Builds the Redis error for an operation that has returned no result. The first word of each
//! error is its code.

use holdfast_models::vocabulary::Refusal;

use crate::native::{Failure, MAX_KEY, MAX_OUTCOME, MAX_VALUE, NAMED_BESIDE};
use crate::redis::codec::Response;

/// The error for `failure`. All but `INDETERMINATE` mean that nothing was changed.
#[must_use]
pub(crate) fn failed(failure: Failure) -> Response {
    Response::Error(match failure {
        Failure::Indeterminate => {
            "INDETERMINATE the update took effect, or will, or never will".to_owned()
        }
        Failure::Busy => {
            "BUSY this node takes no more requests now, nothing was changed".to_owned()
        }
        Failure::NoLeader | Failure::Refused(Refusal::NotLeader { .. }) => {
            "NOLEADER no leader until the deadline, nothing was changed".to_owned()
        }
        Failure::Unanswered | Failure::Unreachable => {
            "TIMEOUT not answered until the deadline, nothing was changed".to_owned()
        }
        Failure::TooLong => {
            format!("ERR a key has at most {MAX_KEY} bytes, a value at most {MAX_VALUE}")
        }
        Failure::AnswerTooLong => {
            format!(
                "ERR what is read has at most {MAX_OUTCOME} bytes together, nothing was changed"
            )
        }
        Failure::Refused(Refusal::Unavailable) => {
            "NOREPLICAS too few replicas are in sync, nothing was changed".to_owned()
        }
        Failure::Refused(Refusal::Behind | Refusal::ReadAgain) => {
            "BEHIND this replica lacks what the connection has seen, nothing was changed".to_owned()
        }
        Failure::Refused(Refusal::Locked) => {
            "LOCKED other updates had the key until the deadline, nothing was changed".to_owned()
        }
        Failure::Refused(Refusal::Full) => {
            "OOM the store has reached its limit, nothing was changed: delete keys, or raise `store` under [limits]"
                .to_owned()
        }
        Failure::Refused(Refusal::NotANumber) => {
            "ERR value is not an integer or out of range".to_owned()
        }
        Failure::Refused(Refusal::OutOfRange) => {
            "ERR increment or decrement would overflow".to_owned()
        }
        Failure::Refused(Refusal::Unsupported) => {
            "NOTSUPPORTED the cluster's policies cannot do that, nothing was changed".to_owned()
        }
        Failure::Refused(Refusal::AnotherKind) => {
            "WRONGTYPE data of another kind is at the key, nothing was changed".to_owned()
        }
        Failure::Refused(Refusal::Conflict) => {
            "TRYAGAIN other transactions were earlier each time, nothing was changed".to_owned()
        }
        Failure::Refused(refusal @ (Refusal::ChangeUnderWay | Refusal::ChangeImpossible)) => {
            format!("ERR {refusal}, nothing was changed")
        }
    })
}

/// The error for a transaction that does not fit into one update.
pub(super) fn too_much_named() -> Response {
    Response::error(format!(
        "all that a transaction names has at most {} bytes, nothing was changed: name fewer keys at once",
        MAX_VALUE + NAMED_BESIDE
    ))
}

/// The error of a command on several keys, of which only `changed` were changed.
pub(super) fn partly_failed(changed: usize, keys: usize, failure: Failure) -> Response {
    let Response::Error(text) = failed(failure) else { return failed(failure) };
    if changed == 0 {
        return Response::Error(text);
    }
    Response::Error(format!("PARTIAL {changed} of {keys} keys were changed, then: {text}"))
}
