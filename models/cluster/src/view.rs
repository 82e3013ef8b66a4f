//! View of one state, for properties.

use std::cell::Cell;

use super::handled::Trial;
use super::{Cluster, Disk, FaultBudget, State, Step};
use holdfast_contract::consistency::History;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet, Timestamp};

/// View of one state, for properties.
pub struct View<'a, P: Protocol> {
    pub(super) cluster: &'a Cluster<P>,
    pub(super) state: &'a State<P>,
    watch: Option<&'a Watch>,
    /// The replicas that a cached judgement has looked at.
    replicas: Option<&'a Cell<ReplicaSet>>,
    memory: Option<&'a dyn Memory>,
    /// The step that is being taken, for refinement.
    pub(super) trial: Option<&'a Trial<'a, P>>,
}

/// Cache of judgements about one or two replicas.
pub trait Memory {
    /// The cached answer to `question` about these replicas in their current states.
    fn recall(&self, question: usize, replicas: [ReplicaId; 2]) -> Option<bool>;

    /// Stores the answer: it is the same whenever these replicas are in these states.
    fn keep(&self, question: usize, replicas: [ReplicaId; 2], answer: bool);
}

/// Record of what a property looks at. Judging is deterministic and sees nothing else, so states that are
/// equal in these parts are judged equally.
#[derive(Debug, Default)]
pub struct Watch {
    /// The parts looked at so far.
    pub seen: Cell<Seen>,
    /// Whether the state is quiescent. The caller knows: a state that is assembled only to be judged may
    /// lack the parts that decide it.
    pub quiescent: bool,
}

/// The parts of a state that were looked at.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Seen {
    /// Replicas and disks.
    pub places: bool,
    /// The clients' history.
    pub history: bool,
    /// The clients' states.
    pub clients: bool,
    /// Whether an action is due.
    pub quiescence: bool,
    /// The violations of the last step.
    pub broken: bool,
}

impl<'a, P: Protocol> View<'a, P> {
    /// A view of `state`.
    #[must_use]
    pub const fn new(cluster: &'a Cluster<P>, state: &'a State<P>) -> Self {
        Self { cluster, state, watch: None, replicas: None, memory: None, trial: None }
    }

    /// A view of `state` that records what is looked at.
    #[must_use]
    pub const fn watched(cluster: &'a Cluster<P>, state: &'a State<P>, watch: &'a Watch) -> Self {
        Self { cluster, state, watch: Some(watch), replicas: None, memory: None, trial: None }
    }

    /// The same view, with a cache for judgements about one or two replicas.
    #[must_use]
    pub const fn remembering(self, memory: &'a dyn Memory) -> Self {
        Self { memory: Some(memory), ..self }
    }

    pub(super) const fn trying(self, trial: &'a Trial<'a, P>) -> Self {
        Self { trial: Some(trial), ..self }
    }

    /// Whether something holds for every running replica.
    ///
    /// A search judges each replica once in each of its states, if `holds` looks at that replica alone.
    #[must_use]
    pub fn every_running(&self, holds: fn(&View<'_, P>, ReplicaId, &P::Replica) -> bool) -> bool {
        self.ids().all(|id| {
            self.recall(holds as usize, [id; 2], |view| {
                view.replica(id).is_none_or(|replica| holds(view, id, replica))
            })
        })
    }

    /// Whether something holds for every pair of running replicas, the one with the lower id first.
    ///
    /// A search judges each pair once in each pair of their states.
    #[must_use]
    pub fn every_two_running(&self, hold: fn(&P::Replica, &P::Replica) -> bool) -> bool {
        self.ids().all(|one| {
            let mut others = self.ids().filter(|other| *other > one);
            others.all(|other| {
                self.recall(hold as usize, [one, other], |view| {
                    let both = view.replica(one).zip(view.replica(other));
                    both.is_none_or(|(one, other)| hold(one, other))
                })
            })
        })
    }

    /// Looks in the cache first. A new judgement is recorded, and cached if it looked at these replicas
    /// alone.
    fn recall(
        &self,
        question: usize,
        replicas: [ReplicaId; 2],
        judge: impl FnOnce(&View<'_, P>) -> bool,
    ) -> bool {
        let Some(memory) = self.memory else { return judge(self) };
        if let Some(answer) = memory.recall(question, replicas) {
            replicas.into_iter().for_each(|replica| self.look_at(replica));
            return answer;
        }
        let quiescent = self.watch.is_some_and(|watch| watch.quiescent);
        let (watch, looked_at) = (Watch { quiescent, ..Watch::default() }, Cell::default());
        let view = View::watched(self.cluster, self.state, &watch);
        let answer = judge(&View { replicas: Some(&looked_at), ..view });
        let (seen, looked_at): (_, ReplicaSet) = (watch.seen.get(), looked_at.get());
        let only_replicas = seen == Seen { places: seen.places, ..Seen::default() };
        if only_replicas && looked_at.iter().all(|replica| replicas.contains(&replica)) {
            memory.keep(question, replicas, answer);
        }
        self.look(|all| {
            all.places |= seen.places;
            all.history |= seen.history;
            all.clients |= seen.clients;
            all.quiescence |= seen.quiescence;
            all.broken |= seen.broken;
        });
        looked_at.iter().for_each(|replica| self.look_at(replica));
        answer
    }

    fn look_at(&self, replica: ReplicaId) {
        self.look(|seen| seen.places = true);
        if let Some(replicas) = self.replicas {
            replicas.set(replicas.get().with(replica));
        }
    }

    /// The violations of the last step.
    pub(super) fn broken(&self) -> u32 {
        self.look(|seen| seen.broken = true);
        self.state.broken
    }

    fn look(&self, at: impl FnOnce(&mut Seen)) {
        if let Some(watch) = self.watch {
            let mut seen = watch.seen.get();
            at(&mut seen);
            watch.seen.set(seen);
        }
    }

    /// The replicas' configuration.
    #[must_use]
    pub const fn protocol(&self) -> &'a P {
        &self.cluster.protocol
    }

    /// The clients' history.
    #[must_use]
    pub fn history(&self) -> &'a History {
        self.look(|seen| seen.history = true);
        &self.state.history
    }

    /// The ids of all replicas, running or not.
    pub fn ids(&self) -> impl Iterator<Item = ReplicaId> + use<P> {
        self.cluster.replicas()
    }

    /// The state of `replica`, if it runs.
    #[must_use]
    pub fn replica(&self, replica: ReplicaId) -> Option<&'a P::Replica> {
        self.look_at(replica);
        self.state.place(replica).process.as_ref().map(|process| &*process.replica)
    }

    /// The reading of `replica`'s own clock.
    #[must_use]
    pub fn clock(&self, replica: ReplicaId) -> Timestamp {
        self.look_at(replica);
        self.state.place(replica).reading()
    }

    /// The timers that `replica` has armed, if it runs.
    #[must_use]
    pub fn timers(&self, replica: ReplicaId) -> &'a [P::Timer] {
        self.look_at(replica);
        self.state.place(replica).process.as_ref().map_or(&[], |process| &process.timers)
    }

    /// The replicas that run.
    pub fn running(&self) -> impl Iterator<Item = (ReplicaId, &'a P::Replica)> {
        self.ids().filter_map(|id| Some((id, self.replica(id)?)))
    }

    /// The disk of `replica`.
    #[must_use]
    pub fn disk(&self, replica: ReplicaId) -> &'a Disk<P::Durable> {
        self.look_at(replica);
        &self.state.place(replica).disk
    }

    /// How often `replica` had to doubt its disk.
    #[must_use]
    pub fn doubts(&self, replica: ReplicaId) -> u64 {
        self.look_at(replica);
        self.state.place(replica).doubts
    }

    /// Whether `replica` has gone down for good.
    #[must_use]
    pub fn is_gone(&self, replica: ReplicaId) -> bool {
        self.look_at(replica);
        self.state.place(replica).is_gone
    }

    /// The state, for a caller that reads its places only.
    pub(super) fn with_all_places(&self) -> &'a State<P> {
        self.ids().for_each(|replica| self.look_at(replica));
        self.state
    }

    /// The steps of all scripts that are not finished.
    pub(super) fn steps_left(&self) -> impl Iterator<Item = &'static Step> {
        self.look(|seen| seen.clients = true);
        let clients = self.cluster.clients.iter().zip(&self.state.clients);
        clients.flat_map(|(client, at)| &client.script[at.next..])
    }

    /// Whether every fault of the budget has happened, and every copy of a disk was put back.
    pub(super) fn faults_are_spent(&self) -> bool {
        self.look(|seen| seen.clients = true);
        self.state.budget == FaultBudget::NONE
            && self.ids().all(|id| self.disk(id).copied.is_none())
    }

    /// Quiescence: whether only faults could change anything.
    #[must_use]
    pub fn is_quiescent(&self) -> bool {
        self.look(|seen| seen.quiescence = true);
        match self.watch {
            Some(watch) => watch.quiescent,
            None => self.cluster.is_quiescent(self.state),
        }
    }

    /// Whether every client has finished its script.
    #[must_use]
    pub fn clients_are_done(&self) -> bool {
        self.look(|seen| seen.clients = true);
        self.cluster
            .clients
            .iter()
            .zip(&self.state.clients)
            .all(|(client, at)| at.next == client.script.len())
    }
}

impl<P: Protocol> std::fmt::Debug for View<'_, P> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("View").field("state", self.state).finish_non_exhaustive()
    }
}
