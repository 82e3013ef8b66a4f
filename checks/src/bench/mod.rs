//! Benchmarks Holdfast's search against Stateright's searches and against a lower bound, all on the
//! same scenarios.
//!
//! Every measurement runs in its own process, so that it inherits no memory or caches from an
//! earlier measurement. The repetitions of different measurements are interleaved, so that other
//! load on the machine affects them equally. [`Task`] is one measurement, [`Plan`] is the order of
//! the measurements, [`Report`] is the result, and [`Bar`] is a performance target.

mod bar;
mod clock;
mod floor;
mod machine;
mod measurement;
mod plan;
mod process;
mod report;
mod sample;
mod task;
mod write;

pub use bar::{Bar, Verdict};
pub use machine::Machine;
pub use measurement::Measurement;
pub use plan::{Comparison, Plan};
pub use process::Processes;
pub use report::{Compared, Report, Row, Tier, Verdicts};
pub use sample::Sample;
pub use task::{Request, Search, Task};
pub use write::{markdown, table};
