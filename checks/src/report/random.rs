//! Reports the results of the random runs.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::time::Duration;

use holdfast_cluster::Kind;
use serde_json::{Value, json};

use super::prose::paragraph;
use super::{Outcome, Tone, status};
use crate::units::{seconds, thousands};
use crate::verdict::Status;

/// The random runs of one protocol.
#[derive(Debug, Default)]
pub(crate) struct Tried {
    pub(crate) family: &'static str,
    pub(crate) runs: usize,
    pub(crate) steps: usize,
    pub(crate) kinds: BTreeSet<Kind>,
    /// The number of requests that succeeded.
    pub(crate) answers: usize,
    pub(crate) time: Duration,
    /// The seeds of all failed runs, by their most serious violation.
    pub(crate) failed_seeds: BTreeMap<&'static str, Vec<u64>>,
    /// Shrunk counterexamples for some of these.
    pub(crate) failed: Vec<Outcome<'static>>,
}

impl Tried {
    pub(crate) fn status(&self) -> Status {
        status(&self.failed)
    }

    pub(crate) fn failures(&self) -> usize {
        self.failed_seeds.values().map(Vec::len).sum()
    }

    pub(super) fn json(&self, status: &str) -> Value {
        json!({
            "family": self.family,
            "status": status,
            "runs": self.runs,
            "steps": self.steps,
            "answers": self.answers,
            "failed_seeds": self.failed_seeds,
            "seconds": self.time.as_secs_f64(),
        })
    }
}

/// One paragraph for all protocols.
pub(super) fn write(tried: &[Tried], width: usize, out: &mut dyn Write) -> io::Result<()> {
    let Some(status) = tried.iter().map(Tried::status).max() else { return Ok(()) };
    let sum = |of: fn(&Tried) -> usize| thousands(tried.iter().map(of).sum());
    let said = format!(
        "Random runs: {} of {} failed, in {} steps with {} successful requests ({}). Runs that pass prove nothing.",
        sum(Tried::failures),
        sum(|it| it.runs),
        sum(|it| it.steps),
        sum(|it| it.answers),
        seconds(tried.iter().map(|it| it.time).sum()),
    );
    writeln!(out)?;
    paragraph(Tone::of(status), &said, width, out)
}
