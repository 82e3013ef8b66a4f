//! Checks the replies to clients in a trace. The state machine must have produced each reply, and
//! the state that the reply depends on must have been on disk before the reply was sent.

use std::collections::VecDeque;

use holdfast_models::protocol::{Effects, Protocol, SyncPolicy};
use holdfast_models::vocabulary::{ClientId, Outcome, Refusal, Reply, Token};

use super::hasher::digest;

/// The replies of one replica, and the writes that they wait for.
#[derive(Default)]
pub(super) struct Replies {
    /// The replies that the state machine has produced and the node has not sent yet.
    given: VecDeque<Given>,
    /// The writes to the disk, and those that are synced.
    writes: Writes,
    /// The writes that the next reply waits for.
    needed: Writes,
    /// The number of replies that left.
    pub(super) left: u64,
}

struct Given {
    to: ClientId,
    reply: Reply,
    /// The writes that have to complete before the reply may be sent.
    needed: Writes,
}

/// Numbers of writes.
#[derive(Clone, Copy, Default)]
struct Writes {
    written: u64,
    synced: u64,
}

impl Replies {
    /// Discards the state that a crash loses.
    pub(super) fn restart(&mut self) {
        self.given.clear();
        self.needed = self.writes;
    }

    /// Adds the replies of a step.
    pub(super) fn add<P: Protocol>(&mut self, effects: &Effects<P>) {
        if let Some(persist) = &effects.persist {
            self.needed.written = self.writes.written + 1;
            if persist.sync == SyncPolicy::BeforeRelease {
                self.needed.synced = self.needed.written;
            }
        }
        let (needed, given) = (self.needed, effects.reply.iter().cloned());
        self.given.extend(given.map(|(to, reply)| Given { to, reply, needed }));
    }

    /// Handles a write of the durable state.
    pub(super) const fn wrote(&mut self, is_synced: bool) {
        self.writes.written += 1;
        if is_synced {
            self.synced(0);
        }
    }

    /// Handles a sync of all writes but the last `unsynced`.
    pub(super) const fn synced(&mut self, unsynced: u64) {
        self.writes.synced = self.writes.written.saturating_sub(unsynced);
    }

    /// Handles a reply that leaves.
    pub(super) fn leaves(&mut self, to: ClientId, left: u64) -> Result<(), String> {
        let is_it = |given: &Given| {
            given.to == to
                && (digest(&given.reply) == left || digest(&withheld(&given.reply)) == left)
        };
        let Some(given) = self.given.iter().position(is_it).and_then(|at| self.given.remove(at))
        else {
            return Err(format!(
                "{to} got a reply that the state machine had not given, or had given fewer times"
            ));
        };
        let Writes { written, synced } = self.writes;
        if given.needed.written > written || given.needed.synced > synced {
            let outcome = given.reply.outcome;
            return Err(format!(
                "{to} was told {outcome:?} before the state behind it was on disk"
            ));
        }
        self.left += 1;
        Ok(())
    }
}

/// The reply that a restarted node sends instead, until it has reapplied its log.
fn withheld(reply: &Reply) -> Reply {
    let outcome = Outcome::Refused(Refusal::Behind);
    Reply { outcome, token: Token::default(), ..reply.clone() }
}
