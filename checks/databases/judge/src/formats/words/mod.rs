//! The names that test clients use for fields, operations and outcomes.

pub(crate) mod endings;
pub(crate) mod fields;
pub(crate) mod meanings;
pub(crate) mod names;
pub(crate) mod operations;
