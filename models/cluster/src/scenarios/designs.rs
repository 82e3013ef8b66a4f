//! The *trials* under which `check` compares designs of replication. A trial is a choice of clients
//! and faults, and is the same for all protocols. A row of the table has one scenario for each.

use crate::invariants::{CONVERGENCE, DURABILITY, INTERSECTION, Replicated};
use crate::script::{client, read, read_anywhere, write, write_anywhere};
use crate::{Client, Environment, Property, Step, Workload};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::settings::Design;

/// The title of the section with these scenarios in each protocol.
pub const DESIGNS: &str = "Well-known designs";

/// The name of the property behind the column on fresh reads.
pub const FRESH: &str = "regular";
/// The same for writes to all keys.
pub const WRITABLE: &str = "every-key-stays-writable";
/// The same for writes to some key.
pub const PARTLY_WRITABLE: &str = "some-key-stays-writable";

/// Clients and faults under which every design is explored.
#[derive(Debug)]
pub struct Trial {
    /// The end of its scenarios' names.
    pub name: &'static str,
    /// The beginning of their questions.
    pub question: &'static str,
    /// The clients and faults.
    pub workload: Workload,
    /// The names of the properties for whose columns it counts.
    pub properties: &'static [&'static str],
    /// What a cell blames if this is the first trial to lose a write.
    pub cause: &'static str,
}

/// All trials, in the order in which a cell tries them.
pub const TRIALS: &[Trial] = &[
    Trial {
        name: "convergence",
        question: "Do replicas converge after a lost message",
        workload: Workload { environment: A_LOSS, clients: A_WRITE },
        properties: &[CONVERGENCE.0],
        cause: "",
    },
    Trial {
        name: "write",
        question: "Does a write survive timeouts and a crash",
        // With two timeouts, both followers can try to take over.
        workload: Workload {
            environment: LOSSY.with_suspicions(2).with_crashes(1),
            clients: A_WRITE,
        },
        properties: &[DURABILITY.0, INTERSECTION.0, CONVERGENCE.0],
        cause: "failover",
    },
    Trial {
        name: "skew",
        question: "Does the later of two writes survive clock skew",
        workload: Workload { environment: CLOCK_SKEW, clients: TWO_WRITERS },
        properties: &[DURABILITY.0, CONVERGENCE.0],
        cause: "clock skew",
    },
    Trial {
        name: "two-writers",
        question: "Does the later of two writes survive ties and a timeout",
        workload: Workload { environment: A_TIMEOUT_AT_0, clients: TWO_WRITERS_REVERSED },
        properties: &[DURABILITY.0],
        cause: "two writers",
    },
    Trial {
        name: "lost-machine",
        question: "Do writes survive the loss of a machine, and go on,",
        workload: Workload { environment: LOSSY.with_permanent_crashes(1), clients: A_WRITE },
        properties: &[DURABILITY.0, WRITABLE, PARTLY_WRITABLE],
        cause: "lost machine",
    },
    Trial {
        name: "read",
        question: "Does every read return the last acknowledged write",
        workload: Workload { environment: LOSSY.with_suspicions(2), clients: READ_BACK },
        properties: &[FRESH],
        cause: "",
    },
    Trial {
        name: "skewed-read",
        question: "Does replica 0 return the later of two writes despite clock skew",
        workload: Workload {
            environment: CLOCK_SKEW,
            clients: &[
                TWO_WRITERS[0],
                client(&[Step::HearFrom(0), write_anywhere("z", "2"), read("z", 0)]),
            ],
        },
        properties: &[FRESH],
        cause: "",
    },
];

/// Messages may be late, reordered or lost.
const LOSSY: Environment = Environment::CALM.at_most_once();

/// One replica suspects another, rightly or wrongly. This replaces two timeouts where they take
/// millions of states.
pub const A_TIMEOUT: Environment = LOSSY.with_suspicions(1);

/// Only replica 0 times out, because two writers and a failover together take millions of states.
pub const A_TIMEOUT_AT_0: Environment = A_TIMEOUT.suspected_by(&[0]);

/// One clock gets ahead of the others.
const CLOCK_SKEW: Environment = LOSSY.with_ticks(1).with_skew(1);

/// One message is lost, and senders retransmit.
const A_LOSS: Environment = Environment::CALM.with_losses(1).repeating();

/// The same, where senders retransmit only in the fault-free period.
pub const A_LOSS_UNTIL_CALM: Environment = A_LOSS.with_repeats(0);

/// One write, at the replica that leads first if any does.
pub const A_WRITE: &[Client] = &[client(&[write("z", "1", 0)])];

/// A write, and then a read at any replica.
pub const READ_BACK: &[Client] = &[client(&[write("z", "1", 0), read_anywhere("z")])];

/// Two clients write one after the other. Ties between versions go to the higher client or replica,
/// so the second write wins them here, and only a clock can put it first.
const TWO_WRITERS: &[Client] = &[
    client(&[write("z", "1", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), write_anywhere("z", "2")]),
];

/// The same, where the second write can lose a tie.
pub const TWO_WRITERS_REVERSED: &[Client] = &[
    client(&[Step::HearFrom(1), write_anywhere("z", "2")]),
    client(&[write_anywhere("z", "1"), Step::Tell(0)]),
];

impl Trial {
    /// The trial called `name`.
    ///
    /// # Panics
    /// If there is none. In a constant, that is an error of compilation.
    #[must_use]
    pub const fn named(name: &str) -> &'static Self {
        let mut at = 0;
        while !TRIALS[at].name.as_bytes().eq_ignore_ascii_case(name.as_bytes()) {
            at += 1;
        }
        &TRIALS[at]
    }
}

/// The rows that your own protocol gets in the table of designs. They have no claims, so `check`
/// searches for each answer.
#[derive(Debug)]
#[non_exhaustive]
pub struct Designs<P: Protocol> {
    #[doc(hidden)]
    pub rows: &'static [Design<P>],
    /// The properties of the columns that need [`Replicated`].
    #[doc(hidden)]
    pub properties: &'static [Property<P>],
}

impl<P: Protocol> Designs<P> {
    /// No rows, and so no table.
    pub const NONE: Self = Self { rows: &[], properties: &[] };
}

impl<P: Replicated> Designs<P> {
    const PROPERTIES: &'static [Property<P>] = &[
        Property::NO_ACKNOWLEDGED_WRITE_IS_LOST,
        Property::QUORUMS_INTERSECT,
        Property::REPLICAS_CONVERGE_WHEN_CALM,
        Property::EVERY_KEY_STAYS_WRITABLE,
        Property::SOME_KEY_STAYS_WRITABLE,
    ];

    /// One row for each of these designs.
    #[must_use]
    pub const fn of(rows: &'static [Design<P>]) -> Self {
        Self { rows, properties: Self::PROPERTIES }
    }
}

/// The scenarios of a built-in protocol's designs, as a [`Section`](crate::Section). Each design is
/// followed by the end of its questions, and by its claims in each trial. A trial may have an
/// environment that replaces the usual one.
///
/// ```text
/// designs! {
///     MAJORITY "with Raft" {
///         "read";
///             reached A_READ_FINDS_A_VALUE;
///             holds REGULAR;
///         ..
///     }
/// }
/// ```
///
/// The constant has to be named after its design, because `--accept` finds the claims by that name.
#[macro_export]
macro_rules! designs {
    ($($design:ident $condition:literal {$(
        $trial:literal $($environment:expr)?;
        $($claim:ident $($($property:ident)::+ $($steps:literal)?),+;)+
    )+})+) => {
        $crate::Section {
            title: $crate::designs::DESIGNS,
            scenarios: &[$($({
                const TRIAL: &$crate::designs::Trial = $crate::designs::Trial::named($trial);
                $crate::Scenario {
                    name: $crate::designs!(@join "design-", $design.name, "-", $trial),
                    rows: &[],
                    question: $crate::designs!(@join TRIAL.question, " ", $condition, "?"),
                    tier: $crate::Tier::Quick,
                    protocol: $design.settings,
                    environment: [$($environment,)? TRIAL.workload.environment][0],
                    clients: TRIAL.workload.clients,
                    verdicts: $crate::claims! { $($claim $($($property)::+ $($steps)?),+;)+ },
                }
            }),+),+],
        }
    };
    (@join $($part:expr),+) => {{
        const BYTES: [u8; 0 $(+ $part.len())+] = $crate::designs::joined(&[$($part),+]);
        match ::core::str::from_utf8(&BYTES) {
            Ok(text) => text,
            Err(_) => unreachable!(),
        }
    }};
}

/// Concatenates texts in a constant. `concat!` takes only literals.
#[must_use]
pub const fn joined<const LENGTH: usize>(mut parts: &[&str]) -> [u8; LENGTH] {
    let mut bytes = [0; LENGTH];
    let mut rest = bytes.as_mut_slice();
    while let [part, later @ ..] = parts {
        let (own, others) = rest.split_at_mut(part.len());
        own.copy_from_slice(part.as_bytes());
        (parts, rest) = (later, others);
    }
    bytes
}
