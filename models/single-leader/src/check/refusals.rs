//! Explains in words why a replica refuses a vote or rejects entries.

use super::describe::marked;
use crate::{Message, Replica};
use holdfast_contract::vocabulary::{Epoch, LogId, ReplicaId};

/// The reason, if the step from `before` to `after` shows that the message was refused.
pub(super) fn told(
    before: &Replica,
    from: ReplicaId,
    message: &Message,
    after: &Replica,
) -> Option<String> {
    let own = before.durable.epoch;
    let is_past = |epoch: &Epoch| *epoch < own && before == after;
    if let Message::RequestVote { epoch, .. }
    | Message::PreVote { epoch, .. }
    | Message::Append { epoch, .. }
    | Message::Appended { epoch, .. }
    | Message::Vote { epoch, .. } = message
        && is_past(epoch)
    {
        Some(format!("ignores it: it is in {own} already"))
    } else if let Message::RequestVote { epoch, last, .. } = message {
        let is_granted = (after.durable.epoch, after.durable.vote) == (*epoch, Some(from));
        let has_voted = after.durable.vote.filter(|_| after.durable.epoch == *epoch);
        let reason = has_voted.map(|other| format!("it has voted for {other}"));
        reason
            .or_else(|| unfit(before, *last))
            .filter(|_| !is_granted)
            .map(|why| format!("refuses its vote: {why}"))
    } else if let Message::Append { previous, .. } = message {
        let log = &after.durable.log;
        let lacks = log.agrees_with(*previous) == Some(false) && *log == before.durable.log;
        lacks.then(|| format!("rejects it: its log lacks entry {}", marked(*previous)))
    } else {
        None
    }
}

/// Why a voter does not want a candidate whose log ends at `last`.
fn unfit(voter: &Replica, last: LogId) -> Option<String> {
    let own = voter.durable.log.last_id();
    if voter.recovering.is_some() {
        Some("it is recovering".to_owned())
    } else {
        (own > last).then(|| format!("its own last entry, {}, is later", marked(own)))
    }
}
