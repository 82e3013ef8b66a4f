//! The model-checking scenarios that `check` runs, and that `spec-docs/specification/convergent.md`
//! cites. Each scenario has a configuration, a set of faults, and the expected verdict for each of
//! its properties.
//!
//! A scenario answers one question. It changes only the settings of a base configuration that the
//! question is about, and uses the smallest cluster and workload that show the answer.

mod designs;
mod limits;
mod recoveries;
mod comparing;
mod contexts;
mod counters;
mod jumps;
mod old_copies;
mod order;
mod registers;
mod reads;
mod sets;
mod types;
mod stocks;
mod texts;
mod tombstones;
mod typing;

use super::{Clock, Convergent, CounterRule, Delivery, RegisterRule, Safeguard, Ties};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{
    add, client, client_with_context, compare_and_set, delete, read, read_anywhere, take, write,
    write_anywhere,
};
use holdfast_cluster::workloads::{ADD_ANYWHERE, ONE_WRITE, PACKET};
use holdfast_cluster::{Client, Environment, Property, Section, Step, scenarios};

/// Every scenario, by subject.
pub static SECTIONS: &[Section<Convergent>] = &[
    registers::SECTION,
    jumps::SECTION,
    contexts::SECTION,
    comparing::SECTION,
    counters::SECTION,
    stocks::SECTION,
    sets::SECTION,
    types::SECTION,
    tombstones::SECTION,
    texts::SECTION,
    typing::SECTION,
    order::SECTION,
    reads::SECTION,
    old_copies::SECTION,
    recoveries::SECTION,
    limits::SECTION,
    designs::SECTION,
];

/// Known facts about multi-leader replication that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[
    ("B51", "Edits refer to characters by id, so there is no operational transformation."),
    (
        "B55",
        "No replica leaves a ring, so the replica that made an update is always there to stop it after one round.",
    ),
];

const LINEARIZABLE: Property<Convergent> = Property::guarantee(Guarantee::Linearizable);
const REGULAR: Property<Convergent> = Property::guarantee(Guarantee::Regular);

/// Two replicas with last writer wins.
const fn last_writer(clock: Clock, ties: Ties) -> Convergent {
    ruled(RegisterRule::LastWriter { clock, ties }, 2)
}

/// So many replicas that resolve conflicts by `rule`, and apply updates as they arrive.
const fn ruled(register: RegisterRule, replicas: u8) -> Convergent {
    Convergent { register, delivery: Delivery::Any, ..Convergent::keeping_all(replicas) }
}

/// Two replicas that count by `rule`, and apply updates as they arrive.
const fn counting(counter: CounterRule) -> Convergent {
    Convergent { counter, delivery: Delivery::Any, ..Convergent::keeping_all(2) }
}

/// The same without a safeguard.
const fn without(safeguard: Safeguard, protocol: Convergent) -> Convergent {
    Convergent { safeguards: protocol.safeguards.without(safeguard), ..protocol }
}

/// Datagrams, and no fault.
const CALM: Environment = Environment::CALM;

/// The same, where a message arrives at most once.
const ONCE: Environment = CALM.arriving_once();

/// Clocks that run, and may differ by `skew` ticks.
const fn ticks(ticks: u8, skew: u64) -> Environment {
    CALM.with_ticks(ticks).with_skew(skew)
}

/// One write at each of two replicas.
const TWO_WRITES: &[Client] = &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1)])];

/// Two writes anywhere, one after the other; and one by another client.
const THREE_WRITES: &[Client] = &[
    client(&[write_anywhere("x", "1"), write_anywhere("x", "2")]),
    client(&[write_anywhere("x", "3")]),
];
