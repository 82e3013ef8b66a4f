//! Takes a few random runs (*trials*) through a generated scenario, to confirm that its features
//! (settings, and events such as a crash) all take effect in the same run.
//!
//! An event takes effect when it happens. A setting takes effect when the same steps produce
//! different messages, replies or disk contents than they do with the nodes' default value.

use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Action, Address, Body, Cluster, FaultBudget, Kind, LostBy, Room, State};
use holdfast_contract::protocol::{Protocol, Purpose};
use holdfast_contract::vocabulary::{Outcome, Refusal};

use super::events::{Event, Evidence};
use super::features::{Features, Set};
use super::setup::Setup;
use crate::explore::{AnyCluster, Random};

/// The runs of a trial: `HASTY` if another scenario can still cover the features, and otherwise
/// `PATIENT`.
pub(super) const HASTY: u64 = 4;
pub(super) const PATIENT: u64 = 24;

/// The maximum number of steps in a run.
const LONGEST: usize = 120;

#[derive(Clone, Debug, Default)]
pub(super) struct Trial {
    /// For each run, the features that took effect.
    pub(super) acted: Vec<Set>,
    /// Whether in some run every fault happened, and every client was answered.
    pub(super) is_complete: bool,
}

/// The memoised steps of the configurations that were tried last. Scenarios with the same settings
/// share their steps, and so the result of a common preparation.
#[derive(Default)]
pub(super) struct Memos(Vec<Erased>);

impl Memos {
    /// The number of configurations that are kept.
    const MOST: usize = 32;

    /// `cluster`, which has no properties, with the memo of its configuration.
    pub(super) fn share(&mut self, cluster: Cluster<Erased>) -> AnyCluster {
        let known = self.0.iter().rposition(|protocol| *protocol == cluster.protocol);
        let protocol = known
            .map_or_else(|| cluster.protocol.memoised(Room::default()), |at| self.0.remove(at));
        if self.0.len() == Self::MOST {
            self.0.remove(0);
        }
        self.0.push(protocol.clone());
        AnyCluster(Cluster { protocol, ..cluster })
    }
}

/// The inputs of a trial.
pub(super) struct Tried<'a> {
    pub(super) features: &'a Features,
    pub(super) set: Set,
    /// Whether `set` has one of the [`Event::IMPAIRING`].
    pub(super) is_impaired: bool,
    pub(super) setup: &'a Setup,
    pub(super) cluster: &'a AnyCluster,
    /// For each setting, a twin of the cluster that has the default value. A setting without a twin
    /// always counts as effective.
    pub(super) twins: Vec<(usize, Option<AnyCluster>)>,
}

impl Tried<'_> {
    /// Takes up to `runs` runs, until all features have taken effect in one run and some run is
    /// complete. If the preparation fails, no feature takes effect.
    pub(super) fn trial(&self, runs: u64) -> Trial {
        let mut trial = Trial::default();
        let Some(first) = self.cluster.prepared_state() else { return trial };
        let all = self.twins.iter().map(|(at, _)| *at).collect::<Set>().union(self.set);
        for seed in 0..runs {
            let (acted, last) = self.run(first.clone(), Random(seed));
            // Keep a scenario that panics, so that the search reports the panic.
            let acted = if last.panicked.is_some() { all } else { acted };
            trial.acted.push(acted);
            trial.is_complete |= self
                .setup
                .clients
                .iter()
                .zip(&last.clients)
                .all(|(client, at)| at.next == client.script.len())
                && last.budget == FaultBudget::NONE
                && last.places.iter().all(|place| place.disk.copied.is_none());
            if acted == all && trial.is_complete {
                break;
            }
        }
        trial
    }

    fn run(&self, mut state: State<Erased>, mut random: Random) -> (Set, State<Erased>) {
        let given =
            self.features.events(self.set).filter(|(_, event)| event.sign == Evidence::Given);
        let without_twin = self.twins.iter().filter(|(_, twin)| twin.is_none());
        let mut acted: Set =
            given.map(|(at, _)| at).chain(without_twin.map(|(at, _)| *at)).collect();
        // Some runs have their faults early, and some late.
        let rarity = 1 + 3 * random.below(3);
        let twins =
            self.twins.iter().filter_map(|(at, twin)| Some((*at, twin.as_ref()?, state.clone())));
        let mut twins: Vec<_> = twins.collect();
        let mut awaited = Vec::from_iter(self.features.events(self.set.difference(acted)));
        for _ in 0..LONGEST {
            let Some((action, next)) = self.step(&state, rarity, &mut random) else { break };
            let events = awaited
                .extract_if(.., |(_, it)| self.shows(it.event, it.sign, &state, &action, &next));
            let events: Set = events.map(|(at, _)| at).collect();
            let parted =
                twins.extract_if(.., |(_, twin, own)| !keeps_up(twin, own, &action, &next));
            acted = acted.union(events).union(parted.map(|(at, ..)| at).collect());
            state = next;
        }
        (acted, state)
    }

    /// A random action that changes the state. A fault is `rarity` times less likely than
    /// another one.
    fn step(
        &self,
        state: &State<Erased>,
        rarity: usize,
        random: &mut Random,
    ) -> Option<(Action<Erased>, State<Erased>)> {
        let mut actions = self.cluster.possible(state);
        // What a crash loses is no evidence of the feature `message-loss`, and keeps others from
        // taking effect.
        actions
            .retain(|it| !matches!(it, Action::Lose(lost) if state.lost_by(lost) == LostBy::Crash));
        while !actions.is_empty() {
            let at = random.below(actions.len());
            if actions[at].is_fault(&self.cluster.0) && random.below(rarity) > 0 {
                continue;
            }
            let action = actions.swap_remove(at);
            if let Some(next) = self.cluster.next_state(state, &action) {
                return Some((action, next));
            }
        }
        None
    }

    fn shows(
        &self,
        event: Event,
        sign: Evidence,
        before: &State<Erased>,
        action: &Action<Erased>,
        after: &State<Erased>,
    ) -> bool {
        let timer = match action {
            Action::Fire { replica, timer } => {
                Some((*replica, self.cluster.0.protocol.purpose(*timer)))
            }
            _ => None,
        };
        match sign {
            Evidence::Given => true,
            Evidence::Step(kind) => Kind::of(action) == kind,
            Evidence::Repetition => timer.is_some_and(|(_, purpose)| purpose == Purpose::Progress),
            Evidence::Suspicion { is_at_server } => timer.is_some_and(|(replica, purpose)| {
                let [was, is] = [before, after]
                    .map(|of| of.place(replica).process.as_ref().map(|it| &it.replica));
                purpose == Purpose::Suspicion
                    && (replica == self.setup.server) == is_at_server
                    && (was != is || before.network != after.network)
            }),
            Evidence::LastSuspicion => after.budget.suspicions == 0,
            Evidence::Requests => self.takes_up(event, before, action, after),
        }
    }

    /// Whether a replica accepts the last request that `event` adds. A membership change has to
    /// succeed, unless the cluster is impaired. It also counts if a follower redirects a read.
    fn takes_up(
        &self,
        event: Event,
        before: &State<Erased>,
        action: &Action<Erased>,
        after: &State<Erased>,
    ) -> bool {
        let mut requests = self.setup.requests.iter().filter(|(of, ..)| *of == event);
        let is_impaired = self.is_impaired;
        let request = if is_impaired { requests.next() } else { requests.next_back() };
        let Some(&(_, client, step)) = request else { return false };
        if self.setup.clients[client].script[step].directive().is_some() && !is_impaired {
            let last = after.history.sessions()[client].last();
            return after.clients[client].next > step
                && last.is_some_and(|it| it.is_acknowledged());
        }
        let is_it = |address| matches!(address, Address::Client(id) if id.0 == client as u64);
        let is_turned_away = after.network.iter().any(|sent| match &sent.body {
            Body::Reply(reply) if is_it(sent.to) => matches!(
                reply.outcome,
                Outcome::Refused(
                    Refusal::NotLeader { .. } | Refusal::Unsupported | Refusal::ChangeImpossible
                )
            ),
            Body::Reply(_) | Body::Request(_) | Body::Message(_) => false,
        });
        action.arriving().is_some_and(|arrived| is_it(arrived.from))
            && before.clients[client].next == step
            && (!is_turned_away || event == Event::ReadElsewhere)
    }
}

/// Lets `twin` take `action` in its `own` state. Returns whether its messages and disks are still
/// those of `other`.
fn keeps_up(
    twin: &AnyCluster,
    own: &mut State<Erased>,
    action: &Action<Erased>,
    other: &State<Erased>,
) -> bool {
    if let Some(next) = twin.next_state(own, action) {
        *own = next;
    }
    let mut places = own.places.iter().zip(&other.places);
    own.network == other.network && places.all(|(one, other)| one.disk == other.disk)
}
