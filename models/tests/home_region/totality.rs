//! Property tests of the laws that every protocol must obey, with random settings and inputs. For
//! example, a handler must accept every input in every state, and must be deterministic.

use holdfast_laws::Laws;
use holdfast_laws::generate::{
    authors, choice, clients, contents, keys, numbers, recovery_messages, replicas, requests,
};
use proptest::collection::{btree_map, vec};
use proptest::option;
use proptest::prelude::*;

use holdfast_contract::vocabulary::{ClientId, Epoch, Map, Outcome, Reply, RequestId, Value};
use holdfast_home_region::{
    Answered, Change, Entry, HomeRegion, Message, Record, Settled, Stamp, Timer, Told,
};

fn settled() -> impl Strategy<Value = Settled> {
    authors().prop_map(|author| Settled { author, outcome: Outcome::Done })
}

fn answered() -> impl Strategy<Value = Map<ClientId, Answered>> {
    vec((clients(), numbers(), numbers()), 0..3).prop_map(|all| {
        let mut map = Map::default();
        for (client, request, time) in all {
            let request = RequestId(request);
            map.insert(client, Answered { request, outcome: Outcome::Done, time });
        }
        map
    })
}

fn versions() -> impl Strategy<Value = (Stamp, Option<Value>)> {
    (numbers(), numbers(), replicas(), contents())
        .prop_map(|(epoch, time, home, value)| (Stamp { epoch: Epoch(epoch), time, home }, value))
}

fn changes() -> impl Strategy<Value = Change> {
    prop_oneof![
        (contents(), settled()).prop_map(|(value, settled)| Change::Put { value, settled }),
        settled().prop_map(Change::Keep),
        (replicas(), option::of(versions()), answered())
            .prop_map(|(to, latest, answered)| Change::Move { to, latest, answered }),
    ]
}

fn entries() -> impl Strategy<Value = Entry> {
    (numbers(), numbers(), keys(), numbers(), changes()).prop_map(
        |(number, time, key, epoch, change)| {
            let epoch = Epoch(epoch);
            Entry { number, time, key, epoch, change }
        },
    )
}

fn states() -> impl Strategy<Value = Told> {
    let counts = || btree_map(replicas(), numbers(), 0..3);
    let records = vec((keys(), replicas(), versions()), 0..3).prop_map(|all| {
        let mut map = Map::default();
        for (key, home, (stamp, value)) in all {
            let versions = [(stamp, value)].into_iter().collect();
            map.insert(key, Record { home, epoch: stamp.epoch, versions });
        }
        map
    });
    (numbers(), counts(), counts(), records, answered()).prop_map(
        |(time, applied, closed, records, answered)| Told {
            time,
            applied,
            closed,
            records,
            answered,
            generations: Default::default(),
        },
    )
}

fn laws() -> Laws<HomeRegion> {
    Laws::new(configurations(), messages(), timers())
}

fn configurations() -> impl Strategy<Value = HomeRegion> {
    (1..4_u8, choice(), choice(), choice()).prop_map(|(replicas, homing, disaster, read)| {
        HomeRegion { homing, disaster, read, ..HomeRegion::fixed(replicas) }
    })
}

fn messages() -> impl Strategy<Value = Message> {
    prop_oneof![
        vec(entries(), 0..4).prop_map(Message::Entries),
        (numbers(), numbers(), numbers()).prop_map(|(applied, made, time)| Message::Have {
            applied,
            made,
            time
        }),
        (clients(), requests(), replicas(), numbers()).prop_map(|(client, request, by, epoch)| {
            Message::Forward { client, request, by, epoch: Epoch(epoch) }
        }),
        authors().prop_map(|author| Message::Answer {
            client: author.client,
            reply: Reply::new(author.request, Outcome::Done),
        }),
        recovery_messages(states()).prop_map(Message::Recovery),
        states().prop_map(Message::Relay),
        (0..5_u8, numbers()).prop_map(|(id, applied)| Message::AskRelay {
            silent: holdfast_contract::vocabulary::ReplicaId(id),
            applied
        }),
    ]
}

fn timers() -> impl Strategy<Value = Timer> {
    prop_oneof![Just(Timer::Gossip), replicas().prop_map(Timer::Silence)]
}

#[test]
fn every_input_is_legal_in_every_state() {
    laws().every_input_is_legal();
}

#[test]
fn the_same_inputs_lead_to_the_same_state() {
    laws().steps_are_deterministic();
}

#[test]
fn messages_of_no_other_replica_are_ignored() {
    laws().strangers_are_ignored(|bench| vec![bench.protocol.replicas, bench.me.0]);
}

#[test]
fn an_only_replica_never_recovers() {
    laws().an_only_replica_never_recovers();
}

#[test]
fn obsolete_messages_stay_obsolete() {
    laws().obsolete_messages_stay_obsolete(laws().lives(), |_, _| true);
}
