//! Extracts from a step of the real state machine the facts that are needed to translate the step
//! into actions of the proved abstract protocol.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use holdfast_cluster::{Handled, Place};
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{
    Author, ClientId, Key, Operation, Outcome, ReplicaId, ReplicaSet, Reply, RequestId, Version,
};

use crate::{Durable, Leaderless, Message, Pending, Register, Replica, Stage, Tag};

/// Stands for the requests that no state speaks of.
const OTHER: Author = Author { client: ClientId(0), request: RequestId(u64::MAX) };

/// A request at one coordinator between two of its restarts: the theorems' request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Attempt {
    pub(super) coordinator: ReplicaId,
    pub(super) incarnation: u64,
    pub(super) author: Author,
}

impl Attempt {
    pub(super) const fn of(coordinator: ReplicaId, tag: Tag) -> Self {
        Self { coordinator, incarnation: tag.incarnation, author: tag.author }
    }

    /// The attempt that `version` names.
    pub(super) const fn writing(version: Version) -> Self {
        Self { coordinator: version.origin, incarnation: version.tick, author: version.author }
    }
}

impl fmt::Display for Attempt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.author == OTHER {
            return write!(f, "a request of its incarnation {}", self.incarnation);
        }
        write!(f, "request {} of {}", self.author.request.0, self.author.client)
    }
}

/// The version of a register, if it was ever written.
pub(super) fn newest(register: &Register) -> Option<Version> {
    register.latest().map(|cell| cell.version)
}

/// A replica's machine, running or not.
#[derive(Clone, Copy)]
pub(super) struct Machine<'a> {
    pub(super) replica: Option<&'a Replica>,
    /// What is synced; `None` before the first start.
    pub(super) disk: Option<&'a Durable>,
}

impl<'a> Machine<'a> {
    fn of(place: &'a Place<Leaderless>) -> Self {
        let replica = place.process.as_ref().map(|process| &*process.replica);
        Self { replica, disk: place.disk.synced.as_deref() }
    }

    pub(super) fn register(self, key: &Key) -> Option<&'a Register> {
        self.disk?.registers.get(key)
    }

    pub(super) fn held(self, key: &Key) -> Option<Version> {
        self.register(key).and_then(newest)
    }

    /// The registers that it has, for itself or for a home.
    pub(super) fn kept(self) -> impl Iterator<Item = (&'a Key, &'a Register)> {
        let hints = self.disk.into_iter().flat_map(|disk| disk.hints.iter());
        let owed = self.replica.into_iter().flat_map(|replica| replica.owed.values());
        let own = self.disk.into_iter().flat_map(|disk| disk.registers.iter());
        own.chain(hints.map(|(hint, register)| (&hint.key, register)))
            .chain(owed.map(|owed| (&owed.key, &owed.register)))
    }

    pub(super) fn pending(self) -> impl Iterator<Item = (Author, &'a Pending)> {
        self.replica.into_iter().flat_map(|it| &it.pending).map(|(author, it)| (*author, it))
    }

    pub(super) fn stage(self, author: Author) -> Option<&'a Stage> {
        Some(&self.replica?.pending.get(&author)?.stage)
    }

    fn answered(self) -> impl Iterator<Item = (Author, &'a Reply)> {
        let answered = self.replica.into_iter().flat_map(|replica| &replica.answered);
        answered.map(|(client, reply)| (Author { client: *client, request: reply.request }, reply))
    }

    pub(super) fn incarnation(self) -> u64 {
        self.disk.map_or(0, |disk| disk.incarnation)
    }

    /// Whether it would not begin `attempt`. A replica that is down will have another incarnation.
    pub(super) fn has_spent(self, Attempt { incarnation, author, .. }: Attempt) -> bool {
        let is_known = |replica: &Replica| {
            let last = replica.answered.get(&author.client);
            replica
                .pending
                .keys()
                .any(|it| it.client == author.client && it.request >= author.request)
                || last.is_some_and(|it| it.request >= author.request)
        };
        let is_present = self.disk.is_some() && incarnation == self.incarnation();
        incarnation < self.incarnation() || is_present && self.replica.is_none_or(is_known)
    }

    pub(super) fn is_asking(self, attempt: Attempt, key: &Key) -> bool {
        let pending = self.replica.and_then(|replica| replica.pending.get(&attempt.author));
        attempt.incarnation == self.incarnation()
            && pending.is_some_and(|it| {
                it.operation.key() == Some(key) && matches!(it.stage, Stage::Asking { .. })
            })
    }

    /// The replicas that it counts for the write quorum of a request.
    pub(super) fn holders(self, author: Author) -> ReplicaSet {
        let Some(Stage::Storing { holders, .. }) = self.stage(author) else {
            return ReplicaSet::EMPTY;
        };
        *holders
    }
}

/// A step of one replica.
pub(super) struct Step<'a> {
    pub(super) handled: &'a Handled<'a, Leaderless>,
    pub(super) was: Machine<'a>,
    pub(super) is: Machine<'a>,
    pub(super) heard: Option<(ReplicaId, &'a Message)>,
    asked: Option<(Author, &'a Operation)>,
    /// The replies that it sends or keeps for duplicates, without those that it kept before.
    replies: Vec<(Author, &'a Reply)>,
}

impl<'a> Step<'a> {
    pub(super) fn of(handled: &'a Handled<'a, Leaderless>) -> Result<Self, String> {
        let (was, is) = (Machine::of(handled.before), Machine::of(handled.after));
        let by = |client: &ClientId, request| Author { client: *client, request };
        let (heard, asked) = match handled.input {
            Some(Input::Message { from, message }) => (Some((*from, message)), None),
            Some(Input::Request { from, request }) => {
                (None, Some((by(from, request.id), &request.operation)))
            }
            Some(Input::Timeout(_)) | None => (None, None),
        };
        let sent = handled.replies.iter().map(|(client, reply)| (by(client, reply.request), reply));
        let mut replies: Vec<_> = sent.chain(is.answered()).collect();
        replies.retain(|reply| was.answered().all(|kept| kept != *reply));
        replies.sort_by_key(|(author, _)| *author);
        replies.dedup();
        let is_open =
            |author| was.stage(author).is_some() || asked.is_some_and(|it| it.0 == author);
        if is.disk.is_none() {
            Err("its disk has lost synced data".to_owned())
        } else if replies.windows(2).any(|two| two[0].0 == two[1].0) {
            Err("it sends two replies to one request".to_owned())
        } else if !replies.iter().all(|(author, _)| is_open(*author)) {
            Err("it answers a request that it does not coordinate".to_owned())
        } else {
            Ok(Self { handled, was, is, heard, asked, replies })
        }
    }

    /// The keys that it concerns. A step without one is judged at the empty key.
    pub(super) fn keys(&self) -> BTreeSet<Key> {
        let mut keys: BTreeSet<_> = self.input_key().into_iter().collect();
        keys.extend(self.handled.sent.iter().filter_map(|(_, message)| key_in(message)));
        for (one, other) in [(self.was, self.is), (self.is, self.was)] {
            let changed = one.kept().filter(|it| other.kept().all(|same| same != *it));
            keys.extend(changed.map(|(key, _)| key));
            let changed = one.pending().filter(|(author, it)| {
                other.stage(*author) != Some(&it.stage) || self.result(*author).is_some()
            });
            keys.extend(changed.filter_map(|(_, it)| it.operation.key()));
        }
        let keys: BTreeSet<_> = keys.into_iter().cloned().collect();
        if keys.is_empty() { [Key::from("")].into() } else { keys }
    }

    /// The key of its input. An answer has that of its request.
    pub(super) fn input_key(&self) -> Option<&'a Key> {
        let Some((_, message)) = self.heard else { return self.asked?.1.register() };
        if let Message::Answer { tag, .. } | Message::Stored { tag, .. } = message {
            return self.was.replica?.pending.get(&tag.author)?.operation.key();
        }
        key_in(message)
    }

    /// The messages that it sends about `key`. An answer is about the key of the input.
    pub(super) fn sent_about(&self, key: &Key) -> impl Iterator<Item = &'a (ReplicaId, Message)> {
        let is_about =
            move |message| key_in(message).or(self.input_key()).is_none_or(|it| it == key);
        self.handled.sent.iter().filter(move |(_, message)| is_about(message))
    }

    /// The requests for `key` that it coordinates or receives.
    pub(super) fn requests(&self, key: &Key) -> BTreeMap<Author, &'a Operation> {
        let pending = self.was.pending().map(|(author, it)| (author, &it.operation));
        let all = self.asked.into_iter().chain(pending);
        all.filter(|(_, operation)| operation.register() == Some(key)).collect()
    }

    /// Its attempts: those that its state speaks of, and [`OTHER`].
    pub(super) fn attempts(&self, key: &Key) -> BTreeSet<Attempt> {
        let answered = self.was.answered().chain(self.is.answered()).map(|(author, _)| author);
        let pending = self.is.pending().map(|(author, _)| author);
        let authors = self.requests(key).into_keys().chain(pending).chain(answered);
        authors.chain([OTHER]).map(|author| self.attempt(author)).collect()
    }

    pub(super) fn attempt(&self, author: Author) -> Attempt {
        Attempt { coordinator: self.handled.me, incarnation: self.was.incarnation(), author }
    }

    /// Whether it takes up the request of `author`.
    pub(super) fn begins(&self, author: Author) -> bool {
        let is_answered = self.replies.iter().any(|(to, _)| *to == author);
        let is_stored = self.handled.before.disk != self.handled.after.disk;
        self.asked.is_some_and(|(by, _)| by == author)
            && self.was.stage(author).is_none()
            && (self.is.stage(author).is_some() || is_answered || is_stored)
    }

    /// The register that the coordinator stores for a request. One that is done within the step
    /// shows in messages or on disk.
    pub(super) fn storing(&self, attempt: Attempt, key: &Key) -> Option<&'a Register> {
        let staged = [self.was, self.is].into_iter().find_map(|it| {
            let Stage::Storing { register, .. } = it.stage(attempt.author)? else { return None };
            Some(register)
        });
        let sent = self.handled.sent.iter().find_map(|(_, message)| {
            let Message::Store { tag, register, .. } = message else { return None };
            (tag.author == attempt.author).then_some(register)
        });
        let is_new = self.was.held(key) != self.is.held(key);
        let is_own = self.is.held(key).map(Attempt::writing) == Some(attempt);
        staged.or(sent).or(self.is.register(key).filter(|_| is_new && is_own))
    }

    /// The register with this `version` among those that the coordinator has for a request.
    pub(super) fn register_with(
        &self,
        version: Option<Version>,
        attempt: Attempt,
        key: &Key,
    ) -> Option<&'a Register> {
        let mut all =
            Vec::from_iter(self.storing(attempt, key).into_iter().chain(self.was.register(key)));
        if let Some(Stage::Asking { answers }) = self.was.stage(attempt.author) {
            all.extend(answers.values());
        }
        if let Some((_, Message::Answer { register, .. })) = self.heard {
            all.push(register);
        }
        all.into_iter().find(|it| newest(it) == version)
    }

    /// The new reply to a request, unless it says nothing: an unknown outcome, or a refused read.
    pub(super) fn result(&self, author: Author) -> Option<&'a Outcome> {
        let (_, reply) = self.replies.iter().find(|(to, _)| *to == author)?;
        let pending = self.was.replica.and_then(|replica| replica.pending.get(&author));
        let operation = pending.map(|it| &it.operation).or(self.asked.map(|(_, it)| it))?;
        let is_refused = matches!(reply.outcome, Outcome::Refused(_)) && !operation.is_update();
        (reply.outcome != Outcome::Indeterminate && !is_refused).then_some(&reply.outcome)
    }
}

/// The key of a message that has a meaning in the theorems, if it names one.
const fn key_in(message: &Message) -> Option<&Key> {
    if let Message::Ask { key, .. }
    | Message::Store { key, .. }
    | Message::Repair { key, .. }
    | Message::Keep { key, .. }
    | Message::HandOver { key, .. } = message
    {
        Some(key)
    } else {
        None
    }
}
