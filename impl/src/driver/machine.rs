//! Hides the state machine from the rest of the node's event loop (the *driver*), so that protocol logic cannot end up in the event
//! loop.
//!
//! Only [`Machine::step`] has access to both the replica's state and an input. The rest of the event loop cannot access the replica
//! directly, and none of the accessors here takes a message, a request or a reply. So any code that needs both an input and the
//! replica's state has to be part of the protocol, where the model checker explores it.

use std::cell::RefCell;
use std::collections::BTreeMap;

use holdfast_models::multi_leader::convergent::{Repetitions, SavedWrite, Told};
use holdfast_models::protocol::{Effects, Input, Readings};
use holdfast_models::vocabulary::{ClientId, ReplicaId, ReplicaSet, RequestId, Timestamp};

use super::Driver;
use crate::disk::Disk;
use crate::hosted::{Contents, Hosted, Observation, Pace};
use crate::trace::Tracer;

pub(super) struct Machine<P: Hosted> {
    protocol: P,
    me: ReplicaId,
    replica: P::Replica,
    observer: RefCell<P::Observer>,
    /// The ticks by which the wall clock is ahead of the monotonic one.
    pub(super) wall_ahead: i64,
    /// The latest state that each peer has sent, during a recovery that may leave the replicas different.
    peer_states: Option<BTreeMap<ReplicaId, Told>>,
}

impl<P: Hosted> Machine<P> {
    pub(super) fn start(
        (protocol, me): (P, ReplicaId),
        durable: Option<&P::Durable>,
        time: Timestamp,
        tracer: Option<&mut Tracer<P>>,
    ) -> (Self, Effects<P>) {
        let mut effects = Effects::none();
        let replica = protocol.start(me, durable, time, &mut effects);
        if let Some(tracer) = tracer {
            tracer.started(me, durable, time, &replica, &effects);
        }
        (
            Self {
                protocol,
                me,
                replica,
                observer: RefCell::default(),
                wall_ahead: 0,
                peer_states: None,
            },
            effects,
        )
    }

    pub(super) fn step(
        &mut self,
        input: Input<P>,
        (time, pace): (Timestamp, Pace),
        tracer: Option<&mut Tracer<P>>,
    ) -> Effects<P> {
        if let (Some(states), Input::Message { from, message }) = (&mut self.peer_states, &input)
            && let Some(state) = P::state_in(message)
        {
            states.insert(*from, state.clone());
        }
        let traced = tracer.map(|tracer| (tracer, input.clone()));
        let mut effects = Effects::none();
        self.protocol.clone().at_pace(pace).step_at(
            self.me,
            &mut self.replica,
            Readings::new(time, self.wall_ahead),
            input,
            &mut effects,
        );
        if let Some((tracer, input)) = traced {
            tracer.wall_clock(self.wall_ahead);
            tracer.stepped((time, pace), &input, &self.replica, &effects);
        }
        effects
    }

    /// Begins to keep the states that peers send.
    pub(super) fn begin_comparison(&mut self) {
        self.peer_states = Some(BTreeMap::new());
    }

    pub(super) const fn is_comparing(&self) -> bool {
        self.peer_states.is_some()
    }

    /// Drops these states, and returns whether they show that all replicas are equal. A recovery hears from every peer.
    pub(super) fn end_comparison(&mut self) -> bool {
        let states = self.peer_states.take().unwrap_or_default();
        !states.is_empty()
            && states
                .into_iter()
                .all(|(peer, it)| self.protocol.reconciles(&self.replica, peer, &it))
    }
}

/// Looking on: each is the method of [`Hosted`] with that name.
impl<P: Hosted> Machine<P> {
    pub(super) fn observe(&self) -> Observation {
        self.protocol.observe(&self.replica, &mut self.observer.borrow_mut())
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

    pub(super) fn is_in_doubt(&self) -> bool {
        P::is_in_doubt(&self.replica)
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

    pub(super) fn learners(&self) -> ReplicaSet {
        P::learners(&self.replica)
    }

    pub(super) fn last_request(&self, client: ClientId) -> Option<RequestId> {
        P::last_request(&self.replica, client)
    }

    pub(super) fn repetitions(&self, saved: Vec<SavedWrite>) -> Repetitions {
        self.protocol.repetitions(self.me, &self.replica, saved)
    }

    pub(super) fn farewell(&self) -> Option<P::Timer> {
        self.protocol.farewell(&self.replica)
    }
}

impl<P: Hosted, D: Disk> Driver<P, D> {
    /// The state of the state machine, for tests and simulations. A node never asks for it.
    #[must_use]
    pub const fn replica(&self) -> &P::Replica {
        &self.machine.replica
    }
}
