//! Liveness properties, judged after a complete search.

pub(crate) mod components;
pub(crate) mod cycles;
pub(crate) mod due;
