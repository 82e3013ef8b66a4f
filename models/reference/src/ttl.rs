//! Specifies how long a key lasts in real time.
//!
//! A TTL starts between its request and its answer, and never ends early. It may end late, because a cluster stops counting time
//! during a restart or a failover. But once the cluster counts steadily again, at most the whole TTL remains. An absolute deadline
//! passes between the times at which the fastest and the slowest wall clock show it.

use std::ops::RangeInclusive;

use holdfast_contract::vocabulary::{Key, Operation, Timed, Until, Value};

/// A time after all others.
pub(crate) const NEVER: i64 = i64::MAX;

/// What is known about the time at which a request was handled.
#[derive(Clone, Copy)]
pub(crate) struct Timing {
    pub(crate) began: i64,
    pub(crate) ended: i64,
    /// Since when the cluster has lost no time.
    pub(crate) steady_since: i64,
    pub(crate) wall_clocks: (i64, i64),
}

/// When a key expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Expiry {
    pub(crate) earliest: i64,
    /// The latest time, if the cluster loses no time.
    latest: i64,
    /// `None` for an absolute deadline.
    ttl: Option<i64>,
}

impl Timing {
    pub(crate) fn after(self, ttl: u64) -> Expiry {
        let [earliest, latest] = [self.began, self.ended].map(|it| it.saturating_add(ticks(ttl)));
        Expiry { earliest, latest, ttl: Some(ticks(ttl)) }
    }

    pub(crate) fn at(self, time_of_day: u64) -> Expiry {
        let (slowest, fastest) = self.wall_clocks;
        let [earliest, latest] = [fastest, slowest].map(|it| ticks(time_of_day).saturating_sub(it));
        Expiry { earliest, latest, ttl: None }
    }

    /// The time that a key may have left when the request is handled.
    pub(crate) fn remaining(self, expiry: Option<Expiry>) -> RangeInclusive<i64> {
        let Some(Expiry { earliest, latest, ttl }) = expiry else { return NEVER..=NEVER };
        let most = match ttl {
            Some(ttl) => ttl.min(latest.max(self.steady_since.saturating_add(ttl)) - self.began),
            None => latest.saturating_sub(self.began),
        };
        earliest.saturating_sub(self.ended).max(0).min(most.max(0))..=most.max(0)
    }
}

pub(crate) fn ticks(time: u64) -> i64 {
    time.try_into().unwrap_or(NEVER)
}

/// In a transaction, the name `\0expires:x` stands for the TTL of `x`. Returns that key.
pub(crate) fn owner(name: &Key) -> Option<Key> {
    name.as_bytes().strip_prefix(b"\0expires:").map(Key::from)
}

/// A transaction writes a TTL of five ticks as `+5`.
pub(crate) fn written_ttl(value: &Value) -> Option<u64> {
    str::from_utf8(value.as_bytes().strip_prefix(b"+")?).ok()?.parse().ok()
}

/// The relative TTLs that `operation` asks for.
#[must_use]
pub fn ttls(operation: &Operation) -> Vec<u64> {
    if let Operation::Transact { writes, .. } = operation {
        let ttls = writes.iter().filter(|(name, _)| owner(name).is_some());
        ttls.filter_map(|(_, value)| written_ttl(value.as_ref()?)).collect()
    } else if let Some(Timed { until: Until::After(ttl), .. }) = Timed::of(operation) {
        vec![ttl]
    } else {
        Vec::new()
    }
}
