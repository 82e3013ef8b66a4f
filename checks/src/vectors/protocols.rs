//! The protocols that have test vectors, each with the sections of its specification.

#![cfg_attr(
    not(feature = "documents"),
    allow(dead_code, reason = "some protocols may be left out")
)]

use holdfast_cluster::definition::AnyDefinition;
use holdfast_scenarios::generated::with_each_setting;
use holdfast_space::vectors::{Recordable, Section, Specification};
use serde_json::{Value, json};

/// A protocol with a specification.
#[derive(Clone, Copy, Debug)]
pub struct Specified {
    /// The name of its protocol.
    pub protocol: &'static str,
    /// Its folder below `models`.
    pub folder: &'static str,
    /// Builds the description with which the protocol's vectors are recorded and replayed.
    pub specification: fn() -> Specification,
}

impl Specified {
    /// The name of its page and of its files, which is also that of its Cargo feature.
    #[must_use]
    pub fn name(&self) -> &'static str {
        self.folder.rsplit('/').next().unwrap_or(self.folder)
    }
}

/// The compiled protocols that nodes run.
pub const SPECIFIED: &[Specified] = &[
    #[cfg(feature = "single-leader")]
    Specified {
        protocol: "single-leader",
        folder: "single-leader",
        specification: || {
            let sections = &[
                FIRST_PAGE_WITH_BATCHES,
                READS,
                SNAPSHOTS,
                MEMBERS,
                TRANSACTIONS_AND_TTLS,
                LOST_DISKS,
            ];
            let mut specification = specification::<holdfast_single_leader::SingleLeader>(
                &holdfast_single_leader::definition::DEFINITION,
                sections,
            );
            specification.disk = disk_of_a_log;
            specification
        },
    },
    #[cfg(feature = "convergent")]
    Specified {
        protocol: "multi-leader",
        folder: "multi-leader/convergent",
        specification: || {
            let sections = &[FIRST_PAGE_WITH_BATCHES, DATA_TYPES, LOST_DISKS];
            specification::<holdfast_convergent::Convergent>(
                &holdfast_convergent::definition::DEFINITION,
                sections,
            )
        },
    },
    #[cfg(feature = "home-region")]
    Specified {
        protocol: "multi-leader-home-region",
        folder: "multi-leader/home-region",
        specification: || {
            let sections = &[FIRST_PAGE_WITH_BATCHES, LOST_DISKS, LOST_REGIONS];
            specification::<holdfast_home_region::HomeRegion>(
                &holdfast_home_region::definition::DEFINITION,
                sections,
            )
        },
    },
    #[cfg(feature = "locking")]
    Specified {
        protocol: "multi-leader-locking",
        folder: "multi-leader/locking",
        specification: || {
            let sections = &[FIRST_PAGE, LOST_DISKS];
            specification::<holdfast_locking::Locking>(
                &holdfast_locking::definition::DEFINITION,
                sections,
            )
        },
    },
    #[cfg(feature = "certification")]
    Specified {
        protocol: "multi-leader-certification",
        folder: "multi-leader/certification",
        specification: || {
            // The later sections are those of the log, on the single leader's page.
            let sections = &[FIRST_PAGE_WITH_BATCHES, SNAPSHOTS, TTLS, LOST_DISKS];
            let mut specification = specification::<holdfast_certification::Certification>(
                &holdfast_certification::definition::DEFINITION,
                sections,
            );
            specification.disk = disk_of_a_log;
            specification
        },
    },
    #[cfg(feature = "leaderless")]
    Specified {
        protocol: "leaderless",
        folder: "leaderless",
        specification: || {
            let sections = &[FIRST_PAGE_WITH_QUORUMS, FEWER_HOMES, LOST_DISKS_IN_BATCHES];
            let mut specification = specification::<holdfast_leaderless::Leaderless>(
                &holdfast_leaderless::definition::DEFINITION,
                sections,
            );
            specification.completed = |it| {
                use holdfast_leaderless::{Leaderless, Patience};
                // The default timers of nodes, in ticks of a millisecond.
                let patience = Some(Patience { fallback: 200, deadline: 1_000 });
                it.replaced(&Leaderless { patience, ..*it.typed() })
            };
            specification
        },
    },
];

const BATCHES: &[(&str, &str)] = &[("batch", "2"), ("batch", "1")];

const FIRST_PAGE: Section = Section { title: "First page", introduces: &[], settings: &[] };
const FIRST_PAGE_WITH_BATCHES: Section = Section { settings: BATCHES, ..FIRST_PAGE };
const FIRST_PAGE_WITH_QUORUMS: Section =
    Section { settings: &[("w", "1"), ("w", "2"), ("r", "1"), ("r", "2")], ..FIRST_PAGE };
const FEWER_HOMES: Section =
    Section { title: "Fewer homes than replicas", introduces: &[], settings: &[("n", "2")] };
const READS: Section =
    Section { title: "Reads", introduces: &["Read", "Confirm", "Confirmed"], settings: &[] };
const SNAPSHOTS: Section = Section {
    title: "Snapshots",
    introduces: &["Snapshot"],
    settings: &[
        ("compact-after", "1"),
        ("compact-after", "2"),
        ("compact-keeping", "0"),
        ("compact-keeping", "1"),
    ],
};
const MEMBERS: Section = Section {
    title: "Members",
    introduces: &["AddReplica", "RemoveReplica", "TakeOver"],
    settings: &[("members", "0,1")],
};
const TTLS: Section = Section { title: "TTLs", introduces: &["Timed", "\0expires"], settings: &[] };
/// Rule 5.8 rewrites the conditions of transactions.
const TRANSACTIONS_AND_TTLS: Section = Section { introduces: &["Timed", "Transact"], ..TTLS };
const DATA_TYPES: Section =
    Section { title: "Counters, sets and texts", introduces: &["Add", "Edit"], settings: &[] };
const LOST_DISKS: Section = Section {
    title: "Lost disks",
    introduces: &[
        "restore",
        "AppendedInDoubt",
        "Remind",
        "Disregard",
        "Recover",
        "Recovered",
        "Recovery",
    ],
    settings: &[],
};
const LOST_DISKS_IN_BATCHES: Section = Section { settings: BATCHES, ..LOST_DISKS };
const LOST_REGIONS: Section =
    Section { title: "Lost regions", introduces: &["Silence"], settings: &[] };

/// The specification of a protocol that is tried with each value of each setting, and with the
/// configurations of its scenarios.
fn specification<P: Recordable>(
    definition: &'static AnyDefinition,
    sections: &[Section],
) -> Specification {
    let each_setting = with_each_setting(definition, 3).into_iter().map(|(_, it)| it);
    let examples = each_setting.chain(definition.scenarios().map(|it| it.protocol.clone()));
    Specification::new::<P>(definition, sections, examples.collect())
}

/// The fields of the single leader's `Durable` and the nonce of its recovery, or else a
/// controller's registry.
fn disk_of_a_log(mut persistent: Value) -> Value {
    if let Some(registry) = persistent.get_mut("Controller") {
        return json!({ "registry": registry.take() });
    }
    let (mut fields, attempt) = match persistent.get_mut("InDoubt") {
        Some(recovering) => (recovering["durable"].take(), recovering["nonce"].take()),
        None => (persistent["Replica"].take(), Value::Null),
    };
    fields["doubt"] = attempt;
    fields
}
