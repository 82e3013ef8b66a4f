//! The model-checking scenarios that `check` runs, and that
//! `spec-docs/specification/home-region.md` cites. Each scenario has a configuration, a set of
//! faults, and the expected verdict for each of its properties.
//!
//! A scenario answers one question. It changes only the settings of a base configuration that the
//! question is about, and uses the smallest cluster and workload that show the answer.
//!
//! A key's hash determines its first home, the region that initially accepts its updates. With two
//! regions, region 0 is the first home of `m` and `y`, and region 1 of `n`, `x` and `packet`. With
//! three regions, region 0 is the first home of `packet`, region 1 of `y`, and region 2 of `n` and
//! `x`.

mod designs;
mod limits;
mod recoveries;
mod lost_data;
mod homes;
mod moments;
mod moving;
mod reads;
mod silence;

use super::{Disaster, HomeRegion, Homing, ReadRule, Safeguard};
use crate::check::properties::*;
use crate::check::witnesses::*;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::script::{
    add, add_anywhere, client, client_with_token, compare_and_set, delete, read, write,
};
use holdfast_cluster::workloads::{ADD_ANYWHERE, ALL_SORTS};
use holdfast_cluster::{Client, Environment, Property, Section, Step, scenarios};

/// Every scenario, by subject.
pub static SECTIONS: &[Section<HomeRegion>] = &[
    homes::SECTION,
    moving::SECTION,
    silence::SECTION,
    reads::SECTION,
    moments::SECTION,
    lost_data::SECTION,
    recoveries::SECTION,
    limits::SECTION,
    designs::SECTION,
];

/// Known facts about homes that no scenario decides, and why.
pub const LEFT_OUT: &[(&str, &str)] = &[];

const LINEARIZABLE: Property<HomeRegion> = Property::guarantee(Guarantee::Linearizable);
const REGULAR: Property<HomeRegion> = Property::guarantee(Guarantee::Regular);

/// So many regions, whose homes move to their writers.
const fn following(replicas: u8) -> HomeRegion {
    HomeRegion { homing: Homing::FollowsWriters, ..HomeRegion::fixed(replicas) }
}

/// So many regions, any of which takes over from a home that it suspects.
const fn taking_over(replicas: u8) -> HomeRegion {
    HomeRegion { disaster: Disaster::TakeOver, ..HomeRegion::fixed(replicas) }
}

/// So many regions whose reads follow `read`.
const fn reading(read: ReadRule, replicas: u8) -> HomeRegion {
    HomeRegion { read, ..HomeRegion::fixed(replicas) }
}

/// The same without a safeguard.
const fn without(safeguard: Safeguard, protocol: HomeRegion) -> HomeRegion {
    HomeRegion { safeguards: protocol.safeguards.without(safeguard), ..protocol }
}

/// Datagrams, and no fault.
const CALM: Environment = Environment::CALM;

/// The same, where a message arrives at most once.
const ONCE: Environment = CALM.arriving_once();

/// A disk returns to an older copy. Messages from before do not arrive after those that follow the
/// restart.
const FORGETFUL: Environment = CALM.in_order().with_older_copies(1);
