//! The reference: a specification of the answers that clients may get from a replicated store.
//!
//! It sees only a [`History`] of requests and answers, and calls no code of the store or of a
//! protocol. So it cannot share a bug with them. `store` says what each request does to a single
//! store, `ttl` how long a key lasts, and `time_of_day` what time scripts see. `ordered` requires
//! one order of all updates that explains every answer. `convergent` specifies the replicated data
//! types, which have no such order. `durability` says when an acknowledged update is lost, and
//! `lossy` what clients may see if updates can be lost or undone.
//!
//! ```
//! use holdfast_reference::consistency::History;
//! use holdfast_contract::vocabulary::{Operation, Outcome};
//! use holdfast_reference::{Consistency, Freshness, Reference, Verdict};
//!
//! let mut history = History::new(2);
//! let write = history.invoke(0, Operation::Write { key: "x".into(), value: "1".into() });
//! history.complete(write, Outcome::Done);
//! let stale = history.invoke(1, Operation::Read { key: "x".into() });
//! history.complete(stale, Outcome::Found(None));
//!
//! let verdict = |consistency| Reference::new(consistency).check(&history);
//! assert!(matches!(verdict(Consistency::LINEARIZABLE), Verdict::Wrong(it) if it.id == stale));
//! assert_eq!(verdict(Consistency::Serializable(Freshness::Session)), Verdict::Allowed);
//! ```

mod call;
pub mod consistency;
mod convergent;
mod durability;
mod lossy;
mod model;
mod ordered;
mod register;
mod store;
mod time_of_day;
mod ttl;

#[cfg(test)]
mod tests;

use crate::consistency::{History, OperationId};
use holdfast_contract::vocabulary::ReplicaId;

use durability::Demand;
pub use durability::{
    missing_despite_local_resets, missing_sibling, missing_unseen, missing_update,
    shows_only_acknowledged, updated_keys,
};
pub use model::{Consistency, Freshness, Overwrites, Reference, Verdict, WrongAnswer};
pub use register::is_special;
pub use ttl::ttls;

impl Reference {
    /// Checks every answer in `history`. A request without an answer may take effect at any later
    /// time, or never.
    #[must_use]
    pub fn check(&self, history: &History) -> Verdict {
        self.check_answered_by(history, &|_| None)
    }

    /// Like [`Self::check`], where `replica_of` knows who has answered some requests although the
    /// history has no details.
    #[must_use]
    pub fn check_answered_by(
        &self,
        history: &History,
        replica_of: &dyn Fn(OperationId) -> Option<ReplicaId>,
    ) -> Verdict {
        let steps;
        let mut calls = call::calls(history, self);
        if self.takes_in_two_steps {
            steps = call::steps_of_takes(&calls);
            calls = call::split(calls, &steps);
        }
        let (reads, updates) = match self.consistency {
            Consistency::Serializable(reads) => (reads, None),
            Consistency::SnapshotIsolation(all) => (all, Some(all)),
            Consistency::Convergent(overwrites) => {
                for call in calls.iter_mut().filter(|it| it.outcome.is_some()) {
                    call.replica = call.replica.or_else(|| replica_of(call.id));
                }
                return convergent::check(&calls, overwrites);
            }
            Consistency::Lossy => return lossy::check(history, &calls, Demand::NoInvention),
            Consistency::LossyWithRetries => {
                let demand =
                    if self.keeps_updates { Demand::Least } else { Demand::LeastWithLosses };
                return lossy::check(history, &calls, demand);
            }
        };
        if self.has_dirty_reads {
            let dirty = Vec::from_iter(calls.extract_if(.., |it| call::is_read(it.operation)));
            let demand = if reads == Freshness::Latest { Demand::Freshness } else { Demand::Least };
            let of_reads = lossy::check(history, &dirty, demand);
            return of_reads.max(ordered::check(&calls, reads, updates));
        }
        if self.has_one_log || calls.iter().any(|it| it.operation.key().is_none()) {
            return ordered::check(&calls, reads, updates).max(time_of_day::check(
                &calls,
                reads,
                updates.unwrap_or(Freshness::Latest),
            ));
        }
        calls.sort_by_key(|it| it.operation.key());
        let keys = calls.chunk_by(|one, next| one.operation.key() == next.operation.key());
        keys.map(|calls| ordered::check(calls, reads, updates)).max().unwrap_or(Verdict::Allowed)
    }
}
