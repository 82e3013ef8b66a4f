//! Decides which requests a node accepts. Model-checking scenarios bypass this filter, to show what
//! would go wrong without it.

use holdfast_contract::vocabulary::{Edit, Operation, Request};

use crate::{Convergent, Delivery, Propagation, RegisterRule};

impl Convergent {
    /// Whether a node passes `request` on to its replica, instead of refusing it as unsupported.
    ///
    /// # Core rule 1.4: Before the rule of any request
    /// 1. Refuse `CompareAndSet` with `Unsupported`, because two replicas could each accept one of
    ///    two conflicting requests.
    /// 2. Also refuse `Clear`, `Transact`, `Certify`, `Custom` and `Timed` with `Unsupported`, and
    ///    any request whose options (`terms`) ask for a read or write quorum.
    ///
    /// # Other settings
    /// - Any value of `register` other than `register keep-all`: a replica also refuses a `Write`,
    ///   `Delete` or `Take` whose context is not empty (rule 1.4). A context selects which
    ///   concurrent versions to overwrite, and with these settings a key has only one version.
    /// - `delivery` other than `causal`: a replica also refuses the text edits `Insert` and `Erase`
    ///   (rule 1.4), because an edit could arrive before the elements that it refers to. This does
    ///   not apply if replicas exchange complete states.
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let Request { operation, terms, .. } = request;
        let is_possible = match operation {
            Operation::Read { .. }
            | Operation::Add { .. }
            | Operation::Edit { edit: Edit::Include(_) | Edit::Exclude(_), .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_) => true,
            // A causal context selects which concurrent versions (siblings) to overwrite, so it is
            // useful only if registers keep siblings.
            Operation::Write { .. } | Operation::Delete { .. } | Operation::Take { .. } => {
                !terms.have_context() || self.register == RegisterRule::KeepAll
            }
            // Without causal delivery, an insertion could arrive before its neighbours in the text,
            // and would be dropped.
            Operation::Edit { edit: Edit::Insert { .. } | Edit::Erase { .. }, .. } => {
                self.propagation == Propagation::States || self.delivery == Delivery::Causal
            }
            Operation::CompareAndSet { .. }
            // `Clear` is refused because it would have to know the keys of all replicas.
            // Transactions are refused because each key replicates separately, so they would not be
            // atomic.
            | Operation::Clear
            | Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_) | Operation::Timed(_) => false,
        };
        is_possible && terms.write_quorum.is_none() && terms.read_quorum.is_none()
    }
}
