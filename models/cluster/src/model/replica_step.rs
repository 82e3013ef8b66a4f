//! The steps that replicas take: starting, handling an input, carrying out the resulting effects,
//! and crashing.
//!
//! A timer counts as fired even if the replica ignores it. If the timer stayed armed, the model
//! would hide a bug: a replica that fails to arm the timer again never detects another failure.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use crate::faults::budget::spend;
use crate::inspection::notes;
use crate::inspection::step_report::{StepReport, Trigger};
use crate::model::client_step::is_awaited;
use crate::model::enabled::MOST_EFFECTS;
use crate::model::handled::Begun;
use crate::{
    Address, Body, Cluster, Crash, CrashPoints, Disk, Envelope, FaultBudget, NetworkKind, Place,
    Process, Shared, State,
};
use holdfast_contract::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};

/// How much of a step takes effect.
#[derive(Clone, Copy)]
pub(crate) enum Extent {
    Whole,
    /// This many effects, and then a crash.
    First(u8, Crash),
}

/// A replica after a step, with the effects of that step.
type Reaction<P> = (<P as Protocol>::Replica, Effects<P>);

impl<P: Protocol> Cluster<P> {
    pub(crate) fn start(&self, state: &mut State<P>, replica: ReplicaId) {
        let place = state.place_mut(replica);
        self.begin_monotonic_clock(replica, place);
        let (durable, now) = (place.disk.written.clone(), place.reading());
        let mut effects = Effects::none();
        let started = without_unwinding(|| {
            self.protocol.start(replica, durable.as_deref(), now, &mut effects)
        });
        match started {
            Err(message) => {
                notes::note(|it| it.steps.push(StepReport::unfinished(replica, Trigger::Start)));
                state.panicked = Some(message);
            }
            Ok(process) => {
                notes::note(|notes| {
                    let (states, written) = ((None, &process), durable.as_deref());
                    notes.steps.push(StepReport::of(
                        replica,
                        Trigger::Start,
                        states,
                        written,
                        &effects,
                    ));
                });
                let begun = self.begin(state.place(replica), None).map(|it| it.with(&effects));
                let process = Process { replica: Shared::new(process), timers: Vec::new() };
                state.place_mut(replica).process = Some(process);
                self.release(state, replica, effects, u8::MAX);
                self.end(state, replica, begun);
            }
        }
    }

    pub(crate) fn deliver(
        &self,
        state: &mut State<P>,
        envelope: &Shared<Envelope<P::Message>>,
        extent: Extent,
    ) -> bool {
        let kind = self.environment.network;
        state.network.deliver(kind, envelope);
        if let (Address::Replica(from), Address::Client(client), Body::Reply(reply)) =
            (envelope.from, envelope.to, &envelope.body)
        {
            self.hear(state, client, from, reply);
            return true;
        }
        let (to, input) = envelope
            .input()
            .expect("requests go to replicas, replies to clients, messages to replicas");
        let next = envelope.is_notice().then(|| self.notice(state, to)).flatten();
        let happened = self.step(state, to, input, extent);
        let runs = state.place(to).process.is_some();
        self.send(state, next.filter(|it| runs && it != envelope));
        happened
    }

    pub(crate) fn fire(
        &self,
        state: &mut State<P>,
        replica: ReplicaId,
        timer: P::Timer,
        extent: Extent,
    ) -> bool {
        match self.protocol.purpose(timer) {
            Purpose::Progress => spend(&mut state.budget.repeats),
            Purpose::Suspicion => spend(&mut state.budget.suspicions),
        }
        let Some(process) = &mut state.place_mut(replica).process else { return false };
        process.timers.retain(|armed| *armed != timer);
        self.step(state, replica, Input::Timeout(timer), extent)
    }

    /// Whether a replica would act on `message`. Arming an armed timer is no action.
    pub(crate) fn acts_on(
        &self,
        place: &Place<P>,
        me: ReplicaId,
        from: ReplicaId,
        message: &P::Message,
    ) -> bool {
        let Some(process) = &place.process else { return false };
        let input = Input::Message { from, message: message.clone() };
        let (handled, report) = self.handle(place, me, &process.replica, input);
        let acts = handled.map_or(true, |(replica, effects)| {
            replica != *process.replica
                || effects.outward_count() > 0
                || effects.arm.iter().any(|timer| !process.timers.contains(timer))
        });
        if acts {
            notes::note(|notes| notes.acted_on = report);
        }
        acts
    }

    /// Runs a handler on a copy of `replica`. Also returns a report of the step, if notes are
    /// collected.
    fn handle(
        &self,
        place: &Place<P>,
        me: ReplicaId,
        replica: &P::Replica,
        input: Input<P>,
    ) -> (Result<Reaction<P>, Arc<str>>, Option<StepReport>) {
        let trigger = notes::have_room_for_a_step().then(|| Trigger::of(&input));
        let (mut after, mut effects) = (replica.clone(), Effects::none());
        let stepped = without_unwinding(|| {
            self.protocol.step_at(me, &mut after, self.readings(me, place), input, &mut effects);
        });
        let written = place.disk.written.as_deref();
        let report = trigger.map(|trigger| match stepped {
            Ok(()) => StepReport::of(me, trigger, (Some(replica), &after), written, &effects),
            Err(_) => StepReport::unfinished(me, trigger),
        });
        (stepped.map(|()| (after, effects)), report)
    }

    /// Runs a handler and applies its effects. Returns whether the step happens. A whole step does,
    /// even if its input is ignored: the message has still been delivered, and the timer is no
    /// longer armed.
    fn step(&self, state: &mut State<P>, me: ReplicaId, input: Input<P>, extent: Extent) -> bool {
        let (place, is_whole) = (state.place(me), matches!(extent, Extent::Whole));
        let Some(process) = &place.process else { return is_whole };
        let (begun, may_stay) =
            (self.begin(place, Some(&input)), self.stays_if_ignored(me, &input));
        let (handled, report) = self.handle(place, me, &process.replica, input);
        if let Some(report) = report {
            notes::note(|notes| notes.steps.push(report));
        }
        let (replica, effects) = match handled {
            Ok(reaction) => reaction,
            Err(message) => {
                state.panicked = Some(message);
                return true;
            }
        };
        assert!(
            self.environment.crash_points == CrashPoints::BetweenSteps
                || effects.outward_count() <= usize::from(MOST_EFFECTS),
            "a step has more effects than the search can place crashes between"
        );
        let changed = replica != *process.replica;
        if !changed && effects.is_empty() {
            self.end(state, me, begun.filter(|_| is_whole).map(Begun::ignored));
            return is_whole && !may_stay;
        }
        if changed && let Some(process) = &mut state.place_mut(me).process {
            process.replica = Shared::new(replica);
        }
        match extent {
            Extent::Whole => {
                let begun = begun.map(|it| it.with(&effects));
                let is_unsynced =
                    |it: &State<P>| it.place(me).disk.written != it.place(me).disk.synced;
                let was_unsynced = is_unsynced(state);
                self.release(state, me, effects, u8::MAX);
                self.end(state, me, begun);
                // A sync that the step has asked for also covers the lazy writes before it.
                if was_unsynced && !is_unsynced(state) {
                    let notice = self.notice(state, me);
                    self.send(state, notice);
                }
                true
            }
            Extent::First(0, crash) => {
                let is_half_saved = self.save_half(state, me, effects.persist);
                self.stop(state, me, crash);
                self.end(state, me, begun);
                is_half_saved
            }
            Extent::First(count, crash) => {
                let interrupted = usize::from(count) < effects.outward_count();
                let begun = begun.map(|it| it.with(&effects));
                self.release(state, me, effects, count);
                self.end(state, me, begun);
                self.go_down(state, me, crash);
                interrupted
            }
        }
    }

    /// See [`Protocol::ignored_messages_stay`].
    fn stays_if_ignored(&self, me: ReplicaId, input: &Input<P>) -> bool {
        let is_from_network = match input {
            Input::Request { .. } => true,
            Input::Message { from, .. } => *from != me,
            Input::Timeout(_) => false,
        };
        is_from_network
            && self.environment.network == NetworkKind::AtMostOnce
            && self.protocol.ignored_messages_stay()
    }

    /// Leaves the disk as an interrupted saving of `persist` does. Returns whether that differs
    /// from an earlier or a later crash.
    fn save_half(
        &self,
        state: &mut State<P>,
        me: ReplicaId,
        persist: Option<Persist<P::Durable>>,
    ) -> bool {
        let disk = &mut state.place_mut(me).disk;
        let (Some(later), Some(earlier)) = (persist, &disk.written) else { return false };
        let Some(durable) = self.protocol.half_saved(earlier, &later.durable) else { return false };
        disk.keep(Persist { durable, sync: later.sync });
        true
    }

    pub(crate) fn go_down(&self, state: &mut State<P>, replica: ReplicaId, crash: Crash) {
        let begun = self.begin(state.place(replica), None);
        self.stop(state, replica, crash);
        self.end(state, replica, begun);
    }

    fn stop(&self, state: &mut State<P>, replica: ReplicaId, crash: Crash) {
        let place = state.place_mut(replica);
        // A copy pays for two restores, so the disk is kept only at every other one.
        let is_kept = crash == Crash::Forgetful
            && place.doubts.is_multiple_of(2)
            && self.environment.keeps_disks;
        let replaced = place.disk.synced.clone().filter(|_| is_kept);
        place.crash(crash);
        place.disk.copied = replaced.or(place.disk.copied.take());
        self.begin_recovery(state, replica, crash);
        let closes = self.closes_connections(crash);
        state.network.forget(|it| it.to == Address::Replica(replica) && (closes || it.is_notice()));
    }

    /// Whether messages in flight to a replica are lost when it goes down.
    pub fn closes_connections(&self, crash: Crash) -> bool {
        crash == Crash::Permanent || self.environment.network == NetworkKind::Fifo
    }

    /// Replaces a replica's disk state, if its protocol recovers from this crash.
    fn begin_recovery(&self, state: &mut State<P>, replica: ReplicaId, crash: Crash) {
        let is_short = crash == Crash::Forgetful && !self.environment.unnoticed;
        let place = state.place_mut(replica);
        let Some(written) = &place.disk.written else { return };
        // A node's nonce grows with the time of day, so it exceeds any count of its restarts.
        let restarts =
            Some(self.environment.faults.crashes).filter(|it| *it < FaultBudget::UNLIMITED);
        let nonce = (place.doubts + 1) * (u64::from(restarts.unwrap_or(0)) + 1);
        if let Some(durable) = self.protocol.doubting(written, is_short, nonce) {
            place.doubts += 1;
            place.disk.keep(Persist { durable, sync: SyncPolicy::BeforeRelease });
        }
    }

    /// Applies the first `count` effects, in the order that [`Effects`] declares.
    fn release(&self, state: &mut State<P>, me: ReplicaId, effects: Effects<P>, count: u8) {
        let mut left = usize::from(count);
        if let Some(persist) = effects.persist.filter(|_| left > 0) {
            left -= 1;
            state.place_mut(me).disk.keep(persist);
        }
        let messages = effects.send.into_iter().map(|(to, message)| {
            assert_ne!(to, me, "a replica must not send a message to itself");
            (Address::Replica(to), Body::Message(message))
        });
        let replies =
            effects.reply.into_iter().map(|(to, reply)| (Address::Client(to), Body::Reply(reply)));
        let sent = messages
            .chain(replies)
            .take(left)
            .map(|(to, body)| Shared::new(Envelope { from: Address::Replica(me), to, body }));
        self.send(state, sent);
        if let Some(process) = &mut state.place_mut(me).process {
            process.timers.extend(effects.arm);
            process.timers.sort_unstable();
            process.timers.dedup();
        }
    }

    /// Puts messages in flight, except those that would always be ignored and those to a replica
    /// that has gone down for good. A replica in isolation can send only to itself.
    pub fn send(
        &self,
        state: &mut State<P>,
        envelopes: impl IntoIterator<Item = Shared<Envelope<P::Message>>>,
    ) {
        let has_peers = self.isolation().is_none();
        let State { clients, places, .. } = &*state;
        let is_gone = |to| matches!(to, Address::Replica(to) if places[usize::from(to.0)].is_gone);
        let sent = envelopes
            .into_iter()
            .filter(|sent| has_peers || sent.is_notice())
            .filter(|sent| is_awaited(clients, sent.to, &sent.body) && !is_gone(sent.to))
            .collect();
        state.network.send(self.environment.network, sent);
    }
}

impl<P: Protocol> Place<P> {
    /// A machine on which nothing has ever run.
    #[must_use]
    pub fn blank() -> Self {
        Self {
            disk: Disk::empty(),
            clock: Timestamp::default(),
            set_by: 0,
            doubts: 0,
            is_gone: false,
            process: None,
        }
    }

    fn crash(&mut self, crash: Crash) {
        self.process = None;
        match crash {
            Crash::Clean => {}
            Crash::Unclean => self.disk.written = self.disk.synced.clone(),
            Crash::Amnesia => self.disk = Disk::empty(),
            Crash::Permanent => {
                self.disk = Disk::empty();
                self.is_gone = true;
            }
            Crash::Forgetful => {
                // A replica in isolation has no copy.
                self.disk.synced = self.disk.copied.take().or(self.disk.synced.take());
                self.disk.written = self.disk.synced.clone();
            }
        }
    }
}

impl<D: std::hash::Hash> Disk<D> {
    const fn empty() -> Self {
        Self { written: None, synced: None, copied: None }
    }

    fn keep(&mut self, persist: Persist<D>) {
        let durable = Shared::new(persist.durable);
        if persist.sync == SyncPolicy::BeforeRelease {
            self.synced = Some(durable.clone());
        }
        self.written = Some(durable);
    }
}

/// The result of `handler`, or the message of its panic.
fn without_unwinding<T>(handler: impl FnOnce() -> T) -> Result<T, Arc<str>> {
    catch_unwind(AssertUnwindSafe(handler)).map_err(|payload| {
        let text = payload
            .downcast_ref::<String>()
            .map(String::as_str)
            .or_else(|| payload.downcast_ref::<&str>().copied());
        text.unwrap_or("a panic without a message").into()
    })
}
