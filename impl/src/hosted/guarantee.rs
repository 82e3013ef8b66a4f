//! Computes how many followers are guaranteed to have an acknowledged update, for the Redis command
//! `WAIT`.

use holdfast_models::single_leader::{AckRule, AckTimeout, Eviction, SingleLeader};
use holdfast_models::vocabulary::{ReplicaSet, majority};

/// The number of followers that hold every update that these `members` acknowledge, in any run.
#[must_use]
pub(crate) fn guaranteed_followers(policy: &SingleLeader, members: ReplicaSet) -> usize {
    if policy.ack_timeout == AckTimeout::Degrade {
        return 0;
    }
    let (witnesses, members) = (policy.witnesses.intersection(members).len(), members.len());
    match (policy.ack, policy.eviction) {
        (AckRule::Asynchronous, _) => 0,
        (AckRule::Followers(count), _) => usize::from(count).min(members.saturating_sub(1)),
        (AckRule::InSync { at_least }, _) => usize::from(at_least).saturating_sub(1),
        // Witnesses acknowledge entries without storing their data.
        (AckRule::Majority, _) => (majority(members) - 1).saturating_sub(witnesses),
        (AckRule::All, Eviction::Never) => members.saturating_sub(1),
        // A deposed follower is not waited for.
        (AckRule::All, Eviction::Deposed) => members.saturating_sub(2),
        (AckRule::All, Eviction::Local | Eviction::Registered) => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_acknowledgement_guarantees_only_followers_that_cannot_be_evicted() {
        for (ack, eviction, expected) in [
            (AckRule::Asynchronous, Eviction::Never, 0),
            (AckRule::Followers(1), Eviction::Never, 1),
            (AckRule::Majority, Eviction::Never, 2),
            (AckRule::InSync { at_least: 2 }, Eviction::Registered, 1),
            (AckRule::All, Eviction::Never, 4),
            (AckRule::All, Eviction::Deposed, 3),
            (AckRule::All, Eviction::Local, 0),
            (AckRule::All, Eviction::Registered, 0),
        ] {
            let policy = SingleLeader { ack, eviction, ..SingleLeader::majority(5) };
            assert_eq!(
                guaranteed_followers(&policy, policy.members),
                expected,
                "{ack:?}, {eviction:?}"
            );
            let policy = SingleLeader { ack_timeout: AckTimeout::Degrade, ..policy };
            assert_eq!(guaranteed_followers(&policy, policy.members), 0, "{ack:?}, {eviction:?}");
        }
    }

    #[test]
    fn a_witness_holds_nothing() {
        let witnesses = ReplicaSet::of(&[2]);
        let policy = SingleLeader { witnesses, ..SingleLeader::majority(3) };
        assert_eq!(guaranteed_followers(&policy, policy.members), 0);
    }
}
