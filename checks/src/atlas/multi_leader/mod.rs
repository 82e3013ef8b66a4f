//! The atlas of multi-leader replication. It shows the guarantees of each protocol for all
//! combinations of its relevant settings, and for each fault.
//!
//! Each line of the table is a question for `check ask`, and has a command line that repeats the
//! question. [`charts`] defines the questions, [`survey`] explores them, [`Marks`] is the result,
//! and [`grid`] prints it.

mod axis;
mod chart;
mod charts;
mod grid;
mod marks;
mod survey;

pub use axis::Axis;
pub use chart::{Chart, Fault, Row};
pub use charts::charts;
pub use grid::grid;
pub use marks::{Atlas, Mark, Marks};
pub use survey::survey;
