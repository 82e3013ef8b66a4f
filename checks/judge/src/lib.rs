//! The judge, a consistency checker for recorded histories. It reads the requests and replies of a store's clients, and reports which
//! guarantees the store kept.

pub mod budget;
mod clock;
pub mod command;
pub mod data;
pub mod formats;
pub mod guarantee;
mod guesses;
pub mod history;
pub mod input;
pub mod judgement;
mod judges;
pub mod linear;
mod order;
mod recording;
pub mod report;
pub mod transactions;
pub mod value;
mod values;

pub use judges::{judge, questions};
pub use recording::{Recording, Running, assert_keeps, assert_linearizable};
