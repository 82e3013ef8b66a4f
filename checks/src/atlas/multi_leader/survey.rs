//! Exploration of lines, as by `check ask`.

use std::time::Duration;

use super::{Marks, Row};
use crate::atlas::{asked, graded};
use crate::catalog::{Family, family};
use crate::error::Failure;
use crate::schedule::Resources;

/// The verdicts of `rows`, with the time limit `time` for each search.
///
/// # Errors
/// If a line's flags are invalid.
pub fn survey(
    families: &[Family],
    rows: &[Row],
    time: Duration,
    resources: Resources,
) -> Result<Vec<Marks>, Failure> {
    let ask = |row: &Row| asked(family(families, row.family)?, &row.flags);
    let questions = rows.iter().map(ask).collect::<Result<Vec<_>, _>>()?;
    Ok(graded(&questions, time, resources, Marks::new))
}
