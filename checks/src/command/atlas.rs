//! `check atlas` prints which guarantees hold in each configuration of a protocol.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;

use super::Limits;
use crate::atlas::leaderless::{self, Cell, LARGEST};
use crate::atlas::multi_leader::{self, Chart, Mark, Row, charts};
use crate::atlas::record::{self, Recorded};
use crate::catalog::protocols;
use crate::command::document::{Mapped, nearest_root, record_atlases};
use crate::error::Failure;
use crate::explore::interrupt;
use crate::verdict::Status;

/// Time for one question.
const USUAL_TIME: Duration = Duration::from_secs(10);
const SMALLEST: u8 = 1;
/// The largest n that takes less than a minute.
const USUALLY_LARGEST: u8 = 3;

/// Options of `check atlas`.
#[derive(Args, Debug)]
#[command(after_help = "\
Each cell of a grid is decided in the same way as by `check ask`, within 10s unless you set --time. A violation is a result here, so \
it does not fail the command. A cell that could not be decided is shown as undecided. To see the traces, run the command that is \
printed under each grid. For the lost writes of leaderless replication, add --writers 2 --readers 0 --network at-most-once to that \
command, or --writers 1 if the versioning rule assumes a single writer.")]
pub struct Atlas {
    /// The protocol.
    protocol: Mapped,
    /// The smallest n, for leaderless replication [default: 1].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=i64::from(LARGEST)))]
    from: Option<u8>,
    /// The largest n, for leaderless replication [default: 3].
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u8).range(1..=i64::from(LARGEST)))]
    n: Option<u8>,
    /// Explores only the cells with this fault. Use the name from the grids, such as "a crash".
    #[arg(long, value_name = "NAME")]
    fault: Option<String>,
    /// Prints the recorded results instead of exploring again.
    #[arg(long, conflicts_with_all = ["from", "n", "fault", "write"])]
    recorded: bool,
    /// Records the results, and updates the manual.
    #[arg(long)]
    write: bool,
    /// The folder with spec-docs [default: the nearest with a Cargo.lock].
    #[arg(long, value_name = "FOLDER", requires = "write")]
    root: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
}

impl Atlas {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        if self.recorded {
            write!(out, "{}", self.protocol.recorded(&nearest_root()?, &protocols())?)?;
            return Ok(Status::Fine);
        }
        let is_truncated = match self.protocol {
            Mapped::Leaderless => self.leaderless(out)?,
            Mapped::MultiLeader => self.multi_leader(out)?,
        };
        Ok(if is_truncated { Status::Truncated } else { Status::Fine })
    }

    /// Explores the cells, and prints their grids. Returns whether a search ended early.
    fn leaderless(self, out: &mut dyn Write) -> Result<bool, Failure> {
        let (from, n) = (self.from.unwrap_or(SMALLEST), self.n.unwrap_or(USUALLY_LARGEST));
        if from > n {
            return Err(Failure::Usage(format!("--from {from} is more than --n {n}")));
        }
        let cells = (from..=n).flat_map(Cell::all).collect();
        let cells = self.under_its_fault(cells, |cell: &Cell| cell.fault)?;
        interrupt::listen();
        let resources = self.limits.resources(std::iter::empty(), false);
        let grades = leaderless::survey(&protocols(), &cells, self.time(), resources)?;
        let letters = grades.iter().map(|grade| grade.letters().to_owned());
        let atlas = record::Atlas(cells.iter().map(Cell::name).zip(letters).collect());
        write!(out, "{}", leaderless::grid(&atlas))?;
        self.record(atlas, true, out)?;
        Ok(grades.iter().any(|grade| grade.letters().contains('?')))
    }

    /// Explores the lines of all multi-leader charts, and prints their grids. Returns whether a
    /// search ended early.
    fn multi_leader(self, out: &mut dyn Write) -> Result<bool, Failure> {
        if self.from.is_some() || self.n.is_some() {
            let said = "--from and --n are of leaderless replication: the charts of multi-leader replication have their own sizes";
            return Err(Failure::Usage(said.to_owned()));
        }
        let protocols = protocols();
        let rows = charts().iter().flat_map(Chart::all_rows).collect();
        let rows = self.under_its_fault(rows, |row: &Row| row.fault)?;
        interrupt::listen();
        let resources = self.limits.resources(std::iter::empty(), false);
        let found = multi_leader::survey(&protocols, &rows, self.time(), resources)?;
        let atlas = record::Atlas(rows.iter().map(Row::name).zip(found.clone()).collect());
        write!(out, "{}", multi_leader::grid(&protocols, &atlas))?;
        // A run with all faults also drops recorded lines whose questions no longer exist.
        self.record(atlas, self.fault.is_some(), out)?;
        Ok(found.iter().any(|marks| marks.0.values().any(|mark| *mark == Mark::Undecided)))
    }

    /// The elements of `all` with the fault that the command line names, or all of them.
    fn under_its_fault<T>(
        &self,
        mut all: Vec<T>,
        fault: fn(&T) -> &'static str,
    ) -> Result<Vec<T>, Failure> {
        let Some(wanted) = &self.fault else { return Ok(all) };
        let known: BTreeSet<_> = all.iter().map(fault).collect();
        if !known.contains(wanted.as_str()) {
            let known = known.into_iter().collect::<Vec<_>>().join(", ");
            let said = format!("no fault is called \"{wanted}\": there are {known}");
            return Err(Failure::Usage(said));
        }
        all.retain(|one| fault(one) == wanted);
        Ok(all)
    }

    /// With `--write`, records `atlas` and updates the manual.
    fn record(
        &self,
        atlas: record::Atlas<impl Recorded>,
        keeps_others: bool,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        if self.write {
            let root = self.root.clone().map_or_else(nearest_root, Ok)?;
            atlas.write(&root, keeps_others)?;
            for file in record_atlases(&root)? {
                writeln!(out, "{}: rewritten", file.display())?;
            }
        }
        Ok(())
    }

    fn time(&self) -> Duration {
        self.limits.time.unwrap_or(USUAL_TIME)
    }
}
