//! Removes expired keys that no client reads, and keeps the cluster time in the log recent.
//!
//! A leader deletes an expired key when its TTL is read, so the leader's node scans for such TTLs
//! and reads them. This is background work: only one batch is under way, and after its commit the
//! sweep pauses for as long as the commit has taken. But while the store grows, it does not yield,
//! and takes as many expired keys as were added. So it keeps up with any rate of writes.
//!
//! A restarted replica resumes the cluster time from the last timestamp in its log. So while any
//! key has a TTL, the sweep asks for a new timestamp whenever the last one is old.

use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{Key, LogPosition, Operation};

use super::mailbox::{Mailbox, Notification, Scan};
use crate::hosted::Contents;
use crate::redis::command::clocks;
use crate::submission::Submitter;

/// The number of deadlines of living keys that one scan compares. Requests wait meanwhile.
const SCANNED: usize = 4_096;

/// The least and the greatest size of a batch in a store that does not grow, in bytes. The least
/// has room for the longest key.
const BATCH: (usize, usize) = (8 << 10, 128 << 10);

/// Clients' writes wait behind a batch, so that size doubles only while commits take less time than
/// this.
const LONGEST_COMMIT: Duration = Duration::from_millis(300);

/// What a key adds to a batch beside its own bytes.
const OVERHEAD: usize = 32;

/// The pause between scans on a leader that has TTLs.
const BUSY_PAUSE: Duration = Duration::from_millis(100);
const IDLE_PAUSE: Duration = Duration::from_secs(1);

/// The pause after a scan was dropped because the replica is catching up.
const RETRY_PAUSE: Duration = Duration::from_millis(20);

/// The age of the timestamp at which a leader renews it, and at which any other node asks for that.
const STAMPED_EVERY: Duration = Duration::from_secs(1);
const STAMP_OVERDUE: Duration = Duration::from_secs(3);

pub(super) struct Sweep {
    phase: Phase,
    /// The deadline after which the next scan begins.
    cursor: Option<Key>,
    batch: Batch,
    /// The position of the last timestamp, and when that was first seen or a new one was asked for.
    stamp: Option<(LogPosition, Instant)>,
}

/// How many expired keys the next scan takes.
#[derive(Clone, Copy)]
struct Batch {
    /// Its size if the store has not grown, and the limit for a transaction, in bytes.
    usual: usize,
    longest: usize,
    /// The least number of registers since the sweep last had nothing to do.
    fewest: usize,
}

impl Batch {
    fn first(longest: usize) -> Self {
        Self { usual: BATCH.0, longest: longest.max(BATCH.0), fewest: usize::MAX }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Pausing { until: Instant },
    Scanning { retry: Instant },
    Committing { since: Instant, is_full: bool, has_grown: bool },
}

impl Sweep {
    pub(super) fn new(longest: usize, now: Instant) -> Self {
        Self {
            phase: Phase::Pausing { until: now },
            cursor: None,
            batch: Batch::first(longest),
            stamp: None,
        }
    }

    pub(super) const fn due(&self) -> Option<Instant> {
        match self.phase {
            Phase::Pausing { until: due } | Phase::Scanning { retry: due } => Some(due),
            Phase::Committing { .. } => None,
        }
    }

    /// Starts the next scan if it is due. Its result arrives in the `mailbox`.
    pub(super) fn on_time(
        &mut self,
        submitter: &Submitter,
        mailbox: &Arc<Mailbox>,
        leads: bool,
        now: Instant,
    ) {
        if self.due().is_none_or(|due| now < due) {
            return;
        }
        self.phase = Phase::Scanning {
            retry: now + if self.stamp.is_none() { RETRY_PAUSE } else { IDLE_PAUSE },
        };
        let (mailbox, cursor, batch) =
            (Arc::downgrade(mailbox), self.cursor.clone(), leads.then_some(self.batch));
        let scan = move |store| {
            if let Some(mailbox) = mailbox.upgrade() {
                mailbox.put(Notification::Scanned(scan(&store, cursor.as_ref(), batch)));
            }
        };
        // If the node is busy, the scan is retried.
        let _ = submitter.inspect(Box::new(scan));
    }

    /// Returns the transaction that the result of a scan calls for.
    pub(super) fn on_scanned(
        &mut self,
        scan: Scan,
        leads: bool,
        now: Instant,
    ) -> Option<Operation> {
        let Phase::Scanning { .. } = self.phase else { return None };
        let (mut reads, mut writes) = (Vec::new(), Vec::new());
        if self.needs_stamp(&scan, leads, now) {
            // A leader logs its time whatever the value is, and a full store accepts a deletion.
            writes.push((Key::cluster_time(), None));
        } else {
            (reads, self.cursor) = (scan.expired, scan.cursor);
        }
        if reads.is_empty() && writes.is_empty() {
            let pause = if leads && scan.has_deadlines { BUSY_PAUSE } else { IDLE_PAUSE };
            (self.phase, self.batch) =
                (Phase::Pausing { until: now + pause }, Batch::first(self.batch.longest));
            return None;
        }
        self.batch.fewest = self.batch.fewest.min(scan.registers);
        self.phase = Phase::Committing {
            since: now,
            is_full: scan.is_full,
            has_grown: scan.registers > self.batch.fewest,
        };
        Some(Operation::Transact { reads, writes, unchanged: Vec::new() })
    }

    /// The age of the first timestamp that a node sees is unknown, so it is renewed at once.
    fn needs_stamp(&mut self, scan: &Scan, leads: bool, now: Instant) -> bool {
        let interval = if leads { STAMPED_EVERY } else { STAMP_OVERDUE };
        let is_old = self
            .stamp
            .is_none_or(|(position, since)| position == scan.stamped && now >= since + interval);
        let is_needed = is_old && scan.has_deadlines && (leads || scan.stamped > LogPosition::ZERO);
        if is_needed || self.stamp.is_none_or(|(position, _)| position != scan.stamped) {
            self.stamp = Some((scan.stamped, now));
        }
        is_needed
    }

    pub(super) fn on_finished(&mut self, has_succeeded: bool, now: Instant) {
        let Phase::Committing { since, is_full, has_grown } = self.phase else { return };
        let (took, has_more) = (now.saturating_duration_since(since), has_succeeded && is_full);
        let (usual, may_grow) = (self.batch.usual, has_more && took < LONGEST_COMMIT);
        self.batch.usual = if may_grow { usual * 2 } else { usual / 2 }.clamp(BATCH.0, BATCH.1);
        // A batch that is too large may conflict every time under certification.
        self.batch.fewest = if has_succeeded { self.batch.fewest } else { usize::MAX };
        let yielded = if has_grown { Duration::ZERO } else { took };
        let pause = if has_more { yielded } else { yielded.max(BUSY_PAUSE) };
        self.phase = Phase::Pausing { until: now + pause.min(IDLE_PAUSE) };
    }
}

/// Looks for a `batch` of expired deadlines after `cursor`. Without a batch, it only looks at the
/// timestamp.
fn scan(store: &Contents, cursor: Option<&Key>, batch: Option<Batch>) -> Scan {
    let Contents::Log(store) = store else { return Scan::default() };
    let stamped = store.timestamp().map_or(LogPosition::ZERO, |(position, _)| position);
    let registers = store.registers().size_hint().0;
    let mut scan =
        Scan { stamped, registers, has_deadlines: store.has_deadlines(), ..Scan::default() };
    let Some(Batch { usual, longest, fewest }) = batch else { return scan };
    // A key with a TTL has two registers.
    let (added, mut bytes) = (registers.saturating_sub(fewest) / 2, 0);
    let deadlines = store.deadlines_by(cursor, clocks(store.read(&Key::cluster_time())));
    let mut last: Option<&Key> = None;
    for (count, (name, is_useless)) in deadlines.enumerate() {
        bytes += if is_useless { name.as_bytes().len() + OVERHEAD } else { 0 };
        let has_room = bytes <= longest && (bytes <= usual || scan.expired.len() < added);
        if !has_room || count - scan.expired.len() == SCANNED {
            let is_full = !has_room || scan.expired.len() > SCANNED / 4;
            return Scan { cursor: last.cloned(), is_full, ..scan };
        }
        last = Some(name);
        scan.expired.extend(is_useless.then(|| name.clone()));
    }
    scan
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{Clocks, StateMachine, Timestamp, Value};

    use super::*;
    use crate::bounds::{LEAST_VALUE, MAX_KEY};
    use crate::native::fits_within;

    #[test]
    fn scans_find_each_expired_key_in_batches_that_a_transaction_can_hold() {
        for (keys, length, every) in [(2 * SCANNED, 5, 16), (64, MAX_KEY, 1)] {
            let key = |of: usize| Key::from(format!("{of:0length$}").as_str());
            let deadline = |of: usize| Value::from(if of.is_multiple_of(every) { 5 } else { 10 });
            let writes = (0..keys).flat_map(|of| {
                [(key(of), Some(Value::from("1"))), (key(of).deadline(), Some(deadline(of)))]
            });
            let transaction =
                |reads, writes| Operation::Transact { reads, writes, unchanged: Vec::new() };
            let (store, _) =
                StateMachine::default().after(&transaction(Vec::new(), writes.collect()));
            let store = Contents::Log(store.showing(Clocks::new(Timestamp(0), Timestamp(7))));
            let batch = Some(Batch { fewest: 0, ..Batch::first(LEAST_VALUE) });
            let next = |last: &Scan| Some(scan(&store, Some(last.cursor.as_ref()?), batch));
            let scans: Vec<_> =
                std::iter::successors(Some(scan(&store, None, batch)), next).collect();
            assert!(scans.len() > 1);
            assert_eq!(scans.iter().map(|it| it.expired.len()).sum::<usize>(), keys / every);
            assert!(
                scans
                    .into_iter()
                    .all(|it| fits_within(&transaction(it.expired, Vec::new()), LEAST_VALUE))
            );
        }
    }

    #[test]
    fn a_follower_that_has_just_started_asks_for_a_timestamp_that_a_full_store_accepts() {
        let now = Instant::now();
        let mut sweep =
            Sweep { phase: Phase::Scanning { retry: now }, ..Sweep::new(LEAST_VALUE, now) };
        let scan = Scan { stamped: LogPosition(3), has_deadlines: true, ..Scan::default() };
        let operation = sweep.on_scanned(scan, false, now).expect("the timestamp may be old");
        assert!(operation.is_stamped() && !operation.may_grow());
        assert_eq!(sweep.due(), None, "it waits for the commit");
    }
}
