//! The requests that nodes accept. Scenarios also send others, to show what would go wrong.

use holdfast_contract::vocabulary::{Operation, Request};

use crate::HomeRegion;

impl HomeRegion {
    /// Whether nodes pass `request` on to their replica.
    ///
    /// # Rule 1.7: Before the rule of any request
    /// 1. Refuse with `Unsupported` if its `terms` have a quorum or a context that is not empty.
    /// 2. Refuse every operation with `Unsupported` except `Read`, `Write`, `Delete`, `Add`, `CompareAndSet` and `Take`.
    ///
    /// On the first page.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let is_possible = match request.operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. } => true,
            // Other keys have other homes, a register holds one value, and the cluster file names the members.
            Operation::Clear
            | Operation::Edit { .. }
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_) => false,
        };
        is_possible && request.terms.are_default()
    }
}
