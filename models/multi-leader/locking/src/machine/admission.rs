//! Decides which requests a node accepts. Scenarios of the model checker can bypass this check, to
//! show what would go wrong without it.

use holdfast_contract::vocabulary::Request;

use crate::Locking;

impl Locking {
    /// Whether the protocol supports `request`. A node refuses all other requests before they reach
    /// its replica.
    ///
    /// # Core rule 1.4: Before the rule of any request
    /// 1. Refuse the request with `Unsupported` if its options (`terms`) ask for a quorum, or carry
    ///    a causal context that is not empty.
    /// 2. Refuse the request with `Unsupported` unless its operation is `Read`, `Write`, `Delete`,
    ///    `Add`, `CompareAndSet` or `Take`.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        // A transaction locks only one key, and the members are fixed.
        request.operation.register().is_some() && request.terms.are_default()
    }
}
