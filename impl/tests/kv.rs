//! Tests of `kv` as a program: its output and its exit codes.

use std::collections::BTreeMap;
use std::net::UdpSocket;
use std::process::{Command, Output};
use std::time::Duration;

use crate::support::cluster::Cluster;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{Context, Dot, Key, Outcome, ReplicaId, Reply, RequestOptions};
use holdfast_node::gateway::{Config, Gateway, Seals, Sockets};
use holdfast_node::hosted::{Coordination, Service};
use holdfast_node::native::{ClientKey, context_token};
use holdfast_node::submission::{Addresses, Status, Submission, Submitted, Submitter};

/// Three replicas with gateways, without a client key. Gateways are dropped first.
struct Three {
    gateways: Vec<Gateway>,
    cluster: Cluster,
}

impl Three {
    fn start() -> Self {
        let mut cluster = Cluster::start(SingleLeader::majority(3));
        let gateways = (0..3).map(|replica| {
            cluster
                .gateway(replica, |config| config.seals.clients = ClientKey::derive("test", None))
        });
        Self { gateways: gateways.collect(), cluster }
    }

    fn kv(&self, arguments: &str) -> (i32, String, String) {
        let nodes = self.gateways.iter().filter_map(Gateway::client);
        let nodes: Vec<_> = nodes.map(|address| address.to_string()).collect();
        let arguments = format!("--name test --nodes {} {arguments}", nodes.join(","));
        run(&arguments)
    }
}

fn run(arguments: &str) -> (i32, String, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_kv")).args(arguments.split(' ')).output();
    let Output { status, stdout, stderr } = output.expect("kv runs");
    let text = |bytes| String::from_utf8_lossy(bytes).trim_end().to_owned();
    (status.code().expect("kv ends"), text(&stdout), text(&stderr))
}

fn said(code: i32, stdout: &str, stderr: &str) -> (i32, String, String) {
    (code, stdout.to_owned(), stderr.to_owned())
}

#[test]
fn each_result_has_its_message_and_exit_code() {
    let three = Three::start();
    for (arguments, expected) in [
        ("get x", said(1, "", "kv: nothing")),
        ("put x 1", said(0, "", "")),
        ("get x", said(0, "1", "")),
        ("incr x", said(0, "2", "")),
        ("incr x -5", said(0, "-3", "")),
        ("cas x -3 --to word", said(0, "", "")),
        ("cas x other --to word", said(1, "", "kv: not changed: another value is there")),
        ("cas fresh --absent --to 1", said(0, "", "")),
        ("incr x", said(1, "", "kv: refused, nothing was changed: not a number")),
        ("delete x", said(0, "", "")),
        ("get x", said(1, "", "kv: nothing")),
    ] {
        assert_eq!(three.kv(arguments), expected, "kv {arguments}");
    }
}

#[test]
fn an_indeterminate_update_has_an_exit_code_of_its_own() {
    let three = Three::start();
    (1..3).for_each(|replica| three.cluster.silence(replica));
    let (code, _, stderr) = three.kv("--deadline 2000 put x 1");
    let open = "kv: indeterminate: the update took effect, or will, or never will";
    assert_eq!((code, stderr.lines().next()), (3, Some(open)));
    assert!(stderr.contains("\nkv: check that the nodes are ready"), "{stderr}");
    let (code, _, stderr) = three.kv("--deadline 2000 get x");
    assert_eq!((code, stderr.lines().next()), (1, Some("kv: not answered until the deadline")));
}

/// The request terms that `kv` sends with an update. The test acknowledges it.
fn terms(arguments: &str) -> RequestOptions {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a port is free");
    let client = socket.local_addr().ok().map(Into::into);
    let status = Status::new("test".to_owned(), ReplicaId(0), 1);
    let (submitter, submitted) =
        Submitter::new(10, vec![Addresses { client, resp: None }], status, || ());
    let seals = Seals { clients: ClientKey::derive("test", None), replicas: BTreeMap::new() };
    let service = Service {
        coordination: Coordination::Anyone,
        guaranteed_followers: 0,
        reads_compete: false,
        reports_aborts: false,
    };
    let sockets = Sockets { client: Some(socket), resp: None };
    let gateway = Gateway::start(sockets, Config::new(seals, service), submitter);
    let gateway = gateway.expect("a gateway");
    let address = gateway.client().expect("it listens");
    let arguments = format!("--nodes {address} --name test --deadline 60000 {arguments}");
    let kv = std::thread::spawn(move || run(&arguments));
    let asked = submitted.recv_timeout(Duration::from_secs(60)).expect("it asks");
    let Submitted::Request(Submission { request, answer, .. }) = asked else { panic!("it looks") };
    let (outcome, token) = (Outcome::Done, request.token);
    answer(Reply { request: request.id, outcome, token, context: None }, None);
    assert_eq!(kv.join().expect("it ends"), said(0, "", ""));
    request.terms
}

#[test]
fn puts_and_deletes_carry_the_context_of_their_token() {
    let context: Context = [Dot { replica: ReplicaId(1), counter: 7 }].into_iter().collect();
    let token = context_token(&Key::from("x"), &context);
    for command in ["put x 1", "delete x"] {
        let terms = terms(&format!("{command} --context {token}"));
        assert_eq!(terms, RequestOptions::knowing(context.clone()), "kv {command}");
    }
}

#[test]
fn watch_stale_reports_each_replica() {
    let three = Three::start();
    three.kv("put x 1");
    let (code, stdout, _) = three.kv("watch-stale x --rounds 1 --interval 20000");
    let lines: Vec<_> = stdout.lines().skip(1).collect();
    let expected = [
        "  replica 0: 1 at position 1",
        "  replica 1: refused: ask replica 0, the leader",
        "  replica 2: refused: ask replica 0, the leader",
    ];
    assert_eq!((code, lines.as_slice()), (0, &expected[..]));
}

#[test]
fn bench_prints_latencies() {
    let three = Three::start();
    let (code, stdout, _) = three.kv("bench --clients 4 --seconds 3 --reads 50");
    assert_eq!(code, 0, "{stdout}");
    for expected in ["4 clients, values of 100 bytes", "updates: ", "reads: ", " p99.9 "] {
        assert!(stdout.contains(expected), "{stdout}");
    }
    let (code, _, stderr) = three.kv("bench --clients 1 --seconds 30 --value-size 1048577");
    assert_eq!(code, 1);
    assert!(stderr.contains("a value at most 1048576"), "{stderr}");
}

#[test]
fn invalid_addresses_are_reported() {
    for (arguments, words) in [
        ("get x", "which cluster?"),
        ("--nodes nowhere --name test get x", "nowhere is no HOST:PORT"),
        ("--nodes 127.0.0.1:1,[::1]:1 --name test get x", "all IPv4, or all IPv6"),
        ("--cluster no-such-file get x", "no-such-file: cannot be read"),
        ("--nodes 127.0.0.1:1 get x", "--name"),
    ] {
        let (code, _, stderr) = run(arguments);
        assert_eq!(code, 2, "kv {arguments}: {stderr}");
        assert!(stderr.contains(words), "kv {arguments}: {stderr}");
    }
    let (code, _, stderr) = run("--nodes 127.0.0.1:1 --name test --deadline 200 get x");
    assert_eq!((code, stderr.contains("no node answered")), (1, true), "{stderr}");
}
