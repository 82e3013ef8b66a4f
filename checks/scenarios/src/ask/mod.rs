//! Builds the scenarios for a question of `check ask`: which properties hold in a given
//! configuration of a protocol? A question needs no handwritten scenario.
//!
//! `Question` holds the configuration and its properties, and [`FaultModel`] holds the limits on
//! clients and faults. Each [`Attempt`] is a small scenario that tries to violate some properties,
//! and [`Answer`] combines their results.

mod answer;
mod cited;
pub(crate) mod limits;
pub mod guarantee;
mod recorded;
mod stake;
mod subject;
mod trials;
mod tried;
mod walked;
mod within;
mod workloads;
mod fault_model;

use std::collections::BTreeMap;
use std::ops::Deref;

use holdfast_cluster::consistency::Guarantee;
pub use holdfast_cluster::definition::Data;
use holdfast_cluster::definition::{AnyDefinition, Checklist};
use holdfast_cluster::erased::Erased;
use holdfast_cluster::invariants::{CONVERGENCE, INTERSECTION};
use holdfast_cluster::{Cluster, Property, Workload};

use crate::explore::AnyCluster;
use crate::guaranteed::Configured;
use crate::scenario::AnyScenario;
use crate::verdict::{Kind, Statement};
pub use answer::{Answer, answers, missed};
pub(crate) use cited::cited;
pub use fault_model::FaultModel;
pub(crate) use recorded::recorded;
pub use stake::modifies;
pub(crate) use subject::subjects;
pub use subject::{Subject, Subjects};
pub(crate) use trials::{of_a_row, trials};
pub use tried::Way;
pub(crate) use tried::tried;
pub(crate) use walked::{drawn, written};
pub use within::is_within;
pub(crate) use workloads::{grown, workloads};

/// A configuration of a protocol, with the properties to check in it.
#[derive(Clone, Debug)]
pub(crate) struct Question {
    pub(crate) definition: &'static AnyDefinition,
    pub(crate) protocol: Erased,
    pub(crate) checklist: Checklist<Erased>,
    /// The names of the properties to check. `None` selects all.
    pub(crate) wanted: Option<Vec<&'static str>>,
}

impl Deref for Question {
    type Target = Checklist<Erased>;

    fn deref(&self) -> &Checklist<Erased> {
        &self.checklist
    }
}

impl Question {
    fn is_wanted(&self, name: &str) -> bool {
        self.wanted.as_ref().is_none_or(|wanted| wanted.contains(&name))
    }

    fn applies(&self, name: &str) -> bool {
        (self.definition.applies)(&self.protocol, name)
    }

    pub(crate) const fn configured(&self) -> Configured<'_> {
        (self.definition, &self.protocol)
    }

    /// Builds the cluster for `workload`, without properties.
    pub(crate) fn cluster(&self, workload: Workload) -> Cluster<Erased> {
        Cluster::facing(self.protocol.clone(), workload)
    }

    /// The invariants that can be checked in `fault_model`.
    fn shared_invariants(
        &self,
        fault_model: &FaultModel,
    ) -> impl Iterator<Item = Property<Erased>> {
        // Each state has 2ⁿ sets of replicas to try, which no time limit could interrupt.
        let is_small = self.replicas <= 7;
        // The fault-free period retransmits and heals all links, even if a flag rules that out.
        let heals = !fault_model.is_given("cut")
            && (fault_model.repeats_for_ever() || !fault_model.is_given("repeats"));
        let is_feasible = move |it: &Property<Erased>| {
            (is_small || it.name != INTERSECTION.0) && (heals || it.name != CONVERGENCE.0)
        };
        self.definition.invariants.iter().copied().filter(is_feasible)
    }
}

/// Properties with the witnesses without which they hold vacuously.
struct Guarantees {
    properties: Vec<Property<Erased>>,
    witnesses: Vec<Property<Erased>>,
}

/// A small scenario that tries to violate some properties of a question.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// The scenario, which claims that its properties hold.
    pub scenario: AnyScenario,
    /// Guarantees that its clients' scripts cannot violate.
    not_at_stake: Vec<&'static str>,
    /// For each property, the witnesses without which it holds vacuously.
    needs: BTreeMap<&'static str, Vec<&'static str>>,
    /// The properties that this attempt violates in some configuration. `None` if they are
    /// unknown, so that it may violate any.
    breaks: Option<Vec<&'static str>>,
    /// Whether clients use read-modify-write operations, while the protocol makes only reads and
    /// writes atomic.
    pub modifies: bool,
    /// Whether the properties that this attempt may violate remain undecided until it is fully
    /// explored.
    pub is_needed: bool,
    /// The names of the handwritten scenarios whose counterexamples this attempt tries to
    /// reproduce.
    pub ways: Vec<&'static str>,
}

impl Deref for Attempt {
    type Target = AnyScenario;

    fn deref(&self) -> &AnyScenario {
        &self.scenario
    }
}

impl Attempt {
    /// The attempt to violate `guarantees` when the configuration of `question` faces `workload`.
    fn new(
        question: &Question,
        name: &'static str,
        workload: Workload,
        guarantees: Vec<Guarantees>,
    ) -> Self {
        let (mut cluster, mut needs) = (AnyCluster(question.cluster(workload)), BTreeMap::new());
        let mut witnesses = Vec::new();
        for Guarantees { properties, witnesses: needed } in guarantees {
            let names: Vec<_> = needed.iter().map(|witness| witness.name).collect();
            needs.extend(properties.iter().map(|property| (property.name, names.clone())));
            witnesses.extend(needed);
            cluster.0.properties.extend(properties);
        }
        witnesses.sort_by_key(|witness| witness.name);
        witnesses.dedup_by_key(|witness| witness.name);
        cluster.0.properties.splice(..0, witnesses);
        // A fault-free period takes the replicas in the order of their ids.
        if !cluster.properties.iter().any(Property::is_shared_invariant) {
            cluster.0.environment.symmetry = cluster.widest_symmetry();
        }
        Self {
            scenario: AnyScenario::new(question.definition, name, cluster.0),
            not_at_stake: stake::not_at_stake(workload.clients),
            modifies: false,
            needs,
            breaks: None,
            is_needed: true,
            ways: Vec::new(),
        }
    }

    /// Whether findings about `statement` are reported separately, because they concern only
    /// read-modify-write clients. Exactly-once needs no separate answer, since it always concerns
    /// additions.
    #[must_use]
    pub fn is_apart(&self, statement: &Statement) -> bool {
        let is_of_additions = statement.name == Guarantee::ExactlyOnce.name();
        self.modifies && statement.kind == Kind::Guarantee && !is_of_additions
    }

    /// Restricts the attempt to the properties that it is known to violate in some configuration.
    pub(crate) fn known_to_break(self, breaks: Vec<&'static str>, is_needed: bool) -> Self {
        Self { breaks: Some(breaks), is_needed, ..self }
    }

    /// Whether the attempt checks any property other than a witness.
    fn judges_something(&self) -> bool {
        self.statements().any(|judged| judged.kind.is_guarantee())
    }

    /// Whether this attempt may violate `property`.
    #[must_use]
    pub fn is_telling_of(&self, property: &str) -> bool {
        self.breaks.as_ref().is_none_or(|breaks| breaks.contains(&property))
    }
}
