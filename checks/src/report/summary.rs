//! Prints the summary of a run: the unexpected results, the table of designs, what was
//! checked, and suggestions for what to run next.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::io::{self, Write};
use std::time::Duration;

use holdfast_scenarios::generated::RANDOM_RUNS;
use holdfast_scenarios::invariants::served;

use super::diagnosis::Diagnosed;
use super::known_for::known_for;
use super::length::{Length, fit};
use super::prose::{indented, paragraph};
use super::{
    Findings, GeneratedResult, Outcome, Tone, count, designs, rule, single_replica, stages, status,
    styled, trace, wrap_whole as wrap,
};
use crate::catalog::{AnyScenario, program};
use crate::describe::configuration;
use crate::designs::{Answer, Designs};
use crate::explore::{Cause as Ending, Trace};
use crate::outcome::differences::{Difference, Gravity};
use crate::outcome::harm::Harm;
use crate::outcome::locate::Locate;
use crate::verdict::{Judged, Status};
use holdfast_text::{seconds, thousands};

/// The number of differences of one gravity that are listed.
const MOST_LISTED: usize = 8;
/// The terminal width below which explanations are printed under their commands.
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
    write(&Findings::of(outcomes), &Remarks::NONE, took, width, out)
}

/// What a report says beyond the results.
pub(crate) struct Remarks<'a> {
    pub(crate) locator: &'a dyn Locate,
    /// Converts a failure in a generated scenario into a row for `scenarios!`.
    pub(crate) row: &'a dyn Fn((&AnyScenario, &Judged)) -> Option<String>,
}

impl Remarks<'_> {
    pub(super) const NONE: Self = Self { locator: &(), row: &|_| None };
}

/// The summary of a whole run.
pub(super) fn write(
    findings: &Findings<'_>,
    remarks: &Remarks<'_>,
    took: Duration,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    // Only the most serious finding gets a row. That takes a search, so all lengths share it.
    let row = OnceCell::new();
    let row = |finding: (&AnyScenario, &Judged)| row.get_or_init(|| (remarks.row)(finding)).clone();
    let remarks = &Remarks { row: &row, ..*remarks };
    let report =
        |length, out: &mut dyn Write| write_at(findings, remarks, took, (width, length), out);
    // An author has to read all of a change that can be accepted.
    if findings.has_harm() { fit(&report, out) } else { report(Length::Whole, out) }
}

fn write_at(
    findings: &Findings<'_>,
    remarks: &Remarks<'_>,
    took: Duration,
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    let differences = findings.differences();
    write_findings(findings, &differences, remarks, (width, length), out)?;
    let endless = findings.outcomes().filter_map(|Outcome { entry, judgement }| {
        let growing = judgement.exploration.growing.as_ref()?;
        Some(format!("{} seems to have no end: {growing}", entry.name))
    });
    for said in findings.explosions.iter().cloned().chain(endless) {
        paragraph(Tone::Open, &said, width, out)?;
        writeln!(out)?;
    }
    findings.fallbacks.iter().try_for_each(|it| it.write(remarks.locator, width, out))?;
    if findings.changed_behaviour().is_empty() {
        findings.vectors.iter().try_for_each(|diff| diff.write(width, out))?;
    }
    let passed = if findings.status() == Status::Fine { "The check has passed. " } else { "" };
    if let Some(table) = findings.designs() {
        let said = format!("{passed}This is what each design guarantees:");
        paragraph(Tone::of(findings.status()), &said, width, out)?;
        designs::write(&table, width, out)?;
        designs::LEGEND.iter().try_for_each(|it| paragraph(Tone::Quiet, it, width, out))?;
    } else if !passed.is_empty() {
        paragraph(Tone::Good, passed.trim_end(), width, out)?;
    }
    totals(findings, took, (width, length), out)?;
    unfinished(findings, width, out)?;
    let has = |protocol| findings.random.iter().any(|it| it.protocol == protocol);
    if has("single-leader") && !has("multi-leader-certification") && !findings.has_harm() {
        let said = "Certification runs on this protocol's log, and was not checked. After a change, check it too.";
        paragraph(Tone::Open, said, width, out)?;
    }
    if let Some(partition) = findings.partition {
        let said = format!(
            "This is partition {partition}. It says nothing about the scenarios and theorems in the other partitions."
        );
        writeln!(out)?;
        paragraph(Tone::Open, &said, width, out)?;
    }
    match length {
        Length::Whole => next(findings, differences.first(), width, out),
        Length::Short => Ok(()),
    }
}

/// Prints how much was checked. Below the table of the built-in designs, one line is enough.
fn totals(
    findings: &Findings<'_>,
    took: Duration,
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    if findings.own_designs.is_none() && findings.designs().is_some() {
        stages::write(findings, (width, Length::Short), out)?;
        return paragraph(Tone::Good, &stages::passed(findings, took), width, out);
    }
    stages::write(findings, (width, length), out)?;
    if findings.scenarios.is_empty() { Ok(()) } else { verdict(findings, took, width, out) }
}

/// Prints the headline, and then every unexpected result in order of severity.
fn write_findings(
    findings: &Findings<'_>,
    differences: &[Difference<'_>],
    remarks: &Remarks<'_>,
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut gravities = findings.gravities(differences);
    let omitted: Vec<_> =
        gravities.extract_if(.., |it| length != Length::Whole && !it.is_harm()).collect();
    if let Some(headline) = findings.headline() {
        let is_bad = gravities.first().is_some_and(|it| it.is_violation());
        paragraph(if is_bad { Tone::Bad } else { Tone::Open }, &headline, width, out)?;
        if gravities.is_empty() {
            writeln!(out)?;
        }
    }
    for (index, &gravity) in gravities.iter().enumerate() {
        if index > 0 {
            let tone = if gravity.is_violation() { Tone::Bad } else { Tone::Open };
            paragraph(tone, &format!("{}, too:", gravity.heading()), width, out)?;
        }
        if gravity == Gravity::Proof {
            findings.refuted().try_for_each(|it| it.write(remarks.locator, width, out))?;
        }
        let mut diffs = findings.vectors.iter().filter(|it| it.gravity() == Some(gravity));
        diffs.try_for_each(|diff| diff.write(width, out))?;
        let mut groups = grouped(differences.iter().filter(|it| it.gravity == gravity));
        if index == 0 && gravity.is_violation() && !groups.is_empty() {
            let (nearest, others) = groups.remove(0);
            in_full(nearest, others, remarks, width, out)?;
        }
        listed(&groups, remarks.locator, (width, length), out)?;
        let sentences = remaining(findings, gravity, remarks.locator);
        sentences.iter().try_for_each(|line| indented(line, width, out))?;
        if !sentences.is_empty() {
            writeln!(out)?;
        }
    }
    let mut undecided = findings
        .theorems
        .iter()
        .filter(|it| it.proof.is_some() && it.status() == Status::Truncated);
    undecided.try_for_each(|it| it.write(remarks.locator, width, out))?;
    single_replica::write_whole_runs(&findings.single_replica, (width, length), out)?;
    if length == Length::Whole {
        return Ok(());
    }
    // The edited rule is often not the handler in which a guarantee breaks.
    let changed = findings.vectors.iter().flat_map(|it| it.sentences()).next();
    changed.iter().try_for_each(|it| indented(&format!("Behaviour diff: {it}"), width, out))?;
    let omitted: String = omitted.iter().map(|it| format!("{}, too. ", it.heading())).collect();
    paragraph(
        Tone::Open,
        &format!("{omitted}This report is shortened, and --all prints every finding."),
        width,
        out,
    )
}

/// What is said under the heading of `gravity` besides differences of scenarios: other results, and
/// what to do.
fn remaining(findings: &Findings<'_>, gravity: Gravity, locator: &dyn Locate) -> Vec<String> {
    let mut sentences = Vec::new();
    match gravity {
        Gravity::Panic | Gravity::Guarantee => {
            let first = findings.backlogs.iter().find(|it| it.gravity() == Some(gravity));
            sentences.extend(first.into_iter().flat_map(|it| it.sentences()));
        }
        Gravity::Proof => {
            let is_harmless = findings.is_harmless_so_far();
            sentences.extend(is_harmless.then(|| stages::MAPPING_IS_TRUSTED.to_owned()));
        }
        Gravity::Length => {}
        Gravity::Disagreement => sentences.extend(findings.disagreements()),
        Gravity::Behaviour => {
            sentences.extend(findings.generated.iter().filter_map(GeneratedResult::lost));
            if !sentences.is_empty() && !findings.has_violation() {
                sentences.push(format!("If that is intended: {} --accept", program()));
            }
            if !findings.changed_behaviour().is_empty()
                && findings.why_behaviour_is_unacceptable().is_none()
            {
                sentences.push(format!(
                    "If the behaviour diff is what you intended: {} --accept",
                    program()
                ));
            }
        }
        Gravity::Check => {
            if findings.differences().iter().any(|it| it.gravity == gravity) {
                sentences.push(
                    "These checks state what the rules of the protocol are meant to achieve, so a failure may well be a bug. First compare the effects \
                     of each step with what you intended. If your change reaches the same goal in another way, edit the check and run again."
                        .to_owned(),
                );
            }
            let open =
                findings.relaxed.iter().filter(|it| it.judgement.truncated().is_some()).count();
            sentences.extend((open > 0).then(|| {
                format!(
                    "Until `is_obsolete` is right, the search drops messages that matter. {open} scenarios were too large \
                     to explore again with all messages, so they may hide a violation."
                )
            }));
        }
        Gravity::Unexercised => {
            sentences = findings.unexercised(locator);
            let others = sentences.split_off(sentences.len().min(MOST_LISTED)).len();
            sentences.extend(
                (others > 0).then(|| format!("{others} more are listed by --format json.")),
            );
            sentences.extend(findings.gaps.first().map(|gap| {
                format!(
                    "If a stage cannot deliver something, list it with the reason in `never_delivered` of the protocol's \
                     definition (`NEVER_DELIVERED` in your own package), \
                     for example as \"{gap}\"."
                )
            }));
        }
        Gravity::Gone => {
            sentences.extend(findings.vanished.iter().map(ToString::to_string));
        }
    }
    sentences
}

/// For each broken property of a protocol the first difference, with the number of others. Each
/// postcondition counts as a property, and each claim that may be accepted stands for itself.
fn grouped<'a>(
    alike: impl Iterator<Item = &'a Difference<'a>>,
) -> Vec<(&'a Difference<'a>, usize)> {
    let key = |it: &Difference<'a>| {
        let is_of_steps = it.gravity == Gravity::Check && it.name == "steps-are-right";
        let violation = it.trace.and_then(|trace| trace.violation.as_ref());
        (it.entry.protocol, it.name, violation.filter(|_| is_of_steps))
    };
    let mut groups: Vec<(&Difference<'_>, usize)> = Vec::new();
    for it in alike {
        match groups
            .iter_mut()
            .find(|(first, _)| it.gravity.is_violation() && key(first) == key(it))
        {
            Some((_, others)) => *others += 1,
            None => groups.push((it, 0)),
        }
    }
    groups
}

/// Prints a difference with its trace and diagnosis. `others` is the number of similar differences.
pub(crate) fn in_full(
    difference: &Difference<'_>,
    others: usize,
    remarks: &Remarks<'_>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let Difference { entry, judged, .. } = *difference;
    let diagnosed = Diagnosed::of(difference, remarks.locator);
    let lines = [
        Some(diagnosed.headline()),
        judged.map(|judged| rule(&judged.statement)),
        judged.and_then(|judged| served(judged.statement.name)),
        Some(format!("Scenario: {} ({}): {}", entry.name, entry.protocol, entry.question)),
        remarks.locator.row(entry).map(|location| format!("Row: {location}")),
        Some(format!("Configuration: {}", configuration(entry.settings()))),
    ];
    lines.iter().flatten().try_for_each(|line| indented(line, width, out))?;
    writeln!(out)?;
    let trace = difference.trace.map(|found| match diagnosed.is_of_a_probe() {
        // The violation is not in the last state of the trace, so a sentence about that state would
        // mislead.
        true => trace::brief(&Trace { violation: None, ..found.clone() }, width),
        false => {
            let harm = judged.and_then(|it| Harm::after(entry, it));
            let rest = harm.map(|it| trace::briefly_to_harm(found, &it, width));
            trace::brief(found, width) + &rest.unwrap_or_default()
        }
    });
    for part in trace.into_iter().chain([diagnosed.in_full(width)]).filter(|it| !it.is_empty()) {
        writeln!(out, "{part}")?;
    }
    writeln!(out, "  {} explore {}", program(), difference.address())?;
    if entry.section == RANDOM_RUNS && judged.is_some() {
        writeln!(
            out,
            "  To save it as a scenario: {} simulate --save NAME {}",
            program(),
            entry.name
        )?;
    }
    writeln!(out)?;
    if others > 0 {
        let (count, verb) = scenarios(others, "differs", "differ");
        writeln!(out, "  {count} of {} {verb} in the same property.\n", entry.protocol)?;
    }
    let judged = judged.filter(|_| difference.gravity == Gravity::Guarantee);
    match judged.and_then(|judged| (remarks.row)((entry, judged))) {
        Some(row) => writeln!(out, "  As a row for the table of scenarios:\n{row}\n"),
        None => Ok(()),
    }
}

fn listed(
    groups: &[(&Difference<'_>, usize)],
    locator: &dyn Locate,
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    if length != Length::Whole && groups.len() > 1 {
        let names = BTreeSet::from_iter(groups.iter().map(|(it, _)| it.name));
        indented(
            &format!("These properties fail: {}.", Vec::from_iter(names).join(", ")),
            width,
            out,
        )?;
        return writeln!(out);
    }
    for (difference, others) in groups.iter().take(MOST_LISTED) {
        let (entry, diagnosed) = (difference.entry, Diagnosed::of(difference, locator));
        let location =
            locator.row(entry).map_or_else(String::new, |location| format!(" ({location})"));
        let others =
            if *others == 0 { String::new() } else { format!(" and {} more", thousands(*others)) };
        indented(
            &format!("{}, in {}{location}{others}", diagnosed.headline(), entry.name),
            width,
            out,
        )?;
        if let Some(locations) = diagnosed.in_short().filter(|_| length == Length::Whole) {
            writeln!(out, "      {}", wrap(&locations, width.saturating_sub(6)).join("\n      "))?;
        }
    }
    if groups.len() > MOST_LISTED {
        writeln!(out, "  and {} more", thousands(groups.len() - MOST_LISTED))?;
    }
    if groups.is_empty() { Ok(()) } else { writeln!(out) }
}

/// Names the cells that are not decided, and the searches that ran out of time or memory.
fn unfinished(findings: &Findings<'_>, width: usize, out: &mut dyn Write) -> io::Result<()> {
    for said in findings.own_designs.iter().flat_map(Designs::open_cells) {
        paragraph(Tone::Open, &said, width, out)?;
    }
    let mut names: Vec<_> =
        findings.outcomes().filter(|it| is_open(it)).map(|it| it.entry.name.to_owned()).collect();
    let others = names.split_off(names.len().min(MOST_LISTED)).len();
    names.extend((others > 0).then(|| format!("and {} more", thousands(others))));
    if names.is_empty() {
        return Ok(());
    }
    paragraph(Tone::Open, &format!("These searches ended early: {}.", names.join(", ")), width, out)
}

fn verdict(
    findings: &Findings<'_>,
    took: Duration,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    // If another stage has failed, the scenarios alone must not sound like a verdict on the
    // protocol.
    let (outcomes, is_fine) = (&*findings.scenarios, findings.status() == Status::Fine);
    let after = format!(" after {}", seconds(took));
    let differs = count(outcomes, Status::Differs) + count(outcomes, Status::Panicked);
    let truncated = count(outcomes, Status::Truncated);
    let (total, verb) = scenarios(outcomes.len(), "is", "are");
    let mut said = if is_fine {
        format!("{total} {verb} as claimed{after}, in every order of events within their bounds.")
    } else {
        format!("{} of {total} as claimed{after}", thousands(count(outcomes, Status::Fine)))
    };
    let merges = outcomes.iter().filter_map(|outcome| outcome.judgement.merges_tested()).max();
    if let Some(merges) = merges.filter(|_| is_fine) {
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
    findings: &Findings<'_>,
    gravest: Option<&Difference<'_>>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (check, mut commands) = (program(), Vec::new());
    if let Some(difference) = gravest {
        let (address, name) = (difference.address(), difference.entry.name);
        commands.push(match difference.gravity {
            Gravity::Panic
            | Gravity::Guarantee
            | Gravity::Proof
            | Gravity::Disagreement
            | Gravity::Check
            | Gravity::Behaviour
            | Gravity::Unexercised => {
                (format!("{check} explain {address}"), "show this trace as a diagram")
            }
            Gravity::Gone if findings.why_nothing_is_acceptable(&[name.to_owned()]).is_some() => {
                (format!("{check} run {name}"), "explore it again after you have edited it")
            }
            Gravity::Gone => {
                (format!("{check} --accept {name}"), "accept the change if you intended it")
            }
            Gravity::Length => {
                (format!("{check} --accept"), "record the new lengths in the scenarios")
            }
        });
        commands.push((format!("{check} run --all"), "show every property of every scenario"));
    } else if let Some(outcome) = findings.outcomes().find(|outcome| is_open(outcome)) {
        let command = format!("{check} run {} --time 1h", outcome.entry.name);
        commands.push((command, "give one undecided scenario more time"));
    } else if findings.status() != Status::Fine {
        return Ok(());
    } else if let Some(table) = findings.designs() {
        let program = if check == "check" { "cargo run --bin check --" } else { check };
        let mut failing =
            table.0.iter().filter(|it| matches!(it.cells[0].answer, Answer::Fails(_)));
        let example = failing.next().unwrap_or(&table.0[0]).design.name;
        let said =
            format!("To see why a cell says so: {program} explore (or explain design-{example})");
        return paragraph(Tone::Loud, &said, width, out);
    } else {
        let broken = findings.scenarios.iter().find(|outcome| {
            outcome.judgement.judged[known_for(outcome.entry)].finding.is_violation()
        });
        if let Some(outcome) = broken {
            let name = outcome.entry.name;
            commands
                .push((format!("{check} explain {name}"), "print a counterexample step by step"));
            commands
                .push((format!("{check} explore {name}"), "open that counterexample in a browser"));
        }
        commands
            .push((format!("{check} list \"stale read\""), "find the scenarios about a subject"));
        commands.push((format!("{check} run --all"), "show every property of every scenario"));
    }
    writeln!(out)?;
    suggest(commands, width, out)
}

fn suggest(commands: Vec<(String, &str)>, width: usize, out: &mut dyn Write) -> io::Result<()> {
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

fn scenarios(count: usize, one: &'static str, many: &'static str) -> (String, &'static str) {
    match count {
        1 => ("1 scenario".to_owned(), one),
        _ => (format!("{} scenarios", thousands(count)), many),
    }
}
