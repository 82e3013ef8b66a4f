//! Exploration of cells, as by `check ask`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::{Cell, Grade};
use crate::atlas::{asked, graded};
use crate::catalog::{Family, family};
use crate::error::Failure;
use crate::schedule::Resources;

/// The family of the cells.
const FAMILY: &str = "leaderless";

/// The grades of `cells`, with the time limit `time` for each search. Equivalent cells are explored once.
///
/// # Errors
/// If there is no such family, or a cell's flags are invalid.
pub fn survey(
    families: &[Family],
    cells: &[Cell],
    time: Duration,
    resources: Resources,
) -> Result<Vec<Grade>, Failure> {
    let family = family(families, FAMILY)?;
    let wanted: BTreeSet<_> = cells.iter().map(|cell| cell.representative()).collect();
    let flags = wanted.iter().flat_map(|cell| [cell.about_reads(), cell.about_writes()]);
    let questions = flags.map(|flags| asked(family, &flags)).collect::<Result<Vec<_>, _>>()?;
    let found = graded(&questions, time, resources, Grade::new);
    // Each of a cell's two questions decides its half of the grade.
    let grades = found.chunks(2).map(|two| Grade { reads: two[0].reads, stored: two[1].stored });
    let grades: BTreeMap<_, _> = wanted.into_iter().zip(grades).collect();
    Ok(cells.iter().map(|cell| grades[&cell.representative()]).collect())
}
