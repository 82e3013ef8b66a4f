//! Reports the results of the generated scenarios. Those that pass are only counted, and those that
//! fail are reported individually.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::time::Duration;

use holdfast_cluster::Tier;
use holdfast_family::generated::Coverage;
use serde::Serialize;

use super::prose::{paragraph, sum};
use super::{Outcome, Tone, columns, styled};
use crate::partition::Partition;
use crate::units::{seconds, thousands};
use crate::verdict::Status;

/// The results of the generated scenarios of one family and tier.
#[derive(Debug)]
pub(crate) struct Surveyed {
    pub(crate) family: &'static str,
    pub(crate) tier: Tier,
    pub(crate) coverage: Coverage,
    pub(crate) worlds: usize,
    /// The number of scenarios that were explored completely and passed.
    pub(crate) kept: usize,
    pub(crate) states: usize,
    /// The time for planning and searching.
    pub(crate) time: Duration,
    /// For each property, the number of scenarios in which it has to hold.
    pub(crate) claims: BTreeMap<&'static str, usize>,
    /// The scenarios that did not pass.
    pub(crate) failed: Vec<Outcome<'static>>,
    /// The number of states beyond which a scenario is dropped.
    pub(crate) most_states: Option<usize>,
    /// The names of the dropped scenarios. They count nowhere else, except in `time`.
    pub(crate) dropped: Vec<&'static str>,
    /// The features that are covered less than when a change was last accepted.
    pub(crate) losses: Vec<Loss>,
}

/// A feature whose coverage has dropped, with its numbers of covered combinations before and now.
#[derive(Debug, Serialize)]
pub(crate) struct Loss {
    pub(crate) feature: String,
    pub(crate) before: usize,
    pub(crate) now: usize,
}

/// The number of losses of one family that a summary lists.
const MOST_LOSSES: usize = 6;

impl Surveyed {
    /// A survey before its first scenario.
    pub(crate) fn new(family: &'static str, tier: Tier, most_states: Option<usize>) -> Self {
        Self {
            family,
            tier,
            coverage: Coverage::default(),
            worlds: 0,
            kept: 0,
            states: 0,
            time: Duration::ZERO,
            claims: BTreeMap::new(),
            failed: Vec::new(),
            most_states,
            dropped: Vec::new(),
            losses: Vec::new(),
        }
    }

    pub(crate) fn status(&self) -> Status {
        let is_tested = self.coverage.never_acting.is_empty() && self.losses.is_empty();
        super::status(&self.failed).max(if is_tested { Status::Fine } else { Status::Differs })
    }

    /// Describes the lost coverage, if there is any.
    pub(crate) fn lost(&self) -> Option<String> {
        let told =
            |Loss { feature, before, now }: &Loss| format!("{feature} ({now}, from {before})");
        let mut listed: Vec<_> = self.losses.iter().take(MOST_LOSSES).map(told).collect();
        let others = self.losses.len() - listed.len();
        listed.extend((others > 0).then(|| format!("and {others} more")));
        let (family, combinations) = (self.family, self.combinations());
        (!listed.is_empty()).then(|| {
            format!(
                "The generated scenarios of {family} cover fewer {combinations} with {}.",
                listed.join(", ")
            )
        })
    }

    /// Names the features that never took effect, if there are any.
    pub(super) fn never_acting(&self) -> Option<String> {
        let features = Some(self.coverage.never_acting.join(", ")).filter(|it| !it.is_empty())?;
        Some(format!(
            "These features had no effect in any generated scenario of {}: {features}.",
            self.family
        ))
    }

    pub(crate) const fn combinations(&self) -> &'static str {
        match self.tier {
            Tier::Quick => "pairs",
            Tier::Thorough => "triples",
        }
    }
}

/// The worst status of all `surveys`.
pub(crate) fn status_of(surveys: &[Surveyed]) -> Status {
    surveys.iter().map(Surveyed::status).max().unwrap_or(Status::Fine)
}

/// Prints, for each tier, a line for each family and a verdict.
pub(crate) fn write(
    surveys: &[Surveyed],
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
            sum(|of| of.worlds),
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

fn row(of: &Surveyed) -> Vec<String> {
    let counts = [of.worlds, of.kept, of.coverage.covered, of.states].map(thousands);
    [&[of.family.to_owned()][..], &counts, &[seconds(of.time)]].concat()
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
