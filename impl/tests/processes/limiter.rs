//! A sliding-window rate limiter, while leaders are killed, paused and cut off from their peers.

use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use super::cluster::{Processes, encode};
use super::relay::{Relay, Trouble};
use super::scripts::started;
use crate::support::Wire;

const LIMIT: usize = 10;
const WINDOW: Duration = Duration::from_secs(2);
const CLIENTS: usize = 6;

const SCRIPT: &str = "local now = redis.call('time') now = now[1] * 1e6 + now[2]
    redis.call('zremrangebyscore', KEYS[1], '-inf', now - ARGV[2])
    if redis.call('zcard', KEYS[1]) >= tonumber(ARGV[1]) then return 0 end
    redis.call('zadd', KEYS[1], now, now) redis.call('pexpire', KEYS[1], ARGV[2] / 1000) return 1";

#[derive(Clone, Copy)]
struct Answer {
    client: usize,
    sent: Instant,
    received: Instant,
    is_admitted: bool,
}

fn connect(address: SocketAddr, timeout: Duration) -> Option<TcpStream> {
    let stream = TcpStream::connect(address).ok()?;
    stream.set_read_timeout(Some(timeout)).ok().map(|()| stream)
}

/// One line of the response to a command.
fn ask(mut stream: &TcpStream, words: &[&str], line: usize) -> Option<String> {
    stream.write_all(encode(words).as_bytes()).ok()?;
    BufReader::new(stream).lines().map_while(Result::ok).nth(line)
}

fn discover(sentinel: SocketAddr) -> Option<TcpStream> {
    let stream = connect(sentinel, Duration::from_millis(300))?;
    let port = ask(&stream, &["SENTINEL", "get-master-addr-by-name", "mymaster"], 4)?;
    connect(SocketAddr::new(sentinel.ip(), port.parse().ok()?), Duration::from_secs(4))
}

/// Like Sentinel libraries, a client looks for another node only after it has lost its connection.
/// It ends when `answers` is dropped.
fn start_client(client: usize, nodes: Vec<SocketAddr>, answers: &Arc<Mutex<Vec<Answer>>>) {
    let answers = Arc::downgrade(answers);
    // The first connections are direct, so that all three nodes run the script.
    let mut stream = connect(nodes[client % 3], Duration::from_secs(4));
    let (limit, window) = (LIMIT.to_string(), WINDOW.as_micros().to_string());
    std::thread::spawn(move || {
        while answers.strong_count() > 0 {
            std::thread::sleep(Duration::from_millis(30));
            stream = stream.or_else(|| nodes.iter().copied().find_map(discover));
            let sent = Instant::now();
            let line = stream
                .as_ref()
                .and_then(|it| ask(it, &["EVAL", SCRIPT, "1", "window", &limit, &window], 0));
            stream.take_if(|_| line.is_none());
            if let Some((line, answers)) =
                line.filter(|it| it.starts_with(':')).zip(answers.upgrade())
            {
                let answer =
                    Answer { client, sent, received: Instant::now(), is_admitted: line == ":1" };
                answers.lock().expect("none panics").push(answer);
            }
        }
    });
}

#[test]
fn a_sliding_window_keeps_its_limit_and_its_clients_through_failovers() {
    let mut nodes = Processes::new("limiter", 3, "[clients]\ndeadline = \"2500ms\"");
    let relay = Relay::start(&nodes.peers(), Trouble::NONE, 1);
    nodes.reach_through(&relay.addresses);
    nodes.start_all();
    nodes.elected(&[0, 1, 2]);
    let addresses: Vec<_> =
        nodes.cluster.members.iter().filter_map(|member| member.resp()).collect();
    let answers = Arc::default();
    (0..CLIENTS).for_each(|client| start_client(client, addresses.clone(), &answers));
    let all = || answers.lock().expect("none panics").clone();
    let await_service = |nodes: &Processes| {
        let since = Instant::now();
        let is_served = |client| all().iter().any(|it| it.client == client && it.sent > since);
        nodes.wait("every client is served", |_| (0..CLIENTS).all(is_served));
        since.elapsed()
    };
    let failovers = std::env::var("FAILOVERS").map_or(3, |count| count.parse().expect("a number"));
    for fault in ["cut off", "killed", "paused"].into_iter().cycle().take(failovers) {
        await_service(&nodes);
        let leader = nodes.elected(&[0, 1, 2]);
        match fault {
            "killed" => nodes.kill(leader),
            "paused" => nodes.signal(leader, "STOP"),
            _ => relay.isolate(leader),
        }
        nodes.elected(&[(leader + 1) % 3, (leader + 2) % 3]);
        println!(
            "{fault}: all clients were served {:.1?} after the election",
            await_service(&nodes)
        );
        match fault {
            "killed" => nodes.start(leader),
            "paused" => nodes.signal(leader, "CONT"),
            _ => relay.heal(),
        }
    }
    nodes.wait("the window has been full twice", |_| {
        let admitted = all().iter().filter(|it| it.is_admitted).count();
        admitted > 2 * LIMIT && admitted < all().len()
    });
    let (admitted, refused): (Vec<_>, Vec<_>) = all().into_iter().partition(|it| it.is_admitted);
    // The leader's clock has whole milliseconds.
    let end = |first: &Answer| first.sent + WINDOW - Duration::from_millis(5);
    let within = |first: &Answer| {
        admitted.iter().filter(|it| it.sent >= first.sent && it.received < end(first)).count()
    };
    let most = admitted.iter().map(within).max();
    println!(
        "{} admitted, at most {most:?} in a window, {} refused",
        admitted.len(),
        refused.len()
    );
    assert!(most <= Some(LIMIT));
}

#[test]
fn a_node_without_peers_sends_node_redis_elsewhere_and_closes_idle_connections() {
    let (mut nodes, leader) = started("single-leader", "dismissed", "");
    let [mut busy, mut idle] = [(); 2].map(|()| Wire::to(nodes.cluster.members[leader].resp()));
    assert_eq!(busy.ask("CLIENT SETINFO LIB-NAME node-redis"), "+OK");
    [1, 2].into_iter().for_each(|other| nodes.kill((leader + other) % 3));
    let asking = || Wire::to(nodes.cluster.members[leader].resp()).ask("SENTINEL MASTER mymaster");
    nodes.wait("it is not ready", |_| asking().starts_with("-ERR this node is not ready"));
    assert!(busy.ask("GET x").starts_with("-READONLY"));
    assert_eq!([busy.rest(), idle.rest()], ["", ""]);
}
