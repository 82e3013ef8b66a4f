//! Primary-backup replication: replica 0 takes the writes and copies them to the others.

use std::collections::{BTreeMap, BTreeSet};

use holdfast::prelude::*;
use serde::{Deserialize, Serialize};

/// The configuration. Each field is a flag of `ask`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PrimaryBackup {
    pub replicas: u8,
    pub acknowledge: Acknowledge,
}

/// When the primary acknowledges a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Acknowledge {
    /// Once every backup has stored it.
    AfterBackups,
    /// Before any backup has received it.
    AtOnce,
}

/// The state of a replica, all of it on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Replica {
    /// Each key's latest entry.
    store: BTreeMap<Key, Entry>,
    /// The number of the latest entry. Only the primary counts.
    latest: u64,
    /// The latest write of each client, so that a repeated request is executed once.
    taken: BTreeMap<ClientId, RequestId>,
    /// Entries that some backup has not acknowledged, by number.
    unconfirmed: BTreeMap<u64, Unconfirmed>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    number: u64,
    key: Key,
    value: Value,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Unconfirmed {
    entry: Entry,
    missing: BTreeSet<ReplicaId>,
    client: ClientId,
    request: RequestId,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message {
    Store(Entry),
    Stored(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {
    Repeat,
}

const PRIMARY: ReplicaId = ReplicaId(0);

// An invariant is checked in every state. It usually fails many steps before a client sees anything
// wrong.
properties! { for PrimaryBackup;
    /// Replicas that store entries with the same number store the same entry.
    pub const NUMBERS_ARE_UNIQUE = invariant("numbers-are-unique", |view| {
        view.every_two_running(|one, other| {
            one.store.values().all(|a| other.store.values().all(|b| a.number != b.number || a == b))
        })
    });
}

impl Protocol for PrimaryBackup {
    type Replica = Replica;
    type Durable = Replica;
    type Message = Message;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, Timer::Repeat: Timer) -> Purpose {
        Purpose::Progress
    }

    fn start(
        &self,
        _: ReplicaId,
        durable: Option<&Replica>,
        _: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Replica {
        let replica = durable.cloned().unwrap_or_default();
        if !replica.unconfirmed.is_empty() {
            effects.arm.push(Timer::Repeat);
        }
        replica
    }

    fn step(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        _: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let before = replica.clone();
        match input {
            Input::Request { from, request } => self.request(me, replica, from, request, effects),
            Input::Message { from, message: Message::Store(entry) } => {
                effects.send.push((from, Message::Stored(entry.number)));
                replica.keep(entry);
            }
            Input::Message { from, message: Message::Stored(number) } => {
                self.stored(replica, from, number, effects);
            }
            Input::Timeout(Timer::Repeat) => replica.copy(effects),
        }
        if *replica != before {
            let sync = SyncPolicy::BeforeRelease;
            effects.persist = Some(Persist { durable: replica.clone(), sync });
        }
    }
}

impl PrimaryBackup {
    fn request(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        from: ClientId,
        request: Request,
        effects: &mut Effects<Self>,
    ) {
        let outcome = match request.operation {
            Operation::Read { key } => replica.read(&key),
            Operation::Write { .. } if me != PRIMARY => {
                Outcome::Refused(Refusal::NotLeader { leader: Some(PRIMARY) })
            }
            Operation::Write { key, value } => {
                return self.write(replica, (from, request.id), (key, value), effects);
            }
            _ => Outcome::Refused(Refusal::Unsupported),
        };
        effects.reply.push((from, Reply::new(request.id, outcome)));
    }

    /// Executes a write once, however often it arrives.
    fn write(
        &self,
        replica: &mut Replica,
        (client, request): (ClientId, RequestId),
        (key, value): (Key, Value),
        effects: &mut Effects<Self>,
    ) {
        let taken = replica.taken.get(&client).copied();
        if taken > Some(request) {
            return; // The client has moved on.
        }
        if taken < Some(request) {
            replica.latest += 1;
            let entry = Entry { number: replica.latest, key, value };
            replica.keep(entry.clone());
            replica.taken.insert(client, request);
            let missing: BTreeSet<_> = (1..self.replicas).map(ReplicaId).collect();
            if !missing.is_empty() {
                let unconfirmed = Unconfirmed { entry, missing, client, request };
                replica.unconfirmed.insert(replica.latest, unconfirmed);
            }
            replica.copy(effects);
        }
        let is_stored = replica.unconfirmed.values().all(|entry| entry.client != client);
        if is_stored || self.acknowledge == Acknowledge::AtOnce {
            effects.reply.push((client, Reply::new(request, Outcome::Done)));
        }
    }

    /// Handles a backup's acknowledgement of the entry with this number.
    fn stored(
        &self,
        replica: &mut Replica,
        from: ReplicaId,
        number: u64,
        effects: &mut Effects<Self>,
    ) {
        let Some(entry) = replica.unconfirmed.get_mut(&number) else { return };
        entry.missing.remove(&from);
        if !entry.missing.is_empty() {
            return;
        }
        if self.acknowledge == Acknowledge::AfterBackups {
            effects.reply.push((entry.client, Reply::new(entry.request, Outcome::Done)));
        }
        replica.unconfirmed.remove(&number);
    }
}

impl Replica {
    /// The value of `key`, as a read finds it.
    pub fn read(&self, key: &Key) -> Outcome {
        Outcome::Found(self.store.get(key).map(|entry| entry.value.clone()))
    }

    /// Whether every backup has acknowledged every entry of this replica.
    pub fn is_idle(&self) -> bool {
        self.unconfirmed.is_empty()
    }

    /// Stores an entry, unless it has a later one of the key.
    fn keep(&mut self, entry: Entry) {
        if self.store.get(&entry.key).is_none_or(|known| known.number < entry.number) {
            self.store.insert(entry.key.clone(), entry);
        }
    }

    /// Sends each backup the entries that it has not acknowledged, and arms a timer to repeat that.
    fn copy(&self, effects: &mut Effects<PrimaryBackup>) {
        for Unconfirmed { entry, missing, .. } in self.unconfirmed.values() {
            let message = |backup: &ReplicaId| (*backup, Message::Store(entry.clone()));
            effects.send.extend(missing.iter().map(message));
        }
        if !effects.send.is_empty() {
            effects.arm.push(Timer::Repeat);
        }
    }
}
