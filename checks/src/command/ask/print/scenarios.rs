//! Prints the scenarios that were explored for an answer, and whether each search finished.

use std::io::Write;

use crate::ask::{Attempt, missed};
use crate::describe::{clients, faults, network};
use crate::error::Failure;
use crate::explore::End;
use crate::report::{Tone, styled};
use crate::verdict::{Finding, Judgement};
use holdfast_text::{seconds, thousands};

/// Prints a workload, and how far it was explored.
pub(super) fn describe(
    workload: &Attempt,
    judgement: &Judgement,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let exploration = &judgement.exploration;
    let end = match &exploration.end {
        End::Exhausted | End::Satisfied => "fully explored".to_owned(),
        End::Truncated(cause) => styled(Tone::Open, &format!("truncated: {cause}")),
        End::Panicked { message, .. } => styled(Tone::Bad, &format!("panicked: {message}")),
    };
    let (states, time) = (thousands(exploration.states), seconds(exploration.time));
    let name = styled(Tone::Loud, workload.name);
    writeln!(out, "{name}: {states} states in {time}, {end}")?;
    let environment = &workload.environment;
    writeln!(out, "  {}. Faults: {}.", network(environment.network), faults(environment))?;
    for sentence in clients(workload.clients) {
        writeln!(out, "  {sentence}.")?;
    }
    for witness in missed(judgement) {
        let missing = match witness.finding {
            Finding::Undecided => "Not reached so far",
            Finding::Decided(_) | Finding::ReachedIn(_) => "Not reached in it",
        };
        writeln!(out, "  {missing}: {}.", witness.statement.name)?;
    }
    Ok(())
}
