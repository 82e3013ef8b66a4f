//! The atlas of leaderless replication. It shows which guarantees hold for each combination of n,
//! w, r, read repair, fault, and versioning rule that picks a single winner.
//!
//! Each cell of the table represents two `check ask` questions, one about reads and one about lost
//! writes, and has a command line that repeats them. [`Cell`] defines the questions, [`survey`]
//! explores them, [`Grade`] is the result, and [`grid`] prints it.

mod grade;
mod grid;
mod survey;

use holdfast_contract::protocol::Choices;
use holdfast_models::leaderless::WriteBack;

use super::only;
use super::record::{self, Recorded};
pub use grade::{Grade, Reads};
pub use grid::grid;
pub use survey::survey;

/// The letters of each cell's grade, by the flags of its question.
pub type Atlas = record::Atlas<String>;

impl Recorded for String {
    const FILE: &str = "checks/recorded/atlas-leaderless.json";
}

/// The largest n.
pub(crate) const LARGEST: u8 = 5;

/// One configuration with one fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cell {
    /// The number of replicas. All of them hold every key.
    pub n: u8,
    /// The versioning rule.
    pub versions: &'static str,
    /// The name of the fault, such as `a crash`.
    pub fault: &'static str,
    /// The kind of read repair.
    pub write_back: &'static str,
    /// The read quorum.
    pub r: u8,
    /// The write quorum.
    pub w: u8,
}

/// The faults besides delayed and lost messages, with their flags.
const FAULTS: &[(&str, &str)] = &[
    ("nothing", ""),
    ("a crash", "--crashes 1"),
    ("a lost disk", "--amnesias 1"),
    (CLOCK_AHEAD, "--ticks 1 --clock-skew 1"),
];

/// The fault that only matters to rules that read clocks.
const CLOCK_AHEAD: &str = "a clock that is ahead";

/// The versioning rules, and whether each reads a clock.
const VERSIONS: &[(&str, bool)] =
    &[("single-writer", false), ("query", false), ("wall-clock", true), ("hybrid-clock", true)];

/// The rule for a single writer. The other rules allow two.
const SINGLE_WRITER: &str = "single-writer";

/// The clients of the question about reads.
const ONE_WRITER: &str = "--writers 1";

impl Cell {
    /// All cells with this n, in the order of the grid.
    pub fn all(n: u8) -> impl Iterator<Item = Self> {
        let faulty = VERSIONS.iter().flat_map(|(versions, reads_clock)| {
            let faults = FAULTS.iter().filter(|(fault, _)| *reads_clock || *fault != CLOCK_AHEAD);
            faults.map(|(fault, _)| (*versions, *fault))
        });
        faulty.flat_map(move |(versions, fault)| {
            WriteBack::CHOICES.iter().flat_map(move |(write_back, _)| {
                (1..=n).flat_map(move |r| {
                    (1..=n).map(move |w| Self { n, versions, fault, write_back, r, w })
                })
            })
        })
    }

    /// A cell with the same behaviour: with r = 1 no replica lags behind the single answer, so
    /// kinds of read repair that only update lagging replicas are equal.
    #[must_use]
    pub(crate) fn representative(self) -> Self {
        let repairs_those_behind = !["nobody", "write-quorum"].contains(&self.write_back);
        let write_back =
            if self.r == 1 && repairs_those_behind { "nobody" } else { self.write_back };
        Self { write_back, ..self }
    }

    /// The question about reads: one writer, one reader.
    #[must_use]
    pub(crate) fn about_reads(&self) -> Vec<String> {
        self.flags(&self.w.to_string(), &self.r.to_string(), self.write_back, ONE_WRITER)
    }

    /// The question about writes, without readers.
    #[must_use]
    pub(crate) fn about_writes(&self) -> Vec<String> {
        let writers = if self.versions == SINGLE_WRITER { 1 } else { 2 };
        let clients = format!("--writers {writers} --readers 0 --network at-most-once");
        self.flags(&self.w.to_string(), &self.r.to_string(), self.write_back, &clients)
    }

    fn flags(&self, w: &str, r: &str, write_back: &str, clients: &str) -> Vec<String> {
        let Self { n, versions, fault, .. } = *self;
        let fault = FAULTS.iter().find(|(name, _)| *name == fault).map_or("", |(_, flags)| flags);
        let fault = only(fault).join(" ");
        let flags = format!(
            "--n {n} --w {w} --r {r} --write-back {write_back} --versions {versions} --suspicions 0 {fault} {clients}"
        );
        flags.split_whitespace().map(str::to_owned).collect()
    }

    /// The key of the cell in the record.
    #[must_use]
    pub fn name(&self) -> String {
        self.about_reads().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_grid_has_every_cell_once() {
        let cells: Vec<_> = (1..=3).flat_map(Cell::all).collect();
        let names: BTreeSet<_> = cells.iter().map(Cell::name).collect();
        assert_eq!(names.len(), cells.len());
        // Two rules with three faults and two with four; five kinds of read repair.
        assert_eq!(cells.len(), 14 * 5 * (1 + 4 + 9));
    }

    #[test]
    fn equivalent_cells_have_one_representative() {
        let like = |r, write_back| {
            let any = Cell::all(3).find(|cell| (cell.r, cell.write_back) == (r, write_back));
            any.expect("it is in the grid").representative().write_back
        };
        assert_eq!(like(1, "contacted"), "nobody");
        assert_eq!(like(1, "write-quorum"), "write-quorum");
        assert_eq!(like(2, "contacted"), "contacted");
    }
}
