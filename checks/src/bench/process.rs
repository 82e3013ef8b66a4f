//! Runs each measurement in a child process.

use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use super::measurement::Measurement;
use super::task::Request;
use crate::error::Failure;
use crate::files::failed;

/// A scenario with few states, where startup dominates.
pub(crate) const SMALL: &str = "asynchronous-failover";

/// Starts a child process for each measurement.
#[derive(Debug)]
pub struct Processes {
    program: PathBuf,
}

impl Processes {
    /// Measures with `program`, which is `check`.
    #[must_use]
    pub const fn of(program: PathBuf) -> Self {
        Self { program }
    }

    /// Measures with this program.
    ///
    /// # Errors
    /// If its path is unknown.
    pub(crate) fn of_this_program() -> Result<Self, Failure> {
        let program = std::env::current_exe();
        program.map(Self::of).map_err(Failure::while_doing("finding this program"))
    }

    /// Takes one measurement.
    ///
    /// # Errors
    /// If the process cannot be started, or returns no measurement.
    pub(crate) fn measure(&self, request: &Request) -> Result<Measurement, Failure> {
        let asked = serde_json::to_string(request);
        let asked = asked.map_err(|error| Failure::Usage(format!("{}: {error}", request.task)))?;
        let mut command = Command::new(&self.program);
        command.args(["bench", "--measure", &asked]).stdin(Stdio::null());
        let output = command.output().map_err(failed("starting", &self.program))?;
        serde_json::from_slice(&output.stdout).map_err(|_| {
            let said = String::from_utf8_lossy(&output.stderr);
            Failure::Usage(format!("{}: {}: {}", request.task, output.status, said.trim()))
        })
    }

    /// The time from starting the program to the end of `check run` with a small scenario.
    ///
    /// # Errors
    /// If the process cannot be started, or a verdict differs from its claim.
    pub(crate) fn start_to_verdict(&self) -> Result<Duration, Failure> {
        let mut command = Command::new(&self.program);
        command.args(["run", SMALL]).stdin(Stdio::null()).stdout(Stdio::null());
        let begun = Instant::now();
        let status = command.status().map_err(failed("starting", &self.program))?;
        let time = begun.elapsed();
        if status.success() {
            return Ok(time);
        }
        Err(Failure::Usage(format!("check run {SMALL} ended with {status}")))
    }
}
