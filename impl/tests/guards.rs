//! Tests of what keeps clients from doing more than they may, and from stopping a node.

use std::io::{Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use crate::support::Wire;
use crate::support::cluster::Cluster;
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::config::Users;
use holdfast_node::gateway::{Config, Gateway};
use holdfast_node::native::MAX_VALUE;

const USERS: &str = "[app]\npassword = \"a\"\n[other]\npassword = \"o\"\n";

/// One replica with transactions and users. Its gateway is dropped first.
struct Node {
    gateway: Gateway,
    cluster: Cluster,
    users: PathBuf,
}

impl Node {
    fn start(name: &str, change: impl FnOnce(&mut Config)) -> Self {
        let users = std::env::temp_dir().join(format!("holdfast-{name}-{}", std::process::id()));
        install(&users, USERS, 0o600);
        let mut cluster = Cluster::start(SingleLeader::majority(1));
        let gateway = cluster.gateway(0, |config| {
            config.users = Some(Users::load(&users).expect("it is right"));
            (config.users_file, config.transacts) = (Some(users.clone()), true);
            config.deadline = Duration::from_secs(30);
            change(config);
        });
        Self { gateway, cluster, users }
    }

    fn log_in(&self) -> Wire {
        let mut wire = Wire::to(self.gateway.resp());
        assert_eq!(wire.ask("AUTH app a"), "+OK");
        wire
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.users);
    }
}

/// Replaces a file in one step.
fn install(path: &Path, text: &str, mode: u32) {
    let new = path.with_extension("new");
    std::fs::write(&new, text).expect("there is room");
    std::fs::set_permissions(&new, PermissionsExt::from_mode(mode)).expect("it is ours");
    std::fs::rename(new, path).expect("it is ours");
}

#[track_caller]
fn wait(mut condition: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !condition() {
        assert!(Instant::now() < deadline, "it does not happen");
        std::thread::sleep(Duration::from_millis(20));
    }
}

#[test]
fn a_file_of_users_is_taken_once_its_mode_is_right() {
    let node = Node::start("mode", |_| ());
    let mut wire = node.log_in();
    install(&node.users, "[other]\npassword = \"o\"\n", 0o644);
    std::thread::sleep(Duration::from_secs(1));
    assert_eq!(wire.ask("PING"), "+PONG");
    std::fs::set_permissions(&node.users, PermissionsExt::from_mode(0o600)).expect("it is ours");
    assert_eq!(wire.rest(), "");
}

#[test]
fn lost_rights_hold_for_queued_and_pipelined_commands() {
    let node = Node::start("rights", |config| config.deadline = Duration::from_secs(8));
    let [mut queued, mut pipelined, mut switched, mut probe] = [(); 4].map(|()| node.log_in());
    queued.say("MULTI\r\nSET x 1\r\n");
    queued.hear("+OK\r\n+QUEUED\r\n");
    // The first read gets no answer, so the commands behind it wait.
    node.cluster.silence(0);
    pipelined.say("PING\r\nGET x\r\nSET x 1\r\nEVAL \"return 1\" 0\r\nMULTI\r\nDEL x\r\nEXEC\r\n");
    switched.say("PING\r\nGET x\r\nSET x 1\r\nAUTH other o\r\n");
    [&mut pipelined, &mut switched].into_iter().for_each(|wire| wire.hear("+PONG\r\n"));
    install(&node.users, &USERS.replace("\"a\"", "\"a\"\nrights = \"read\""), 0o600);
    wait(|| probe.ask("SCRIPT FLUSH").starts_with("-NOPERM"));
    let codes = |wire: &mut Wire, count| {
        Vec::from_iter((0..count).map(|_| wire.line().split(' ').take(1).collect::<String>()))
    };
    assert!(queued.ask("EXEC").starts_with("-EXECABORT"));
    let expected = ["-TIMEOUT", "-NOPERM", "-NOPERM", "+OK", "+QUEUED", "-NOPERM"];
    assert_eq!(codes(&mut pipelined, 6), expected);
    assert_eq!(codes(&mut switched, 3), ["-TIMEOUT", "-NOPERM", "+OK"]);
}

#[test]
fn a_client_that_has_not_logged_in_makes_room_for_a_new_one() {
    let node = Node::start("room", |config| config.connections = 2);
    let (mut known, mut stranger) = (node.log_in(), Wire::to(node.gateway.resp()));
    assert!(stranger.ask("AUTH app guess").starts_with("-WRONGPASS"));
    assert!(stranger.ask_long(&["AUTH", "app", &"x".repeat(5_000)]).starts_with("-NOAUTH"));
    let _second = node.log_in();
    assert_eq!(stranger.rest(), "");
    assert_eq!(Wire::to(node.gateway.resp()).rest(), "-ERR max number of clients reached\\r\\n");
    assert_eq!(known.ask("PING"), "+PONG");
}

#[test]
fn a_refused_watch_fails_the_next_exec_only() {
    let node = Node::start("watch", |_| ());
    let mut wire = node.log_in();
    let (many, long) = (Vec::from_iter((0..1_025).map(|it| it.to_string())), "k".repeat(2 << 20));
    let many = Vec::from_iter(many.iter().map(String::as_str));
    for keys in [&many[..], &["\0expires x"], &[&long]] {
        assert!(wire.ask_long(&[&["WATCH"], keys].concat()).starts_with("-ERR"));
        wire.say("MULTI\r\nSET x 1\r\nEXEC\r\nMULTI\r\nGET x\r\nEXEC\r\n");
        wire.hear(
            "+OK\r\n+QUEUED\r\n-EXECABORT Transaction discarded because a WATCH was refused.\r\n",
        );
        wire.hear("+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n");
        assert!(wire.ask_long(&[&["WATCH"], keys].concat()).starts_with("-ERR"));
        wire.say("UNWATCH\r\nMULTI\r\nEXEC\r\n");
        wire.hear("+OK\r\n+OK\r\n*0\r\n");
    }
    for commands in ["RESET\r\nWATCH x\r\nAUTH app a", "SELECT 99\r\nWATCH x\r\nSELECT 0"] {
        wire.say(format!("{commands}\r\nMULTI\r\nEXEC\r\n"));
        let answers = [(); 5].map(|()| wire.line());
        assert!(answers[4].starts_with("-EXECABORT"), "{answers:?}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn unfinished_commands_that_exceed_the_budget_are_refused_longest_first() {
    let node = Node::start("unfinished", |_| ());
    let value = "v".repeat(MAX_VALUE);
    let part =
        format!("*62\r\n$4\r\nINFO\r\n{}", format!("${MAX_VALUE}\r\n{value}\r\n").repeat(60));
    let mut paused = [(); 7].map(|()| node.log_in());
    paused.iter_mut().for_each(|wire| wire.say(&part));
    assert_eq!(node.log_in().ask_long(&["SET", "x", &value]), "+OK");
    let answers = paused.each_mut().map(|wire| wire.ask("$1\r\nx"));
    let refused = answers.iter().filter(|answer| answer.starts_with("-BUSY")).count();
    let answered = answers.iter().filter(|answer| *answer == "$0").count();
    assert!(refused >= 2 && answered >= 3 && refused + answered == 7, "{answers:?}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn a_slow_but_steady_reader_stays_connected() {
    let node = Node::start("steady", |config| config.stalled = Duration::from_secs(5));
    let (mut wire, value) = (node.log_in(), "v".repeat(100_000));
    assert_eq!(wire.ask_long(&["SET", "x", &value]), "+OK");
    wire.0.write_all(("GET x\r\n".repeat(200) + "QUIT\r\n").as_bytes()).expect("it is open");
    let mut chunk = [0; 10_000];
    for _ in 0..100 {
        wire.0.read_exact(&mut chunk).expect("it is open");
        std::thread::sleep(Duration::from_millis(80));
    }
    let rest = std::io::read_to_string(&wire.0).expect("it is open");
    assert!(rest.ends_with("\r\n+OK\r\n"), "closed after {} more bytes", rest.len());
}

#[test]
fn a_secret_in_place_of_the_name_of_its_file_is_not_quoted() {
    let encoded = "plum".repeat(16);
    for pasted in
        [&encoded, &format!("{encoded}\n"), "[app]\npassword = \"plum\"", "-----BEGIN plum"]
    {
        let error = Users::load(Path::new(pasted)).expect_err("there is no such file").to_string();
        assert!(error.contains("cannot be read") && !error.contains("plum"), "{error}");
    }
    let error = Users::load(Path::new("missing.toml")).expect_err("there is no such file");
    assert!(error.to_string().contains("missing.toml"), "{error}");
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn more_large_scripts_than_may_run_at_once_all_succeed() {
    let node = Node::start("large", |_| ());
    let script = "local s, t = ('x'):rep(2^20), {} for i = 1, 12 do t[i] = s .. i end return #t";
    let wires = [(); 6].map(|()| node.log_in());
    std::thread::scope(|threads| {
        for mut wire in wires {
            threads.spawn(move || assert_eq!(wire.ask_long(&["EVAL", script, "0"]), ":12"));
        }
    });
}
