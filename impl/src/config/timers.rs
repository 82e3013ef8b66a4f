//! Defines how long each timer runs. The node's event loop measures that time; the state machines
//! see only ticks.

use std::time::Duration;

/// The durations of a replica's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timers {
    /// One tick of the state machine's clock. Leases are counted in ticks.
    pub tick: Duration,
    /// The interval between heartbeats, and between retransmissions of unacknowledged messages.
    pub heartbeat: Duration,
    /// The minimum election timeout: how long a peer has to be silent before it is suspected.
    pub suspect: Duration,
    /// The maximum election timeout. Each timeout is chosen at random from the range, so that
    /// replicas seldom time out together.
    pub suspect_at_most: Duration,
    /// How long a candidate waits for votes.
    pub decide: Duration,
    /// How long a leader waits for acknowledgements before `ack-timeout` applies.
    pub ack_timeout: Duration,
    /// How long a follower may be silent before the leader evicts it.
    pub evict: Duration,
    /// How long a leader may be silent before the controller appoints another.
    pub appoint: Duration,
    /// The interval of syncs that no acknowledgement waits for.
    pub lazy_sync: Duration,
    /// The maximum delay of messages that no client waits for, so that they leave together.
    pub linger: Duration,
    /// How long a coordinator waits for the replicas of a key before it asks fallback replicas
    /// (sloppy quorum).
    pub fallback: Duration,
    /// How long a coordinator waits before it gives up.
    pub deadline: Duration,
    /// The interval between two attempts to hand a hint to its owner.
    pub handoff: Duration,
    /// How long hints are kept after the last one, if they expire.
    pub expire_hints: Duration,
    /// The maximum interval between two rounds of anti-entropy.
    pub compare: Duration,
    /// How long tombstones are kept after the last write, if they expire.
    pub reap: Duration,
}

impl Timers {
    /// Converts `duration` to ticks.
    #[must_use]
    pub(crate) fn in_ticks(&self, duration: Duration) -> u64 {
        let ticks = duration.as_nanos() / self.tick.as_nanos().max(1);
        u64::try_from(ticks).unwrap_or(u64::MAX)
    }
}

impl Default for Timers {
    fn default() -> Self {
        Self {
            tick: Duration::from_millis(1),
            heartbeat: Duration::from_millis(50),
            suspect: Duration::from_millis(500),
            suspect_at_most: Duration::from_millis(1_000),
            decide: Duration::from_millis(200),
            ack_timeout: Duration::from_millis(1_000),
            evict: Duration::from_millis(1_000),
            appoint: Duration::from_millis(1_000),
            lazy_sync: Duration::from_millis(1_000),
            linger: Duration::from_millis(1),
            fallback: Duration::from_millis(200),
            deadline: Duration::from_millis(1_000),
            handoff: Duration::from_millis(1_000),
            expire_hints: Duration::from_secs(3 * 60 * 60),
            compare: Duration::from_millis(1_000),
            reap: Duration::from_secs(24 * 60 * 60),
        }
    }
}

/// The range of a timer's random duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Patience {
    /// The minimum duration.
    pub at_least: Duration,
    /// The maximum duration.
    pub at_most: Duration,
}

impl Patience {
    /// A fixed duration.
    #[must_use]
    pub const fn exactly(duration: Duration) -> Self {
        Self { at_least: duration, at_most: duration }
    }
}

/// Parses a duration such as `50ms`, `2s` or `250us`.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    let duration = holdfast_text::duration(text).map_err(|_| {
        format!("\"{text}\" is not a duration: write a number and a unit, such as 50ms or 2s")
    })?;
    let longest = Duration::from_secs(24 * 60 * 60);
    match duration {
        Duration::ZERO => Err(format!("\"{text}\": a duration must be greater than zero")),
        long if long > longest => Err(format!("\"{text}\" is longer than a day")),
        usable => Ok(usable),
    }
}
