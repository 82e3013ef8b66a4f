//! Represents a question of `check ask`: which properties hold in a given configuration of a protocol? A question is built from
//! command-line flags, and needs no handwritten scenario.
//!
//! [`Question`] holds the configuration and its properties, and [`World`] holds the network and the faults. [`workloads`] builds the
//! small clusters that are explored, and [`Answer`] combines their results.

mod answer;
mod growth;
pub(crate) mod limits;
pub(crate) mod stake;
mod subject;
mod within;
mod workloads;
mod world;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;

use holdfast_cluster::{Client, Cluster, Environment, Narrate, Property, Session};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaSet;

use crate::case::Case;
use crate::explore::AnyCluster;
use crate::order::sort_few;
use crate::schedule::{Allowance, Job};
use crate::verdict::{Kind, Statement};
pub use answer::{Answer, answers, answers_of, missed};
#[allow(deprecated)]
pub use growth::{Growth, News, Patience, What};
pub use limits::asks;
pub use stake::modifies;
pub(crate) use subject::subjects;
pub use subject::{Subject, Subjects};
pub use within::is_within;
pub use workloads::workloads;
pub use world::{Data, NETWORKS, Triggers, World};

/// A question: a configuration with its properties.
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
    /// Properties of states at rest: those that only a fault can change.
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
    /// The properties to judge; all of them, if there is no list.
    pub wanted: Option<Vec<&'static str>>,
}

impl<P: Protocol> Question<P> {
    /// Whether the property called `name` is to be judged.
    fn is_wanted(&self, name: &str) -> bool {
        self.wanted.as_ref().is_none_or(|wanted| wanted.contains(&name))
    }

    /// Its cluster in `environment` with `clients`, without properties.
    pub(crate) fn cluster(
        &self,
        environment: Environment,
        clients: &'static [Client],
    ) -> Cluster<P> {
        let protocol = self.protocol.clone();
        Cluster { protocol, environment, clients, properties: Vec::new(), stop: Arc::default() }
    }

    /// A question without properties, about a protocol in which every replica takes updates and answers reads.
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

/// The replicas that readers ask, if every replica takes updates.
pub const EVERYBODY_WRITES: Places = Places {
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

/// The witnesses: without them a property holds vacuously.
#[derive(Clone, Copy, Debug)]
pub struct Witnesses<P: Protocol> {
    /// An update is acknowledged.
    pub acknowledged: Property<P>,
    /// A read is answered.
    pub answered: Property<P>,
    /// A state at rest is reached.
    pub at_rest: Property<P>,
}

impl<P: Protocol> Witnesses<P> {
    /// These two, with the usual witness of an acknowledged update.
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

/// A workload: a case that answers part of a question.
#[derive(Clone)]
pub struct Workload {
    /// Its cluster with the judged properties.
    pub case: Case,
    /// The environment of its replicas.
    pub environment: Environment,
    /// Its clients with their scripts.
    pub clients: &'static [Client],
    /// Guarantees that its clients' scripts cannot violate.
    not_at_stake: Vec<&'static str>,
    /// For each property, the witnesses without which it holds vacuously.
    needs: BTreeMap<&'static str, Vec<&'static str>>,
    /// The properties that it is known to violate in some configuration; `None` if unknown: then it may violate any.
    breaks: Option<Vec<&'static str>>,
    /// Whether clients use read-modify-write operations, while the protocol makes only reads and writes atomic.
    pub modifies: bool,
    /// Whether the properties that it may violate are undecided without it.
    pub is_needed: bool,
    /// The scenarios that show their violation here.
    pub ways: Vec<&'static str>,
}

/// The worlds of a configuration.
#[derive(Debug)]
pub struct Worlds {
    /// Those to explore, the smallest first.
    pub explored: Vec<Workload>,
    /// How many of these are made for the configuration. The others come from the table.
    pub small: usize,
    /// Those that are too large, for random walks.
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
    /// A workload that judges `promises` in `cluster`, which has no properties yet.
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
        cluster.environment.symmetry = symmetry;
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

    /// The job that explores it, without expected verdicts.
    #[must_use]
    pub fn job(&self, time: Allowance) -> Job<'_> {
        self.case.job(None, time)
    }

    /// Whether findings about `statement` here do not apply to clients that only read and write. Only additions can take
    /// effect twice, so that is always about them.
    #[must_use]
    pub fn is_apart(&self, statement: &Statement) -> bool {
        let is_of_additions = statement.name == Guarantee::ExactlyOnce.name();
        self.modifies && statement.kind == Kind::Guarantee && !is_of_additions
    }

    /// The same workload, limited to the properties that it is known to violate in some configuration.
    pub(crate) fn known_to_break(self, breaks: Vec<&'static str>, is_needed: bool) -> Self {
        Self { breaks: Some(breaks), is_needed, ..self }
    }

    /// Whether it judges anything but witnesses.
    fn judges_something(&self) -> bool {
        self.statements.iter().any(|judged| judged.kind.is_promise())
    }

    /// Whether `property` is judged and tested here.
    fn judges(&self, property: &str) -> bool {
        self.is_telling_of(property)
            && self.statements.iter().any(|statement| statement.name == property)
    }

    /// Whether this workload may violate `property`.
    #[must_use]
    pub fn is_telling_of(&self, property: &str) -> bool {
        self.breaks.as_ref().is_none_or(|breaks| breaks.contains(&property))
    }
}
