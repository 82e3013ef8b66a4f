//! Provides what the model checker needs from this protocol: the properties to check, the events
//! that scenarios must reach (*witnesses*), and the text that describes a trace.

pub mod properties;
mod rewriting;
mod succession;
mod fencing;
mod quorums;
mod intersection;
pub mod recovering;
pub mod witnesses;
pub(crate) mod predicates;
mod well_formed;
mod probe;
mod describe;
mod narrate;
mod overwrite;
mod refusals;
mod violations;
mod replicated;
mod restatements;
mod bench;
