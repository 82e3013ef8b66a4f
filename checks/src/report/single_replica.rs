//! Reports the results of the single-replica check, which tests one replica against simulated
//! peers.

use std::io::{self, Write};
use std::time::Duration;

use super::prose::{paragraph, sum};
use super::{Length, Outcome, Tone, generated, trace, wrap_whole};
use crate::explore::Trace;
use crate::units::{seconds, thousands};
use crate::verdict::Status;

/// The results of one family's single-replica check, which stops when a scenario has a serious
/// failure or ends early.
#[derive(Debug)]
pub(crate) struct Isolated {
    pub(crate) family: &'static str,
    pub(crate) worlds: usize,
    /// The number of scenarios that were explored completely and passed.
    pub(crate) right: usize,
    pub(crate) states: usize,
    pub(crate) time: Duration,
    /// The number of scenarios that were explored.
    pub(crate) explored: usize,
    /// The number of steps of random runs through the scenarios that are too large to exhaust.
    pub(crate) random_steps: usize,
    /// The scenarios that did not pass, and their relaxed versions if these did not pass either.
    pub(crate) failed: Vec<Outcome<'static>>,
    /// The attempt to reproduce the most serious failure in a whole cluster, if it is a violation
    /// or a panic.
    pub(crate) whole: Option<WholeRun>,
}

/// The search for a run of a whole cluster with the same violation.
#[derive(Debug)]
pub(crate) struct WholeRun {
    /// The name of the single-replica scenario that failed.
    pub(crate) failed: &'static str,
    pub(crate) walks: u64,
    /// The name of the scenario and the trace, if the violation was reproduced.
    pub(crate) found: Option<(&'static str, Trace)>,
}

impl Isolated {
    pub(crate) const fn of(family: &'static str, worlds: usize) -> Self {
        Self {
            family,
            worlds,
            right: 0,
            states: 0,
            time: Duration::ZERO,
            explored: 0,
            random_steps: 0,
            failed: Vec::new(),
            whole: None,
        }
    }

    pub(crate) fn status(&self) -> Status {
        super::status(&self.failed)
    }
}

pub(crate) fn status_of(isolated: &[Isolated]) -> Status {
    isolated.iter().map(Isolated::status).max().unwrap_or(Status::Fine)
}

/// Prints for each violation whether it was reproduced in a whole cluster.
pub(crate) fn write_whole_runs(
    isolated: &[Isolated],
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    let (most, end) = if length == Length::Whole { (usize::MAX, ':') } else { (1, '.') };
    for WholeRun { failed, walks, found } in isolated.iter().flat_map(|it| &it.whole).take(most) {
        let said = match found {
            Some((name, _)) => {
                format!(
                    "The property that fails in {failed} also fails in a whole cluster, {name}{end}"
                )
            }
            // No scenario of a whole cluster has this property.
            None if *walks == 0 => continue,
            None => format!(
                "The property that fails in {failed} did not fail in {} random walks through whole clusters. Either it \
                 takes a rare run, or the replica relies on something that its theorem and its simulated peers do not state.",
                thousands(*walks as usize)
            ),
        };
        writeln!(out, "{}\n", wrap_whole(&said, width).join("\n"))?;
        if let (Some((_, run)), Length::Whole) = (found, length) {
            writeln!(out, "{}", trace::brief(run, width))?;
        }
    }
    Ok(())
}

/// The result of the stage in one sentence.
pub(super) fn line(isolated: &[Isolated]) -> String {
    let (right, all) = (sum(isolated, |it| it.right), sum(isolated, |it| it.worlds));
    let end = if isolated.iter().any(|it| it.explored < it.worlds) {
        ", and it stopped early"
    } else {
        ""
    };
    format!("Single-replica check: {right} of {all} cases passed{end}.")
}

/// Prints a line for each family, and a verdict.
pub(crate) fn write(isolated: &[Isolated], width: usize, out: &mut dyn Write) -> io::Result<()> {
    if isolated.is_empty() {
        return Ok(());
    }
    let row = |of: &Isolated| {
        let counts = [of.worlds, of.right, of.states].map(thousands);
        [&[of.family.to_owned()][..], &counts, &[seconds(of.time)]].concat()
    };
    let heads = ["single replica", "cases", "passed", "states", "time"];
    generated::table(&heads, isolated.iter().map(row), width, out)?;
    let mut said = line(isolated);
    if isolated.iter().any(|it| it.random_steps > 0) {
        said += &format!(
            " Random runs with more requests tried {} further steps.",
            sum(isolated, |it| it.random_steps)
        );
    }
    paragraph(Tone::of(status_of(isolated)), &said, width, out)
}
