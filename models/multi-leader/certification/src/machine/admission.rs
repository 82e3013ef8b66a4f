//! Decides which requests a node accepts. Scenarios of the model checker can bypass this check, to
//! show what would go wrong without it.

use holdfast_contract::vocabulary::{Operation, Request};

use crate::Certification;

impl Certification {
    /// Whether the protocol supports `request`. A node refuses all other requests before they reach
    /// its replica.
    ///
    /// # Core rule 1.4: Before the rule of any request
    /// 1. Refuse the request with `Unsupported` if its options (`terms`) ask for a quorum, or carry
    ///    a causal context that is not empty.
    /// 2. Refuse the request with `Unsupported` if its operation is `Clear`, `Edit`, `AddReplica`,
    ///    `RemoveReplica`, `Certify` or `Custom`.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let is_possible = match &request.operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Add { .. }
            | Operation::CompareAndSet { .. }
            | Operation::Take { .. }
            | Operation::Transact { .. }
            | Operation::Timed(_) => true,
            // These operations are unsupported. `Clear` cannot list the keys that it writes,
            // because other replicas may be creating keys concurrently. A key holds a plain value
            // rather than a set or a text. The members are fixed by the cluster file. Only replicas
            // may submit `Certify`.
            Operation::Clear
            | Operation::Edit { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_)
            | Operation::Certify(_)
            | Operation::Custom(_) => false,
        };
        is_possible && request.terms.are_default()
    }
}
