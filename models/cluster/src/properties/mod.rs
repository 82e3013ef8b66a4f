//! The properties that a search checks, and the view of a state that they get.

pub mod answers;
pub mod fault_free;
pub(crate) mod common;
pub(crate) mod guarantee;
pub mod judging;
pub(crate) mod narrate;
pub(crate) mod observed;
pub(crate) mod property;
pub(crate) mod role;
pub(crate) mod subject;
pub(crate) mod view;
pub(crate) mod wrong_answer;
