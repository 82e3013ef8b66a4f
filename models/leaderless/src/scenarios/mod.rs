//! The scenarios that the model checker `check` runs and `spec-docs/specification/leaderless.md`
//! cites. Each has a configuration, the faults that may occur, and the expected verdict for each
//! property.
//!
//! A scenario starts from a named configuration, and changes only what its question is about. It
//! uses the fewest replicas, clients and faults that show the answer. Each message arrives at most
//! once, unless the scenario uses a datagram network, which may also duplicate messages.

mod designs;
mod limits;
mod recoveries;
mod availability;
mod ballots;
mod clocks;
mod conditional;
mod convergence;
mod deletions;
mod fallbacks;
mod jumps;
mod membership;
mod partial_writes;
mod quorums;
mod refinement;
mod restarts;
mod siblings;
mod write_back;
mod writers;

use super::{Agreement, Leaderless, Safeguard, Versions, WriteBack};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{
    add, add_anywhere, client, client_with_context, client_with_token, compare_and_set, delete,
    read, read_anywhere, take, write, write_anywhere,
};
use holdfast_cluster::workloads::{ONE_WRITE, WRITE_AND_READ_TWICE};
use holdfast_cluster::{
    Ask, At, Client, Environment, Property, Section, Session, Step, claims, scenarios,
};

/// Every scenario, by subject.
pub static SECTIONS: &[Section<Leaderless>] = &[
    quorums::SECTION,
    write_back::SECTION,
    writers::SECTION,
    clocks::SECTION,
    jumps::SECTION,
    partial_writes::SECTION,
    fallbacks::SECTION,
    convergence::SECTION,
    deletions::SECTION,
    restarts::SECTION,
    siblings::SECTION,
    conditional::SECTION,
    ballots::SECTION,
    membership::SECTION,
    availability::SECTION,
    refinement::SECTION,
    recoveries::SECTION,
    limits::SECTION,
    designs::SECTION,
];

/// Known facts about leaderless replication that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[];

const LINEARIZABLE: Property<Leaderless> = Property::guarantee(Guarantee::Linearizable);
const REGULAR: Property<Leaderless> = Property::guarantee(Guarantee::Regular);
const SAFE: Property<Leaderless> = Property::guarantee(Guarantee::Safe);
const READ_YOUR_WRITES: Property<Leaderless> = Property::guarantee(Guarantee::ReadYourWrites);
const MONOTONIC_READS: Property<Leaderless> = Property::guarantee(Guarantee::MonotonicReads);
const EXACTLY_ONCE: Property<Leaderless> = Property::guarantee(Guarantee::ExactlyOnce);

/// One writer, and reads that repair nothing: quorums of w and r, and no other mechanism.
const fn quorums(write_quorum: u8, read_quorum: u8, copies: u8) -> Leaderless {
    Leaderless {
        write_quorum,
        read_quorum,
        versions: Versions::SingleWriter,
        write_back: WriteBack::Nobody,
        ..Leaderless::majority(copies)
    }
}

/// The same, where reads write back.
const fn repairing(
    write_quorum: u8,
    read_quorum: u8,
    copies: u8,
    write_back: WriteBack,
) -> Leaderless {
    Leaderless { write_back, ..quorums(write_quorum, read_quorum, copies) }
}

/// Quorums of w and r, with another source of versions.
const fn clocked(write_quorum: u8, read_quorum: u8, copies: u8, versions: Versions) -> Leaderless {
    Leaderless { versions, ..quorums(write_quorum, read_quorum, copies) }
}

/// Majorities of so many copies, which agree on every operation.
const fn agreeing(copies: u8) -> Leaderless {
    Leaderless { agreement: Agreement::Everything, ..Leaderless::majority(copies) }
}

/// The same without a safeguard.
const fn without(safeguard: Safeguard, protocol: Leaderless) -> Leaderless {
    Leaderless { safeguards: protocol.safeguards.without(safeguard), ..protocol }
}

/// Messages arrive once, in any order, late or never. No fault beside that.
const ONCE: Environment = Environment::CALM.at_most_once();

/// The same with crashes of processes.
const fn crashes(crashes: u8) -> Environment {
    ONCE.with_crashes(crashes)
}

/// The same where the coordinators in `by` time out, rightly or not.
const fn suspicions(suspicions: u8, by: &[u8]) -> Environment {
    ONCE.with_suspicions(suspicions).suspected_by(by)
}

/// A writer at the first replica, and a reader at the second.
const WRITE_AND_READ: &[Client] = &[client(&[write("x", "1", 0)]), client(&[read("x", 1)])];

/// One write of `z`, whose homes are the first three of four replicas.
const WRITE_Z: &[Client] = &[client(&[write("z", "1", 0)])];

/// Two writers at different replicas, one of which reads.
const TWO_WRITERS: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[write("x", "2", 1), read("x", 1)])];

/// A client that may retry at any replica. Every coordinator remembers its answers.
const RETRYING: Environment = ONCE.with_retries(1);
