//! Execution of transactions on the local snapshot.

use std::collections::BTreeSet;

use super::step::Turn;
use crate::{Certificate, Message, Safeguard};
use holdfast_contract::vocabulary::{
    Author, Executed, Key, Operation, Outcome, Refusal, StateMachine, Token, Value,
};
use holdfast_single_leader as single_leader;

impl Turn<'_> {
    /// Executes a transaction. If it may change something, it is submitted to the log even if it changes
    /// nothing on this replica: on another one it might.
    ///
    /// # Rule 2.3: *Execute*
    /// 1. Execute the operation on a copy of `exposed`, whose position is the snapshot. First relax its conditions and
    ///    settle TTLs [as a single leader does](single-leader.md#ttls), but on `exposed` and by this replica's clocks.
    ///    The leader takes the last step of that rule, so a new TTL counts from the leader's cluster time.
    /// 2. Answer at once, with the snapshot as the token, if it is a read that finds no expired key, or a condition of
    ///    it has failed with `Conflict`.
    /// 3. Otherwise add it to `pending`, even if it writes nothing. Send `Submit` to the log's `leader`, if one is
    ///    known: the snapshot, its conditions as `unchanged`, its outcome, and its writes. Those of a `Transact`
    ///    without TTLs stay as the client gave them.
    /// 4. `compared` has each written key once, in ascending order, but no TTL register that the snapshot lacks if TTLs
    ///    were settled.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `certificate reads-and-writes`: `compared` has every key that the operation names.
    pub(crate) fn execute(&mut self, author: Author, operation: &Operation) {
        let Some(copy) = self.replica.copy() else { return };
        let snapshot = copy.exposed.applied.position;
        let (before, clocks) = (self.shown(copy), self.policy.log.clocks(copy, self.now));
        let operation = &mut operation.clone();
        copy.exposed.discount_deletions(&copy.durable.snapshot, &copy.durable.log, operation);
        if let Some(settled) = before.settled_by(operation, clocks) {
            return self.submit_settled(author, operation, settled, &before);
        }
        let before = before.shown_to(operation, clocks).unwrap_or(before);
        let (after, outcome) = before.after(operation);
        if !operation.is_update() || outcome == Outcome::Refused(Refusal::Conflict) {
            // A later write cannot be undone, so the transaction is aborted at once.
            return self.reply(author, outcome, Token(snapshot));
        }
        let writes = written(operation, &before, &after);
        let (mut compared, mut unchanged) = (Vec::new(), Vec::new());
        if self.policy.has(Safeguard::FirstCommitterWins) {
            compared = self.compared(operation, &writes);
            if let Operation::Transact { unchanged: named, .. } = operation {
                unchanged.clone_from(named);
            }
        }
        self.submit(author, Executed { snapshot, compared, unchanged, writes, outcome });
    }

    /// Submits an executed transaction to the log.
    pub(crate) fn submit(&mut self, author: Author, executed: Executed) {
        self.replica.pending.insert(author, executed.clone());
        self.send_to_leader(Message::Submit(author, executed));
    }

    /// The snapshot that transactions read.
    fn shown(&self, copy: &single_leader::Replica) -> StateMachine {
        let store = copy.exposed.clone();
        if self.policy.has(Safeguard::PlaceAwaited) {
            return store;
        }
        self.replica.pending.values().fold(store, |store, executed| {
            store.after(&Operation::Certify(Box::new(executed.clone()))).0
        })
    }

    /// The keys that no other transaction may write before this one has its place in the log.
    fn compared(&self, operation: &Operation, writes: &[(Key, Option<Value>)]) -> Vec<Key> {
        let written = writes.iter().map(|(key, _)| key);
        let keys: BTreeSet<&Key> = match self.policy.certificate {
            Certificate::Writes => written.collect(),
            Certificate::ReadsAndWrites => operation.keys().collect(),
        };
        keys.into_iter().cloned().collect()
    }
}

/// The writes of `operation`, as the difference between the two stores.
fn written(
    operation: &Operation,
    before: &StateMachine,
    after: &StateMachine,
) -> Vec<(Key, Option<Value>)> {
    if let Operation::Transact { writes, .. } = operation {
        return writes.clone();
    }
    let changed = operation.key().filter(|key| after.written(key) > before.applied.position);
    changed.map(|key| (key.clone(), after.read(key).cloned())).into_iter().collect()
}
