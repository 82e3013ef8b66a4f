//! Decides which requests a node accepts from clients. The model checker's scenarios also send
//! requests that a node refuses, to show what would go wrong if it accepted them.

use holdfast_contract::vocabulary::{Operation, Request, RequestOptions};

use crate::SingleLeader;

impl SingleLeader {
    /// Whether a node passes `request` on to its replica. Otherwise the node refuses the request as
    /// unsupported.
    ///
    /// # Core rule 1.5: Before the rule of any request
    /// 1. Refuse the request with `Unsupported` if its options (`terms`) set a read or write
    ///    quorum, or carry a non-empty causal context. Only other protocols use those options.
    ///    Refuse it too if it is `forced`, unless it is a `RemoveReplica`.
    /// 2. Refuse a `Certify` request with `Unsupported`. That operation logs a result that a
    ///    replica has already computed, so only replicas may create it. Also refuse a `Custom`
    ///    request.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let Request { operation, terms, .. } = request;
        let is_forced_removal = matches!(operation, Operation::RemoveReplica(_))
            && RequestOptions { forced: false, ..terms.clone() }.are_default();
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
            | Operation::Transact { .. }
            | Operation::Timed(_) => true,
            Operation::Certify(_) | Operation::Custom(_) => false,
        };
        is_for_clients && (terms.are_default() || is_forced_removal)
    }
}
