//! Gives the transactions at all nodes the leader's time of day.
//!
//! If a batch needs the time, its lane first asks the leader to log it, and then finds it in the
//! snapshot. Each script gets one microsecond more than the one before, and the commit raises the
//! logged time to the last of them. So two scripts that update one key never see the same time.
//! Sliding windows rely on that when they use the time as the name of a member.

use std::collections::BTreeSet;

use holdfast_models::vocabulary::{Key, LogPosition, Operation, Reserved, Value};

use super::{Job, JobId};
use crate::time;

#[derive(Clone, Debug, Default)]
pub(super) struct Clock {
    /// Whether the leader can be asked. Otherwise this node's clock is used.
    is_shared: bool,
    /// The jobs that began before the time was last requested. That time is too old for any other
    /// job.
    served: BTreeSet<JobId>,
    /// The position of the last request.
    logged_at: Option<LogPosition>,
    /// Whether the next request has to be a deletion, which a full store accepts too.
    pub(super) is_store_full: bool,
}

/// The time of day in a snapshot.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading {
    pub(super) microseconds: u64,
    is_logged: bool,
}

impl Reading {
    /// The write that keeps later readings from being earlier.
    pub(super) fn floor(self) -> Option<(Key, Option<Value>)> {
        self.is_logged.then(|| request(self.microseconds))
    }
}

fn request(least: u64) -> (Key, Option<Value>) {
    (Reserved::TimeRequest.key(), Some(Value::from(least.cast_signed())))
}

impl Clock {
    pub(super) fn new(is_shared: bool) -> Self {
        Self { is_shared, ..Self::default() }
    }

    fn serves(&self, batch: &[Job]) -> bool {
        !self.is_shared || batch.iter().all(|job| self.served.contains(&job.job_id))
    }

    /// The operation that makes the leader log its time, if the batch needs that.
    pub(super) fn request(&self, batch: &[Job]) -> Option<Operation> {
        let is_needed = batch.iter().any(|job| job.transaction.needs_time) && !self.serves(batch);
        is_needed.then(|| Operation::Transact {
            reads: Vec::new(),
            writes: vec![if self.is_store_full {
                (Reserved::TimeRequest.key(), None)
            } else {
                request(0)
            }],
            unchanged: Vec::new(),
        })
    }

    pub(super) fn on_logged(&mut self, batch: &[Job], position: LogPosition) {
        self.served = batch.iter().map(|job| job.job_id).collect();
        (self.logged_at, self.is_store_full) = (Some(position), false);
    }

    fn position(&self, batch: &[Job]) -> Option<LogPosition> {
        self.logged_at.filter(|_| self.serves(batch))
    }

    /// The registers that the snapshot of `batch` needs.
    pub(super) fn registers(&self, batch: &[Job]) -> impl Iterator<Item = Key> + use<> {
        self.position(batch)
            .into_iter()
            .flat_map(|_| [Reserved::TimeOfDay, Reserved::TimeRequest].map(Reserved::key))
    }

    /// Whether a snapshot is from before the request, as that of a follower can be.
    pub(super) fn is_after(&self, snapshot: LogPosition, batch: &[Job]) -> bool {
        self.position(batch) > Some(snapshot)
    }

    /// The time for a batch whose snapshot has these values, unless the leader has to be asked
    /// first.
    pub(super) fn read<'a>(
        &self,
        batch: &[Job],
        at: impl Fn(&Key) -> Option<&'a Value>,
    ) -> Option<Reading> {
        self.serves(batch).then(|| {
            // A log from release 0.3.0 may hold the request itself, and an outdated time.
            let logged = at(&Reserved::TimeOfDay.key())
                .filter(|_| at(&Reserved::TimeRequest.key()).is_none());
            let logged = logged.and_then(Value::as_number).map(i64::unsigned_abs);
            let own = || time::of_day().as_micros() as u64;
            Reading { microseconds: logged.unwrap_or_else(own), is_logged: logged.is_some() }
        })
    }
}
