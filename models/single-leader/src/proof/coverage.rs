//! Which configurations the theorem is about, and which properties follow from it.

use holdfast_cluster::{Ask, Client, Environment, Step};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::vocabulary::{ReplicaSet, majority};
use holdfast_prove::theorem::Theorem;

use crate::check::properties::{
    ACKNOWLEDGED_LOGS_AGREE, LEADERS_ARE_COMPLETE, LOGS_MATCH, NO_ACKNOWLEDGED_UPDATE_IS_LOST,
    ONE_LEADER_PER_EPOCH, REQUESTS_ARE_APPENDED_ONCE,
};
use crate::proof::REPLICATED_LOG;
use crate::proof::in_sync::IN_SYNC_SET;
use crate::proof::joint::JOINT_CONSENSUS;
use crate::proof::raft::RAFT;
use crate::{
    Accepting, AckMeans, AckRule, Changing, Election, Eviction, Persistence, ReadRule, Safeguard,
    Safeguards, SingleLeader, Visibility,
};

/// The properties that the theorem's statements about logs amount to.
const ABOUT_LOGS: &[&str] = &[
    NO_ACKNOWLEDGED_UPDATE_IS_LOST.name,
    ONE_LEADER_PER_EPOCH.name,
    LEADERS_ARE_COMPLETE.name,
    LOGS_MATCH.name,
    ACKNOWLEDGED_LOGS_AGREE.name,
    REQUESTS_ARE_APPENDED_ONCE.name,
];

/// Those that the theorems about changing members and about in-sync sets state, too.
const ABOUT_LEADERS: &[&str] =
    &[NO_ACKNOWLEDGED_UPDATE_IS_LOST.name, ONE_LEADER_PER_EPOCH.name, LEADERS_ARE_COMPLETE.name];

impl SingleLeader {
    /// The theorem from which `property` follows with this configuration in `environment`, for any number of replicas.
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
        // The theorems say that every later leader has a write, and nothing where every copy of it is gone.
        let may_vanish =
            usize::from(environment.faults.permanent_crashes) >= self.fewest_copies(clients);
        if !disks_remember(environment)
            || property == NO_ACKNOWLEDGED_UPDATE_IS_LOST.name && may_vanish
        {
            return None;
        }
        let is_raft = self.runs_as_raft()
            && (is_about_logs || is_about_reads)
            && !has_custom_requests(clients);
        let with_other_rules = match changes(clients) {
            0 if self.appoints_as_proved() => {
                ABOUT_LEADERS.contains(&property).then_some(&IN_SYNC_SET)
            }
            0 => {
                let is_proved = is_about_logs || is_about_reads && self.reads_as_proved();
                (is_proved && self.replicates_as_proved()).then_some(&REPLICATED_LOG)
            }
            1 => {
                let is_proved = ABOUT_LEADERS.contains(&property);
                (is_proved && self.changes_as_proved()).then_some(&JOINT_CONSENSUS)
            }
            // Another change may begin after the first one.
            _ => None,
        };
        with_other_rules.or(is_raft.then_some(&RAFT))
    }

    /// Whether it differs from what nodes run by default only in settings that the theorem `raft` allows.
    pub(crate) fn runs_as_raft(&self) -> bool {
        let usual = Self {
            members: self.members,
            election: self.election,
            persistence: self.persistence,
            rejoin: self.rejoin,
            joining: self.joining,
            leaving: self.leaving,
            notice: self.notice,
            lag_limit: self.lag_limit,
            batch: self.batch,
            compact_after: self.compact_after,
            compact_keeping: self.compact_keeping,
            ..Self::majority(self.replicas)
        };
        let syncs = matches!(self.persistence, Persistence::BeforeAck | Persistence::InParallel);
        *self == usual && self.elects_by_majority() && syncs
    }

    /// Whether its acknowledgements and elections are those of the theorem about replicated logs.
    pub(crate) fn replicates_as_proved(&self) -> bool {
        self.keeps_logs_as_proved() && self.quorums_meet()
    }

    /// Whether a registry appoints leaders, and keeps the in-sync set, as in the theorem about in-sync sets.
    pub(crate) fn appoints_as_proved(&self) -> bool {
        let Self { election, eviction, .. } = Self::majority(self.replicas);
        matches!(self.ack, AckRule::InSync { .. })
            && self.election == Election::Appointed { unclean: false }
            && self.eviction == Eviction::Registered
            && Self { election, eviction, ..*self }.keeps_logs_as_proved()
    }

    /// Whether only the acknowledgement rule sets its logs apart from those of a majority. Policies about reads, and
    /// about what is refused, do not matter to logs.
    fn keeps_logs_as_proved(&self) -> bool {
        let usual = Self {
            ack: self.ack,
            ack_means: self.ack_means,
            notice: self.notice,
            visibility: self.visibility,
            read: self.read,
            safeguards: if self.has(Safeguard::ReadsAwaitNextRound) {
                Safeguards::ALL
            } else {
                Safeguards::ALL.without(Safeguard::ReadsAwaitNextRound)
            },
            lag_limit: self.lag_limit,
            batch: self.batch,
            changing: self.changing,
            ..Self::majority(self.replicas)
        };
        *self == usual && self.ack_means != AckMeans::Received
    }

    /// Whether members change as in the theorem about joint consensus.
    pub(crate) fn changes_as_proved(&self) -> bool {
        self.changing == Changing::Jointly
            && self.changes_jointly()
            && Self { members: ReplicaSet::first(self.replicas), ..*self }.replicates_as_proved()
    }

    /// Whether every set of replicas that acknowledges an update has a member in every majority.
    fn quorums_meet(&self) -> bool {
        let members = self.members.len();
        self.copies().is_some_and(|copies| copies + majority(members) > members)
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

    /// How many replicas hold what is acknowledged at least, also after `clients` have changed the members.
    fn fewest_copies(&self, clients: &[Client]) -> usize {
        match (self.ack, changes(clients)) {
            (AckRule::InSync { at_least }, _) => at_least.into(),
            (_, 0) => self.copies().unwrap_or(1),
            (_, _) => 1,
        }
    }

    /// Whether reads are confirmed by a majority, and return what is committed.
    fn reads_as_proved(&self) -> bool {
        self.read == ReadRule::ReadIndex
            && self.has(Safeguard::ReadsAwaitNextRound)
            && self.visibility == Visibility::Acknowledged
            && self.ack_means == AckMeans::Flushed
            && self.accepting == Accepting::Always
    }
}

/// Whether no disk loses what was synced.
const fn disks_remember(environment: &Environment) -> bool {
    environment.faults.amnesias == 0 && environment.faults.forgets == 0
}

/// How often clients add or remove a replica.
fn changes(clients: &[Client]) -> usize {
    let is_change =
        |step: &&Step| matches!(step, Step::Ask(Ask::AddReplica(_) | Ask::RemoveReplica(_), _));
    clients.iter().flat_map(|client| client.script).filter(is_change).count()
}

/// Whether a client sends requests that the theorems do not know, such as those for keys with a TTL.
fn has_custom_requests(clients: &[Client]) -> bool {
    let is_custom = |step: &Step| matches!(step, Step::Ask(Ask::Custom(_), _));
    clients.iter().flat_map(|client| client.script).any(is_custom)
}
