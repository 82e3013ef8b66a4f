//! The network link into one simulated machine: its capacity, its queue, and the bytes that it has
//! carried.

use std::time::Duration;

use holdfast_node::moment::Moment;
use holdfast_node::random::Random;

use super::chance::any;

/// The headers of IPv4 and UDP, in bytes.
const HEADERS: u64 = 28;

/// The limits of a narrow link.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Capacity {
    pub(crate) bytes_a_second: u64,
    /// A datagram that would have to wait longer than this is dropped, as by a router with a full
    /// buffer.
    pub(crate) queue: Duration,
}

impl Capacity {
    pub(crate) fn any(random: &mut Random) -> Self {
        Self {
            bytes_a_second: any(random, &[200_000, 1_000_000]),
            queue: Duration::from_millis(any(random, &[100, 2_000])),
        }
    }

    /// How long the link needs for so many bytes.
    pub(crate) fn time_for(self, bytes: u64) -> Duration {
        Duration::from_nanos(bytes * 1_000_000_000 / self.bytes_a_second)
    }
}

/// A link that all senders to one machine share. It is unlimited until it gets a capacity.
pub(crate) struct Link {
    pub(crate) capacity: Option<Capacity>,
    /// When the last queued datagram has passed.
    free_at: Moment,
    /// The bytes of all datagrams that were not dropped.
    pub(crate) carried: u64,
}

impl Link {
    pub(crate) const fn new(capacity: Option<Capacity>) -> Self {
        Self { capacity, free_at: Moment(0), carried: 0 }
    }

    /// Queues a datagram of `length` bytes. Returns the time until it has passed, unless it is
    /// dropped.
    pub(crate) fn carry(&mut self, length: usize, now: Moment) -> Option<Duration> {
        let bytes = length as u64 + HEADERS;
        if let Some(capacity) = self.capacity {
            if self.free_at > now + capacity.queue {
                return None;
            }
            self.free_at = self.free_at.max(now) + capacity.time_for(bytes);
        }
        self.carried += bytes;
        Some(self.free_at - now)
    }
}
