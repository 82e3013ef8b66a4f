//! Prints findings in several formats. No report decides anything.

pub(crate) mod single_replica;
mod columns;
mod coverage;
pub(crate) mod diagnosis;
mod diagram;
pub(crate) mod fallback;
mod fitted;
pub(crate) mod generated;
pub(crate) mod html;
mod itf;
pub(crate) mod json;
mod junit;
mod known_for;
mod length;
mod markdown;
mod prose;
pub(crate) mod random;
pub(crate) mod designs;
pub(crate) mod stages;
mod summary;
mod table;
pub(crate) mod theorems;
mod tone;
mod trace;
pub(crate) mod vectors;

#[cfg(all(test, feature = "home-region"))]
mod tests;

use std::io::{self, Write};
use std::time::Duration;

use clap::ValueEnum;
pub(crate) use holdfast_text::{wrap, wrap_whole};

pub use crate::progress::Progress;
pub(crate) use columns::columns;
pub use coverage::{Covered, coverage, covered};
pub(crate) use diagram::draw;
pub(crate) use fitted::Fitted;
pub use html::{page, site};
pub(crate) use itf::itf;
pub use known_for::known_for;
pub(crate) use known_for::to_show;
pub(crate) use length::Length;
pub(crate) use markdown::findings as markdown_findings;
pub use markdown::{states, verdict, verdicts};
pub(crate) use summary::Remarks;
pub(crate) use summary::in_full;
pub use summary::summary;
pub(crate) use tone::{Tone, styled};
pub use trace::{list, steps, steps_to};
pub(crate) use trace::{replicas, steps_to_harm};

pub use crate::markdown::cell;
pub(crate) use crate::markdown::table as markdown_table;
pub use crate::outcome::{Outcome, happened, marked, rule, status};
use crate::run::findings::Findings;
use crate::run::stages::generated::GeneratedResult;
use crate::verdict::Status;

/// The width of text without a terminal.
const USUAL_WIDTH: usize = 100;

/// The output format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// A summary for a terminal.
    #[default]
    Summary,
    /// A table of all properties of all scenarios.
    Table,
    /// JSON, for programs.
    Json,
    /// JUnit XML, for CI servers.
    Junit,
    /// Markdown, for documents.
    Markdown,
}

/// Writes `outcomes`, which are in the order of the catalogue.
///
/// # Errors
/// If `out` cannot be written.
pub fn write(outcomes: &[Outcome<'_>], format: Format, out: &mut dyn Write) -> io::Result<()> {
    let took = outcomes.iter().map(|outcome| outcome.judgement.exploration.time).sum();
    write_results(&Findings::of(outcomes), &Remarks::NONE, (format, took), out)
}

/// Writes all results of a run. `took` is its duration.
pub(crate) fn write_results(
    findings: &Findings<'_>,
    remarks: &Remarks<'_>,
    (format, took): (Format, Duration),
    out: &mut dyn Write,
) -> io::Result<()> {
    match format {
        Format::Summary => summary::write(findings, remarks, took, width(), out),
        Format::Table => table::write(findings, remarks.locator, out),
        Format::Json => json::write(findings, remarks.locator, out),
        Format::Junit => junit::write(findings, remarks.locator, out),
        Format::Markdown => markdown::write(findings, remarks.locator, out),
    }
}

/// The width of the terminal, if there is one.
#[must_use]
pub(crate) fn terminal_width() -> Option<usize> {
    terminal_size::terminal_size().map(|(width, _)| width.0.into())
}

/// The width for text: that of the terminal, or the default.
#[must_use]
pub(crate) fn width() -> usize {
    terminal_width().unwrap_or(USUAL_WIDTH)
}

/// The number of outcomes with this status.
fn count(outcomes: &[Outcome<'_>], wanted: Status) -> usize {
    outcomes.iter().filter(|outcome| outcome.judgement.status() == wanted).count()
}

/// The outcomes, grouped by the name of their protocol.
fn by_protocol<'a>(
    outcomes: &'a [Outcome<'a>],
) -> impl Iterator<Item = (&'a str, &'a [Outcome<'a>])> {
    let chunks = outcomes.chunk_by(|one, other| one.entry.protocol == other.entry.protocol);
    chunks.map(|chunk| (chunk[0].entry.protocol, chunk))
}

/// The outcomes, grouped by section, with its heading.
fn by_section<'a>(
    outcomes: &'a [Outcome<'a>],
) -> impl Iterator<Item = (String, &'a [Outcome<'a>])> {
    let heading = |of: &Outcome<'_>| format!("{}: {}", of.entry.protocol, of.entry.section);
    let section = |of: &Outcome<'a>| (of.entry.protocol, of.entry.section);
    let chunks = outcomes.chunk_by(move |one, other| section(one) == section(other));
    chunks.map(move |chunk| (heading(&chunk[0]), chunk))
}
