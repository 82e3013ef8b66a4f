//! Reports the results of the single-replica check, which tests one replica against simulated
//! peers.

use std::io::{self, Write};

use super::prose::{paragraph, sum};
use super::{Length, Tone, generated, trace, wrap_whole};
use crate::run::stages::single_replica::{SingleReplicaResult, WholeRun};
use crate::verdict::Status;
use holdfast_text::{seconds, thousands};

pub(crate) fn status_of(isolated: &[SingleReplicaResult]) -> Status {
    isolated.iter().map(SingleReplicaResult::status).max().unwrap_or(Status::Fine)
}

/// Prints for each violation whether it was reproduced in a whole cluster.
pub(crate) fn write_whole_runs(
    isolated: &[SingleReplicaResult],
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
pub(super) fn line(isolated: &[SingleReplicaResult]) -> String {
    let (right, all) = (sum(isolated, |it| it.passed.len()), sum(isolated, |it| it.scenarios));
    let end = if isolated.iter().any(|it| it.explored < it.scenarios) {
        ", and it stopped early"
    } else {
        ""
    };
    format!("Single-replica check: {right} of {all} cases passed{end}.")
}

/// Prints a line for each protocol, and a verdict.
pub(crate) fn write(
    isolated: &[SingleReplicaResult],
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    if isolated.is_empty() {
        return Ok(());
    }
    let row = |of: &SingleReplicaResult| {
        let counts = [of.scenarios, of.passed.len(), of.states].map(thousands);
        [&[of.protocol.to_owned()][..], &counts, &[seconds(of.time)]].concat()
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
