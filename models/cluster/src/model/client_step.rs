//! The steps that clients take: sending a request, notifying another client, and receiving a reply.

use crate::faults::budget::spend;
use crate::{
    Address, Body, ClientState, Cluster, Directive, Envelope, Heard, NetworkKind, Session, Shared,
    Stage, State, Step, Waiting, preparation,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{
    ClientId, Key, Operation, Outcome, Refusal, ReplicaId, Reply, Timed, Token,
};
use holdfast_reference::consistency::{History, OperationId};

impl<P: Protocol> Cluster<P> {
    pub(crate) fn ask(
        &self,
        state: &mut State<P>,
        client: ClientId,
        at: ReplicaId,
        choice: u8,
    ) -> bool {
        let index = client.0 as usize;
        let Some(operation) = self.next_request(state, client, choice) else { return false };
        let sent_again =
            operation.is_update() && preparation(self.clients).contains(&Stage::RepeatUpdates);
        let mut history = History::clone(&state.history);
        let id = history.invoke_at(index, operation, self.ticks_passed(state).into());
        state.history = Shared::new(history);
        state.clients[index].waiting = Some(Waiting { request: id.request(), sent_again });
        if sent_again {
            self.send_request(state, client, at);
        }
        self.send_request(state, client, at)
    }

    /// The ticks that have passed since the preparation, if their budget is limited.
    pub(crate) const fn ticks_passed(&self, state: &State<P>) -> u8 {
        self.environment.faults.ticks.saturating_sub(state.budget.ticks)
    }

    pub(crate) fn send_request(
        &self,
        state: &mut State<P>,
        client: ClientId,
        at: ReplicaId,
    ) -> bool {
        let of = &state.clients[client.0 as usize];
        let Some(waiting) = of.waiting else { return false };
        let asked = state.history.get(OperationId::of(client, waiting.request));
        let operation = asked.expect("a client waits for what it invoked").operation.clone();
        let request = self.clients[client.0 as usize].request(of, waiting.request, operation);
        let envelope = Envelope {
            from: Address::Client(client),
            to: Address::Replica(at),
            body: Body::Request(request),
        };
        self.send(state, [Shared::new(envelope)]);
        true
    }

    pub(crate) fn retry(&self, state: &mut State<P>, client: ClientId, at: ReplicaId) -> bool {
        spend(&mut state.budget.retries);
        let network = state.network.clone();
        if let Some(waiting) = &mut state.clients[client.0 as usize].waiting {
            waiting.sent_again = true;
        }
        // A datagram in flight may arrive again without being sent again.
        self.send_request(state, client, at) && state.network != network
    }

    pub(crate) fn give_up(&self, state: &mut State<P>, client: ClientId) -> bool {
        spend(&mut state.budget.give_ups);
        let of = &mut state.clients[client.0 as usize];
        let Some(waiting) = of.waiting.take() else { return false };
        state.network.forget_replies(client, waiting.request);
        self.go_on(state, client);
        true
    }

    pub(crate) fn tell(&self, state: &mut State<P>, client: ClientId) -> bool {
        let index = client.0 as usize;
        let Some(Step::Tell(told)) = self.next_step(state, index) else {
            return false;
        };
        let listener = usize::from(*told);
        state.history.update(|history| history.notify(index, listener));
        let token = state.clients[index].token;
        let at = &mut state.clients[listener];
        at.heard_from |= 1 << client.0;
        if self.clients[listener].session == Session::WithToken {
            at.token = at.token.max(token);
        }
        self.skip_finished_steps(state, listener);
        self.go_on(state, client);
        true
    }

    pub(crate) fn go_on(&self, state: &mut State<P>, client: ClientId) {
        let index = client.0 as usize;
        // It ends when nothing follows from the answers.
        if !matches!(self.next_step(state, index), Some(Step::Next(..))) {
            state.clients[index].next += 1;
        }
        self.skip_finished_steps(state, index);
    }

    /// The step of its script that a client takes next, or waits in.
    pub(crate) fn next_step(&self, state: &State<P>, client: usize) -> Option<&'static Step> {
        self.clients.get(client)?.script.get(state.clients.get(client)?.next)
    }

    /// The request that a client sends next with this `choice`, if it is about to send one.
    pub(crate) fn next_request(
        &self,
        state: &State<P>,
        client: ClientId,
        choice: u8,
    ) -> Option<Operation> {
        let index = client.0 as usize;
        match self.next_step(state, index)? {
            step @ (Step::Ask(..) | Step::OneOf(..)) => {
                let ask = step.asks().get(usize::from(choice))?;
                let operation = ask.after(state.clients[index].token, &|key| {
                    last_seen(&state.history, index, key)
                });
                let Some(Directive::Insist(_, attempts)) = step.directive() else {
                    return Some(operation);
                };
                let records = state.history.sessions()[index].iter().rev();
                let failed =
                    records.take_while(|it| it.operation == operation && !it.is_acknowledged());
                (failed.count() < attempts.into()).then_some(operation)
            }
            Step::Next(next, _) => (next.request)(Heard::of(&state.history.sessions()[index])),
            Step::Tell(_) | Step::HearFrom(_) => None,
        }
    }

    /// Leaves the steps in which a client has nothing left to do: it has heard what it waited for,
    /// or no request follows from its answers.
    pub(crate) fn skip_finished_steps(&self, state: &mut State<P>, client: usize) {
        if state.clients[client].waiting.is_some() {
            return;
        }
        while let Some(step) = self.next_step(state, client) {
            let is_finished = match step {
                Step::HearFrom(teller) => state.clients[client].has_heard_from(*teller),
                Step::Next(..) => self.next_request(state, ClientId(client as u64), 0).is_none(),
                Step::Ask(..) | Step::OneOf(..) | Step::Tell(_) => false,
            };
            if !is_finished {
                return;
            }
            state.clients[client].next += 1;
        }
    }

    /// The replica that a client asks next, if it follows the refusal that it gets `from` another.
    fn redirect(&self, from: ReplicaId, outcome: &Outcome) -> Option<ReplicaId> {
        let Outcome::Refused(Refusal::NotLeader { leader }) = *outcome else { return None };
        let is_another = |it: &ReplicaId| *it != from && it.0 < self.protocol.replicas();
        leader.filter(|it| self.environment.follows_redirects && is_another(it))
    }

    pub(crate) fn hear(
        &self,
        state: &mut State<P>,
        client: ClientId,
        from: ReplicaId,
        reply: &Reply,
    ) {
        let index = client.0 as usize;
        let Some(waiting) = state.clients[index].waiting else { return };
        if waiting.request == reply.request
            && let Some(leader) = self.redirect(from, &reply.outcome)
        {
            state.network.forget_replies(client, reply.request);
            self.send_request(state, client, leader);
            return;
        }
        let says_no = matches!(reply.outcome, Outcome::Refused(refusal) if !refusal.is_final());
        if waiting.request != reply.request || (waiting.sent_again && says_no) {
            return;
        }
        let id = OperationId::of(client, reply.request);
        let Some(asked) = state.history.get(id).map(|record| record.operation.clone()) else {
            return;
        };
        let may_arrive_again = self.environment.network == NetworkKind::Datagram;
        // A client that is refused goes on. Whether its update takes effect is open while the
        // network may still repeat the request.
        if !(says_no && asked.is_update() && may_arrive_again) {
            let outcome = without_hints(&reply.outcome);
            let time = self.ticks_passed(state).into();
            state
                .history
                .update(|history| history.complete_at(id, outcome, time, from, reply.token));
        }
        state.network.forget_replies(client, reply.request);
        let of = &mut state.clients[index];
        of.waiting = None;
        match self.clients[index].session {
            Session::Plain | Session::ReadQuorum(_) => {}
            Session::WithToken => of.token = of.token.max(reply.token),
            Session::WithContext => {
                if let (Some(key), Some(context)) = (asked.key(), &reply.context) {
                    of.contexts.entry(key.clone()).or_default().merge(context);
                }
            }
        }
        let directive = self.next_step(state, index).and_then(Step::directive);
        if !(says_no && matches!(directive, Some(Directive::Insist(..)))) {
            self.go_on(state, client);
        }
    }
}

/// The token of the last successful request of a `session` that names `key`, if the history records
/// tokens.
fn last_seen(history: &History, session: usize, key: &Key) -> Option<Token> {
    let names = |it: &Operation| {
        it.keys().any(|it| it == key) || Timed::of(it).is_some_and(|it| it.key == *key)
    };
    let index = history.sessions()[session]
        .iter()
        .rposition(|it| it.is_acknowledged() && names(&it.operation))?;
    Some(history.details(OperationId { session, index })?.answer?.token)
}

/// Whether a client still waits for the message. A reply to a request that its client has finished
/// would always be ignored. Without client states, every reply counts as awaited.
pub(crate) fn is_awaited<M>(clients: &[ClientState], to: Address, body: &Body<M>) -> bool {
    match (to, body) {
        (Address::Client(client), Body::Reply(reply)) => {
            clients.get(client.0 as usize).is_none_or(|client| {
                client.waiting.is_some_and(|waiting| waiting.request == reply.request)
            })
        }
        (_, Body::Request(_) | Body::Reply(_) | Body::Message(_)) => true,
    }
}

/// The outcome without the hint where else to ask.
pub(crate) fn without_hints(outcome: &Outcome) -> Outcome {
    match outcome {
        Outcome::Refused(Refusal::NotLeader { .. }) => {
            Outcome::Refused(Refusal::NotLeader { leader: None })
        }
        _ => outcome.clone(),
    }
}
