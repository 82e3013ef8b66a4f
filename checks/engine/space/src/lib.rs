//! Encodes each state of a cluster for the search, as a row of numbers that identify the state's
//! parts, and turns the search's results back into traces.
//!
//! [`any::AnyCluster`] is the interface of this package. The search itself is in
//! [`holdfast_search`], which is independent of any protocol. This package gives the search the
//! steps and the results of properties, which the cluster model computes once for each part of a
//! state. It works on the type-erased protocol (`any`), so it is compiled once. `parts` defines the
//! parts, `step` computes their steps, `judge` evaluates properties, and `paths` turns numbers into
//! traces. `obsolete` and `symmetric` test what two reductions assume.
//!
//! A state has one *node* for each replica with its inbox, and a *front* with everything else. The
//! replica's own state, without the inbox, is its *place*. The steps of a node may depend only on
//! the node and on the partition, and the steps of the front only on the front. The exception is
//! the loss of a message, which also depends on whether its sender is down (`losses`). Differential
//! tests check this assumption against Stateright's search, which uses whole states.

mod action;
pub mod any;
pub mod backlog;
pub mod explore;
mod corpus;
mod found;
pub mod guided;
mod inboxes;
mod judge;
mod kinds;
mod losses;
mod model;
mod obsolete;
mod parts;
pub mod random;
mod renamed;
mod renaming;
pub mod shrinker;
mod shrunk;
mod space;
mod stateright;
mod step;
mod symmetric;
mod walkable;
pub mod trace;
pub mod threads;
mod traffic;
pub mod vectors;
pub mod walk;
mod paths;
