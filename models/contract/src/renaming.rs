//! Renaming of replicas, clients and values, which the model checker uses for symmetry reduction. A
//! [`Renaming`] says which ids are swapped, and a [`Renamer`] applies it to the types of one
//! protocol.

pub use crate::protocol::Renamer;
pub use crate::vocabulary::{Rename, Renaming};
