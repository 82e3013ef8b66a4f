//! Implements `--accept`, which rewrites the expected verdicts in the scenarios' source code to
//! match the results that the run found.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_cluster::Verdict;

use super::Sources;
use super::row::{Claims, margin};
use crate::catalog::AnyScenario;
use crate::error::Failure;
use crate::files;
use crate::outcome::Outcome;
use crate::outcome::differences::{Difference, Gravity};
use crate::verdict::{Finding, Kind, Status};

/// New texts by file and range of bytes.
type Edits<'a> = BTreeMap<&'a Path, BTreeMap<(usize, usize), String>>;

/// Rewrites the lengths of counterexamples, and in the scenarios `named` all claims that differ.
/// The outcomes get the new claims. Returns what was written, and what could not be, as lines.
pub(crate) fn accept(
    sources: &Sources,
    outcomes: &mut [Outcome<'_>],
    named: &[String],
) -> Result<Vec<String>, Failure> {
    let wanted = outcomes.iter().enumerate().filter_map(|(at, outcome)| {
        Some((
            at,
            outcome.entry,
            accepted(outcome, named.iter().any(|it| it == outcome.entry.name))?,
        ))
    });
    let wanted: Vec<_> = wanted.collect();
    let (mut edits, mut told) = (Edits::new(), Vec::new());
    for (at, entry, verdicts) in &wanted {
        let alike = |constant: &str| {
            let shares = |other: &AnyScenario| {
                sources
                    .row(other)
                    .is_some_and(|(_, text, row)| row.claims.shared(text) == Some(constant))
            };
            let same = wanted.iter().filter(|(_, other, theirs)| {
                other.protocol == entry.protocol && theirs == verdicts
            });
            same.filter(|(_, other, _)| shares(other)).count()
        };
        match plan(sources, entry, verdicts, alike, &mut edits) {
            Ok(()) => {
                let judged = outcomes[*at].judgement.judged.iter_mut();
                judged.zip(verdicts).for_each(|(judged, verdict)| judged.claimed = Some(*verdict));
            }
            Err(why) => told.push(format!("Not accepted: {}: {why}", entry.name)),
        }
    }
    for (file, text) in sources.tables() {
        let Some(edits) = edits.get(file.as_path()) else { continue };
        let mut rewritten = text.clone();
        edits.iter().rev().for_each(|((start, end), new)| rewritten.replace_range(start..end, new));
        files::write(&sources.root.join(file), &rewritten)?;
        for ((start, end), new) in edits {
            told.push(format!(
                "Accepted in {}:{}",
                file.display(),
                text[..*start].matches('\n').count() + 1
            ));
            told.extend(only_in(&text[*start..*end], new, '-').chain(only_in(
                new,
                &text[*start..*end],
                '+',
            )));
        }
    }
    Ok(told)
}

/// The new claims of a scenario, or `None` if they do not change.
fn accepted(Outcome { entry, judgement }: &Outcome<'_>, is_named: bool) -> Option<Vec<Verdict>> {
    // After a panic the search is incomplete, so its results cannot be accepted.
    if judgement.status() != Status::Differs {
        return None;
    }
    let mut verdicts = claimed(entry);
    for difference in Difference::all(entry, judgement) {
        let found = match difference.judged?.finding {
            Finding::Decided(verdict) => verdict,
            Finding::ReachedIn(_) => Verdict::Reached,
            Finding::Undecided => continue,
        };
        // No row has a claim about obsolete messages.
        let claim = entry.property(difference.name).ok().and_then(|at| verdicts.get_mut(at));
        if let Some(claim) = claim.filter(|_| is_named || difference.gravity == Gravity::Length) {
            *claim = found;
        }
    }
    (verdicts != claimed(entry)).then_some(verdicts)
}

fn claimed(entry: &AnyScenario) -> Vec<Verdict> {
    let claims = entry.claims.iter().filter(|(statement, _)| statement.kind != Kind::Foundation);
    claims.map(|(_, verdict)| *verdict).collect()
}

/// Adds the edit that gives a row these `verdicts`. A shared list is edited if all its rows change
/// `alike`; otherwise the row gets a copy.
fn plan<'a>(
    sources: &'a Sources,
    entry: &AnyScenario,
    verdicts: &[Verdict],
    alike: impl Fn(&str) -> usize,
    edits: &mut Edits<'a>,
) -> Result<(), String> {
    let (file, text, row) = sources.row(entry).ok_or("no row of `scenarios!` has this name")?;
    let mut edit = |file, claims: &Claims, new| {
        edits.entry(file).or_default().insert((claims.range.start, claims.range.end), new);
        Ok(())
    };
    let rewritten = |claims: &Claims, text| {
        let new = claims.are(&claimed(entry)).then(|| claims.with(text, verdicts));
        new.ok_or("its row was edited since this program was built")
    };
    let Some(constant) = row.claims.shared(text) else {
        return edit(file, &row.claims, rewritten(&row.claims, text)?);
    };
    let package =
        sources.tables().iter().filter(|(other, _)| other.starts_with(sources.package(file)));
    let lists = package
        .clone()
        .filter_map(|(home, text)| Some((home, text, Claims::constant(text, constant)?)));
    let (home, its_text, list) = lists
        .max_by_key(|(home, ..)| *home == file)
        .ok_or(format!("{constant} is no list of `claims!`"))?;
    let new = rewritten(&list, its_text)?;
    let uses =
        |text: &str| [" ", ":"].map(|before| text.matches(&format!("{before}{constant};")).count());
    if package.flat_map(|(_, text)| uses(text)).sum::<usize>() == alike(constant) {
        edit(home, &list, new)
    } else if home == file {
        let [from, to] =
            [&list, &row.claims].map(|it| format!("\n{}", margin(text, it.range.start)));
        edit(file, &row.claims, new.replace(&from, &to))
    } else {
        Err(format!(
            "other rows share {constant} of {}; write in {}:{}: {new}",
            home.display(),
            file.display(),
            row.line
        ))
    }
}

/// The lines of `one` that `other` lacks, each prefixed with `sign`.
fn only_in<'a>(one: &'a str, other: &'a str, sign: char) -> impl Iterator<Item = String> + 'a {
    let lines =
        one.lines().map(str::trim).filter(|line| other.lines().all(|it| it.trim() != *line));
    lines.map(move |line| format!("  {sign} {line}"))
}
