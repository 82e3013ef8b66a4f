//! Sums up each stage of a run in one line.

use std::io::{self, Write};

use super::prose::{paragraph, sum};
use super::theorems::not_tied;
use super::{Length, Results, Tone, generated, random, single_replica};
use crate::verdict::Status;

type Line = Option<(Status, String)>;

fn vectors(Results { vectors, .. }: &Results<'_>) -> Line {
    let status = vectors.iter().map(|it| it.status()).max()?;
    let changed: Vec<_> = vectors.iter().filter(|it| !it.is_empty()).map(|it| it.family).collect();
    let said = match changed[..] {
        [] => {
            format!("No recorded step changed in the {} test vectors.", sum(vectors, |it| it.cases))
        }
        _ => format!("Test vectors: the behaviour of {} changed.", changed.join(", ")),
    };
    Some((status, said))
}

fn single_replica(Results { isolated, .. }: &Results<'_>) -> Line {
    isolated.first()?;
    Some((single_replica::status_of(isolated), single_replica::line(isolated)))
}

fn random(Results { random, .. }: &Results<'_>) -> Line {
    let status = random.iter().map(|it| it.status()).max()?;
    Some((status, random::line(random)))
}

fn theorems(results: &Results<'_>) -> Line {
    let status = results.theorems.iter().map(|it| it.status()).max()?;
    let skipped = results.theorems.iter().filter(|it| it.proof.is_none()).count();
    if skipped == results.theorems.len() {
        return Some((status, "Theorems: not tried, because the run ended first.".to_owned()));
    }
    let skipped = match skipped {
        0 => String::new(),
        count => format!(" The run ended before {count} of them were tried."),
    };
    let proved = sum(&results.theorems, |it| (it.status() == Status::Fine).into());
    let doubt =
        if results.is_refinement_checked() { "" } else { ", but the code may not refine them" };
    let untied =
        not_tied(results.untied.iter().copied()).map(|it| format!(" {it}")).unwrap_or_default();
    Some((
        status,
        format!("Theorems: {proved} of {} proved{doubt}.{skipped}{untied}", results.theorems.len()),
    ))
}

fn generated(Results { surveys, .. }: &Results<'_>) -> Line {
    surveys.first()?;
    let (kept, all) = (sum(surveys, |it| it.kept), sum(surveys, |it| it.worlds));
    let left = sum(surveys, |it| it.coverage.idle.len() + it.coverage.too_large.len());
    let mut said = format!(
        "Generated scenarios: {kept} of {all} passed; {left} combinations are not covered."
    );
    if surveys.iter().any(|it| !it.dropped.is_empty()) {
        said += &format!(
            " {} further scenarios were dropped as too large.",
            sum(surveys, |it| it.dropped.len())
        );
    }
    Some((generated::status_of(surveys), said))
}

/// The lines of all stages that have run, except the hand-written scenarios. A shortened report
/// leaves out those that passed.
pub(super) fn write(
    results: &Results<'_>,
    (width, length): (usize, Length),
    out: &mut dyn Write,
) -> io::Result<()> {
    let lines = [
        vectors(results),
        single_replica(results),
        random(results),
        theorems(results),
        generated(results),
    ];
    lines
        .into_iter()
        .flatten()
        .filter(|(status, _)| length == Length::Whole || *status != Status::Fine)
        .try_for_each(|(status, said)| paragraph(Tone::of(status), &said, width, out))
}

/// Prints the results that are known before the scenarios start.
pub(crate) fn preliminary(
    results: &Results<'_>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    write(results, (width, Length::Whole), out)?;
    for gap in &results.gaps {
        paragraph(Tone::Bad, &gap.explained(&()), width, out)?;
    }
    let verdict = match results.gravities(&results.differences()).first() {
        Some(gravity) => gravity.heading(),
        None if results.status() == Status::Fine => "Nothing was found so far",
        None => "A search or a proof ended early",
    };
    paragraph(
        Tone::of(results.status()),
        &format!("Preliminary verdict: {verdict}. The scenarios follow."),
        width,
        out,
    )?;
    writeln!(out)
}
