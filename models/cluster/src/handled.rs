//! Single steps of a replica, for a property that compares them with the actions of a theorem.

use std::cell::RefCell;

use super::state::LEFT_THE_PROOF;
use super::{Cluster, Judge, Place, Property, State, View};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{ClientId, ReplicaId, ReplicaSet, Reply, RequestId};

/// The sentence of the properties for which steps are recorded, whatever their names.
const SENTENCE: &str = "Every step of a replica, with its messages and replies, is allowed by the actions of the theorem.";
/// The same for those that also judge what a replica has to do.
const OBLIGING: &str = "Every step of a replica does only what the theorem allows, and all that its obliged actions and rules demand.";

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
}

impl<'a, P: Protocol> Handled<'a, P> {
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

/// The verdict on a rule that demands `what` of a step, as a predicate: "it does not …" if `is_done` is false.
///
/// # Errors
/// If it is.
pub fn demand(is_done: bool, what: &str) -> Result<(), String> {
    if is_done { Ok(()) } else { Err(format!("it does not {what}")) }
}

/// A step under judgement, and the reason if it has failed.
pub(super) struct Trial<'a, P: Protocol> {
    pub(super) step: Handled<'a, P>,
    failure: RefCell<Option<String>>,
}

impl<P: Protocol> Trial<'_, P> {
    /// Keeps the reason of `verdict`. Returns whether the step has passed.
    pub(super) fn note(&self, verdict: Result<(), String>) -> bool {
        self.failure.replace(verdict.err());
        self.failure.borrow().is_none()
    }
}

/// The beginning of a step, kept until it is judged.
pub(super) struct Begun<P: Protocol> {
    judge: fn(&View<'_, P>) -> bool,
    before: Place<P>,
    input: Option<Input<P>>,
    sent: Vec<(ReplicaId, P::Message)>,
    replies: Vec<(ClientId, Reply)>,
    armed: Vec<P::Timer>,
    pub(super) is_obliged: bool,
}

impl<P: Protocol> Begun<P> {
    /// The same step with the messages, replies and timers of `effects`.
    pub(super) fn with(self, Effects { send, reply, arm, .. }: &Effects<P>) -> Self {
        Self { sent: send.clone(), replies: reply.clone(), armed: arm.clone(), ..self }
    }
}

thread_local! {
    /// While a trace is told, the reason for its last failed step. States have no room for it.
    static TOLD: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// The reason why a step that `take` takes is no step of the theorem; empty if all are.
pub(super) fn failure_in(take: impl FnOnce()) -> String {
    TOLD.set(Some(String::new()));
    take();
    TOLD.take().unwrap_or_default()
}

impl<P: Protocol> Property<P> {
    /// Refinement: every step of a replica is a step of a theorem. `judge` is `|view| view.every_step(…)`.
    ///
    /// It may be given another name. A cluster judges one refinement: further ones share the verdict of the first.
    #[must_use]
    pub const fn refinement(judge: fn(&View<'_, P>) -> bool) -> Self {
        Self::invariant("refines-the-proof", SENTENCE, judge)
    }

    /// A refinement that also judges what a step omits. So `judge` gets the steps that ignore their input, too.
    #[must_use]
    pub const fn right_steps(judge: fn(&View<'_, P>) -> bool) -> Self {
        Self::invariant("steps-are-right", OBLIGING, judge)
    }

    /// Whether it is made by [`Property::refinement`] or [`Property::right_steps`].
    #[must_use]
    pub fn is_refinement(&self) -> bool {
        self.sentence == SENTENCE || self.is_obliging()
    }

    pub(super) fn is_obliging(&self) -> bool {
        self.sentence == OBLIGING
    }
}

impl<P: Protocol> View<'_, P> {
    /// Whether `allows` accepts the step that has led to this state. Only for [`Property::refinement`] and
    /// [`Property::right_steps`].
    ///
    /// A search asks it once for each state and input of a replica, however many states of the cluster have them.
    #[must_use]
    pub fn every_step(&self, allows: fn(&Handled<'_, P>) -> Result<(), String>) -> bool {
        self.try_step(allows).unwrap_or_else(|| self.broken() & LEFT_THE_PROOF == 0)
    }
}

impl<P: Protocol> Cluster<P> {
    /// Begins a step of the replica at `place`, if steps are judged.
    pub(super) fn begin(&self, place: &Place<P>, input: Option<&Input<P>>) -> Option<Begun<P>> {
        let refinement = self.properties.iter().find(|it| it.is_refinement())?;
        let Judge::Invariant(judge) = refinement.judge else { return None };
        Some(Begun {
            judge,
            before: place.clone(),
            input: input.cloned(),
            sent: Vec::new(),
            replies: Vec::new(),
            armed: Vec::new(),
            is_obliged: refinement.is_obliging(),
        })
    }

    /// Judges the step that has led to `state`, and marks a failure there.
    pub(super) fn end(&self, state: &mut State<P>, me: ReplicaId, begun: Option<Begun<P>>) {
        let Some(Begun { judge, before, input, sent, replies, armed, is_obliged }) = &begun else {
            return;
        };
        let (protocol, after, input) = (&self.protocol, state.place(me), input.as_ref());
        // A replica that is lost for good takes no more steps.
        if after.is_gone {
            return;
        }
        let (is_told, is_obliged) = (TOLD.with_borrow(Option::is_some), *is_obliged);
        let step = Handled {
            protocol,
            me,
            before,
            after,
            input,
            sent,
            replies,
            armed,
            is_obliged,
            is_told,
        };
        let trial = Trial { step, failure: RefCell::default() };
        judge(&View::trying(self, state, &trial));
        if let Some(failure) = trial.failure.into_inner() {
            TOLD.set(is_told.then_some(failure));
            state.broken |= LEFT_THE_PROOF;
            // A wrong step may change nothing, and searches drop such steps. So its replica is given up.
            state.place_mut(me).is_gone |= is_obliged;
        }
    }
}
