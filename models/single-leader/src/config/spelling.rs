//! Defines how the values of settings are written on command lines and in cluster files.

use crate::{AckRule, Election, ReadRule};

/// The names of the values of `election`, which says how a new leader is chosen.
pub const ELECTIONS: &[(&str, Election)] = &[
    ("never", Election::Never),
    ("anyone", Election::Anyone),
    ("best-reachable", Election::BestReachable),
    ("fenced", Election::Fenced),
    ("majority", Election::Majority),
    ("pre-vote", Election::PreVote),
    ("appointed", Election::Appointed { unclean: false }),
    ("appointed-unclean", Election::Appointed { unclean: true }),
];

/// Parses an acknowledgement rule, such as `majority` or `k=1`.
///
/// # Errors
/// If `text` is not a valid rule. The message says what is wrong, or lists the valid forms.
pub(crate) fn ack_rule(text: &str) -> Result<AckRule, String> {
    match text.split_once('=') {
        None if text == "async" => Ok(AckRule::Asynchronous),
        None if text == "semi-sync" => Ok(AckRule::Followers(1)),
        None if text == "all" => Ok(AckRule::All),
        None if text == "majority" => Ok(AckRule::Majority),
        Some(("k", count)) => match number(count)? {
            0 => Err("k=0 waits for no follower, which is called async".to_owned()),
            count => Ok(AckRule::Followers(count)),
        },
        Some(("in-sync", count)) => match number(count)? {
            0 => Err("the leader itself is always in sync, so the minimum is in-sync=1".to_owned()),
            at_least => Ok(AckRule::InSync { at_least }),
        },
        None | Some(_) => Err("one of async, k=N, all, in-sync=N, majority".to_owned()),
    }
}

/// The text form of an acknowledgement rule, which `ack_rule` parses.
#[must_use]
pub(crate) fn ack_rule_spelt(rule: AckRule) -> String {
    match rule {
        AckRule::Asynchronous => "async".to_owned(),
        AckRule::Followers(count) => format!("k={count}"),
        AckRule::All => "all".to_owned(),
        AckRule::InSync { at_least } => format!("in-sync={at_least}"),
        AckRule::Majority => "majority".to_owned(),
    }
}

/// Parses a read rule, such as `read-index` or `lease=500/600`.
///
/// # Errors
/// If `text` is not a valid rule. The message says what is wrong, or lists the valid forms.
pub(crate) fn read_rule(text: &str) -> Result<ReadRule, String> {
    let choices = "one of leader, lease=DURATION/PROMISE, read-index, follower, token";
    match text.split_once('=') {
        None if text == "leader" => Ok(ReadRule::LeaderLocal),
        None if text == "read-index" => Ok(ReadRule::ReadIndex),
        None if text == "follower" => Ok(ReadRule::FollowerLocal),
        None if text == "token" => Ok(ReadRule::FollowerWithToken),
        Some(("lease", terms)) => {
            let (duration, promise) = terms.split_once('/').ok_or(choices)?;
            Ok(ReadRule::Lease { duration: number(duration)?, promise: number(promise)? })
        }
        None | Some(_) => Err(choices.to_owned()),
    }
}

/// The text form of a read rule, which `read_rule` parses.
#[must_use]
pub(crate) fn read_rule_spelt(rule: ReadRule) -> String {
    match rule {
        ReadRule::LeaderLocal => "leader".to_owned(),
        ReadRule::Lease { duration, promise } => format!("lease={duration}/{promise}"),
        ReadRule::ReadIndex => "read-index".to_owned(),
        ReadRule::FollowerLocal => "follower".to_owned(),
        ReadRule::FollowerWithToken => "token".to_owned(),
    }
}

fn number<N: std::str::FromStr<Err = std::num::ParseIntError>>(text: &str) -> Result<N, String> {
    text.parse()
        .map_err(|error| format!("\"{text}\" is not a number in the allowed range: {error}"))
}
