//! Keeps track of the clients that are waiting for an answer, and delivers their replies.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::{ClientId, Key, Outcome, Reply, RequestId};

use super::Work;
use crate::hosted::Found;
use crate::moment::Moment;
use crate::submission::Answer;

/// The driver drops a waiting client after this time. Its gateway will have timed out long before.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(60);

/// How often expired clients are looked for.
const LOOKED_FOR_EVERY: Duration = Duration::from_secs(1);

/// The maximum number of replies that wait for forwarding.
const MOST_STRAYS: usize = 4_096;

#[derive(Default)]
pub(super) struct Clients {
    clients: BTreeMap<ClientId, Client>,
    /// The number of waiting clients.
    count: usize,
    looked_at: Moment,
    /// Replies to clients that wait at another replica.
    strays: Vec<(ClientId, Reply)>,
    /// Called after a batch of answers.
    pub(super) announce: Option<Box<dyn Fn() + Send>>,
}

/// The latest request of a client at this replica.
struct Client {
    request: RequestId,
    /// The callback for the reply, or `None` once the request is answered.
    answer: Option<Answer>,
    /// The key of a read, with the version that the replica had before it.
    read: Option<(Key, Found)>,
    since: Moment,
}

/// The place where the client of a reply waits.
enum Whereabouts {
    /// The client waits at this node.
    Here(Answer, Option<(Key, Found)>),
    /// The client was already answered here, or has sent a later request.
    Nowhere,
    /// The client may be waiting at another node.
    Elsewhere,
}

impl Clients {
    /// Registers a client's request. Only a client's latest request is outstanding, so a duplicate
    /// of an earlier one is not answered.
    pub(super) fn add(
        &mut self,
        client: ClientId,
        request: RequestId,
        answer: Answer,
        read: Option<(Key, Found)>,
        since: Moment,
    ) {
        let is_outdated = |known: &Client| known.answer.is_some() && known.request > request;
        if !self.clients.get(&client).is_some_and(is_outdated) {
            // A repetition may get the reply to the first copy, which has read earlier.
            let is_repeated = self.clients.get(&client).is_some_and(|it| it.request >= request);
            let (answer, read) = (Some(answer), read.filter(|_| !is_repeated));
            let before = self.clients.insert(client, Client { request, answer, read, since });
            self.count += usize::from(before.is_none_or(|before| before.answer.is_none()));
        }
    }

    /// Delivers the replies of this replica.
    pub(super) fn answer_all(
        &mut self,
        replies: Vec<(ClientId, Reply)>,
        own_version: impl Fn(&Key) -> Option<Found>,
        work: &mut Work,
    ) {
        for (client, reply) in replies {
            match self.take(client, &reply) {
                Whereabouts::Here(answer, read) => {
                    work.answers += 1;
                    let unchanged = read.filter(|(key, before)| own_version(key) == Some(*before));
                    answer(reply, unchanged.map(|(_, version)| version));
                }
                Whereabouts::Elsewhere if self.strays.len() < MOST_STRAYS => {
                    self.strays.push((client, reply));
                }
                Whereabouts::Nowhere | Whereabouts::Elsewhere => work.late_answers += 1,
            }
        }
        self.announce.iter().for_each(|announce| announce());
    }

    /// Delivers the reply of another replica, if its client waits here.
    pub(super) fn answer_forwarded(&mut self, client: ClientId, reply: Reply, work: &mut Work) {
        if let Whereabouts::Here(answer, _) = self.take(client, &reply) {
            work.answers += 1;
            answer(reply, None);
        }
    }

    pub(super) fn take_strays(&mut self) -> Vec<(ClientId, Reply)> {
        std::mem::take(&mut self.strays)
    }

    /// The callback for `reply`, if its client waits here. It is removed.
    fn take(&mut self, client: ClientId, reply: &Reply) -> Whereabouts {
        let known = self.clients.get_mut(&client);
        let Some(known) = known.filter(|known| known.request >= reply.request) else {
            return Whereabouts::Elsewhere;
        };
        if known.request > reply.request {
            return Whereabouts::Nowhere;
        }
        let Some(answer) = known.answer.take() else { return Whereabouts::Nowhere };
        let read = known.read.take();
        self.count -= 1;
        if matches!(reply.outcome, Outcome::Refused(_)) {
            // The client may retry at another replica.
            self.clients.remove(&client);
        }
        Whereabouts::Here(answer, read)
    }

    /// Whether `request` is a repetition of one that waits.
    pub(super) fn has(&self, client: ClientId, request: RequestId) -> bool {
        let known = self.clients.get(&client);
        known.is_some_and(|known| known.request == request && known.answer.is_some())
    }

    pub(super) const fn count(&self) -> usize {
        self.count
    }

    pub(super) fn forget(&mut self, now: Moment) {
        if now >= self.looked_at + LOOKED_FOR_EVERY {
            self.looked_at = now;
            self.clients.retain(|_, client| now < client.since + FORGOTTEN_AFTER);
            self.count = self.clients.values().filter(|client| client.answer.is_some()).count();
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::Refusal;

    use super::*;

    const CLIENT: ClientId = ClientId(7);

    fn asked(waiting: &mut Clients, request: u64) {
        waiting.add(CLIENT, RequestId(request), Box::new(|_, _| ()), None, Moment(0));
    }

    fn replied(waiting: &mut Clients, request: u64, outcome: Outcome) -> &'static str {
        match waiting.take(CLIENT, &Reply::new(RequestId(request), outcome)) {
            Whereabouts::Here(..) => "here",
            Whereabouts::Nowhere => "nowhere",
            Whereabouts::Elsewhere => "elsewhere",
        }
    }

    #[test]
    fn a_reply_is_for_a_client_elsewhere_unless_it_was_answered_here_or_has_moved_on() {
        let mut waiting = Clients::default();
        assert_eq!(replied(&mut waiting, 1, Outcome::Done), "elsewhere");
        asked(&mut waiting, 2);
        asked(&mut waiting, 2);
        assert_eq!(waiting.count(), 1);
        assert_eq!(replied(&mut waiting, 1, Outcome::Done), "nowhere");
        assert_eq!(replied(&mut waiting, 3, Outcome::Done), "elsewhere");
        assert_eq!(replied(&mut waiting, 2, Outcome::Done), "here");
        assert_eq!(replied(&mut waiting, 2, Outcome::Done), "nowhere");
        assert_eq!(waiting.count(), 0);
        asked(&mut waiting, 1);
        assert_eq!(replied(&mut waiting, 1, Outcome::Done), "here", "2 is no longer outstanding");
        asked(&mut waiting, 4);
        asked(&mut waiting, 3);
        assert_eq!(replied(&mut waiting, 3, Outcome::Done), "nowhere");
        let refused = Outcome::Refused(Refusal::NotLeader { leader: None });
        assert_eq!(replied(&mut waiting, 4, refused), "here");
        assert_eq!(replied(&mut waiting, 4, Outcome::Done), "elsewhere");
        assert_eq!(waiting.count(), 0);
    }
}
