//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_IS_ANSWERED, ALL_HOMES_ARE_QUIET};
use crate::proof::{QUORUM_READS, QUORUM_REGISTER};
use crate::{Agreement, Leaderless, Membership, Versions, scenarios};
use holdfast_cluster::definition::{
    AnyDefinition, CRASH_DURING_A_STEP, Checklist, Data, Definition, Events, Omissions, Repertoire,
    Witnesses, model_settings,
};
use holdfast_cluster::source::configuration;
use holdfast_cluster::{FaultBudget, Property, Session};
use holdfast_contract::settings::Deployment;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_prove::theorem::Theorem;
use holdfast_theorems::leaderless::progress::QUORUM_PROGRESS;
use holdfast_theorems::leaderless::recovery::QUORUM_RECOVERY;

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &["no-leader", "quorum", "dynamo", "no-master"],
        settings: Some(model_settings(|of: &Leaderless| &of.safeguards, |of| &mut of.safeguards)),
        source: |of| configuration(of, "Leaderless::majority", Leaderless::majority, of.copies),
        deployment: Some(Deployment::of()),
        properties: [INVARIANTS, ABOUT_ACKNOWLEDGED, ABOUT_READS, ABOUT_HANDLERS, ABOUT_THE_END]
            .concat(),
        single_replica: crate::single_replica::cases,
        repertoire: Some(repertoire()),
        supports: Leaderless::supports,
        omissions: OMISSIONS,
        theorems: THEOREMS,
        proof: Leaderless::proved,
        ..Definition::new("leaderless", scenarios::SECTIONS, checklist)
    }
    .erased()
});

/// Invariants of replicas, independent of what clients are told.
const INVARIANTS: &[Property<Leaderless>] = &[
    REGISTERS_ARE_WELL_FORMED,
    DISKS_HOLD_WHAT_WAS_ANSWERED,
    WHOEVER_WAITS_IS_WOKEN_AGAIN,
    EQUAL_VERSIONS_ARE_EQUAL,
    VERSIONS_NEVER_DECREASE,
    PROMISES_NEVER_DECREASE,
    HINTS_ARE_KEPT_UNTIL_HANDED_OVER,
    CHANGES_LEAD_TO_THE_SAME_HOMES,
    SETTLED_CHANGES_ARE_KNOWN,
    SETTLED_CHANGES_ARE_HANDED_OVER,
];

/// Properties of handlers, in every configuration. Questions leave them out.
const ABOUT_HANDLERS: &[Property<Leaderless>] = &[STEPS_ARE_PROVED];

/// Properties that must hold while homes change.
const ABOUT_CHANGES: &[Property<Leaderless>] = &[
    CHANGES_LEAD_TO_THE_SAME_HOMES,
    SETTLED_CHANGES_ARE_KNOWN,
    SETTLED_CHANGES_ARE_HANDED_OVER,
    READ_QUORUMS_MEET_WRITE_QUORUMS,
];

/// Liveness properties.
const ABOUT_THE_END: &[Property<Leaderless>] =
    &[HOMES_CONVERGE, HINTS_CAN_BE_HANDED_OVER, EVERY_REQUEST_IS_ANSWERED, ROWS_ARE_OF_ONE_WRITER];

fn checklist(policy: &Leaderless, _: Data) -> Checklist<Leaderless> {
    let witnesses = Witnesses::new(A_READ_IS_ANSWERED, ALL_HOMES_ARE_QUIET);
    Checklist {
        session: match policy.versions {
            Versions::HybridClockWithToken => Session::WithToken,
            Versions::SingleWriter
            | Versions::Query
            | Versions::WallClock
            | Versions::CommitWait { .. }
            | Versions::HybridClock
            | Versions::Siblings => Session::Plain,
        },
        invariants: INVARIANTS.to_vec(),
        about_acknowledged: ABOUT_ACKNOWLEDGED.to_vec(),
        about_reads: ABOUT_READS.to_vec(),
        members: match policy.membership {
            Membership::Configured => ReplicaSet::EMPTY,
            Membership::OneByOne => ReplicaSet::first(policy.copies),
        },
        about_changes: ABOUT_CHANGES.to_vec(),
        triggers: triggers(policy),
        modifies_in_steps: policy.agreement == Agreement::Nothing,
        recognises_requests: policy.versions == Versions::SingleWriter,
        ..Checklist::new(policy.replicas, witnesses)
    }
}

fn repertoire() -> Repertoire {
    let events =
        [Events::Common, Events::Quorums, Events::Timeouts, Events::SecondTimeout, Events::Clocks];
    let mut repertoire = Repertoire::new(3, &events);
    repertoire.values = vec![
        ("n", &["2"]),
        ("w", &["1", "3"]),
        ("r", &["1", "3"]),
        ("versions", &["wall-clock", "commit-wait=1", "hybrid-clock", "siblings"]),
        ("batch", &["1"]),
        // Without anti-entropy, replicas behave as in the runs in which its timer never fires.
        ("anti-entropy", &[]),
    ];
    repertoire.needs = vec![
        ("ties", &["versions=wall-clock", "two-writers"]),
        ("fallback", &["n=2", "w=1", "r=1", "timeout"]),
        ("hints", &["fallback=keeps-hints", "n=2", "w=1", "r=1", "second-timeout"]),
        ("partial", &["timeout"]),
        ("batch", &["repetition", "another-key"]),
        ("deletion=reaped-after-a-while", &["delete", "timeout"]),
    ];
    // With more nodes than copies, some coordinators do not store the key. Siblings and Paxos
    // keep state at such coordinators. Paxos counts twice, because it has more kinds of
    // request.
    repertoire.frequent = &[
        ("anti-entropy", "off"),
        ("n", "2"),
        ("n", "3"),
        ("versions", "siblings"),
        ("agreement", "everything"),
        ("agreement", "everything"),
    ];
    repertoire.weight = 5;
    repertoire
}

fn triggers(policy: &Leaderless) -> FaultBudget {
    let reads_clocks = match policy.versions {
        Versions::WallClock
        | Versions::HybridClock
        | Versions::HybridClockWithToken
        | Versions::CommitWait { .. } => true,
        Versions::Query | Versions::SingleWriter | Versions::Siblings => false,
    };
    FaultBudget { ticks: u8::from(reads_clocks), ..FaultBudget::NONE }
}

const NEVER_RESTARTED: &str = "The coordinators that the single-replica check simulates never restart. Only scenarios restart coordinators.";
const NO_TICK: &str = "No check removes a tombstone whose version has a clock timestamp, so that case is not explored.";
const FIXED_HOMES: &str = "Nodes never change the replicas of a key, so only scenarios do.";

const THEOREMS: &[&Theorem] =
    &[&QUORUM_REGISTER, &QUORUM_READS, &QUORUM_RECOVERY, &QUORUM_PROGRESS];

const OMISSIONS: Omissions = Omissions {
    never_violated: &[
        (
            "registers-are-well-formed",
            "It checks that one replica's state is internally consistent, in every configuration: only a bug in a handler can violate it.",
        ),
        (
            "disks-hold-what-was-answered",
            "Every replica persists before it answers, in every configuration: only a bug in a handler can violate it.",
        ),
        (
            "whoever-waits-is-woken-again",
            "In every configuration, a timer's handler sets the timer again while it is needed: only a bug in a handler can violate it.",
        ),
    ],
    never_exercised: &[
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
        ("sync", "A replica syncs every write immediately."),
    ],
    never_delivered: &[
        ("single-replica: message gather", FIXED_HOMES),
        ("single-replica: message gathered", FIXED_HOMES),
        ("single-replica: message outdated", FIXED_HOMES),
        ("single-replica: message settle", FIXED_HOMES),
        ("single-replica: message settled", FIXED_HOMES),
        ("single-replica: Homes.changes is not 0", FIXED_HOMES),
        ("single-replica: Homes.members is not empty", FIXED_HOMES),
        ("single-replica: Ask.tag.incarnation is not 0", NEVER_RESTARTED),
        ("single-replica: Keep.tag.incarnation is not 0", NEVER_RESTARTED),
        ("single-replica: Prepare.tag.incarnation is not 0", NEVER_RESTARTED),
        ("single-replica: Prepare.ballot.tick is not 0", NEVER_RESTARTED),
        ("single-replica: Propose.tag.incarnation is not 0", NEVER_RESTARTED),
        ("single-replica: Store.tag.incarnation is not 0", NEVER_RESTARTED),
        (
            "single-replica: Cell.value[] is 0",
            "No simulated peer stores the number 0. Only scenarios do.",
        ),
        ("single-replica: Reap.version.tick is not 0", NO_TICK),
        ("scenarios: Reap.version.tick is not 0", NO_TICK),
        (
            "scenarios: Compare.after is Some",
            "No quick scenario has enough keys to send such a message. The single-replica check delivers one.",
        ),
    ],
    facts: scenarios::LEFT_OUT,
};
