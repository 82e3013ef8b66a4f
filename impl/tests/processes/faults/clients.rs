//! Clients of the Redis protocol, each with a connection for each command, and the history of all
//! their commands.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::Duration;

use holdfast_judge::guarantee::Guarantee;
use holdfast_judge::judgement::{Question, Verdict};
use holdfast_judge::{formats, judge, report};
use holdfast_node::random::Random;
use serde_json::{Value, json};

use crate::processes::cluster::{Processes, ask};

const CLIENTS: u64 = 4;

/// The keys that are written in each round.
const KEYS: u64 = 3;

const ANSWERED: &str = "answered";

/// The result of a command whose node was killed before it answered.
const UNANSWERED: &str = "unanswered";

/// The result of a command whose node was down.
const UNREACHED: &str = "unreached";

/// The errors that clients may get, with their meaning.
const DOCUMENT: &str = include_str!("../../../../spec-docs/nodes/clients.md");

/// The history in the format of `check judge`, and what the clients got.
#[derive(Default)]
struct History {
    lines: Mutex<Vec<String>>,
    /// Answers by kind: successes, and each error.
    answers: Mutex<BTreeMap<String, u64>>,
    sessions: AtomicU64,
}

/// Clients that write and read until they are told to stop.
pub(super) struct Load {
    shared: Arc<Shared>,
    threads: Vec<JoinHandle<()>>,
}

struct Shared {
    addresses: Vec<SocketAddr>,
    history: History,
    round: AtomicU64,
    is_over: AtomicBool,
}

impl History {
    fn note(&self, line: &Value) {
        self.lines.lock().expect("no client panics").push(line.to_string());
    }

    fn count(&self, answer: &str) {
        *self.answers.lock().expect("no client panics").entry(answer.to_owned()).or_default() += 1;
    }

    /// Checks the history, and writes it to a file if the guarantee is broken.
    fn judge(&self, seed: u64) {
        println!("answers: {:?}", self.answers.lock().expect("no client panics"));
        let text = self.lines.lock().expect("no client panics").join("\n");
        let mut history = formats::parse(&text).expect("it is one");
        let question = Question {
            guarantee: Some(Guarantee::Linearizable),
            keys: Some(false),
            time: Some(Duration::from_secs(300)),
            ..Question::default()
        };
        let judgement = judge(&mut history, &question).expect("it is one of registers");
        println!("judged: {}", report::line(&judgement));
        if *judgement.overall() != Verdict::Kept {
            let file = std::env::temp_dir().join(format!("holdfast-history-{seed}.json"));
            std::fs::write(&file, text).expect("there is room");
            panic!("{}\n{}", file.display(), report::text(&history, &judgement));
        }
    }

    /// A new session id. A session is not reused after a command with an unknown outcome.
    fn session(&self) -> u64 {
        self.sessions.fetch_add(1, Ordering::Relaxed)
    }

    /// Sends a command, and records it with its outcome. Returns the kind of outcome: `ok`, `fail`,
    /// or `info` if it is unknown.
    fn perform(&self, session: u64, address: SocketAddr, words: &[&str]) -> &'static str {
        let (function, value) = match words {
            ["GET", _] => ("read", Value::Null),
            ["SETNX", _, value] => ("cas", json!([null, value])),
            [_, _, value] => ("write", json!(value)),
            _ => panic!("no other commands are sent"),
        };
        let mut line = json!({
            "process": session, "type": "invoke", "f": function, "key": words[1], "value": value,
        });
        self.note(&line);
        let answer = ask(address, words);
        let is_down = |error: &io::Error| error.kind() == io::ErrorKind::ConnectionRefused;
        let is_down = answer.as_ref().is_err_and(is_down);
        let answer = answer.unwrap_or_default();
        let (kind, counted) = match (answer.strip_prefix('-'), answer.as_str()) {
            (_, "") if is_down => ("fail", UNREACHED),
            (_, "") => ("info", UNANSWERED),
            (Some(error), _) => {
                let (word, reason) = error.split_once(' ').unwrap_or((error, ""));
                assert!(
                    DOCUMENT.contains(&format!("| `{word}` | ")) && !reason.is_empty(),
                    "{error}"
                );
                (if word == "INDETERMINATE" { "info" } else { "fail" }, word)
            }
            (None, ":0") => {
                line["error"] = json!("did-not-succeed");
                ("fail", ANSWERED)
            }
            (None, _) => ("ok", ANSWERED),
        };
        line["type"] = json!(kind);
        if kind == "ok" && function == "read" && answer != "$-1" {
            line["value"] = json!(answer);
        }
        self.note(&line);
        self.count(counted);
        kind
    }
}

/// A key of `round`.
fn key(round: u64, random: &mut Random) -> String {
    format!("{round}.{}", random.below(KEYS))
}

impl Shared {
    /// Sends commands as client `number`, each to any replica.
    fn run(&self, number: u64, mut random: Random) {
        let mut session = self.history.session();
        for count in 0_u64.. {
            if self.is_over.load(Ordering::Acquire) {
                return;
            }
            let round = self.round.load(Ordering::Acquire);
            let address = self.addresses[random.below(self.addresses.len() as u64) as usize];
            let padding = "-".repeat([0, 0, 0, 2_000][random.below(4) as usize]);
            let (now, value) = (key(round, &mut random), format!("{number}.{count}{padding}"));
            let earlier = key(random.below(round + 1), &mut random);
            let command: &[&str] = match random.below(10) {
                0..4 => &["SET", &now, &value],
                4 => &["SETNX", &now, &value],
                5..9 => &["GET", &now],
                _ => &["GET", &earlier],
            };
            if self.history.perform(session, address, command) == "info" {
                session = self.history.session();
            }
            std::thread::sleep(Duration::from_millis(random.below(20)));
        }
    }
}

impl Load {
    pub(super) fn start(processes: &Processes, seed: u64) -> Self {
        let members = processes.cluster.members.iter();
        let shared = Arc::new(Shared {
            addresses: members.filter_map(|member| member.resp()).collect(),
            history: History::default(),
            round: AtomicU64::new(0),
            is_over: AtomicBool::new(false),
        });
        let client = |number| {
            let shared = Arc::clone(&shared);
            std::thread::spawn(move || shared.run(number, Random::new(seed ^ number << 32)))
        };
        let threads = (0..CLIENTS).map(client).collect();
        Self { shared, threads }
    }

    /// Lets the clients write other keys.
    pub(super) fn enter(&self, round: u64) {
        self.shared.round.store(round, Ordering::Release);
    }

    /// The number of commands that nodes have refused.
    pub(super) fn refused(&self) -> u64 {
        let answers = self.shared.history.answers.lock().expect("no client panics");
        let is_error =
            |answer: &String| ![ANSWERED, UNANSWERED, UNREACHED].contains(&answer.as_str());
        answers.iter().filter(|(answer, _)| is_error(answer)).map(|(_, count)| count).sum()
    }

    /// Stops the clients, reads every key once more, and judges all that they got.
    pub(super) fn judge(self, rounds: u64, seed: u64) {
        self.shared.is_over.store(true, Ordering::Release);
        self.threads.into_iter().for_each(|thread| thread.join().expect("no client panics"));
        let Shared { addresses, history, .. } = &*self.shared;
        let session = history.session();
        for round in 0..rounds {
            for key in (0..KEYS).map(|of| format!("{round}.{of}")) {
                let address = addresses[round as usize % addresses.len()];
                let is_read = || history.perform(session, address, &["GET", &key]) == "ok";
                assert!((0..10).any(|_| is_read()), "{key} is not read");
            }
        }
        history.judge(seed);
    }
}
