//! Symmetry reduction: one state is explored for all that differ by the names of interchangeable replicas or clients.

pub(crate) mod audit;
pub(crate) mod orbit;
pub(crate) mod renamed;
