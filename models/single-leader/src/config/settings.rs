//! The settings of single-leader replication by name: on command lines, in cluster files and in reports.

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
    /// The policies that apply to every log, also to one below another protocol.
    #[must_use]
    pub fn policies_of_a_log() -> Vec<Setting<Self>> {
        settings![
            /// Initial members, such as 0,1,2: all replicas if not given.
            members: "members <REPLICAS>",
            /// Acknowledgements that an update waits for: async, k=N followers, all, in-sync=N or majority.
            ack: "ack <RULE>",
            /// Meaning of an acknowledgement: received, flushed or applied.
            ack_means: "ack-means <WHAT>",
            /// What the leader does when acknowledgements time out.
            ack_timeout: "ack-timeout <WHAT>",
            /// Which updates a read may see.
            visibility: "visibility <WHICH>",
            /// Who may answer a read: leader, lease=DURATION/PROMISE in ticks, read-index, follower or
            /// token.
            read: "read <RULE>",
            /// How a new leader is elected.
            election: "election <HOW>",
            /// How a follower leaves the set that acknowledgements wait for.
            eviction: "eviction <HOW>",
            /// What a follower does with entries that the leader does not have.
            truncation: "truncation <HOW>",
            /// What is persisted, and whether it is synced.
            persistence: "persistence <WHAT>",
            /// How far a restarted replica trusts its disk. In doubt it neither votes nor acknowledges until an
            /// entry appended after its return is acknowledged without it.
            rejoin: "rejoin <HOW>",
            /// How many members change at once: one, or any number by joint consensus.
            changing: "changing <HOW>",
            /// How a replica joins: as a learner, it copies the log before it counts.
            joining: "joining <HOW>",
            /// What a leader does before it stops.
            leaving: "leaving <WHAT>",
            /// How many entries a follower may lag before updates are refused: any number if not said.
            lag_limit: "lag-limit <N>",
            /// How many entries one message carries at most.
            batch: "batch <N>" in 1..=65_535,
            /// After how many applied entries the log is compacted: never if not said.
            compact_after: "compact-after <N>" in 1..=i64::MAX,
            /// How many applied entries the log keeps all the same.
            compact_keeping: "compact-keeping <N>",
        ]
    }

    fn policies_of_its_own() -> Vec<Setting<Self>> {
        settings![
            /// When followers hear what is committed.
            notice: "notice <WHEN>",
            /// Members that acknowledge and vote by epoch and position, and keep no data, such as 2.
            witnesses: "witnesses <REPLICAS>",
            /// Members that vote, and neither acknowledge nor keep data, such as 2.
            arbiters: "arbiters <REPLICAS>",
            /// How many participants appoint leaders, where a registry names them.
            monitors: "monitors <HOW-MANY>",
            /// When a leader accepts updates: while its lease runs, it stops before others may lead.
            accepting: "accepting <WHEN>",
        ]
    }

    /// Whether the policies fit each other.
    ///
    /// # Errors
    /// With one that does not, and the reason.
    pub fn fits(&self) -> Result<(), Unfit> {
        let Self { members, witnesses, arbiters, rejoin, accepting, read, .. } = *self;
        let unfit = |name, problem: &str| Err((name, problem.to_owned()));
        if !members.is_subset(ReplicaSet::first(self.replicas)) || !members.contains(FIRST_LEADER) {
            let last = self.replicas - 1;
            let problem = format!("some of 0 to {last}, and 0 is one of them: it leads at first");
            return Err(("members", problem));
        }
        let is_taken = self.without_data() == witnesses.union(arbiters)
            && witnesses.intersection(arbiters).is_empty();
        if !is_taken {
            let name = if witnesses.is_empty() { "arbiters" } else { "witnesses" };
            let problem = "members without data are either witnesses or arbiters, not replica 0, which leads at first, \
                           and need majorities that acknowledge and elect";
            return unfit(name, problem);
        }
        self.validate().map_err(|problem| match problem {
            NeverAcknowledged::TooFewWithData { .. } => ("arbiters", problem.to_string()),
            NeverAcknowledged::TooFewFollowers { .. } | NeverAcknowledged::TooFewMembers { .. } => {
                ("ack", problem.to_string())
            }
        })?;
        if rejoin != Rejoin::Trusted && !self.can_doubt() {
            let problem = "a replica in doubt needs majority acknowledgement, majority elections and at least three \
                           members, which all keep data";
            return unfit("rejoin", problem);
        }
        if accepting == Accepting::WhileLeased && !matches!(read, ReadRule::Lease { .. }) {
            return unfit("accepting", "only where reads are served by lease=DURATION/PROMISE");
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
