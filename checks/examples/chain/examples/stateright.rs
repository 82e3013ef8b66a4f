//! The same protocol written for Stateright's actors, for comparison:
//! `cargo run --example stateright`.
//!
//! Reads are served either at the tail or at any replica. Crashes are left out, because Stateright
//! would also crash the clients, which would then reuse their request numbers. Stateright's clients
//! contact any server, so the servers forward requests.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::Serialize;
use stateright::actor::register::{RegisterActor, RegisterMsg, RegisterMsg::*};
use stateright::actor::{Actor, ActorModel, Id, Network, Out};
use stateright::report::WriteReporter;
use stateright::semantics::LinearizabilityTester;
use stateright::semantics::register::Register;
use stateright::{Checker, Expectation, Model};

#[derive(Clone)]
struct Chain {
    replicas: usize,
    reads_anywhere: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Entry {
    number: u64,
    value: char,
    client: Id,
    request: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Internal {
    Entry(Entry),
    Write { client: Id, request: u64, value: char },
    Read { client: Id, request: u64 },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct Replica {
    latest: Option<Entry>,
    taken: BTreeMap<Id, Entry>,
}

const HEAD: usize = 0;

impl Actor for Chain {
    type Msg = RegisterMsg<u64, char, Internal>;
    type State = Replica;
    type Timer = ();
    type Random = ();
    type Storage = Replica;

    fn on_start(&self, _: Id, disk: &Option<Replica>, _: &mut Out<Self>) -> Replica {
        disk.clone().unwrap_or_default()
    }

    fn on_msg(
        &self,
        me: Id,
        replica: &mut Cow<'_, Replica>,
        from: Id,
        message: Self::Msg,
        out: &mut Out<Self>,
    ) {
        let before = replica.clone();
        match message {
            Put(request, value) if me == Id::from(HEAD) => {
                self.write(me, replica, from, request, value, out);
            }
            Put(request, value) => {
                let write = Internal::Write { client: from, request, value };
                out.send(Id::from(HEAD), RegisterMsg::Internal(write));
            }
            Get(request) if self.reads_anywhere || me == self.tail() => {
                out.send(from, GetOk(request, shown(replica)));
            }
            Get(request) => {
                let read = Internal::Read { client: from, request };
                out.send(self.tail(), RegisterMsg::Internal(read));
            }
            RegisterMsg::Internal(Internal::Read { client, request }) => {
                out.send(client, GetOk(request, shown(replica)));
            }
            RegisterMsg::Internal(Internal::Entry(entry)) => self.pass(me, replica, entry, out),
            RegisterMsg::Internal(Internal::Write { client, request, value }) => {
                self.write(me, replica, client, request, value, out);
            }
            PutOk(_) | GetOk(..) => {}
        }
        if *replica != before {
            out.save(replica.clone().into_owned());
        }
    }
}

impl Chain {
    fn tail(&self) -> Id {
        Id::from(self.replicas - 1)
    }

    fn write(
        &self,
        me: Id,
        replica: &mut Cow<'_, Replica>,
        client: Id,
        request: u64,
        value: char,
        out: &mut Out<Self>,
    ) {
        if let Some(entry) = take(replica.to_mut(), client, request, value) {
            self.pass(me, replica, entry, out);
        }
    }

    fn pass(&self, me: Id, replica: &mut Cow<'_, Replica>, entry: Entry, out: &mut Out<Self>) {
        if replica.latest.as_ref().is_none_or(|known| known.number < entry.number) {
            replica.to_mut().latest = Some(entry.clone());
        }
        if me == self.tail() {
            out.send(entry.client, PutOk(entry.request));
        } else {
            let next = Id::from(usize::from(me) + 1);
            out.send(next, RegisterMsg::Internal(Internal::Entry(entry)));
        }
    }
}

fn take(replica: &mut Replica, client: Id, request: u64, value: char) -> Option<Entry> {
    if let Some(entry) = replica.taken.get(&client).filter(|entry| entry.request >= request) {
        return (entry.request == request).then(|| entry.clone());
    }
    let number = 1 + replica.taken.values().map(|entry| entry.number).max().unwrap_or(0);
    let entry = Entry { number, value, client, request };
    replica.taken.insert(client, entry.clone());
    Some(entry)
}

fn shown(replica: &Replica) -> char {
    replica.latest.as_ref().map_or_else(char::default, |entry| entry.value)
}

fn check(chain: &Chain) {
    let servers = chain.replicas;
    ActorModel::new((), LinearizabilityTester::new(Register(char::default())))
        .actors((0..servers).map(|_| RegisterActor::Server(chain.clone())))
        .actors((0..3).map(|_| RegisterActor::Client { put_count: 1, server_count: servers }))
        .init_network(Network::new_unordered_nonduplicating([]))
        .property(Expectation::Always, "linearizable", |_, state| {
            state.history.serialized_history().is_some()
        })
        .property(Expectation::Sometimes, "a read finds a value", |_, state| {
            let mut replies = state.network.iter_deliverable();
            replies.any(|sent| matches!(sent.msg, GetOk(_, value) if *value != char::default()))
        })
        .record_msg_in(RegisterMsg::record_returns)
        .record_msg_out(RegisterMsg::record_invocations)
        .checker()
        .threads(2)
        .spawn_bfs()
        .report(&mut WriteReporter::new(&mut std::io::stdout()));
}

fn main() {
    for reads_anywhere in [false, true] {
        println!("reads anywhere: {reads_anywhere}");
        check(&Chain { replicas: 3, reads_anywhere });
    }
}
