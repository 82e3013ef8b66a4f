//! Explores each leaderless configuration in the table of `check atlas`, in the same way as
//! `check ask` would.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::grade::{ABOUT_READS, ABOUT_WRITES, stored};
use super::{Cell, Grade, Reads};
use crate::atlas::graded;
use crate::catalog::{AnyProtocol, find_protocol};
use crate::error::Failure;
use crate::explore::Resources;

/// The protocol of the cells.
const PROTOCOL: &str = "leaderless";

/// The grades of `cells`, with the time limit `time` for each question. Equivalent cells are
/// explored once.
///
/// # Errors
/// If there is no such protocol, or a cell's flags are invalid.
pub fn survey(
    protocols: &[AnyProtocol],
    cells: &[Cell],
    time: Duration,
    resources: Resources,
) -> Result<Vec<Grade>, Failure> {
    let protocol = find_protocol(protocols, PROTOCOL)?;
    let wanted: BTreeSet<_> = cells.iter().map(|cell| cell.representative()).collect();
    let questions = |flags: fn(&Cell) -> Vec<String>| wanted.iter().map(flags).collect::<Vec<_>>();
    let (about_reads, about_writes) = (questions(Cell::about_reads), questions(Cell::about_writes));
    let limits = (time, &resources);
    let reads = graded(protocol, &about_reads, Some(&ABOUT_READS), limits, Reads::new)?;
    let stored = graded(protocol, &about_writes, Some(&[ABOUT_WRITES]), limits, stored)?;
    let grades = reads.into_iter().zip(stored).map(|(reads, stored)| Grade { reads, stored });
    let grades: BTreeMap<_, _> = wanted.into_iter().zip(grades).collect();
    Ok(cells.iter().map(|cell| grades[&cell.representative()]).collect())
}
