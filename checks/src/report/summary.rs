//! The summary of results: differences from claims, a line for each family, and further commands.

use std::io::{self, Write};
use std::time::Duration;

use super::causes::{Cause, Difference, causes};
use super::known_for::known_for;
use super::{
    Outcome, Surveyed, Tone, by_family, columns, count, generated, rule, status, styled, trace,
    wrap_whole as wrap,
};
use crate::catalog::{Entry, program};
use crate::describe::configuration;
use crate::explore::Cause as Ending;
use crate::units::{seconds, thousands};
use crate::verdict::{Judged, Status, words};

/// The number of further causes after the nearest.
const OTHER_CAUSES: usize = 4;
/// On narrower terminals, explanations stand below their commands.
const NARROW: usize = 72;

/// Writes a summary with lines of `width` characters. `took` is the total time.
///
/// # Errors
/// If `out` cannot be written.
pub fn summary(
    outcomes: &[Outcome<'_>],
    took: Duration,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    summary_with(outcomes, &[], &|_| None, took, width, out)
}

/// The same with generated worlds. `row` writes a failure in one of them as a row for the table.
pub(crate) fn summary_with(
    scenarios: &[Outcome<'_>],
    surveys: &[Surveyed],
    row: &dyn Fn((&Entry, &Judged)) -> Option<String>,
    took: Duration,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let failed = surveys.iter().flat_map(|survey| &survey.failed);
    let outcomes: &[_] = &scenarios.iter().chain(failed).cloned().collect::<Vec<_>>();
    let causes = causes(outcomes);
    if let Some((nearest, others)) = causes.split_first() {
        nearest_cause(nearest, width, out)?;
        if let Difference::Property(judged) = nearest.difference
            && let Some(row) = row((nearest.outcome.entry, judged))
        {
            writeln!(out, "  As a row for the table:\n{row}\n")?;
        }
        other_causes(others, width, out)?;
    }
    for outcome in outcomes {
        if let Some(growing) = &outcome.judgement.exploration.growing {
            let said = format!("{} seems to have no end: {growing}", outcome.entry.name);
            paragraph(Tone::Open, &said, width, out)?;
            writeln!(out)?;
        }
    }
    if !scenarios.is_empty() {
        families(scenarios, width, out)?;
        verdict(scenarios, took, width, out)?;
    }
    generated::write(surveys, width, out)?;
    next(outcomes, causes.first(), width, out)
}

fn nearest_cause(cause: &Cause<'_>, width: usize, out: &mut dyn Write) -> io::Result<()> {
    let entry = cause.outcome.entry;
    paragraph(Tone::Bad, &format!("✗ {}", headline(cause.difference)), width, out)?;
    let mut lines = Vec::new();
    if let Difference::Property(judged) = cause.difference {
        lines.push(rule(&judged.statement));
    }
    lines.push(format!("Scenario: {} ({}): {}", entry.name, entry.family, entry.question));
    lines.push(format!("Configuration: {}", configuration(&entry.settings)));
    for line in lines {
        writeln!(out, "  {}", wrap(&line, width.saturating_sub(4)).join("\n    "))?;
    }
    writeln!(out)?;
    if let Some(found) = cause.difference.trace() {
        writeln!(out, "{}", trace::brief(found, width))?;
    }
    if cause.others > 0 {
        let (count, verb) = scenarios(cause.others, "differs", "differ");
        writeln!(out, "  {count} of {} {verb} in the same property.\n", entry.family)?;
    }
    Ok(())
}

fn headline(difference: Difference<'_>) -> String {
    match difference {
        Difference::Panic { message, .. } => format!("A handler panicked: {message}"),
        Difference::Property(judged) => {
            let claimed = judged.claimed.map_or_else(|| "nothing".to_owned(), words);
            format!("{}: {} (claimed: {claimed})", judged.statement.name, judged.finding)
        }
    }
}

fn other_causes(causes: &[Cause<'_>], width: usize, out: &mut dyn Write) -> io::Result<()> {
    if causes.is_empty() {
        return Ok(());
    }
    writeln!(out, "Further differences, shortest trace first:")?;
    for cause in causes.iter().take(OTHER_CAUSES) {
        let name = cause.outcome.entry.name;
        let others = match cause.others {
            0 => String::new(),
            others => format!(" and {} more", thousands(others)),
        };
        let line = format!("{}, in {name}{others}", headline(cause.difference));
        writeln!(out, "  {}", wrap(&line, width.saturating_sub(4)).join("\n    "))?;
    }
    if causes.len() > OTHER_CAUSES {
        writeln!(out, "  and {} other properties", causes.len() - OTHER_CAUSES)?;
    }
    writeln!(out)
}

/// A line for each family: scenarios, states and time.
fn families(outcomes: &[Outcome<'_>], width: usize, out: &mut dyn Write) -> io::Result<()> {
    let mut rows: Vec<_> = by_family(outcomes).map(|(name, family)| row(name, family)).collect();
    if rows.len() > 1 {
        rows.push(row("all", outcomes));
    }
    let heads = ["protocol", "scenarios", "as claimed", "states", "search time"].map(str::to_owned);
    let cells: Vec<_> = [&heads].into_iter().chain(&rows).map(|row| row.to_vec()).collect();
    let table = columns(&cells, |_, column| column > 0);
    if table.lines().any(|line| line.chars().count() >= width) {
        for [name, scenarios, fine, states, time] in rows {
            writeln!(out, "{}", styled(Tone::Loud, &name))?;
            writeln!(out, "  {fine} of {scenarios} scenarios as claimed")?;
            writeln!(out, "  {states} states, {time}")?;
        }
        return writeln!(out);
    }
    for (index, line) in table.lines().map(str::trim_start).enumerate() {
        let line = if index == 0 { &styled(Tone::Quiet, line) } else { line };
        writeln!(out, "{line}")?;
    }
    writeln!(out)
}

fn row(name: &str, outcomes: &[Outcome<'_>]) -> [String; 5] {
    let explorations = || outcomes.iter().map(|outcome| &outcome.judgement.exploration);
    [
        name.to_owned(),
        thousands(outcomes.len()),
        thousands(count(outcomes, Status::Fine)),
        thousands(explorations().map(|exploration| exploration.states).sum()),
        seconds(explorations().map(|exploration| exploration.time).sum()),
    ]
}

fn verdict(
    outcomes: &[Outcome<'_>],
    took: Duration,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let after = format!(" after {}", seconds(took));
    let differs = count(outcomes, Status::Differs) + count(outcomes, Status::Panicked);
    let truncated = count(outcomes, Status::Truncated);
    let (total, verb) = scenarios(outcomes.len(), "is", "are");
    let mut said = if status(outcomes) == Status::Fine {
        format!(
            "{total} {verb} as claimed{after}: every guarantee holds or breaks where it should, in every order of \
             messages and faults within the bounds."
        )
    } else {
        format!("{} of {total} as claimed{after}", thousands(count(outcomes, Status::Fine)))
    };
    if differs > 0 {
        said.push_str(&format!(", {} not", thousands(differs)));
    }
    if truncated > 0 {
        let why = outcomes.iter().find_map(|outcome| outcome.judgement.truncated());
        let why = why.map_or_else(String::new, |why| format!(" ({why})"));
        said.push_str(&format!(", {} not fully explored{why}", thousands(truncated)));
    }
    paragraph(Tone::of(status(outcomes)), &said, width, out)
}

/// Suggests further commands.
fn next(
    outcomes: &[Outcome<'_>],
    nearest: Option<&Cause<'_>>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (check, mut commands) = (program(), Vec::new());
    if let Some(cause) = nearest {
        let property = match cause.difference {
            Difference::Property(judged) => format!(" {}", judged.statement.name),
            Difference::Panic { .. } => String::new(),
        };
        let command = format!("{check} explain {}{property}", cause.outcome.entry.name);
        commands.push((command, "the same, drawn"));
        commands.push((format!("{check} run --all"), "every property of every scenario"));
    } else if let Some(outcome) = outcomes.iter().find(|outcome| is_open(outcome)) {
        let command = format!("{check} run {} --time 1h", outcome.entry.name);
        commands.push((command, "more time for one scenario"));
    } else {
        let broken = outcomes.iter().find(|outcome| {
            outcome.judgement.judged[known_for(outcome.entry)].finding.is_violation()
        });
        if let Some(outcome) = broken {
            let command = format!("{check} explain {}", outcome.entry.name);
            commands.push((command, "a counterexample, step by step"));
        }
        commands.push((format!("{check} list \"stale read\""), "scenarios about a subject"));
        commands.push((format!("{check} run --all"), "every property of every scenario"));
    }
    writeln!(out)?;
    let longest = commands.iter().map(|(command, _)| command.chars().count()).max();
    let longest = longest.unwrap_or_default();
    for (command, purpose) in commands {
        if width < NARROW || longest + purpose.chars().count() + 4 > width {
            writeln!(out, "  {command}")?;
            let lines = wrap(purpose, width.saturating_sub(6)).join("\n      ");
            writeln!(out, "      {}", styled(Tone::Quiet, &lines))?;
        } else {
            writeln!(out, "  {command:longest$}  {}", styled(Tone::Quiet, purpose))?;
        }
    }
    Ok(())
}

fn is_open(outcome: &Outcome<'_>) -> bool {
    let ending = outcome.judgement.truncated();
    ending.is_some_and(|cause| cause != Ending::Interrupted && cause != Ending::Failure)
}

fn paragraph(tone: Tone, words: &str, width: usize, out: &mut dyn Write) -> io::Result<()> {
    for line in wrap(words, width) {
        writeln!(out, "{}", styled(tone, &line))?;
    }
    Ok(())
}

fn scenarios(count: usize, one: &'static str, many: &'static str) -> (String, &'static str) {
    match count {
        1 => ("1 scenario".to_owned(), one),
        _ => (format!("{} scenarios", thousands(count)), many),
    }
}
