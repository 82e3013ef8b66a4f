//! Symmetry reduction. Of all states that differ only in the ids of interchangeable replicas or
//! clients, the search explores just one.

pub(crate) mod audit;
pub(crate) mod orbit;
pub(crate) mod renamed;
