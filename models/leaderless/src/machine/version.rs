//! How a coordinator chooses the version of an update.

use super::step::Turn;
use crate::{Register, Versions};
use holdfast_contract::vocabulary::{Author, Key, LogPosition, Token, Version};

/// A session token packs a hybrid clock's time and counter as `time * TICKS + counter`. The counter gets 16 bits and the time 48,
/// as in Kulkarni et al. 2014.
const TICKS: u64 = 1 << 16;

impl Turn<'_> {
    /// Issues the version for the update `author` of `key`. `found` is the result of the query phase, and is empty if there was
    /// none.
    ///
    /// # Other settings
    /// - `versions single-writer`: a new version has the client's request number as `time`, and `tick := 0`. With this and every
    ///   other value of `versions` except `query`, `Write` and `Delete` skip the query phase and store at once.
    /// - `versions wall-clock`: a new version has `time := now`, the coordinator's clock reading, and `tick := 0`.
    /// - `versions commit-wait=U`: versions are chosen as with `wall-clock`. While `now ≤ time + U`, rule 2.6 arms `CommitWait`
    ///   instead of replying, so that every clock has passed the version when the client gets the reply.
    /// - `versions hybrid-clock`: the durable field `clock` is a hybrid logical clock, a pair `(time, tick)`. To issue a version,
    ///   set `clock := (now, 0)` if `now > time`, and otherwise `clock := (time, tick + 1)`. The version gets the new pair. The
    ///   replica also raises `clock` to every version that it sees, and persists each change of `clock`.
    /// - `versions hybrid-clock-with-token`: versions are chosen as with `hybrid-clock`. In addition, each reply carries `clock`
    ///   in its session token, as `time` × 2¹⁶ + `tick`, and a coordinator raises `clock` to the token of each request.
    /// - `versions siblings`: each update is identified by a *dot*: its coordinator (`origin`) and a counter (`time`). The
    ///   counter is 1 more than the highest of this coordinator's counters in `issued[key]`, in its own register, and in the
    ///   client's causal context. Persist the counter as `issued[key]`. The new register's `seen` is the union of the new dot,
    ///   the client's context, and `found.seen`. A read returns all values, and adds `found.seen` to the client's context. The
    ///   client's context is the one in the request, or else the coordinator's entry in `shown`.
    pub(crate) fn issue(&mut self, author: Author, key: &Key, found: &Register) -> Version {
        let (time, tick) = match self.policy.versions {
            Versions::SingleWriter => (author.request.0, 0),
            Versions::Query => {
                let highest = found.latest().map_or(0, |cell| cell.version.time);
                // After a restart, a repeated request may find another register and compute another value. The incarnation keeps
                // the versions of the two attempts distinct.
                (highest.saturating_add(1), self.replica.durable.incarnation)
            }
            Versions::WallClock | Versions::CommitWait { .. } => (self.now.0, 0),
            Versions::HybridClock | Versions::HybridClockWithToken => self.hybrid_time(),
            Versions::Siblings => (self.next_dot(author, key), 0),
        };
        Version { time, tick, author, origin: self.me }
    }

    /// Advances the hybrid clock for a new version: to the physical clock if that is ahead, and otherwise by one step of the
    /// counter.
    fn hybrid_time(&mut self) -> (u64, u64) {
        let (time, tick) = self.replica.durable.clock;
        let next = if self.now.0 > time { (self.now.0, 0) } else { (time, tick.saturating_add(1)) };
        self.replica.durable.clock = next;
        self.persist();
        next
    }

    /// Raises the hybrid clock to the highest version in `register`, so that this replica's later updates get higher versions.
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

    /// Raises the hybrid clock to the time in a client's session token, which may come from another coordinator.
    pub(crate) fn observe_token(&mut self, Token(LogPosition(told)): Token) {
        if self.policy.versions == Versions::HybridClockWithToken {
            self.observe_time((told / TICKS, told % TICKS));
        }
    }

    /// The session token for a reply. It carries the hybrid clock, which the client passes on to its next coordinator.
    pub(crate) fn token(&self) -> Token {
        if self.policy.versions != Versions::HybridClockWithToken {
            return Token::default();
        }
        let (time, tick) = self.replica.durable.clock;
        Token(LogPosition(time.saturating_mul(TICKS).saturating_add(tick)))
    }

    /// Issues this replica's next dot counter for `key`. The counter exceeds those that the replica has issued, and also those in
    /// the client's context: an update whose dot already counted as seen would be dropped in a merge.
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
