//! Defines the counters that show operators how a node is serving its clients.

use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::latencies::Latencies;
use super::unsupported::Unsupported;

/// A counted event since the start of the gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counter {
    /// Accepted connections.
    Connections,
    /// Refused connections, above the limit.
    ConnectionsRefused,
    /// Connections closed because they were idle, did not read responses, or had to make room.
    ConnectionsStalled,
    /// Answered commands.
    Commands,
    /// Connections closed because of invalid commands.
    ProtocolErrors,
    /// Operations sent to this replica.
    AskedHere,
    /// Operations sent to other replicas.
    AskedElsewhere,
    /// Operations that failed or were refused.
    Failures,
    /// Operations of native clients.
    Datagrams,
    /// Datagrams dropped: of another protocol, version, cluster or key, or malformed.
    DatagramsDropped,
}

impl Counter {
    /// All counters with their names.
    pub const ALL: [(Self, &str); 10] = [
        (Self::Connections, "connections"),
        (Self::ConnectionsRefused, "connections_refused"),
        (Self::ConnectionsStalled, "connections_stalled"),
        (Self::Commands, "commands"),
        (Self::ProtocolErrors, "protocol_errors"),
        (Self::AskedHere, "asked_here"),
        (Self::AskedElsewhere, "asked_elsewhere"),
        (Self::Failures, "failures"),
        (Self::Datagrams, "datagrams"),
        (Self::DatagramsDropped, "datagrams_dropped"),
    ];
}

/// The counters. Any thread can read them.
#[derive(Debug, Default)]
pub struct Counters {
    counts: [AtomicU64; Counter::ALL.len()],
    open: AtomicUsize,
    failed_logins: AtomicU64,
    /// When the gateway's thread last looked at its sockets.
    polled: Mutex<Option<Instant>>,
    latencies: Latencies,
    pub(crate) unsupported: Unsupported,
}

impl Counters {
    /// The value of a counter.
    #[must_use]
    pub fn get(&self, counter: Counter) -> u64 {
        self.counts[counter as usize].load(Ordering::Relaxed)
    }

    /// The number of open connections.
    #[must_use]
    pub fn open(&self) -> usize {
        self.open.load(Ordering::Relaxed)
    }

    pub(super) fn set_open(&self, connections: usize) {
        self.open.store(connections, Ordering::Relaxed);
    }

    pub(crate) fn failed_logins(&self) -> u64 {
        self.failed_logins.load(Ordering::Relaxed)
    }

    pub(super) fn add_failed_logins(&self, count: u64) {
        self.failed_logins.fetch_add(count, Ordering::Relaxed);
    }

    /// How long the gateway's thread has not looked at its sockets. An idle one does so every
    /// second.
    pub(crate) fn silence(&self) -> Duration {
        let polled = *self.polled.lock().unwrap_or_else(PoisonError::into_inner);
        polled.map_or(Duration::ZERO, |at| at.elapsed())
    }

    pub(crate) fn set_polled(&self, now: Instant) {
        *self.polled.lock().unwrap_or_else(PoisonError::into_inner) = Some(now);
    }

    /// The latencies of operations, from their submission to their answer or timeout.
    #[must_use]
    pub(crate) const fn latencies(&self) -> &Latencies {
        &self.latencies
    }

    pub(super) fn count(&self, counter: Counter) {
        self.add(counter, 1);
    }

    pub(super) fn add(&self, counter: Counter, count: u64) {
        self.counts[counter as usize].fetch_add(count, Ordering::Relaxed);
    }
}
