//! What the model checker needs for this protocol: the properties to check, the events that
//! scenarios must reach (witnesses), and the wording of traces.

pub mod properties;
pub mod witnesses;
pub(crate) mod predicates;
pub(crate) mod narrate;
mod replicated;
mod restatements;
mod bench;
