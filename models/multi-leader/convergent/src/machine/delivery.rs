//! Receives and applies the updates of other replicas. Depending on the settings, a replica applies
//! them in order of arrival, in FIFO order for each replica that creates updates, or in causal
//! order.

use super::collection::note_removal;
use super::event::Event;
use super::set::Memory;
use super::state::{Answered, Durable};
use super::step::StepContext;
use crate::{
    Clock, Convergent, CounterRule, Delivery, Message, Propagation, RegisterRule, Safeguard,
    SetRule, Ties, Told,
};
use holdfast_contract::vocabulary::{ClientId, Dot, Map, ReplicaId, ReplicaSet};

/// The maximum number of received updates that can wait for their causal dependencies. Further
/// updates are dropped, and anti-entropy resends them later.
const MOST_WAITING: usize = 1 << 12;

impl StepContext<'_> {
    /// Handles updates that another replica has sent.
    ///
    /// # Core rule 2.1: On message `Events`
    /// 1. Go through the message's events in order, and skip those whose dots are in `delivered`.
    /// 2. If an event is not deliverable, add it to `waiting`, or drop it if 4,096 events are
    ///    already waiting. Otherwise *apply* it, and then *apply* waiting events for as long as one
    ///    of them is deliverable.
    /// 3. If any event was applied, persist. If in addition the message held at least `batch`
    ///    events, the sender may have more, so answer `Have(delivered)`.
    ///
    /// # Other settings
    /// - `delivery fifo`, `delivery any`: with `fifo`, a received update is applied once the
    ///   earlier updates of its origin have been applied. With `any`, it is applied at once.
    /// - `topology ring`, `topology star`: in a ring, each replica sends only to the replica with
    ///   the next id. In a star, replica 0 sends to all others, and they send only to replica 0. A
    ///   replica forwards each event that is new to it, except to the sender and to the event's
    ///   origin. It sends `Have` to the replicas that send events to it. When it handles `Have`
    ///   (rule 2.4), it considers only the replicas that it sends events to. It applies
    ///   step 5 of that rule even if it knows of no recovery.
    /// - `batch N`: the maximum number of events in one message. If N is 1 or 2, as in models, only
    ///   N events can wait.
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
                if self.replica.waiting.len() < self.most_waiting() {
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
        // After a full batch, ask for more at once. Otherwise a replica that is catching up would
        // get only one batch per timeout.
        if may_be_more {
            self.send(from, Message::Have(self.replica.durable.delivered.clone()));
        }
        for event in applied {
            let to = self.policy.passes_on(self.me, from, event.dot.replica);
            self.send_events(to, vec![event]);
        }
    }

    /// The capacity of `waiting`. It shrinks with the tiny batches of models, so that they fill it.
    fn most_waiting(&self) -> usize {
        if self.policy.batch <= 2 { self.policy.batch.into() } else { MOST_WAITING }
    }

    /// Whether `event` has to wait, because the delivery order requires another update to be
    /// applied first.
    fn is_early(&self, event: &Event) -> bool {
        let delivered = &self.replica.durable.delivered;
        let continues = event.dot.counter <= delivered.next(event.dot.replica).counter;
        match self.policy.delivery {
            Delivery::Any => false,
            Delivery::Fifo => !continues,
            Delivery::Causal => !continues || !event.past.is_subset(delivered),
        }
    }

    /// Applies waiting events for as long as one of them is deliverable, and appends them to
    /// `applied`.
    fn apply_what_waited(&mut self, applied: &mut Vec<Event>) {
        while let Some(dot) = self.ready() {
            if let Some(event) = self.replica.waiting.remove(&dot) {
                self.apply(&event);
                applied.push(event);
            }
        }
    }

    /// The dot (update id) of a waiting event that can be applied, if there is one.
    ///
    /// Among the waiting events that one replica created, only the oldest can qualify, so the
    /// others are not checked. This matters for speed: a replica that is catching up has thousands
    /// of waiting events, and calls this function after every update.
    fn ready(&self) -> Option<Dot> {
        let oldest = |replica| self.replica.waiting.range(Dot { replica, counter: 0 }..).next();
        let ready = self.policy.ids().filter_map(oldest).find(|(_, event)| !self.is_early(event));
        ready.map(|(dot, _)| *dot)
    }

    /// Applies an update to its key, and records that it has been applied.
    ///
    /// # Core rule 2.2: *Apply* an event
    /// 1. Add the event's dot to `delivered`, and add its dot and its past to `seen`. If the event
    ///    is an insertion into a text, set `time := max(time, stamp.time)`.
    /// 2. Apply the event's change to the key's cell, following the rule for that data type.
    /// 3. Record the event's request, outcome and dot in `answered`, unless that request or a later
    ///    one of the same client is already there.
    /// 4. If the cluster has other replicas, keep the event in `events`.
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
        let before = durable.cells.get(&event.key).cloned().unwrap_or_default();
        let mut cell = before.clone();
        cell.apply(self.policy, event, durable.memory());
        durable.cells.insert(event.key.clone(), cell);
        let Event { dot, author, outcome, .. } = event;
        let answered =
            Answered { request: author.request, outcome: outcome.clone(), dot: Some(*dot) };
        note(&mut durable.answered, author.client, &answered);
        if keeps {
            durable.events.insert(event.dot, event.clone());
        }
        self.remember_removals(event, &before.set);
    }

    /// Handles the complete state of another replica, under state-based replication.
    ///
    /// # Rule 5.1: On message `State`
    /// 1. *Merge* the received state into this replica's state (rule 4.4). If that changed
    ///    anything, send this replica's new state to the replicas that it forwards to under the
    ///    setting `topology`.
    pub(crate) fn on_state(&mut self, from: ReplicaId, told: &Told) {
        let has_changed = self.merge(told);
        if self.policy.collects_tombstones() {
            self.replica.known.entry(from).or_default().merge(&told.delivered);
        }
        if has_changed {
            self.persist();
            let to = self.policy.passes_on(self.me, from, from);
            self.send_state(to);
        }
    }

    /// Merges the complete state of another replica into this replica's state. Returns whether
    /// anything changed.
    ///
    /// # Rule 4.4: *Merge* a state
    /// 1. Merge each key of the received state. For a register, apply each received version as a
    ///    write (rule 3.1). For a counter, apply each replica's received sum (rule 3.2), and keep
    ///    the larger of each total in `given` and `cleared`. For a text,
    ///    apply the insertions and erasures in the order of the elements' stamps (rule 3.4).
    /// 2. For each set, keep the additions of both replicas, except those that either replica has
    ///    removed. An addition counts as removed by a replica if, before the merge, it was in that
    ///    replica's `removed`, or in its `delivered` but not in its set.
    /// 3. Take the unions of `delivered`, of `seen` and of `incarnations`. Keep the higher `time`
    ///    and `generations`, the later request of each client in `answered`, and the tombstones of
    ///    both states in `removed` whose addition is not yet in `delivered`.
    /// 4. Drop each event in `waiting` whose dot is in `delivered`. Persist if the durable state
    ///    has changed.
    ///
    /// # Other settings
    /// - `collection when-all-have-them`: a replica merges no keys (rule 4.4) if it has applied all
    ///   updates of the received state. Such a state may be late, and contain an addition whose
    ///   tombstone has been dropped.
    pub(crate) fn merge(&mut self, told: &Told) -> bool {
        let before = self.replica.durable.clone();
        let durable = &mut self.replica.durable;
        durable.delivered.merge(&told.delivered);
        durable.seen.merge(&told.delivered);
        durable.seen.merge(&told.seen);
        durable.incarnations.extend(&told.incarnations);
        durable.generations.merge(told.generations);
        durable.time = durable.time.max(told.time);
        let theirs = Memory { delivered: &told.delivered, removed: &told.removed };
        // If merging is idempotent, keys whose data is equal in both states can be skipped.
        let settled =
            if self.policy.merge_is_idempotent() { before.cells.clone() } else { Map::default() };
        let is_late =
            self.policy.collects_tombstones() && told.delivered.is_subset(&before.delivered);
        let differing = (!is_late).then(|| settled.differing(&told.cells));
        for (key, other) in differing.into_iter().flatten() {
            let known = before.cells.get(key);
            let mut cell = known.cloned().unwrap_or_default();
            cell.merge(self.policy, before.memory(), other, theirs);
            // Write the key's data back only if it changed, so that the map keeps sharing the
            // memory of unchanged entries with its earlier clones.
            if known != Some(&cell) {
                durable.cells.insert(key.clone(), cell);
            }
        }
        for (addition, removal) in told.removed.iter() {
            note_removal(&mut durable.removed, *addition, *removal);
        }
        if self.policy.set == SetRule::Context {
            // Such a tombstone only waits for its addition, which the state may have brought.
            let all = durable.removed.clone();
            let arrived = all.iter().filter(|(addition, _)| durable.delivered.contains(**addition));
            arrived.for_each(|(addition, _)| durable.removed.remove(addition));
        }
        for (client, last) in told.answered.iter() {
            note(&mut durable.answered, *client, last);
        }
        let delivered = &durable.delivered;
        self.replica.waiting.retain(|dot, _| !delivered.contains(*dot));
        *durable != before
    }

    /// Sends a new update to this replica's neighbours in the topology, either as an event or as
    /// part of the complete state.
    pub(crate) fn tell(&mut self, event: Event) {
        let to = self.policy.neighbours(self.me);
        match self.policy.propagation {
            Propagation::Events => self.send_events(to, vec![event]),
            Propagation::States => self.send_state(to),
        }
    }

    fn send_events(&mut self, to: ReplicaSet, events: Vec<Event>) {
        for neighbour in to.iter() {
            self.send(neighbour, Message::Events(events.clone()));
        }
    }

    pub(crate) fn send_state(&mut self, to: ReplicaSet) {
        let state = Message::State(self.replica.durable.told());
        for neighbour in to.iter() {
            self.send(neighbour, state.clone());
        }
    }
}

impl Durable {
    /// What this replica knows about the updates that added elements to sets: which of them it has
    /// applied, and which have tombstones because the element was removed.
    pub(crate) const fn memory(&self) -> Memory<'_> {
        Memory { delivered: &self.delivered, removed: &self.removed }
    }

    /// A snapshot of this state for other replicas to merge.
    pub fn told(&self) -> Told {
        Told {
            delivered: self.delivered.clone(),
            seen: self.seen.clone(),
            time: self.time,
            cells: self.cells.clone(),
            removed: self.removed.clone(),
            answered: self.answered.clone(),
            incarnations: self.incarnations.clone(),
            generations: self.generations,
        }
    }
}

/// Records a client's request in the client table, unless the table already has that request or a
/// later one.
pub(crate) fn note(table: &mut Map<ClientId, Answered>, client: ClientId, answered: &Answered) {
    if table.get(&client).is_none_or(|last| last.request < answered.request) {
        table.insert(client, answered.clone());
    }
}

impl Convergent {
    /// Whether registers use a logical or hybrid clock, so that a new timestamp must exceed every
    /// timestamp that the replica has seen.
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

    /// Whether merging is idempotent under these settings: merging a state whose updates were
    /// already applied changes nothing.
    pub(crate) const fn merge_is_idempotent(&self) -> bool {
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
