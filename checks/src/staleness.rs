//! Computes how often reads are stale when read and write quorums do not overlap, and compares that
//! with measurements.
//!
//! `cargo bench -p holdfast-node --bench nodes -- staleness --write` measures real nodes, and
//! writes the counts to a file. The expected rates of stale reads are not stored in that file, but
//! computed each time.

use std::iter::once;
use std::path::Path;

use holdfast_models::leaderless::staleness::{
    missed_by_quorums_at_random, missed_where_all_are_asked,
};
use serde::Deserialize;

use crate::error::Failure;
use crate::files;
use crate::report::markdown_table;
use holdfast_text::thousands;

const FILE: &str = "checks/recorded/staleness.json";

/// The measured counts.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Staleness {
    /// The number of reads for each count.
    pub reads: u32,
    /// Times between an acknowledgement and the read, in mean delays of a message.
    pub since: Vec<f64>,
    /// The counts for each setting.
    pub counted: Vec<Counted>,
}

/// The counts for one setting.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Counted {
    /// The number of replicas of a key: n.
    pub copies: u8,
    /// The write quorum: w.
    pub write: u8,
    /// The read quorum: r.
    pub read: u8,
    /// The number of reads that missed the last update, the last two and so on, if each request
    /// reaches exactly as many replicas as it needs.
    pub missed: Vec<u32>,
    /// For each time in `since`, the number of reads that missed the update, if all replicas are
    /// asked.
    pub stale: Vec<u32>,
}

impl Staleness {
    /// Reads the file. Without it there are no counts.
    ///
    /// # Errors
    /// If the file cannot be read or parsed.
    pub fn read(root: &Path) -> Result<Option<Self>, Failure> {
        files::read_json(&root.join(FILE))
    }
}

impl Counted {
    /// The expected share for each count of `missed`.
    #[must_use]
    pub fn missed_as_expected(&self) -> Vec<f64> {
        let updates = (1..).take(self.missed.len());
        let Self { copies, write, read, .. } = *self;
        updates.map(|last| missed_by_quorums_at_random(copies, write, read, last)).collect()
    }

    /// The expected share for each count of `stale`.
    #[must_use]
    pub fn stale_as_expected(&self, since: &[f64]) -> Vec<f64> {
        let Self { copies, write, read, .. } = *self;
        since.iter().map(|since| missed_where_all_are_asked(copies, write, read, *since)).collect()
    }
}

/// The tables of expected and measured shares.
#[must_use]
pub fn markdown(counts: &Staleness) -> String {
    let Staleness { reads, since, counted } = counts;
    let number = thousands(*reads as usize);
    let mut text = format!(
        "In the first case, each request reaches exactly as many replicas as its quorum needs, chosen at random. \
         The columns show how often {number} reads miss the latest updates:\n\n"
    );
    let missed = counted.iter().map(|of| (of, of.missed_as_expected(), &of.missed));
    let most = counted.iter().map(|of| of.missed.len()).max().unwrap_or_default();
    let heads = (1..=most).map(|last| match last {
        1 => "last update missed".to_owned(),
        last => format!("last {last} missed"),
    });
    text += &table(heads, missed, *reads);
    text += &format!(
        "\nIn the second case, each request goes to all replicas of the key, and a message takes one unit of time on average. \
         The columns show how often {number} reads miss an update that was acknowledged that many units earlier:\n\n"
    );
    let stale = counted.iter().map(|of| (of, of.stale_as_expected(since), &of.stale));
    text += &table(since.iter().map(|since| format!("missed after {since}")), stale, *reads);
    text
}

/// One row for each setting, one column for each of `heads`.
fn table<'a>(
    heads: impl Iterator<Item = String>,
    rows: impl Iterator<Item = (&'a Counted, Vec<f64>, &'a Vec<u32>)>,
    reads: u32,
) -> String {
    let heads: Vec<_> = once("n, w, r".to_owned()).chain(heads).collect();
    let rows = rows.map(|(Counted { copies, write, read, .. }, expected, counted)| {
        let shares = expected.iter().zip(counted).map(|(expected, counted)| {
            format!("{expected:.3} / {:.3}", f64::from(*counted) / f64::from(reads))
        });
        once(format!("{copies}, {write}, {read}")).chain(shares).collect::<Vec<_>>()
    });
    markdown_table(&heads, 1..heads.len(), rows)
}
