//! Prints the table of `--all`, which has one row for each property.

use std::io::Write;

use holdfast_cluster::Verdict;

use super::Report;
use crate::answer::Answer as Told;
use crate::ask::Answer;
use crate::error::Failure;
use crate::explore::End;
use crate::report::{Tone, steps, styled};
use crate::verdict::{Finding, Statement, Status};
use holdfast_scenarios::decision::Decision;

pub(super) fn table(
    report: &Report<'_>,
    answers: &[Answer<'_>],
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let mut proved = report.asked.to_vec();
    proved.retain(|name| {
        report.answer(name) == Told::Proved && answers.iter().all(|it| it.name() != *name)
    });
    let widths = answers.iter().map(|it| it.name().len()).chain(proved.iter().map(|it| it.len()));
    let width = widths.max().unwrap_or_default();
    for name in proved {
        writeln!(out, "{name:width$}  {}", styled(Tone::Good, "proved"))?;
    }
    for answer @ Answer { found_in, .. } in answers {
        let Statement { name, kind, .. } = answer.judged.statement;
        let (tone, words) = match answer.status() {
            Status::Fine if answer.is_not_asked() => (Tone::Quiet, answer.words()),
            Status::Fine if kind.is_guarantee() && !report.answer(name).is_yes() => {
                (Tone::Open, Finding::Undecided.to_string())
            }
            status => (Tone::of(status), answer.words()),
        };
        let finding = styled(tone, &format!("{words:21}"));
        let place = match found_in.len() {
            0..=2 => found_in.join(", "),
            many => format!("in {many} workloads"),
        };
        let is_only_limited = report.decision.holds(name) && report.decision.cited(name).is_some();
        let place = if is_only_limited {
            format!("holds in these searches, but a limit applies: {place}")
        } else {
            place
        };
        let place = styled(Tone::Quiet, &place);
        writeln!(out, "{:width$}  {finding}  {place}", answer.name())?;
    }
    Ok(())
}

/// Prints the unreachable witnesses, and the properties that hold vacuously without them.
pub(super) fn vacuous(answers: &[Answer<'_>], out: &mut dyn Write) -> Result<(), Failure> {
    let unreachable =
        |answer: &&Answer<'_>| answer.judged.finding == Finding::Decided(Verdict::Unreachable);
    for witness in answers.iter().filter(unreachable) {
        let Statement { name, sentence, .. } = witness.judged.statement;
        let untested =
            answers.iter().filter(|answer| answer.is_vacuous() && answer.needs.contains(&name));
        let untested: Vec<_> = untested.map(|answer| answer.judged.statement.name).collect();
        let heading = format!("{name} is unreachable. This never happens: {sentence}");
        write!(out, "\n{}\n", styled(Tone::Bad, &heading))?;
        if !untested.is_empty() {
            writeln!(out, "  So nothing is known about {}.", untested.join(", "))?;
        }
    }
    Ok(())
}

/// Prints the trace of each panic.
pub(super) fn panics(decision: &Decision, out: &mut dyn Write) -> Result<(), Failure> {
    for (workload, judgement) in decision.found() {
        if let End::Panicked { message, trace: Some(trace) } = &judgement.exploration.end {
            let heading = format!("{}: panicked: {message}", workload.name);
            write!(out, "\n{}\n{}", styled(Tone::Bad, &heading), steps(trace))?;
        }
    }
    Ok(())
}
