//! Decides which requests a node accepts. Model-checking scenarios bypass this filter, to show what
//! would go wrong without it.

use holdfast_contract::vocabulary::Request;

use crate::HomeRegion;

impl HomeRegion {
    /// Whether a node passes `request` on to its replica, instead of refusing it as unsupported.
    ///
    /// # Core rule 1.7: Before the rule of any request
    /// 1. Refuse the request with `Unsupported` if its options (`terms`) ask for a quorum, or
    ///    contain a causal context that is not empty.
    /// 2. Refuse every operation with `Unsupported`, except `Read`, `Write`, `Delete`, `Add`,
    ///    `CompareAndSet` and `Take`.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        // Different regions may own the keys of a transaction, and the members are fixed.
        request.operation.register().is_some() && request.terms.are_default()
    }
}
