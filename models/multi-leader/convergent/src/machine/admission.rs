//! The requests that nodes accept. Scenarios also send others, to show what would go wrong.

use holdfast_contract::vocabulary::{Edit, Operation, Request};

use crate::{Convergent, Delivery, Propagation, RegisterRule};

impl Convergent {
    /// Whether nodes pass `request` on to their replica.
    ///
    /// # Rule 1.4: Before the rule of any request
    /// 1. Refuse `CompareAndSet` with `Unsupported`, because two replicas could let conflicting updates pass at the same time.
    ///    Refuse `Clear`, `Transact`, `Certify` and `Custom` in the same way, and any request whose `terms` have a quorum.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - Any rule but `register keep-all`: 1.4 also refuses a `Write`, `Delete` or `Take` with a context that is not empty.
    /// - `delivery` other than `causal`: 1.4 also refuses `Insert` and `Erase`, unless replicas exchange states.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let Request { operation, terms, .. } = request;
        let is_possible = match operation {
            Operation::Read { .. }
            | Operation::Add { .. }
            | Operation::Edit { edit: Edit::Include(_) | Edit::Exclude(_), .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_) => true,
            // Only siblings can be overwritten one by one.
            Operation::Write { .. } | Operation::Delete { .. } | Operation::Take { .. } => {
                !terms.have_context() || self.register == RegisterRule::KeepAll
            }
            // Without causal delivery, an element would be dropped whose neighbours have not arrived.
            Operation::Edit { edit: Edit::Insert { .. } | Edit::Erase { .. }, .. } => {
                self.propagation == Propagation::States || self.delivery == Delivery::Causal
            }
            Operation::CompareAndSet { .. }
            // No replica knows all keys, and each key is replicated by itself.
            | Operation::Clear
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) => false,
        };
        is_possible && terms.write_quorum.is_none() && terms.read_quorum.is_none()
    }
}
