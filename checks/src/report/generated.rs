//! Reports the results of the generated scenarios. Those that pass are only counted, and those that
//! fail are reported individually.

use std::io::{self, Write};

use super::prose::{paragraph, sum};
use super::{GeneratedResult, Tone, columns, styled};
use crate::partition::Partition;
use crate::verdict::Status;
use holdfast_text::{seconds, thousands};

/// The worst status of all `surveys`.
pub(crate) fn status_of(surveys: &[GeneratedResult]) -> Status {
    surveys.iter().map(GeneratedResult::status).max().unwrap_or(Status::Fine)
}

/// Prints, for each tier, a line for each protocol and a verdict.
pub(crate) fn write(
    surveys: &[GeneratedResult],
    partition: Option<Partition>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    for tier in surveys.chunk_by(|one, other| one.tier == other.tier) {
        writeln!(out)?;
        let heads = ["protocol", "generated", "passed", tier[0].combinations(), "states", "time"];
        table(&heads, tier.iter().map(row), width, out)?;
        let sum = |of| sum(tier, of);
        let said = format!(
            "Generated scenarios: {} of {} passed. They check the guarantees of the settings that nodes use, within their bounds. \
             {} {} {} of features (settings, faults, requests and operations). Not covered are {} combinations whose features never \
             took effect together, and {} that have too many states.",
            sum(|of| of.kept),
            sum(|of| of.scenarios),
            if partition.is_some() { "All partitions together cover up to" } else { "They cover" },
            sum(|of| of.coverage.covered),
            tier[0].combinations(),
            sum(|of| of.coverage.idle.len()),
            sum(|of| of.coverage.too_large.len()),
        );
        paragraph(Tone::of(status_of(tier)), &said, width, out)?;
        if let Some(most) =
            tier[0].most_states.filter(|_| tier.iter().any(|it| !it.dropped.is_empty()))
        {
            let said = format!(
                "{} further scenarios were dropped, because each has over {} states. They verify nothing, and their {} count as too large. \
                 --format json lists their names.",
                sum(|of| of.dropped.len()),
                thousands(most),
                tier[0].combinations(),
            );
            paragraph(Tone::Open, &said, width, out)?;
        }
    }
    Ok(())
}

fn row(of: &GeneratedResult) -> Vec<String> {
    let counts = [of.scenarios, of.kept, of.coverage.covered, of.states].map(thousands);
    [&[of.protocol.to_owned()][..], &counts, &[seconds(of.time)]].concat()
}

/// Prints a table with a name and numbers in each row. A table that is too wide is omitted, since
/// the verdict has the totals.
pub(super) fn table(
    heads: &[&str],
    rows: impl Iterator<Item = Vec<String>>,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let heads = heads.iter().map(|head| (*head).to_owned()).collect();
    let cells: Vec<_> = [heads].into_iter().chain(rows).collect();
    let table = columns(&cells, |_, column| column > 0);
    if table.lines().any(|line| line.chars().count() >= width) {
        return Ok(());
    }
    for (index, line) in table.lines().map(str::trim_start).enumerate() {
        let line = if index == 0 { &styled(Tone::Quiet, line) } else { line };
        writeln!(out, "{line}")?;
    }
    writeln!(out)
}
