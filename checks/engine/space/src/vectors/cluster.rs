//! Runs of a whole cluster. A test vector is made from such a run by keeping the steps of one
//! replica.
//!
//! A run is a list of actions. An action identifies a message by its kind and not by its content,
//! so most actions remain possible when shrinking removes earlier actions. The remaining actions
//! still form a valid run, in which every delivered message was actually sent.

use std::rc::Rc;

use holdfast_cluster::erased::AnyMessage;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    ClientId, Context, Operation, Outcome, Refusal, ReplicaId, Request, RequestId, RequestOptions,
    Timestamp, Token,
};

use crate::vectors::case::{Case, Header, Recorder};
use crate::vectors::codec::kind;
use crate::vectors::replica::{Event, Halt, Machine, Observed, Replica};
use crate::vectors::specification::{Configuration, Specification};

/// The number of clients.
pub(crate) const CLIENTS: usize = 3;

/// What happens next in a cluster.
#[derive(Clone, Debug)]
pub(crate) enum Action {
    /// A client sends its next request.
    Request { client: usize, to: ReplicaId, operation: Operation, options: Options },
    /// A client sends a request again. An `age` of 0 means its latest.
    Repeat { client: usize, to: ReplicaId, age: usize },
    /// A message of this kind arrives on a link. An `age` of 0 means the latest that was sent.
    Deliver { link: Link, kind: Rc<str>, age: usize },
    /// A timeout, a sync or a crash.
    Local(ReplicaId, Event),
    /// Restores a disk to its contents of `age` steps ago, but no earlier than the replica's first
    /// start.
    Restore { replica: ReplicaId, age: usize, is_detected: bool },
    /// Advances one replica's clock, or all clocks.
    Tick(Option<ReplicaId>, u64),
}

/// A sender and a receiver.
pub(crate) type Link = (ReplicaId, ReplicaId);

/// What a request carries beside its operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Options {
    pub(crate) has_token: bool,
    pub(crate) has_context: bool,
    pub(crate) write_quorum: Option<u8>,
    pub(crate) read_quorum: Option<u8>,
}

impl Options {
    /// The terms of `operation`, without a context. A client that trusts a single replica for its
    /// reads forces its removals.
    pub(crate) fn terms(self, operation: &Operation) -> RequestOptions {
        let forced =
            matches!(operation, Operation::RemoveReplica(_)) && self.read_quorum == Some(1);
        let read_quorum = self.read_quorum.filter(|_| !forced);
        RequestOptions { write_quorum: self.write_quorum, read_quorum, context: None, forced }
    }
}

#[derive(Default)]
struct Client {
    requests: Vec<Request>,
    token: Token,
    context: Context,
}

pub(crate) struct Sent {
    pub(crate) link: Link,
    pub(crate) kind: Rc<str>,
    message: AnyMessage,
}

/// A step of one replica in a run.
pub(crate) struct Taken {
    pub(crate) replica: ReplicaId,
    pub(crate) event: Event,
    now: Timestamp,
    pub(crate) observed: Observed,
}

pub(crate) struct Cluster {
    pub(crate) machine: Machine,
    pub(crate) replicas: Vec<Replica>,
    clocks: Vec<Timestamp>,
    clients: [Client; CLIENTS],
    /// Every message so far. Each may be delivered at any time and any number of times.
    pub(crate) sent: Vec<Sent>,
    pub(crate) steps: Vec<Taken>,
    /// The leader that the last refusal has named.
    pub(crate) leader: ReplicaId,
    /// Whether a replica has panicked. Faults have no budgets here, so a run may break the
    /// protocol's assumptions. It then ends.
    pub(crate) has_ended: bool,
}

impl Cluster {
    /// A cluster whose replicas have just started.
    pub(crate) fn new(machine: &Machine) -> Self {
        let ids = (0..machine.replicas()).map(ReplicaId);
        let mut cluster = Self {
            machine: machine.clone(),
            replicas: ids.clone().map(|me| Replica::new(machine, me)).collect(),
            clocks: vec![Timestamp(0); ids.len()],
            clients: Default::default(),
            sent: Vec::new(),
            steps: Vec::new(),
            leader: ReplicaId(0),
            has_ended: false,
        };
        ids.for_each(|replica| cluster.step(replica, Event::Start));
        cluster
    }

    /// The cluster after `actions`.
    pub(crate) fn after<'a>(
        machine: &Machine,
        actions: impl IntoIterator<Item = &'a Action>,
    ) -> Self {
        let mut cluster = Self::new(machine);
        actions.into_iter().for_each(|action| cluster.take(action));
        cluster
    }

    /// Takes `action`, if it is possible.
    pub(crate) fn take(&mut self, action: &Action) {
        if let Some((replica, event)) = self.event(action) {
            self.step(replica, event);
        }
    }

    fn event(&mut self, action: &Action) -> Option<(ReplicaId, Event)> {
        let asked = |client: usize, request: &Request| {
            Event::Input(Input::Request { from: ClientId(client as u64), request: request.clone() })
        };
        match action {
            Action::Request { client, to, operation, options } => {
                Some((*to, asked(*client, self.clients[*client].next_request(operation, *options))))
            }
            Action::Repeat { client, to, age } => {
                Some((*to, asked(*client, self.clients[*client].requests.iter().nth_back(*age)?)))
            }
            Action::Deliver { link, kind, age } => {
                let sent = self
                    .sent
                    .iter()
                    .filter(|it| it.link == *link && it.kind == *kind)
                    .nth_back(*age)?;
                Some((
                    link.1,
                    Event::Input(Input::Message { from: link.0, message: sent.message.clone() }),
                ))
            }
            Action::Local(replica, event) => Some((*replica, event.clone())),
            &Action::Restore { replica, age, is_detected } => {
                let copy =
                    self.replicas.get(usize::from(replica.0))?.steps().saturating_sub(age + 1);
                Some((replica, Event::Restore { copy, is_detected }))
            }
            Action::Tick(only, ticks) => {
                let clocks = (0..)
                    .map(ReplicaId)
                    .zip(&mut self.clocks)
                    .filter(|(id, _)| only.is_none_or(|it| it == *id));
                clocks.for_each(|(_, clock)| *clock = clock.plus(*ticks));
                None
            }
        }
    }

    fn step(&mut self, replica: ReplicaId, event: Event) {
        let at = usize::from(replica.0);
        let Some(&now) = self.clocks.get(at).filter(|_| !self.has_ended) else { return };
        let observed = match self.replicas[at].take(&event, now) {
            Ok(observed) => observed,
            Err(Halt::Impossible(_)) => return,
            Err(Halt::Panicked(_)) => return self.has_ended = true,
        };
        for (to, message) in &observed.send {
            self.sent.push(Sent {
                link: (replica, *to),
                kind: kind(message).into(),
                message: message.clone(),
            });
        }
        for (client, reply) in &observed.reply {
            if let Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }) = reply.outcome {
                self.leader = leader;
            }
            if let Some(client) =
                usize::try_from(client.0).ok().and_then(|at| self.clients.get_mut(at))
            {
                client.token = client.token.max(reply.token);
                client.context = reply.context.clone().unwrap_or_else(|| client.context.clone());
            }
        }
        self.steps.push(Taken { replica, event, now, observed });
    }

    /// The action that delivers the message with this index in [`Self::sent`].
    pub(crate) fn delivery(&self, index: usize) -> Action {
        let Sent { link, kind, .. } = &self.sent[index];
        let age =
            self.sent[index + 1..].iter().filter(|it| it.link == *link && it.kind == *kind).count();
        Action::Deliver { link: *link, kind: Rc::clone(kind), age }
    }

    /// Takes the same steps again with new replicas. Returns the index of the first that has
    /// another output.
    pub(crate) fn first_difference(&self) -> Option<usize> {
        let mut replicas = Vec::from_iter(
            (0..self.machine.replicas()).map(|me| Replica::new(&self.machine, ReplicaId(me))),
        );
        self.steps.iter().position(|it| {
            replicas[usize::from(it.replica.0)].take(&it.event, it.now).as_ref() != Ok(&it.observed)
        })
    }

    /// The case that ends with the step with the index `last`. It has the steps of that step's
    /// replica.
    pub(crate) fn case(
        &self,
        specification: &Specification,
        configuration: Configuration,
        last: usize,
    ) -> Case {
        let (me, mut recorder) = (self.steps[last].replica, Recorder::new(specification));
        let own = self.steps[..=last].iter().filter(|it| it.replica == me);
        let steps = own.map(|it| recorder.step(&it.event, it.now, &it.observed)).collect();
        let header =
            Header { case: 0, section: String::new(), rules: Vec::new(), me, configuration };
        let mut case = Case { header, steps };
        case.update_header(specification);
        case
    }
}

impl Client {
    fn next_request(&mut self, operation: &Operation, options: Options) -> &Request {
        let Options { has_token, has_context, .. } = options;
        let id = RequestId(self.requests.len() as u64 + 1);
        let token = if has_token { self.token } else { Token::default() };
        let terms = RequestOptions {
            context: has_context.then(|| self.context.clone()),
            ..options.terms(operation)
        };
        self.requests.push(Request { id, token, operation: operation.clone(), terms });
        &self.requests[self.requests.len() - 1]
    }
}
