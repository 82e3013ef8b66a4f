//! The two clocks by which keys expire.
//!
//! A TTL such as "30 seconds" must last that long even if the next leader's clock is a minute
//! ahead. So it is measured in *cluster time*, as in LogCabin: the leader writes the cluster time
//! into the log, and each replica adds only what has elapsed on its own clock since it saw that
//! timestamp. Cluster time may fall behind, for example while all nodes are down, but it never runs
//! ahead.
//!
//! A deadline such as "at noon" names a time of day, and is compared with the wall clock.

use super::{Timestamp, Value};

/// The readings of one replica's clocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clocks {
    wall: Timestamp,
    cluster: Option<Timestamp>,
}

impl Clocks {
    /// The readings of a replica that keeps cluster time as well as the time of day.
    #[must_use]
    pub const fn new(wall: Timestamp, cluster: Timestamp) -> Self {
        Self { wall, cluster: Some(cluster) }
    }

    /// The readings of a replica that keeps no cluster time, and measures all TTLs by its wall
    /// clock.
    #[must_use]
    pub const fn only_wall(wall: Timestamp) -> Self {
        Self { wall, cluster: None }
    }

    pub(super) const fn wall(self) -> Timestamp {
        self.wall
    }

    /// The cluster time, if it is kept.
    #[must_use]
    pub const fn cluster(self) -> Option<Timestamp> {
        self.cluster
    }

    /// The deadline that is `ticks` from now.
    #[must_use]
    pub fn after(self, ticks: u64) -> Deadline {
        Deadline::Cluster(self.cluster.unwrap_or(self.wall).plus(ticks))
    }

    /// The deadline at a time of day.
    #[must_use]
    pub const fn at(self, time: Timestamp) -> Deadline {
        if self.cluster.is_some() { Deadline::Wall(time) } else { Deadline::Cluster(time) }
    }

    /// The ticks until a deadline, or 0 if it has passed.
    #[must_use]
    pub fn until(self, deadline: Deadline) -> u64 {
        match deadline {
            Deadline::Cluster(at) => at.0.saturating_sub(self.cluster.unwrap_or(self.wall).0),
            Deadline::Wall(at) => at.0.saturating_sub(self.wall.0),
        }
    }

    /// The time of day at which a deadline passes.
    #[must_use]
    pub fn time_of(self, deadline: Deadline) -> Timestamp {
        match deadline {
            Deadline::Cluster(_) => self.wall.plus(self.until(deadline)),
            Deadline::Wall(at) => at,
        }
    }
}

/// When a key expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deadline {
    /// At this cluster time. Cluster time begins as the time of day, so the deadlines of earlier
    /// releases are of this kind.
    Cluster(Timestamp),
    /// At this time of day.
    Wall(Timestamp),
}

/// The offset that marks a stored deadline as a time of day. An earlier release reads the sum as a
/// deadline in the far future.
const WALL: u64 = 5_000_000_000_000_000_000;

impl Deadline {
    /// Decodes a stored deadline. Returns `None` unless `value` is a non-negative number.
    #[must_use]
    pub fn of(value: &Value) -> Option<Self> {
        let number = u64::try_from(value.as_number()?).ok()?;
        Some(match number.checked_sub(WALL) {
            Some(time) => Self::Wall(Timestamp(time)),
            None => Self::Cluster(Timestamp(number)),
        })
    }

    /// Encodes the deadline for storage, as decimal text.
    #[must_use]
    pub fn value(self) -> Value {
        let number = match self {
            Self::Cluster(at) => at.0.min(WALL - 1),
            Self::Wall(at) => at.0.saturating_add(WALL),
        };
        Value::from(i64::try_from(number).unwrap_or(i64::MAX))
    }

    /// The time of expiry, on the clock that this deadline refers to.
    #[must_use]
    pub const fn reading(self) -> Timestamp {
        let (Self::Cluster(at) | Self::Wall(at)) = self;
        at
    }
}
