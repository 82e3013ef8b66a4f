//! The parts that a cluster's state consists of, such as one replica with its inbox. Each distinct
//! part is stored once.
//!
//! A state has one *node* for each replica, and one *front*. A node is a replica together with the
//! messages in flight to it. The front is everything else: the clients, the replies in flight, the
//! history, the fault budget and the partition.
//!
//! A step changes one part. It affects the other parts only through the messages that it sends and
//! the faults that it uses up. So the cluster model computes each step once for each part, on a
//! state that contains only that part.

use std::hash::{Hash, Hasher};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};

use holdfast_cluster::consistency::History;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Address, Environment, FaultBudget, Judge, Kind, Shared};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_search::space::{Property, PropertyKind};
use holdfast_search::tables::{FrontStep, Node, Tables};
use holdfast_search::{Answers, Interner};

use crate::kinds::Kinds;
use crate::model::{Action, Cluster, Envelope, Network, Place, State};
use crate::renamed::Renamed;

/// Messages to one receiver, or replies to all clients, in the order of sending.
pub(crate) type Parcel = Vec<Shared<Envelope>>;

/// All parts of the states of one cluster, with their computed steps and property results.
pub(crate) struct Parts {
    /// The cluster with refinement as its only property. Refinement is checked when a reaction is
    /// computed.
    pub(crate) cluster: Cluster,
    /// The cluster with its properties.
    pub(crate) judged: Cluster,
    /// The steps to the state in which the search begins, and that state. Empty for the first
    /// state.
    pub(crate) start: crate::trace::Path,
    pub(crate) properties: Vec<Property>,
    pub(crate) tables: Tables,
    /// The numbers of the kinds of actions, for coverage.
    pub(crate) kinds: Kinds,
    /// An empty state, in which each fault of the environment is possible.
    blank: State,
    pub(crate) places: Interner<Place>,
    pub(crate) inboxes: Interner<Network>,
    pub(crate) parcels: Interner<Parcel>,
    pub(crate) fronts: Interner<Front>,
    pub(crate) histories: Interner<Shared<History>>,
    pub(crate) actions: Interner<Action>,
    pub(crate) charges: Interner<Charge>,
    /// Reactions by replica state and action.
    pub(crate) reaction_of: Answers,
    /// Inboxes after an action has consumed a message.
    pub(crate) taken: Answers,
    /// Caches each inbox without its obsolete messages, together with the violations found while
    /// dropping them.
    pub(crate) settled: Answers,
    /// Caches which messages of a parcel stay in flight, together with the violations found while
    /// dropping the rest.
    pub(crate) kept: Answers,
    /// Merged inboxes and fronts.
    pub(crate) unions: Answers,
    /// Whether a property of steps has asked whether the cluster is quiescent.
    pub(crate) steps_read_quiescence: AtomicBool,
    /// Whether a property of states has asked so.
    pub(crate) states_read_quiescence: AtomicBool,
    /// Whether a crash can lose messages that its replica has sent: see `losses`.
    pub(crate) has_losses_by_crashes: bool,
    /// Cached property results for one or two replicas, by question and replica states.
    pub(crate) answers: Answers,
    pub(crate) questions: Interner<usize>,
    pub(crate) renamed: Renamed,
    pub(crate) local_steps: LocalSteps,
}

/// What the memoised steps have done to single replicas.
#[derive(Default)]
pub(crate) struct LocalSteps {
    /// A replica, with its place before and after a step.
    pub(crate) moves: Interner<(usize, u32, u32)>,
    /// The places in explored states. Memoised steps also lead to others, if they need a fault that
    /// is used up.
    pub(crate) reached: Interner<u32>,
    /// A dropped message, with the place of its receiver at that time.
    pub(crate) drops: Interner<(Shared<Envelope>, u32)>,
}

impl LocalSteps {
    pub(crate) fn bytes(&self) -> usize {
        self.moves.bytes() + self.reached.bytes() + self.drops.bytes()
    }
}

/// The part of a state that belongs to no replica.
pub(crate) struct Front {
    /// A state without replicas and without messages to them.
    pub(crate) state: State,
    pub(crate) history: u32,
    pub(crate) steps: OnceLock<Box<[FrontStep]>>,
}

/// The effect of a replica's step on the front.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Charge {
    /// The faults that the step uses up.
    pub(crate) price: FaultBudget,
    /// Replies, whether or not a client waits for them.
    pub(crate) replies: Parcel,
    /// The message of a panic.
    pub(crate) panicked: Option<Arc<str>>,
    /// The violations of the reaction itself.
    pub(crate) broken: u32,
}

impl Charge {
    pub(crate) const fn price(price: FaultBudget) -> Self {
        Self { price, replies: Vec::new(), panicked: None, broken: 0 }
    }

    /// The charge of a step of a single replica, which has led to `after`.
    pub(crate) fn of(price: FaultBudget, after: &State) -> Self {
        let replies = after.network.iter().filter(|sent| matches!(sent.to, Address::Client(_)));
        let (replies, panicked) = (replies.cloned().collect(), after.panicked.clone());
        Self { price, replies, panicked, broken: after.left_the_proof() }
    }

    /// The charge of a step that only panics.
    pub(crate) const fn panic(message: Arc<str>) -> Self {
        Self { price: FaultBudget::NONE, replies: Vec::new(), panicked: Some(message), broken: 0 }
    }
}

impl PartialEq for Front {
    fn eq(&self, other: &Self) -> bool {
        self.state == other.state
    }
}

impl Eq for Front {}

impl Hash for Front {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.state.hash(state);
    }
}

impl Parts {
    pub(crate) fn new(cluster: &Cluster) -> Self {
        let replicas = cluster.replicas().count();
        let Environment { faults, stability, .. } = cluster.environment;
        let blank = State {
            places: vec![holdfast_cluster::Place::blank(); replicas],
            network: Network::empty(),
            clients: Vec::new(),
            history: Shared::new(History::new(0)),
            budget: faults.or(stability.budget()).at_most(1),
            partitioned: false,
            stable: false,
            broken: 0,
            panicked: None,
        };
        let charges = Interner::new();
        for (price, number) in [
            (FaultBudget::NONE, Tables::NO_CHARGE),
            (FaultBudget { ticks: 1, ..FaultBudget::NONE }, Tables::ONE_TICK),
        ] {
            assert_eq!(charges.intern(Charge::price(price)), number, "these come first");
        }
        let refinement = cluster.properties.iter().filter(|it| it.is_refinement());
        Self {
            cluster: Cluster { properties: refinement.copied().collect(), ..cluster.clone() },
            judged: cluster.clone(),
            start: Vec::new(),
            properties: cluster.properties.iter().map(known).collect(),
            tables: Tables::new(replicas),
            kinds: Kinds::in_cluster(cluster),
            blank,
            places: Interner::new(),
            inboxes: Interner::new(),
            parcels: Interner::new(),
            fronts: Interner::new(),
            histories: Interner::new(),
            actions: Interner::new(),
            charges,
            reaction_of: Answers::new(),
            taken: Answers::new(),
            settled: Answers::new(),
            kept: Answers::new(),
            unions: Answers::new(),
            steps_read_quiescence: AtomicBool::new(false),
            states_read_quiescence: AtomicBool::new(false),
            has_losses_by_crashes: true,
            answers: Answers::new(),
            questions: Interner::new(),
            renamed: Renamed::default(),
            local_steps: LocalSteps::default(),
        }
    }

    /// The id of an action's kind, for coverage.
    pub(crate) fn counts_as(&self, action: &Action) -> u8 {
        self.kinds.number(Kind::of(action))
    }

    /// The number of replicas.
    pub(crate) fn replicas(&self) -> usize {
        self.tables.replicas()
    }

    /// A state with one replica and the messages to it. Each kind of fault in the environment is
    /// left once.
    pub(crate) fn isolated(&self, me: usize, place: u32, inbox: Network) -> State {
        let mut state = self.blank.clone();
        state.places[me].clone_from(self.places.get(place));
        state.network = inbox;
        state
    }

    /// A state that contains only `node`, as replica `me`.
    pub(crate) fn node_alone(&self, me: usize, node: &Node) -> State {
        self.isolated(me, node.place, self.inboxes.get(node.inbox).clone())
    }

    /// Interns the only node in `state`.
    pub(crate) fn node_of(&self, me: usize, state: &State) -> u32 {
        let place = self.places.intern(state.places[me].clone().into());
        self.node(me, place, self.inboxes.intern(self.to_replica(state, me)))
    }

    pub(crate) fn node(&self, me: usize, place: u32, inbox: u32) -> u32 {
        self.tables.intern(me, Node::new(place, inbox))
    }

    /// The id of the front of `state`.
    pub(crate) fn front_of(&self, state: &State) -> u32 {
        let mut front = State { broken: 0, ..with_places(state, self.blank.places.clone()) };
        front.network.forget(|envelope| matches!(envelope.to, Address::Replica(_)));
        let history = self.histories.intern(front.history.clone());
        self.fronts.intern(Front { state: front, history, steps: OnceLock::new() })
    }

    /// The messages in flight to a replica.
    pub(crate) fn to_replica(&self, state: &State, to: usize) -> Network {
        let mut network = state.network.clone();
        network.forget(|envelope| envelope.to != address(to));
        network
    }

    /// The numbers of the parts of `state`.
    pub(crate) fn split(&self, state: &State) -> Vec<u32> {
        let nodes = (0..self.replicas()).map(|me| self.node_of(me, state));
        nodes.chain([self.front_of(state), state.broken]).collect()
    }

    /// The state with these parts.
    pub(crate) fn join(&self, row: &[u32]) -> State {
        let mut state = self.join_without_messages(row);
        for (me, node) in row[..self.replicas()].iter().enumerate() {
            let inbox = self.inboxes.get(self.tables.node(me, *node).inbox);
            state.network.send(self.cluster.environment.network, inbox.iter().cloned().collect());
        }
        state
    }

    /// Like `join`, but leaves out the messages to replicas.
    pub(crate) fn join_without_messages(&self, row: &[u32]) -> State {
        let replicas = self.replicas();
        let places = self.places_of(row).into_iter().map(|place| (**place).clone()).collect();
        let front = &self.fronts.get(row[replicas]).state;
        State { broken: row[replicas + 1], ..with_places(front, places) }
    }

    /// The places of the state `row`.
    pub(crate) fn places_of(&self, row: &[u32]) -> Vec<&Place> {
        let nodes = row[..self.replicas()].iter().enumerate();
        nodes.map(|(me, node)| self.places.get(self.tables.node(me, *node).place)).collect()
    }
}

/// A copy of `state` with other places.
fn with_places(state: &State, places: Vec<holdfast_cluster::Place<Erased>>) -> State {
    State {
        places,
        network: state.network.clone(),
        clients: state.clients.clone(),
        history: state.history.clone(),
        panicked: state.panicked.clone(),
        ..*state
    }
}

/// Converts a property of the cluster into the search's description of it.
const fn known(property: &crate::model::Property) -> Property {
    let kind = match property.judge {
        Judge::Guarantee(_) | Judge::Invariant(_) => PropertyKind::Invariant,
        Judge::Transition(_) => PropertyKind::Transition,
        Judge::Witness(_) => PropertyKind::Witness,
        Judge::Eventually(_) => PropertyKind::Eventually,
        Judge::Recoverable(_) => PropertyKind::Recoverable,
    };
    Property { name: property.name, kind }
}

pub(crate) const fn address(replica: usize) -> Address {
    Address::Replica(ReplicaId(replica as u8))
}
