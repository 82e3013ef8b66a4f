//! A protocol that panics on request.

use holdfast_models::cluster::script::{client, write};
use holdfast_models::cluster::{Client, Cluster, Environment, Narrate, Property};
use holdfast_models::protocol::{Effects, Input, Protocol, Purpose};
use holdfast_models::vocabulary::{Outcome, ReplicaId, Reply, Timestamp};

use super::supervised::cluster_of;

/// Replicas that count the requests and messages that reach them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Fragile {
    breaks: Where,
}

/// The cause of a panic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Where {
    /// No panic.
    Nowhere,
    /// The start of a replica.
    Start,
    /// A second request at one replica.
    SecondRequest,
    /// A message.
    FirstMessage,
    /// The question whether a message is obsolete, after the first step.
    Ignoring,
}

impl Where {
    /// The message of the panic.
    pub(crate) const fn complaint(self) -> &'static str {
        match self {
            Self::Nowhere => "nothing breaks",
            Self::Start => "the beginning is too much",
            Self::SecondRequest => "a second request is too much",
            Self::FirstMessage => "a message is too much",
            Self::Ignoring => "it does not know what to ignore",
        }
    }
}

impl Protocol for Fragile {
    type Replica = u64;
    type Durable = ();
    type Message = ();
    type Timer = ();

    fn replicas(&self) -> u8 {
        2
    }

    fn purpose(&self, (): ()) -> Purpose {
        Purpose::Progress
    }

    fn start(&self, _: ReplicaId, _: Option<&()>, _: Timestamp, _: &mut Effects<Self>) -> u64 {
        assert!(self.breaks != Where::Start, "{}", self.breaks.complaint());
        0
    }

    fn is_obsolete(&self, (): &(), _: ReplicaId, count: &u64) -> bool {
        assert!(self.breaks != Where::Ignoring || *count == 0, "{}", self.breaks.complaint());
        false
    }

    fn step(
        &self,
        me: ReplicaId,
        count: &mut u64,
        _: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        match input {
            Input::Message { .. } => {
                assert!(self.breaks != Where::FirstMessage, "{}", self.breaks.complaint());
                // Bounded, since datagrams may arrive for ever.
                *count = (*count + 1).min(3);
            }
            Input::Request { from, request } => {
                let is_second = *count > 0;
                assert!(
                    self.breaks != Where::SecondRequest || !is_second,
                    "{}",
                    self.breaks.complaint()
                );
                *count = (*count + 1).min(3);
                effects.send.push((ReplicaId(1 - me.0), ()));
                effects.reply.push((from, Reply::new(request.id, Outcome::Done)));
            }
            Input::Timeout(()) => {}
        }
    }
}

impl Narrate for Fragile {}

const CLIENT: Client = client(&[write("x", "1", 0)]);

/// Two replicas, and two clients that write at the first.
pub(crate) fn cluster(breaks: Where, properties: Vec<Property<Fragile>>) -> Cluster<Fragile> {
    let environment = Environment { forgets: true, ..Environment::CALM };
    cluster_of(Fragile { breaks }, environment, &[CLIENT, CLIENT], properties)
}
