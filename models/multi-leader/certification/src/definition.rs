//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_FINDS_A_VALUE, ALL_AGREE_AT_REST};
use crate::{Certification, scenarios};
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::{
    AnyDefinition, CRASH_DURING_A_STEP, Checklist, Data, Definition, ONLY_FAULTS, Omissions,
    Repertoire, Witnesses, model_settings, switches,
};
use holdfast_cluster::source::configuration;
use holdfast_cluster::{Client, Conditions, Environment, Property};
use holdfast_contract::settings::{Deployment, Table};
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_prove::theorem::Theorem;
use holdfast_single_leader::definition::repertoire::{failover, of_log};
use holdfast_single_leader::definition::triggers;
use holdfast_single_leader::properties::ACKNOWLEDGED_LOGS_AGREE;

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &["certification", "multi-leader/certification", "mvcc"],
        settings: Some(settings()),
        source: |of| {
            configuration(
                of,
                "Certification::write_sets",
                Certification::write_sets,
                of.log.replicas,
            )
        },
        deployment: Some(Deployment::of()),
        properties: [
            INVARIANTS,
            ABOUT_ACKNOWLEDGED,
            ABOUT_TRANSACTIONS,
            ABOUT_REST,
            ABOUT_HANDLERS,
            ABOUT_THE_END,
        ]
        .concat(),
        applies,
        has_tokens: true,
        single_replica: crate::single_replica::cases,
        repertoire: Some(repertoire()),
        failover: |of, roles| failover(&of.log, roles),
        supports: Certification::supports,
        omissions: OMISSIONS,
        theorems: THEOREMS,
        proof,
        ..Definition::new("multi-leader-certification", scenarios::SECTIONS, checklist)
    }
    .erased()
});

/// Invariants of replicas, independent of what clients are told.
const INVARIANTS: &[Property<Certification>] = &[
    DECISIONS_AGREE,
    FIRST_COMMITTER_WINS,
    WATCHED_REGISTERS_ARE_UNCHANGED,
    COUNTERS_SHOW_NO_MORE_THAN_ASKED,
    PARTS_FIT_TOGETHER,
];

/// Properties of handlers, in every configuration. The table judges them; questions leave them out.
const ABOUT_HANDLERS: &[Property<Certification>] = &[STEPS_ARE_PROVED];

/// Liveness properties.
const ABOUT_THE_END: &[Property<Certification>] =
    &[REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED];

fn checklist(policy: &Certification, _: Data) -> Checklist<Certification> {
    let guarantees = Guarantee::OF_TRANSACTIONS.iter().copied().map(Property::guarantee);
    let witnesses = Witnesses::new(A_READ_FINDS_A_VALUE, ALL_AGREE_AT_REST);
    Checklist {
        // The registry stands for a replicated service that does not fail.
        spared: policy.log.controller().into_iter().collect::<ReplicaSet>(),
        invariants: INVARIANTS.to_vec(),
        about_acknowledged: ABOUT_ACKNOWLEDGED.to_vec(),
        about_transactions: guarantees.chain(ABOUT_TRANSACTIONS.iter().copied()).collect(),
        about_rest: ABOUT_REST.to_vec(),
        // A leader that is suspected wrongly leaves transactions undecided, until another
        // suspicion resolves them.
        rests_though_suspected: false,
        about_the_end: ABOUT_THE_END.to_vec(),
        triggers: triggers(&policy.log),
        ..Checklist::new(policy.log.replicas, witnesses)
    }
}

/// The safeguards of the log can be switched off, too.
fn settings() -> Table<Certification> {
    let about = "A mechanism of the log to switch off. May be repeated";
    let of_log = switches("log-without <SAFEGUARD>", about);
    let of_log = of_log.of(|of: &Certification| &of.log.safeguards, |of| &mut of.log.safeguards);
    model_settings(|of: &Certification| &of.safeguards, |of| &mut of.safeguards).with(of_log)
}

fn applies(policy: &Certification, name: &str) -> bool {
    name != DISKS_HOLD_THE_LOG.name || !policy.log.sends_first()
}

fn repertoire() -> Repertoire {
    let mut repertoire = of_log();
    repertoire.needs.push(("certificate", &["transaction", "two-writers"]));
    // The members of its log do not change.
    repertoire.values.push(("joining", &[]));
    // Transactions wait for their decision, and read at their own replica.
    repertoire.values.insert(0, ("read", &["leader", "lease=1/3"]));
    repertoire.values.push(("ack-timeout", &["degrade"]));
    repertoire.of_transactions = &["no-write-skew", "no-read-only-anomaly", "no-long-fork"];
    repertoire.weight = 6;
    let heavier = [
        ("reordering", 4),
        ("duplicates", 2),
        ("failover", 6),
        ("two-writers", 6),
        ("put-back", 4),
        ("former-leader", 1),
    ];
    repertoire.weights.splice(0..0, heavier);
    repertoire
}

/// The theorem assumes one log, so that has to be proved, too.
fn proof(
    policy: &Certification,
    name: &str,
    environment: &Environment,
    clients: &[Client],
) -> Option<&'static Theorem> {
    let is_meant = name == FIRST_COMMITTER_WINS.name || name == DECISIONS_AGREE.name;
    let has_one_log =
        policy.log.proved(ACKNOWLEDGED_LOGS_AGREE.name, environment, clients).is_some();
    let certifies = policy.certifies(&Conditions::of(*environment, &[]));
    (is_meant && has_one_log && certifies).then_some(&crate::proof::FIRST_COMMITTER_WINS)
}

const ORDERED_BY_A_LOG: &str = "A log orders the transactions. Wrong clocks are explored in the protocols where clocks order updates or end leases.";

const ONLY_THE_LOG: &str =
    "Only the log reads this field, and the scenarios of the single leader deliver it.";
const ONLY_RAFT: &str = "No checked design of certification has leases or a controller.";

const THEOREMS: &[&Theorem] = &[&crate::proof::FIRST_COMMITTER_WINS];

const OMISSIONS: Omissions = Omissions {
    never_violated: &[("parts-fit-together", ONLY_FAULTS)],
    never_exercised: &[
        ("clock is set", ORDERED_BY_A_LOG),
        ("crash of a machine, during a step", CRASH_DURING_A_STEP),
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
    ],
    never_delivered: &[
        (
            "single-replica: message log",
            "These are the single leader's messages, and its own single-replica check delivers them.",
        ),
        ("single-replica: EndsAt.1 is 0", "The log of the simulated leader is never empty."),
        (
            "single-replica: Executed.snapshot is not 0",
            "The simulated peers execute their transactions on the empty store.",
        ),
        ("scenarios: Confirm.asked_at is not 0", ONLY_RAFT),
        ("scenarios: Confirmed.asked_at is not 0", ONLY_RAFT),
        ("scenarios: Registry.eligible is not empty", ONLY_RAFT),
        ("scenarios: Registry.incarnations is not empty", ONLY_RAFT),
        ("scenarios: RequestVote.incarnation is not 0", ONLY_THE_LOG),
        ("scenarios: Snapshot.incarnation is not 0", ONLY_THE_LOG),
        ("scenarios: Vote.incarnation is not 0", ONLY_THE_LOG),
    ],
    facts: scenarios::LEFT_OUT,
};
