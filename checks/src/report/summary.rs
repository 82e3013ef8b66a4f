//! The summary of results: differences from claims, a line for each family, and further commands.

use std::io::{self, Write};
use std::time::Duration;

use super::alone::{self, Isolated};
use super::differences::{Difference, Gravity, differences};
use super::known_for::known_for;
use super::{
    Outcome, Surveyed, Tone, by_family, columns, count, generated, rule, status, styled, trace,
    wrap_whole as wrap,
};
use crate::catalog::{Entry, program};
use crate::describe::configuration;
use crate::explore::Cause as Ending;
use crate::partition::Partition;
use crate::units::{seconds, thousands};
use crate::verdict::{Judged, Status};

/// The number of differences of one gravity that are listed.
const MOST_LISTED: usize = 8;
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
    let remarks = Remarks {
        place: &|_| None,
        row: &|_| None,
        explosions: Vec::new(),
        partition: None,
        isolated: &[],
    };
    summary_with(outcomes, &[], &remarks, took, width, out)
}

/// What a summary says beyond the results.
pub(crate) struct Remarks<'a> {
    /// The file and line of a scenario's row.
    pub(crate) place: &'a dyn Fn(&Entry) -> Option<String>,
    /// A failure in a generated world as a row for the table.
    pub(crate) row: &'a dyn Fn((&Entry, &Judged)) -> Option<String>,
    /// A sentence for each scenario with many more states than before.
    pub(crate) explosions: Vec<String>,
    /// The part of the scenarios and worlds that was explored, unless all were.
    pub(crate) partition: Option<Partition>,
    /// The replicas that were explored alone.
    pub(crate) isolated: &'a [Isolated],
}

/// The same with generated worlds, and remarks.
pub(crate) fn summary_with(
    scenarios: &[Outcome<'_>],
    surveys: &[Surveyed],
    remarks: &Remarks<'_>,
    took: Duration,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let failed = remarks.isolated.iter().flat_map(|it| &it.failed);
    let failed = failed.chain(surveys.iter().flat_map(|survey| &survey.failed));
    let outcomes: &[_] = &scenarios.iter().chain(failed).cloned().collect::<Vec<_>>();
    let differences = differences(outcomes);
    // The gravest news comes first.
    let is_graver = differences.first().is_some_and(|first| first.gravity <= Gravity::Gone);
    generated::write_losses(if is_graver { &[] } else { surveys }, width, out)?;
    for (index, alike) in
        differences.chunk_by(|one, other| one.gravity == other.gravity).enumerate()
    {
        let gravity = alike[0].gravity;
        let tone = if gravity <= Gravity::Rule { Tone::Bad } else { Tone::Open };
        let heading = headline(outcomes).filter(|_| index == 0);
        paragraph(
            tone,
            &heading.unwrap_or_else(|| format!("{}, too:", gravity.heading())),
            width,
            out,
        )?;
        let is_traced = index == 0 && gravity <= Gravity::Rule;
        let mut groups = grouped(alike).into_iter();
        if is_traced && let Some((nearest, others)) = groups.next() {
            in_full(nearest, others, remarks, width, out)?;
        }
        listed(&groups.collect::<Vec<_>>(), remarks, width, out)?;
    }
    alone::write_whole_runs(remarks.isolated, width, out)?;
    generated::write_losses(if is_graver { surveys } else { &[] }, width, out)?;
    let endless = outcomes.iter().filter_map(|Outcome { entry, judgement }| {
        Some(format!(
            "{} seems to have no end: {}",
            entry.name,
            judgement.exploration.growing.as_ref()?
        ))
    });
    for said in remarks.explosions.iter().cloned().chain(endless) {
        paragraph(Tone::Open, &said, width, out)?;
        writeln!(out)?;
    }
    alone::write(remarks.isolated, width, out)?;
    if !scenarios.is_empty() {
        if !remarks.isolated.is_empty() {
            writeln!(out)?;
        }
        families(scenarios, width, out)?;
        verdict(scenarios, took, width, out)?;
    }
    generated::write(surveys, remarks.partition, width, out)?;
    if let Some(partition) = remarks.partition {
        let said = format!(
            "This is partition {partition}: it says nothing of the scenarios and worlds of the others."
        );
        writeln!(out)?;
        paragraph(Tone::Open, &said, width, out)?;
    }
    next(outcomes, differences.first(), width, out)
}

/// The first line of a summary, if a result differs from its claim: what the gravest difference means.
pub(crate) fn headline(outcomes: &[Outcome<'_>]) -> Option<String> {
    let gravity = differences(outcomes).first()?.gravity;
    let is_complete = outcomes.iter().all(|it| it.judgement.truncated().is_none());
    let so_far = if is_complete { "" } else { " in what was explored" };
    Some(match gravity {
        Gravity::Panic | Gravity::Promise | Gravity::Rule => format!("✗ {}.", gravity.heading()),
        Gravity::Gone => {
            format!("{}: a witness is gone, or a known counterexample.", gravity.heading())
        }
        Gravity::Length => format!("No promise changed{so_far}. {}.", gravity.heading()),
    })
}

/// For each broken property of a family the first difference, with the number of others. Claims that may be accepted stand
/// each for itself.
fn grouped<'a>(alike: &'a [Difference<'a>]) -> Vec<(&'a Difference<'a>, usize)> {
    let mut groups: Vec<(&Difference<'_>, usize)> = Vec::new();
    for it in alike {
        let shares = |first: &Difference<'_>| {
            it.gravity <= Gravity::Rule
                && (first.entry.family, first.name) == (it.entry.family, it.name)
        };
        match groups.iter_mut().find(|(first, _)| shares(first)) {
            Some((_, others)) => *others += 1,
            None => groups.push((it, 0)),
        }
    }
    groups
}

/// A difference with its trace. So many `others` are like it.
fn in_full(
    difference: &Difference<'_>,
    others: usize,
    remarks: &Remarks<'_>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let Difference { entry, judged, .. } = *difference;
    let lines = [
        Some(difference.headline()),
        judged.map(|judged| rule(&judged.statement)),
        Some(format!("Scenario: {} ({}): {}", entry.name, entry.family, entry.question)),
        (remarks.place)(entry).map(|place| format!("Row: {place}")),
        Some(format!("Configuration: {}", configuration(&entry.settings))),
    ];
    lines.iter().flatten().try_for_each(|line| indented(line, width, out))?;
    writeln!(out)?;
    if let Some(found) = difference.trace {
        writeln!(out, "{}", trace::brief(found, width))?;
    }
    writeln!(out, "  {} explore {}\n", program(), difference.address())?;
    if others > 0 {
        let (count, verb) = scenarios(others, "differs", "differ");
        writeln!(out, "  {count} of {} {verb} in the same property.\n", entry.family)?;
    }
    match judged.and_then(|judged| (remarks.row)((entry, judged))) {
        Some(row) => writeln!(out, "  As a row for the table:\n{row}\n"),
        None => Ok(()),
    }
}

fn listed(
    groups: &[(&Difference<'_>, usize)],
    remarks: &Remarks<'_>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    for (difference, others) in groups.iter().take(MOST_LISTED) {
        let Difference { entry, .. } = difference;
        let place = (remarks.place)(entry).map_or_else(String::new, |place| format!(" ({place})"));
        let others =
            if *others == 0 { String::new() } else { format!(" and {} more", thousands(*others)) };
        indented(
            &format!("{}, in {}{place}{others}", difference.headline(), entry.name),
            width,
            out,
        )?;
    }
    if groups.len() > MOST_LISTED {
        writeln!(out, "  and {} more", thousands(groups.len() - MOST_LISTED))?;
    }
    if groups.is_empty() { Ok(()) } else { writeln!(out) }
}

fn indented(line: &str, width: usize, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "  {}", wrap(line, width.saturating_sub(4)).join("\n    "))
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
    let merges = outcomes.iter().filter_map(|outcome| outcome.judgement.merges_tested()).max();
    if let Some(merges) = merges.filter(|_| status(outcomes) == Status::Fine) {
        said.pop();
        said += &format!(", if the digest is complete: up to {} merges tested.", thousands(merges));
    }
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
    gravest: Option<&Difference<'_>>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (check, mut commands) = (program(), Vec::new());
    if let Some(difference) = gravest {
        let (address, name) = (difference.address(), difference.entry.name);
        commands.push(match difference.gravity {
            Gravity::Panic | Gravity::Promise | Gravity::Rule => {
                (format!("{check} explain {address}"), "the same, drawn")
            }
            Gravity::Gone => (format!("{check} --accept {name}"), "if that is what you meant"),
            Gravity::Length => (format!("{check} --accept"), "writes the new lengths to the rows"),
        });
        commands.push((format!("{check} run --all"), "every property of every scenario"));
    } else if let Some(outcome) = outcomes.iter().find(|outcome| is_open(outcome)) {
        let command = format!("{check} run {} --time 1h", outcome.entry.name);
        commands.push((command, "more time for one scenario"));
    } else {
        let broken = outcomes.iter().find(|outcome| {
            outcome.judgement.judged[known_for(outcome.entry)].finding.is_violation()
        });
        if let Some(outcome) = broken {
            let name = outcome.entry.name;
            commands.push((format!("{check} explain {name}"), "a counterexample, step by step"));
            commands.push((format!("{check} explore {name}"), "the same in the browser"));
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
