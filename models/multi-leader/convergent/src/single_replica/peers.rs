//! The inputs of the single-replica check: the messages and requests that other replicas and
//! clients may send to the replica under test.

use holdfast_cluster::recovery::{answers, questions};
use holdfast_cluster::{Ask, Peers, Scripts};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::recovery::Generations;
use holdfast_contract::vocabulary::{
    Author, ClientId, Context, ReplicaId, ReplicaSet, Request, RequestId, RequestOptions, Timestamp,
};

use crate::{
    Convergent, Delivery, Event, Limit, Message, Propagation, Replica, Told, Topology, Want,
};

/// An update of a past: its maker, the earlier updates of others that it has seen by their numbers,
/// and its cause.
pub(super) type Made = (u8, &'static [usize], Cause);

/// Why a replica has made an update.
#[derive(Clone, Copy, Debug)]
pub(super) enum Cause {
    Asked(Ask),
    /// The client says that it has seen nothing.
    Blindly(Ask),
    /// The replica that is explored lacked an escrow right.
    Wanted,
}

/// The peers of one replica. All use one key.
#[derive(Clone, Debug)]
pub(super) struct Cast {
    pub(super) policy: Convergent,
    pub(super) me: ReplicaId,
    /// The past: each update, with the state of its maker after it. One of this replica is its
    /// first, or is forgotten.
    pub(super) past: Vec<(Event, Told)>,
    pub(super) clients: Scripts,
    /// Whether another replica recovers, and whether its receivers say what they have.
    pub(super) helps: bool,
    pub(super) gossips: bool,
    /// Whether the update of this replica in the past is forgotten.
    pub(super) forgets: bool,
}

type Sent = Vec<(ReplicaId, Message)>;

pub(super) const KEY: &str = "x";

impl Cast {
    /// The peers of `me` after `history`. Real replicas make its updates, since their form depends
    /// on every setting.
    pub(super) fn new((policy, me): (Convergent, ReplicaId), history: &[Made]) -> Self {
        let maker =
            Convergent { propagation: Propagation::Events, topology: Topology::AllToAll, ..policy };
        let (now, mut past) = (Timestamp::default(), Vec::<(Event, Told)>::new());
        let mut replicas: Vec<_> =
            maker.ids().map(|id| maker.start(id, None, now, &mut Effects::none())).collect();
        for (number, (id, seen, cause)) in (1..).zip(history) {
            let (id, replica) = (ReplicaId(*id), &mut replicas[usize::from(*id)]);
            let heard = seen.iter().map(|at| &past[*at].0).map(|it| Input::Message {
                from: it.dot.replica,
                message: Message::Events(vec![it.clone()]),
            });
            let (client, request) = (ClientId((4 + id.0).into()), RequestId(number));
            let asking = |ask: &Ask, context| {
                let terms = RequestOptions { context, ..RequestOptions::default() };
                Input::Request {
                    from: client,
                    request: Request { terms, ..Request::new(request, ask.operation()) },
                }
            };
            let want =
                Want { key: KEY.into(), lacking: 1, given: 0, author: Author { client, request } };
            let cause = match cause {
                Cause::Asked(ask) => asking(ask, None),
                Cause::Blindly(ask) => asking(ask, Some(Context::default())),
                Cause::Wanted => Input::Message { from: me, message: Message::Want(want) },
            };
            // Its state also has a request that has changed nothing.
            let idle =
                Request::new(RequestId(1), Ask::CompareAndSet(KEY, Some("0"), "0").operation());
            let inputs = heard.chain([cause, Input::Request { from: ClientId(9), request: idle }]);
            inputs.for_each(|input| maker.step(id, replica, now, input, &mut Effects::none()));
            let own = replica
                .durable
                .events
                .iter()
                .map(|(_, it)| it)
                .filter(|it| it.dot.replica == id)
                .last();
            past.push((
                own.expect("each request in the assumed cluster history makes an update").clone(),
                replica.durable.told(),
            ));
        }
        Self {
            policy,
            me,
            past,
            clients: Scripts::default(),
            helps: false,
            gossips: false,
            forgets: false,
        }
    }

    /// The past in words.
    pub(super) fn past(history: &[Made]) -> String {
        let told = |(maker, seen, cause): &Made| {
            let seen: Vec<_> = seen.iter().map(|at| (at + 1).to_string()).collect();
            let after = if seen.is_empty() {
                String::new()
            } else {
                format!(" after update {}", seen.join(" and "))
            };
            match cause {
                Cause::Asked(ask) => format!("{} at replica {maker}{after}", ask.operation()),
                Cause::Blindly(ask) => {
                    format!("{} blindly at replica {maker}{after}", ask.operation())
                }
                Cause::Wanted => format!("an escrow right from replica {maker}{after}"),
            }
        };
        format!(
            "The updates so far are: [{}].",
            history.iter().map(told).collect::<Vec<_>>().join("; ")
        )
    }

    /// The other replicas that may speak, if those in `done` have. Beyond three replicas they are
    /// alike, and take turns.
    fn next_after(&self, done: ReplicaSet) -> impl Iterator<Item = ReplicaId> {
        self.policy.ids().filter(|id| *id != self.me).take((done.len() + 1).max(2))
    }

    fn updates(&self, replica: &Replica, sent: &mut Sent) {
        let (policy, made) = (&self.policy, replica.durable.delivered.counter(self.me));
        let Some(from) = policy.ids().find(|id| policy.neighbours(*id).contains(self.me)) else {
            return;
        };
        let is_made = |it: &&Event| it.dot.replica != self.me && it.past.counter(self.me) <= made;
        let events: Vec<_> = self.past.iter().map(|(it, _)| it).filter(is_made).cloned().collect();
        // Its own update is in a state only as it was forgotten.
        let states =
            self.past.iter().map(|(_, it)| it).filter(|it| it.delivered.counter(self.me) == 0);
        match policy.propagation {
            Propagation::Events => {
                let parts = (1..=usize::from(policy.batch).min(2))
                    .flat_map(|length| events.windows(length));
                sent.extend(parts.map(|part| (from, Message::Events(part.to_vec()))));
            }
            Propagation::States => {
                sent.extend(states.clone().map(|it| (from, Message::State(it.clone()))))
            }
        }
        if self.helps && policy.can_recover() {
            let relays = states.clone().cloned().map(Message::Relay);
            let inspections = [Message::Inspect, Message::Inspected(replica.durable.told())];
            let recoveries = questions(states).map(Message::Recovery);
            sent.extend(recoveries.chain(relays).chain(inspections).map(|it| (from, it)));
        }
    }

    /// Its receivers have nothing, or the whole past and its own updates. One may lack escrow
    /// rights.
    fn receivers(&self, replica: &Replica, sent: &mut Sent) {
        let (policy, durable) = (&self.policy, &replica.durable);
        let mut all: Context =
            self.past.iter().map(|(it, _)| it.dot).filter(|it| it.replica != self.me).collect();
        all.merge(&durable.delivered);
        let done = replica.known.iter().filter(|(_, has)| **has == all).map(|(id, _)| *id);
        let receivers =
            self.next_after(done.collect()).filter(|it| policy.neighbours(self.me).contains(*it));
        for (at, from) in receivers
            .enumerate()
            .filter(|_| self.gossips && policy.propagation == Propagation::Events)
        {
            // Where updates are applied as they arrive, it may have only the last.
            let last =
                self.past.last().filter(|_| policy.delivery == Delivery::Any).map(|(it, _)| it.dot);
            let has =
                [all.clone()].into_iter().chain((at == 0).then(|| last.into_iter().collect()));
            sent.extend(has.map(|it| (from, Message::Have(it))));
        }
        for from in
            policy.neighbours(self.me).iter().take(1).filter(|_| policy.limit == Limit::Escrow)
        {
            let author = Author { client: ClientId(3), request: RequestId(1) };
            let given =
                durable.cells.get(&KEY.into()).map_or(0, |cell| cell.counter.given(self.me, from));
            let wants = [(1, 0), (5, given)].map(|(lacking, given)| Want {
                key: KEY.into(),
                lacking,
                given,
                author,
            });
            sent.extend(wants.map(|want| (from, Message::Want(want))));
        }
    }

    fn helpers(&self, replica: &Replica, sent: &mut Sent) {
        let Some(attempt) = replica.durable.recovering else { return };
        // One state is from a later generation than the first.
        let generations = Generations { current: 1, proposed: 1 };
        let later = self.past.first().map(|(_, it)| Told { generations, ..it.clone() });
        for from in self.next_after(replica.recovery.answered) {
            let states = self.past.iter().map(|(_, it)| it).chain(&later);
            let answers = answers(attempt, replica.recovery.round, states);
            sent.extend(answers.map(|it| (from, Message::Recovery(it))));
        }
    }
}

impl Peers<Convergent> for Cast {
    fn inputs(&self, replica: &Replica) -> Vec<Input<Convergent>> {
        let (mut sent, durable) = (Sent::new(), &replica.durable);
        self.updates(replica, &mut sent);
        self.receivers(replica, &mut sent);
        self.helpers(replica, &mut sent);
        // It makes no update beside one that it has forgotten.
        let may_ask =
            !self.forgets || durable.recovering.is_some() || durable.delivered.counter(self.me) > 0;
        let last = |client| durable.answered.get(&client).map(|last| last.request);
        let none = Scripts::default();
        (if may_ask { &self.clients } else { &none }).inputs(sent, last)
    }

    /// Each copy of a total may be added again, and each copy of an announcement starts a round.
    fn is_within_bounds(&self, replica: &Replica) -> bool {
        replica.durable.generations.proposed <= 2
            && replica
                .durable
                .cells
                .iter()
                .all(|(_, cell)| cell.counter.sums.values().all(|sum| sum.plus.max(sum.minus) <= 6))
    }
}
