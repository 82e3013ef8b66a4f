//! Decides which requests nodes accept. Model-checking scenarios bypass this filter, to show what
//! would go wrong if the refused requests were executed.

use holdfast_contract::vocabulary::{Operation, Request};

use crate::{Agreement, Leaderless};

impl Leaderless {
    /// Whether a node passes `request` on to its replica. Otherwise the node refuses the request as
    /// unsupported.
    ///
    /// # Core rule 1.3: Before the rule of any request
    /// 1. Refuse `Add` and `CompareAndSet` with `Unsupported`. If they were executed, two
    ///    coordinators could read the same value and both write, so one update would be lost.
    ///    Refuse `Transact`, `Certify`, `Custom` and `Timed` in the same way.
    /// 2. Refuse the request with `Unsupported` if its `terms` set a quorum outside the range 1 to
    ///    n, or include a non-empty causal context.
    /// 3. If the request sets its own valid write or read quorum, use that instead of the
    ///    configured w or r. However, the query phase of an update still waits for at least the
    ///    configured r. With fewer answers, the update could get too low a version.
    ///
    /// # Other settings
    /// - `agreement conditional`, `agreement everything`: replicas agree on values by Paxos, so a
    ///   node accepts `Add` and `CompareAndSet`. It refuses every request that overrides the
    ///   configured quorums w or r (rule 1.3).
    /// - `versions siblings`: a node accepts a request that carries a causal context (rule 1.3).
    #[must_use]
    pub fn supports(&self, request: &Request) -> bool {
        let Request { operation, terms, .. } = request;
        let agrees = self.agreement != Agreement::Nothing;
        let mut quorums = terms.write_quorum.into_iter().chain(terms.read_quorum);
        let are_terms_possible = quorums
            .all(|quorum| (1..=self.copies).contains(&quorum) && !agrees)
            && (self.keeps_siblings() || !terms.have_context());
        let is_possible = match operation {
            Operation::Read { .. }
            | Operation::Write { .. }
            | Operation::Delete { .. }
            | Operation::Take { .. }
            | Operation::Clear
            | Operation::Edit { .. }
            | Operation::AddReplica(_)
            | Operation::RemoveReplica(_) => true,
            Operation::Add { .. } | Operation::CompareAndSet { .. } => agrees,
            // A transaction may span keys that are stored on different replicas, and this protocol
            // defines no custom requests.
            Operation::Transact { .. }
            | Operation::Certify(_)
            | Operation::Custom(_)
            | Operation::Timed(_) => false,
        };
        is_possible && are_terms_possible
    }
}
