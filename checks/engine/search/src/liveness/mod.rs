//! Checks liveness properties, after the search has explored all states.

pub(crate) mod components;
pub(crate) mod cycles;
pub(crate) mod due;
