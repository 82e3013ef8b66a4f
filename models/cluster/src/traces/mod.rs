//! Turns a path through the model into something that a person can read, or that real processes can
//! follow.

pub(crate) mod fault_free;
pub(crate) mod cause;
pub mod diagnosis;
pub(crate) mod diagram;
pub(crate) mod first_wrong;
pub(crate) mod frame;
pub(crate) mod growth;
pub(crate) mod instructions;
pub(crate) mod rows;
pub(crate) mod titles;
pub(crate) mod trace;
pub(crate) mod violation;
