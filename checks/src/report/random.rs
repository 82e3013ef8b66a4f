//! Reports the results of the random runs.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::time::Duration;

use holdfast_cluster::Kind;
use serde_json::{Value, json};

use super::prose::{paragraph, sum};
use super::{Outcome, Tone, status};
use crate::catalog::is_own;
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
    /// The number of runs that neither failed nor passed, because the reference could not decide a
    /// history.
    pub(crate) undecided: usize,
    pub(crate) time: Duration,
    /// The seeds of all failed runs, by their most serious violation.
    pub(crate) failed_seeds: BTreeMap<&'static str, Vec<u64>>,
    /// Shrunk counterexamples for some of the failed runs.
    pub(crate) failed: Vec<Outcome<'static>>,
}

impl Tried {
    pub(crate) fn status(&self) -> Status {
        // A run that is not deterministic may fail without leaving a counterexample.
        status(&self.failed).max(if self.failures() > 0 { Status::Differs } else { Status::Fine })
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
            "undecided": self.undecided,
            "failed_seeds": self.failed_seeds,
            "seconds": self.time.as_secs_f64(),
        })
    }
}

/// The result of the stage in one line.
pub(super) fn line(tried: &[Tried]) -> String {
    let (failed, all) = (sum(tried, Tried::failures), sum(tried, |it| it.runs));
    let remark = if tried.iter().all(|it| it.failures() == 0) || !is_own() {
        "Runs that pass prove nothing."
    } else if tried.iter().all(|it| it.failed.is_empty()) {
        "The failure did not occur again, so the protocol is not deterministic."
    } else {
        "If a scenario's claims are meant only for its own requests and timeouts, list its name in `BOUNDED`."
    };
    format!("Random runs: {failed} of {all} failed{}. {remark}", undecided(tried))
}

/// A clause that counts the undecided runs, if there are any.
pub(crate) fn undecided(tried: &[Tried]) -> String {
    match tried.iter().map(|it| it.undecided).sum() {
        0 => String::new(),
        count => format!(", and the reference could not decide {}", thousands(count)),
    }
}

/// One paragraph for all protocols.
pub(super) fn write(tried: &[Tried], width: usize, out: &mut dyn Write) -> io::Result<()> {
    let Some(status) = tried.iter().map(Tried::status).max() else { return Ok(()) };
    let said = format!(
        "{} The runs had {} steps and {} successful requests ({}).",
        line(tried),
        sum(tried, |it| it.steps),
        sum(tried, |it| it.answers),
        seconds(tried.iter().map(|it| it.time).sum()),
    );
    writeln!(out)?;
    paragraph(Tone::of(status), &said, width, out)
}
