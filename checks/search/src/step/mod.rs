//! Successors and verdicts of states, from what is known of their parts.

pub(crate) mod effects;
pub(crate) mod expand;
pub(crate) mod judge;
pub(crate) mod known;
pub(crate) mod lessons;
pub(crate) mod parts;
pub(crate) mod taken;
