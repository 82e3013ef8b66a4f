//! Prints the results as one table for each section of scenarios, with the shortest trace for each
//! unexpected result.

use std::io::{self, Write};

use console::measure_text_width;
use holdfast_cluster::Verdict;

use super::diagnosis::Diagnosed;
use super::tone::{Tone, styled};
use super::{
    Findings, Outcome, by_protocol, by_section, columns, count, generated, rule, single_replica,
    status, terminal_width, theorems, trace, width, wrap_whole,
};
use crate::explore::{End, Exploration, Kept};
use crate::outcome::differences::Difference;
use crate::outcome::locate::Locate;
use crate::run::Stage;
use crate::verdict::{Finding, Judged, Judgement, Status, qualified, words};
use holdfast_text::{seconds, thousands};

pub(super) fn write(
    findings: &Findings<'_>,
    locator: &dyn Locate,
    out: &mut dyn Write,
) -> io::Result<()> {
    let outcomes: &[_] = &findings.outcomes().cloned().collect::<Vec<_>>();
    for (heading, chunk) in by_section(outcomes) {
        writeln!(out, "{}", styled(Tone::Loud, &heading))?;
        let table = section(chunk);
        let widest = table.lines().map(measure_text_width).max().unwrap_or_default();
        match terminal_width().filter(|width| *width < widest) {
            Some(width) => stacked(chunk, width, out)?,
            None => writeln!(out, "{table}\n")?,
        }
    }
    for outcome in outcomes {
        unexpected(outcome, locator, out)?;
    }
    let width = width();
    findings.fallbacks.iter().try_for_each(|it| it.write(locator, width, out))?;
    protocols(&findings.scenarios, width, out)?;
    summary(outcomes, out)?;
    single_replica::write_whole_runs(&findings.single_replica, (width, super::Length::Whole), out)?;
    single_replica::write(&findings.single_replica, width, out)?;
    super::random::write(&findings.random, width, out)?;
    generated::write(&findings.generated, findings.partition, width, out)?;
    theorems::write(&findings.theorems, findings.is_refinement_checked(), width, out)?;
    let has_no_table = |stage| {
        use Stage::{Backlogs, LongerWorkloads, Stateright, Vectors, Workloads};
        matches!(stage, Vectors | Backlogs | Workloads | LongerWorkloads | Stateright)
    };
    for said in super::stages::lines(findings)
        .filter_map(|it| has_no_table(it.stage).then_some(it.text))
        .chain(findings.untied())
        .chain(findings.other_findings(locator))
        .chain(findings.headline())
    {
        writeln!(out, "\n{}", wrap_whole(&said, width).join("\n"))?;
    }
    Ok(())
}

/// A line for each protocol, if there are several.
fn protocols(outcomes: &[Outcome<'_>], width: usize, out: &mut dyn Write) -> io::Result<()> {
    if by_protocol(outcomes).count() < 2 {
        return Ok(());
    }
    let rows = by_protocol(outcomes).chain([("all", outcomes)]).map(|(name, outcomes)| {
        let explorations = || outcomes.iter().map(|outcome| &outcome.judgement.exploration);
        vec![
            name.to_owned(),
            thousands(outcomes.len()),
            thousands(count(outcomes, Status::Fine)),
            thousands(explorations().map(|it| it.states).sum()),
            seconds(explorations().map(|it| it.time).sum()),
        ]
    });
    generated::table(
        &["protocol", "scenarios", "as claimed", "states", "search time"],
        rows,
        width,
        out,
    )
}

/// A section for a terminal that is too narrow for a table. Names are never cut.
fn stacked(outcomes: &[Outcome<'_>], width: usize, out: &mut dyn Write) -> io::Result<()> {
    for Outcome { entry, judgement } in outcomes {
        let exploration = &judgement.exploration;
        writeln!(out, "{}", styled(Tone::Loud, entry.name))?;
        writeln!(out, "  {} states, {}", states(exploration), seconds(exploration.time))?;
        let ended = ending(judgement);
        if !ended.is_empty() {
            writeln!(out, "  {ended}")?;
        }
        for judged in judgement.told() {
            let (name, found) = (judged.statement.name, found(judged, exploration));
            let expected = match judged.claimed {
                Some(claimed) if !judged.is_fine() => format!("; expected: {}", words(claimed)),
                Some(_) | None => String::new(),
            };
            let fits = name.len() + judged.finding.to_string().len() + expected.len() + 4 <= width;
            let gap = if fits { ": " } else { "\n    " };
            writeln!(out, "  {name}{gap}{found}{expected}")?;
        }
    }
    writeln!(out)
}

fn section(outcomes: &[Outcome<'_>]) -> String {
    let heads = [
        "scenario and property",
        "expected",
        "found",
        "states",
        "depth",
        "bytes per state",
        "time",
    ];
    let mut rows = vec![heads.map(|head| styled(Tone::Quiet, head)).to_vec()];
    for Outcome { entry, judgement } in outcomes {
        let exploration = &judgement.exploration;
        rows.push(vec![
            entry.name.to_owned(),
            String::new(),
            ending(judgement),
            states(exploration),
            exploration.depth.map_or_else(|| "-".to_owned(), thousands),
            bytes(exploration),
            seconds(exploration.time),
        ]);
        for judged in judgement.told() {
            let expected = judged.claimed.map(words).unwrap_or_default();
            rows.push(vec![
                format!("  {}", judged.statement.name),
                expected,
                found(judged, exploration),
            ]);
        }
    }
    columns(&rows, |row, column| row > 0 && column >= 3)
}

/// The number of states, and of those that symmetry reduction has left.
fn states(exploration: &Exploration) -> String {
    let states = thousands(exploration.states) + if exploration.is_merged { " merged" } else { "" };
    match exploration.orbits {
        Some(orbits) => format!("{states} in {} orbits", thousands(orbits)),
        None => states,
    }
}

/// The number of bytes for a state, and its storage if that is not the default.
fn bytes(exploration: &Exploration) -> String {
    let Some(bytes) = exploration.bytes_a_state() else { return "-".to_owned() };
    let Kept { compressed, on_disk } = exploration.kept;
    let how = if compressed { " compressed" } else { "" };
    let on_disk = on_disk as f64 / exploration.states as f64;
    let rest = if on_disk > 0.0 { format!(" + {on_disk:.1} on disk") } else { String::new() };
    format!("{bytes:.1}{how}{rest}")
}

/// Why a search ended early, if it did.
fn ending(judgement: &Judgement) -> String {
    match &judgement.exploration.end {
        End::Exhausted | End::Satisfied => String::new(),
        End::Truncated(cause) => styled(Tone::Open, &format!("truncated: {cause}")),
        End::Panicked { .. } => styled(Tone::Bad, "panicked"),
    }
}

fn found(judged: &Judged, exploration: &Exploration) -> String {
    let tone = match judged.finding {
        Finding::Undecided => Tone::Open,
        Finding::Decided(_) | Finding::ReachedIn(_) if judged.is_fine() => Tone::Good,
        Finding::Decided(_) | Finding::ReachedIn(_) => Tone::Bad,
    };
    styled(tone, &qualified(judged.finding, exploration))
}

fn unexpected(outcome: &Outcome<'_>, locator: &dyn Locate, out: &mut dyn Write) -> io::Result<()> {
    let Outcome { entry, judgement } = outcome;
    if let Some(growing) = &judgement.exploration.growing {
        let said = format!("{} seems to have no end: {growing}\n", entry.name);
        writeln!(out, "{}", styled(Tone::Open, &said))?;
    }
    for difference in Difference::all(entry, judgement) {
        let heading = match difference.judged {
            None => format!("{} panicked: {}", entry.name, difference.name),
            Some(Judged { claimed, finding, .. }) => {
                let expected = claimed.map(expectation).unwrap_or_default();
                format!(
                    "{}: {} was expected to be {expected}, and is {finding}",
                    entry.name, difference.name
                )
            }
        };
        writeln!(out, "{}", styled(Tone::Bad, &heading))?;
        if let Some(judged) = difference.judged {
            writeln!(out, "  {}", rule(&judged.statement))?;
        }
        let steps = difference.trace.map(trace::steps).unwrap_or_default();
        writeln!(out, "{steps}{}", Diagnosed::of(&difference, locator).in_full(width()))?;
    }
    Ok(())
}

/// The verdict after the words "expected to be".
fn expectation(verdict: Verdict) -> String {
    if verdict == Verdict::Holds { "true always".to_owned() } else { words(verdict) }
}

fn summary(outcomes: &[Outcome<'_>], out: &mut dyn Write) -> io::Result<()> {
    let count = |wanted| count(outcomes, wanted);
    let total = outcomes.len();
    let noun = if total == 1 { "scenario" } else { "scenarios" };
    let mut parts = vec![format!("{} of {total} {noun} as expected", count(Status::Fine))];
    for (status, what) in [
        (Status::Differs, "not as expected"),
        (Status::Panicked, "panicked"),
        (Status::Truncated, "truncated"),
    ] {
        if count(status) > 0 {
            parts.push(format!("{} {what}", count(status)));
        }
    }
    writeln!(out, "{}", styled(Tone::of(status(outcomes)), &parts.join(", ")))
}
