//! Records single steps of a replica. A refinement check then compares each step with the abstract
//! actions that the protocol's safety theorem allows.

use std::cell::{Cell, RefCell};

use crate::inspection::notes::{self, expect_that};
use crate::model::state::LEFT_THE_PROOF;
use crate::properties::role::{Role, Strictness};
use crate::{Cluster, Judge, Place, Property, State, View};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, ReplicaSet, Reply, RequestId};

/// A step of one replica: its start, an input, a sync of its disk, or a crash.
#[derive(Debug)]
#[non_exhaustive]
pub struct Handled<'a, P: Protocol> {
    /// The configuration.
    pub protocol: &'a P,
    /// The replica.
    pub me: ReplicaId,
    /// Its machine before the step.
    pub before: &'a Place<P>,
    /// Its machine after the step.
    pub after: &'a Place<P>,
    /// The input, if there was one.
    pub input: Option<&'a Input<P>>,
    /// The messages of the step, with their receivers.
    pub sent: &'a [(ReplicaId, P::Message)],
    /// Its replies to clients.
    pub replies: &'a [(ClientId, Reply)],
    /// The timers that it arms.
    pub armed: &'a [P::Timer],
    /// Whether what it omits is judged, too: see [`Property::right_steps`].
    pub is_obliged: bool,
    /// Whether the text of a failure is read.
    pub is_told: bool,
    /// Whether [`Self::postconditions`] checks anything.
    pub(crate) has_postconditions: bool,
}

impl<'a, P: Protocol> Handled<'a, P> {
    /// Checks the postconditions of the step: conditions that restate the protocol's rules, and
    /// that no theorem relies on.
    ///
    /// If they fail, `check` reports changed behaviour. It then explores the same scenario without
    /// them, to find out whether the change also leaves the proof.
    ///
    /// # Errors
    /// Those of `check`.
    pub fn postconditions(
        &self,
        check: impl FnOnce(&Self) -> Result<(), String>,
    ) -> Result<(), String> {
        if self.has_postconditions { check(self) } else { Ok(()) }
    }

    /// The replica before and after the step, if it runs at both times.
    #[must_use]
    pub fn replicas(&self) -> Option<(&'a P::Replica, &'a P::Replica)> {
        Some((&self.before.process.as_ref()?.replica, &self.after.process.as_ref()?.replica))
    }

    /// The message that has arrived, with its sender.
    #[must_use]
    pub const fn message(&self) -> Option<(ReplicaId, &'a P::Message)> {
        let Some(Input::Message { from, message }) = self.input else { return None };
        Some((*from, message))
    }

    /// The messages of the step to `receiver`.
    pub fn sent_to(
        &self,
        receiver: ReplicaId,
    ) -> impl Iterator<Item = &'a P::Message> + use<'a, P> {
        self.sent.iter().filter(move |(to, _)| *to == receiver).map(|(_, message)| message)
    }

    /// All other replicas.
    #[must_use]
    pub fn others(&self) -> ReplicaSet {
        ReplicaSet::first(self.protocol.replicas()).without(self.me)
    }

    /// Whether the step sends `message` to each of `receivers` but the replica itself.
    #[must_use]
    pub fn tells(
        &self,
        receivers: impl IntoIterator<Item = ReplicaId>,
        message: &P::Message,
    ) -> bool {
        receivers.into_iter().all(|to| to == self.me || self.sent_to(to).any(|it| it == message))
    }

    /// Its reply to this request.
    #[must_use]
    pub fn reply_to(&self, client: ClientId, request: RequestId) -> Option<&'a Reply> {
        let mut replies = self.replies.iter();
        replies.find(|(to, it)| (*to, it.request) == (client, request)).map(|(_, reply)| reply)
    }
}

/// The verdict on a rule that demands `what` of a step, as a predicate: "it does not …" if
/// `is_done` is false.
///
/// # Errors
/// If it is.
#[track_caller]
pub fn demand(is_done: bool, what: &str) -> Result<(), String> {
    if is_done {
        return Ok(());
    }
    expect_that(false, format_args!("the replica should {what}"));
    Err(format!("it does not {what}"))
}

/// A step under judgement, and the first reason for which it has failed.
pub(crate) struct Trial<'a, P: Protocol> {
    pub(crate) step: Handled<'a, P>,
    failure: RefCell<Option<String>>,
    /// Whether the latest rule has rejected the step.
    is_rejected: Cell<bool>,
}

impl<P: Protocol> Trial<'_, P> {
    /// Keeps the reason of `verdict`. Returns whether the step has passed.
    pub(crate) fn note(&self, verdict: Result<(), String>) -> bool {
        self.is_rejected.set(verdict.is_err());
        self.failure.replace_with(|earlier| earlier.take().or(verdict.err()));
        !self.is_rejected.get()
    }
}

/// The beginning of a step, kept until it is judged.
pub(crate) struct Begun<P: Protocol> {
    before: Place<P>,
    input: Option<Input<P>>,
    sent: Vec<(ReplicaId, P::Message)>,
    replies: Vec<(ClientId, Reply)>,
    armed: Vec<P::Timer>,
    /// Whether the step has ignored its input. Then only the required actions apply to it.
    is_ignored: bool,
}

impl<P: Protocol> Begun<P> {
    /// The same step with the messages, replies and timers of `effects`.
    pub(crate) fn with(self, Effects { send, reply, arm, .. }: &Effects<P>) -> Self {
        Self { sent: send.clone(), replies: reply.clone(), armed: arm.clone(), ..self }
    }

    /// The same step, if it has ignored its input.
    pub(crate) fn ignored(self) -> Self {
        Self { is_ignored: true, ..self }
    }
}

impl<P: Protocol> Property<P> {
    /// Refinement: every step of a replica is a step of a theorem. `judge` is
    /// `|view| view.every_step(…)`.
    ///
    /// If a cluster has several refinements, a step that one of them rejects violates them all.
    #[must_use]
    pub const fn refinement(judge: fn(&View<'_, P>) -> bool) -> Self {
        Self::of_steps("refines-the-proof", Strictness::Allowed, judge)
    }

    /// A refinement that also judges what a step omits. So `judge` gets the steps that ignore their
    /// input, too.
    #[must_use]
    pub const fn right_steps(judge: fn(&View<'_, P>) -> bool) -> Self {
        Self::of_steps("steps-are-right", Strictness::Postconditions, judge)
    }

    const fn of_steps(
        name: &'static str,
        strictness: Strictness,
        judge: fn(&View<'_, P>) -> bool,
    ) -> Self {
        Self::invariant(name, strictness.sentence(), judge).with_role(Role::Steps(strictness))
    }

    /// The same property. If it judges the postconditions of steps, it skips them.
    pub(crate) fn without_postconditions(self) -> Self {
        if self.role != Role::Steps(Strictness::Postconditions) {
            return self;
        }
        let strictness = Strictness::Required;
        Self { sentence: strictness.sentence(), role: Role::Steps(strictness), ..self }
    }

    /// Whether it is made by [`Property::refinement`] or [`Property::right_steps`].
    #[must_use]
    pub fn is_refinement(&self) -> bool {
        matches!(self.role, Role::Steps(_))
    }

    pub(crate) fn is_obliging(&self) -> bool {
        matches!(self.role, Role::Steps(strictness) if strictness >= Strictness::Required)
    }
}

impl<P: Protocol> View<'_, P> {
    /// Whether `allows` accepts the step that has led to this state. Only for
    /// [`Property::refinement`] and [`Property::right_steps`].
    ///
    /// A search asks it once for each state and input of a replica, however many states of the
    /// cluster have them.
    ///
    /// # Panics
    /// In any other property, for which no step would be checked.
    #[must_use]
    pub fn every_step(&self, allows: fn(&Handled<'_, P>) -> Result<(), String>) -> bool {
        if let Some(name) = self.property_without_steps() {
            panic!(
                "the property {name} calls `every_step`, but would check no step. Make it with `Property::refinement` or \
                 `Property::right_steps`"
            );
        }
        self.try_step(allows).unwrap_or_else(|| self.broken() & LEFT_THE_PROOF == 0)
    }
}

impl<P: Protocol> Cluster<P> {
    /// Begins a step of the replica at `place`, if steps are judged.
    pub(crate) fn begin(&self, place: &Place<P>, input: Option<&Input<P>>) -> Option<Begun<P>> {
        self.properties.iter().any(Property::is_refinement).then(|| Begun {
            before: place.clone(),
            input: input.cloned(),
            sent: Vec::new(),
            replies: Vec::new(),
            armed: Vec::new(),
            is_ignored: false,
        })
    }

    /// Judges the step that has led to `state`, and marks a failure there.
    pub(crate) fn end(&self, state: &mut State<P>, me: ReplicaId, begun: Option<Begun<P>>) {
        let Some(Begun { before, input, sent, replies, armed, is_ignored }) = &begun else {
            return;
        };
        for refinement in self.properties.iter().filter(|it| it.is_refinement()) {
            let Judge::Invariant(judge) = refinement.judge else { continue };
            let (after, is_obliged) = (state.place(me), refinement.is_obliging());
            // A replica that is lost for good takes no more steps.
            if after.is_gone || *is_ignored && !is_obliged {
                continue;
            }
            let step = Handled {
                protocol: &self.protocol,
                me,
                before,
                after,
                input: input.as_ref(),
                sent,
                replies,
                armed,
                is_obliged,
                is_told: notes::are_collected(),
                has_postconditions: refinement.role != Role::Steps(Strictness::Required),
            };
            let trial = Trial { step, failure: RefCell::default(), is_rejected: Cell::default() };
            let view = View::trying(self, state, &trial).for_judge(refinement);
            // A judge may combine several rules, with "and" as well as with "or".
            let is_rejected = !judge(&view) || trial.is_rejected.get();
            if let Some(failure) = trial.failure.into_inner().filter(|_| is_rejected) {
                notes::note(|notes| notes.rejection = Some(failure));
                state.broken |= LEFT_THE_PROOF;
                // What follows a failed postcondition would only multiply the states.
                state.place_mut(me).is_gone |= is_obliged;
            }
        }
    }
}
