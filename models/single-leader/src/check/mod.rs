//! What the checker asks of the machine: properties, witnesses, and the words for its traces.

pub mod properties;
mod rewriting;
mod succession;
mod fencing;
mod quorums;
pub mod recovering;
pub mod witnesses;
pub(crate) mod predicates;
mod well_formed;
mod probe;
mod describe;
mod narrate;
mod refusals;
mod violations;
mod restatements;
