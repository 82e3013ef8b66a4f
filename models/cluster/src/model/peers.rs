//! Generates the messages and requests that a replica may receive in the single-replica check,
//! where its peers do not run.

use std::sync::Arc;

use holdfast_contract::protocol::{Input, Protocol};
use holdfast_contract::vocabulary::{ClientId, Operation, ReplicaId, Request, RequestId};

/// The other replicas and the clients, as what they may say.
///
/// They assume one cluster history: a small state of the protocol's theorem, such as the logs of
/// some leaders. They send any message whose claims are true in it, and answer whatever the replica
/// may have sent. They remember nothing else.
pub trait Peers<P: Protocol>: Send + Sync {
    /// The messages and requests that may reach the replica in this state. Timers fire by
    /// themselves.
    fn inputs(&self, replica: &P::Replica) -> Vec<Input<P>>;

    /// Whether the search goes on from this state. The step to it is judged in any case.
    fn is_within_bounds(&self, replica: &P::Replica) -> bool {
        let _ = replica;
        true
    }
}

/// The clients of a replica in isolation. Each sends its requests in order, each once the one
/// before is taken up, and any number of times.
#[derive(Clone, Debug, Default)]
pub struct Scripts(Vec<Vec<Request>>);

impl Scripts {
    /// The same with one more client.
    #[must_use]
    pub fn and(self, operations: &[Operation]) -> Self {
        self.and_with(operations, |_| {})
    }

    /// The same with one more client, whose requests have the token or the terms that `change`
    /// gives them.
    #[must_use]
    pub fn and_with(mut self, operations: &[Operation], change: impl Fn(&mut Request)) -> Self {
        let numbered = (1..).map(RequestId).zip(operations.iter().cloned());
        let mut script: Vec<_> = numbered.map(|(id, it)| Request::new(id, it)).collect();
        script.iter_mut().for_each(change);
        self.0.push(script);
        self
    }

    /// The requests that may arrive, if the `last` of each client is taken up.
    pub fn requests(
        &self,
        last: impl Fn(ClientId) -> Option<RequestId>,
    ) -> impl Iterator<Item = (ClientId, Request)> {
        (0..).map(ClientId).zip(&self.0).flat_map(move |(client, script)| {
            let next = last(client).map_or(1, |last| last.0 + 1);
            script.iter().filter(move |it| it.id.0 <= next).map(move |it| (client, it.clone()))
        })
    }

    /// These requests, and each message in `sent` once.
    pub fn inputs<P: Protocol>(
        &self,
        mut sent: Vec<(ReplicaId, P::Message)>,
        last: impl Fn(ClientId) -> Option<RequestId>,
    ) -> Vec<Input<P>> {
        sent.sort();
        sent.dedup();
        let messages = sent.into_iter().map(|(from, message)| Input::Message { from, message });
        let requests = self.requests(last).map(|(from, request)| Input::Request { from, request });
        messages.chain(requests).collect()
    }
}

/// Peers with further clients, each of which has one generated request.
pub(crate) struct AnyRequests<P: Protocol> {
    pub(crate) others: Arc<dyn Peers<P>>,
    pub(crate) operations: Vec<Operation>,
    pub(crate) most: usize,
    pub(crate) has_taken_up: fn(&P::Replica, ClientId) -> bool,
}

/// The client of the first generated request. Scripts and the peers' own histories use lower ids.
const FIRST_GENERATED: u64 = 10;

/// The ids of generated requests. In a whole cluster they count from 1, because they also index the
/// clients' history.
const IDS: [u64; 3] = [1, 1 << 32, u64::MAX];

impl<P: Protocol> Peers<P> for AnyRequests<P> {
    fn inputs(&self, replica: &P::Replica) -> Vec<Input<P>> {
        let all = (FIRST_GENERATED..).map(ClientId).zip(&self.operations);
        let taken: Vec<_> =
            all.clone().filter(|(client, _)| (self.has_taken_up)(replica, *client)).collect();
        // At the limit, only duplicates still arrive.
        let sent = if taken.len() < self.most { all.collect() } else { taken };
        let request = |(from, operation): (ClientId, &Operation)| Input::Request {
            from,
            request: Request::new(RequestId(IDS[from.0 as usize % IDS.len()]), operation.clone()),
        };
        self.others.inputs(replica).into_iter().chain(sent.into_iter().map(request)).collect()
    }

    fn is_within_bounds(&self, replica: &P::Replica) -> bool {
        self.others.is_within_bounds(replica)
    }
}

/// The replica that runs, and its peers: what `Protocol::isolation` returns.
pub(crate) struct Isolation<P: Protocol> {
    pub(crate) me: ReplicaId,
    pub(crate) peers: Box<dyn Peers<P>>,
}
