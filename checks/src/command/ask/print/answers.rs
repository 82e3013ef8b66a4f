//! Prints the table of `--all`, which has one row for each property.

use std::io::Write;

use holdfast_cluster::Verdict;

use crate::ask::Answer;
use crate::error::Failure;
use crate::explore::End;
use crate::report::{Tone, steps, styled};
use crate::verdict::{Finding, Statement, Status};
use holdfast_ask::Decision;

pub(super) fn table(answers: &[Answer<'_>], out: &mut dyn Write) -> Result<(), Failure> {
    let width = answers.iter().map(|answer| answer.name().len()).max().unwrap_or_default();
    for answer @ Answer { found_in, .. } in answers {
        let is_quiet = answer.status() == Status::Fine && answer.is_not_asked();
        let tone = if is_quiet { Tone::Quiet } else { Tone::of(answer.status()) };
        let finding = styled(tone, &format!("{:21}", answer.words()));
        let place = match found_in.len() {
            0..=2 => found_in.join(", "),
            many => format!("in {many} workloads"),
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
