//! Keys with deadlines: the leader decides by its clock, and logs what it decided.

use super::Safeguard;
use super::leading::Leading;
use holdfast_contract::vocabulary::{ClientId, Executed, Operation, Request, Token};

impl Leading<'_> {
    /// Handles a client's request. A read that finds an expired key becomes an update: it is answered once the deletion
    /// is acknowledged, so no later read finds the key again, whatever the clock of its leader says.
    pub(super) fn on_request(&mut self, client: ClientId, mut request: Request) {
        self.leader.tip.discount_other_deletions(&self.replica.durable.log, &mut request.operation);
        if let Some(executed) = self.settled(&request.operation) {
            let is_read = !request.operation.is_update();
            if is_read && !self.policy.has(Safeguard::ExpiryLogged) {
                let token = Token(self.replica.exposed.applied.position);
                return self.reply(client, request.id, executed.outcome, token);
            }
            let deletion = Operation::Certify(Box::new(executed));
            // A key that cannot be deleted now is still there.
            if !is_read || self.refusal(&deletion, &request.terms).is_none() {
                request.operation = deletion;
            }
        }
        if request.operation.is_update() {
            self.on_update(client, request);
        } else {
            self.on_read(client, request);
        }
    }

    /// What the leader has to log instead of the operation, if it concerns a deadline. It decides at the end of its log:
    /// a deadline may have been extended by an entry that is not committed yet.
    fn settled(&self, operation: &Operation) -> Option<Executed> {
        let is_current = self.policy.has(Safeguard::LatestDeadlineCounts);
        let store = if is_current { &self.leader.tip } else { &self.replica.exposed };
        store.settled(operation, self.now)
    }
}
