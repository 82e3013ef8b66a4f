//! Determines which configurations each theorem covers, and which properties follow from the
//! theorem.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::{Ask, Client, Conditions, Environment, FaultBudget};
use holdfast_contract::vocabulary::{majority, quorums_meet};
use holdfast_prove::theorem::Theorem;

use crate::check::properties::{
    ACKNOWLEDGED_LOGS_AGREE, LEADERS_ARE_COMPLETE, LOGS_MATCH, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
    ONE_LEADER_PER_EPOCH, REQUESTS_ARE_APPENDED_ONCE,
};
use crate::proof::REPLICATED_LOG;
use crate::{
    AckMeans, AckRule, Changing, Election, Eviction, Joining, Persistence, ReadRule, Rejoin,
    SingleLeader, Visibility,
};
use holdfast_theorems::single_leader::in_sync::IN_SYNC_SET;
use holdfast_theorems::single_leader::joint::JOINT_CONSENSUS;
use holdfast_theorems::single_leader::raft::RAFT;
use holdfast_theorems::single_leader::recovery::RAFT_RECOVERY;
use holdfast_theorems::single_leader::synchronous::SYNCHRONOUS;

/// The properties that the theorems' statements about logs amount to.
const ABOUT_LOGS: &[&str] = &[
    NO_ACKNOWLEDGED_UPDATE_IS_LOST.name,
    ONE_LEADER_PER_EPOCH.name,
    LEADERS_ARE_COMPLETE.name,
    LOGS_MATCH.name,
    ACKNOWLEDGED_LOGS_AGREE.name,
    REQUESTS_ARE_APPENDED_ONCE.name,
];

impl SingleLeader {
    /// The theorem from which `property` follows with this configuration in `environment`, for any
    /// number of replicas.
    #[must_use]
    pub fn proved(
        &self,
        property: &str,
        environment: &Environment,
        clients: &[Client],
    ) -> Option<&'static Theorem> {
        let is_about_logs = ABOUT_LOGS.contains(&property);
        let is_about_reads = Guarantee::ALL.iter().any(|guarantee| {
            guarantee.name() == property && Guarantee::Linearizable.implies(*guarantee)
        });
        // The theorems say that every later leader has a write, and nothing where every copy of it
        // is gone.
        let FaultBudget { permanent_crashes, forgets, .. } = environment.faults;
        let may_vanish =
            usize::from(permanent_crashes) + usize::from(forgets) >= self.fewest_copies(clients);
        if property == NO_ACKNOWLEDGED_UPDATE_IS_LOST.name && may_vanish {
            return None;
        }
        let is_meant = is_about_logs || is_about_reads && self.reads_as_proved();
        if !is_meant
            || clients.iter().flat_map(Client::asks).any(|ask| matches!(ask, Ask::Custom(_)))
        {
            return None;
        }
        let (changes, under) = (changes(clients), Conditions::of(*environment, &[]));
        if !under.disks_remember() {
            (changes == 0 && self.recovers_as_proved(environment)).then_some(&RAFT_RECOVERY)
        } else if self.appoints_as_proved() {
            (changes == 0).then_some(&IN_SYNC_SET)
        } else if self.promotes_as_proved() {
            (changes == 0).then_some(&SYNCHRONOUS)
        } else if self.changes_as_proved() {
            // Another change may begin after the first one.
            (changes <= 1).then_some(&JOINT_CONSENSUS)
        } else if self.runs_as_raft() && (changes > 0 || self.joining == Joining::AsLearner) {
            // With learners, as on nodes, members are meant to change.
            Some(&RAFT)
        } else {
            (changes == 0 && self.replicates_as_proved()).then_some(&REPLICATED_LOG)
        }
    }

    /// Whether a theorem is about its logs, with some faults and requests.
    pub(crate) fn has_proved_settings(&self) -> bool {
        self.replicates_as_proved()
            || self.changes_as_proved()
            || self.appoints_as_proved()
            || self.promotes_as_proved()
    }

    /// Whether all its steps have to be those of a theorem.
    pub(crate) fn has_a_theorem(&self, under: &Conditions) -> bool {
        let reads = self.reads_as_proved() || !under.asks(|operation| !operation.is_update());
        let members = !under.changes_members();
        let is_covered = self.changes_as_proved()
            || (self.appoints_as_proved() || self.promotes_as_proved()) && members
            || self.replicates_as_proved() && reads && (members || self.runs_as_raft());
        let remembers =
            under.disks_remember() || members && self.recovers_as_proved(&under.environment);
        is_covered && remembers && !under.expires_keys()
    }

    /// Whether each replica whose disk loses synced data recovers first.
    fn recovers_as_proved(&self, environment: &Environment) -> bool {
        let is_doubted = match self.rejoin {
            Rejoin::Trusted => false,
            Rejoin::InDoubt => !environment.unnoticed,
            Rejoin::AlwaysInDoubt => self.members.len() >= 3 || !environment.unnoticed,
        };
        let FaultBudget { amnesias, .. } = environment.faults;
        self.runs_as_raft() && self.recovers_as_raft() && is_doubted && amnesias == 0
    }

    /// Whether majorities decide, of members that change one by one.
    fn runs_as_raft(&self) -> bool {
        self.ack == AckRule::Majority && self.replicates_as_proved()
    }

    /// Whether its acknowledgements and elections are those of the theorem about replicated logs.
    fn replicates_as_proved(&self) -> bool {
        self.keeps_logs_as_proved()
            && self.elects_by_majority()
            && !self.changes_jointly()
            && self.quorums_meet()
    }

    /// Whether a registry appoints leaders, and keeps the in-sync set, as in the theorem about
    /// in-sync sets.
    fn appoints_as_proved(&self) -> bool {
        let Self { eviction, .. } = Self::majority(self.replicas);
        matches!(self.ack, AckRule::InSync { .. })
            && self.election == Election::Appointed { unclean: false }
            && self.eviction == Eviction::Registered
            && Self { eviction, ..*self }.keeps_logs_as_proved()
    }

    /// Whether any replica promotes itself, and all acknowledge, as in the theorem about
    /// synchronous replication.
    pub(crate) fn promotes_as_proved(&self) -> bool {
        self.ack == AckRule::All && self.election == Election::Anyone && self.keeps_logs_as_proved()
    }

    /// Whether members change as in the theorem about joint consensus.
    fn changes_as_proved(&self) -> bool {
        self.changing == Changing::Jointly && self.changes_jointly() && self.keeps_logs_as_proved()
    }

    /// Whether only its quorums set its logs apart from those that the theorems share. Policies
    /// about reads, and about what is refused, do not matter to logs.
    fn keeps_logs_as_proved(&self) -> bool {
        let usual = Self {
            members: self.members,
            ack: self.ack,
            ack_means: self.ack_means,
            election: self.election,
            persistence: self.persistence,
            rejoin: self.rejoin,
            joining: self.joining,
            leaving: self.leaving,
            changing: self.changing,
            notice: self.notice,
            visibility: self.visibility,
            read: self.read,
            lag_limit: self.lag_limit,
            batch: self.batch,
            compact_after: self.compact_after,
            compact_keeping: self.compact_keeping,
            ..Self::majority(self.replicas)
        };
        let syncs = self.persistence == Persistence::BeforeAck
            || self.sends_first() && self.can_send_first();
        // Followers are not told their leader's own commit index.
        let tells_less = self.visibility == Visibility::Committed && self.ack != AckRule::Majority;
        *self == usual && syncs && self.ack_means != AckMeans::Received && !tells_less
    }

    /// Whether every set of replicas that acknowledges an update has a member in every majority.
    fn quorums_meet(&self) -> bool {
        let members = self.members.len();
        self.copies().is_some_and(|copies| quorums_meet(copies, majority(members), members))
    }

    /// How many members hold what is acknowledged, the leader included; `None` if that changes.
    pub(crate) fn copies(&self) -> Option<usize> {
        match self.ack {
            AckRule::Asynchronous => Some(1),
            AckRule::Followers(count) => Some(usize::from(count) + 1),
            AckRule::All => Some(self.members.len()),
            AckRule::Majority => Some(majority(self.members.len())),
            AckRule::InSync { .. } => None,
        }
    }

    /// How many replicas hold what is acknowledged at least, also after `clients` have changed the
    /// members.
    fn fewest_copies(&self, clients: &[Client]) -> usize {
        match (self.ack, changes(clients)) {
            (AckRule::InSync { at_least }, _) => at_least.into(),
            (_, 0) => self.copies().unwrap_or(1),
            (_, _) => 1,
        }
    }

    /// Whether reads are confirmed by a majority, and return what is committed.
    pub(crate) fn reads_as_proved(&self) -> bool {
        self.read == ReadRule::ReadIndex
            && self.replicates_as_proved()
            && self.visibility == Visibility::Acknowledged
            && self.ack_means == AckMeans::Flushed
    }
}

/// How often clients add or remove a replica.
fn changes(clients: &[Client]) -> usize {
    clients
        .iter()
        .flat_map(Client::asks)
        .filter(|ask| matches!(ask, Ask::AddReplica(_) | Ask::RemoveReplica(_)))
        .count()
}
