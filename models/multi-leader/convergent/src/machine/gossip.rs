//! Gossip: replicas repeat which updates they have, and receive those that they lack.

use super::step::Turn;
use crate::{Delivery, Durable, Event, Message, Propagation, Timer};
use holdfast_contract::vocabulary::{Context, Dot, ReplicaId, ReplicaSet};

impl Turn<'_> {
    /// # Rule 2.3: On timer `Gossip`
    /// 1. Send `Have` with `delivered` to all other replicas, and arm the timer.
    ///
    /// On the first page.
    ///
    /// # Other settings
    /// - `propagation states`: 1.3 and 2.3 send `State` (5.1) in place of `Events` and `Have`, which are dropped. No
    ///   events are kept.
    pub(crate) fn on_gossip(&mut self) {
        self.recover();
        if self.drop_tombstones() {
            self.persist();
        }
        match self.policy.propagation {
            Propagation::Events => {
                let have = Message::Have(self.replica.durable.delivered.clone());
                for source in self.sources().iter() {
                    self.send(source, have.clone());
                }
            }
            Propagation::States => {
                let neighbours = self.policy.neighbours(self.me);
                self.tell_state(neighbours);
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

    /// Another replica says which updates it has: it gets those that it lacks, oldest first.
    ///
    /// # Rule 2.4: On message `Have`
    /// 1. Add the message's context to the sender's `known`. From `events`, choose up to `batch` that the context
    ///    lacks: take each maker in turn, by id, and choose its events in order while their pasts are within `known`
    ///    and the events chosen so far. Repeat that until no more are chosen.
    /// 2. If any were chosen, answer `Events` with them, in the order of their dots.
    /// 3. Drop from `events` those that are in the `known` of every other replica. Persist if there were any.
    ///
    /// On the first page.
    pub(crate) fn on_have(&mut self, from: ReplicaId, theirs: &Context) {
        if !self.policy.neighbours(self.me).contains(from) {
            // ignored: it receives updates from other replicas.
            return;
        }
        let known = self.replica.known.entry(from).or_default();
        known.merge(theirs);
        let known = known.clone();
        let lacking = self.lacking(theirs, known);
        self.drop_what_all_have();
        if !lacking.is_empty() {
            self.send(from, Message::Events(lacking));
        }
    }

    /// The updates to send to a replica that has `theirs`, and earlier said to have `known`: as many as
    /// one message carries, and only those that it can apply. Under causal delivery an update without its
    /// predecessors would only be in their way.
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

    /// Drops updates that every receiver of this replica has.
    fn drop_what_all_have(&mut self) {
        let neighbours = self.policy.neighbours(self.me);
        let known = &self.replica.known;
        let has = |to: ReplicaId, dot| known.get(&to).is_some_and(|dots| dots.contains(dot));
        let is_done = |event: &&Event| neighbours.iter().all(|to| has(to, event.dot));
        // Without gaps, a replica that lacks one update of a maker lacks all that follow.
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
    /// The updates of `maker` after the first `reached` that some replica may still lack, in order.
    fn events_of(&self, maker: ReplicaId, reached: u64) -> impl Iterator<Item = &Event> {
        let events = self.events.after(Some(&Dot { replica: maker, counter: reached }));
        events.map(|(_, event)| event).take_while(move |event| event.dot.replica == maker)
    }
}
