//! Defines the properties that a scenario can check. There are four kinds: consistency guarantees
//! about the clients' requests and replies, invariants of the replicas, witnesses (states that must
//! be reachable), and liveness.

use std::any::Any;

use crate::model::state::ACTED_ON_OBSOLETE;
use crate::{Cluster, Role, State, Subject, View};
use holdfast_contract::protocol::Protocol;
use holdfast_reference::consistency::{
    Guarantee, Specification, is_linearizable_by, is_sequential_by,
};

/// A claim about states, steps or futures.
#[derive(Debug)]
pub struct Property<P: Protocol> {
    /// Its name, in kebab case.
    pub name: &'static str,
    /// The claim as a sentence.
    pub sentence: &'static str,
    /// The judge that decides it.
    pub judge: Judge<P>,
    /// What the search does with it, beyond calling the judge.
    pub role: Role,
    /// What it is about. Read it with [`Self::subject`], which also consults the protocol's list.
    pub about: Subject,
    /// For an erased property, the [`Judge`] with the protocol's own types.
    #[doc(hidden)]
    pub typed: Option<TypedJudge>,
}

/// A [`Judge`] of some protocol.
pub(crate) type TypedJudge = &'static (dyn Any + Send + Sync);

/// How a property is judged.
#[derive(Debug)]
pub enum Judge<P: Protocol> {
    /// By the history of the clients.
    Guarantee(Guarantee),
    /// By one state. Has to hold in all of them.
    Invariant(fn(&View<'_, P>) -> bool),
    /// By one step, from the state before to the state after. Has to hold for all of them.
    Transition(fn(&View<'_, P>, &View<'_, P>) -> bool),
    /// By one state. Has to hold in at least one, to show that something happens.
    Witness(fn(&View<'_, P>) -> bool),
    /// Liveness: from every state on, once no more faults happen and every due action is taken, it
    /// has to become true for good.
    ///
    /// Due is every action that is no fault ([`Action::is_fault`]). Fairness is weak: an action
    /// that stays possible, and would change something, is not put off for ever.
    ///
    /// [`Action::is_fault`]: crate::Action::is_fault
    Eventually(fn(&View<'_, P>) -> bool),
    /// Reachability: from every state, a state in which it holds has to be reachable without
    /// further faults.
    Recoverable(fn(&View<'_, P>) -> bool),
}

impl<P: Protocol> Property<P> {
    /// No handler panics, in any state, on any input. Judged in every scenario.
    pub const NO_HANDLER_PANICS: Self =
        Self::invariant("no-handler-panics", "Every input is handled in every state.", |view| {
            !view.has_panicked()
        });

    /// A replica ignores every message that it has declared obsolete. Judged in every scenario:
    /// dropping such messages relies on it.
    pub const OBSOLETE_MESSAGES_ARE_IGNORED: Self = Self::invariant(
        "obsolete-messages-are-ignored",
        "A replica ignores every message that it has declared obsolete.",
        |view| view.broken() & ACTED_ON_OBSOLETE == 0,
    );

    /// The search was told to stop. No claim: Stateright reports it as a counterexample, so such a
    /// search never passes.
    pub const STOPPED: Self =
        Self::witness("stopped", "The search was told to stop.", |view| view.is_stopped());

    const fn new(name: &'static str, sentence: &'static str, judge: Judge<P>) -> Self {
        Self { name, sentence, judge, role: Role::Plain, about: Subject::Replicas, typed: None }
    }

    /// The same property, about `subject`.
    #[must_use]
    pub const fn with_subject(self, subject: Subject) -> Self {
        Self { about: subject, ..self }
    }

    pub(crate) const fn with_role(self, role: Role) -> Self {
        Self { role, ..self }
    }

    /// An invariant: holds in every state.
    #[must_use]
    pub const fn invariant(
        name: &'static str,
        sentence: &'static str,
        is_true: fn(&View<'_, P>) -> bool,
    ) -> Self {
        Self::new(name, sentence, Judge::Invariant(is_true))
    }

    /// A transition invariant: holds for every step, from the state before to the state after.
    #[must_use]
    pub const fn transition(
        name: &'static str,
        sentence: &'static str,
        is_true: fn(&View<'_, P>, &View<'_, P>) -> bool,
    ) -> Self {
        Self::new(name, sentence, Judge::Transition(is_true))
    }

    /// A witness: has to hold in at least one state.
    #[must_use]
    pub const fn witness(
        name: &'static str,
        sentence: &'static str,
        is_true: fn(&View<'_, P>) -> bool,
    ) -> Self {
        Self::new(name, sentence, Judge::Witness(is_true))
    }

    /// Liveness: has to become true for good, from every state on, once no more faults happen.
    #[must_use]
    pub const fn eventually(
        name: &'static str,
        sentence: &'static str,
        is_good: fn(&View<'_, P>) -> bool,
    ) -> Self {
        Self::new(name, sentence, Judge::Eventually(is_good)).with_subject(Subject::Progress)
    }

    /// Reachability: a state in which it holds has to stay reachable from every state, without
    /// further faults.
    #[must_use]
    pub const fn recoverable(
        name: &'static str,
        sentence: &'static str,
        is_good: fn(&View<'_, P>) -> bool,
    ) -> Self {
        Self::new(name, sentence, Judge::Recoverable(is_good)).with_subject(Subject::Progress)
    }

    /// A guarantee, as a property of any protocol.
    #[must_use]
    pub const fn guarantee(guarantee: Guarantee) -> Self {
        Self::new(guarantee.name(), guarantee.sentence(), Judge::Guarantee(guarantee))
            .with_subject(Subject::of_guarantee(guarantee))
    }

    /// Linearizability of data of the protocol's own.
    #[must_use]
    pub const fn linearizable<S: Specification>() -> Self {
        Self::invariant("linearizable", Guarantee::Linearizable.sentence(), |view| {
            is_linearizable_by::<S>(view.history())
        })
    }

    /// Sequential consistency of data of the protocol's own.
    #[must_use]
    pub const fn sequential<S: Specification>() -> Self {
        Self::invariant("sequential", Guarantee::Sequential.sentence(), |view| {
            is_sequential_by::<S>(view.history())
        })
    }

    /// Whether it has to hold in some state rather than in all.
    #[must_use]
    pub const fn is_witness(&self) -> bool {
        matches!(self.judge, Judge::Witness(_))
    }

    /// Whether it is a witness that has to occur.
    pub(crate) fn has_to_occur(&self) -> bool {
        self.is_witness() && self.role != Role::Forbidden
    }

    /// Whether it is about the future of a state. Of the state itself the judge only says whether
    /// it is a good one.
    #[must_use]
    pub const fn is_liveness(&self) -> bool {
        matches!(self.judge, Judge::Eventually(_) | Judge::Recoverable(_))
    }
}

impl<P: Protocol> Clone for Property<P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<P: Protocol> Copy for Property<P> {}

impl<P: Protocol> Clone for Judge<P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<P: Protocol> Copy for Judge<P> {}

impl<P: Protocol> Cluster<P> {
    /// Whether the property with number `index` is true of `state`; for liveness, whether this is a
    /// good state.
    ///
    /// # Panics
    /// If there is no such property.
    #[must_use]
    pub fn judge(&self, index: usize, state: &State<P>) -> bool {
        self.judge_view(index, &View::new(self, state))
    }

    /// The same, of a view.
    ///
    /// # Panics
    /// If there is no such property.
    #[must_use]
    pub fn judge_view(&self, index: usize, view: &View<'_, P>) -> bool {
        let property = &self.properties[index];
        match property.judge {
            Judge::Guarantee(guarantee) => guarantee.holds(view.history()),
            Judge::Invariant(is_true)
            | Judge::Witness(is_true)
            | Judge::Eventually(is_true)
            | Judge::Recoverable(is_true) => is_true(&view.of_property(index).for_judge(property)),
            Judge::Transition(_) => view.broken() & (1 << index) == 0,
        }
    }
}

/// Defines properties of one protocol. The sentence of each is its documentation.
///
/// ```text
/// properties! { for SingleLeader;
///     /// No two replicas lead the same epoch.
///     pub const ONE_LEADER_PER_EPOCH = invariant("one-leader-per-epoch", |view| …);
///
///     /// Every leader has every acknowledged update.
///     pub const LEADERS_ARE_COMPLETE =
///         invariant("leaders-are-complete", |view| …).with_subject(Subject::Loss);
/// }
/// ```
#[macro_export]
macro_rules! properties {
    (for $protocol:ty; $(
        $(#[doc = $line:literal])+
        pub const $constant:ident = $judge:ident($name:literal, $is_true:expr)
            $(.$with:ident($value:expr))*;
    )*) => { $(
        $(#[doc = $line])+
        pub const $constant: $crate::Property<$protocol> =
            $crate::Property::<$protocol>::$judge($name, concat!($($line),+).trim_ascii(), $is_true)
                $(.$with($value))*;
    )* };
}
