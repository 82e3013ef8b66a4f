//! Admission control, which keeps slow operations from holding up the others.
//!
//! Replicas take updates in order. If clients sent more bytes than the cluster replicates within a
//! deadline, every update would time out, even a short one. So a node keeps only about half a
//! second's worth of long updates in flight, and the others wait here.
//!
//! Where keys have different *homes*, which are the replicas in charge of them, each set of homes
//! has its own windows for reads and updates. So operations for a dead home take neither all bytes
//! nor all client ids.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::ReplicaSet;
use postcard::ser_flavors::Size;

use super::wanted::{Finished, Owner, Wanted};
use crate::bounds::OWN_CLIENTS;

/// The bytes of shorter updates do not count.
const LONG: usize = 1 << 10;

/// The bytes in flight are limited to a share of `LEAST_BYTES`, plus those of the updates that have
/// succeeded within `RECENT`.
const LEAST_BYTES: usize = 128 << 10;
const RECENT: Duration = Duration::from_millis(500);

/// What the operations of one window have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Class {
    homes: Option<ReplicaSet>,
    is_update: bool,
    is_long: bool,
}

#[derive(Default)]
pub(super) struct Admission {
    windows: BTreeMap<Class, Window>,
    /// The class and the counted bytes of each operation in flight.
    in_flight: BTreeMap<Owner, (Class, usize)>,
}

#[derive(Default)]
struct Window {
    /// The operations in flight, and their bytes.
    operations: usize,
    bytes: usize,
    /// The time and the length of each recent success, and their sum.
    recent: VecDeque<(Instant, usize)>,
    recent_bytes: usize,
    /// The operations that wait, with their lengths, in the order of their deadlines.
    waiting: VecDeque<(Wanted, usize)>,
}

impl Admission {
    /// Returns the operation, unless it has to wait for [`Self::take_next`].
    pub(super) fn admit(&mut self, wanted: Wanted, homes: Option<ReplicaSet>) -> Option<Wanted> {
        let size = || postcard::serialize_with_flavor(&wanted.operation, Size::default()).ok();
        let length = wanted.operation.is_update().then(size).flatten().filter(|it| *it >= LONG);
        if length.is_none() && homes.is_none() {
            return Some(wanted);
        }
        let Window { waiting, .. } = self
            .windows
            .entry(Class {
                homes,
                is_update: wanted.operation.is_update(),
                is_long: length.is_some(),
            })
            .or_default();
        let index = waiting.partition_point(|(other, _)| other.deadline <= wanted.deadline);
        waiting.insert(index, (wanted, length.unwrap_or(0)));
        None
    }

    pub(super) fn finish(&mut self, finished: &Finished, now: Instant) {
        let Some((class, length)) = self.in_flight.remove(&finished.owner) else { return };
        let window = self.windows.entry(class).or_default();
        window.operations -= 1;
        window.bytes -= length;
        if class.is_long && finished.answered.is_ok() {
            window.recent.push_back((now, length));
            window.recent_bytes += length;
        }
    }

    /// The earliest deadline of a waiting operation.
    pub(super) fn first_deadline(&self) -> Option<Instant> {
        self.windows.values().filter_map(|it| it.waiting.front()?.0.deadline).min()
    }

    /// Takes a waiting operation whose deadline is at most `limit`.
    pub(super) fn take_late(&mut self, limit: Instant) -> Option<Wanted> {
        let is_late = |(it, _): &mut (Wanted, _)| it.deadline.is_some_and(|it| it <= limit);
        Some(self.windows.values_mut().find_map(|it| it.waiting.pop_front_if(is_late))?.0)
    }

    /// Takes the most urgent operation of a window that has room. A window may use as many client
    /// ids as it leaves free.
    pub(super) fn take_next(&mut self, now: Instant) -> Option<Wanted> {
        let share = LEAST_BYTES / self.windows.keys().filter(|it| it.is_long).count().max(1);
        let free_ids = (OWN_CLIENTS as usize).saturating_sub(self.in_flight.len());
        self.windows.iter_mut().find_map(|(class, window)| {
            while let Some((_, length)) = window.recent.pop_front_if(|(at, _)| *at + RECENT < now) {
                window.recent_bytes -= length;
            }
            let has_room =
                window.bytes < share + window.recent_bytes && window.operations < free_ids;
            let (wanted, length) = window.waiting.pop_front_if(|_| has_room)?;
            self.in_flight.insert(wanted.owner, (*class, length));
            window.operations += 1;
            window.bytes += length;
            Some(wanted)
        })
    }

    pub(super) fn take_waiting(&mut self) -> impl Iterator<Item = Wanted> {
        self.windows.values_mut().flat_map(|it| it.waiting.drain(..)).map(|(wanted, _)| wanted)
    }
}
