//! Implements `WAIT`, which reports how many followers have stored a connection's updates.

use std::time::Duration;

use holdfast_models::vocabulary::{Epoch, LogPosition, decimal};

use crate::redis::codec::{Arguments, Response};
use crate::submission::Status;

/// `WAIT followers milliseconds`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Wait {
    /// The wanted number of followers.
    pub followers: usize,
    /// The timeout. `None` waits for ever, like a timeout of 0 in Redis.
    pub patience: Option<Duration>,
}

/// The last acknowledged update of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Updated {
    /// The update's log position.
    pub position: LogPosition,
    /// The epoch of this node when the update was requested, if this node answered.
    pub epoch: Option<Epoch>,
    /// The number of followers that the members of that time guaranteed to hold it.
    pub guaranteed: usize,
}

/// The number of followers that hold an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Held {
    /// The number of followers that are known to have the update.
    pub by: usize,
    /// Whether the number may still grow if the client waits.
    pub may_grow: bool,
}

impl Wait {
    pub(super) fn of(arguments: &Arguments) -> Result<Self, Response> {
        let argument = |at: usize| {
            let number = arguments.get(at).and_then(|text| decimal(text));
            number.ok_or_else(|| Response::error("value is not an integer or out of range"))
        };
        let (followers, patience) = (argument(1)?, argument(2)?);
        let followers = usize::try_from(followers.max(0)).unwrap_or(usize::MAX);
        let patience =
            u64::try_from(patience).map_err(|_| Response::error("timeout is negative"))?;
        let patience = (patience > 0).then(|| Duration::from_millis(patience));
        Ok(Self { followers, patience })
    }

    /// The number of followers known to hold `last` and everything before it.
    ///
    /// A leader knows, if it has led since the request: then its log has the update, and so do all
    /// followers that match it up to there. Otherwise only the guarantee of every acknowledgement
    /// is known.
    #[must_use]
    pub(crate) fn held(status: &Status, guaranteed: usize, last: Option<Updated>) -> Held {
        // A member that has joined since may lack the update.
        let guaranteed = last.map_or(guaranteed, |last| last.guaranteed.min(guaranteed));
        let Some(log) = status
            .facts()
            .log()
            .filter(|log| status.leads() && last.is_none_or(|last| last.epoch == Some(log.epoch)))
        else {
            return Held { by: guaranteed, may_grow: false };
        };
        let position = last.map_or(LogPosition::ZERO, |last| last.position);
        let followers = || log.matched.iter().filter(|(id, _)| log.holders.contains(*id));
        let holders = followers().filter(|(_, matched)| *matched >= position).count();
        Held { by: holders.max(guaranteed), may_grow: holders < followers().count() }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};

    use super::*;
    use crate::hosted::{Facts, LogFacts};

    #[test]
    fn a_leader_counts_followers_only_for_updates_of_its_own_epoch() {
        let mut status = Status::new("test".to_owned(), ReplicaId(0), 1);
        let matched =
            [(1, 3), (2, 2), (3, 3)].map(|(id, to)| (ReplicaId(id), LogPosition(to))).to_vec();
        let (leader, epoch) = (Some(ReplicaId(0)), Epoch(5));
        // Replica 3 has been removed.
        let holders = ReplicaSet::first(3);
        let log = LogFacts { leader, epoch, matched, holders, ..LogFacts::default() };
        status.observation.facts = Facts::Log(log);
        let nothing_known = Held { by: 0, may_grow: false };
        for (epoch, expected) in [
            (Some(Epoch(5)), Held { by: 1, may_grow: true }),
            // After a change of leaders, the position may have another entry.
            (Some(Epoch(4)), nothing_known),
            (None, nothing_known),
        ] {
            let last = Updated { position: LogPosition(3), epoch, guaranteed: 0 };
            assert_eq!(Wait::held(&status, 0, Some(last)), expected, "{epoch:?}");
        }
    }
}
