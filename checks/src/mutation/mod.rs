//! The parts of mutation testing that `check` itself uses. All other parts are in the folder
//! `checks/mutation`, whose README lists them.

pub mod bounded;
pub(crate) mod edits;
pub mod recorded;
pub mod worker;
pub mod written;
