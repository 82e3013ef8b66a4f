//! Databases, hashes and sorted sets, where a comparison with one Redis server cannot show the
//! right answer.

use std::collections::BTreeSet;
use std::thread::scope;

use holdfast_models::vocabulary::{Operation, Outcome};
use holdfast_node::redis::{Response, Version};

use super::scripts::{connect, started};

const WITH_A_LOG: [&str; 2] = ["single-leader", "multi-leader/certification"];
const PATIENT: &str = "[clients]\ndeadline = \"60s\"";

#[test]
fn a_database_is_scanned_and_flushed_without_its_neighbours() {
    for protocol in WITH_A_LOG {
        let (nodes, leader) = started(protocol, "databases", PATIENT);
        let mut wire = connect(&nodes, (leader + 1) % 3);
        for database in [0, 2, 1] {
            wire.say(format!("SELECT {database}\r\nHSET \"\" f 1\r\nPEXPIRE \"\" 900000\r\n"));
            wire.hear("+OK\r\n:1\r\n:1\r\n");
        }
        for key in 0..100 {
            assert_eq!(wire.ask(&format!("SET {key} 1")), "+OK");
        }
        wire.say("DBSIZE\r\nSCAN 0 COUNT 200 TYPE hash\r\nFLUSHDB\r\nDBSIZE\r\n");
        wire.hear(":101\r\n*2\r\n$1\r\n0\r\n*1\r\n$0\r\n\r\n+OK\r\n:0\r\n");
        wire.say("SELECT 0\r\nDBSIZE\r\nFLUSHDB\r\nDBSIZE\r\nSELECT 2\r\nHLEN \"\"\r\nPEXPIRE \"\" 1\r\n");
        wire.hear("+OK\r\n:2\r\n+OK\r\n:0\r\n+OK\r\n:1\r\n:1\r\n");
        nodes.wait("the hash has expired unread", |_| wire.ask("DBSIZE") == ":0");
    }
}

#[test]
fn a_string_with_the_bytes_of_a_hash_stays_a_string() {
    let (nodes, leader) = started("single-leader", "tags", PATIENT);
    let mut wire = connect(&nodes, leader);
    assert_eq!(wire.ask("HSET h f 1"), ":1");
    let Ok(Outcome::Found(Some(stored))) = nodes
        .client()
        .perform(Operation::Read { key: "h".into() }, super::cluster::LIMIT)
        .map(|it| it.outcome)
    else {
        panic!("native clients see the stored form")
    };
    let encoded = |response: Response| {
        let mut bytes = Vec::new();
        response.encode(Version::Two, &mut bytes);
        bytes
    };
    let write = |name: &str, key: &str| {
        encoded(Response::Array(
            [name.as_bytes(), key.as_bytes(), stored.as_bytes()].map(Response::bulk).into(),
        ))
    };
    wire.say(write("SET", "copy"));
    wire.say("TYPE copy\r\nDEL h\r\n");
    wire.hear("+OK\r\n+string\r\n:1\r\n");
    for forgery in
        [write("SET", "h"), write("SETNX", "h"), write("APPEND", "h"), "RENAME copy h\r\n".into()]
    {
        wire.say(forgery);
        assert!(wire.line().starts_with("-ERR this string is the stored form"));
    }
    let blind = "redis.call('set', 'h', '') redis.call('append', 'h', ARGV[1])";
    wire.say(encoded(Response::Array(
        [b"EVAL", blind.as_bytes(), b"0", stored.as_bytes()].map(Response::bulk).into(),
    )));
    assert!(wire.line().starts_with("-ERR this string is the stored form"));
    // As in a store from before the first collection.
    assert_eq!(wire.ask("FLUSHALL"), "+OK");
    wire.say(write("SET", "h"));
    wire.say("HSET other f 1\r\nTYPE h\r\nGETDEL h\r\n");
    wire.hear("+OK\r\n:1\r\n+string\r\n");
    wire.hear(encoded(Response::bulk(stored.as_bytes())));
}

#[test]
fn what_a_node_lacks_fails_the_whole_transaction_and_is_counted() {
    let (nodes, leader) = started("single-leader", "unsupported", PATIENT);
    let mut wire = connect(&nodes, leader);
    for (name, call) in [
        ("large_collection", "redis.pcall('zadd', 'z', 1, ('x'):rep(2^19))"),
        ("rpush", "redis.pcall('rpush', 'l', 1)"),
        ("cmsgpack", "pcall(function() return cmsgpack end)"),
    ] {
        let error = wire.ask_long(&["EVAL", &format!("redis.call('set', 'k', 1) {call}"), "0"]);
        assert!(error.ends_with("nothing was changed"), "{error}");
        assert_eq!(
            nodes.counted(
                leader,
                &format!("holdfast_unsupported_commands_total{{command=\"{name}\"}}")
            ),
            1
        );
    }
    assert_eq!(wire.ask("EXISTS k z"), ":0");
    for (name, command) in [
        ("lpush", "LPUSH l 1"),
        ("sadd", "SADD s 1"),
        ("publish", "PUBLISH c m"),
        ("select", "SELECT 16"),
    ] {
        assert!(wire.ask(command).starts_with('-'));
        assert_eq!(
            nodes.counted(
                leader,
                &format!("holdfast_unsupported_commands_total{{command=\"{name}\"}}")
            ),
            1
        );
    }
}

#[test]
fn a_discarded_transaction_leaves_the_cache_of_scripts_alone() {
    let (nodes, leader) = started("single-leader", "discarded", PATIENT);
    let (mut wire, run) =
        (connect(&nodes, leader), "EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 0");
    wire.say(format!("EVAL return(1) 0\r\nMULTI\r\nSCRIPT FLUSH\r\nDISCARD\r\n{run}\r\nMULTI\r\nSCRIPT FLUSH\r\nEXEC\r\n{run}\r\n"));
    wire.hear(":1\r\n+OK\r\n+QUEUED\r\n+OK\r\n:1\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n-NOSCRIPT");
}

#[test]
fn each_script_on_a_key_sees_a_later_time_than_the_one_before() {
    let script = "local time = redis.call('time') time = time[1] * 1e6 + time[2] \
                  redis.call('zadd', KEYS[1], time, time) return redis.call('zrank', KEYS[1], time)";
    for (protocol, reads) in
        [(WITH_A_LOG[0], ""), (WITH_A_LOG[0], "read = \"follower\"\n"), (WITH_A_LOG[1], "")]
    {
        let (nodes, _) = started(protocol, "one-clock", &format!("{reads}{PATIENT}"));
        let add = |client: usize| {
            let mut wire = connect(&nodes, client % 3);
            Vec::from_iter((0..10).map(|_| wire.ask_long(&["EVAL", script, "1", "times"])))
        };
        let ranks: BTreeSet<_> = scope(|threads| {
            let clients: Vec<_> = (0..12).map(|it| threads.spawn(move || add(it))).collect();
            clients.into_iter().flat_map(|client| client.join().expect("it ends")).collect()
        });
        assert_eq!(ranks, (0..120).map(|rank| format!(":{rank}")).collect(), "{protocol} {reads}");
    }
}

#[test]
fn followers_are_sentinels_only_for_the_crate_that_insists_on_it() {
    let (nodes, leader) = started("single-leader", "roles", "[timers]\nsuspect = \"5s\"");
    let follower = (leader + 1) % 3;
    for (node, library, role) in [
        (leader, "redis-rs", "master"),
        (follower, "redis-rs", "sentinel"),
        (follower, "other", "master"),
    ] {
        let mut wire = connect(&nodes, node);
        wire.say(format!("CLIENT SETINFO LIB-NAME {library}\r\nROLE\r\n"));
        assert_eq!([(); 4].map(|()| wire.line())[3], role);
    }
}

#[test]
fn updates_at_a_follower_see_the_earlier_ones_although_its_reads_lag() {
    let (nodes, leader) =
        started("single-leader", "lagging", &format!("read = \"follower\"\n{PATIENT}"));
    let [mut one, mut other] = [(); 2].map(|()| connect(&nodes, (leader + 1) % 3));
    for _ in 0..10 {
        assert_eq!(
            [one.ask("ZADD z 1 m"), other.ask("ZREM z m"), one.ask("HSET h f 1")],
            [":1"; 3]
        );
        assert!(one.ask("GETDEL h").starts_with("-WRONGTYPE"));
        assert_eq!(one.ask("DEL h"), ":1");
    }
}
