//! Gossip (anti-entropy): each replica periodically reports which updates it has applied, and its
//! peers send it the missing ones.

use super::step::StepContext;
use crate::{Delivery, Durable, Event, Message, Propagation, Timer, Topology};
use holdfast_contract::vocabulary::{Context, Dot, ReplicaId, ReplicaSet};

impl StepContext<'_> {
    /// # Core rule 2.3: On timer `Gossip`
    /// 1. Send `Have(delivered)` to all other replicas, and arm the timer again.
    ///
    /// # Other settings
    /// - `propagation states`: after each update (rule 1.3) and on each `Gossip` timeout (rule
    ///   2.3), a replica sends its complete state in a `State` message (rule 5.1). It drops any
    ///   `Events` or `Have` that it receives, and keeps nothing in `events`.
    pub(crate) fn on_gossip(&mut self) {
        self.recover();
        if self.drop_tombstones() {
            self.persist();
        }
        match self.policy.propagation {
            Propagation::Events | Propagation::States if self.replica.is_announcing() => {}
            Propagation::Events => {
                let have = Message::Have(self.replica.durable.delivered.clone());
                for source in self.sources().iter() {
                    self.send(source, have.clone());
                }
            }
            Propagation::States => {
                let neighbours = self.policy.neighbours(self.me);
                self.send_state(neighbours);
            }
        }
        self.effects.arm.push(Timer::Gossip);
    }

    /// The replicas that send their updates to this one.
    pub(crate) fn sources(&self) -> ReplicaSet {
        let me = self.me;
        let tells_me = |other: &ReplicaId| self.policy.neighbours(*other).contains(me);
        self.policy.ids().filter(tells_me).collect()
    }

    /// Handles another replica's report of the updates that it has applied, and sends it the
    /// missing ones, oldest first.
    ///
    /// # Core rule 2.4: On message `Have`
    /// 1. Add the message's dots to `known[sender]`.
    /// 2. From `events`, choose up to `batch` events that the message does not list. To do so, go
    ///    through the origins in the order of their ids. Take each origin's events in order, and
    ///    stop at the first one that the sender could not apply. The sender can apply an event if
    ///    every dot in the event's past is in `known[sender]` or has already been chosen. Repeat
    ///    this pass until it chooses nothing more.
    /// 3. If any events were chosen, send them back in an `Events` message, sorted by dot.
    /// 4. Remove from `events` each event that is in `known` for every other replica. Persist if
    ///    any event was removed.
    /// 5. After any recovery in the cluster, the sender's next update of some origin may be in
    ///    `delivered` but not in `events`. In that case, first send it this replica's state in a
    ///    `Relay`.
    pub(crate) fn on_have(&mut self, from: ReplicaId, theirs: &Context) {
        if !self.policy.neighbours(self.me).contains(from) {
            // ignored: in this topology, the sender gets its updates from other replicas.
            return;
        }
        let known = self.replica.known.entry(from).or_default();
        known.merge(theirs);
        let known = known.clone();
        self.relay_state(from, &known);
        let lacking = self.lacking(theirs, known);
        self.drop_what_all_have();
        if !lacking.is_empty() {
            self.send(from, Message::Events(lacking));
        }
    }

    /// An update that has arrived within the state of a recovery leaves no event to forward, so
    /// this replica passes on its state. Recoveries of earlier releases have proposed no
    /// generation, but a ring or a star depends on such relays. Part of rule 2.4.
    fn relay_state(&mut self, to: ReplicaId, known: &Context) {
        let durable = &self.replica.durable;
        let has_no_event =
            |dot| durable.delivered.contains(dot) && durable.events.get(&dot).is_none();
        let follows_a_recovery = durable.generations.proposed > 0;
        if (follows_a_recovery || self.policy.topology != Topology::AllToAll)
            && self.policy.can_recover()
            && self.policy.ids().map(|maker| known.next(maker)).any(has_no_event)
        {
            self.send(to, Message::Relay(durable.told()));
        }
    }

    /// Chooses at most one batch of events for a replica that has just reported the updates
    /// `theirs`. `known` is everything that the replica has reported so far.
    ///
    /// Under causal delivery, an event is chosen only if the replica will be able to apply it.
    /// Otherwise such events could fill the batch, and leave no room for the updates that they
    /// depend on.
    fn lacking(&self, theirs: &Context, mut known: Context) -> Vec<Event> {
        let durable = &self.replica.durable;
        let lacks = |event: &&Event| !theirs.contains(event.dot);
        let of = |maker| durable.events_of(maker, theirs.counter(maker)).filter(lacks).peekable();
        let mut makers: Vec<_> = self.policy.ids().map(of).collect();
        let mut lacking: Vec<Event> = Vec::new();
        loop {
            let before = lacking.len();
            for events in &mut makers {
                while lacking.len() < usize::from(self.policy.batch)
                    && let Some(event) = events.next_if(|event| {
                        self.policy.delivery != Delivery::Causal || event.past.is_subset(&known)
                    })
                {
                    known.insert(event.dot);
                    lacking.push(event.clone());
                }
            }
            if lacking.len() == before {
                lacking.sort_unstable_by_key(|event| event.dot);
                return lacking;
            }
        }
    }

    /// Drops from the retransmission buffer the updates that all neighbours have confirmed, since
    /// they never need to be sent again.
    fn drop_what_all_have(&mut self) {
        let neighbours = self.policy.neighbours(self.me);
        let known = &self.replica.known;
        let has = |to: ReplicaId, dot| known.get(&to).is_some_and(|dots| dots.contains(dot));
        let is_done = |event: &&Event| neighbours.iter().all(|to| has(to, event.dot));
        // If no replica has reported a gap, each has applied a prefix of the updates that any one
        // replica created. The scan of the retransmission buffer can then stop at the first update
        // that is still needed.
        let has_gaps = known.values().any(Context::has_gaps);
        let done = self.policy.ids().flat_map(|maker| {
            let mut events = self.replica.durable.events_of(maker, 0);
            let first: Vec<_> = events.by_ref().take_while(is_done).collect();
            let rest: Vec<_> = if has_gaps { events.filter(is_done).collect() } else { Vec::new() };
            first.into_iter().chain(rest)
        });
        let done: Vec<_> = done.map(|event| event.dot).collect();
        if done.is_empty() {
            return;
        }
        for dot in done {
            self.replica.durable.events.remove(&dot);
        }
        self.persist();
    }
}

impl Durable {
    /// The events of replica `maker` in the retransmission buffer, in order, starting after the
    /// sequence number `reached`.
    fn events_of(&self, maker: ReplicaId, reached: u64) -> impl Iterator<Item = &Event> {
        let events = self.events.after(Some(&Dot { replica: maker, counter: reached }));
        events.map(|(_, event)| event).take_while(move |event| event.dot.replica == maker)
    }
}
