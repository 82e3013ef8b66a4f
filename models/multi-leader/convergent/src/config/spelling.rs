//! Text form of the rules, on command lines and in cluster files.

use crate::{
    Clock, Collection, CounterRule, Delivery, Limit, Propagation, RegisterRule, SetRule, TextRule,
    Ties, Topology,
};
use holdfast_contract::protocol::Choices;

/// Which of several writes to a register stays.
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

/// How counters are told and put together.
pub const COUNTER_RULES: &[(&str, CounterRule)] = CounterRule::CHOICES;

/// Whether a counter may fall below zero.
pub const LIMITS: &[(&str, Limit)] = Limit::CHOICES;

/// How sets tell what was removed from what they have not heard of.
pub const SET_RULES: &[(&str, SetRule)] = SetRule::CHOICES;

/// Where insertions at one place of a text stand that did not know of each other.
pub const TEXT_RULES: &[(&str, TextRule)] = TextRule::CHOICES;

/// When the tombstones of sets are dropped.
pub const COLLECTIONS: &[(&str, Collection)] = Collection::CHOICES;

/// Propagation: updates or complete states.
pub const PROPAGATIONS: &[(&str, Propagation)] = Propagation::CHOICES;

/// In which order a replica applies the updates of others.
pub const DELIVERIES: &[(&str, Delivery)] = Delivery::CHOICES;

/// Topologies: which replicas send to which.
pub const TOPOLOGIES: &[(&str, Topology)] = Topology::CHOICES;

const fn last_writer(clock: Clock, ties: Ties) -> RegisterRule {
    RegisterRule::LastWriter { clock, ties }
}
