//! Versions of updates.

use super::step::Turn;
use crate::{Register, Versions};
use holdfast_contract::vocabulary::{Author, Key, LogPosition, Token, Version};

/// A token holds a time and a counter below this (Kulkarni et al. 2014: 48 and 16 bits).
const TICKS: u64 = 1 << 16;

impl Turn<'_> {
    /// A version for an update of `key` by `author`, which has seen `found`.
    ///
    /// # Other settings
    /// - `versions single-writer`: `time` is the request's number, and `tick` 0. With any `versions` but `query`,
    ///   `Write` and `Delete` store at once, without `Ask`.
    /// - `versions wall-clock`: `time` is the coordinator's clock, and `tick` 0.
    /// - `versions commit-wait=U`: as `wall-clock`, and 2.6 arms `CommitWait` instead of answering, until the clock is
    ///   beyond `time` + U.
    /// - `versions hybrid-clock`: (`time`, `tick`) is (the clock, 0) if that is above `clock`, otherwise `clock` with
    ///   the next tick. `clock` is persisted, and rises to every version that the replica sees.
    /// - `versions hybrid-clock-with-token`: as `hybrid-clock`, and tokens carry `clock`, as `time` × 2¹⁶ + `tick`.
    /// - `versions siblings`: `time` is the next dot of this replica for the key, beyond `issued` and all that it or
    ///   the client has seen. `issued` is persisted. `seen` is that dot with the client's context, and found's. A read
    ///   shows all values, and adds found's `seen` to the client's context: that of the request, or else `shown`.
    pub(crate) fn issue(&mut self, author: Author, key: &Key, found: &Register) -> Version {
        let (time, tick) = match self.policy.versions {
            Versions::SingleWriter => (author.request.0, 0),
            Versions::Query => {
                let highest = found.latest().map_or(0, |cell| cell.version.time);
                // After a restart, the same request may find another version.
                (highest.saturating_add(1), self.replica.durable.incarnation)
            }
            Versions::WallClock | Versions::CommitWait { .. } => (self.now.0, 0),
            Versions::HybridClock | Versions::HybridClockWithToken => self.hybrid_time(),
            Versions::Siblings => (self.next_dot(author, key), 0),
        };
        Version { time, tick, author, origin: self.me }
    }

    /// The later of two times: the physical clock's, and the one just after the latest time seen.
    fn hybrid_time(&mut self) -> (u64, u64) {
        let (time, tick) = self.replica.durable.clock;
        let next = if self.now.0 > time { (self.now.0, 0) } else { (time, tick.saturating_add(1)) };
        self.replica.durable.clock = next;
        self.persist();
        next
    }

    /// Advances the hybrid clock to what it has seen.
    pub(crate) fn observe(&mut self, register: &Register) {
        let seen = register.cells.iter().map(|cell| (cell.version.time, cell.version.tick));
        self.observe_time(seen.max().unwrap_or_default());
    }

    fn observe_time(&mut self, seen: (u64, u64)) {
        match self.policy.versions {
            Versions::HybridClock | Versions::HybridClockWithToken => {
                if seen > self.replica.durable.clock {
                    self.replica.durable.clock = seen;
                    self.persist();
                }
            }
            Versions::SingleWriter
            | Versions::Query
            | Versions::WallClock
            | Versions::CommitWait { .. }
            | Versions::Siblings => {}
        }
    }

    /// Advances the hybrid clock to the latest time that a client was told, by this replica or another one.
    pub(crate) fn observe_token(&mut self, Token(LogPosition(told)): Token) {
        if self.policy.versions == Versions::HybridClockWithToken {
            self.observe_time((told / TICKS, told % TICKS));
        }
    }

    /// The latest time, for a client to hand on.
    pub(crate) fn token(&self) -> Token {
        if self.policy.versions != Versions::HybridClockWithToken {
            return Token::default();
        }
        let (time, tick) = self.replica.durable.clock;
        Token(LogPosition(time.saturating_mul(TICKS).saturating_add(tick)))
    }

    /// The next dot: beyond those that this replica has issued, and beyond any that a client claims to
    /// have seen of it. An update that counted as seen would vanish.
    fn next_dot(&mut self, author: Author, key: &Key) -> u64 {
        let seen = self.held(key).seen.latest(self.me).max(self.known(author, key).latest(self.me));
        let durable = &mut self.replica.durable;
        let last = durable.issued.get(key).map_or(seen, |issued| seen.max(*issued));
        let next = last.saturating_add(1);
        durable.issued.insert(key.clone(), next);
        self.persist();
        next
    }
}
