//! The requests that nodes accept. Scenarios also send others, to show what would go wrong.

use holdfast_contract::vocabulary::{Operation, Request, Timed};

use crate::Certification;

impl Certification {
    /// Whether nodes pass `request` on to their replica.
    ///
    /// # Rule 1.4: Before the rule of any request
    /// 1. Refuse with `Unsupported` if its `terms` have a quorum or a context that is not empty.
    /// 2. Refuse `Clear`, `Edit`, `AddReplica`, `RemoveReplica` and `Certify` with `Unsupported`, and also a `Custom` request that
    ///    is not a `Timed` update.
    ///
    /// On the first page.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let is_possible = match &request.operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Transact { .. } => true,
            Operation::Custom(_) => Timed::of(&request.operation).is_some(),
            // `Clear` would conflict with concurrent writes to unknown keys; a register holds one value; the cluster
            // file names the members; and only replicas certify.
            Operation::Clear
            | Operation::Edit { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Certify(_) => false,
        };
        is_possible && request.terms.are_default()
    }
}
