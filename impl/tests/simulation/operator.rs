//! The simulated operator: the procedures of `kv`, through the native protocol.

use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{
    Operation, ReplicaId, ReplicaSet, Reply, Request, RequestOptions, Token,
};
use holdfast_node::native::{Body, ClientKey, Numbers, Operator, Procedure};

use super::cluster::{NAME, Simulation, cluster};
use super::plan::told;
use super::sockets::{Address, Sent, instant};
use super::subject::Subject;

/// What the operator knows.
pub(crate) struct Desk {
    /// The members after the last step that was acknowledged.
    pub(crate) members: ReplicaSet,
    /// The procedure that has failed, and is repeated once faults end.
    pub(crate) pending: Option<Procedure>,
    /// The members before the first attempt of the last procedure.
    found: ReplicaSet,
    /// The replica whose `kv join` a second operator repeats whenever the first one waits.
    pub(crate) joins_meanwhile: Option<ReplicaId>,
}

/// One run of `kv`.
struct OperatedCluster<'a, P: Subject> {
    simulation: &'a mut Simulation<P>,
    key: ClientKey,
    numbers: Option<Numbers>,
    /// The second operator's replica, until it has joined.
    joins_meanwhile: Option<ReplicaId>,
}

/// The deadline of each of the second operator's attempts, in addition to three round trips.
const ATTEMPT: Duration = Duration::from_millis(150);

impl Desk {
    pub(crate) const fn new(members: ReplicaSet) -> Self {
        Self { members, pending: None, found: members, joins_meanwhile: None }
    }

    /// Runs a procedure for at most `patience`. Returns why it has failed, if it has.
    pub(crate) fn execute<P: Subject>(
        &mut self,
        simulation: &mut Simulation<P>,
        procedure: Procedure,
        patience: Duration,
    ) -> Option<String> {
        let live = |members: ReplicaSet, simulation: &Simulation<P>| {
            members.iter().filter(|id| !simulation.sites[usize::from(id.0)].is_gone).count()
        };
        if self.pending.is_none() {
            self.found = self.members;
        }
        let (found, deadline) = (live(self.found, simulation), instant(simulation.now + patience));
        let checked = procedure.check(&cluster(&simulation.plan));
        let mut run = OperatedCluster::new(simulation, self.joins_meanwhile);
        let mut note = |step: &Operation| {
            if let Operation::AddReplica(new) = *step {
                self.members = self.members.with(new);
            } else if let Operation::RemoveReplica(member) = *step {
                self.members = self.members.without(member);
            }
        };
        let done = checked.and_then(|()| procedure.execute(&mut run, deadline, &mut note));
        if let Some(joined) = self.joins_meanwhile.take_if(|_| run.joins_meanwhile.is_none()) {
            self.members = self.members.with(joined);
        }
        if matches!(procedure, Procedure::Replace { .. }) && live(self.members, simulation) < found
        {
            simulation.violate(format!(
                "fewer members: `{}` leaves {} of {found} live ones",
                told(procedure),
                live(self.members, simulation)
            ));
        }
        self.pending = done.is_err().then_some(procedure);
        done.err()
    }

    /// The members that may count at some replica.
    pub(crate) fn possible_members(&self) -> Vec<ReplicaSet> {
        let members = self.members;
        let mut possible = match self.pending {
            None => vec![members],
            Some(Procedure::Join(new)) => vec![members, members.with(new)],
            Some(Procedure::Leave { member, .. }) => vec![members, members.without(member)],
            Some(Procedure::Replace { lost, new }) => {
                vec![
                    members,
                    members.with(new),
                    members.without(lost),
                    members.with(new).without(lost),
                ]
            }
        };
        if let Some(new) = self.joins_meanwhile {
            possible.extend(possible.clone().into_iter().map(|members| members.with(new)));
        }
        possible
    }
}

impl<'a, P: Subject> OperatedCluster<'a, P> {
    fn new(simulation: &'a mut Simulation<P>, joins_meanwhile: Option<ReplicaId>) -> Self {
        Self { simulation, key: ClientKey::derive(NAME, None), numbers: None, joins_meanwhile }
    }

    /// Sends a datagram, and waits for the answer that `wanted` takes.
    fn exchange<T>(
        &mut self,
        whom: ReplicaId,
        body: &Body,
        patience: Duration,
        wanted: impl Fn(Body) -> Option<T>,
    ) -> Option<T> {
        self.simulation.send(Sent {
            from: Address::Operator,
            to: Address::Gateway(whom),
            bytes: self.key.seal(body),
        });
        let mut found = None;
        self.simulation.run_until(patience, |simulation| {
            found = simulation
                .for_operator
                .drain(..)
                .filter_map(|bytes| self.key.open(&bytes).ok())
                .find_map(&wanted);
            found.is_some()
        });
        found
    }
}

impl<P: Subject> Operator for OperatedCluster<'_, P> {
    fn replicas(&self) -> u8 {
        self.simulation.plan.policy.replicas()
    }

    fn ask(
        &mut self,
        whom: ReplicaId,
        (operation, terms): (&Operation, &RequestOptions),
        patience: Duration,
    ) -> Option<Reply> {
        if self.numbers.is_none() {
            let nonce = self.simulation.random.next();
            self.numbers =
                self.exchange(whom, &Body::Open { nonce }, patience, |body| match body {
                    Body::Opened { nonce: answered, numbers, .. } if answered == nonce => {
                        Some(numbers)
                    }
                    _other => None,
                });
        }
        let numbers = self.numbers.as_mut()?;
        let (client, id) = (numbers.client(), numbers.take()?);
        let request = Request {
            id,
            token: Token::default(),
            operation: operation.clone(),
            terms: terms.clone(),
        };
        self.exchange(whom, &Body::Ask { client, request }, patience, |body| match body {
            Body::Answer { client: answered, reply, .. }
                if (answered, reply.request) == (client, id) =>
            {
                Some(reply)
            }
            _other => None,
        })
    }

    fn now(&self) -> Instant {
        instant(self.simulation.now)
    }

    fn pause(&mut self, duration: Duration) {
        let attempt = ATTEMPT + self.simulation.plan.round_trip() * 3;
        let (until, deadline) =
            (self.simulation.now + duration, instant(self.simulation.now + attempt));
        self.joins_meanwhile.take_if(|new| {
            let second = &mut OperatedCluster::new(self.simulation, None);
            Procedure::Join(*new).execute(second, deadline, &mut |_| ()).is_ok()
        });
        self.simulation.settle(until - self.simulation.now);
    }
}
