//! The clients of a backlog run. Each key is a counter that only one client raises, so the right
//! answers to a read are a range of numbers.

use holdfast_contract::vocabulary::{
    ClientId, Key, Operation, Outcome, Refusal, ReplicaId, Reply, Request, RequestId,
};

use super::Expected;
use super::replicas::Replicas;

pub(super) struct Clients {
    pub(super) expected: Expected,
    all: Vec<Client>,
    counters: Vec<Counter>,
    /// The counter whose update was acknowledged last, which a read is most likely to miss.
    latest: usize,
    /// The counters that are left to read at the end. `None` while clients still update.
    unread: Option<usize>,
    /// The numbers of successful updates, and of all successful requests.
    pub(super) updates: usize,
    pub(super) answers: usize,
}

#[derive(Default)]
struct Client {
    replica: u8,
    request: u64,
    /// The number of its requests that have succeeded.
    done: usize,
    open: Option<Open>,
    has_sent: bool,
    /// The counter of its last request, if that was an update.
    updated: Option<usize>,
}

#[derive(Clone, Copy)]
enum Open {
    Update { counter: usize },
    Read { counter: usize, at_least: i64 },
}

struct Counter {
    key: Key,
    acknowledged: i64,
    /// The updates with a request id of their own, each of which may take effect.
    attempted: i64,
}

impl Clients {
    pub(super) fn new(count: usize, keys_per_client: usize, expected: Expected) -> Self {
        let client = |id| Client { replica: (id % 3) as u8, ..Client::default() };
        let counter =
            |at| Counter { key: format!("k{at}").as_str().into(), acknowledged: 0, attempted: 0 };
        let (all, counters) =
            ((0..count).map(client).collect(), (0..count * keys_per_client).map(counter).collect());
        Self { expected, all, counters, latest: 0, unread: None, updates: 0, answers: 0 }
    }

    pub(super) const fn count(&self) -> usize {
        self.all.len()
    }

    pub(super) fn keys(&self) -> Vec<Key> {
        self.counters.iter().map(|it| it.key.clone()).collect()
    }

    pub(super) const fn stop(&mut self) {
        self.unread = Some(0);
    }

    pub(super) const fn read_all(&mut self) {
        self.unread = Some(self.counters.len());
    }

    pub(super) fn are_done(&self) -> bool {
        self.unread == Some(0)
            && self.all.iter().all(|it| it.open.is_none() && it.updated.is_none())
    }

    /// Lets the clients that wait send their requests again, to the next replica if they may.
    pub(super) fn retry(&mut self) {
        for client in self.all.iter_mut().filter(|it| it.has_sent) {
            client.replica = (client.replica + u8::from(self.expected.may_move)) % 3;
            client.has_sent = false;
        }
    }

    pub(super) fn send(&mut self, replicas: &mut Replicas) {
        for id in 0..self.all.len() {
            if self.all[id].open.is_none() {
                self.all[id].open = self.next(id);
                self.renew(id);
            }
            let client = &mut self.all[id];
            let Some(open) = client.open.filter(|_| !client.has_sent) else { continue };
            let (Open::Update { counter } | Open::Read { counter, .. }) = open;
            let (key, next) =
                (self.counters[counter].key.clone(), self.counters[counter].acknowledged + 1);
            let operation = match open {
                Open::Update { .. } if self.expected.adds_once => Operation::Add { key, amount: 1 },
                Open::Update { .. } => Operation::Write { key, value: next.into() },
                Open::Read { .. } => Operation::Read { key },
            };
            client.has_sent = true;
            replicas.ask(
                ReplicaId(client.replica),
                ClientId(id as u64),
                Request::new(RequestId(client.request), operation),
            );
        }
    }

    /// Every fifth request of a client is a read, and so is its last.
    fn next(&mut self, id: usize) -> Option<Open> {
        let (done, counters) = (self.all[id].done, &self.counters);
        let read = |counter: usize, is_fresh| Open::Read {
            counter,
            at_least: if is_fresh { counters[counter].acknowledged } else { 0 },
        };
        if let Some(counter) = self.all[id].updated.take().filter(|_| self.unread.is_some()) {
            return Some(read(counter, self.expected.reads_are_fresh));
        }
        Some(match &mut self.unread {
            Some(unread) => {
                *unread = unread.checked_sub(1)?;
                read(*unread, true)
            }
            None if (id + done) % 5 == 4 => read(self.latest, self.expected.reads_are_fresh),
            None => Open::Update { counter: (id + done * self.all.len()) % counters.len() },
        })
    }

    /// Gives a client's open request a new id.
    fn renew(&mut self, id: usize) {
        self.all[id].request += 1;
        if let Some(Open::Update { counter }) = self.all[id].open {
            self.all[id].updated = Some(counter);
            self.counters[counter].attempted += 1;
        }
    }

    pub(super) fn hear(&mut self, id: ClientId, reply: &Reply) -> Result<(), String> {
        let Some(client) = self.all.get_mut(id.0 as usize) else { return Ok(()) };
        let Some(open) = client.open.filter(|_| client.request == reply.request.0) else {
            return Ok(());
        };
        match (&reply.outcome, open) {
            (Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }), _) => {
                (client.replica, client.has_sent) = (leader.0, false);
            }
            (Outcome::Refused(refusal), _)
                if !refusal.is_final() && *refusal != Refusal::Unavailable => {}
            (Outcome::Refused(_) | Outcome::Indeterminate, _) => self.renew(id.0 as usize),
            (outcome, open) => {
                (client.open, client.has_sent, client.done) = (None, false, client.done + 1);
                self.answers += 1;
                return self.check(open, outcome).map_err(|it| format!("Wrong answer: {id} {it}"));
            }
        }
        Ok(())
    }

    fn check(&mut self, open: Open, outcome: &Outcome) -> Result<(), String> {
        let (counter, at_least) = match open {
            Open::Read { counter, at_least } => (counter, at_least),
            Open::Update { counter } => {
                self.counters[counter].acknowledged += 1;
                (self.latest, self.updates) = (counter, self.updates + 1);
                (counter, self.counters[counter].acknowledged)
            }
        };
        let found = match (open, outcome) {
            (Open::Update { .. }, Outcome::Done) => return Ok(()),
            (Open::Update { .. }, Outcome::Counted(sum)) => Some(*sum),
            (Open::Read { .. }, Outcome::Found(value)) => {
                value.as_ref().map_or(Some(0), |it| it.as_number())
            }
            (_, _) => None,
        };
        let Counter { key, attempted, .. } = &self.counters[counter];
        if found.is_some_and(|it| (at_least..=*attempted).contains(&it)) {
            return Ok(());
        }
        Err(format!("finds {outcome} at {key}, which has to be between {at_least} and {attempted}"))
    }
}
