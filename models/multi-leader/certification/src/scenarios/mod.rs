//! The scenarios that the model checker `check` explores for this protocol, and that
//! `spec-docs/specification/certification.md` cites. Each scenario has a configuration, the faults
//! that may happen, and the expected verdict for each of its properties.
//!
//! A scenario asks one question. It changes only the settings that the question is about, and uses
//! the smallest cluster and workload that show the answer.

mod designs;
mod conflicts;
mod crashes;
mod expiry;
mod failover;
mod order;
mod reads;

use super::{Certificate, Certification, Safeguard, SnapshotRule};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{
    add, client, client_with_token, compare_and_set, delete, read, take, transact, write,
};
use holdfast_cluster::workloads::{
    ADD_ANYWHERE, ON_CALL, PACKET, THREE_COUNT, TWO_COUNT, WRITE_AND_READ_TWICE,
};
use holdfast_cluster::{Ask, At, Client, Environment, Property, Section, Step, scenarios};
use holdfast_single_leader::{
    self as single_leader, AckMeans, AckRule, Election, ReadRule, SingleLeader,
};

/// Every scenario, by subject.
pub static SECTIONS: &[Section<Certification>] = &[
    conflicts::SECTION,
    order::SECTION,
    reads::SECTION,
    expiry::SECTION,
    failover::SECTION,
    crashes::SECTION,
    designs::SECTION,
];

/// Known facts about certification that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[];

const LINEARIZABLE: Property<Certification> = Property::guarantee(Guarantee::Linearizable);
const SERIALIZABLE: Property<Certification> = Property::guarantee(Guarantee::Serializable);
const SNAPSHOT_ISOLATION: Property<Certification> =
    Property::guarantee(Guarantee::SnapshotIsolation);
const PARALLEL_SNAPSHOT_ISOLATION: Property<Certification> =
    Property::guarantee(Guarantee::ParallelSnapshotIsolation);

/// Write sets are compared, over an asynchronous log whose first leader stays: enough for most
/// questions.
const fn write_sets(replicas: u8) -> Certification {
    Certification::over(SingleLeader {
        ack: AckRule::Asynchronous,
        election: Election::Never,
        read: ReadRule::LeaderLocal,
        ..SingleLeader::majority(replicas)
    })
}

/// Two replicas that also compare what was read.
const fn serializable() -> Certification {
    Certification { certificate: Certificate::ReadsAndWrites, ..write_sets(2) }
}

/// Two replicas whose transactions begin with everything that was acknowledged.
const fn barrier() -> Certification {
    Certification { snapshot: SnapshotRule::Barrier, ..write_sets(2) }
}

/// Two replicas that acknowledge what both have applied.
const fn applied_everywhere() -> Certification {
    let log = SingleLeader { ack: AckRule::All, ack_means: AckMeans::Applied, ..write_sets(2).log };
    Certification::over(log)
}

/// Two replicas that compact each part of the log at once.
const fn compacting() -> Certification {
    Certification::over(SingleLeader { compact_after: Some(1), ..write_sets(2).log })
}

/// The same without a safeguard.
const fn without(safeguard: Safeguard, protocol: Certification) -> Certification {
    Certification { safeguards: protocol.safeguards.without(safeguard), ..protocol }
}

/// Messages arrive once and in order, and nothing else goes wrong.
const QUIET: Environment = Environment::CALM.in_order();

/// One addition at a follower.
const ONE_WRITER: &[Client] = &[client(&[add("n", 1, 1)])];

/// A client writes at the second replica, and reads at the first leader.
const RETURNING_WRITER: &[Client] = &[client(&[write("x", "1", 1), read("x", 0)])];
