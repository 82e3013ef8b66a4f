//! A lock server that grants leases, and a storage that its clients write to.
//!
//! A lease ends by itself, so a client that dies blocks others only until then. A client that is
//! only slow may still believe in its lease. So each lease has a token, greater than all before,
//! and the storage refuses a write whose token is older than one that it has seen.

use std::collections::{BTreeMap, VecDeque};

use holdfast::prelude::*;
use serde::{Deserialize, Serialize};

pub const SERVER: ReplicaId = ReplicaId(0);
pub const STORAGE: ReplicaId = ReplicaId(1);

/// The configuration.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Locks {
    pub replicas: u8,
    /// How long a lease lasts, in ticks of the lock server's clock. A tick of a node is a
    /// millisecond.
    pub lease: u64,
    pub expiry: Expiry,
    pub fencing: Fencing,
}

/// When the next client gets a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Expiry {
    /// When the present one has ended.
    InTime,
    /// At once.
    Ignored,
    /// When the present one is given back.
    Never,
}

/// Whether the storage refuses old tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Fencing {
    Checked,
    Ignored,
}

/// Requests to the lock server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LockCall {
    /// Answered once the client has a lease.
    Acquire,
    Release {
        token: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum LockAnswer {
    Granted { token: u64 },
    Released,
}

/// Requests to the storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StorageCall {
    Write { token: u64, value: u64 },
    Read,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum StorageAnswer {
    Written,
    /// A later lease has written.
    Stale,
    Found(Option<u64>),
}

/// A participant, all of it on disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Participant {
    Server(Server),
    Storage(Storage),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Server {
    pub lease: Option<Lease>,
    /// The greatest token so far.
    token: u64,
    /// Requests that wait for a lease.
    queue: VecDeque<(ClientId, RequestId)>,
    /// The latest answer to each client, for requests that arrive again.
    answered: BTreeMap<ClientId, (RequestId, LockAnswer)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Lease {
    pub token: u64,
    /// By the lock server's clock.
    pub until: Timestamp,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Storage {
    /// The greatest token that has written.
    token: u64,
    value: Option<u64>,
    answered: BTreeMap<ClientId, (RequestId, StorageAnswer)>,
}

/// The two send each other nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Nothing {}

/// Clients wait for a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LookAgain;

impl Protocol for Locks {
    type Replica = Participant;
    type Durable = Participant;
    type Message = Nothing;
    type Timer = LookAgain;

    fn replicas(&self) -> u8 {
        self.replicas
    }

    fn purpose(&self, LookAgain: LookAgain) -> Purpose {
        Purpose::Progress
    }

    fn start(
        &self,
        me: ReplicaId,
        durable: Option<&Participant>,
        _: Timestamp,
        effects: &mut Effects<Self>,
    ) -> Participant {
        let participant = durable.cloned().unwrap_or_else(|| match me {
            SERVER => Participant::Server(Server::default()),
            _ => Participant::Storage(Storage::default()),
        });
        if matches!(&participant, Participant::Server(server) if !server.queue.is_empty()) {
            effects.arm.push(LookAgain);
        }
        participant
    }

    fn step(
        &self,
        _: ReplicaId,
        participant: &mut Participant,
        now: Timestamp,
        input: Input<Self>,
        effects: &mut Effects<Self>,
    ) {
        let before = participant.clone();
        match (&mut *participant, input) {
            (Participant::Server(server), Input::Request { from, request }) => {
                match request.operation.as_custom() {
                    Some(call) => self.lock(server, now, (from, request.id), call, effects),
                    None => refuse(from, &request, STORAGE, effects),
                }
            }
            (Participant::Storage(storage), Input::Request { from, request }) => {
                match request.operation.as_custom() {
                    Some(call) => storage.answer(self.fencing, (from, request.id), call, effects),
                    None => refuse(from, &request, SERVER, effects),
                }
            }
            (Participant::Server(server), Input::Timeout(LookAgain)) => {
                self.grant(server, now, effects);
            }
            (Participant::Storage(_), Input::Timeout(LookAgain)) => {}
            (_, Input::Message { message, .. }) => match message {},
        }
        if *participant != before {
            let sync = SyncPolicy::BeforeRelease;
            effects.persist = Some(Persist { durable: participant.clone(), sync });
        }
    }
}

/// Names the participant that answers such requests.
fn refuse(from: ClientId, request: &Request, other: ReplicaId, effects: &mut Effects<Locks>) {
    let refusal = Refusal::NotLeader { leader: Some(other) };
    effects.reply.push((from, Reply::new(request.id, Outcome::Refused(refusal))));
}

impl Locks {
    fn lock(
        &self,
        server: &mut Server,
        now: Timestamp,
        (client, request): (ClientId, RequestId),
        call: LockCall,
        effects: &mut Effects<Self>,
    ) {
        match server.answered.get(&client) {
            // The client has sent a later request.
            Some((latest, _)) if *latest > request => return,
            Some((latest, answer)) if *latest == request => {
                return effects.reply.push((client, Reply::new(request, Outcome::custom(answer))));
            }
            Some(_) | None => {}
        }
        match call {
            LockCall::Acquire => {
                if !server.queue.contains(&(client, request)) {
                    server.queue.push_back((client, request));
                }
                self.grant(server, now, effects);
            }
            LockCall::Release { token } => {
                server.lease = server.lease.filter(|lease| lease.token != token);
                server.answer(client, request, LockAnswer::Released, effects);
            }
        }
    }

    /// Gives a lease to the client that has waited longest, if there is none.
    fn grant(&self, server: &mut Server, now: Timestamp, effects: &mut Effects<Self>) {
        let is_held = server.lease.is_some_and(|lease| match self.expiry {
            Expiry::InTime => now < lease.until,
            Expiry::Ignored => false,
            Expiry::Never => true,
        });
        if !is_held && let Some((client, request)) = server.queue.pop_front() {
            server.token += 1;
            let (token, until) = (server.token, now.plus(self.lease));
            server.lease = Some(Lease { token, until });
            server.answer(client, request, LockAnswer::Granted { token }, effects);
        }
        if !server.queue.is_empty() {
            effects.arm.push(LookAgain);
        }
    }
}

impl Server {
    fn answer(
        &mut self,
        client: ClientId,
        request: RequestId,
        answer: LockAnswer,
        effects: &mut Effects<Locks>,
    ) {
        self.answered.insert(client, (request, answer));
        effects.reply.push((client, Reply::new(request, Outcome::custom(&answer))));
    }
}

impl Storage {
    fn answer(
        &mut self,
        fencing: Fencing,
        (client, request): (ClientId, RequestId),
        call: StorageCall,
        effects: &mut Effects<Locks>,
    ) {
        let answer = match self.answered.get(&client) {
            Some((latest, _)) if *latest > request => return,
            Some((latest, answer)) if *latest == request => *answer,
            Some(_) | None => self.execute(fencing, call),
        };
        self.answered.insert(client, (request, answer));
        effects.reply.push((client, Reply::new(request, Outcome::custom(&answer))));
    }

    fn execute(&mut self, fencing: Fencing, call: StorageCall) -> StorageAnswer {
        match call {
            StorageCall::Write { token, .. }
                if token < self.token && fencing == Fencing::Checked =>
            {
                StorageAnswer::Stale
            }
            StorageCall::Write { token, value } => {
                self.token = self.token.max(token);
                self.value = Some(value);
                StorageAnswer::Written
            }
            StorageCall::Read => StorageAnswer::Found(self.value),
        }
    }
}
