//! The requests that nodes accept. Scenarios also send others, to show what would go wrong.

use holdfast_contract::vocabulary::{Operation, Request};

use crate::{Agreement, Leaderless};

impl Leaderless {
    /// Whether nodes pass `request` on to their replica.
    ///
    /// # Rule 1.3: Before the rule of any request
    /// 1. Refuse `Add` and `CompareAndSet` with `Unsupported`. Two coordinators could read the same value and both write, so one
    ///    update would be lost. Refuse `Transact`, `Certify` and `Custom` in the same way.
    /// 2. Refuse with `Unsupported` if the request's `terms` have a quorum outside 1 to n, or a context that is not
    ///    empty. A quorum in the `terms` replaces w or r for this request, but an update still waits for at least r
    ///    answers.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `agreement conditional`, `agreement everything`: 1.3 accepts `Add` and `CompareAndSet`, and refuses every quorum in the `terms`.
    /// - `versions siblings`: 1.3 accepts a context.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let Request { operation, terms, .. } = request;
        let agrees = self.agreement != Agreement::Nothing;
        let mut quorums = terms.write_quorum.into_iter().chain(terms.read_quorum);
        let are_terms_possible = quorums
            .all(|quorum| (1..=self.copies).contains(&quorum) && !agrees)
            && (self.keeps_siblings() || !terms.have_context());
        let is_possible = match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Take { .. }
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_) => true,
            Operation::Add { .. } | Operation::CompareAndSet { .. } => agrees,
            // Each key has replicas of its own.
            Operation::Transact { .. } | Operation::Certify(_) | Operation::Custom(_) => false,
        };
        is_possible && are_terms_possible
    }
}
