//! Keeps a leader's heartbeats going while its messages wait for the disk.
//!
//! A sync may take longer than the election timeout, and followers would then depose a healthy
//! leader. So the node resends its last heartbeats. This is safe because the network may duplicate
//! any message anyway. The heartbeats were sent before, so they claim nothing that is not on disk.
//!
//! If a sync takes too long, the node stops repeating heartbeats and sends no other messages
//! either, so that a leader whose disk hangs is deposed.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

use crate::config::Timers;
use crate::moment::Moment;

/// The number of repetitions within the least election timeout.
const WITHIN_SUSPECT: u32 = 4;

/// The maximum number of repetitions of one heartbeat.
const AT_MOST: u32 = 16;

/// The minimum interval between repetitions.
const LEAST_INTERVAL: Duration = Duration::from_millis(5);

/// The time between two repetitions.
pub(super) fn interval(timers: &Timers) -> Duration {
    (timers.suspect / WITHIN_SUSPECT).max(LEAST_INTERVAL)
}

/// How long a replica keeps sending heartbeats while its disk hangs.
pub(in crate::driver) fn patience_with_disk(timers: &Timers) -> Duration {
    interval(timers) * AT_MOST
}

/// The last heartbeat to each replica.
pub(super) struct Heartbeats<M>(BTreeMap<ReplicaId, Last<M>>);

struct Last<M> {
    heartbeat: M,
    /// When a message that contains this heartbeat was last released, and when the heartbeat or a
    /// repetition was last sent.
    released_at: Moment,
    told_at: Moment,
}

impl<M> Default for Heartbeats<M> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<M: Clone> Heartbeats<M> {
    /// Notes that a message to `to` was released. `heartbeat` computes what may be repeated of it.
    pub(super) fn note(
        &mut self,
        to: ReplicaId,
        (now, interval): (Moment, Duration),
        heartbeat: impl FnOnce() -> Option<M>,
    ) {
        // One heartbeat per interval is enough.
        if self.0.get(&to).is_none_or(|last| now >= last.released_at + interval / 2)
            && let Some(heartbeat) = heartbeat()
        {
            self.0.insert(to, Last { heartbeat, released_at: now, told_at: now });
        }
    }

    /// The heartbeats that are due to be repeated.
    pub(super) fn due(&mut self, now: Moment, interval: Duration) -> Vec<(ReplicaId, M)> {
        // A replica that no longer leads sends no new ones.
        self.0.retain(|_, last| now < last.released_at + interval * AT_MOST);
        let mut due = Vec::new();
        for (to, last) in &mut self.0 {
            if now >= last.told_at + interval {
                last.told_at = now;
                due.push((*to, last.heartbeat.clone()));
            }
        }
        due
    }

    pub(super) fn deadline(&self, interval: Duration) -> Option<Moment> {
        self.0.values().map(|last| last.told_at + interval).min()
    }
}
