//! Leaders record the [cluster time](crate::vocabulary::Clocks) in a reserved key, so that the log
//! replicates it to all replicas. On request, they also record their time of day, so that scripts
//! at all nodes see one clock.

use super::StateMachine;
use super::expiry::from_now;
use crate::vocabulary::{
    Clocks, Deadline, Key, LogPosition, Operation, Reserved, Timestamp, Value,
};

/// The longest step back of the time of day that the log hides, in microseconds. Without a limit,
/// one leader whose clock is a year ahead would stop the logged time for a year.
const HIDDEN_STEP: i64 = 1_000_000;

impl StateMachine {
    /// Completes an update that a leader is about to append to the log of this store. It is
    /// [stamped](Operation::stamp), and a [request for the time of day](Reserved::TimeRequest) in
    /// it is answered.
    pub fn stamp(&self, operation: &mut Operation, clocks: Clocks) {
        if let Some(writes) = operation.writes_mut() {
            self.log_time_of_day(writes, clocks);
        }
        operation.stamp(clocks);
    }

    fn log_time_of_day(&self, writes: &mut Vec<(Key, Option<Value>)>, clocks: Clocks) {
        let requests = writes.extract_if(.., |(key, _)| key.as_bytes() == Reserved::TIME_REQUEST);
        let Some((request, least)) = requests.last() else { return };
        let register = Reserved::TimeOfDay.key();
        let now = i64::try_from(clocks.wall().0.saturating_mul(1_000)).unwrap_or(i64::MAX);
        let earlier = least.iter().chain(self.read(&register)).filter_map(Value::as_number);
        let time = earlier.filter(|it| it.saturating_sub(now) <= HIDDEN_STEP).fold(now, i64::max);
        writes.push((register, Some(Value::from(time))));
        if self.read(&request).is_some() {
            writes.push((request, None));
        }
    }

    /// The last logged cluster time with the position of its entry, if there is one.
    #[must_use]
    pub fn timestamp(&self) -> Option<(LogPosition, Timestamp)> {
        // Most stores have no reserved register at all.
        self.registers.first().filter(|first| first.as_bytes() <= Reserved::LAST)?;
        let content = self.registers.get(&Key::cluster_time())?;
        Some((content.written, Deadline::of(&content.value)?.reading()))
    }

    /// A copy of the store whose cluster time register holds the current cluster time.
    #[must_use]
    pub fn showing(&self, clocks: Clocks) -> Self {
        let mut store = self.clone();
        if let Some(now) = clocks.cluster() {
            let written = self.timestamp().map_or(LogPosition::ZERO, |(written, _)| written);
            let value = Deadline::Cluster(now).value();
            store.registers.insert(Key::cluster_time(), super::Content { value, written });
        }
        store
    }

    /// Makes the time of day the cluster time, where the cluster time was `lag` ticks behind it.
    /// Every key keeps its time of expiry.
    pub fn reset_cluster_time(&mut self, lag: i64) {
        let before = self.clone();
        for (name, _) in before.deadlines_after(None, Timestamp(0)) {
            if let Some(Deadline::Cluster(at)) = before.read(name).and_then(Deadline::of) {
                let value = Deadline::Cluster(Timestamp(at.0.saturating_add_signed(lag))).value();
                self.registers
                    .insert(name.clone(), super::Content { value, written: before.written(name) });
            }
        }
        self.registers.set(Key::cluster_time(), None);
    }

    /// The store on which to execute an `operation` that reads the cluster time. Returns `None` if
    /// this store can be used unchanged.
    #[must_use]
    pub fn shown_to(&self, operation: &Operation, clocks: Clocks) -> Option<Self> {
        operation.reads_cluster_time().then(|| self.showing(clocks))
    }
}

impl Operation {
    pub(super) fn reads_cluster_time(&self) -> bool {
        matches!(self, Self::Transact { reads, .. } if reads.iter().any(Key::is_cluster_time))
    }

    /// Whether this update, as a leader has logged it, writes the cluster time.
    #[must_use]
    pub fn is_stamped(&self) -> bool {
        self.writes().iter().any(|(key, _)| key.is_cluster_time())
    }

    /// Completes an update that a leader is about to append: each TTL in it counts from the
    /// leader's cluster time, and that time is logged with it.
    pub fn stamp(&mut self, clocks: Clocks) {
        if let Some(writes) = self.writes_mut() {
            stamp(writes, clocks);
        }
    }

    /// The writes of a transaction. Other operations have none.
    pub(super) fn writes(&self) -> &[(Key, Option<Value>)] {
        if let Self::Transact { writes, .. } = self {
            writes
        } else if let Self::Certify(executed) = self {
            &executed.writes
        } else {
            &[]
        }
    }

    fn writes_mut(&mut self) -> Option<&mut Vec<(Key, Option<Value>)>> {
        if let Self::Transact { writes, .. } = self {
            Some(writes)
        } else if let Self::Certify(executed) = self {
            Some(&mut executed.writes)
        } else {
            None
        }
    }
}

fn stamp(writes: &mut Vec<(Key, Option<Value>)>, clocks: Clocks) {
    let Some(now) = clocks.cluster() else { return };
    let mut is_stamped = false;
    for (_, value) in writes.iter_mut().filter(|(key, _)| key.timed().is_some()) {
        if let Some(ticks) = value.as_ref().and_then(from_now) {
            (*value, is_stamped) = (Some(clocks.after(ticks).value()), true);
        }
    }
    is_stamped |= writes.extract_if(.., |(key, _)| key.is_cluster_time()).count() > 0;
    if is_stamped {
        writes.push((Key::cluster_time(), Some(Deadline::Cluster(now).value())));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_logged_time_of_day_follows_the_leader_and_hides_only_small_steps_back() {
        let request = |least: i64| {
            let writes = vec![(Reserved::TimeRequest.key(), Some(Value::from(least)))];
            Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() }
        };
        // A leader of an earlier release has stored a request.
        let mut store = StateMachine::default().after(&request(0)).0;
        for (wall, least, logged) in [
            (5_000, 0, 5_000_000),
            (5_000, 5_000_003, 5_000_003),
            (4_001, 0, 5_000_003),
            (5_001, 5_000_004, 5_001_000),
            (4_000, 5_001_001, 4_000_000),
        ] {
            let mut operation = request(least);
            store.stamp(&mut operation, Clocks::new(Timestamp(wall), Timestamp(7)));
            store = store.after(&operation).0;
            let expected = (&Reserved::TimeOfDay.key(), &Value::from(logged));
            assert_eq!(Vec::from_iter(store.registers()), [expected]);
        }
    }
}
