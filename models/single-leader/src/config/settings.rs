//! Defines the names and help texts of the single-leader settings, as used on command lines, in
//! cluster files and in reports.

use super::spelling::{ELECTIONS, ack_rule, ack_rule_spelt, read_rule, read_rule_spelt};
use crate::{
    Accepting, AckRule, Election, FIRST_LEADER, NeverAcknowledged, ReadRule, Rejoin, SingleLeader,
};
use holdfast_contract::protocol::Choices;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Setting, Spelt, Table, Unfit};
use holdfast_contract::vocabulary::ReplicaSet;

impl Configured for SingleLeader {
    fn table() -> Table<Self> {
        let size = settings![
            /// The number of replicas.
            replicas: "replicas <N>" in 1..=16,
        ];
        let settings = [size, Self::policies_of_a_log(), Self::policies_of_its_own()].concat();
        Table::new(Self::majority, 3, settings).fitting(Self::fits)
    }
}

impl SingleLeader {
    /// The settings of the log itself. They also apply when another protocol, such as
    /// certification, is built on this log.
    #[must_use]
    pub fn policies_of_a_log() -> Vec<Setting<Self>> {
        settings![
            /// The initial members, such as 0,1,2. By default, all replicas are members.
            members: "members <REPLICAS>",
            /// Which replicas must acknowledge an update: async (no follower), k=N (any N
            /// followers), all, in-sync=N (the in-sync set, of at least N replicas) or majority.
            ack: "ack <RULE>",
            /// What a follower has done with an entry when it acknowledges it: received, flushed or
            /// applied.
            ack_means: "ack-means <WHAT>",
            /// What the leader does when acknowledgements time out.
            ack_timeout: "ack-timeout <WHAT>",
            /// Which updates a read may see.
            visibility: "visibility <WHICH>",
            /// How reads are answered: leader (without a check), lease=DURATION/PROMISE (both in
            /// ticks), read-index, follower (by any replica) or token (by any replica that has
            /// caught up with the client).
            read: "read <RULE>",
            /// How a new leader is elected.
            election: "election <HOW>",
            /// How a follower that stops answering is removed from the in-sync set.
            eviction: "eviction <HOW>",
            /// What a follower does with entries that the leader does not have.
            truncation: "truncation <HOW>",
            /// Which state a replica saves to disk, and when it syncs that state.
            persistence: "persistence <WHAT>",
            /// When a restarted replica assumes that its disk has lost data. It then recovers: it
            /// neither votes nor acknowledges until the others have committed a new entry without
            /// it.
            rejoin: "rejoin <HOW>",
            /// Whether members change one at a time, or any number at once by joint consensus.
            changing: "changing <HOW>",
            /// Whether a new replica counts as a member at once, or first copies the log as a
            /// learner.
            joining: "joining <HOW>",
            /// Whether a leader transfers leadership before it shuts down.
            leaving: "leaving <WHAT>",
            /// The lag of a follower, in entries, at which the leader refuses updates. By default
            /// there is no limit.
            lag_limit: "lag-limit <N>",
            /// The largest number of entries in one message.
            batch: "batch <N>" in 1..=65_535,
            /// The number of applied entries after which the log is compacted. Without this
            /// setting, a model never compacts its log.
            compact_after: "compact-after <N>" in 1..=i64::MAX,
            /// The number of applied entries that compaction leaves in the log, for followers that
            /// lag a little.
            compact_keeping: "compact-keeping <N>",
        ]
    }

    fn policies_of_its_own() -> Vec<Setting<Self>> {
        settings![
            /// When followers learn that an entry is committed.
            notice: "notice <WHEN>",
            /// The ids of members that vote and acknowledge, but store only the epoch and position
            /// of the latest entry, such as 2.
            witnesses: "witnesses <REPLICAS>",
            /// The ids of members that only vote, and neither acknowledge nor store data, such
            /// as 2.
            arbiters: "arbiters <REPLICAS>",
            /// How many participants can appoint a leader, if leaders are appointed.
            monitors: "monitors <HOW-MANY>",
            /// Whether a leader accepts updates only while its lease is valid, so that it stops
            /// before another replica can become leader.
            accepting: "accepting <WHEN>",
        ]
    }

    /// Checks that the settings are compatible with each other.
    ///
    /// # Errors
    /// Returns the name of an incompatible setting, and the reason.
    pub fn fits(&self) -> Result<(), Unfit> {
        let Self { members, witnesses, arbiters, rejoin, accepting, read, .. } = *self;
        let unfit = |name, problem: &str| Err((name, problem.to_owned()));
        if !members.is_subset(ReplicaSet::first(self.replicas)) || !members.contains(FIRST_LEADER) {
            let last = self.replicas - 1;
            let problem =
                format!("must be among 0 to {last} and include 0, which is the first leader");
            return Err(("members", problem));
        }
        let is_taken = self.without_data() == witnesses.union(arbiters)
            && witnesses.intersection(arbiters).is_empty();
        if !is_taken {
            let name = if witnesses.is_empty() { "arbiters" } else { "witnesses" };
            let problem = "members without data must be all witnesses or all arbiters, cannot include replica 0 (the first leader), and \
             need majority acknowledgement and majority elections";
            return unfit(name, problem);
        }
        self.validate().map_err(|problem| match problem {
            NeverAcknowledged::TooFewWithData { .. } => ("arbiters", problem.to_string()),
            NeverAcknowledged::TooFewFollowers { .. } | NeverAcknowledged::TooFewMembers { .. } => {
                ("ack", problem.to_string())
            }
        })?;
        if rejoin == Rejoin::AlwaysInDoubt && !self.recovers_as_raft() {
            let problem = "recovery after every restart needs majority acknowledgement, majority elections and at least three members, which all keep data";
            return unfit("rejoin", problem);
        }
        if rejoin == Rejoin::InDoubt && !self.can_recover() {
            let problem = "recovery after a disk loses data needs members that all keep data, and either majority elections among three or more replicas, or election anyone or best-reachable among two or more";
            return unfit("rejoin", problem);
        }
        if accepting == Accepting::WhileLeased && !matches!(read, ReadRule::Lease { .. }) {
            return unfit(
                "accepting",
                "possible only where reads are served by lease=DURATION/PROMISE",
            );
        }
        Ok(())
    }
}

impl Choices for Election {
    const CHOICES: &'static [(&'static str, Self)] = ELECTIONS;
}

impl Spelt for AckRule {
    fn spelt(&self) -> Option<String> {
        Some(ack_rule_spelt(*self))
    }

    fn read(text: &str) -> Result<Self, String> {
        ack_rule(text)
    }
}

impl Spelt for ReadRule {
    fn spelt(&self) -> Option<String> {
        Some(read_rule_spelt(*self))
    }

    fn read(text: &str) -> Result<Self, String> {
        read_rule(text)
    }
}
