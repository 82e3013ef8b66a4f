//! Decides which requests a node accepts from clients. The model checker's scenarios also send
//! requests that a node refuses, to show what would go wrong if it accepted them.

use holdfast_contract::vocabulary::{Operation, Request, Timed};

use crate::SingleLeader;

impl SingleLeader {
    /// Whether a node passes `request` on to its replica. Otherwise the node refuses the request as
    /// unsupported.
    ///
    /// # Core rule 1.5: Before the rule of any request
    /// 1. Refuse the request with `Unsupported` if its options (`terms`) set a read or write
    ///    quorum, or carry a non-empty causal context. Only other protocols use those options. The
    ///    one exception is `RemoveReplica` with `read_quorum = 1`, by which an operator forces a
    ///    removal.
    /// 2. Refuse a `Certify` request with `Unsupported`. That operation logs a result that a
    ///    replica has already computed, so only replicas may create it. Also refuse a `Custom`
    ///    request, unless it is a `Timed` update, which sets a TTL.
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
            // `Certify` logs a result that a replica has computed, so clients may not send it.
            Operation::Certify(_) => false,
        };
        is_for_clients && (terms.are_default() || is_forced_removal)
    }
}
