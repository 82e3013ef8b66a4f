//! Specifies how long a key lasts in real time, and what a read of its TTL returns.
//!
//! A TTL starts between its request and its answer, and never ends early. It may end late, because
//! a cluster stops counting time during a restart or a failover. But once the cluster counts
//! steadily again, at most the whole TTL remains. An absolute deadline passes between the times at
//! which the fastest and the slowest wall clock show it.

use std::ops::RangeInclusive;

use holdfast_contract::vocabulary::{Key, Operation, Timed, Until, Value};

use crate::register::{Register, number};

/// A time, or a duration. It is wide enough for sums of the greatest TTLs and clock readings.
pub(crate) type Ticks = i128;

/// A time after all others.
pub(crate) const NEVER: Ticks = 1 << 100;

/// A store may shorten a longer TTL or a later deadline to this one, which is over a hundred
/// million years of milliseconds.
const FAR: Ticks = 4_000_000_000_000_000_000;

/// A TTL register holds an absolute deadline as this number plus the time of day. A smaller number
/// is a cluster time.
const ABSOLUTE: Ticks = 5_000_000_000_000_000_000;

/// What is known about the time at which a request was handled.
#[derive(Clone, Copy)]
pub(crate) struct Timing {
    pub(crate) began: Ticks,
    pub(crate) ended: Ticks,
    /// Since when the cluster has lost no time.
    pub(crate) steady_since: Ticks,
    /// By how much the slowest and the fastest wall clock are ahead.
    pub(crate) wall_clocks: (Ticks, Ticks),
}

/// When a key expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Expiry {
    pub(crate) earliest: Ticks,
    /// The latest time, if the cluster loses no time.
    latest: Ticks,
    asked: Asked,
    /// Whether it may have passed when it was set. The same update then deletes the key.
    pub(crate) may_be_past: bool,
}

/// How a client has given a key's expiry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Asked {
    Ttl(Ticks),
    TimeOfDay(Ticks),
    /// The content of a TTL register, which a transaction writes back in order to keep the TTL.
    ClusterTime(Ticks),
}

impl Timing {
    pub(crate) fn after(self, ttl: u64) -> Expiry {
        let ttl = Ticks::from(ttl);
        Expiry {
            earliest: self.began + ttl.min(FAR),
            latest: self.ended + ttl,
            asked: Asked::Ttl(ttl),
            may_be_past: ttl == 0,
        }
    }

    pub(crate) fn at(self, time_of_day: Ticks) -> Expiry {
        let (slowest, fastest) = self.wall_clocks;
        let (earliest, latest) = (time_of_day.min(FAR) - fastest, time_of_day - slowest);
        Expiry {
            earliest,
            latest,
            asked: Asked::TimeOfDay(time_of_day),
            may_be_past: earliest <= self.ended,
        }
    }

    /// The expiry that a transaction sets by writing `value` to a TTL register.
    pub(crate) fn written(self, value: &Value) -> Option<Expiry> {
        written_ttl(value).map(|ttl| self.after(ttl)).or_else(|| {
            Some(match Ticks::from(number(value)?) {
                ..0 => return None,
                // Clients cannot know how far the cluster time is behind.
                time @ ..ABSOLUTE => Expiry {
                    earliest: 0,
                    latest: NEVER - 1,
                    asked: Asked::ClusterTime(time),
                    may_be_past: true,
                },
                number => self.at(number - ABSOLUTE),
            })
        })
    }

    /// The time that a key may have left when the request is handled.
    pub(crate) fn remaining(self, expiry: Option<Expiry>) -> RangeInclusive<Ticks> {
        let Some(Expiry { earliest, latest, asked, .. }) = expiry else { return NEVER..=NEVER };
        let most = match asked {
            Asked::Ttl(ttl) => ttl.min(latest.max(self.steady_since + ttl) - self.began),
            Asked::TimeOfDay(_) | Asked::ClusterTime(_) => latest - self.began,
        };
        (earliest - self.ended).max(0).min(most.max(0))..=most.max(0)
    }

    /// The numbers that a key's TTL register may show, if the same request reads this
    /// `cluster_time`. A client computes the TTL as the difference.
    pub(crate) fn shown(self, expiry: Expiry, cluster_time: Option<i64>) -> RangeInclusive<Ticks> {
        match (expiry.asked, cluster_time.map(Ticks::from)) {
            (Asked::TimeOfDay(time), _) => ABSOLUTE + time.min(FAR)..=ABSOLUTE + time,
            (Asked::ClusterTime(time), _) => time..=time,
            (Asked::Ttl(_), None) => 0..=ABSOLUTE - 1,
            (Asked::Ttl(_), Some(now)) => {
                let (least, most) = self.remaining(Some(expiry)).into_inner();
                // A stale read may find a key whose TTL has ended.
                (if least == 0 { 0 } else { now + least })..=(now + most).min(ABSOLUTE - 1)
            }
        }
    }
}

/// A transaction writes a TTL of five ticks as `+5`.
fn written_ttl(value: &Value) -> Option<u64> {
    str::from_utf8(value.as_bytes().strip_prefix(b"+")?).ok()?.parse().ok()
}

/// The relative TTLs that `operation` asks for.
#[must_use]
pub fn ttls(operation: &Operation) -> Vec<u64> {
    let is_ttl = |name: &Key| matches!(Register::of(name), Register::Ttl(_));
    if let Operation::Transact { writes, .. } = operation {
        let ttls = writes.iter().filter(|(name, _)| is_ttl(name));
        ttls.filter_map(|(_, value)| written_ttl(value.as_ref()?)).collect()
    } else if let Some(Timed { until: Until::After(ttl), .. }) = Timed::of(operation) {
        vec![ttl]
    } else {
        Vec::new()
    }
}
