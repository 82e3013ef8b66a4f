//! Chain replication (van Renesse & Schneider 2004), without the replacement of failed replicas.
//!
//! The head numbers the writes and passes them on. The tail acknowledges them to the clients, so an
//! acknowledged write is stored by all replicas. A client that gets no answer asks the head again.

use std::collections::BTreeMap;

use holdfast::prelude::*;
use serde::{Deserialize, Serialize};

/// The configuration.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Chain {
    pub replicas: u8,
    pub reads: Reads,
    pub disk: Disk,
}

/// Which replicas answer reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Reads {
    TailOnly,
    Anywhere,
}

/// When a replica has written its state safely.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Disk {
    /// Before it sends anything.
    Synced,
    /// Some time later: it is lost if the machine loses power.
    Cached,
}

/// A numbered write on its way down the chain.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Entry {
    pub number: u64,
    pub key: Key,
    pub value: Value,
    pub client: ClientId,
    pub request: RequestId,
}

/// The state of a replica, all of it on disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Replica {
    /// The latest entry of each key.
    pub store: BTreeMap<Key, Entry>,
    /// At the head: the latest entry of each client.
    taken: BTreeMap<ClientId, Entry>,
}

/// Clients repeat lost requests, so no timer is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Timer {}

const HEAD: ReplicaId = ReplicaId(0);

impl Protocol for Chain {
    type Replica = Replica;
    type Durable = Replica;
    type Message = Entry;
    type Timer = Timer;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, timer: Timer) -> Purpose {
        match timer {}
    }

    fn start(
        &self,
        _: ReplicaId,
        durable: Option<&Replica>,
        _: Timestamp,
        _: &mut Effects<Self>,
    ) -> Replica {
        durable.cloned().unwrap_or_default()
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
            Input::Message { message, .. } => self.pass(me, replica, message, effects),
            Input::Timeout(timer) => match timer {},
        }
        if *replica != before {
            let sync = match self.disk {
                Disk::Synced => SyncPolicy::BeforeRelease,
                Disk::Cached => SyncPolicy::Lazy,
            };
            effects.persist = Some(Persist { durable: replica.clone(), sync });
        }
    }
}

impl Chain {
    pub fn tail(&self) -> ReplicaId {
        ReplicaId(self.replicas - 1)
    }

    fn request(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        client: ClientId,
        request: Request,
        effects: &mut Effects<Self>,
    ) {
        let elsewhere = |leader| Outcome::Refused(Refusal::NotLeader { leader: Some(leader) });
        let outcome = match request.operation {
            Operation::Read { key } if me == self.tail() || self.reads == Reads::Anywhere => {
                Outcome::Found(replica.store.get(&key).map(|entry| entry.value.clone()))
            }
            Operation::Read { .. } => elsewhere(self.tail()),
            Operation::Write { key, value } if me == HEAD => {
                if let Some(entry) = replica.taken(client, request.id, key, value) {
                    self.pass(me, replica, entry, effects);
                }
                return;
            }
            Operation::Write { .. } => elsewhere(HEAD),
            _ => Outcome::Refused(Refusal::Unsupported),
        };
        effects.reply.push((client, Reply::new(request.id, outcome)));
    }

    /// Stores an entry, unless it has a later one of the key, and sends it to the next replica. The
    /// tail acknowledges it to the client.
    fn pass(
        &self,
        me: ReplicaId,
        replica: &mut Replica,
        entry: Entry,
        effects: &mut Effects<Self>,
    ) {
        if !replica.holds(&entry) {
            replica.store.insert(entry.key.clone(), entry.clone());
        }
        if me == self.tail() {
            effects.reply.push((entry.client, Reply::new(entry.request, Outcome::Done)));
        } else {
            effects.send.push((ReplicaId(me.0 + 1), entry));
        }
    }
}

impl Replica {
    /// Whether it stores `entry`, or a later one of that key.
    pub fn holds(&self, entry: &Entry) -> bool {
        self.store.get(&entry.key).is_some_and(|known| known.number >= entry.number)
    }

    /// The entry of a request: the same one for every copy of the request. Nothing if the client
    /// has sent a later request.
    fn taken(
        &mut self,
        client: ClientId,
        request: RequestId,
        key: Key,
        value: Value,
    ) -> Option<Entry> {
        if let Some(entry) = self.taken.get(&client).filter(|entry| entry.request >= request) {
            return (entry.request == request).then(|| entry.clone());
        }
        let number = 1 + self.taken.values().map(|entry| entry.number).max().unwrap_or(0);
        let entry = Entry { number, key, value, client, request };
        self.taken.insert(client, entry.clone());
        Some(entry)
    }
}
