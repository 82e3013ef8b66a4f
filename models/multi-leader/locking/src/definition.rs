//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_FINDS_A_VALUE, ALL_IS_FREE_AT_REST};
use crate::proof::TWO_PHASE_LOCKING;
use crate::proof::abstraction;
use crate::{Locking, Safeguards, scenarios};
use holdfast_cluster::definition::{
    AnyDefinition, CRASH_DURING_A_STEP, Checklist, Data, Definition, Events, ONLY_FAULTS,
    Omissions, Repertoire, Shown, Witnesses, model_settings,
};
use holdfast_cluster::source::configuration;
use holdfast_cluster::{Client, Conditions, Environment, Property};
use holdfast_contract::settings::Deployment;
use holdfast_prove::theorem::Theorem;

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &["locking", "2pc", "two-phase-commit", "multi-leader/locking"],
        settings: Some(model_settings(|of: &Locking| &of.safeguards, |of| &mut of.safeguards)),
        source: |of| configuration(of, "Locking::wait_die", Locking::wait_die, of.replicas),
        deployment: Some(Deployment::of()),
        properties: [INVARIANTS, ABOUT_ACKNOWLEDGED, ABOUT_REST, ABOUT_HANDLERS, ABOUT_THE_END]
            .concat(),
        single_replica: crate::single_replica::cases,
        repertoire: Some(repertoire()),
        supports: Locking::supports,
        omissions: OMISSIONS,
        theorems: THEOREMS,
        proof,
        shown: SHOWN,
        ..Definition::new("multi-leader-locking", scenarios::SECTIONS, checklist)
    }
    .erased()
});

/// Invariants of replicas, independent of what clients are told.
const INVARIANTS: &[Property<Locking>] = &[
    ONE_PROMISE_A_KEY,
    ONLY_THE_OLDER_WAIT,
    COUNTERS_SHOW_NO_MORE_THAN_ASKED,
    DISKS_HOLD_WHAT_IS_APPLIED,
    PARTS_FIT_TOGETHER,
    GRANTS_ONLY_GROW,
];

/// Liveness properties.
const ABOUT_THE_END: &[Property<Locking>] = &[
    REPLICAS_AGREE_IN_THE_END,
    EVERY_KEY_IS_FREE_IN_THE_END,
    DECISIONS_ARE_FORGOTTEN_IN_THE_END,
    EVERY_REQUEST_IS_ANSWERED,
];

fn checklist(policy: &Locking, _: Data) -> Checklist<Locking> {
    let witnesses = Witnesses::new(A_READ_FINDS_A_VALUE, ALL_IS_FREE_AT_REST);
    Checklist {
        invariants: INVARIANTS.to_vec(),
        about_acknowledged: ABOUT_ACKNOWLEDGED.to_vec(),
        about_rest: ABOUT_REST.to_vec(),
        about_the_end: ABOUT_THE_END.to_vec(),
        ..Checklist::new(policy.replicas, witnesses)
    }
}

fn repertoire() -> Repertoire {
    let events = [Events::Common, Events::ThirdReplica, Events::Timeouts, Events::Clocks];
    let mut repertoire = Repertoire::new(2, &events);
    repertoire.values = vec![("lock-life", &["1"])];
    repertoire.needs = vec![
        ("conflict=wait", &["lock-life=1", "two-writers"]),
        ("timeout", &["two-writers"]),
        ("lock-life", &["two-writers", "tick"]),
    ];
    // Each copy of a refused request is a new transaction, and each copy of a recovery request
    // takes a grant.
    repertoire.endless = vec![
        &["duplicates", "diverged"],
        &["duplicates", "lagging"],
        &["duplicates", "two-writers"],
        &["duplicates", "crash"],
        &["duplicates", "power-failure"],
        &["duplicates", "disk-loss"],
        &["duplicates", "put-back"],
    ];
    repertoire.weight = 4;
    repertoire.weights = vec![("two-writers", 3), ("timeout", 1)];
    repertoire
}

fn proof(
    policy: &Locking,
    name: &str,
    environment: &Environment,
    _: &[Client],
) -> Option<&'static Theorem> {
    let under = Conditions::of(*environment, &[]);
    let remembers = under.disks_remember() && under.faults().permanent_crashes == 0;
    let is_meant = name == EVERYBODY_HAS_WHAT_WAS_ACKNOWLEDGED.name;
    (is_meant && remembers && policy.safeguards == Safeguards::ALL).then_some(&TWO_PHASE_LOCKING)
}

const NEVER_BLANK: &str = "Every state that a simulated peer sends contains a transaction. Only scenarios send an empty state.";

const SHOWN: &[Shown<Locking>] = &[Shown {
    theorem: &TWO_PHASE_LOCKING,
    scenarios: abstraction::SCENARIOS,
    facts: abstraction::facts,
}];

const THEOREMS: &[&Theorem] =
    &[&TWO_PHASE_LOCKING, &holdfast_theorems::locking::recovery::LOCKING_RECOVERY];

const OMISSIONS: Omissions = Omissions {
    never_violated: &[
        ("parts-fit-together", ONLY_FAULTS),
        ("replicas-agree-in-the-end", ONLY_FAULTS),
        ("decisions-are-forgotten-in-the-end", ONLY_FAULTS),
    ],
    never_exercised: &[
        ("sync", "In this protocol, a replica syncs everything that it writes."),
        ("crash of a process, during a step", CRASH_DURING_A_STEP),
        ("crash of a machine, during a step", CRASH_DURING_A_STEP),
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
    ],
    never_delivered: &[
        ("single-replica: Told.cells is empty", NEVER_BLANK),
        ("single-replica: Told.time is 0", NEVER_BLANK),
    ],
    facts: scenarios::LEFT_OUT,
};
