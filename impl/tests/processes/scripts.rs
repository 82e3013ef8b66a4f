//! What libraries for locks, rate limits and caches need from a cluster: scripts, `SCAN`,
//! `SENTINEL` and a timely answer.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::scope;

use holdfast_node::random::Random;

use super::cluster::{Processes, encode};
use crate::support::Wire;

const INCREMENT: &str =
    "local n = (redis.call('get', KEYS[1]) or 0) + 1; redis.call('set', KEYS[1], n); return n";

pub(super) fn started(protocol: &str, name: &str, policies: &str) -> (Processes, usize) {
    let nodes = Processes::started(protocol, name, policies);
    let leader = nodes.elected(&[0, 1, 2]);
    (0..3).for_each(|node| assert_eq!(nodes.ask_again(node, &["SET", "ready", "1"]), "+OK"));
    (nodes, leader)
}

pub(super) fn connect(nodes: &Processes, node: usize) -> Wire {
    Wire::to(nodes.cluster.members[node].resp())
}

#[test]
fn scripts_of_many_clients_at_all_nodes_count_each_increment_of_one_key_once() {
    for protocol in ["single-leader", "multi-leader/certification"] {
        let (nodes, _) = started(protocol, "hot-key", "[clients]\ndeadline = \"60s\"");
        let count = |client: usize| {
            let mut wire = connect(&nodes, client % 3);
            (0..20).map(|_| wire.ask_long(&["EVAL", INCREMENT, "1", "n"])).collect::<Vec<_>>()
        };
        let answers: BTreeSet<_> = scope(|threads| {
            let clients: Vec<_> = (0..24).map(|it| threads.spawn(move || count(it))).collect();
            clients.into_iter().flat_map(|client| client.join().expect("it ends")).collect()
        });
        assert_eq!(answers, (1..=480).map(|n| format!(":{n}")).collect(), "{protocol}");
    }
}

/// Transaction `at` of a pipeline, and its reply. It appends a byte to `own`, so the reply shows
/// its place in the order. Most kinds drop out of their batch for some reason.
fn transaction(own: &str, at: usize, random: &mut Random) -> (String, String) {
    let script = |before: &str, reply: &str| {
        let code = format!(
            "{before} redis.call('incr', KEYS[2]) local n = redis.call('append', KEYS[1], '.') return {reply}"
        );
        encode(&["EVAL", &code, "2", own, "hot"])
    };
    let (length, long) = (format!(":{at}\r\n"), "x".repeat(9_000));
    let count = encode(&["EVAL", "redis.call('incr', KEYS[1])", "1", "hot"]);
    match random.below(32) {
        0 => (script(&format!("redis.call('get', 'undeclared-{at}')"), "n"), length),
        // The script runs on a thread of low priority, which on a busy machine would lose each
        // conflict on the hot key.
        1 => {
            let slow = "local x = 'x' for _ = 1, 21 do x = x .. x end return redis.call('append', KEYS[1], '.')";
            (encode(&["EVAL", slow, "1", own]) + &count, length + "$-1\r\n")
        }
        2 => (
            script(
                "local x = 'xxxxx' for _ = 1, 16 do x = x .. x end redis.call('set', 'long', x)",
                "n",
            ),
            length,
        ),
        3 => {
            (script("", "{n, string.rep('x', 9000)}"), format!("*2\r\n{length}$9000\r\n{long}\r\n"))
        }
        4..12 => (
            format!("MULTI\r\n{}EXEC\r\n", script("", "n")),
            format!("+OK\r\n+QUEUED\r\n*1\r\n{length}"),
        ),
        12..20 => (format!("APPEND {own} .\r\n{count}"), length + "$-1\r\n"),
        _ => (script("", "n"), length),
    }
}

#[test]
fn pipelined_transactions_take_effect_once_and_in_order() {
    for protocol in ["single-leader", "multi-leader/certification"] {
        let (nodes, _) = &started(protocol, "in-order", "[clients]\ndeadline = \"60s\"");
        let send = |client: usize| {
            let (own, mut random) = (format!("own-{client}"), Random::new(client as u64));
            let (asked, replies): (String, String) =
                (1..=40).map(|at| transaction(&own, at, &mut random)).unzip();
            let mut wire = connect(nodes, client % 3);
            wire.say(asked);
            wire.hear(replies);
        };
        scope(|threads| (0..5).for_each(|client| drop(threads.spawn(move || send(client)))));
        assert_eq!(nodes.ask_again(0, &["INCR", "hot"]), ":201", "{protocol}");
    }
}

#[test]
fn a_script_that_loops_changes_nothing_and_does_not_stall_scripts_on_its_key() {
    // On a busy machine, the loop ends at the deadline instead of at its limit of processor time.
    let (nodes, leader) = started("single-leader", "looping", "[clients]\ndeadline = \"20s\"");
    let mut looping = connect(&nodes, leader);
    let script =
        "redis.call('set', KEYS[1], 100) while true do pcall(function() while true do end end) end";
    looping.say(encode(&["EVAL", script, "1", "n"]));
    assert_eq!(nodes.ask(leader, &["EVAL", INCREMENT, "1", "n"]).expect("it answers"), ":1");
    let error = looping.line();
    assert!(error.starts_with("-ERR ") && error.contains("nothing"), "{error}");
    assert_eq!(nodes.ask_again(leader, &["GET", "n"]), "1");
}

#[test]
fn a_slow_script_commits_while_fast_ones_keep_changing_its_key() {
    let (nodes, leader) = started("single-leader", "slow-script", "[clients]\ndeadline = \"60s\"");
    let slow = format!("local x = 0 for i = 1, 300000 do x = x + i end {INCREMENT}");
    let is_done = AtomicBool::new(false);
    let answer = scope(|threads| {
        for _ in 0..4 {
            threads.spawn(|| {
                let mut wire = connect(&nodes, leader);
                while !is_done.load(Ordering::Relaxed) {
                    wire.ask_long(&["EVAL", INCREMENT, "1", "n"]);
                }
            });
        }
        let answer = nodes.ask(leader, &["EVAL", &slow, "1", "n"]).unwrap_or_default();
        is_done.store(true, Ordering::Relaxed);
        answer
    });
    assert!(answer.starts_with(':'), "{answer}");
}

#[test]
fn a_user_who_may_only_read_cannot_write_through_a_script() {
    use std::os::unix::fs::PermissionsExt;
    let mut nodes = Processes::new("script-rights", 1, "");
    let users = nodes.folder.join("users.toml");
    std::fs::write(&users, "[default]\nrights = \"read\"\n").expect("the folder is ours");
    std::fs::set_permissions(&users, PermissionsExt::from_mode(0o600)).expect("it is ours");
    nodes.edit("[policies]", "[clients]\nusers = \"users.toml\"\n[policies]");
    nodes.start_all();
    nodes.elected(&[0]);
    let refusal = nodes.ask_again(0, &["EVAL", INCREMENT, "1", "n"]);
    assert!(refusal.starts_with("-NOPERM "), "{refusal}");
    assert_eq!(nodes.ask_again(0, &["EVAL", "return redis.call('exists', 'n')", "0"]), ":0");
}

#[test]
fn a_protocol_without_a_common_log_refuses_scripts() {
    let nodes = Processes::started("leaderless", "no-scripts", "");
    let refusal = nodes.ask_again(0, &["EVAL", "return 1", "0"]);
    assert!(refusal.starts_with("-NOTSUPPORTED "), "{refusal}");
}

#[test]
fn a_scan_at_a_follower_finds_the_write_before_it() {
    let (nodes, leader) = started("single-leader", "own-scan", "[clients]\ndeadline = \"60s\"");
    let mut wire = connect(&nodes, (leader + 1) % 3);
    for job in 0..10 {
        assert_eq!(wire.ask(&format!("SET job{job} 1")), "+OK");
        wire.say(format!("SCAN 0 COUNT 100 MATCH job[{job}-9]\r\n"));
        wire.hear(format!("*2\r\n$1\r\n0\r\n*1\r\n$4\r\njob{job}\r\n"));
    }
}

#[test]
fn every_node_names_the_new_leader_as_the_master() {
    let (mut nodes, old) = started("single-leader", "sentinel", "");
    nodes.kill(old);
    let others = [(old + 1) % 3, (old + 2) % 3];
    for node in others {
        nodes.wait("the leader is named", |nodes| {
            let port =
                nodes.cluster.members[nodes.elected(&others)].resp().expect("it has one").port();
            let mut wire = connect(nodes, node);
            wire.ask("SENTINEL get-master-addr-by-name test") == "*2"
                && [(); 4].map(|()| wire.line())[3] == port.to_string()
        });
    }
    assert_eq!(connect(&nodes, others[0]).ask("SENTINEL get-master-addr-by-name other"), "*-1");
}

/// With the default deadline, the write would outlast the pause of the followers, and succeed.
#[test]
fn a_write_without_a_majority_ends_at_the_deadline_of_the_cluster_file() {
    let policies =
        "[clients]\ndeadline = \"200ms\"\n[timers]\nsuspect = \"60s\"\nack-timeout = \"60s\"";
    let (nodes, leader) = started("single-leader", "deadline", policies);
    let signal = |name| (1..3).for_each(|next| nodes.signal((leader + next) % 3, name));
    signal("STOP");
    let mut wire = connect(&nodes, leader);
    assert_eq!(wire.ask("PING"), "+PONG");
    wire.say("INCR n\r\n");
    std::thread::sleep(std::time::Duration::from_secs(2));
    signal("CONT");
    assert!(wire.line().starts_with("-INDETERMINATE "));
}
