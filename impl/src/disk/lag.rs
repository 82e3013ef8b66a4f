//! The file that says how many milliseconds the cluster time is behind the time of day. Only
//! `node restore` depends on it.

use super::files::replace;
use super::recovery::read;
use super::{Disk, DiskError};

const FILE: &str = "cluster-time";

/// Smaller changes are not recorded, since the delays of messages cause them all the time.
const TOLERANCE: u64 = 500;

/// The lag that a running node has noted last.
pub(super) struct Lag {
    noted: Option<i64>,
    pub(super) unrecorded: Option<i64>,
}

impl Lag {
    pub(super) fn of(disk: &impl Disk) -> Self {
        Self { noted: recorded(disk), unrecorded: None }
    }

    /// `lag` is `None` while no key has a TTL. The cluster time is then the time of day.
    pub(super) fn note(&mut self, lag: Option<i64>) {
        let Some(lag) = lag.or(self.noted.map(|_| 0)) else { return };
        if self.noted.is_none_or(|noted| noted.abs_diff(lag) > TOLERANCE) {
            (self.noted, self.unrecorded) = (Some(lag), Some(lag));
        }
    }
}

/// The lag, unless the file is missing or damaged.
pub(crate) fn recorded(disk: &impl Disk) -> Option<i64> {
    String::from_utf8(read(disk, FILE).ok()?).ok()?.trim().parse().ok()
}

pub(crate) fn record(disk: &impl Disk, lag: i64) -> Result<(), DiskError> {
    replace(disk, FILE, format!("{lag}\n").as_bytes())
}
