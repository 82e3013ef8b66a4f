//! The protocols that have test vectors, each with the sections of its specification.

#![cfg_attr(
    not(feature = "documents"),
    allow(dead_code, reason = "some protocols may be left out")
)]

use holdfast_contract::settings::Deployed;
use holdfast_contract::vocabulary::Request;
use holdfast_family::family::Protocols;
use holdfast_family::generated::with_each_setting;
use holdfast_vectors::{Description, Recordable, Section, Specification};
use serde_json::{Value, json};

/// A protocol with a specification.
#[derive(Clone, Copy, Debug)]
pub struct Specified {
    /// The name of its family.
    pub family: &'static str,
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
        family: holdfast_single_leader::SingleLeader::NAME,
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
            let description = described(sections, holdfast_single_leader::SingleLeader::supports);
            Specification::new(Description { disk: disk_of_a_log, ..description })
        },
    },
    #[cfg(feature = "convergent")]
    Specified {
        family: holdfast_convergent::Convergent::NAME,
        folder: "multi-leader/convergent",
        specification: || {
            let sections = &[FIRST_PAGE_WITH_BATCHES, DATA_TYPES, LOST_DISKS];
            Specification::new(described(sections, holdfast_convergent::Convergent::supports))
        },
    },
    #[cfg(feature = "home-region")]
    Specified {
        family: holdfast_home_region::HomeRegion::NAME,
        folder: "multi-leader/home-region",
        specification: || {
            let sections = &[FIRST_PAGE_WITH_BATCHES, LOST_DISKS, LOST_REGIONS];
            Specification::new(described(sections, holdfast_home_region::HomeRegion::supports))
        },
    },
    #[cfg(feature = "locking")]
    Specified {
        family: holdfast_locking::Locking::NAME,
        folder: "multi-leader/locking",
        specification: || {
            Specification::new(described(
                &[FIRST_PAGE, LOST_DISKS],
                holdfast_locking::Locking::supports,
            ))
        },
    },
    #[cfg(feature = "certification")]
    Specified {
        family: holdfast_certification::Certification::NAME,
        folder: "multi-leader/certification",
        specification: || {
            // The later sections are those of the log, on the single leader's page.
            let sections = &[FIRST_PAGE_WITH_BATCHES, SNAPSHOTS, TTLS, LOST_DISKS];
            let description = described(sections, holdfast_certification::Certification::supports);
            Specification::new(Description { disk: disk_of_a_log, ..description })
        },
    },
    #[cfg(feature = "leaderless")]
    Specified {
        family: holdfast_leaderless::Leaderless::NAME,
        folder: "leaderless",
        specification: || {
            use holdfast_leaderless::{Leaderless, Patience};
            let description = described(
                &[FIRST_PAGE_WITH_QUORUMS, FEWER_HOMES, LOST_DISKS_IN_BATCHES],
                Leaderless::supports,
            );
            // The default timers of nodes, in ticks of a millisecond.
            let completed = |it| Leaderless {
                patience: Some(Patience { fallback: 200, deadline: 1_000 }),
                ..it
            };
            Specification::new(Description { completed, ..description })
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

/// The description of a protocol that is tried with each value of each setting, and with the
/// configurations of its scenarios.
fn described<P: Protocols + Recordable + Deployed>(
    sections: &'static [Section],
    supports: fn(&P, &Request) -> bool,
) -> Description<P> {
    let scenarios = P::sections().iter().flat_map(|section| section.scenarios);
    let examples = with_each_setting(3)
        .into_iter()
        .map(|(_, it)| it)
        .chain(scenarios.map(|it| it.protocol.clone()));
    Description {
        sections,
        table: <P as Protocols>::table().expect("a protocol of nodes has a table of settings"),
        examples: examples.collect(),
        completed: |it| it,
        supports,
        disk: |it| it,
    }
}

/// The fields of the single leader's `Durable` and the nonce of its recovery, or else a
/// controller's registry.
fn disk_of_a_log(mut remembered: Value) -> Value {
    if let Some(registry) = remembered.get_mut("Controller") {
        return json!({ "registry": registry.take() });
    }
    let (mut fields, doubt) = match remembered.get_mut("InDoubt") {
        Some(recovering) => (recovering["durable"].take(), recovering["nonce"].take()),
        None => (remembered["Replica"].take(), Value::Null),
    };
    fields["doubt"] = doubt;
    fields
}
