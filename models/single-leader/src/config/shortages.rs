//! Lists the limits under which too few replicas run for the cluster to serve.

use crate::{
    Accepting, AckRule, AckTimeout, Election, Eviction, FIRST_LEADER, ReadRule, SingleLeader,
};
use holdfast_contract::settings::limits::{Limit, Outage, PROGRESS};
use holdfast_contract::vocabulary::{ReplicaSet, is_majority};

/// The limits under which the replicas that still run are too few to serve.
pub(super) const SHORTAGES: &[Limit<SingleLeader>] = &[
    Limit::new(
        "ack",
        "a replica is down that has to acknowledge writes",
        |it, faults| faults.outage.is_some_and(|outage| !it.acknowledges(&outage)),
        &[(PROGRESS, "synchronous-follower-stays-down")],
    ),
    Limit::new(
        "election",
        "a replica is down without which no leader can be chosen",
        |it, faults| faults.outage.is_some_and(|outage| !it.elects(&outage)),
        &[(PROGRESS, "fixed-leader-stays-down")],
    ),
    Limit::new(
        "read",
        "no majority is left to confirm the leader for reads",
        |it, faults| {
            let asks = matches!(it.read, ReadRule::ReadIndex | ReadRule::Lease { .. })
                || it.accepting == Accepting::WhileLeased;
            asks && faults.outage.is_some_and(|it| !is_majority(voters(&it), it.members))
        },
        &[(PROGRESS, "lone-leader-cannot-confirm-reads")],
    ),
    Limit::new(
        "lag-limit",
        "a follower is down, and so reaches the limit",
        |it, faults| {
            let lags =
                |outage: Outage| outage.members.intersection(outage.down).difference(it.arbiters);
            it.lag_limit.is_some() && faults.outage.is_some_and(|it| !lags(it).is_empty())
        },
        &[(PROGRESS, "lagging-follower-stays-down")],
    ),
    Limit::new(
        "witnesses",
        "a witness has acknowledged an entry whose data is only on replicas that are down",
        |it, faults| {
            let is_short = |outage: Outage| !outage.has_successor && !outage.down.is_empty();
            !it.witnesses.is_empty() && faults.outage.is_some_and(is_short)
        },
        &[(PROGRESS, "witness-outlives-the-only-copy")],
    ),
];

/// The members that run, and are not recovering.
fn voters(outage: &Outage) -> ReplicaSet {
    outage.members.difference(outage.down).difference(outage.recovering)
}

impl SingleLeader {
    fn acknowledges(&self, outage: &Outage) -> bool {
        let counts = self.readmits();
        let members = outage.members;
        let present = if counts { members.difference(outage.down) } else { voters(outage) };
        let evicts = self.eviction == Eviction::Local
            || self.eviction == Eviction::Registered && self.controller().is_some();
        match self.ack {
            AckRule::InSync { at_least } if present.len() < at_least.into() => false,
            _ if self.ack_timeout == AckTimeout::Degrade => true,
            AckRule::Asynchronous => true,
            AckRule::Followers(count) => present.len() > count.into(),
            AckRule::All | AckRule::InSync { .. } => evicts || present == members,
            AckRule::Majority => is_majority(present.difference(self.arbiters), members),
        }
    }

    fn elects(&self, outage: &Outage) -> bool {
        let (members, present) = (outage.members, voters(outage));
        match self.election {
            Election::Never => present.contains(FIRST_LEADER),
            Election::Anyone | Election::BestReachable => !present.is_empty(),
            Election::Fenced => present == members,
            Election::Majority | Election::PreVote => {
                is_majority(present, members) && !present.is_subset(self.without_data())
            }
            Election::Appointed { unclean } => {
                let is_up = self.controller().is_some_and(|it| !outage.down.contains(it));
                let has_copies =
                    members.difference(present).len() < self.copies_among(members.len());
                is_up && !present.is_empty() && (unclean || outage.has_successor || has_copies)
            }
        }
    }
}
