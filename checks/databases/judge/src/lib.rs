//! The judge, a consistency checker for recorded histories. It reads the requests and replies of a
//! store's clients, and reports which guarantees the store kept.
//!
//! Read a history with [`formats::read`] or [`formats::parse`], and pass it to [`judge()`]. In this
//! example, a read returns a value that was overwritten before the read began:
//!
//! ```
//! use holdfast_judge::guarantee::Guarantee;
//! use holdfast_judge::judgement::{Question, Verdict};
//! use holdfast_judge::{formats, judge, report};
//!
//! let log = r#"
//!     {"client": 1, "op": "write", "key": "x", "value": 1, "start": 10, "end": 20}
//!     {"client": 1, "op": "write", "key": "x", "value": 2, "start": 30, "end": 40}
//!     {"client": 2, "op": "read", "key": "x", "value": 1, "start": 50, "end": 60}
//! "#;
//! let mut history = formats::parse(log)?;
//! let question = Question { guarantee: Some(Guarantee::Linearizable), ..Question::default() };
//! let judgement = judge(&mut history, &question)?;
//!
//! assert!(matches!(judgement.overall(), Verdict::Broken(_)));
//! println!("{}", report::text(&history, &judgement));
//! # Ok::<(), holdfast_judge::input::Unusable>(())
//! ```
//!
//! A Rust test needs no log. It can collect its operations in a [`Recording`], and call
//! [`assert_linearizable`].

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
#[doc(hidden)]
pub mod seen;
pub mod transactions;
pub mod value;
mod values;

pub use judges::judge;
pub use recording::{Recording, Running, assert_keeps, assert_linearizable};
