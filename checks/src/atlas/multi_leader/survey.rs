//! Explores each multi-leader configuration in the tables of `check atlas`, in the same way as
//! `check ask` would.

use std::time::Duration;

use super::{Marks, Row};
use crate::atlas::graded;
use crate::catalog::{AnyProtocol, find_protocol};
use crate::error::Failure;
use crate::explore::Resources;

/// The verdicts of `rows`, with the time limit `time` for each.
///
/// # Errors
/// If a line's flags are invalid.
pub fn survey(
    protocols: &[AnyProtocol],
    rows: &[Row],
    time: Duration,
    resources: Resources,
) -> Result<Vec<Marks>, Failure> {
    let mut marks = Vec::new();
    for rows in rows.chunk_by(|one, other| one.protocol == other.protocol) {
        let protocol = find_protocol(protocols, rows[0].protocol)?;
        let questions: Vec<_> = rows.iter().map(|row| row.flags.clone()).collect();
        marks.extend(graded(protocol, &questions, None, (time, &resources), Marks::new)?);
    }
    Ok(marks)
}
