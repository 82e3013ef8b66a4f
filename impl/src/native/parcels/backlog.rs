//! The long requests and answers that wait for the link to one peer.
//!
//! A client has one request at a time, and repeats it until it is answered. So the backlog keeps
//! only each client's latest message, and drops one that has waited for long: if it is still
//! wanted, it will be sent again.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::time::Duration;

use holdfast_models::vocabulary::{ClientId, RequestId};

use crate::moment::Moment;
use crate::native::Body;
use crate::wire::QueueNumber;

/// The longest time that a message waits.
const PATIENCE: Duration = Duration::from_secs(1);

/// How much later a message takes its turn for each of its bytes, so that short ones overtake long
/// ones for a while.
const DELAY: Duration = Duration::from_micros(1);

#[derive(Default)]
pub(super) struct Backlog {
    waiting: BTreeMap<ClientId, Waiting>,
    /// The requests whose messages may still be in transit.
    sent: BTreeMap<ClientId, (RequestId, QueueNumber)>,
}

struct Waiting {
    request: RequestId,
    body: Body,
    since: Moment,
    turn: Moment,
}

impl Backlog {
    /// Queues a message of `length` bytes, unless one about the same request waits or is
    /// `in_transit`.
    pub(super) fn add(
        &mut self,
        body: &Body,
        length: usize,
        in_transit: Option<RangeInclusive<QueueNumber>>,
        now: Moment,
    ) {
        let Some((client, request)) = body.request() else { return };
        self.sent.retain(|_, (_, queue_number)| {
            in_transit.as_ref().is_some_and(|it| it.contains(queue_number))
        });
        let is_waiting = self
            .waiting
            .get(&client)
            .is_some_and(|it| it.request == request && now < it.since + PATIENCE);
        if !is_waiting && self.sent.get(&client).is_none_or(|(sent, _)| *sent != request) {
            let turn = now + (DELAY * length as u32).min(PATIENCE / 2);
            self.waiting.insert(client, Waiting { request, body: body.clone(), since: now, turn });
        }
    }

    /// Drops the message of a client whose request has ended.
    pub(super) fn forget(&mut self, client: ClientId) {
        self.waiting.remove(&client);
    }

    /// Takes the message whose turn it is, and notes that it leaves with this `queue_number`.
    pub(super) fn take(&mut self, queue_number: QueueNumber, now: Moment) -> Option<Body> {
        self.waiting.retain(|_, it| now < it.since + PATIENCE);
        let client = *self.waiting.iter().min_by_key(|(_, it)| it.turn)?.0;
        let Waiting { request, body, .. } = self.waiting.remove(&client)?;
        self.sent.insert(client, (request, queue_number));
        Some(body)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }
}
