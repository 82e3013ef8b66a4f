//! Text form of the policies, on command lines and in cluster files.

use crate::{
    Accepting, AckMeans, AckRule, AckTimeout, Changing, Election, Eviction, Joining, Leaving,
    Monitors, Notice, Persistence, ReadRule, Rejoin, Truncation, Visibility,
};
use holdfast_contract::protocol::Choices;

/// Meaning of an acknowledgement: received, flushed or applied.
pub const ACK_MEANS: &[(&str, AckMeans)] = AckMeans::CHOICES;

/// Reaction of the leader when acknowledgements time out.
pub const ACK_TIMEOUTS: &[(&str, AckTimeout)] = AckTimeout::CHOICES;

/// Which updates a read may see.
pub const VISIBILITIES: &[(&str, Visibility)] = Visibility::CHOICES;

/// How a new leader is elected.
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

/// How a follower leaves the set that acknowledgements wait for.
pub const EVICTIONS: &[(&str, Eviction)] = Eviction::CHOICES;

/// Treatment of entries that the leader does not have.
pub const TRUNCATIONS: &[(&str, Truncation)] = Truncation::CHOICES;

/// Durability: what is persisted, and whether it is synced.
pub const PERSISTENCES: &[(&str, Persistence)] = Persistence::CHOICES;

/// How far a restarted replica trusts its disk.
pub const REJOINS: &[(&str, Rejoin)] = Rejoin::CHOICES;

/// How many members change at once.
pub const CHANGINGS: &[(&str, Changing)] = Changing::CHOICES;

/// How a replica joins the members.
pub const JOININGS: &[(&str, Joining)] = Joining::CHOICES;

/// What a leader does before it stops.
pub const LEAVINGS: &[(&str, Leaving)] = Leaving::CHOICES;

/// How many participants appoint leaders.
pub const MONITORS: &[(&str, Monitors)] = Monitors::CHOICES;

/// When a leader accepts updates.
pub const ACCEPTINGS: &[(&str, Accepting)] = Accepting::CHOICES;

/// When followers hear what is committed.
pub const NOTICES: &[(&str, Notice)] = Notice::CHOICES;

/// The acknowledgement rule written as `text`.
///
/// # Errors
/// With what could have been written, if nothing is written so.
pub fn ack_rule(text: &str) -> Result<AckRule, String> {
    match text.split_once('=') {
        None if text == "async" => Ok(AckRule::Asynchronous),
        None if text == "all" => Ok(AckRule::All),
        None if text == "majority" => Ok(AckRule::Majority),
        Some(("k", count)) => match number(count)? {
            0 => Err("k=0 waits for no follower, which is called async".to_owned()),
            count => Ok(AckRule::Followers(count)),
        },
        Some(("in-sync", count)) => match number(count)? {
            0 => Err("the leader is in sync with itself: in-sync=1 at least".to_owned()),
            at_least => Ok(AckRule::InSync { at_least }),
        },
        None | Some(_) => Err("one of async, k=N, all, in-sync=N, majority".to_owned()),
    }
}

/// How `rule` is written.
#[must_use]
pub fn ack_rule_spelt(rule: AckRule) -> String {
    match rule {
        AckRule::Asynchronous => "async".to_owned(),
        AckRule::Followers(count) => format!("k={count}"),
        AckRule::All => "all".to_owned(),
        AckRule::InSync { at_least } => format!("in-sync={at_least}"),
        AckRule::Majority => "majority".to_owned(),
    }
}

/// The read rule written as `text`.
///
/// # Errors
/// With what could have been written, if nothing is written so.
pub fn read_rule(text: &str) -> Result<ReadRule, String> {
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

/// How `rule` is written.
#[must_use]
pub fn read_rule_spelt(rule: ReadRule) -> String {
    match rule {
        ReadRule::LeaderLocal => "leader".to_owned(),
        ReadRule::Lease { duration, promise } => format!("lease={duration}/{promise}"),
        ReadRule::ReadIndex => "read-index".to_owned(),
        ReadRule::FollowerLocal => "follower".to_owned(),
        ReadRule::FollowerWithToken => "token".to_owned(),
    }
}

fn number<N: std::str::FromStr<Err = std::num::ParseIntError>>(text: &str) -> Result<N, String> {
    text.parse().map_err(|error| format!("\"{text}\" is no number that fits: {error}"))
}
