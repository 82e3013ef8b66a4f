//! The names of each setting's values, as they are written on command lines and in cluster files.

use crate::{Clock, RegisterRule, Ties};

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

const fn last_writer(clock: Clock, ties: Ties) -> RegisterRule {
    RegisterRule::LastWriter { clock, ties }
}
