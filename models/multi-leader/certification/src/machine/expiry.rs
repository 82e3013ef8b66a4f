//! Keys with deadlines. Each replica decides by its own clocks. The log refuses what it decided if the keys have changed since:
//! so a late deletion does not undo the extension of a deadline.

use std::collections::BTreeSet;

use super::step::Turn;
use crate::{Certificate, Safeguard};
use holdfast_contract::vocabulary::{
    Author, Executed, Key, Operation, Outcome, Refusal, StateMachine, Timed, Token,
};

impl Turn<'_> {
    /// Submits the result of an operation that concerns a deadline in the snapshot `before`. Also a read is submitted, if
    /// it has found an expired key.
    pub(crate) fn submit_settled(
        &mut self,
        author: Author,
        operation: &Operation,
        settled: Executed,
        before: &StateMachine,
    ) {
        if settled.outcome == Outcome::Refused(Refusal::Conflict) {
            return self.reply(author, settled.outcome, Token(settled.snapshot));
        }
        let (mut compared, mut unchanged) = (BTreeSet::new(), Vec::new());
        if self.policy.has(Safeguard::FirstCommitterWins) {
            // A new deadline is written with its key, which is enough.
            let is_compared = |key: &&Key| key.timed().is_none() || before.read(key).is_some();
            let written = settled.writes.iter().map(|(key, _)| key);
            compared.extend(written.filter(is_compared).cloned());
            if self.policy.certificate == Certificate::ReadsAndWrites {
                compared.extend(operation.keys().filter(is_compared).cloned());
                compared.extend(Timed::of(operation).map(|timed| timed.key));
            }
            if let Operation::Transact { unchanged: named, .. } = operation {
                unchanged.clone_from(named);
            }
        }
        let compared = compared.into_iter().collect();
        self.submit(author, Executed { compared, unchanged, ..settled });
    }
}
