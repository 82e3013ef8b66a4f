//! Random programs that mix all types on a few keys of several databases, as plain commands,
//! transactions and scripts.

use std::net::SocketAddr;
use std::process::Command;

use holdfast_models::single_leader::SingleLeader;
use holdfast_node::redis::{COMMANDS, Expiry};

use super::{Random, Redis, answers, encode};
use crate::processes::cluster::{Processes, node};
use crate::support::cluster::Cluster;
use crate::support::{Wire, skipped};

/// Commands whose words in capitals are drawn by [`word`].
const FORMS: &str = "\
    get K, set K N, set K M nx, set K N xx, set K N get, set K N get exat T, set K N keepttl, setnx K N, getset K M, getdel K, getex K persist, \
    append K N, strlen K, incr K, mget K K K, mset K N K M, del K K, del K, exists K K, type K, rename K K, renamenx K K, \
    expireat K T, expireat K T gt, persist K, expiretime K, pexpiretime K, select D, \
    hset K M N, hset K M N M M, hset K M N M, hmset K M N M N, hsetnx K M N, hget K M, hmget K M M, hgetall K, hdel K M M, hexists K M, \
    hlen K, hkeys K, hvals K, hstrlen K M, hincrby K M N, hincrbyfloat K M F, hscan K 0 match M, \
    zadd K S M, zadd K S M S M S M, zadd K A S M, zadd K A A S M, zadd K A ch S M S M, zincrby K S M, zrem K M M, zscore K M, zmscore K M M, \
    zcard K, zcount K B B, zrank K M, zrevrank K M, zrange K N N O, zrange K 0 -1 withscores, zrange K B B byscore O O, zrevrange K N N O, \
    zrangebyscore K B B O limit N N, zrevrangebyscore K B B O, zremrangebyrank K N N, zremrangebyscore K B B, zpopmin K, zpopmax K N, \
    zinterstore K 2 K K weights N N, zunionstore K 2 K K aggregate G, zunionstore K N K K, \
    zadd names 0 M 0 M, zlexcount names L L, zrangebylex names L L O, zrevrangebylex names L L limit N N, zrange names L L bylex O, \
    zremrangebylex names L L, zscan names 0";

fn word(form: &'static str, random: &mut Random) -> &'static str {
    let choices = match form {
        "K" => "a b c d e",
        "D" => "0 0 1 15",
        "M" => "x y z xy 1",
        "N" => "0 1 1 2 3 -1 -1 -2 -9 9 x",
        "F" => "0.5 -1.25 3 1e2 x",
        "S" => "0 -0 1 1 2 -2.5 0.1 1798621866123.456 1e18 inf -inf nan",
        "B" => "-inf -inf +inf +inf 0 1 (1 2 (2 (0.1 (inf x",
        "L" => "- - + + [x (x [y (z [ x",
        "A" => "nx xx gt lt ch incr",
        "O" => "withscores withscores rev  ",
        "G" => "sum min max all",
        "T" => "4000000000 5000000000 5000000000 x",
        fixed => fixed,
    };
    random.of(&Vec::from_iter(choices.split(' ')))
}

fn program(random: &mut Random) -> Vec<Vec<String>> {
    let forms = Vec::from_iter(FORMS.split(", "));
    let (length, frame) = (1 + random.below(6), random.below(40));
    let command = |_| {
        let words = random.of(&forms).split(' ').map(|form| word(form, random));
        words.filter(|it| !it.is_empty()).map(str::to_owned).collect::<Vec<_>>()
    };
    let commands: Vec<_> = (0..length).map(command).collect();
    let line = |words: &[&str]| vec![words.iter().map(|it| (*it).to_owned()).collect::<Vec<_>>()];
    let calls: String =
        commands.iter().map(|it| format!("redis.pcall('{}'), ", it.join("', '"))).collect();
    let script = format!("return {{{calls}}}");
    match frame {
        0 => [line(&["flushdb"]), commands].concat(),
        1..3 => [line(&["multi"]), commands, line(&["discard"])].concat(),
        3..10 => [line(&["multi"]), commands, line(&["exec"])].concat(),
        10..15 => line(&["eval", &script, "0"]),
        15..20 => line(&["eval", &script, "2", "a", "b"]),
        20..24 => [
            line(&["watch", "a"]),
            commands,
            line(&["exists", "a"]),
            line(&["multi"]),
            line(&["type", "b"]),
            line(&["exec"]),
        ]
        .concat(),
        _ => [commands, line(&["dbsize"])].concat(),
    }
}

#[test]
fn every_command_of_hashes_and_sorted_sets_is_drawn() {
    for command in
        COMMANDS.iter().filter(|it| it.name.starts_with(['h', 'z']) && it.name != "hello")
    {
        assert!(FORMS.contains(&format!(" {} ", command.name)), "{}", command.name);
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn random_programs_get_the_responses_of_redis() {
    // Later releases print scores with fewer digits.
    let version = Command::new("redis-server").arg("--version").output();
    if !version.is_ok_and(|it| String::from_utf8_lossy(&it.stdout).contains("v=7.0.")) {
        return skipped("the comparison with Redis", "redis-server 7.0 is not in the path");
    }
    let (redis, mut cluster) = (Redis::start(), Cluster::start(SingleLeader::majority(1)));
    let gateway =
        cluster.gateway(0, |config| (config.expiry, config.transacts) = (Expiry::Possible, true));
    // The manual states this difference: `EXEC` can fail without need if a watched key is absent.
    assert_agree([gateway.resp(), Some(redis.1)], |ours, theirs, watches| {
        ours == theirs || watches && aborts_first(ours, theirs)
    });
}

/// The same programs go to a follower of each release. The texts of errors may differ.
#[test]
#[ignore = "it needs a node of the last release: `.ci/weekly release`"]
fn random_programs_get_the_responses_of_the_last_release() {
    let old = std::env::var_os("OLD_NODE").expect("OLD_NODE names a node of the last release");
    for protocol in ["single-leader", "multi-leader/certification"] {
        let programs: [(_, &dyn Fn() -> Command); 2] =
            [("this-release", &node), ("last-release", &|| Command::new(&old))];
        let clusters = programs.map(|(name, program)| {
            let mut processes = Processes::of(protocol, name, 3, "");
            processes.is_traced = false;
            (0..3).for_each(|replica| processes.start_as(replica, program()));
            processes
        });
        let followers = clusters
            .each_ref()
            .map(|it| it.cluster.members[(it.elected(&[0, 1, 2]) + 1) % 3].resp());
        let codes = |all: &str| {
            Vec::from_iter(all.lines().map(|it| {
                if it.starts_with('-') { it.split(' ').next().unwrap_or(it) } else { it }
            }))
            .join("\n")
        };
        assert_agree(followers, |new, old, watches| {
            codes(new) == codes(old)
                || watches && (aborts_first(new, old) || aborts_first(old, new))
        });
    }
}

/// Whether `one` has the responses of `other` until an `EXEC` that watches an absent key returns
/// nil.
fn aborts_first(one: &str, other: &str) -> bool {
    one.split_once(":0\n+OK\n+QUEUED\n")
        .is_some_and(|(before, exec)| !exec.starts_with("*1") && other.starts_with(before))
}

/// `agree` gets the responses of both servers to a program, and whether that watches a key.
fn assert_agree(servers: [Option<SocketAddr>; 2], agree: impl Fn(&str, &str, bool) -> bool) {
    let seed = std::env::var("SEED").map_or(1, |seed| seed.parse().expect("it is a number"));
    let (mut random, mut wires) = (Random(seed), servers.map(Wire::to));
    let mut differences = Vec::new();
    for round in 0..4_000 {
        let mut ask = |bytes: &[u8]| wires.each_mut().map(|wire| answers(wire, bytes, round));
        if round == 2_000 {
            ask(b"HELLO 3\r\n");
        }
        let program = program(&mut random);
        let bytes = program
            .iter()
            .flat_map(|words| encode(&Vec::from_iter(words.iter().map(|it| it.clone().into()))));
        let [ours, theirs] = ask(&Vec::from_iter(bytes));
        if !agree(&ours, &theirs, program[0][0] == "watch") {
            differences.push(format!(
                "{}\n  ours   {ours:?}\n  theirs {theirs:?}",
                Vec::from_iter(program.iter().map(|it| it.join(" "))).join("; ")
            ));
            ask(b"FLUSHALL\r\n");
        }
    }
    assert!(differences.is_empty(), "SEED={seed}\n{}", differences.join("\n"));
}
