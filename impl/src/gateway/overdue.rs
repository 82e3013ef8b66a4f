//! Removes expired keys that no client reads. A leader deletes an expired key when the key is read, so the leader's node scans for
//! expired keys and reads them.
//!
//! While any key has a TTL, this module also makes the leader write the cluster time (the clock by which keys expire) to the log
//! periodically. A restarted replica resumes that clock from the last logged time, so without these entries a long TTL could start
//! again from the beginning.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{Key, Operation, Value};

use crate::hosted::Contents;
use crate::redis::commands::clocks;
use crate::submission::Submitter;

/// The number of deadlines that one look compares. Requests wait meanwhile.
const LOOKED_AT: usize = 4_096;

/// The greatest number of keys that are deleted at once.
const MOST_AT_ONCE: usize = 512;

/// The pause between two looks: if no key has a deadline, usually, and if keys wait for their deletion.
const PAUSES: [Duration; 3] =
    [Duration::from_secs(1), Duration::from_millis(100), Duration::from_millis(10)];

/// The interval at which the cluster time is logged.
const STAMPED_EVERY: Duration = Duration::from_secs(10);

pub(super) struct Overdue {
    stamp_due: Instant,
    due: Instant,
    seen: Arc<Mutex<Seen>>,
}

/// The result of the last look.
#[derive(Default)]
struct Seen {
    /// The last deadline, if there are more after it.
    last: Option<Key>,
    /// The number of compared deadlines.
    looked_at: usize,
    /// Deadlines of expired keys, and those of no more use.
    found: Vec<Key>,
    cluster_time: Option<Value>,
}

impl Overdue {
    pub(super) fn new(now: Instant) -> Self {
        Self { stamp_due: now, due: now, seen: Arc::default() }
    }

    pub(super) const fn due(&self) -> Instant {
        self.due
    }

    /// Starts the next look if it is due. Returns a transaction that reads the keys that the last one has found, or logs the time.
    pub(super) fn look(&mut self, submitter: &Submitter, now: Instant) -> Option<Operation> {
        if now < self.due {
            return None;
        }
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let reads = std::mem::take(&mut seen.found);
        let pause = usize::from(seen.looked_at > 0) + usize::from(reads.len() == MOST_AT_ONCE);
        let mut writes = Vec::new();
        if seen.looked_at > 0 && now >= self.stamp_due {
            self.stamp_due = now + STAMPED_EVERY;
            writes.push((Key::cluster_time(), seen.cluster_time.clone()));
        }
        drop(seen);
        self.due = now + PAUSES[pause];
        let seen = Arc::clone(&self.seen);
        let look = move |store| seen.lock().unwrap_or_else(PoisonError::into_inner).go_on(&store);
        // If the node is busy, the next look comes later.
        let _ = submitter.inspect(Box::new(look));
        let is_needed = !reads.is_empty() || !writes.is_empty();
        is_needed.then_some(Operation::Transact { reads, writes, unchanged: Vec::new() })
    }
}

impl Seen {
    fn go_on(&mut self, store: &Contents) {
        let Contents::Log(store) = store else { return };
        self.cluster_time = store.read(&Key::cluster_time()).cloned();
        let clocks = clocks(self.cluster_time.as_ref());
        let (after, mut looked_at, mut found) = (self.last.take(), 0, Vec::new());
        for (name, is_useless) in store.deadlines_by(after.as_ref(), clocks) {
            looked_at += 1;
            if is_useless {
                found.push(name.clone());
            }
            if looked_at == LOOKED_AT || found.len() == MOST_AT_ONCE {
                self.last = Some(name.clone());
                break;
            }
        }
        (self.looked_at, self.found) = (looked_at, found);
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{Clocks, StateMachine, Timestamp};

    use super::*;

    #[test]
    fn looks_go_on_where_the_last_one_ended_and_find_each_expired_key() {
        let key = |of: usize| Key::from(format!("{of:05}").as_str());
        let keys = 2 * LOOKED_AT;
        let deadline = |of: usize| Value::from(if of.is_multiple_of(16) { 5 } else { 10 });
        let writes = (0..keys).flat_map(|of| {
            [(key(of), Some(Value::from("1"))), (key(of).deadline(), Some(deadline(of)))]
        });
        let (writes, reads, unchanged) = (writes.collect(), Vec::new(), Vec::new());
        let writing = Operation::Transact { reads, writes, unchanged };
        let (store, _) = StateMachine::default().after(&writing);
        let at = |time| Contents::Log(store.showing(Clocks::new(Timestamp(0), Timestamp(time))));
        let (mut seen, mut found) = (Seen::default(), 0);
        for _ in 0..2 {
            seen.go_on(&at(7));
            found += seen.found.len();
        }
        assert_eq!(found, keys / 16);
        seen.go_on(&at(10));
        assert_eq!((seen.looked_at, seen.found.len()), (0, 0), "the end was reached");
        seen.go_on(&at(10));
        assert_eq!(seen.found.len(), MOST_AT_ONCE);
    }
}
