//! Looks into the values of a protocol without knowing their types, and collects the details that
//! explain a failed property.

pub(crate) mod debug_tree;
pub(crate) mod describe;
pub(crate) mod notes;
pub(crate) mod step_report;
