//! Delivery of other replicas' updates: as they arrive, FIFO or causal.

use super::collection::note_removal;
use super::event::Event;
use super::set::Memory;
use super::state::{Answered, Durable};
use super::step::Turn;
use crate::{
    Clock, Convergent, CounterRule, Delivery, Message, Propagation, RegisterRule, Safeguard,
    SetRule, Ties, Told,
};
use holdfast_contract::vocabulary::{ClientId, Dot, Map, ReplicaId, ReplicaSet};

/// Limit of updates that wait for earlier ones. Those that are dropped are sent again.
const MOST_WAITING: usize = 1 << 12;

impl Turn<'_> {
    /// Handles updates from another replica.
    ///
    /// # Rule 2.1: On message `Events`
    /// 1. Skip each event that is in `delivered`. Keep in `waiting`, up to 4,096, each that is not its maker's next, or
    ///    whose past is not within `delivered`.
    /// 2. *Apply* the others, and each waiting event as soon as it is due.
    /// 3. If any event was applied, persist. If the message also had `batch` events or more, answer `Have` with
    ///    `delivered`.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `delivery fifo`, `delivery any`: an event waits only for its maker's earlier ones, or for none.
    /// - `topology ring`, `topology star`: a replica sends to the next id; or to replica 0, which sends to all. It
    ///   passes on what is new to it, except to the sender and the maker. `Have` goes to the replicas that send to this
    ///   one, and 2.4 considers only those that this one sends to.
    /// - `batch N`: the most events in one message.
    /// - `replicas N`: the number of replicas.
    pub(crate) fn on_events(&mut self, from: ReplicaId, events: Vec<Event>) {
        let mut applied = Vec::new();
        let may_be_more = events.len() >= usize::from(self.policy.batch);
        for event in events {
            let is_known = self.replica.durable.delivered.contains(event.dot);
            if is_known && self.policy.has(Safeguard::EventsAppliedOnce) {
                continue;
            }
            if self.is_early(&event) {
                if self.replica.waiting.len() < MOST_WAITING {
                    self.replica.waiting.insert(event.dot, event);
                }
                continue;
            }
            self.apply(&event);
            applied.push(event);
            self.apply_what_waited(&mut applied);
        }
        if applied.is_empty() {
            return;
        }
        self.persist();
        // A replica that was away then need not wait for its timer after each message of missing
        // updates.
        if may_be_more {
            self.send(from, Message::Have(self.replica.durable.delivered.clone()));
        }
        for event in applied {
            let to = self.policy.passes_on(self.me, from, event.dot.replica);
            self.tell_to(to, vec![event]);
        }
    }

    /// Whether another update has to be applied before `event`.
    fn is_early(&self, event: &Event) -> bool {
        let delivered = &self.replica.durable.delivered;
        let continues = event.dot.counter <= delivered.next(event.dot.replica).counter;
        match self.policy.delivery {
            Delivery::Any => false,
            Delivery::Fifo => !continues,
            Delivery::Causal => !continues || !event.past.is_subset(delivered),
        }
    }

    /// Applies waiting updates whose predecessors have been applied.
    fn apply_what_waited(&mut self, applied: &mut Vec<Event>) {
        while let Some(dot) = self.ready() {
            if let Some(event) = self.replica.waiting.remove(&dot) {
                self.apply(&event);
                applied.push(event);
            }
        }
    }

    /// A waiting update that is due. Only the oldest of each maker can be: a replica that catches up has
    /// thousands waiting, and asks this after every update.
    fn ready(&self) -> Option<Dot> {
        let oldest = |replica| self.replica.waiting.range(Dot { replica, counter: 0 }..).next();
        let ready = self.policy.ids().filter_map(oldest).find(|(_, event)| !self.is_early(event));
        ready.map(|(dot, _)| *dot)
    }

    /// Applies an update and records that.
    ///
    /// # Rule 2.2: *Apply* an event
    /// 1. Add its dot to `delivered`, and its dot and past to `seen`. An insertion raises `time` to its own.
    /// 2. Change the key's cell, by the rule of its data type. Record its request, outcome and dot in `answered`,
    ///    unless that request or a later one is there. If there are other replicas, keep the event in `events`.
    ///
    /// On the first page.
    pub(crate) fn apply(&mut self, event: &Event) {
        self.replica.waiting.remove(&event.dot);
        let keeps = self.policy.propagation == Propagation::Events
            && !self.policy.neighbours(self.me).is_empty();
        let durable = &mut self.replica.durable;
        durable.delivered.insert(event.dot);
        durable.seen.insert(event.dot);
        durable.seen.merge(&event.past);
        let counts =
            event.dot.replica == self.me || self.policy.has(Safeguard::NamesAheadOfAllSeen);
        if self.policy.remembers_time() || event.change.is_insertion() && counts {
            durable.time = durable.time.max(event.stamp.time);
        }
        let mut cell = durable.cells.get(&event.key).cloned().unwrap_or_default();
        cell.apply(self.policy, event, durable.memory());
        durable.cells.insert(event.key.clone(), cell);
        let Event { dot, author, outcome, .. } = event;
        let answered =
            Answered { request: author.request, outcome: outcome.clone(), dot: Some(*dot) };
        note(&mut durable.answered, author.client, &answered);
        if keeps {
            durable.events.insert(event.dot, event.clone());
        }
        self.remember_removals(event);
    }

    /// Handles the complete state of another replica.
    ///
    /// # Rule 5.1: On message `State`
    /// 1. Merge it (4.4). If that is a change, pass the own state on, as `topology` says.
    pub(crate) fn on_state(&mut self, from: ReplicaId, told: &Told) {
        let has_changed = self.merge(told);
        if self.policy.collects_knowingly() {
            self.replica.known.entry(from).or_default().merge(&told.delivered);
        }
        if has_changed {
            self.persist();
            let to = self.policy.passes_on(self.me, from, from);
            self.tell_state(to);
        }
    }

    /// Merges the complete state of another replica. Returns whether that changes anything.
    ///
    /// # Rule 4.4: *Merge* a state
    /// 1. Apply each version of its registers (3.1), each sum (3.2) and gift, and each insertion and erasure in the
    ///    order of stamps (3.4).
    /// 2. An addition to a set stays unless one side has it in `delivered`, as before the merge, and not in the set.
    /// 3. Add its `delivered` to `delivered` and `seen`. Take the later `time`, the later request of each client, and
    ///    the union of `removed`. Drop waiting events that are delivered now. Persist if anything has changed.
    pub(crate) fn merge(&mut self, told: &Told) -> bool {
        let before = self.replica.durable.clone();
        let durable = &mut self.replica.durable;
        // A complete state leaves no gaps.
        durable.delivered.merge(&told.delivered);
        durable.seen.merge(&told.delivered);
        durable.time = durable.time.max(told.time);
        let theirs = Memory { delivered: &told.delivered, removed: &told.removed };
        // If merging is idempotent, equal cells change nothing.
        let settled = if self.policy.merges_once() { before.cells.clone() } else { Map::default() };
        for (key, other) in settled.differing(&told.cells) {
            let known = before.cells.get(key);
            let mut cell = known.cloned().unwrap_or_default();
            cell.merge(self.policy, before.memory(), other, theirs);
            // Shared parts that are unchanged are skipped.
            if known != Some(&cell) {
                durable.cells.insert(key.clone(), cell);
            }
        }
        for (addition, removal) in told.removed.iter() {
            note_removal(&mut durable.removed, *addition, *removal);
        }
        for (client, last) in told.answered.iter() {
            note(&mut durable.answered, *client, last);
        }
        let delivered = &durable.delivered;
        self.replica.waiting.retain(|dot, _| !delivered.contains(*dot));
        *durable != before
    }

    /// Sends a new update to the neighbours of this replica.
    pub(crate) fn tell(&mut self, event: Event) {
        let to = self.policy.neighbours(self.me);
        match self.policy.propagation {
            Propagation::Events => self.tell_to(to, vec![event]),
            Propagation::States => self.tell_state(to),
        }
    }

    fn tell_to(&mut self, to: ReplicaSet, events: Vec<Event>) {
        for neighbour in to.iter() {
            self.send(neighbour, Message::Events(events.clone()));
        }
    }

    pub(crate) fn tell_state(&mut self, to: ReplicaSet) {
        let state = Message::State(self.replica.durable.told());
        for neighbour in to.iter() {
            self.send(neighbour, state.clone());
        }
    }
}

impl Durable {
    /// The replica's memory of additions to sets.
    pub(crate) const fn memory(&self) -> Memory<'_> {
        Memory { delivered: &self.delivered, removed: &self.removed }
    }

    /// The state that is sent to other replicas.
    pub(crate) fn told(&self) -> Told {
        Told {
            delivered: self.delivered.clone(),
            time: self.time,
            cells: self.cells.clone(),
            removed: self.removed.clone(),
            answered: self.answered.clone(),
        }
    }
}

/// Records the last update of a client.
pub(crate) fn note(table: &mut Map<ClientId, Answered>, client: ClientId, answered: &Answered) {
    if table.get(&client).is_none_or(|last| last.request < answered.request) {
        table.insert(client, answered.clone());
    }
}

impl Convergent {
    /// Whether new timestamps must be later than all that were seen.
    const fn remembers_time(&self) -> bool {
        match self.register {
            RegisterRule::LastWriter { clock: Clock::Lamport | Clock::Hybrid, .. } => true,
            RegisterRule::LastWriter { clock: Clock::Wall, .. }
            | RegisterRule::LastArrived
            | RegisterRule::HighestReplica
            | RegisterRule::KeepWinner
            | RegisterRule::KeepAll => false,
        }
    }

    /// Whether merging is idempotent.
    pub(crate) const fn merges_once(&self) -> bool {
        let registers = match self.register {
            RegisterRule::LastWriter { ties: Ties::HigherReplica, .. }
            | RegisterRule::HighestReplica
            | RegisterRule::KeepAll => true,
            RegisterRule::LastArrived
            | RegisterRule::LastWriter { ties: Ties::LaterArrival, .. }
            | RegisterRule::KeepWinner => false,
        };
        let counters = match self.counter {
            CounterRule::PerReplica | CounterRule::Additions => true,
            CounterRule::LargerTotal | CounterRule::SumOfTotals => false,
        };
        let sets = match self.set {
            SetRule::Context => true,
            SetRule::Tombstones => self.keeps_tombstones(),
            SetRule::Elements | SetRule::Additions => false,
        };
        registers && counters && sets && self.has(Safeguard::ErasedElementsKept)
    }
}
