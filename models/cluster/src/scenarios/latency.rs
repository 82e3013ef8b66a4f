//! Computes how long a write takes between three sites, when nothing fails and only the network
//! takes time. The replicas are placed at the sites in turn, so replica 2 is the far one.

use std::ops::RangeInclusive;

use crate::model::fixed_order::is_success;
use crate::model::replica_step::Extent;
use crate::properties::fault_free::probe::KEYS;
use crate::{Address, Ask, Body, Cluster, Envelope, Environment, Network, Shared, State};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::{ClientId, Outcome, Refusal, ReplicaId, Request, RequestId};

/// The round trips between the sites, in milliseconds.
pub const SITES: [[u64; 3]; 3] = [[0, 10, 80], [10, 0, 80], [80, 80, 0]];

/// The sites of the two clients whose latencies the table of designs shows.
pub const NEAR_AND_FAR: [u8; 2] = [0, 2];

/// A write that takes more deliveries counts as unanswered.
const MOST_DELIVERIES: usize = 10_000;

/// The milliseconds until a client at `site` has its acknowledgement, for the fastest and the
/// slowest of a few keys. The client asks the replica at its site, or the leader if that replica
/// names one. `None` if a write needs a timer, or fails.
pub fn write_latency<P: Protocol>(protocol: &P, site: u8) -> Option<RangeInclusive<u64>> {
    let (environment, properties) = (Environment::CALM.at_most_once(), Vec::new());
    let (protocol, stop) = (protocol.clone(), Default::default());
    let cluster = Cluster { protocol, environment, clients: &[], properties, stop };
    let mut quiet = cluster.initial_state();
    answer(&cluster, &mut quiet, site);
    let write = |key, replica| {
        let operation = Ask::Write(key, "1").operation();
        let (token, terms) = Default::default();
        let body = Body::Request(Request { id: RequestId(1), token, operation, terms });
        let (from, to) = (Address::Client(ClientId(0)), Address::Replica(replica));
        let mut state = quiet.clone();
        cluster.send(&mut state, [Shared::new(Envelope { from, to, body })]);
        answer(&cluster, &mut state, site)
    };
    let nearest = ReplicaId(if site < cluster.protocol.replicas() { site } else { 0 });
    let times = KEYS.map(|key| {
        let (time, outcome) = match write(key, nearest)? {
            (_, Outcome::Refused(Refusal::NotLeader { leader: Some(it) })) => write(key, it)?,
            answered => answered,
        };
        is_success(&outcome).then_some(time)
    });
    let times: Vec<_> = times.into_iter().collect::<Option<_>>()?;
    Some(*times.iter().min()?..=*times.iter().max()?)
}

/// Delivers messages in the order of their arrival, until a client at `site` has an answer.
fn answer<P: Protocol>(
    cluster: &Cluster<P>,
    state: &mut State<P>,
    site: u8,
) -> Option<(u64, Outcome)> {
    let site_of = |address| match address {
        Address::Replica(id) => usize::from(id.0) % SITES.len(),
        Address::Client(_) => usize::from(site),
    };
    let (mut now, mut travelling) = (0, Vec::new());
    for _ in 0..MOST_DELIVERIES {
        for id in cluster.replicas() {
            if state.place(id).disk.written != state.place(id).disk.synced {
                cluster.flush(state, id);
            }
        }
        let sent = std::mem::replace(&mut state.network, Network::empty());
        let arrival = |it: &Shared<Envelope<_>>| now + SITES[site_of(it.from)][site_of(it.to)] / 2;
        travelling.extend(sent.iter().map(|it| (arrival(it), it.clone())));
        let next = (0..travelling.len()).min_by_key(|at| travelling[*at].0)?;
        let envelope;
        (now, envelope) = travelling.remove(next);
        if let Body::Reply(reply) = &envelope.body {
            return Some((now, reply.outcome.clone()));
        }
        cluster.deliver(state, &envelope, Extent::Whole);
    }
    None
}
