//! Describes each state along a path as plain data (a `Frame`), so that tools can display it
//! without knowing the protocol.

use crate::traces::fault_free::{FaultFreeStep, fault_free_steps};
use crate::traces::rows::{Row, columns, heard, rows};
use crate::traces::titles::with_titles;
use crate::traces::trace::{headline, label, moment, refusal, sent_after};
use crate::{Action, Arrow, Cluster, Narrate, State, Story, narrate, violation};

/// A path with its states.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Film {
    /// Its steps in words.
    pub story: Story,
    /// The state before the first step, and after each.
    pub frames: Vec<Frame>,
    /// The number of first steps that are stages of a preparation. A path begins after them.
    pub prepared: usize,
    /// The fault-free periods in which properties fail after the last state, by the property's
    /// index.
    fault_free_periods: Vec<(usize, Vec<FaultFreeStep>)>,
}

/// One state.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Frame {
    /// The replicas, by id.
    pub replicas: Vec<Row>,
    /// What each client has asked and heard.
    pub clients: Vec<Vec<String>>,
    /// The messages in flight.
    pub in_flight: Vec<Arrow>,
    /// For each property of the cluster, whether it is true here. Empty during a preparation, and
    /// after a panic.
    pub truths: Vec<bool>,
    /// The safety properties that are violated here, by index, with what has happened.
    pub violations: Vec<(usize, String)>,
    /// Whether the step to this state was a fault.
    pub is_fault: bool,
}

/// A step that is possible in a state.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Choice {
    /// The event, as a sentence without its full stop.
    pub headline: String,
    /// What it changes and sends, or why it is refused.
    pub details: Vec<String>,
    /// Whether the state is another one afterwards.
    pub has_effect: bool,
    /// Whether it is a fault.
    pub is_fault: bool,
}

type Steps<P> = [(State<P>, Option<Action<P>>)];

impl Film {
    /// The film of a path: states and the actions that follow them, the last without one.
    #[must_use]
    pub fn of<P: Narrate>(cluster: &Cluster<P>, path: &Steps<P>) -> Self {
        let mut frames = Vec::new();
        cluster.prepared(|_, before, _| frames.push(Frame::unjudged(cluster, before)));
        let prepared = frames.len();
        let frame = |end| Frame::after(cluster, &path[..end], prepared);
        frames.extend((1..=path.len()).map(frame));
        let story = narrate(cluster, path);
        let violated = frames.last().into_iter().flat_map(|it| &it.violations);
        let fault_free_periods =
            violated.zip(path.last().into_iter().cycle()).map(|((at, _), (end, _))| {
                (*at, fault_free_steps(cluster, &cluster.properties[*at], end, story.moments.len()))
            });
        let fault_free_periods =
            fault_free_periods.filter(|(_, steps)| !steps.is_empty()).collect();
        Self { story, frames, prepared, fault_free_periods }
    }

    /// The same film, followed by the fault-free period in which the property with this index
    /// fails. `None` if the property does not fail in a fault-free period.
    #[must_use]
    pub fn finished(&self, property: usize) -> Option<Self> {
        let (_, steps) = self.fault_free_periods.iter().find(|(at, _)| *at == property)?;
        let mut film = Self { fault_free_periods: Vec::new(), ..self.clone() };
        // The violation moves to the step that shows it.
        let end = film.frames.last_mut()?;
        let violations = end.violations.extract_if(.., |(at, _)| *at == property).collect();
        end.truths[property] = true;
        film.story.append(steps);
        for (at, FaultFreeStep { replicas, clients, .. }) in steps.iter().enumerate() {
            let later = steps[at + 1..].iter().filter_map(|it| it.moment.arrow.clone());
            let in_flight = later.filter(|it| it.sent_after <= film.frames.len()).collect();
            let (replicas, clients) = (replicas.clone(), clients.clone());
            let (truths, violations, is_fault) = Default::default();
            film.frames.push(Frame { replicas, clients, in_flight, truths, violations, is_fault });
        }
        film.frames.last_mut()?.violations = violations;
        Some(film)
    }
}

impl Frame {
    /// The last state of `path`, which has at least one, and begins after so many `prepared`
    /// stages.
    #[must_use]
    pub fn after<P: Narrate>(cluster: &Cluster<P>, path: &Steps<P>, prepared: usize) -> Self {
        let (state, _) = &path[path.len() - 1];
        let in_flight = state.network.iter().filter(|it| !it.is_notice()).map(|envelope| Arrow {
            from: envelope.from,
            to: envelope.to,
            label: with_titles(cluster, &label::<P>(envelope)),
            sent_after: prepared + sent_after(path, envelope),
        });
        let judged = if state.panicked.is_some() { &[][..] } else { &cluster.properties };
        let truths: Vec<_> = (0..judged.len()).map(|index| cluster.judge(index, state)).collect();
        let broken = judged.iter().enumerate().filter(|(at, it)| !truths[*at] && !it.is_liveness());
        let violations =
            broken.filter_map(|(at, it)| Some((at, violation(cluster, it, path)?.what)));
        let last_step = path.len().checked_sub(2).map(|at| &path[at]);
        let is_fault = last_step.is_some_and(|(before, action)| {
            action.as_ref().is_some_and(|action| !cluster.is_due(before, action))
        });
        let (in_flight, violations) = (in_flight.collect(), violations.collect());
        Self { in_flight, truths, violations, is_fault, ..Self::unjudged(cluster, state) }
    }

    fn unjudged<P: Narrate>(cluster: &Cluster<P>, state: &State<P>) -> Self {
        let (in_flight, truths, violations) = Default::default();
        let (replicas, clients) =
            (rows(cluster, state), heard(&state.history, state.clients.len()));
        Self { replicas, clients, in_flight, truths, violations, is_fault: false }
    }

    /// The names of the fields that any replica has a value for, in order.
    #[must_use]
    pub fn columns(&self) -> Vec<&str> {
        columns(&self.replicas)
    }

    /// A line for each replica and each client.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let replicas =
            self.replicas.iter().map(|row| format!("{}: {}", row.name(), row.description));
        let clients = self.clients.iter().enumerate().filter(|(_, heard)| !heard.is_empty());
        replicas
            .chain(clients.map(|(id, heard)| format!("Client {id}: {}", heard.join("; "))))
            .collect()
    }
}

impl Choice {
    /// The step `action` from `before`, which leads to `after` or changes nothing.
    #[must_use]
    pub fn of<P: Narrate>(
        cluster: &Cluster<P>,
        before: &State<P>,
        action: &Action<P>,
        after: Option<&State<P>>,
    ) -> Self {
        let told = |after| moment(cluster, before, action, after);
        let (headline, details) = match after.map(told) {
            Some(told) => (told.headline.clone(), told.details().map(str::to_owned).collect()),
            None => (
                with_titles(cluster, &headline(cluster, action)),
                Vec::from_iter(refusal(cluster, before, action, before)),
            ),
        };
        let is_fault = !cluster.is_due(before, action);
        Self { headline, details, has_effect: after.is_some(), is_fault }
    }
}
