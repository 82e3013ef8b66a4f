//! Replays the steps of a run after some of them were removed.
//!
//! Removing a timeout or a request changes the terms, ids and log positions in all later messages.
//! So a delivery does not name its message by content. It names the link, the kind, the step that
//! sent the message, and how many newer such messages were in flight.

use std::rc::Rc;

use holdfast_cluster::{Address, Kind, NetworkKind, Shared, Step, Stimulus};

use crate::action::{envelope, next_state, possible};
use crate::model::{Action, Cluster, Envelope, State};

/// Identifies a step across replays. It is the number that the step had in the original run, or 0
/// for the start.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct StepId(usize);

/// A step, with what a replay needs to take it in a different state.
#[derive(Clone)]
pub(super) struct Move {
    pub(super) id: StepId,
    pub(super) action: Action,
    /// The index of a request in its client's script, so that earlier requests can be left out.
    pub(super) request: Option<usize>,
    pub(super) message: Option<Name>,
}

/// Names a message on a known link.
#[derive(Clone, Copy)]
pub(super) struct Name {
    kind: Kind,
    sender: StepId,
    /// The number of newer messages of this kind that are in flight on the link.
    newer: usize,
}

/// How a replay finds a delivery's message.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Find {
    /// By the step that sent it. So the consequences of a removed step are removed too.
    BySender,
    /// As the one with as many newer ones, or else the oldest. This repairs a run whose steps now
    /// send other messages.
    ByAge,
}

#[derive(Clone)]
struct Sent {
    envelope: Shared<Envelope>,
    kind: Kind,
    by: StepId,
}

/// A path through a cluster.
#[derive(Clone)]
pub(super) struct Replay {
    pub(super) moves: Vec<Move>,
    /// The states before and after each move, each with the number of messages that have been sent.
    states: Vec<(Rc<State>, usize)>,
    sent: Vec<Sent>,
}

impl Move {
    /// The moves that take exactly these `actions`.
    pub(super) fn all(actions: impl IntoIterator<Item = Action>) -> Vec<Self> {
        let exact = |(id, action)| Self { id: StepId(id), action, request: None, message: None };
        (1..).zip(actions).map(exact).collect()
    }

    /// Whether this is a delivery that does not depend on the step `before` it. The order of
    /// clients' steps is part of the history.
    pub(super) fn can_overtake(&self, before: &Self) -> bool {
        let are_apart = match (self.action.place(), before.action.place()) {
            (None, _) | (_, None) | (Some(Address::Client(_)), Some(Address::Client(_))) => false,
            (own, other) => own != other,
        };
        are_apart && self.message.is_some_and(|it| it.sender != before.id)
    }
}

/// Whether requests can be left out, because none depends on an answer or on another client.
pub(super) fn can_skip(cluster: &Cluster) -> bool {
    cluster.clients.iter().flat_map(|it| it.script).all(|it| matches!(it, Step::Ask(..)))
}

impl Replay {
    /// The path without steps.
    pub(super) fn start(cluster: &Cluster) -> Self {
        let (state, mut sent) = (cluster.initial_state(), Vec::new());
        sent.extend(state.network.iter().map(|it| Sent::of(it, StepId(0))));
        Self { moves: Vec::new(), states: vec![(Rc::new(state), sent.len())], sent }
    }

    /// The state after this many steps.
    pub(super) fn state(&self, steps: usize) -> &State {
        &self.states[steps].0
    }

    pub(super) fn end(&self) -> &State {
        self.state(self.moves.len())
    }

    /// The first `steps` steps.
    pub(super) fn prefix(&self, steps: usize) -> Self {
        Self {
            moves: self.moves[..steps].to_vec(),
            states: self.states[..=steps].to_vec(),
            sent: self.sent[..self.states[steps].1].to_vec(),
        }
    }

    /// Takes `wanted` if it is possible. With `skips`, a client leaves out the requests before this
    /// one.
    pub(super) fn take(&mut self, cluster: &Cluster, wanted: &Move, find: Find, skips: bool) {
        let Some(mut action) = self.resolved(wanted, find) else { return };
        let (mut request, mut skipped) = (None, None);
        if skips && let Action::Ask { client, at, .. } | Action::Retry { client, at } = action {
            let (index, state) = (client.0 as usize, self.end());
            let next = *request.insert(wanted.request.unwrap_or(state.clients[index].next));
            if state.clients[index].waiting.is_none() && next >= state.clients[index].next {
                // A retry becomes the first attempt if that is gone.
                action = Action::Ask { client, at, choice: 0 };
                skipped.insert(state.clone()).clients[index].next = next;
            }
        }
        loop {
            let state = skipped.as_ref().unwrap_or_else(|| self.end());
            let Some(step) = towards(cluster, state, &action) else { return };
            let Some(next) = next_state(cluster, state, &step) else { return };
            let is_wanted = step == action;
            let message = envelope(&step).and_then(|it| self.name(it));
            self.push(Move { id: wanted.id, action: step, request, message }, next);
            if is_wanted {
                return;
            }
        }
    }

    fn push(&mut self, taken: Move, next: State) {
        let before = Rc::clone(&self.states[self.moves.len()].0);
        let is_own = |it: &&Shared<Envelope>| Some(it.from) == taken.action.place();
        // A step keeps the order of the messages that were in flight before.
        let earlier: Vec<_> = before.network.iter().filter(is_own).collect();
        let mut rest = &earlier[..];
        for envelope in next.network.iter().filter(is_own) {
            match rest.iter().position(|it| *it == envelope) {
                Some(at) => rest = &rest[at + 1..],
                None => self.sent.push(Sent::of(envelope, taken.id)),
            }
        }
        self.moves.push(taken);
        self.states.push((Rc::new(next), self.sent.len()));
    }

    /// The messages of `kind` that are in flight on the link of `like`, the newest first.
    fn alike(&self, like: &Envelope, kind: Kind) -> Vec<&Sent> {
        let is_on_link = |it: &&Shared<Envelope>| (it.from, it.to) == (like.from, like.to);
        let mut in_flight = Vec::from_iter(self.end().network.iter().filter(is_on_link));
        // Of equal messages, the newest count as the ones that are left.
        let mut is_left = |sent: &Sent| {
            let at = in_flight.iter().position(|it| **it == sent.envelope);
            at.map(|at| in_flight.swap_remove(at)).is_some()
        };
        let on_link = self.sent.iter().rev().filter(|it| is_on_link(&&it.envelope));
        on_link.filter(|it| it.kind == kind && is_left(it)).collect()
    }

    /// `None` for the message of a simulated peer, which was never in flight.
    fn name(&self, envelope: &Shared<Envelope>) -> Option<Name> {
        let kind = self.sent.iter().rfind(|it| it.envelope == *envelope)?.kind;
        let (newer, sent) = self
            .alike(envelope, kind)
            .into_iter()
            .enumerate()
            .find(|(_, it)| it.envelope == *envelope)?;
        Some(Name { kind, sender: sent.by, newer })
    }

    /// The action that `wanted` means in the last state.
    fn resolved(&self, wanted: &Move, find: Find) -> Option<Action> {
        let Some((name, original)) = wanted.message.zip(envelope(&wanted.action)) else {
            return Some(wanted.action.clone());
        };
        let alike = self.alike(original, name.kind).into_iter();
        let sent = match find {
            Find::BySender => {
                let mut own = alike.filter(|it| it.by == name.sender);
                own.clone().find(|it| it.envelope == *original).or_else(|| own.next())?
            }
            Find::ByAge => alike.take(name.newer + 1).next_back()?,
        };
        let mut action = wanted.action.clone();
        if let Action::Deliver(it)
        | Action::Lose(it)
        | Action::CrashDuring { stimulus: Stimulus::Deliver(it), .. } = &mut action
        {
            *it = sent.envelope.clone();
        }
        Some(action)
    }
}

impl Sent {
    fn of(envelope: &Shared<Envelope>, by: StepId) -> Self {
        Self { envelope: envelope.clone(), kind: Kind::of(&Action::Deliver(envelope.clone())), by }
    }
}

/// `wanted` if it is possible, or else the delivery of the message that it waits behind on an
/// ordered link.
fn towards(cluster: &Cluster, state: &State, wanted: &Action) -> Option<Action> {
    let possible = possible(cluster, state);
    if possible.contains(wanted) {
        return Some(wanted.clone());
    }
    let waiting = wanted.arriving().filter(|_| cluster.environment.network == NetworkKind::Fifo)?;
    let mut link = state.network.iter().filter(|it| (it.from, it.to) == (waiting.from, waiting.to));
    let first = Action::Deliver(link.next()?.clone());
    (link.any(|it| it == waiting) && possible.contains(&first)).then_some(first)
}
