//! Gathers the settings, properties, scenarios and theorems of this protocol for the checker.

use std::sync::LazyLock;

use crate::check::properties::*;
use crate::check::witnesses::{A_READ_FINDS_A_VALUE, ALL_AGREE_AT_REST};
use crate::{Convergent, Propagation, scenarios};
use holdfast_cluster::Property;
use holdfast_cluster::definition::{
    AnyDefinition, CRASH_DURING_A_STEP, Checklist, Data, Definition, Events, ONLY_FAULTS,
    Omissions, Repertoire, Witnesses, model_settings,
};
use holdfast_cluster::source::configuration;
use holdfast_contract::settings::Deployment;
use holdfast_prove::theorem::Theorem;

/// All that the checker knows about this protocol.
pub static DEFINITION: LazyLock<AnyDefinition> = LazyLock::new(|| {
    Definition {
        aliases: &[
            "multi_leader",
            "convergent",
            "crdt",
            "multi-master",
            "master-master",
            "active-active",
            "multi-leader/convergent",
            "multi-leader-convergent",
        ],
        settings: Some(model_settings(|of: &Convergent| &of.safeguards, |of| &mut of.safeguards)),
        source: |of| {
            configuration(of, "Convergent::keeping_all", Convergent::keeping_all, of.replicas)
        },
        deployment: Some(Deployment::of()),
        properties: properties(),
        applies,
        single_replica: crate::single_replica::cases,
        repertoire: Some(repertoire()),
        supports: Convergent::supports,
        omissions: OMISSIONS,
        theorems: THEOREMS,
        proof: Convergent::proved,
        ..Definition::new("multi-leader", scenarios::SECTIONS, checklist)
    }
    .erased()
});

/// Invariants of replicas, independent of what clients are told.
const INVARIANTS: &[Property<Convergent>] = &[
    EQUAL_UPDATES_MEAN_EQUAL_STORES,
    CAUSES_COME_FIRST,
    NAMES_ARE_UNIQUE,
    DISKS_HOLD_WHAT_IS_APPLIED,
    PARTS_FIT_TOGETHER,
    NOTHING_APPLIED_IS_FORGOTTEN,
];

const ABOUT_REST: &[Property<Convergent>] = &[QUIET_MEANS_AGREED];

/// Properties of one type of data.
struct OfOneKind {
    /// Invariants of replicas, independent of what clients are told.
    invariants: &'static [Property<Convergent>],
    /// Invariants of acknowledged updates.
    about_acknowledged: &'static [Property<Convergent>],
    /// Properties at rest.
    about_rest: &'static [Property<Convergent>],
}

const fn of_kind(data: Data) -> OfOneKind {
    match data {
        Data::Register => OfOneKind {
            invariants: &[LATER_WRITES_WIN, NO_RESURRECTION],
            about_acknowledged: &[NO_WRITE_GIVES_WAY_UNSEEN],
            about_rest: &[],
        },
        Data::Counter => OfOneKind {
            invariants: &[COUNTERS_SHOW_NO_MORE_THAN_ASKED],
            about_acknowledged: &[STOCK_IS_NEVER_OVERDRAWN],
            about_rest: &[QUIET_MEANS_COUNTED],
        },
        Data::Set => OfOneKind {
            invariants: &[NO_RESURRECTION],
            about_acknowledged: &[NO_ADDITION_IS_REMOVED_UNSEEN],
            about_rest: &[],
        },
        Data::Text => OfOneKind {
            invariants: &[
                ELEMENTS_STAND_IN_ONE_ORDER,
                INSERTIONS_STAND_WHERE_ASKED,
                NO_INTERLEAVING_FORWARDS,
                NO_INTERLEAVING_BACKWARDS,
            ],
            about_acknowledged: &[],
            about_rest: &[],
        },
    }
}

/// Properties that need updates to be exchanged one by one: complete states do not contain them.
const ABOUT_UPDATES: &[Property<Convergent>] =
    &[CAUSES_COME_FIRST, LATER_WRITES_WIN, NO_ADDITION_IS_REMOVED_UNSEEN, STEPS_ARE_PROVED];

/// Properties of single steps, in every configuration. Questions leave them out.
const ABOUT_HANDLERS: &[Property<Convergent>] = &[STEPS_ARE_PROVED, DISKS_CAN_KEEP_DIFFERENCES];

/// Liveness properties.
const ABOUT_THE_END: &[Property<Convergent>] =
    &[REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED];

fn checklist(policy: &Convergent, data: Data) -> Checklist<Convergent> {
    let kind = of_kind(data);
    let witnesses = Witnesses::new(A_READ_FINDS_A_VALUE, ALL_AGREE_AT_REST);
    Checklist {
        invariants: applying(policy, &[INVARIANTS, kind.invariants].concat()),
        about_acknowledged: applying(policy, kind.about_acknowledged),
        about_rest: [ABOUT_REST, kind.about_rest].concat(),
        about_the_end: ABOUT_THE_END.to_vec(),
        ..Checklist::new(policy.replicas, witnesses)
    }
}

fn properties() -> Vec<Property<Convergent>> {
    let kinds = [Data::Register, Data::Counter, Data::Set, Data::Text].map(of_kind);
    let about_kinds = kinds
        .iter()
        .flat_map(|kind| [kind.invariants, kind.about_acknowledged, kind.about_rest].concat());
    let mut all = [INVARIANTS, ABOUT_REST, ABOUT_HANDLERS, ABOUT_THE_END].concat();
    for property in about_kinds {
        if all.iter().all(|known| known.name != property.name) {
            all.push(property);
        }
    }
    all
}

fn applies(policy: &Convergent, name: &str) -> bool {
    match policy.propagation {
        Propagation::Events => true,
        Propagation::States => ABOUT_UPDATES.iter().all(|about| about.name != name),
    }
}

fn repertoire() -> Repertoire {
    let events = [Events::Common, Events::ThirdReplica, Events::Clocks, Events::Collections];
    let mut repertoire = Repertoire::new(2, &events);
    repertoire.values = vec![("batch", &["1"])];
    repertoire.needs = vec![
        ("register", &["two-writers"]),
        ("counter=additions", &["add"]),
        ("counter", &["add", "propagation=states"]),
        ("limit", &["add", "two-writers"]),
        ("set", &["set"]),
        ("text", &["text", "two-writers"]),
        ("collection", &["set", "set=tombstones", "repetition"]),
        ("delivery=any", &["register=lamport-clock", "lagging"]),
        (
            "delivery=fifo",
            &["register=lamport-clock", "three", "lagging", "read-elsewhere", "two-writers"],
        ),
        ("topology", &["three"]),
    ];
    // Each copy of a total is added again.
    repertoire.endless = vec![&["counter=sum-of-totals", "duplicates"]];
    repertoire.weight = 2;
    repertoire
}

fn applying(policy: &Convergent, all: &[Property<Convergent>]) -> Vec<Property<Convergent>> {
    all.iter().filter(|it| applies(policy, it.name)).copied().collect()
}

const ONLY_COPIED: &str =
    "Handlers only copy the element, and the scenarios about texts try other elements.";
const ONLY_NODES_INSPECT: &str =
    "Only a node asks for a state in this way. The single-replica check delivers the message.";
const NEVER_BLANK: &str = "Every state that a simulated peer sends contains an update. Only scenarios send an empty state.";

const THEOREMS: &[&Theorem] =
    &[&crate::proof::CONVERGENCE, &holdfast_theorems::convergent::recovery::MERGING_RECOVERY];

const OMISSIONS: Omissions = Omissions {
    never_violated: &[
        ("disks-hold-what-is-applied", ONLY_FAULTS),
        ("disks-can-keep-differences", ONLY_FAULTS),
        ("parts-fit-together", ONLY_FAULTS),
    ],
    never_exercised: &[
        ("message: inspect", ONLY_NODES_INSPECT),
        ("message: inspected", ONLY_NODES_INSPECT),
        ("sync", "In this protocol, a replica syncs everything that it writes."),
        ("crash of a process, during a step", CRASH_DURING_A_STEP),
        ("crash of a machine, during a step", CRASH_DURING_A_STEP),
        ("crash of a disk, during a step", CRASH_DURING_A_STEP),
        ("crash of a replica, for good, during a step", CRASH_DURING_A_STEP),
    ],
    never_delivered: &[
        ("scenarios: message inspect", ONLY_NODES_INSPECT),
        ("scenarios: message inspected", ONLY_NODES_INSPECT),
        ("single-replica: Insert.element is not 0", ONLY_COPIED),
        ("single-replica: Element.value[] is not 0", ONLY_COPIED),
        (
            "single-replica: Sum.plus is 0",
            "Every simulated counter has an increment. Only scenarios have a counter without one.",
        ),
        ("single-replica: Told.answered is empty", NEVER_BLANK),
        ("single-replica: Told.cells is empty", NEVER_BLANK),
    ],
    facts: scenarios::LEFT_OUT,
};
