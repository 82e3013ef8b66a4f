//! Rewrites a request at the leader, so that replicas can apply it without reading a clock.

use crate::machine::step_context::Leading;
use crate::{Durable, Safeguard};
use holdfast_contract::vocabulary::{Author, ClientId, Executed, Operation, Request, Token};

impl Leading<'_> {
    /// Returns the request that the leader handles in place of `request`, or `None` if it has been
    /// handled here. A request that involves no TTL and is no transaction stays as it is.
    ///
    /// A read that finds an expired key becomes an update that deletes the key, and is answered
    /// once that deletion is committed. So no later read finds the key again, even at a leader
    /// whose clock is behind.
    ///
    /// # Rule 5.5: Resolve TTLs, at a leader, before each request
    /// 1. Discount the deletions of other keys (rule 5.8). If the request is a deferred read,
    ///    follow rule 5.11, and stop.
    /// 2. Execute the operation on a copy of `tip` (rule 5.9), and replace it by its result if that
    ///    has to be logged (rule 5.10).
    /// 3. If the operation is now an update, add the time of day (rule 5.12), and then the cluster
    ///    time (rule 5.13).
    pub(crate) fn resolve_ttls(
        &mut self,
        client: ClientId,
        mut request: Request,
    ) -> Option<Request> {
        self.discount_deletions(&mut request.operation);
        if self.is_deferred_read(client, &request) {
            self.on_deferred_read(client, request);
            return None;
        }
        if let Some(executed) = self.execute_with_ttls(&request.operation) {
            if !request.operation.is_update() && !self.policy.has(Safeguard::ExpiryLogged) {
                let token = Token(self.replica.exposed.applied.position);
                self.reply(client, request.id, executed.outcome, token);
                return None;
            }
            self.replace_by_result(&mut request, executed);
        }
        self.stamp(&mut request.operation);
        Some(request)
    }

    /// The store keeps no tombstones, so any deletion seems to have changed every absent key. That
    /// would abort transactions whenever an unrelated key expires.
    ///
    /// # Rule 5.8: Discount the deletions of other keys
    /// 1. Take each condition whose key is absent in `tip`, and whose position is before the latest
    ///    deletion (`deleted`).
    /// 2. The key is really unchanged if the log still has all entries after that position, and
    ///    none of them updates the key or is a `Clear` or a flush that removed it. In that case,
    ///    replace the position by `last_position`.
    /// 3. In a `Certify`, apply the same check to each key in `compared`, with the operation's
    ///    `snapshot` as the position, and remove the keys that pass.
    fn discount_deletions(&self, operation: &mut Operation) {
        let Durable { snapshot, log, .. } = &self.replica.durable;
        self.leader.tip.discount_deletions(snapshot, log, operation);
    }

    /// The result of `operation`, if it involves a TTL and so has to be logged. The leader decides
    /// by its whole log (`tip`), because an entry that is not yet committed may have extended the
    /// TTL.
    ///
    /// # Rule 5.9: Execute an operation with TTLs, as if it were the next entry of the log
    /// 1. Delete each key that the operation concerns and that has expired, together with its TTL
    ///    register. Also delete each TTL register that the operation names and that is no longer
    ///    valid. These deletions violate no condition on another key.
    /// 2. Execute the operation. A `Transact` that reads `ClusterTime` gets the current cluster
    ///    time.
    /// 3. If `Add` or `CompareAndSet` has written a key that has a TTL, rewrite the key's TTL
    ///    register, so that it stays valid.
    /// 4. If the operation has set a TTL of N milliseconds from now, write the text `+N` to the TTL
    ///    register. If it has set a TTL of 0, or a deadline that has passed, delete the key as in
    ///    step 1 instead.
    fn execute_with_ttls(&self, operation: &Operation) -> Option<Executed> {
        let is_current = self.policy.has(Safeguard::LatestDeadlineCounts);
        let store = if is_current { &self.leader.tip } else { &self.replica.exposed };
        let clocks = self.clocks();
        store.settled_by(operation, clocks).or_else(|| {
            // A read from `exposed` would find a key that has expired, and whose deletion is not
            // committed yet.
            (!operation.is_update() && self.replica.exposed.finds_expired(operation, clocks)).then(
                || {
                    let (compared, unchanged, writes) = Default::default();
                    let outcome = store.read_without_expiry(operation, clocks);
                    Executed {
                        snapshot: store.applied.position,
                        compared,
                        unchanged,
                        writes,
                        outcome,
                    }
                },
            )
        })
    }

    /// # Rule 5.10: Log the result instead of the operation
    /// 1. The result has to be logged if the execution has deleted a key or a TTL register or has
    ///    written a TTL, if an update has read `ClusterTime`, or if the request is `Timed`. A read
    ///    of a key that has expired in `exposed` but not in `tip` is also logged, with no writes.
    /// 2. Handle the result as the update `Certify` (rule 3.1), even if the request was a read. It
    ///    has the position of `tip` as its `snapshot`, no conditions, and the outcome of the
    ///    execution.
    /// 3. The `Certify` writes the keys and TTL registers that changed, in ascending order of keys,
    ///    with each key before its TTL register. A key that the operation deletes counts as changed
    ///    even if it was absent.
    /// 4. While the leader refuses updates, it thus also refuses a read of an expired key. A read
    ///    that would only delete an invalid TTL register goes ahead without an entry.
    fn replace_by_result(&self, request: &mut Request, mut executed: Executed) {
        executed.withhold_values(&request.operation);
        let result = Operation::Certify(Box::new(executed));
        let stores = [&self.leader.tip, &self.replica.exposed];
        let needs_entry = request.operation.is_update()
            || stores.iter().any(|it| it.finds_expired(&request.operation, self.clocks()));
        if needs_entry || self.refusal(&result, &request.terms).is_none() {
            request.operation = result;
        }
    }

    /// # Rule 5.11: Defer a read instead of logging the values that it returns
    /// 1. If a logged read has found a value of a client's key, its `Certify` has the outcome
    ///    `ReadAgain`, so the client repeats the request. The read is *deferred* while the
    ///    client table of `tip` has that outcome for it.
    /// 2. Handle a deferred read as a retry (rule 3.1) until its entry is committed, and as a read
    ///    after that. Delete no further keys for it, because that could put it off for ever.
    fn is_deferred_read(&self, client: ClientId, request: &Request) -> bool {
        !request.operation.is_update()
            && self.leader.tip.has_deferred(Author { client, request: request.id })
    }

    /// Part of rule 5.11.
    fn on_deferred_read(&mut self, client: ClientId, request: Request) {
        let last = self.leader.tip.answered(client);
        match last.filter(|last| last.token.0 > self.replica.commit_position).cloned() {
            Some(last) => self.on_duplicate(client, request.id, last),
            None => self.on_read(client, request),
        }
    }

    /// Adds the readings of the leader's clocks to a transaction that needs them.
    ///
    /// # Rule 5.12: Log the time of day, if a transaction writes a number to `TimeRequest`
    /// 1. Remove that write. Append a write of the wall clock, in microseconds, to `TimeOfDay`. If
    ///    the number or the value in `tip` is greater by at most a second, write the greatest such
    ///    value instead.
    /// 2. If `tip` has a value for `TimeRequest`, also append its deletion.
    ///
    /// # Rule 5.13: Log the cluster time
    /// 1. If a `Certify` or `Transact` writes the text `+N` to a TTL register, replace that text by
    ///    the cluster time plus N.
    /// 2. If there was such a text, or a write to `ClusterTime`, end the operation with a write of
    ///    the cluster time to `ClusterTime`.
    fn stamp(&self, operation: &mut Operation) {
        self.leader.tip.stamp(operation, self.clocks());
    }
}
