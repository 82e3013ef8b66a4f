//! Represents a question of `check ask`: which properties hold in a given configuration of a
//! protocol? A question is built from command-line flags, and needs no handwritten scenario.
//!
//! [`Question`] holds the configuration and its properties, and [`World`] holds the network and the
//! faults. [`workloads`] builds the small clusters that are explored, and [`Answer`] combines their
//! results.

mod answer;
pub(crate) mod limits;
pub(crate) mod stake;
mod subject;
mod within;
mod workloads;
mod world;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;

use holdfast_cluster::invariants::{CONVERGENCE, INTERSECTION};
use holdfast_cluster::{Client, Cluster, Environment, Narrate, Property, Session};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaSet;

use crate::case::Case;
use crate::explore::AnyCluster;
use crate::order::sort_few;
use crate::verdict::{Kind, Statement};
pub use answer::{Answer, answers, missed};
pub use limits::asks;
pub use stake::modifies;
pub(crate) use subject::subjects;
pub use subject::{Subject, Subjects};
pub use within::is_within;
pub(crate) use workloads::of_the_table;
pub use workloads::workloads;
pub use world::{Data, Triggers, World};

/// A configuration of a protocol, with the properties to check in it.
#[derive(Clone)]
pub struct Question<P: Protocol> {
    /// The configuration.
    pub protocol: P,
    /// The number of replicas that clients may ask.
    pub replicas: u8,
    /// Whether followers answer reads.
    pub followers_answer: bool,
    /// The names of the workloads that differ in which replica a reader asks.
    pub places: Places,
    /// Whether clients send back tokens or contexts.
    pub session: Session,
    /// Replicas that have no faults and that no client asks, such as a controller.
    pub spared: ReplicaSet,
    /// Invariants of the replicas, independent of clients.
    pub invariants: Vec<Property<P>>,
    /// Properties of acknowledged updates.
    pub about_acknowledged: Vec<Property<P>>,
    /// Properties of reads, besides the guarantees.
    pub about_reads: Vec<Property<P>>,
    /// Properties of transactions over several registers; none without transactions.
    pub about_transactions: Vec<Property<P>>,
    /// Properties of quiescent states, which only a fault can change.
    pub about_rest: Vec<Property<P>>,
    /// The initial members, if operators can change them.
    pub members: ReplicaSet,
    /// Properties that must hold while operators change the members.
    pub about_changes: Vec<Property<P>>,
    /// Whether the cluster finishes its work even after a live replica was suspected.
    pub rests_though_suspected: bool,
    /// Liveness properties: states that every run must eventually reach.
    pub about_the_end: Vec<Property<P>>,
    /// States that must be reached, so that no property holds vacuously.
    pub witnesses: Witnesses<P>,
    /// The names of the properties to check. `None` selects all.
    pub wanted: Option<Vec<&'static str>>,
}

impl<P: Protocol> Question<P> {
    fn is_wanted(&self, name: &str) -> bool {
        self.wanted.as_ref().is_none_or(|wanted| wanted.contains(&name))
    }

    /// Builds the cluster for `environment` and `clients`, without properties.
    pub(crate) fn cluster(
        &self,
        environment: Environment,
        clients: &'static [Client],
    ) -> Cluster<P> {
        let protocol = self.protocol.clone();
        Cluster { protocol, environment, clients, properties: Vec::new(), stop: Arc::default() }
    }

    /// A question without properties, about a protocol in which every replica takes updates and
    /// answers reads.
    #[must_use]
    pub const fn new(protocol: P, replicas: u8, witnesses: Witnesses<P>) -> Self {
        Self {
            protocol,
            replicas,
            followers_answer: true,
            places: EVERYBODY_WRITES,
            session: Session::Plain,
            spared: ReplicaSet::EMPTY,
            invariants: Vec::new(),
            about_acknowledged: Vec::new(),
            about_reads: Vec::new(),
            about_transactions: Vec::new(),
            about_rest: Vec::new(),
            members: ReplicaSet::EMPTY,
            about_changes: Vec::new(),
            rests_though_suspected: true,
            about_the_end: Vec::new(),
            witnesses,
            wanted: None,
        }
    }
}

impl<P: Narrate> Question<P> {
    /// The invariants that can be checked in `world`.
    pub(crate) fn shared_invariants(&self, world: &World) -> impl Iterator<Item = Property<P>> {
        // Each state has 2ⁿ sets of replicas to try, which no time limit could interrupt.
        let is_small = self.replicas <= 7;
        // The calm period retransmits and heals all links, even if a flag rules that out.
        let heals =
            !world.is_given("cut") && (world.repeats_for_ever() || !world.is_given("repeats"));
        let is_feasible = move |it: &Property<P>| {
            (is_small || it.name != INTERSECTION.0) && (heals || it.name != CONVERGENCE.0)
        };
        P::SHARED_INVARIANTS.iter().copied().filter(is_feasible)
    }
}

/// The [`Places`] of a protocol in which every replica accepts updates.
pub(crate) const EVERYBODY_WRITES: Places = Places {
    first: "reads-at-the-writer",
    another: "reads-elsewhere",
    // The first replica may have updates that the others lack.
    moving: [0, 1],
    told: "reads-by-word-of-mouth",
};

/// The names of the workloads that differ in which replica a reader asks.
#[derive(Clone, Copy, Debug)]
pub struct Places {
    /// The reader asks the same replica as the first writer.
    pub first: &'static str,
    /// The reader asks another replica.
    pub another: &'static str,
    /// The first and the second replica of a reader that moves.
    pub moving: [u8; 2],
    /// The reader asks the first replica after it was notified of a write at the last.
    pub told: &'static str,
}

/// States that the search must reach. Otherwise a property may hold vacuously.
#[derive(Clone, Copy, Debug)]
pub struct Witnesses<P: Protocol> {
    /// An update is acknowledged.
    pub acknowledged: Property<P>,
    /// A read is answered.
    pub answered: Property<P>,
    /// A quiescent state is reached.
    pub at_rest: Property<P>,
}

impl<P: Protocol> Witnesses<P> {
    /// Combines the given witnesses with the default one for an acknowledged update.
    #[must_use]
    pub const fn new(answered: Property<P>, at_rest: Property<P>) -> Self {
        Self { acknowledged: Property::AN_UPDATE_IS_ACKNOWLEDGED, answered, at_rest }
    }
}

impl<P: Protocol> std::fmt::Debug for Question<P> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.protocol.fmt(f)
    }
}

/// Properties with the witnesses without which they hold vacuously.
pub(crate) struct Promises<P: Protocol> {
    pub(crate) properties: Vec<Property<P>>,
    pub(crate) witnesses: Vec<Property<P>>,
}

/// A small scenario that answers part of a [`Question`].
#[derive(Clone)]
pub struct Workload {
    /// The cluster with the properties to check.
    pub case: Case,
    /// The environment of its replicas.
    pub environment: Environment,
    /// Its clients with their scripts.
    pub clients: &'static [Client],
    /// Guarantees that its clients' scripts cannot violate.
    not_at_stake: Vec<&'static str>,
    /// For each property, the witnesses without which it holds vacuously.
    needs: BTreeMap<&'static str, Vec<&'static str>>,
    /// The properties that this workload violates in some configuration. `None` if they are
    /// unknown, so that it may violate any.
    breaks: Option<Vec<&'static str>>,
    /// Whether clients use read-modify-write operations, while the protocol makes only reads and
    /// writes atomic.
    pub modifies: bool,
    /// Whether the properties that this workload may violate remain undecided until it is fully
    /// explored.
    pub is_needed: bool,
    /// The names of the handwritten scenarios whose counterexamples this workload tries to
    /// reproduce.
    pub ways: Vec<&'static str>,
}

/// The workloads in which a configuration is checked.
#[derive(Debug)]
pub struct Worlds {
    /// The workloads to explore exhaustively, the smallest first.
    pub explored: Vec<Workload>,
    /// How many of `explored` were generated for the configuration. The others come from
    /// handwritten scenarios.
    pub small: usize,
    /// The workloads that are too large to exhaust, and get random walks.
    pub walked: Vec<Workload>,
}

impl Deref for Workload {
    type Target = Case;

    fn deref(&self) -> &Case {
        &self.case
    }
}

impl std::fmt::Debug for Workload {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Workload").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Workload {
    /// A workload that checks `promises` in `cluster`, which has no properties yet.
    pub(crate) fn new<P: Narrate>(
        name: &'static str,
        mut cluster: Cluster<P>,
        promises: Vec<Promises<P>>,
    ) -> Self {
        let mut needs = Vec::new();
        let mut witnesses: Vec<Property<P>> = Vec::new();
        for Promises { properties, witnesses: needed } in promises {
            let names: Vec<_> = needed.iter().map(|witness| witness.name).collect();
            needs.extend(properties.iter().map(|property| (property.name, names.clone())));
            witnesses.extend(needed);
            cluster.properties.extend(properties);
        }
        sort_few(&mut witnesses, |witness| witness.name);
        witnesses.dedup_by_key(|witness| witness.name);
        cluster.properties.splice(..0, witnesses);
        Self::of(name, AnyCluster(cluster.erased()), needs)
    }

    fn of(
        name: &'static str,
        cluster: AnyCluster,
        needs: Vec<(&'static str, Vec<&'static str>)>,
    ) -> Self {
        let needs = BTreeMap::from_iter(needs);
        let (symmetry, AnyCluster(mut cluster)) = (cluster.widest_symmetry(), cluster);
        // A calm period takes the replicas in the order of their ids.
        if !cluster.properties.iter().any(Property::is_shared_invariant) {
            cluster.environment.symmetry = symmetry;
        }
        Self {
            environment: cluster.environment,
            clients: cluster.clients,
            not_at_stake: stake::not_at_stake(cluster.clients),
            modifies: false,
            case: Case::of(name, cluster),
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

    /// Restricts the workload to the properties that it is known to violate in some configuration.
    pub(crate) fn known_to_break(self, breaks: Vec<&'static str>, is_needed: bool) -> Self {
        Self { breaks: Some(breaks), is_needed, ..self }
    }

    /// Whether the workload checks any property other than a witness.
    fn judges_something(&self) -> bool {
        self.statements.iter().any(|judged| judged.kind.is_promise())
    }

    /// Whether this workload may violate `property`.
    #[must_use]
    pub fn is_telling_of(&self, property: &str) -> bool {
        self.breaks.as_ref().is_none_or(|breaks| breaks.contains(&property))
    }
}
