//! Reports the results of the random runs.

use std::io::{self, Write};

use serde_json::{Value, json};

use super::Tone;
use super::prose::{paragraph, sum};
use crate::run::stages::random::RandomResult;
use holdfast_text::seconds;

impl RandomResult {
    pub(super) fn json(&self, status: &str) -> Value {
        json!({
            "family": self.protocol,
            "status": status,
            "runs": self.runs,
            "steps": self.steps,
            "answers": self.answers,
            "undecided": self.undecided.len(),
            "failed_seeds": self.failed_seeds,
            "seconds": self.time.as_secs_f64(),
        })
    }
}

/// The result of the stage in one line.
pub(super) fn line(results: &[RandomResult]) -> String {
    let (failed, all) = (sum(results, RandomResult::failures), sum(results, |it| it.runs));
    let remark = if results.iter().all(|it| it.failures() == 0 || !it.is_extended) {
        "Runs that pass prove nothing."
    } else if results.iter().all(|it| it.failed.is_empty()) {
        "The failure did not occur again, so the protocol is not deterministic."
    } else {
        "If a scenario's claims are meant only for its own requests and timeouts, list its name in `BOUNDED`."
    };
    format!("Random runs: {failed} of {all} failed{}. {remark}", undecided(results))
}

/// A clause that counts the undecided runs, if there are any.
pub(crate) fn undecided(results: &[RandomResult]) -> String {
    let first = results.iter().find_map(|it| Some((it.protocol, it.undecided.first()?)));
    first.map_or_else(String::new, |(protocol, seed)| {
        let count = sum(results, |it| it.undecided.len());
        format!(", and the reference could not decide {count}, such as {protocol}:seed={seed}")
    })
}

/// One paragraph for all protocols.
pub(super) fn write(results: &[RandomResult], width: usize, out: &mut dyn Write) -> io::Result<()> {
    let Some(status) = results.iter().map(RandomResult::status).max() else { return Ok(()) };
    let said = format!(
        "{} The runs had {} steps and {} successful requests ({}).",
        line(results),
        sum(results, |it| it.steps),
        sum(results, |it| it.answers),
        seconds(results.iter().map(|it| it.time).sum()),
    );
    writeln!(out)?;
    paragraph(Tone::of(status), &said, width, out)
}
