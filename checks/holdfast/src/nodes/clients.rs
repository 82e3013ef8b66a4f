//! Runs the clients of a scenario against real nodes. The clients follow the same scripts as in the
//! model, and their history is checked against the same properties.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use holdfast_check::calls::Call;
use holdfast_check::own::Own;
use holdfast_cluster::consistency::History;
use holdfast_cluster::{At, Client, Cluster, Heard, Scenario, Step, Verdict};
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal, ReplicaId, Value};

use super::commands::words;

/// The timeout for a reply. Nodes time out earlier, and then reply with an error.
const PATIENCE: Duration = Duration::from_secs(60);

/// The clients of a scenario, while they run.
struct RunningClients<'a, P: Own> {
    protocol: &'a P,
    clients: &'static [Client],
    gateways: &'a [SocketAddr],
    begun: Instant,
    told: Mutex<Told>,
    /// Signalled when a client notifies another client, or fails.
    news: Condvar,
}

struct Told {
    history: History,
    calls: Vec<Call>,
    /// For each client, a bit set of the clients that have notified it.
    heard_from: Vec<u16>,
    has_failed: bool,
}

pub(super) fn scenario<P: Own>(name: &str) -> Result<&'static Scenario<P>, String> {
    let all = || P::sections().iter().flat_map(|section| section.scenarios);
    all().find(|scenario| scenario.name == name).ok_or_else(|| {
        let names: Vec<_> = all().map(|scenario| scenario.name).collect();
        format!("there is no scenario {name}; there are {}", names.join(", "))
    })
}

/// Runs the clients of `scenario` against the nodes, prints the replies, and checks the history.
/// Writes custom calls to `file`.
pub(super) fn run<P: Own>(
    protocol: &P,
    scenario: &Scenario<P>,
    gateways: &[SocketAddr],
    file: Option<&Path>,
) -> Result<(), String> {
    let count = scenario.clients.len();
    let told = Told {
        history: History::new(count),
        calls: Vec::new(),
        heard_from: vec![0; count],
        has_failed: false,
    };
    let run = RunningClients {
        protocol,
        clients: scenario.clients,
        gateways,
        begun: Instant::now(),
        told: Mutex::new(told),
        news: Condvar::new(),
    };
    let ends: Vec<_> = std::thread::scope(|threads| {
        let play = |me| {
            let run = &run;
            threads.spawn(move || run.play(me))
        };
        let running: Vec<_> = (0..count).map(play).collect();
        running.into_iter().map(|client| client.join()).collect()
    });
    for (me, end) in ends.into_iter().enumerate() {
        end.map_err(|_| format!("client {me} panicked"))?
            .map_err(|why| format!("client {me}: {why}"))?;
    }
    let told = run.told.into_inner().unwrap_or_else(PoisonError::into_inner);
    if let Some(file) = file {
        let line = |call: &Call| serde_json::to_string(call).map(|line| line + "\n");
        let text: Result<String, _> = told.calls.iter().map(line).collect();
        let text = text.map_err(|error| error.to_string())?;
        std::fs::write(file, text).map_err(|error| format!("{}: {error}", file.display()))?;
    }
    judge(scenario, &told.history)
}

/// Checks `history` against the properties of `scenario`, and prints the results. Fails if it
/// violates one that is claimed to hold.
fn judge<P: Own>(scenario: &Scenario<P>, history: &History) -> Result<(), String> {
    let unanswered = history.operations().filter(|(_, record)| record.returned.is_none()).count();
    println!();
    match unanswered {
        0 => println!("every request was answered"),
        count => println!("{count} requests were not answered"),
    }
    let mut broken = Vec::new();
    for ((property, claimed), judged) in
        scenario.verdicts.iter().zip(Cluster::new(scenario).judge_history(history))
    {
        let Some(is_true) = judged else { continue };
        let said = match (property.is_witness(), is_true) {
            (true, true) => "happened",
            (true, false) => "did not happen in this run",
            (false, true) => "kept",
            (false, false) => "violated",
        };
        println!("{}: {said}", property.name);
        if *claimed == Verdict::Holds && !is_true {
            broken.push(property.name);
        }
    }
    if broken.is_empty() { Ok(()) } else { Err(format!("nodes violated {}", broken.join(", "))) }
}

impl<P: Own> RunningClients<'_, P> {
    fn told(&self) -> MutexGuard<'_, Told> {
        self.told.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn play(&self, me: usize) -> Result<(), String> {
        let played = self.play_script(me);
        if played.is_err() {
            self.told().has_failed = true;
            self.news.notify_all();
        }
        played
    }

    fn play_script(&self, me: usize) -> Result<(), String> {
        let mut connections = BTreeMap::new();
        for step in self.clients[me].script {
            match step {
                Step::Ask(ask, at) => self.ask(me, ask.operation(), *at, &mut connections)?,
                // Nodes run only once, so the first request stands for all.
                Step::OneOf(asks, at) => {
                    self.ask(me, asks[0].operation(), *at, &mut connections)?
                }
                Step::Next(next, at) => {
                    let request = || (next.request)(Heard::of(&self.told().history.sessions()[me]));
                    while let Some(operation) = request() {
                        self.ask(me, operation, *at, &mut connections)?;
                    }
                }
                Step::Tell(other) => {
                    let (mut told, other) = (self.told(), usize::from(*other));
                    told.history.notify(me, other);
                    told.heard_from[other] |= 1 << me;
                    self.news.notify_all();
                }
                Step::HearFrom(other) => {
                    let waits =
                        |told: &mut Told| told.heard_from[me] & 1 << other == 0 && !told.has_failed;
                    drop(self.news.wait_while(self.told(), waits));
                }
            }
        }
        Ok(())
    }

    /// Sends a request and waits for its answer.
    fn ask(
        &self,
        me: usize,
        operation: Operation,
        at: At,
        connections: &mut BTreeMap<usize, BufReader<TcpStream>>,
    ) -> Result<(), String> {
        let replica = match at {
            At::Replica(replica) => usize::from(replica),
            At::Any => me % self.gateways.len(),
        };
        let words =
            words(&operation).ok_or_else(|| format!("nodes have no command to {operation}"))?;
        let gateway =
            self.gateways.get(replica).ok_or_else(|| format!("there is no replica {replica}"))?;
        let connection = match connections.entry(replica) {
            Entry::Occupied(open) => open.into_mut(),
            Entry::Vacant(place) => {
                place.insert(connect(*gateway).map_err(|error| error.to_string())?)
            }
        };
        let title = self.protocol.title(ReplicaId(replica as u8)).to_lowercase();
        println!("client {me} asks {title} to {operation}");
        let (id, from) = (self.told().history.invoke(me, operation.clone()), self.now());
        let answer = exchange(connection, &words).map_err(|error| format!("{title}: {error}"))?;
        let outcome = answer.outcome(&operation);
        match (&outcome, &answer) {
            (_, Answer::Error(said)) => println!("client {me} hears from {title}: {said}"),
            (Some(outcome), _) => println!("client {me} hears from {title}: {outcome}"),
            (None, _) => {
                return Err(format!("{title} gave an answer that does not fit: {answer:?}"));
            }
        }
        let mut told = self.told();
        if let Operation::Custom(call) = &operation {
            let json = |value: &Value| serde_json::from_slice(value.as_bytes()).unwrap_or_default();
            let (answer, refused) = match &outcome {
                Some(Outcome::Custom(answer)) => (json(answer), false),
                Some(_) => (serde_json::Value::Null, true),
                None => (serde_json::Value::Null, false),
            };
            let to = outcome.is_some().then(|| self.now());
            told.calls.push(Call { client: me, call: json(call), answer, refused, from, to });
        }
        if let Some(outcome) = outcome {
            told.history.complete(id, outcome);
            return Ok(());
        }
        drop(told);
        Err(format!("{title} did not answer in time"))
    }

    fn now(&self) -> u64 {
        u64::try_from(self.begun.elapsed().as_micros()).unwrap_or(u64::MAX)
    }
}

fn connect(gateway: SocketAddr) -> std::io::Result<BufReader<TcpStream>> {
    let stream = TcpStream::connect_timeout(&gateway, PATIENCE)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    Ok(BufReader::new(stream))
}

/// An answer of the Redis protocol.
#[derive(Debug)]
enum Answer {
    Text(Option<Vec<u8>>),
    Number(i64),
    Status,
    Error(String),
}

impl Answer {
    /// The outcome of `operation`. `None` if it is unknown whether it takes effect.
    fn outcome(&self, operation: &Operation) -> Option<Outcome> {
        let value = |text: &Vec<u8>| Value::from(&**text);
        match (self, operation) {
            (Self::Error(said), _) if said.starts_with("INDETERMINATE") => None,
            (Self::Error(said), _) if said.starts_with("NOTSUPPORTED") => {
                Some(Outcome::Refused(Refusal::Unsupported))
            }
            (Self::Error(_), _) => Some(Outcome::Refused(Refusal::Unavailable)),
            (Self::Text(Some(text)), Operation::Custom(_) | Operation::Timed(_)) => {
                Some(Outcome::Custom(value(text)))
            }
            (Self::Text(text), Operation::Read { .. } | Operation::Take { .. }) => {
                Some(Outcome::Found(text.as_ref().map(value)))
            }
            (Self::Number(number), Operation::Add { .. }) => Some(Outcome::Counted(*number)),
            (Self::Status | Self::Number(_), _) => Some(Outcome::Done),
            (Self::Text(_), _) => None,
        }
    }
}

fn exchange(connection: &mut BufReader<TcpStream>, words: &[String]) -> std::io::Result<Answer> {
    let mut command = format!("*{}\r\n", words.len());
    words.iter().for_each(|word| command += &format!("${}\r\n{word}\r\n", word.len()));
    connection.get_mut().write_all(command.as_bytes())?;
    let mut line = String::new();
    connection.read_line(&mut line)?;
    let line = line.trim_end();
    let strange = || std::io::Error::other(format!("it answered {line:?}"));
    let (kind, rest) = line.split_at_checked(1).ok_or_else(strange)?;
    let number = || rest.parse::<i64>().map_err(|_| strange());
    Ok(match kind {
        "+" => Answer::Status,
        "-" => Answer::Error(rest.to_owned()),
        ":" => Answer::Number(number()?),
        "$" => match usize::try_from(number()?) {
            Ok(length) => {
                let mut text = vec![0; length + 2];
                connection.read_exact(&mut text)?;
                text.truncate(length);
                Answer::Text(Some(text))
            }
            Err(_) => Answer::Text(None),
        },
        _ => return Err(strange()),
    })
}
