//! Reads the setting `deadline` in the section `[clients]` of a cluster file. It is the time within
//! which a node answers a Redis command.

use std::time::Duration;

use holdfast_cluster_file::{ClientTable, ConfigError, Source};

use super::Timers;

/// The default. It outlasts an election, and ends before go-redis (3 s) and redis-py (5 s) send the
/// command again.
pub(crate) const DEFAULT: Duration = Duration::from_millis(2_500);

const LEAST: Duration = Duration::from_millis(100);

/// The deadline of a cluster whose file sets none. It grows with the timers of far replicas, up to
/// 5 s.
pub(super) fn by_default(timers: &Timers) -> Duration {
    (timers.suspect_at_most.max(timers.deadline) * 5 / 2).clamp(DEFAULT, DEFAULT * 2)
}

/// The deadline that a cluster file sets, if it sets one.
pub(super) fn of(
    table: &ClientTable,
    source: &Source<'_>,
) -> Result<Option<Duration>, ConfigError> {
    let Some(said) = &table.deadline else { return Ok(None) };
    let wrong = |problem| source.wrong(said.span(), "clients.deadline", problem);
    match super::timers::duration(said.get_ref()).map_err(wrong)? {
        deadline if deadline < LEAST => Err(wrong(format!(
            "less than {LEAST:?}, which is too short for most writes to be synced"
        ))),
        deadline => Ok(Some(deadline)),
    }
}
