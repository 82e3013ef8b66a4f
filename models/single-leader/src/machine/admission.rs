//! The requests that nodes accept. Scenarios also send others, to show what would go wrong.

use holdfast_contract::vocabulary::{Operation, Request, Timed};

use crate::SingleLeader;

impl SingleLeader {
    /// Whether nodes pass `request` on to their replica.
    ///
    /// # Rule 1.5: Before the rule of any request
    /// 1. Refuse with `Unsupported` if its `terms` have a quorum or a context that is not empty. Only `RemoveReplica` may have
    ///    `read_quorum` = 1.
    /// 2. Refuse `Certify` with `Unsupported`, and also a `Custom` request that is not a `Timed` update.
    ///
    /// On the first page.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let Request { operation, terms, .. } = request;
        let is_forced_removal = matches!(operation, Operation::RemoveReplica(_))
            && terms.is_forced()
            && terms.write_quorum.is_none()
            && !terms.have_context();
        let is_for_clients = match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. } => true,
            Operation::Custom(_) => Timed::of(operation).is_some(),
            // Only replicas certify.
            Operation::Certify(_) => false,
        };
        is_for_clients && (terms.are_default() || is_forced_removal)
    }
}
