//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_FINDS_A_VALUE, ALL_AGREE_AT_REST};
use crate::proof::ONE_HOME;
use crate::{HomeRegion, scenarios};
use holdfast_cluster::definition::{
    AnyDefinition, CRASH_DURING_A_STEP, Checklist, Data, Definition, Events, ONLY_FAULTS,
    Omissions, Repertoire, Witnesses, model_settings,
};
use holdfast_cluster::source::configuration;
use holdfast_cluster::{Client, Conditions, Environment, Property};
use holdfast_contract::settings::Deployment;
use holdfast_prove::theorem::Theorem;

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &["home-region", "home_region", "multi-leader/home-region"],
        settings: Some(model_settings(|of: &HomeRegion| &of.safeguards, |of| &mut of.safeguards)),
        source: |of| configuration(of, "HomeRegion::fixed", HomeRegion::fixed, of.replicas),
        deployment: Some(Deployment::of()),
        properties: [
            INVARIANTS,
            ABOUT_ACKNOWLEDGED,
            ABOUT_REST,
            &[STEPS_ARE_PROVED],
            ABOUT_THE_END,
        ]
        .concat(),
        has_tokens: true,
        single_replica: crate::single_replica::cases,
        repertoire: Some(repertoire()),
        supports: HomeRegion::supports,
        omissions: OMISSIONS,
        theorems: THEOREMS,
        proof,
        ..Definition::new("multi-leader-home-region", scenarios::SECTIONS, checklist)
    }
    .erased()
});

/// Invariants of replicas, independent of what clients are told.
const INVARIANTS: &[Property<HomeRegion>] = &[
    ONE_HOME_AT_A_TIME,
    ONE_HOME_PER_EPOCH,
    HOMES_HAVE_THE_LATEST,
    THE_LATEST_HOME_HAS_THE_LATEST,
    COUNTERS_SHOW_NO_MORE_THAN_ASKED,
    EQUAL_UPDATES_MEAN_EQUAL_STORES,
    SNAPSHOTS_ARE_COMPLETE,
    WHAT_SOMEBODY_LACKS_IS_KEPT,
    WHOEVER_IS_HEARD_IS_NOT_SUSPECTED,
    ONLY_SILENT_HOMES_ARE_REPLACED,
    DISKS_HOLD_WHAT_IS_APPLIED,
    PARTS_FIT_TOGETHER,
    NOTHING_APPLIED_IS_FORGOTTEN,
];

/// Liveness properties.
const ABOUT_THE_END: &[Property<HomeRegion>] =
    &[REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED];

fn checklist(policy: &HomeRegion, _: Data) -> Checklist<HomeRegion> {
    let witnesses = Witnesses::new(A_READ_FINDS_A_VALUE, ALL_AGREE_AT_REST);
    Checklist {
        invariants: INVARIANTS.to_vec(),
        about_acknowledged: ABOUT_ACKNOWLEDGED.to_vec(),
        about_rest: ABOUT_REST.to_vec(),
        about_the_end: ABOUT_THE_END.to_vec(),
        ..Checklist::new(policy.replicas, witnesses)
    }
}

fn repertoire() -> Repertoire {
    let mut repertoire =
        Repertoire::new(2, &[Events::Common, Events::ThirdReplica, Events::Timeouts]);
    repertoire.values = vec![("batch", &["1"])];
    repertoire.needs = vec![("timeout", &["disaster=take-over"])];
    repertoire.weight = 2;
    repertoire
}

fn proof(
    policy: &HomeRegion,
    name: &str,
    environment: &Environment,
    _: &[Client],
) -> Option<&'static Theorem> {
    let under = Conditions::of(*environment, &[]);
    let is_meant = [ONE_HOME_AT_A_TIME, ONE_HOME_PER_EPOCH, HOMES_HAVE_THE_LATEST]
        .iter()
        .any(|it| it.name == name);
    let remembers = under.disks_remember() && under.faults().permanent_crashes == 0;
    (is_meant && remembers && policy.steps_as_proved()).then_some(&ONE_HOME)
}

const READ_NO_CLOCK: &str = "Regions order their updates by logical time, and read no clock.";

const THEOREMS: &[&Theorem] = &[&ONE_HOME];

const OMISSIONS: Omissions = Omissions {
    never_violated: &[
        ("disks-hold-what-is-applied", ONLY_FAULTS),
        ("parts-fit-together", ONLY_FAULTS),
        (
            "what-somebody-lacks-is-kept",
            "Only bugs in the handlers violate it, or a disk that is replaced after its region has reported what it holds.",
        ),
        ("whoever-is-heard-is-not-suspected", ONLY_FAULTS),
        ("only-silent-homes-are-replaced", ONLY_FAULTS),
    ],
    never_exercised: &[
        ("sync", "In this protocol, a replica syncs everything that it writes."),
        ("clock is set", READ_NO_CLOCK),
        ("crash of a process, during a step", CRASH_DURING_A_STEP),
        ("crash of a machine, during a step", CRASH_DURING_A_STEP),
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
    ],
    never_delivered: &[(
        "single-replica: Have.time is 0",
        "Every simulated region reports a later time. Only scenarios send the initial one.",
    )],
    facts: scenarios::LEFT_OUT,
};
