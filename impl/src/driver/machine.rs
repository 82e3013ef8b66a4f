//! Hides the state machine from the rest of the node's event loop (the *driver*), so that protocol
//! logic cannot end up in the event loop.
//!
//! Only [`Machine::step`] has access to both the replica's state and an input. The rest of the
//! event loop cannot access the replica directly, and none of the accessors here takes a message, a
//! request or a reply. So any code that needs both an input and the replica's state has to be part
//! of the protocol, where the model checker explores it.

use std::cell::RefCell;

use holdfast_models::multi_leader::convergent::{Repetitions, SavedWrite, Told};
use holdfast_models::protocol::{Effects, Input, Readings};
use holdfast_models::vocabulary::{
    Author, ClientId, Dot, Key, ReplicaId, ReplicaSet, RequestId, Timestamp,
};

use super::Driver;
use super::recovery::Recovering;
use crate::disk::Disk;
use crate::hosted::{
    Backlog, Contents, Found, Hosted, Lengths, Observation, Pace, Placement, Sources,
};
use crate::trace::Tracer;

pub(super) struct Machine<P: Hosted> {
    protocol: P,
    me: ReplicaId,
    replica: P::Replica,
    observer: RefCell<P::Observer>,
    /// The ticks by which the wall clock is ahead of the monotonic one.
    pub(super) wall_ahead: i64,
    /// Whether the replica exposes its durable state: see [`Hosted::durable`].
    pub(super) shows_durable: bool,
    pub(super) tracer: Option<Tracer<P>>,
    /// Sees each input, in the simulation.
    on_input: Option<fn(&Input<P>, Readings)>,
}

impl<P: Hosted> Machine<P> {
    pub(super) fn start(
        (protocol, me): (P, ReplicaId),
        durable: Option<&P::Durable>,
        time: Timestamp,
        mut tracer: Option<Tracer<P>>,
    ) -> (Self, Effects<P>) {
        let mut effects = Effects::none();
        let replica = protocol.start(me, durable, time, &mut effects);
        if let Some(tracer) = &mut tracer {
            tracer.started(me, durable, time, &replica, &effects);
        }
        let (shows_durable, observer) = (protocol.durable(&replica).is_some(), RefCell::default());
        (
            Self {
                protocol,
                me,
                replica,
                observer,
                wall_ahead: 0,
                shows_durable,
                tracer,
                on_input: None,
            },
            effects,
        )
    }

    pub(super) fn step(&mut self, input: Input<P>, time: Timestamp, pace: Pace) -> Effects<P> {
        let traced = self.tracer.as_mut().map(|tracer| (tracer, input.clone()));
        let (mut effects, readings) = (Effects::none(), Readings::new(time, self.wall_ahead));
        self.on_input.inspect(|observe| observe(&input, readings));
        self.protocol.clone().at_pace(pace).step_at(
            self.me,
            &mut self.replica,
            readings,
            input,
            &mut effects,
        );
        if let Some((tracer, input)) = traced {
            tracer.wall_clock(self.wall_ahead);
            tracer.stepped((time, pace), &input, &self.replica, &effects);
        }
        effects
    }
}

/// Read-only accessors, each of which calls the method of [`Hosted`] with the same name.
impl<P: Hosted> Machine<P> {
    pub(super) fn placement(&self) -> Option<Placement> {
        self.protocol.placement(&self.replica)
    }

    pub(super) fn reads_may_lag(&self) -> bool {
        self.protocol.reads_may_lag()
    }

    pub(super) fn follows(&self, earlier: Author) -> bool {
        P::follows(&self.replica, earlier)
    }

    pub(super) fn backlog(&self) -> Option<Backlog> {
        self.protocol.backlog(self.me, &self.replica)
    }

    pub(super) fn undecided(&self) -> Vec<Dot> {
        P::undecided(&self.replica)
    }

    pub(super) fn own_version(&self, key: &Key) -> Option<Found> {
        self.protocol.own_version(self.me, &self.replica, key)
    }

    pub(super) fn lengths(&self) -> Option<Lengths> {
        self.protocol.lengths(&self.replica)
    }

    pub(super) fn sources(&self) -> Option<Sources> {
        self.protocol.sources(&self.replica)
    }

    pub(super) fn contents(&self) -> Contents {
        P::contents(&self.replica)
    }

    pub(super) fn contents_at(&self, now: Timestamp) -> Contents {
        self.protocol.contents_at(&self.replica, now)
    }

    /// How far the cluster time is behind the time of day, if any key has a TTL.
    pub(super) fn lag(&self, now: Timestamp) -> Option<i64> {
        // Showing the time copies a part of the store, which writes without TTLs need not pay for.
        let has_deadlines =
            matches!(self.contents(), Contents::Log(store) if store.has_deadlines());
        let Contents::Log(store) = has_deadlines.then(|| self.contents_at(now))? else {
            return None;
        };
        let (_, cluster_time) = store.timestamp()?;
        now.0.saturating_add_signed(self.wall_ahead).checked_signed_diff(cluster_time.0)
    }

    pub(super) fn durable(&self) -> Option<P::Durable> {
        self.protocol.durable(&self.replica)
    }

    pub(super) fn can_serve(&self, heard: ReplicaSet) -> bool {
        self.protocol.can_serve(&self.replica, heard)
    }

    pub(super) fn has_mark(&self) -> bool {
        P::has_mark(&self.replica)
    }

    pub(super) fn lagging(&self) -> Vec<ReplicaId> {
        P::lagging(&self.replica)
    }

    pub(super) fn farewell(&self) -> Option<P::Timer> {
        self.protocol.farewell(&self.replica)
    }
}

impl<P: Hosted> Recovering for Machine<P> {
    const NAMES_UPDATES: bool = P::NAMES_UPDATES;

    fn observe(&self) -> Observation {
        self.protocol.observe(&self.replica, &mut self.observer.borrow_mut())
    }

    fn is_recovering(&self) -> bool {
        P::is_recovering(&self.replica)
    }

    fn last_request(&self, client: ClientId) -> Option<RequestId> {
        P::last_request(&self.replica, client)
    }

    fn repetitions(&self, saved: Vec<SavedWrite>) -> Repetitions {
        self.protocol.repetitions(self.me, &self.replica, saved)
    }

    fn reconciles(&self, peer: ReplicaId, state: &Told) -> bool {
        self.protocol.reconciles(&self.replica, peer, state)
    }
}

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// The state of the state machine, for tests and simulations. A node never asks for it.
    #[must_use]
    pub const fn replica(&self) -> &P::Replica {
        &self.machine.replica
    }

    /// Passes each further input of the state machine to `observe`. Only the simulation does that.
    pub fn observe_inputs(&mut self, observe: fn(&Input<P>, Readings)) {
        self.machine.on_input = Some(observe);
    }
}
