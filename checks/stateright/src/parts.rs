//! Encodes a state of an actor model as a row of numbers.
//!
//! A row has one *node* for each actor, which is the actor's own state with the messages in flight
//! to it. One more node holds the messages to actors that do not exist. The last two columns are
//! the history, and the message that a duplicating network has delivered last.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use holdfast_search::{Answers, Interner};
use stateright::actor::{ActorModel, ActorModelState, Envelope, Network, RandomChoices, Timers};

use crate::{SharedActor, SharedHistory};

/// The number of a part in its table.
pub(crate) type PartId = u32;

/// The distinct parts of all states so far. All threads share them.
pub(crate) struct Parts<'a, A: SharedActor, C, H: SharedHistory> {
    pub(crate) model: &'a ActorModel<A, C, H>,
    /// The local states of each actor.
    pub(crate) locals: Vec<Interner<Local<A>>>,
    /// The nodes of each column.
    pub(crate) nodes: Vec<Interner<Node>>,
    envelopes: Interner<Exact<Envelope<A::Msg>>>,
    pub(crate) histories: Interner<History<H>>,
    pub(crate) exchanges: Interner<Exchange>,
    /// The reaction of an actor in a local state to an envelope.
    pub(crate) handled: Answers,
}

/// Equal only if the hashes are equal too. Stateright tells states apart by their hashes alone, so
/// a field that `PartialEq` ignores still counts there.
pub(crate) struct Exact<T>(pub(crate) T);

impl<T: Hash + PartialEq> PartialEq for Exact<T> {
    fn eq(&self, other: &Self) -> bool {
        let hasher = BuildHasherDefault::<DefaultHasher>::new();
        self.0 == other.0 && hasher.hash_one(self) == hasher.hash_one(other)
    }
}

impl<T: Hash + Eq> Eq for Exact<T> {}

impl<T: Hash> Hash for Exact<T> {
    fn hash<S: Hasher>(&self, hasher: &mut S) {
        self.0.hash(hasher);
    }
}

/// All of a state that belongs to one actor, except messages.
pub(crate) struct Local<A: SharedActor> {
    pub(crate) state: Arc<A::State>,
    pub(crate) timers: Timers<A::Timer>,
    pub(crate) choices: RandomChoices<A::Random>,
    pub(crate) is_crashed: bool,
    pub(crate) storage: Option<A::Storage>,
    /// The reactions that need no message.
    pub(crate) spontaneous: OnceLock<Box<[Reaction]>>,
}

/// The local state and the exchange after a handler.
pub(crate) type Reaction = [PartId; 2];

pub(crate) struct Node {
    pub(crate) local: PartId,
    pub(crate) is_crashed: bool,
    /// The envelopes, ordered by their content. On an ordered network, those of one link are in the
    /// order of sending instead.
    pub(crate) inbox: Box<[PartId]>,
    pub(crate) steps: OnceLock<Box<[Step]>>,
}

/// A step of one node.
#[derive(Clone, Copy)]
pub(crate) struct Step {
    /// The node afterwards, before it gets the messages that it has sent to itself.
    pub(crate) node: PartId,
    pub(crate) exchange: PartId,
}

/// What a step means to the rest of the model.
#[derive(Default, PartialEq, Eq, Hash)]
pub(crate) struct Exchange {
    pub(crate) received: Option<PartId>,
    /// The envelopes in order, each with the column of its receiver.
    pub(crate) sent: Vec<(usize, PartId)>,
    pub(crate) is_crash: bool,
}

pub(crate) struct History<H> {
    pub(crate) value: H,
    /// The findings of the conditions that read nothing else.
    pub(crate) found: Memo,
}

/// Two sets of conditions as bits: those that were evaluated, in the upper half, and those that
/// were found.
#[derive(Default)]
pub(crate) struct Memo(AtomicU64);

impl Memo {
    /// The findings of `conditions`. `evaluate` is asked for those that are not known yet.
    pub(crate) fn get_or(&self, conditions: u32, evaluate: impl FnOnce(u32) -> u32) -> u32 {
        let mut bits = self.0.load(Ordering::Relaxed);
        let unknown = conditions & !(bits >> 32) as u32;
        if unknown != 0 {
            let new = u64::from(unknown) << 32 | u64::from(evaluate(unknown));
            bits = self.0.fetch_or(new, Ordering::Relaxed) | new;
        }
        bits as u32 & conditions
    }
}

impl<'a, A: SharedActor, C, H: SharedHistory> Parts<'a, A, C, H> {
    pub(crate) fn new(model: &'a ActorModel<A, C, H>) -> Self {
        Self {
            model,
            locals: model.actors.iter().map(|_| Interner::new()).collect(),
            nodes: (0..=model.actors.len()).map(|_| Interner::new()).collect(),
            envelopes: Interner::new(),
            histories: Interner::new(),
            exchanges: Interner::new(),
            handled: Answers::new(),
        }
    }

    pub(crate) const fn actors(&self) -> usize {
        self.model.actors.len()
    }

    pub(crate) const fn history_column(&self) -> usize {
        self.actors() + 1
    }

    /// The column of the last delivered message. It holds 0 for none, and otherwise the envelope's
    /// id plus one.
    pub(crate) const fn last_column(&self) -> usize {
        self.actors() + 2
    }

    pub(crate) fn row_of(&self, state: &ActorModelState<A, H>) -> Vec<PartId> {
        let local = |me: usize| Local {
            state: Arc::clone(&state.actor_states[me]),
            timers: state.timers_set[me].clone(),
            choices: state.random_choices[me].clone(),
            is_crashed: state.crashed[me],
            storage: state.actor_storages[me].clone(),
            spontaneous: OnceLock::new(),
        };
        let locals = (0..self.actors()).map(|me| self.locals[me].intern(local(me))).chain([0]);
        let mut row: Vec<_> =
            locals.enumerate().map(|(me, it)| self.node(me, it, Vec::new())).collect();
        row.extend([self.history(state.history.clone()), 0]);
        let envelopes: Vec<_> = match &state.network {
            Network::UnorderedDuplicating(all, last) => {
                row[self.last_column()] =
                    last.clone().map_or(0, |it| self.envelopes.intern(Exact(it)) + 1);
                all.iter().cloned().collect()
            }
            Network::UnorderedNonDuplicating(all) => {
                all.iter().flat_map(|(it, count)| vec![it.clone(); *count]).collect()
            }
            Network::Ordered(links) => {
                let messages = links
                    .iter()
                    .flat_map(|(link, queue)| queue.iter().map(|it| (*link, it.clone())));
                messages.map(|((src, dst), msg)| Envelope { src, dst, msg }).collect()
            }
        };
        for (to, envelope) in envelopes.into_iter().map(|it| self.addressed(it)) {
            row[to] = self.arrive(to, row[to], envelope);
        }
        row
    }

    pub(crate) fn node(&self, me: usize, local: PartId, inbox: Vec<PartId>) -> PartId {
        let is_crashed = self.locals.get(me).is_some_and(|it| it.get(local).is_crashed);
        self.nodes[me].intern(Node {
            local,
            is_crashed,
            inbox: inbox.into(),
            steps: OnceLock::new(),
        })
    }

    pub(crate) fn history(&self, value: H) -> PartId {
        self.histories.intern(History { value, found: Memo::default() })
    }

    pub(crate) fn envelope(&self, id: PartId) -> &Envelope<A::Msg> {
        &self.envelopes.get(id).0
    }

    /// The column of the receiver of `envelope`, and the envelope's id.
    pub(crate) fn addressed(&self, envelope: Envelope<A::Msg>) -> (usize, PartId) {
        (usize::from(envelope.dst).min(self.actors()), self.envelopes.intern(Exact(envelope)))
    }

    /// The node after `envelope` was sent to it.
    pub(crate) fn arrive(&self, me: usize, node: PartId, envelope: PartId) -> PartId {
        let (Node { local, inbox, .. }, new) = (self.nodes[me].get(node), self.envelope(envelope));
        let is_before = |other: &PartId| {
            let other = self.envelope(*other);
            if self.is_ordered() {
                (other.src, other.dst) <= (new.src, new.dst)
            } else {
                other <= new
            }
        };
        if self.is_duplicating() && inbox.contains(&envelope) {
            return node;
        }
        let (before, after) = inbox.split_at(inbox.partition_point(is_before));
        self.node(me, *local, [before, &[envelope], after].concat())
    }

    pub(crate) const fn is_ordered(&self) -> bool {
        matches!(self.model.init_network, Network::Ordered(_))
    }

    pub(crate) const fn is_duplicating(&self) -> bool {
        matches!(self.model.init_network, Network::UnorderedDuplicating(..))
    }
}

impl<A: SharedActor> Local<A> {
    fn key(&self) -> impl Hash + PartialEq {
        Exact((&self.state, &self.timers, &self.choices, self.is_crashed, &self.storage))
    }

    /// A copy that is about to be changed, and so has no reactions.
    pub(crate) fn copy(&self) -> Self {
        Self {
            state: Arc::clone(&self.state),
            timers: self.timers.clone(),
            choices: self.choices.clone(),
            is_crashed: self.is_crashed,
            storage: self.storage.clone(),
            spontaneous: OnceLock::new(),
        }
    }
}

impl Node {
    fn key(&self) -> impl Hash + PartialEq {
        (self.local, &self.inbox)
    }
}

impl<H: SharedHistory> History<H> {
    const fn key(&self) -> Exact<&H> {
        Exact(&self.value)
    }
}

/// Stateright demands only `PartialEq` of states, but it also relies on each being equal to itself.
macro_rules! compared_by_key {
    ($([$($generics:tt)*] $part:ty),*) => { $(
        impl<$($generics)*> PartialEq for $part {
            fn eq(&self, other: &Self) -> bool {
                self.key() == other.key()
            }
        }

        impl<$($generics)*> Eq for $part {}

        impl<$($generics)*> Hash for $part {
            fn hash<S: Hasher>(&self, hasher: &mut S) {
                self.key().hash(hasher);
            }
        }
    )* };
}

compared_by_key!([A: SharedActor] Local<A>, [] Node, [H: SharedHistory] History<H>);
