//! The outbox, in which messages and replies wait for the disk.
//!
//! The messages and replies of a state machine's step are sent once the state that the step
//! persisted is on disk, with the durability that the step asked for. The state from earlier steps
//! has to be on disk too, because later steps rely on it. Output is released in the order of the
//! steps.

use std::collections::{BTreeMap, VecDeque};

use holdfast_models::protocol::{Effects, Persist, SyncPolicy};
use holdfast_models::vocabulary::{ClientId, ReplicaId, Reply};

use super::views::Batched;
use crate::disk::Progress;

pub(super) struct Outbox<P: Batched> {
    /// The queued output, with the disk progress that it needs. That progress never decreases along
    /// the queue.
    waiting: VecDeque<(Progress, Output<P>)>,
    /// What the next effects wait for.
    needed: Progress,
    unwritten: Option<Unwritten<P>>,
}

/// A durable state that is not written yet. It includes the earlier ones.
pub(super) struct Unwritten<P: Batched> {
    /// The state to write, or `None` if it can be read from the replica.
    pub(super) durable: Option<P::Durable>,
    /// The strictest and the laziest policy of the steps that have persisted it.
    pub(super) sync: (SyncPolicy, SyncPolicy),
}

/// Messages and replies, in the order of the steps that led to them.
pub(super) struct Output<P: Batched> {
    pub(super) send: Vec<(ReplicaId, P::Message)>,
    pub(super) reply: Vec<(ClientId, Reply)>,
    /// For each replica, the index in `send` of its last message, and the number of its messages.
    last: BTreeMap<ReplicaId, (usize, usize)>,
}
/// The number of messages to one replica that leave as single datagrams. More could overflow the
/// receiver's socket buffer: later ones are merged into long messages, whose pieces have flow
/// control.
const SHORT_ONES: usize = 16;

/// The longest of these merged messages.
pub(super) const LONG: usize = 48 << 10;

impl<P: Batched> Default for Outbox<P> {
    fn default() -> Self {
        Self { waiting: VecDeque::new(), needed: Progress::default(), unwritten: None }
    }
}

impl<P: Batched> Default for Output<P> {
    fn default() -> Self {
        Self { send: Vec::new(), reply: Vec::new(), last: BTreeMap::new() }
    }
}

impl<P: Batched> Outbox<P> {
    /// Adds the effects of one step, except its timers. `last` is the number of the last record,
    /// and `is_shown` says that the replica exposes its durable state. Merged messages to a replica
    /// take at most `room` bytes.
    pub(super) fn add(
        &mut self,
        protocol: &P,
        effects: Effects<P>,
        (last, is_shown): (u64, bool),
        room: impl Fn(ReplicaId) -> usize,
    ) {
        let Effects { persist, send, reply, arm: _ } = effects;
        if let Some(Persist { durable, sync }) = persist {
            self.needed.written = last + 1;
            if sync == SyncPolicy::BeforeRelease {
                self.needed.synced = last + 1;
            }
            let (strictest, laziest) = self.unwritten.take().map_or((sync, sync), |it| it.sync);
            let sync = (strictest.min(sync), laziest.max(sync));
            let durable = Some(durable).filter(|_| !is_shown);
            self.unwritten = Some(Unwritten { durable, sync });
        }
        if send.is_empty() && reply.is_empty() {
            return;
        }
        if self.waiting.back().is_none_or(|(needed, _)| *needed != self.needed) {
            self.waiting.push_back((self.needed, Output::default()));
        }
        if let Some((_, said)) = self.waiting.back_mut() {
            said.send_all(protocol, send, room);
            said.reply.extend(reply);
        }
    }

    /// The durable state to write, if there is a new one.
    pub(super) const fn take_unwritten(&mut self) -> Option<Unwritten<P>> {
        self.unwritten.take()
    }

    /// Messages and replies that may leave now that the disk has made this `progress`.
    pub(super) fn take_ready(&mut self, progress: Progress) -> Option<Output<P>> {
        self.waiting.pop_front_if(|(needed, _)| progress.reaches(*needed)).map(|(_, said)| said)
    }

    pub(super) fn drop_messages_to(&mut self, to: ReplicaId) {
        self.waiting.iter_mut().for_each(|(_, said)| said.drop_messages_to(to));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    #[cfg(test)]
    pub(super) fn waiting_mut(&mut self) -> impl Iterator<Item = &mut (Progress, Output<P>)> {
        self.waiting.iter_mut()
    }
}
impl<P: Batched> Output<P> {
    /// Adds messages, each merged with the last one to the same replica if the protocol can.
    pub(super) fn send_all(
        &mut self,
        protocol: &P,
        messages: Vec<(ReplicaId, P::Message)>,
        room: impl Fn(ReplicaId) -> usize,
    ) {
        for (to, message) in messages {
            self.send(protocol, to, message, room(to));
        }
    }

    pub(super) fn drop_messages_to(&mut self, to: ReplicaId) {
        self.send.retain(|(receiver, _)| *receiver != to);
        // The indices have moved. Later messages are merged with each other only.
        self.last.clear();
    }

    fn send(&mut self, protocol: &P, to: ReplicaId, message: P::Message, room: usize) {
        let (last, count) = self.last.get(&to).copied().unzip();
        let count = count.unwrap_or(0);
        let room = if count < SHORT_ONES { room } else { room.max(LONG) };
        let rest = match last {
            Some(last) => protocol.coalesce(&mut self.send[last].1, message, room),
            None => Some(message),
        };
        if let Some(message) = rest {
            self.last.insert(to, (self.send.len(), count + 1));
            self.send.push((to, message));
        }
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::protocol::{Input, Protocol};
    use holdfast_models::single_leader::{Message, Participant, Persistence, SingleLeader, Timer};
    use holdfast_models::vocabulary::{
        Key, Operation, Request, RequestId, RequestOptions, Timestamp, Token, Value,
    };

    use super::*;

    const LEADER: ReplicaId = ReplicaId(0);
    const POLICY: SingleLeader = SingleLeader::majority(3);

    /// Gives an input to `leader`, and adds its effects to `outbox`. The last record is number
    /// `last`.
    fn step(
        policy: SingleLeader,
        outbox: &mut Outbox<SingleLeader>,
        (leader, last): (&mut Participant, u64),
        input: Input<SingleLeader>,
    ) {
        let mut effects = Effects::none();
        policy.step(LEADER, leader, Timestamp(1), input, &mut effects);
        outbox.add(&policy, effects, (last, false), |_| 1_000);
    }

    fn write(id: u64) -> Input<SingleLeader> {
        let value = Value::from("v".repeat(100).as_str());
        let operation = Operation::Write { key: Key::from("key"), value };
        let request = Request {
            id: RequestId(u64::MAX),
            token: Token::default(),
            operation,
            terms: RequestOptions::default(),
        };
        Input::Request { from: ClientId(u64::MAX - id), request }
    }

    fn leader() -> Participant {
        POLICY.start(LEADER, None, Timestamp(0), &mut Effects::none())
    }

    /// The number of messages that leave after this progress.
    fn sent(outbox: &mut Outbox<SingleLeader>, written: u64, synced: u64) -> usize {
        let progress = Progress { written, synced };
        std::iter::from_fn(|| outbox.take_ready(progress)).map(|said| said.send.len()).sum()
    }

    #[test]
    fn entries_for_one_replica_are_merged_into_messages_that_fit_a_datagram() {
        let (mut outbox, mut leader) = (Outbox::default(), leader());
        for id in 0..60 {
            step(POLICY, &mut outbox, (&mut leader, 0), write(id));
        }
        let said = outbox.take_ready(Progress { written: 1, synced: 1 }).expect("it is synced");
        let mut entries = BTreeMap::new();
        for (to, message) in &said.send {
            let length = postcard::to_stdvec(message).expect("memory is enough").len();
            assert!(length <= 1_000, "{length} bytes");
            if let Message::Append { entries: carried, .. } = message {
                *entries.entry(*to).or_insert(0) += carried.len();
            }
        }
        assert_eq!(entries, BTreeMap::from([(ReplicaId(1), 60), (ReplicaId(2), 60)]));
        assert!(said.send.len() < 40, "{} messages", said.send.len());
    }

    #[test]
    fn messages_wait_for_the_records_of_their_own_and_earlier_steps_only() {
        let (mut outbox, mut leader) = (Outbox::default(), leader());
        let heartbeat = || Input::Timeout(Timer::Heartbeat);
        step(POLICY, &mut outbox, (&mut leader, 0), heartbeat());
        step(POLICY, &mut outbox, (&mut leader, 0), write(1));
        assert_eq!(sent(&mut outbox, 0, 0), 2, "the heartbeat depends on nothing");
        step(POLICY, &mut outbox, (&mut leader, 1), write(2));
        step(POLICY, &mut outbox, (&mut leader, 2), heartbeat());
        assert_eq!(sent(&mut outbox, 2, 0), 0);
        assert_eq!(sent(&mut outbox, 2, 1), 2, "the first write");
        assert!(sent(&mut outbox, 2, 2) >= 2, "the second, and a heartbeat that repeats both");
        assert!(outbox.is_empty());
    }

    #[test]
    fn entries_of_a_leader_that_awaits_its_own_disk_leave_before_they_are_synced() {
        let policy = SingleLeader { persistence: Persistence::InParallel, ..POLICY };
        let (mut outbox, mut leader) = (Outbox::default(), leader());
        step(policy, &mut outbox, (&mut leader, 0), write(1));
        assert_eq!(sent(&mut outbox, 0, 0), 0, "a restart would forget them");
        assert_eq!(sent(&mut outbox, 1, 0), 2);
        let unwritten = outbox.take_unwritten().expect("it is new");
        assert_eq!(unwritten.sync, (SyncPolicy::Lazy, SyncPolicy::Lazy));
    }
}
