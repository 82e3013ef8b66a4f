//! Defines the tables (charts) that `check atlas` prints for each multi-leader protocol, by
//! choosing the settings that each table varies.

use holdfast_contract::protocol::Choices;
use holdfast_models::multi_leader::{certification, convergent, home_region, locking};

use super::{Axis, Chart, Fault};

const NOTHING: Fault = Fault { name: "nothing", flags: "" };
const CRASH: Fault = Fault { name: "a crash", flags: "--crashes 1" };
const LOST_DISK: Fault = Fault { name: "a lost disk", flags: "--amnesias 1" };
const UNSYNCED: Fault = Fault { name: "a machine that crashes", flags: "--unclean-crashes 1" };
const CLOCK_AHEAD: Fault =
    Fault { name: "a clock that is ahead", flags: "--ticks 1 --clock-skew 1" };
const TIME: Fault = Fault { name: "time that passes", flags: "--ticks 1" };
const SUSPICION: Fault = Fault { name: "somebody is suspected, rightly or not", flags: "" };

const CONVERGENT: &str = "multi-leader";
const HOME_REGION: &str = "multi-leader-home-region";
const LOCKING: &str = "multi-leader-locking";
const CERTIFICATION: &str = "multi-leader-certification";

/// Two replicas, each with an update.
const TWO: &str = "--replicas 2 --writers 2 --suspicions 0";

/// Like [`TWO`], but only with registers, because other data types have their own conflict rules.
const TWO_WITH_A_REGISTER: &str = "--replicas 2 --data register --writers 2 --suspicions 0";

/// All charts, in the order of the output.
#[must_use]
pub fn charts() -> Vec<Chart> {
    let mut charts = of_registers();
    charts.extend(of_other_data());
    charts.extend([home_regions(), locks(), locks_in_the_end(), certificates()]);
    charts
}

/// An axis for the propagation and delivery of updates. States have no delivery order.
fn travel() -> Axis {
    let choices = [["events", "any"], ["events", "causal"], ["states", "any"]];
    Axis::pairs(["propagation", "delivery"], &choices)
}

fn of_registers() -> Vec<Chart> {
    let rules = || convergent::spelling::REGISTER_RULES.iter().map(|(name, _)| *name);
    let reads_a_clock = |name: &&str| name.starts_with("wall") || name.starts_with("hybrid");
    let chart =
        |title, base, axes, faults| Chart { title, protocol: CONVERGENT, base, axes, faults };
    vec![
        chart(
            "registers",
            TWO_WITH_A_REGISTER,
            vec![Axis::of("register", rules()), travel()],
            &[NOTHING, CRASH, LOST_DISK],
        ),
        chart(
            "registers by the clock",
            TWO_WITH_A_REGISTER,
            vec![Axis::of("register", rules().filter(reads_a_clock)), travel()],
            &[CLOCK_AHEAD],
        ),
        chart(
            "registers of three replicas that all write",
            "--replicas 3 --data register --writers 3 --readers 0 --network at-most-once --suspicions 0",
            vec![Axis::of("register", rules()), travel()],
            &[NOTHING],
        ),
    ]
}

fn of_other_data() -> [Chart; 2] {
    use convergent::{CounterRule, Limit};
    let sets = [
        ["elements", "never"],
        ["additions", "never"],
        ["tombstones", "never"],
        ["tombstones", "after-a-while"],
        ["tombstones", "when-all-have-them"],
        ["context", "never"],
    ];
    let faults = &[NOTHING, CRASH, LOST_DISK];
    let chart = |title, base, axes| Chart { title, protocol: CONVERGENT, base, axes, faults };
    [
        chart(
            "counters",
            "--replicas 2 --data counter --writers 2 --suspicions 0",
            vec![
                Axis::every("counter", CounterRule::CHOICES),
                Axis::every("limit", Limit::CHOICES),
                travel(),
            ],
        ),
        chart(
            "sets",
            "--replicas 2 --data set --writers 3 --suspicions 0",
            vec![Axis::pairs(["set", "collection"], &sets), travel()],
        ),
    ]
}

fn home_regions() -> Chart {
    use home_region::{Disaster, Homing, ReadRule};
    Chart {
        title: "home regions",
        protocol: HOME_REGION,
        // With possible suspicions: otherwise no region takes over.
        base: "--replicas 2 --writers 2",
        axes: vec![
            Axis::every("homing", Homing::CHOICES),
            Axis::every("disaster", Disaster::CHOICES),
            Axis::every("read", ReadRule::CHOICES),
            Axis::switch("tokens"),
        ],
        faults: &[SUSPICION, CRASH, LOST_DISK],
    }
}

/// The chart of the guarantees of locking. It omits duplicated messages, which multiply the states
/// and do not affect the guarantees.
fn locks() -> Chart {
    use locking::{Conflict, ReadRule};
    Chart {
        title: "locks",
        protocol: LOCKING,
        base: "--replicas 2 --writers 2 --network at-most-once --suspicions 0",
        axes: vec![
            Axis::every("conflict", Conflict::CHOICES),
            Axis::every("read", ReadRule::CHOICES),
            Axis::perhaps("lock-life", "1"),
        ],
        faults: &[NOTHING, TIME, CRASH],
    }
}

/// The chart of liveness of locks, with lost and repeated messages.
fn locks_in_the_end() -> Chart {
    use locking::Conflict;
    Chart {
        title: "locks of one writer, in the end",
        protocol: LOCKING,
        base: "--replicas 2 --writers 1 --readers 0 --suspicions 0",
        axes: vec![Axis::every("conflict", Conflict::CHOICES), Axis::perhaps("lock-life", "1")],
        faults: &[NOTHING, TIME],
    }
}

fn certificates() -> Chart {
    use certification::{Certificate, SnapshotRule};
    Chart {
        title: "certificates",
        protocol: CERTIFICATION,
        base: TWO,
        axes: vec![
            Axis::every("certificate", Certificate::CHOICES),
            Axis::every("snapshot", SnapshotRule::CHOICES),
            Axis::of("ack", ["async", "all"]),
            Axis::switch("tokens"),
        ],
        faults: &[NOTHING, UNSYNCED],
    }
}
