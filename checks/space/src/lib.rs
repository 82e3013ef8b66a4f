//! The state space of a cluster of any protocol, represented by numbers, and the results of its search.
//!
//! [`explore`] is the interface. The search itself is in [`holdfast_search`], which knows no protocol. This package
//! provides the steps and judgements that it needs, computed by the cluster once for each part of a state. It works
//! on the erased protocol (`any`), so it is compiled once. `parts`
//! has the parts, `step` their steps, `judge` the judgements, and `way` turns numbers into traces.
//!
//! The dependencies of a part's steps are fixed: those of a node depend on the node, on possible machine crashes and
//! on the partition; those of the front on the front. Differential tests check that against Stateright's search,
//! which uses whole states.

mod action;
#[doc(hidden)]
pub mod any;
pub mod explore;
mod corpus;
mod faces;
mod found;
mod inboxes;
mod judge;
mod kinds;
mod model;
mod parts;
mod renamed;
mod renaming;
mod shrunk;
mod space;
mod stateright;
mod step;
mod terrain;
pub mod trace;
mod traffic;
pub mod walk;
mod way;
