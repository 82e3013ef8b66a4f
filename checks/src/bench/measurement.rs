//! The result of one measurement, as reported by the child process that took it.

use serde::{Deserialize, Serialize};

use crate::explore::Cause;

/// The result of one measurement.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Measurement {
    /// The number of integers that encode one state.
    pub columns: usize,
    /// The number of different states, or of rows.
    pub states: usize,
    /// The number of steps, or of inserted rows.
    pub steps: usize,
    /// The depth of the state space, if it is known.
    pub depth: Option<usize>,
    /// The elapsed time in seconds.
    pub wall: f64,
    /// The processor time of all threads in seconds.
    pub computed: f64,
    /// The size of the state tables in bytes, if it is known.
    pub bytes: Option<usize>,
    /// The peak of resident memory beyond the start, in bytes, if it is known.
    pub resident: Option<usize>,
    /// Why the search ended early, if it did.
    pub truncated: Option<Cause>,
    /// The number of scenarios that exceeded their own time limit.
    #[serde(default)]
    pub unfinished: usize,
}

impl Measurement {
    /// Steps a second of processor time.
    #[must_use]
    pub(crate) fn computed_rate(&self) -> f64 {
        self.steps as f64 / self.computed
    }

    /// Steps a second of elapsed time.
    #[must_use]
    pub(crate) fn wall_rate(&self) -> f64 {
        self.steps as f64 / self.wall
    }

    /// The share of the time in which the threads had a processor each.
    #[must_use]
    pub(crate) fn share(&self, threads: usize) -> f64 {
        (self.computed / (self.wall * threads as f64)).min(1.0)
    }
}
