//! What may go wrong in a scenario, and for how long.

pub(crate) mod budget;
pub(crate) mod crash;
pub(crate) mod environment;
pub(crate) mod stability;
