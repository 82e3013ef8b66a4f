//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

pub mod repertoire;

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_IS_ANSWERED, ALL_IS_QUIET};
use crate::proof::REPLICATED_LOG;
use crate::proof::abstraction;
use crate::{
    Accepting, AckMeans, AckRule, AckTimeout, Election, Eviction, Joining, Persistence, ReadRule,
    SingleLeader, scenarios,
};
use holdfast_cluster::definition::{
    AnyDefinition, Checklist, Data, Definition, Events, ONLY_FAULTS, Omissions, Places, Repertoire,
    Shown, Witnesses, model_settings,
};
use holdfast_cluster::source::configuration;
use holdfast_cluster::{FaultBudget, Property, Session};
use holdfast_contract::settings::Deployment;
use holdfast_contract::settings::limits::Faults;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_prove::theorem::Theorem;
use holdfast_theorems::single_leader::in_sync::IN_SYNC_SET;
use holdfast_theorems::single_leader::joint::JOINT_CONSENSUS;
use holdfast_theorems::single_leader::progress::RAFT_PROGRESS;
use holdfast_theorems::single_leader::raft::RAFT;
use holdfast_theorems::single_leader::recovery::RAFT_RECOVERY;
use holdfast_theorems::single_leader::synchronous::SYNCHRONOUS;

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &[
            "single_leader",
            "leader",
            "raft",
            "primary",
            "primary-backup",
            "replica-set",
            "master-slave",
        ],
        settings: Some(model_settings(|of: &SingleLeader| &of.safeguards, |of| &mut of.safeguards)),
        source: |of| {
            configuration(of, "SingleLeader::majority", SingleLeader::majority, of.replicas)
        },
        deployment: Some(Deployment::of()),
        properties: [
            INVARIANTS,
            ABOUT_ACKNOWLEDGED,
            ABOUT_READS,
            ABOUT_REST,
            ABOUT_HANDLERS,
            ABOUT_THE_END,
        ]
        .concat(),
        applies,
        single_replica: crate::single_replica::cases,
        repertoire: Some(repertoire()),
        failover: repertoire::failover,
        supports: SingleLeader::supports,
        reads_by_token,
        omissions: OMISSIONS,
        theorems: THEOREMS,
        proof: SingleLeader::proved,
        shown: SHOWN,
        ..Definition::new("single-leader", scenarios::SECTIONS, checklist)
    }
    .erased()
});

/// Invariants of replicas, independent of what clients are told.
const INVARIANTS: &[Property<SingleLeader>] = &[
    ONE_LEADER_PER_EPOCH,
    LOGS_MATCH,
    REQUESTS_ARE_APPENDED_ONCE,
    REPLICAS_ARE_WELL_FORMED,
    DISKS_HOLD_WHAT_WAS_SAID,
    FOLLOWERS_HOLD_WHAT_LEADERS_BELIEVE,
    LEADERS_WAIT_FOR_THE_REGISTERED,
    VERSIONS_DIFFER,
    EPOCHS_NEVER_DECREASE,
];

/// Properties that must hold while members change.
const ABOUT_CHANGES: &[Property<SingleLeader>] = &[
    NO_ACKNOWLEDGED_UPDATE_IS_LOST,
    ACKNOWLEDGED_LOGS_AGREE,
    LEADERS_ARE_COMPLETE,
    ACKNOWLEDGED_UPDATES_ARE_ON_DISK,
    ONE_LEADER_PER_EPOCH,
    LOGS_MATCH,
];

/// Properties of handlers that drivers and clients rely on, in every configuration. The table
/// judges them; questions leave them out.
const ABOUT_HANDLERS: &[Property<SingleLeader>] = &[
    LEADERS_ARE_REMEMBERED,
    EARLIER_EPOCHS_ARE_IGNORED,
    REPLICAS_VOTE_ONCE,
    PROMISED_LEASES_ARE_HONOURED,
    SILENCE_IS_COUNTED_ANEW,
    EVERY_PACE_COMPACTS_ALIKE,
    VOTERS_COMPARE_LOGS,
    DUPLICATES_HEAR_THE_SAME,
    MESSAGES_COPY_THE_LOG,
    NEW_MEMBERS_HOLD_THE_LOG,
    HEARD_LEADERS_ARE_KEPT,
    UNHEARD_LEADERS_LEAVE,
    LEADERS_CAN_BE_REPLACED,
    DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING,
    CLIENTS_ARE_SENT_ON,
    DISKS_CAN_KEEP_DIFFERENCES,
    QUIET_MEANS_WAITED_FOR,
    STEPS_ARE_PROVED,
    REFINES_THE_PROOF,
];

/// Liveness properties.
const ABOUT_THE_END: &[Property<SingleLeader>] =
    &[CONVERGES, EVERY_REQUEST_IS_ANSWERED, CAN_ALWAYS_RECOVER];

/// Properties that hold trivially where there is no registry.
const ABOUT_THE_REGISTRY: [&str; 2] =
    [LEADERS_WAIT_FOR_THE_REGISTERED.name, WHOEVER_MAY_LEAD_IS_COMPLETE.name];

fn checklist(policy: &SingleLeader, _: Data) -> Checklist<SingleLeader> {
    let followers_answer = policy.reads_anywhere();
    let witnesses = Witnesses::new(A_READ_IS_ANSWERED, ALL_IS_QUIET);
    Checklist {
        followers_answer,
        places: Places {
            first: "reads-at-the-leader",
            another: if followers_answer {
                "reads-at-a-follower"
            } else {
                "reads-at-the-next-leader"
            },
            moving: [1, 2],
            told: "reads-at-a-deposed-leader",
        },
        session: if reads_by_token(policy) { Session::WithToken } else { Session::Plain },
        // The registry stands for a replicated service that does not fail.
        spared: policy.controller().into_iter().chain(policy.second_monitor()).collect(),
        invariants: applying(policy, INVARIANTS),
        about_acknowledged: applying(policy, ABOUT_ACKNOWLEDGED),
        about_reads: ABOUT_READS.to_vec(),
        // With a controller, the members cannot change.
        members: if policy.controller().is_none() { policy.members } else { ReplicaSet::EMPTY },
        about_changes: ABOUT_CHANGES.to_vec(),
        about_rest: ABOUT_REST.to_vec(),
        about_the_end: ABOUT_THE_END.to_vec(),
        triggers: triggers(policy),
        enough_replicas: enough_replicas(policy),
        ..Checklist::new(policy.replicas, witnesses)
    }
}

fn applies(policy: &SingleLeader, name: &str) -> bool {
    if name == HEARD_LEADERS_ARE_KEPT.name {
        // If a majority misses the leader, the others follow a candidate although they hear it.
        false
    } else if name == LEADERS_CAN_BE_REPLACED.name {
        // Not while a majority is down.
        false
    } else if name == DEPOSED_LEADERS_ACKNOWLEDGE_NOTHING.name {
        // Only there does a write commit in the step that appends it.
        policy.accepting == Accepting::WhileLeased && policy.ack == AckRule::Asynchronous
    } else if name == STEPS_ARE_PROVED.name || name == REFINES_THE_PROOF.name {
        policy.has_proved_settings()
    } else if name == UNHEARD_LEADERS_LEAVE.name {
        policy.election == Election::PreVote
    } else if name == NEW_MEMBERS_HOLD_THE_LOG.name {
        policy.joining == Joining::AsLearner
    } else {
        policy.controller().is_some() || !ABOUT_THE_REGISTRY.contains(&name)
    }
}

fn repertoire() -> Repertoire {
    let mut repertoire = repertoire::of_log();
    repertoire.events.push(Events::Members);
    repertoire
}

fn reads_by_token(policy: &SingleLeader) -> bool {
    policy.read == ReadRule::FollowerWithToken
}

/// The faults without which these settings have no effect.
#[must_use]
pub fn triggers(policy: &SingleLeader) -> FaultBudget {
    let forgets =
        policy.persistence != Persistence::BeforeAck || policy.ack_means == AckMeans::Received;
    FaultBudget {
        // The leader stops waiting, or drops a follower, and only then is itself suspected.
        suspicions: u8::from(policy.ack_timeout != AckTimeout::Block)
            + u8::from(policy.eviction != Eviction::Never),
        unclean_crashes: u8::from(forgets),
        ..FaultBudget::NONE
    }
}

/// Majorities of five share one replica, as those of three do. A registry treats all replicas
/// in sync alike, so one that stays and one that leaves are enough beside the leader.
fn enough_replicas(policy: &SingleLeader) -> Option<u8> {
    let is_plain = policy.members.len() == usize::from(policy.replicas)
        && policy.without_data() == ReplicaSet::EMPTY;
    let enough = match (policy.ack, policy.election) {
        (AckRule::Majority, Election::Majority | Election::PreVote) if policy.replicas % 2 == 1 => {
            3
        }
        (AckRule::InSync { at_least }, Election::Appointed { .. }) => at_least.max(2) + 1,
        _ => return None,
    };
    let given_up = |replicas| {
        let members = ReplicaSet::first(replicas);
        let reasons =
            SingleLeader { replicas, members, ..*policy }.limited_by(&Faults::failovers(members));
        BTreeSet::from_iter(reasons.iter().map(|it| it.property))
    };
    (is_plain && enough < policy.replicas && given_up(enough) == given_up(policy.replicas))
        .then_some(enough)
}

fn applying(policy: &SingleLeader, all: &[Property<SingleLeader>]) -> Vec<Property<SingleLeader>> {
    all.iter().filter(|it| applies(policy, it.name)).copied().collect()
}

const CRASH_DURING_A_STEP: &str = "If messages may stay undelivered, a crash during a step looks like a crash after the step. The two differ only \
    once the cluster is at rest, and a crash of the process already covers that case.";
const REGISTRY_KEEPS_ITS_WORD: &str = "This property describes what the registry does in every configuration that has one, so only a bug in the handlers can violate it.";

const NO_CLOCK: &str = "The clocks of the simulated peers never advance. The scenarios about leases cover advancing clocks.";
const NO_EMPTY_SNAPSHOT: &str = "The simulated leaders never send the snapshot of an empty log.";
const HANDS_OVER_LATE: &str =
    "A simulated leader hands over only once it has an entry of its own epoch.";
const NEVER_EMPTIED: &str =
    "The simulated controller never empties the in-sync set. The scenarios about the registry do.";

const SHOWN: &[Shown<SingleLeader>] = &[Shown {
    theorem: &REPLICATED_LOG,
    scenarios: abstraction::SCENARIOS,
    facts: abstraction::facts,
}];

const THEOREMS: &[&Theorem] = &[
    &REPLICATED_LOG,
    &IN_SYNC_SET,
    &JOINT_CONSENSUS,
    &RAFT,
    &RAFT_RECOVERY,
    &RAFT_PROGRESS,
    &SYNCHRONOUS,
];

const OMISSIONS: Omissions = Omissions {
    never_violated: &[
        (
            "replicas-are-well-formed",
            "This property describes how the parts of one replica fit together in every configuration, so only a bug in the handlers can violate it.",
        ),
        ("leaders-are-remembered", ONLY_FAULTS),
        ("earlier-epochs-are-ignored", ONLY_FAULTS),
        ("replicas-vote-once", ONLY_FAULTS),
        ("promised-leases-are-honoured", ONLY_FAULTS),
        ("silence-is-counted-anew", ONLY_FAULTS),
        ("duplicates-hear-the-same", ONLY_FAULTS),
        ("messages-copy-the-log", ONLY_FAULTS),
        ("every-pace-compacts-alike", ONLY_FAULTS),
        ("clients-are-sent-on", ONLY_FAULTS),
        ("disks-can-keep-differences", ONLY_FAULTS),
        ("quiet-means-waited-for", ONLY_FAULTS),
        ("versions-differ", REGISTRY_KEEPS_ITS_WORD),
        ("quiet-means-appointed", REGISTRY_KEEPS_ITS_WORD),
        ("quiet-means-decided", REGISTRY_KEEPS_ITS_WORD),
        ("quiet-means-registered", REGISTRY_KEEPS_ITS_WORD),
    ],
    never_exercised: &[
        ("crash of a machine, during a step", CRASH_DURING_A_STEP),
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
    ],
    never_delivered: &[
        ("single-replica: Confirm.asked_at is not 0", NO_CLOCK),
        ("single-replica: Confirmed.asked_at is not 0", NO_CLOCK),
        (
            "single-replica: Content.value is 0",
            "That value is a timestamp in a snapshot, and the simulated leaders log no TTLs.",
        ),
        (
            "single-replica: Propose.in_sync is empty",
            "The simulated leader proposes only sets that include itself.",
        ),
        ("single-replica: Registry.eligible is not empty", NEVER_EMPTIED),
        ("single-replica: Registry.in_sync is empty", NEVER_EMPTIED),
        (
            "single-replica: Snapshot.commit is 0",
            "The simulated leaders compact only what they know to be committed.",
        ),
        (
            "single-replica: Snapshot.snapshot.deleted is not 0",
            "The simulated leaders' snapshots contain no deletion.",
        ),
        ("single-replica: LogId.epoch is 0", NO_EMPTY_SNAPSHOT),
        ("single-replica: LogId.position is 0", NO_EMPTY_SNAPSHOT),
        ("single-replica: TakeOver.last.epoch is 0", HANDS_OVER_LATE),
        ("single-replica: TakeOver.last.position is 0", HANDS_OVER_LATE),
        (
            "scenarios: Propose.in_sync is empty",
            "No quick scenario lets such a proposal reach a controller that would act on it.",
        ),
    ],
    facts: scenarios::LEFT_OUT,
};
