//! What the checker asks of the machine: properties, witnesses, and the words for its traces.

pub mod properties;
pub mod witnesses;
pub(crate) mod predicates;
pub(crate) mod narrate;
mod restatements;
