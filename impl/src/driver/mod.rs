//! The driver: the event loop around `Protocol::step`. It may refuse or delay an input, but decides
//! no outcome.
//!
//! The driver passes each input to the state machine as it arrives, and holds back the resulting
//! messages and replies. [`Driver::commit`] then writes the durable state, starts a sync, and
//! releases the messages and replies whose state is already on disk. So nothing is sent before the
//! state that it depends on is durable, unless a policy asks for lazy syncs.
//!
//! The event loop never waits for the log. A separate thread syncs it, and one sync covers all
//! inputs since the previous sync began (group commit). Only the small files about a start or a
//! recovery are written in the loop.
//!
//! The driver opens no socket and reads no clock. `event_loop` feeds it from a real machine
//! ([`run`]) or from a simulated one.
//!
//! [`Driver`] only connects its parts: this file and `requests` pass inputs in, `commit` lets
//! outputs out, and `observing` reports. Each part owns its state, and sees the protocol through a
//! small trait, most of which are in `views`.

mod alarms;
mod bulk;
mod clients;
mod clock;
mod commit;
mod event_loop;
mod held;
mod listing;
mod machine;
mod observing;
mod outbox;
mod peers;
mod recovery;
mod requests;
mod run;
mod sender;
mod storage;
mod throttle;
mod trains;
mod views;

#[cfg(test)]
mod mutants;
#[cfg(test)]
mod tests;

use std::sync::mpsc::Receiver;

use holdfast_models::protocol::{Effects, Input};
use holdfast_models::vocabulary::{ClientId, ReplicaId, ReplicaSet, Reply};

pub use alarms::ALL;
pub(crate) use bulk::Envelope;
pub use clock::Clock;
pub use event_loop::{EventLoop, Host};
pub use observing::{Report, Stored, Work};
pub use peers::Messages;
pub use run::{Audience, NodeError, Sockets, run};

use crate::config::{Limits, Timers};
use crate::disk::{Disk, Store};
use crate::hosted::{Hosted, Pace};
use crate::moment::Moment;
use crate::trace::Tracer;
use crate::wire::{Delivery, Wire};
use alarms::Alarms;
use bulk::{Arrival, Bulk};
use clients::Clients;
use clock::timestamp;
use held::Held;
use listing::Listings;
use machine::Machine;
use outbox::Outbox;
use peers::Peers;
use recovery::Recovery;
use sender::Sender;
use storage::Storage;
use throttle::Throttle;

/// Settings of a replica that do not depend on its protocol.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// The replica's id.
    pub me: ReplicaId,
    /// Durations of its timers.
    pub timers: Timers,
    /// Bounds on messages, logs and batches.
    pub limits: Limits,
    /// The seed of random timeouts.
    pub seed: u64,
}

/// One replica with its disk and its network.
pub struct Driver<P: Hosted, D> {
    protocol: P,
    settings: Settings,
    machine: Machine<P>,
    alarms: Alarms<P>,
    storage: Storage<P, D>,
    outbox: Outbox<P>,
    sender: Sender<P>,
    bulk: Bulk<P>,
    peers: Peers,
    clients: Clients,
    held: Held,
    listings: Listings,
    throttle: Throttle,
    recovery: Recovery,
    work: Work,
}

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// Starts the state machine from the durable state. Its first effects wait for the first
    /// commit.
    pub fn start(
        protocol: P,
        settings: Settings,
        store: Store<D, P::Durable>,
        wire: Wire,
        tracer: Option<Tracer<P>>,
        now: Moment,
    ) -> Self {
        let protocol = protocol.paced(&settings.timers);
        let time = timestamp(now, &settings.timers);
        let (machine, effects) =
            Machine::start((protocol.clone(), settings.me), store.durable(), time, tracer);
        let compared = protocol
            .state_request()
            .map(|_| ReplicaSet::first(protocol.replicas()).without(settings.me));
        let mut driver = Self {
            protocol,
            settings,
            recovery: Recovery::new(settings.me, &machine, store.has_diverged(), compared),
            machine,
            alarms: Alarms::new(settings.seed, now),
            bulk: Bulk::new(settings, store.writing()),
            storage: Storage::new(store, &settings.limits),
            outbox: Outbox::default(),
            sender: Sender::new(settings.me),
            peers: Peers::new(wire, &P::kinds(), settings.limits.message),
            clients: Clients::default(),
            held: Held::default(),
            listings: Listings::default(),
            throttle: Throttle::default(),
            work: Work::default(),
        };
        driver.collect(effects, now);
        driver
    }

    /// Sets the function that is called for the first message from each peer in this boot.
    pub fn meet_by(&mut self, meet: impl Fn(ReplicaId) + Send + 'static) {
        self.peers.meet = Box::new(meet);
    }

    /// Handles a datagram, which may come from an untrusted sender.
    pub fn datagram(&mut self, datagram: &mut [u8], now: Moment) {
        let (delivered, restarted) = self.peers.open(datagram, now);
        if let Some(peer) = restarted {
            // The queued messages may answer requests from the peer's previous boot.
            self.outbox.drop_messages_to(peer);
            self.sender.drop_messages_to(peer);
            self.bulk.forget(peer);
            self.recovery.forget(peer);
        }
        for delivery in delivered {
            self.deliver(delivery, now);
        }
    }

    fn deliver(&mut self, (from, bytes): Delivery, now: Moment) {
        if self.protocol.lists_with_peers()
            && let Ok((Envelope::Listing(id, paging), _)) = Envelope::open(&bytes)
        {
            return self.on_listing(from, id, paging, now);
        }
        let own = || self.machine.contents();
        match self.bulk.receive(&self.protocol, (from, &bytes), own, &mut self.peers, now) {
            Ok(Some(arrival)) => self.accept(arrival, now),
            Ok(None) => {}
            Err(reason) => self.peers.wire.reject(reason),
        }
    }

    fn accept(&mut self, mut arrival: Arrival<P::Message>, now: Moment) {
        let own = || self.machine.contents();
        self.storage.has_long_snapshot |= self.bulk.is_long_snapshot(&mut arrival, own);
        let Arrival { from, message, .. } = arrival;
        self.peers.count_received(P::kind(&message));
        self.sender.hear(from, &message, &self.peers, now);
        if let Some(state) = P::state_in(&message) {
            self.recovery.note_state(from, state);
        }
        self.step(Input::Message { from, message }, now);
    }

    /// Removes the replies to clients that wait at another replica, for
    /// [`Submitter::pass_on`](crate::submission::Submitter::pass_on).
    pub(crate) fn take_strays(&mut self) -> Vec<(ClientId, Reply)> {
        self.clients.take_strays()
    }

    /// Delivers the reply of another replica, if its client waits here.
    pub fn answer(&mut self, client: ClientId, reply: Reply) {
        self.clients.answer_forwarded(client, reply, &mut self.work);
    }

    /// Holds every timer until its name is received, in the format of `Debug`, or [`ALL`].
    pub(crate) fn hold_timers(&mut self, names: Receiver<String>) {
        self.alarms.hold(names);
    }

    /// Fires the timers that are due.
    pub fn fire(&mut self, now: Moment) {
        for timer in self.alarms.due(&self.protocol, &self.settings.timers, now) {
            // An earlier timer may have armed this one again.
            if self.alarms.is_due(timer, now) {
                self.alarms.disarm(timer);
                self.work.timers += 1;
                self.step(Input::Timeout(timer), now);
            }
        }
        self.continue_listings(now);
        self.clients.forget(now);
    }

    /// Informs the state machine that the node is about to stop, so that a leader can hand over to
    /// another replica immediately.
    pub fn leave(&mut self, now: Moment) {
        self.warn_of_backlog(now);
        if let Some(timer) = self.machine.farewell() {
            self.alarms.disarm(timer);
            self.step(Input::Timeout(timer), now);
        }
    }

    fn step(&mut self, input: Input<P>, now: Moment) {
        let pace = self.pace(now);
        let effects = self.machine.step(input, timestamp(now, &self.settings.timers), pace);
        self.work.steps += 1;
        self.collect(effects, now);
    }

    /// How the next step treats the log. Entries that a reachable follower needs are kept, unless
    /// they take more room than a snapshot.
    fn pace(&mut self, now: Moment) -> Pace {
        let is_needed = self.bulk.is_awaited(&self.peers, now)
            || self.machine.lagging().into_iter().any(|to| self.peers.is_reachable(to, now));
        let needed = if is_needed { self.settings.limits.log.max(self.bulk.longest()) } else { 0 };
        self.storage.pace(self.machine.has_mark(), needed, &self.settings.limits)
    }

    fn collect(&mut self, mut effects: Effects<P>, now: Moment) {
        self.recovery.withhold(&self.machine, &mut effects.reply);
        self.alarms.arm(&self.protocol, &effects, &self.settings.timers, &self.peers.wire, now);
        let kept = (self.storage.store.last(), self.machine.shows_durable);
        self.outbox.add(&self.protocol, effects, kept, |to| self.peers.room(to));
    }

    /// When the next timer is due.
    #[must_use]
    pub fn deadline(&self) -> Option<Moment> {
        let Self { alarms, storage, sender, peers, settings, .. } = self;
        let heartbeat =
            sender.keep_alive_deadline(&settings.timers).filter(|_| self.repeats_heartbeats());
        let parts =
            [alarms.deadline(), storage.deadline(), sender.deadline(), peers.wire.deadline()];
        parts.into_iter().flatten().chain(heartbeat).chain(self.listings.deadline()).min()
    }

    /// Heartbeats are repeated while messages wait for the disk, unless timers are held.
    fn repeats_heartbeats(&self) -> bool {
        !self.outbox.is_empty() && !self.alarms.are_held()
    }

    /// Whether clients wait for answers, messages are delayed or wait for the disk, or a live peer
    /// lacks acknowledged updates.
    #[must_use]
    pub(crate) fn has_more_to_say(&self, now: Moment) -> bool {
        self.clients.count() > 0
            || self.held.has_updates()
            || self.sender.deadline().is_some()
            || !self.outbox.is_empty()
            || self.is_ahead(now)
    }
}
