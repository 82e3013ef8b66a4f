//! Stateright's rules for the steps of an actor model, computed once for each node.

use std::borrow::Cow;
use std::sync::Arc;

use holdfast_search::Cache;
use stateright::actor::{Command, Envelope, Id, LossyNetwork, Out, is_no_op, is_no_op_with_timer};

use crate::parts::{Exchange, Local, Node, PartId, Parts, Reaction, Step};
use crate::{SharedActor, SharedHistory};

/// The number of entries in each of a thread's caches.
const CACHED: usize = 1 << 17;

/// Stands for the local state after a message that is ignored.
const IGNORED: PartId = PartId::MAX;

/// One thread's computation of successors.
pub(crate) struct Stepper<'a, A: SharedActor, C, H: SharedHistory> {
    parts: &'a Parts<'a, A, C, H>,
    /// A node after an envelope was sent to it.
    arrived: Cache<PartId>,
    /// A history after an exchange.
    recorded: Cache<PartId>,
    /// Whether the last state has made a handler run.
    pub(crate) is_novel: bool,
}

impl<'a, A: SharedActor, C, H: SharedHistory> Stepper<'a, A, C, H> {
    pub(crate) fn new(parts: &'a Parts<'a, A, C, H>) -> Self {
        let (arrived, recorded) = (Cache::new(CACHED), Cache::new(CACHED));
        Self { parts, arrived, recorded, is_novel: false }
    }

    /// Appends the row after each step from `row`.
    pub(crate) fn successors(&mut self, row: &[PartId], successors: &mut Vec<PartId>) {
        let parts = self.parts;
        let nodes = || parts.nodes.iter().zip(row).map(|(nodes, id)| nodes.get(*id));
        let most = parts.model.max_crashes;
        let may_crash = most > 0 && nodes().filter(|it| it.is_crashed).count() < most;
        self.is_novel = false;
        for (me, node) in nodes().enumerate() {
            for step in node.steps.get_or_init(|| self.steps_of(me, node)) {
                let exchange = parts.exchanges.get(step.exchange);
                if exchange.is_crash && !may_crash {
                    continue;
                }
                let start = successors.len();
                successors.extend_from_slice(row);
                let next = &mut successors[start..];
                next[me] = step.node;
                for &(to, envelope) in &exchange.sent {
                    let arrive = || parts.arrive(to, next[to], envelope);
                    next[to] = self.arrived.get_or([to as u32, next[to], envelope], arrive);
                }
                let history = &mut next[parts.history_column()];
                let record = || parts.record(*history, exchange);
                *history = self.recorded.get_or([*history, step.exchange, 0], record);
                if let Some(envelope) = exchange.received.filter(|_| parts.is_duplicating()) {
                    next[parts.last_column()] = envelope + 1;
                }
            }
        }
    }

    fn steps_of(&mut self, me: usize, node: &Node) -> Box<[Step]> {
        let (parts, mut steps) = (self.parts, Vec::new());
        let (inbox, is_actor) = (&node.inbox[..], me < parts.actors());
        let link = |at: usize| {
            let Envelope { src, dst, .. } = parts.envelope(inbox[at]);
            (src, dst)
        };
        let waits = |at: usize| {
            inbox[at - 1] == inbox[at] || parts.is_ordered() && link(at - 1) == link(at)
        };
        for at in (0..inbox.len()).filter(|at| *at == 0 || !waits(*at)) {
            let rest = || [&inbox[..at], &inbox[at + 1..]].concat();
            if parts.model.lossy_network == LossyNetwork::Yes {
                let exchange = parts.exchanges.intern(Exchange::default());
                steps.push(Step { node: parts.node(me, node.local, rest()), exchange });
            }
            if !is_actor || node.is_crashed {
                continue;
            }
            let [local, exchange] =
                parts.handled.get_or([me as u32, node.local, inbox[at]], || {
                    self.is_novel = true;
                    parts.deliver(me, node.local, inbox[at])
                });
            if local != IGNORED {
                let inbox = if parts.is_duplicating() { inbox.to_vec() } else { rest() };
                steps.push(Step { node: parts.node(me, local, inbox), exchange });
            }
        }
        if is_actor {
            let local = parts.locals[me].get(node.local);
            let own = local.spontaneous.get_or_init(|| {
                self.is_novel = true;
                parts.spontaneous(me, local)
            });
            let step = |&[local, exchange]: &Reaction| Step {
                node: parts.node(me, local, inbox.to_vec()),
                exchange,
            };
            steps.extend(own.iter().map(step));
        }
        steps.into()
    }
}

impl<A: SharedActor, C, H: SharedHistory> Parts<'_, A, C, H> {
    /// An ordered network delivers a message even if it is ignored.
    fn deliver(&self, me: usize, local: PartId, envelope: PartId) -> Reaction {
        let (local, Envelope { src, dst, msg }) =
            (self.locals[me].get(local), self.envelope(envelope));
        let (mut state, mut out) = (Cow::Borrowed(&*local.state), Out::new());
        self.model.actors[me].on_msg(*dst, &mut state, *src, msg.clone(), &mut out);
        if is_no_op(&state, &out) && !self.is_ordered() {
            return [IGNORED; 2];
        }
        self.carry_out(me, with_state(local, state), out, Some(envelope))
    }

    /// The timeouts, random choices, crash and recovery of an actor.
    fn spontaneous(&self, me: usize, local: &Local<A>) -> Box<[Reaction]> {
        let (actor, id, mut steps) = (&self.model.actors[me], Id::from(me), Vec::new());
        let begin = || (Cow::Borrowed(&*local.state), Out::new());
        let mut timers = Vec::from_iter(local.timers.iter());
        timers.sort();
        for timer in timers {
            let (mut state, mut out) = begin();
            actor.on_timeout(id, &mut state, timer, &mut out);
            if !is_no_op_with_timer(&state, &out, timer) {
                let mut next = with_state(local, state);
                next.timers.cancel(timer);
                steps.push(self.carry_out(me, next, out, None));
            }
        }
        let choices = local.choices.map.iter();
        let mut choices =
            Vec::from_iter(choices.flat_map(|(key, all)| all.iter().map(move |it| (key, it))));
        choices.sort();
        for (key, choice) in choices {
            let (mut state, mut out) = begin();
            actor.on_random(id, &mut state, choice, &mut out);
            let mut next = with_state(local, state);
            next.choices.remove(key);
            steps.push(self.carry_out(me, next, out, None));
        }
        if local.is_crashed {
            let mut out = Out::new();
            let state = Arc::new(actor.on_start(id, &local.storage, &mut out));
            steps.push(self.carry_out(
                me,
                Local { state, is_crashed: false, ..local.copy() },
                out,
                None,
            ));
        } else if self.model.max_crashes > 0 {
            let (timers, choices) = Default::default();
            let local =
                self.locals[me].intern(Local { timers, choices, is_crashed: true, ..local.copy() });
            let exchange =
                self.exchanges.intern(Exchange { is_crash: true, ..Exchange::default() });
            steps.push([local, exchange]);
        }
        steps.into()
    }

    /// Applies the commands of a handler.
    fn carry_out(
        &self,
        me: usize,
        mut local: Local<A>,
        out: Out<A>,
        received: Option<PartId>,
    ) -> Reaction {
        let mut sent = Vec::new();
        for command in out {
            match command {
                Command::Send(dst, msg) => {
                    sent.push(self.addressed(Envelope { src: me.into(), dst, msg }))
                }
                Command::SetTimer(timer, _) => _ = local.timers.set(timer),
                Command::CancelTimer(timer) => _ = local.timers.cancel(&timer),
                Command::ChooseRandom(key, all) if all.is_empty() => _ = local.choices.remove(&key),
                Command::ChooseRandom(key, all) => local.choices.insert(key, all),
                Command::Save(storage) => local.storage = Some(storage),
            }
        }
        let exchange = self.exchanges.intern(Exchange { received, sent, is_crash: false });
        [self.locals[me].intern(local), exchange]
    }

    /// The history after `exchange`.
    fn record(&self, history: PartId, exchange: &Exchange) -> PartId {
        let (model, mut changed) = (self.model, None);
        let received = exchange.received.iter().map(|it| (model.record_msg_in, *it));
        let sent = exchange.sent.iter().map(|(_, it)| (model.record_msg_out, *it));
        for (record, envelope) in received.chain(sent) {
            let Envelope { src, dst, msg } = self.envelope(envelope);
            let before = changed.as_ref().unwrap_or(&self.histories.get(history).value);
            changed =
                record(&model.cfg, before, Envelope { src: *src, dst: *dst, msg }).or(changed);
        }
        changed.map_or(history, |it| self.history(it))
    }
}

fn with_state<A: SharedActor>(local: &Local<A>, state: Cow<'_, A::State>) -> Local<A> {
    match state {
        Cow::Borrowed(_) => local.copy(),
        Cow::Owned(state) => Local { state: Arc::new(state), ..local.copy() },
    }
}
