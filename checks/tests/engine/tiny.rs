//! A frame for protocols of a few lines. Each has two replicas, whose states are lists of numbers,
//! and comes in a correct and a buggy version.

use std::hash::{Hash, Hasher};

use holdfast_models::cluster::Narrate;
use holdfast_models::protocol::{Effects, Input, Persist, Protocol, Purpose, SyncPolicy};
use holdfast_models::vocabulary::{ClientId, Outcome, ReplicaId, Reply, RequestId, Timestamp};

/// The number that `doubting` appends to a disk that has lost synced data.
pub(super) const RECOVERING: u8 = 99;

#[derive(Clone, Copy, Debug)]
pub(super) struct Tiny {
    pub(super) handler: fn(&mut StepContext<'_>, Event),
    pub(super) is_buggy: bool,
    /// Whether the disk reports how many numbers it has synced.
    pub(super) has_notices: bool,
}

/// An input. A write stands for the number `10 * client + request`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Event {
    Start { is_restart: bool },
    Write(u8),
    Message(u8),
    Synced(u8),
    Timeout(Purpose),
}

/// One step of a replica.
pub(super) struct StepContext<'a> {
    pub(super) is_first: bool,
    pub(super) is_buggy: bool,
    pub(super) now: u8,
    pub(super) log: &'a mut Vec<u8>,
    effects: &'a mut Effects<Tiny>,
}

impl StepContext<'_> {
    /// Adds a number that is not in the log yet. Returns whether it was new.
    pub(super) fn add(&mut self, number: u8) -> bool {
        let is_new = !self.log.contains(&number);
        self.log.extend(is_new.then_some(number));
        is_new
    }

    pub(super) fn save(&mut self, sync: SyncPolicy) {
        self.effects.persist = Some(Persist { durable: self.log.clone(), sync });
    }

    pub(super) fn send(&mut self, number: u8) {
        self.effects.send.push((ReplicaId(self.is_first.into()), number));
    }

    pub(super) fn answer(&mut self, write: u8) {
        let reply = Reply::new(RequestId((write % 10).into()), Outcome::Done);
        self.effects.reply.push((ClientId((write / 10).into()), reply));
    }

    pub(super) fn arm(&mut self, timer: Purpose) {
        self.effects.arm.push(timer);
    }
}

impl Tiny {
    fn handle(
        &self,
        (me, now): (ReplicaId, Timestamp),
        log: &mut Vec<u8>,
        event: Event,
        effects: &mut Effects<Self>,
    ) {
        let (is_first, is_buggy, now) = (me.0 == 0, self.is_buggy, now.0 as u8);
        (self.handler)(&mut StepContext { is_first, is_buggy, now, log, effects }, event);
    }
}

impl Protocol for Tiny {
    type Replica = Vec<u8>;
    type Durable = Vec<u8>;
    type Message = u8;
    type Timer = Purpose;

    fn replicas(&self) -> u8 {
        2
    }

    fn purpose(&self, timer: Purpose) -> Purpose {
        timer
    }

    fn start(
        &self,
        me: ReplicaId,
        disk: Option<&Vec<u8>>,
        now: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Vec<u8> {
        let mut log = disk.cloned().unwrap_or_default();
        effects.persist = Some(Persist { durable: log.clone(), sync: SyncPolicy::BeforeRelease });
        self.handle((me, now), &mut log, Event::Start { is_restart: disk.is_some() }, effects);
        log
    }

    fn doubting(&self, disk: &Vec<u8>, is_short: bool, _: u64) -> Option<Vec<u8>> {
        is_short.then(|| [disk, &[RECOVERING][..]].concat())
    }

    /// A save writes the new numbers one by one.
    fn half_saved(&self, earlier: &Vec<u8>, later: &Vec<u8>) -> Option<Vec<u8>> {
        (later.len() > earlier.len() + 1).then(|| later[..=earlier.len()].to_vec())
    }

    fn synced(&self, disk: &Vec<u8>) -> Option<u8> {
        self.has_notices.then_some(disk.len() as u8)
    }

    fn step(
        &self,
        me: ReplicaId,
        log: &mut Vec<u8>,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let event = match input {
            Input::Request { from, request } => Event::Write((10 * from.0 + request.id.0) as u8),
            Input::Message { from, message } if from == me => Event::Synced(message),
            Input::Message { message, .. } => Event::Message(message),
            Input::Timeout(timer) => Event::Timeout(timer),
        };
        self.handle((me, now), log, event, effects);
    }
}

impl Narrate for Tiny {}

// A cluster has one configuration, and functions have no reliable equality.

impl PartialEq for Tiny {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Tiny {}

impl Hash for Tiny {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
