//! Chooses the version that a coordinator gives to an update.

use super::step::StepContext;
use crate::{Register, Versions};
use holdfast_contract::vocabulary::{Author, Key, LogPosition, Token, Version};

/// A session token, which a client passes from each reply to its next request, packs a hybrid
/// clock's time and counter as `time * TICKS + counter`. The counter gets 16 bits and the time 48,
/// as in Kulkarni et al. 2014.
const TICKS: u64 = 1 << 16;

/// More dots than a replica issues for one key between two recoveries.
const SKIPPED_DOTS: u64 = 1 << 40;

impl StepContext<'_> {
    /// Issues the version for an update of `key` with the request id `author`. `found` is the
    /// result of the query phase, and is empty if that phase was skipped.
    ///
    /// # Other settings
    /// - `versions single-writer`: a new version has the client's request number as `time`, and
    ///   `tick := 0`. `Write` and `Delete` skip the query phase and start with the store phase.
    ///   They also skip it with every other value of the setting `versions`, except `query`.
    /// - `versions wall-clock`: a new version has `time := now`, the coordinator's clock reading,
    ///   and `tick := 0`.
    /// - `versions commit-wait=U`: versions are chosen as with `wall-clock`, but the coordinator
    ///   delays its reply until every clock has passed the version's time. While `now ≤ time + U`,
    ///   where U is the clock uncertainty, it arms the timer `CommitWait` instead of replying (rule
    ///   2.6).
    /// - `versions hybrid-clock`: the durable field `clock` is a hybrid logical clock, a pair
    ///   `(time, tick)`. To issue a version, set `clock := (now, 0)` if `now > time`, and otherwise
    ///   `clock := (time, tick + 1)`. The version gets the new pair. The replica also raises
    ///   `clock` to every version that it sees, and persists each change of `clock`.
    /// - `versions hybrid-clock-with-token`: versions are chosen as with `hybrid-clock`. In
    ///   addition, each reply has a session token, which the client sends with its next request.
    ///   The token is the coordinator's hybrid clock (`clock`), encoded as `time` × 2¹⁶ + `tick`. A
    ///   coordinator raises its own clock to the token of each request.
    /// - `versions siblings`: to choose the counter of a new dot, the coordinator adds 1 to the
    ///   highest counter that it has used for the key. It looks for its earlier counters in
    ///   `issued[key]`, in its own copy of the key, and in the client's causal context. A recovery
    ///   clears `issued`, and sets `dot_base` to its nonce, or to 1,000 × (100 − nonce) if the
    ///   nonce is below 100. From then on, the counter also exceeds `dot_base`. If the copy or
    ///   the client's context has a counter above both `dot_base` and `issued[key]`, the
    ///   coordinator skips the next 2⁴⁰ + (`dot_base` mod 2⁴⁰) counters after it. It persists
    ///   the new counter as `issued[key]`. The update's causal context `seen` is the union of the
    ///   new dot, the client's context, and the context from the query phase (`found.seen`). A read
    ///   returns all siblings, and adds `found.seen` to the client's context only if it succeeds.
    ///   The client's context comes from the request, or else from the coordinator's record for
    ///   that client (`shown`).
    pub(crate) fn issue(&mut self, author: Author, key: &Key, found: &Register) -> Version {
        let (time, tick) = match self.policy.versions {
            Versions::SingleWriter => (author.request.0, 0),
            Versions::Query => {
                let highest = found.latest().map_or(0, |cell| cell.version.time);
                // After a restart, a repeated request may read a different value and therefore
                // write a different one. The restart counter (`incarnation`) keeps the versions of
                // the two attempts distinct.
                (highest.saturating_add(1), self.replica.durable.incarnation)
            }
            Versions::WallClock | Versions::CommitWait { .. } => (self.now.wall.0, 0),
            Versions::HybridClock | Versions::HybridClockWithToken => self.hybrid_time(),
            Versions::Siblings => (self.next_dot(author, key), 0),
        };
        Version { time, tick, author, origin: self.me }
    }

    /// Advances the hybrid clock for a new version: to the physical clock if that is ahead, and
    /// otherwise by one step of the counter.
    fn hybrid_time(&mut self) -> (u64, u64) {
        let (time, tick) = self.replica.durable.clock;
        let next = if self.now.wall.0 > time {
            (self.now.wall.0, 0)
        } else {
            (time, tick.saturating_add(1))
        };
        self.replica.durable.clock = next;
        self.persist();
        next
    }

    /// Raises the hybrid clock to the highest version in `register`, so that this replica's later
    /// updates get higher versions.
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

    /// Raises the hybrid clock to the time in a client's session token, which may come from another
    /// coordinator.
    pub(crate) fn observe_token(&mut self, Token(LogPosition(told)): Token) {
        if self.policy.versions == Versions::HybridClockWithToken {
            self.observe_time((told / TICKS, told % TICKS));
        }
    }

    /// The session token for a reply. It carries the hybrid clock, which the client passes on to
    /// its next coordinator.
    pub(crate) fn token(&self) -> Token {
        if self.policy.versions != Versions::HybridClockWithToken {
            return Token::default();
        }
        let (time, tick) = self.replica.durable.clock;
        Token(LogPosition(time.saturating_mul(TICKS).saturating_add(tick)))
    }

    /// Issues the counter for this replica's next update id (dot) for `key`. The counter exceeds
    /// those that the replica has issued, and also those in the client's causal context. Otherwise
    /// a merge would treat the new update as already replaced, and drop it.
    fn next_dot(&mut self, author: Author, key: &Key) -> u64 {
        let seen = self.held(key).seen.latest(self.me).max(self.known(author, key).latest(self.me));
        let durable = &mut self.replica.durable;
        let own = durable.issued.get(key).copied().unwrap_or_default().max(durable.dot_base);
        let last = if durable.dot_base > 0 && seen > own {
            // The clock was set back, so `seen` is from an earlier incarnation, whose next dots may
            // be in flight. Each incarnation skips a different distance.
            seen.saturating_add(SKIPPED_DOTS + durable.dot_base % SKIPPED_DOTS)
        } else {
            seen.max(own)
        };
        let next = last.saturating_add(1);
        durable.issued.insert(key.clone(), next);
        self.persist();
        next
    }
}
