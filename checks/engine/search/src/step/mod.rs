//! Computes the successors of a state and the results of its properties, from the cached results
//! for the state's parts, such as each replica with its inbox.

pub(crate) mod effects;
pub(crate) mod expand;
pub(crate) mod judge;
pub(crate) mod known;
pub(crate) mod dictionary;
pub(crate) mod parts;
pub(crate) mod taken;
