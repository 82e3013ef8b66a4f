//! The names of each setting's values, as they are written on command lines and in cluster files.

use crate::{
    Clock, Collection, CounterRule, Delivery, Limit, Propagation, RegisterRule, SetRule, TextRule,
    Ties, Topology,
};
use holdfast_contract::protocol::Choices;

/// The values of the setting `register`: how conflicts between concurrent writes are resolved.
pub const REGISTER_RULES: &[(&str, RegisterRule)] = &[
    ("last-arrived", RegisterRule::LastArrived),
    ("wall-clock", last_writer(Clock::Wall, Ties::HigherReplica)),
    ("wall-clock-ties-by-arrival", last_writer(Clock::Wall, Ties::LaterArrival)),
    ("lamport-clock", last_writer(Clock::Lamport, Ties::HigherReplica)),
    ("lamport-clock-ties-by-arrival", last_writer(Clock::Lamport, Ties::LaterArrival)),
    ("hybrid-clock", last_writer(Clock::Hybrid, Ties::HigherReplica)),
    ("hybrid-clock-ties-by-arrival", last_writer(Clock::Hybrid, Ties::LaterArrival)),
    ("highest-replica", RegisterRule::HighestReplica),
    ("keep-winner", RegisterRule::KeepWinner),
    ("keep-all", RegisterRule::KeepAll),
];

/// The values of the setting `counter`: how updates of a counter are replicated and merged.
pub const COUNTER_RULES: &[(&str, CounterRule)] = CounterRule::CHOICES;

/// The values of the setting `limit`: whether and how a counter is kept from falling below zero.
pub const LIMITS: &[(&str, Limit)] = Limit::CHOICES;

/// The values of the setting `set`: how a set distinguishes a removed element from one whose
/// addition has not arrived yet.
pub const SET_RULES: &[(&str, SetRule)] = SetRule::CHOICES;

/// The values of the setting `text`: how concurrent insertions at the same position are ordered.
pub const TEXT_RULES: &[(&str, TextRule)] = TextRule::CHOICES;

/// The values of the setting `collection`: when the tombstones of removed set elements are
/// garbage-collected.
pub const COLLECTIONS: &[(&str, Collection)] = Collection::CHOICES;

/// The values of the setting `propagation`: whether replicas send single updates or complete
/// states.
pub const PROPAGATIONS: &[(&str, Propagation)] = Propagation::CHOICES;

/// The values of the setting `delivery`: the order in which a replica applies the updates of other
/// replicas.
pub const DELIVERIES: &[(&str, Delivery)] = Delivery::CHOICES;

/// The values of the setting `topology`: to which other replicas each replica sends updates.
pub const TOPOLOGIES: &[(&str, Topology)] = Topology::CHOICES;

const fn last_writer(clock: Clock, ties: Ties) -> RegisterRule {
    RegisterRule::LastWriter { clock, ties }
}
