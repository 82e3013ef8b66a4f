//! Continues the trace of a lemma to its *harm*: the step at which data is lost, or a client gets a
//! wrong answer. A lemma looks inside the replicas, so it fails before anything has gone wrong for
//! a user.

use std::time::Duration;

use crate::catalog::AnyScenario;
use crate::explore::{Engine, SearchOptions, Sought, Supervisor, Trace};
use crate::outcome::marked;
use crate::resources::Limits;
use crate::verdict::{Judged, Kind, Statement};

/// The bound of the search. It counts states, so that the result is the same under any load.
const MOST_STATES: usize = 20_000;

/// A trace that begins with the steps of another, and ends with a harm.
pub(crate) struct Harm {
    /// The property that its last step violates.
    pub(crate) statement: Statement,
    pub(crate) trace: Trace,
}

impl Harm {
    /// The nearest harm after the violation of a lemma in `case`, if the bounded search finds one.
    pub(crate) fn after(case: &AnyScenario, lemma: &Judged) -> Option<Self> {
        let is_unfinished = |it: &&Trace| it.story.fault_free_period().is_none();
        let Trace { path, .. } = lemma.trace.as_ref().filter(is_unfinished)?;
        let case = with_losses(case);
        let is_harm = |statement: &Statement| is_harm(&case, statement);
        (lemma.statement.kind == Kind::Invariant && !is_harm(&lemma.statement)).then_some(())?;
        let film = case.cluster.film(path)?;
        // An earlier harm is part of the trace already, unless only a later read shows it.
        let is_shown = |harm: usize| {
            let mut earlier = film.frames.iter().rev().skip(1).flat_map(|it| &it.violations);
            earlier.any(|(at, _)| *at == harm) && film.finished(harm).is_none()
        };
        let is_sought = |at: &usize| is_harm(&case.claims[*at].0) && !is_shown(*at);
        let harms = Vec::from_iter((0..case.statements().len()).filter(is_sought));
        harms.first()?;

        let supervisor = Supervisor::new(Limits::default().of_a_question().memory);
        let handle = supervisor.watch(Duration::MAX);
        handle.limit_states(MOST_STATES);
        let options = SearchOptions::by(Engine::After(path));
        let mut found = case.cluster.explore(&Sought::Any(harms.clone()), options, &handle).traces;
        let each = harms.into_iter().filter_map(|at| Some((at, found.get_mut(at)?.take()?)));
        let (at, trace) = each.min_by_key(|(_, it)| (it.steps(), it.length()))?;
        Some(Self { statement: case.claims[at].0, trace })
    }

    /// What happens in the last step, after the sign that marks it.
    pub(crate) fn told(&self) -> String {
        marked(&self.statement, Some(&self.trace))
    }
}

/// `case` with the properties that show lost data, where its protocol has them.
pub(crate) fn with_losses(case: &AnyScenario) -> AnyScenario {
    let add = |case: AnyScenario, name| case.with_invariant(name, false).unwrap_or(case);
    case.data_losses().fold(case.clone(), add)
}

/// Whether a violation of `statement` is lost data or a wrong answer.
pub(crate) fn is_harm(case: &AnyScenario, statement: &Statement) -> bool {
    statement.kind == Kind::Guarantee || case.data_losses().any(|it| it == statement.name)
}
