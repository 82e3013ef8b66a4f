//! Builds workloads in which the members change while a client writes, and in which one replica is
//! suspected to have failed.

use holdfast_cluster::definition::Checklist;
use holdfast_cluster::{Ask, NetworkKind};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::{Attempt, FEW, Guarantees, Plan};

/// The number of operators, who do not wait for each other. Two changes that are each safe can be
/// unsafe together.
const OPERATORS: usize = 2;

impl Plan<'_> {
    /// A workload in which each operator adds a replica that is no member or, if there is none,
    /// removes the last member.
    pub(super) fn changes_of_members(&self) -> Option<Attempt> {
        let Checklist { replicas, members, about_changes, .. } = &self.question.checklist;
        let suspecting = members.iter().last().filter(|_| *replicas < FEW)?;
        let is_member = |id: &u8| members.contains(ReplicaId(*id));
        let joining = (1..*replicas).filter(|id| !is_member(id)).map(Ask::AddReplica);
        // A majority of those that stay outnumbers the replicas that may be lost for good.
        let staying = 2 * usize::from(self.environment.faults.permanent_crashes);
        let leaving = (1..*replicas).rev().filter(is_member).map(Ask::RemoveReplica);
        let leaving = leaving.take(members.len().saturating_sub(staying));
        let changes = joining.chain(leaving).take(OPERATORS);
        let operators = changes.map(|change| self.client([(change, 0)]));
        let environment =
            self.environment_on(NetworkKind::AtMostOnce, ReplicaSet::EMPTY.with(suspecting));
        let guarantees = Guarantees { properties: about_changes.clone(), witnesses: Vec::new() };
        let clients = operators.chain(self.writers()).collect();
        let workload = self.workload("changes-of-members", environment, clients, vec![guarantees]);
        // Only violations count: the operators' requests alone may have been acknowledged.
        Some(workload.known_to_break(Vec::new(), true))
    }
}
