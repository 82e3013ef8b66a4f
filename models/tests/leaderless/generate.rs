//! Generates arbitrary configurations and inputs for tests, including ones that make no sense.

use holdfast_laws::Laws;
use holdfast_laws::generate::{authors, choice, contents, keys, numbers, replicas};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

use holdfast_contract::vocabulary::{Context, ReplicaSet, Version};
use holdfast_leaderless::{
    Cell, Homes, Leaderless, Message, Part, Piece, Register, Tag, Timer, Versions,
};

const VERSIONS: &[Versions] = &[
    Versions::SingleWriter,
    Versions::Query,
    Versions::WallClock,
    Versions::CommitWait { uncertainty: 1 },
    Versions::HybridClock,
    Versions::HybridClockWithToken,
    Versions::Siblings,
];
const TIMERS: &[Timer] = &[
    Timer::Resend,
    Timer::Fallback,
    Timer::Deadline,
    Timer::CommitWait,
    Timer::Handoff,
    Timer::ExpireHints,
    Timer::Compare,
    Timer::Reap,
];

fn versions() -> impl Strategy<Value = Version> {
    (numbers(), 0..2_u64, authors(), replicas()).prop_map(|(time, tick, author, origin)| Version {
        time,
        tick,
        author,
        origin,
    })
}

fn registers() -> impl Strategy<Value = Register> {
    let cell = (versions(), contents()).prop_map(|(version, value)| Cell { version, value });
    vec(cell, 0..3).prop_map(|mut cells| {
        cells.sort();
        let mut seen = Context::default();
        cells.iter().for_each(|cell: &Cell| seen.insert(cell.version.dot()));
        Register { cells, seen }
    })
}

fn tags() -> impl Strategy<Value = Tag> {
    (authors(), 0..2_u64, homes()).prop_map(|(author, incarnation, homes)| Tag {
        author,
        incarnation,
        homes,
    })
}

fn homes() -> impl Strategy<Value = Homes> {
    let members = vec(0..5_u8, 0..4);
    prop_oneof![
        2 => Just(Homes::default()),
        2 => (1..3_u8).prop_map(|count| Homes { changes: 0, members: ReplicaSet::first(count) }),
        1 => (1..4_u64, members).prop_map(|(changes, members)| Homes {
            changes,
            members: ReplicaSet::of(&members),
        }),
    ]
}

fn pieces() -> impl Strategy<Value = Piece> {
    (vec((keys(), registers()), 0..3), option::of(keys()))
        .prop_map(|(registers, last)| Piece { registers, last })
}

pub(super) fn laws() -> Laws<Leaderless> {
    Laws::new(configurations(), messages(), select(TIMERS))
}

fn configurations() -> impl Strategy<Value = Leaderless> {
    let sizes = (1..4_u8, 0..2_u8, 1..4_u8, 1..4_u8, 1..3_u16);
    let rules = (select(VERSIONS), choice(), choice(), choice(), choice());
    let more = (choice(), choice(), choice(), choice(), choice());
    (sizes, rules, more).prop_map(|(sizes, rules, more)| {
        let (copies, spare, write_quorum, read_quorum, batch) = sizes;
        let (versions, ties, write_back, fallback, hints) = rules;
        let (anti_entropy, partial, deletion, agreement, membership) = more;
        Leaderless {
            replicas: copies + spare,
            copies,
            write_quorum,
            read_quorum,
            versions,
            ties,
            write_back,
            fallback,
            hints,
            anti_entropy,
            partial,
            deletion,
            agreement,
            membership,
            batch,
            ..Leaderless::majority(copies)
        }
    })
}

fn messages() -> impl Strategy<Value = Message> {
    let held = || vec(versions(), 0..3);
    let range = || (option::of(keys()), option::of(keys()));
    prop_oneof![
        (tags(), keys()).prop_map(|(tag, key)| Message::Ask { tag, key }),
        (tags(), registers()).prop_map(|(tag, register)| Message::Answer { tag, register }),
        (tags(), keys(), registers()).prop_map(|(tag, key, register)| Message::Store {
            tag,
            key,
            register
        }),
        (tags(), held()).prop_map(|(tag, versions)| Message::Stored { tag, versions }),
        (keys(), registers()).prop_map(|(key, register)| Message::Repair { key, register }),
        (tags(), replicas(), keys(), registers()).prop_map(|(tag, owner, key, register)| {
            Message::Keep { tag, owner, key, register }
        }),
        (tags(), replicas(), held()).prop_map(|(tag, owner, versions)| Message::Kept {
            tag,
            owner,
            versions
        }),
        (keys(), registers()).prop_map(|(key, register)| Message::HandOver { key, register }),
        (keys(), held()).prop_map(|(key, versions)| Message::HandedOver { key, versions }),
        (keys(), versions()).prop_map(|(key, version)| Message::Reap { key, version }),
        (range(), vec((keys(), 0..3_u64, 0..2_u64), 0..3)).prop_map(|((after, last), parts)| {
            let inner = parts.into_iter().map(|(key, keys, digest)| (Some(key), keys, digest));
            let parts = inner.chain([(last, 1, 1)]);
            let part = |(last, keys, digest)| Part { last, keys, digest };
            Message::Compare { after, parts: parts.map(part).collect() }
        }),
        (range(), vec((keys(), held()), 0..3))
            .prop_map(|((after, last), versions)| Message::Summary { after, last, versions }),
        vec(keys(), 0..3).prop_map(|keys| Message::Fetch { keys }),
        (tags(), keys(), versions()).prop_map(|(tag, key, ballot)| Message::Prepare {
            tag,
            key,
            ballot
        }),
        (tags(), versions(), registers()).prop_map(|(tag, ballot, register)| Message::Promise {
            tag,
            ballot,
            register
        }),
        (tags(), keys(), registers()).prop_map(|(tag, key, register)| Message::Propose {
            tag,
            key,
            register
        }),
        (tags(), versions()).prop_map(|(tag, ballot)| Message::Accepted { tag, ballot }),
        (tags(), versions(), versions()).prop_map(|(tag, ballot, promised)| Message::Preempted {
            tag,
            ballot,
            promised
        }),
        (tags(), option::of(keys())).prop_map(|(tag, after)| Message::Gather { tag, after }),
        (tags(), option::of(keys()), pieces()).prop_map(|(tag, after, piece)| Message::Gathered {
            tag,
            after,
            piece
        }),
        (tags(), pieces()).prop_map(|(tag, piece)| Message::Settle { tag, piece }),
        (tags(), option::of(keys())).prop_map(|(tag, last)| Message::Settled { tag, last }),
        homes().prop_map(|homes| Message::Outdated { homes }),
        numbers().prop_map(Message::Disregard),
        numbers().prop_map(Message::Disregarded),
        (numbers(), option::of(keys()))
            .prop_map(|(nonce, after)| Message::Recover { nonce, after }),
        (numbers(), option::of(keys()), pieces(), vec((keys(), versions()), 0..2)).prop_map(
            |(nonce, after, piece, promised)| {
                Message::Recovered { nonce, after, piece, promised }
            }
        ),
    ]
}
