//! Random requests of Redis clients, for every command that nodes serve.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use holdfast_node::bounds::MAX_KEY;
use holdfast_node::hosted::Need;
use holdfast_node::random::Random;
use holdfast_node::redis::{Command, Kind};

use super::chance::any;

/// A command as it is typed.
pub(crate) type Words = Vec<String>;

/// The counter that all clients increment, and the key that all write.
pub(crate) const COUNTER: &str = "shared-counter";
pub(crate) const CONTENDED: &str = "shared-value";

/// A time to live that ends during a run, in milliseconds.
pub(crate) const SOON: &str = "30";

/// A script that does what the transactions of [`request`] do. It has no colon, which marks keys.
const SCRIPT: &str = "return {redis.call('append', KEYS[1], ARGV[1]), redis.call('incr', KEYS[2]), redis.call('get', KEYS[3])}";

/// The workload parameters of one client.
#[derive(Clone)]
pub(crate) struct Habits {
    pub(crate) id: u64,
    pub(crate) seed: u64,
    /// The node that the client connects to first.
    pub(crate) first: ReplicaId,
    /// How often the client switches nodes without need, per thousand responses.
    pub(crate) moves: u64,
    pub(crate) commands: Vec<&'static Command>,
    /// The number of requests that the client sends at once, and the time from their responses to
    /// the next ones.
    pub(crate) pipelined: usize,
    pub(crate) pause: Duration,
    /// The length of the client's values, in bytes.
    pub(crate) padding: usize,
}

impl fmt::Display for Habits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { id, first, pipelined, pause, padding, .. } = self;
        let names: BTreeSet<_> =
            self.commands.iter().map(|command| command.name.to_uppercase()).collect();
        let names = names.into_iter().collect::<Vec<_>>().join(" ");
        write!(
            f,
            "client {id} begins at {first}, and sends {pipelined} at once after {pause:?}, with {padding} more bytes a value: {names}"
        )
    }
}

/// The keys that only one client names. It takes a new one where it no longer knows the value.
pub(crate) struct Keys {
    client: u64,
    taken: u64,
    /// Two keys for strings, and one each for a counter, a set, a hash and a sorted set.
    pub(crate) names: [String; 6],
}

impl Keys {
    pub(crate) fn new(client: u64) -> Self {
        let mut keys = Self { client, taken: 0, names: Default::default() };
        keys.renew(|_| true);
        keys
    }

    pub(crate) fn renew(&mut self, mut is_old: impl FnMut(&str) -> bool) {
        for (name, kind) in
            self.names.iter_mut().zip(["text", "text", "number", "set", "hash", "zset"])
        {
            if is_old(name) {
                self.taken += 1;
                *name = format!("{kind}:{}.{}", self.client, self.taken);
            }
        }
    }
}

pub(crate) fn words(line: &str) -> Words {
    line.split(' ').map(str::to_owned).collect()
}

/// One command, or a transaction that has it. `value` is unique, and `token` the last that
/// `SIBLINGS` has returned.
pub(crate) fn request(
    command: &Command,
    keys: &Keys,
    (value, token): (&str, &str),
    random: &mut Random,
) -> Vec<Words> {
    let first = random.below(2) as usize;
    let [key, other, number, set] = [first, 1 - first, 2, 3].map(|at| &keys.names[at]);
    let (name, member) = (command.name, random.below(4));
    let transaction = format!("multi\nappend {key} {value}\nincr {number}\nget {other}");
    if let Some(request) = scripted(name, [key, number, other], value, random) {
        return vec![request];
    }
    if let Some(request) = typed(command, keys, (member, value), random) {
        return lines(&request);
    }
    let arguments = match name {
        "get" | "set" if random.per_mille(100) => {
            if name == "get" {
                CONTENDED.to_owned()
            } else {
                format!("{CONTENDED} {value}")
            }
        }
        "set" if random.per_mille(700) => format!("{key} {value}"),
        "set" => format!("{key} {value} {}", any(random, &["nx", "xx", "get", "keepttl"])),
        "append" | "getset" | "setnx" => format!("{key} {value}"),
        "get" | "getdel" | "persist" | "strlen" | "ttl" | "pttl" | "expiretime" | "pexpiretime" => {
            key.clone()
        }
        "type" => key.clone(),
        "getex" => format!("{key} persist"),
        "setex" | "psetex" => format!("{key} {} {value}", time(name, random)),
        "expire" | "pexpire" | "expireat" | "pexpireat" => format!("{key} {}", time(name, random)),
        "del" | "unlink" | "exists" | "touch" | "mget" => {
            format!("{key} {other}")
        }
        "mset" if random.per_mille(100) => {
            format!("{key} {value} {} 1", "k".repeat(MAX_KEY + 1))
        }
        "mset" => format!("{key} {value} {other} {value}"),
        "incr" if random.per_mille(500) => COUNTER.to_owned(),
        "incr" | "decr" => number.clone(),
        "incrby" | "decrby" => format!("{number} {member}"),
        "sadd" | "srem" | "sismember" => format!("{set} {member}"),
        "scard" | "smembers" => set.clone(),
        "multi" | "exec" => return lines(&format!("{transaction}\nexec")),
        "discard" => return lines(&format!("{transaction}\ndiscard")),
        "watch" => return lines(&format!("watch {key}\n{transaction}\nexec")),
        "siblings" => CONTENDED.to_owned(),
        "resolve" => format!("{CONTENDED} {value} {token}"),
        "auth" | "call" | "echo" => "text".to_owned(),
        "client" => "id".to_owned(),
        "command" => "count".to_owned(),
        "config" => "get save".to_owned(),
        "hello" => "2".to_owned(),
        "scan" | "select" => "0".to_owned(),
        "wait" => "1 50".to_owned(),
        "dbsize" | "flushall" | "flushdb" | "info" | "ping" | "quit" | "quorum" | "reset"
        | "role" | "time" | "unwatch" => return lines(name),
        _ => panic!("the simulation has no request for `{name}`"),
    };
    lines(&format!("{name} {arguments}"))
}

/// The request for a command about scripts, or for `SENTINEL`.
fn scripted(name: &str, keys: [&String; 3], value: &str, random: &mut Random) -> Option<Words> {
    let [key, number, other] = keys.map(String::as_str);
    let words: &[&str] = match name {
        "eval" | "evalsha" if random.per_mille(500) => {
            &["eval", "return redis.call('incr', KEYS[1])", "1", COUNTER]
        }
        "eval" | "evalsha" => &["eval", SCRIPT, "3", key, number, other, value],
        "eval_ro" | "evalsha_ro" => &["eval_ro", "return redis.call('get', KEYS[1])", "1", key],
        "script" => &["script", "flush"],
        "sentinel" => &["sentinel", "masters"],
        _ => return None,
    };
    Some(words.iter().map(|word| (*word).to_owned()).collect())
}

/// Whether the command is a command of hashes or sorted sets, or `RENAME`.
pub(crate) fn is_typed(command: &Command) -> bool {
    command.keys.0 > 0 && ["h", "z", "rename"].iter().any(|it| command.name.starts_with(it))
}

/// A request for a command that [`is_typed`] accepts. A few commands stand for all: they differ
/// only in what they compute from one value, and other tests compare that with Redis.
fn typed(
    command: &Command,
    keys: &Keys,
    (member, value): (u64, &str),
    random: &mut Random,
) -> Option<String> {
    let [key, other, _, _, hash, zset] = &keys.names;
    if !is_typed(command) {
        return None;
    }
    let (score, is_read) = (random.below(4), command.kind == Kind::Read);
    Some(match (&command.name[..1], random.below(4)) {
        ("r", _) => format!("rename {key} {other}"),
        ("h", _) if is_read => format!("hgetall {hash}"),
        ("h", 0) => format!("hdel {hash} {member}"),
        // An absolute deadline makes the transaction ask for the leader's time.
        ("h", 1) => {
            format!("multi\nhset {hash} {member} {value}\nexpireat {hash} 4000000000\nexec")
        }
        ("h", _) => format!("hset {hash} {member} {value}"),
        ("z", _) if is_read => format!("zrange {zset} 0 -1 withscores"),
        ("z", 0) => format!("zrem {zset} {member}"),
        ("z", _) => format!("zadd {zset} {score} {member}"),
        (_, _) => return None,
    })
}

/// The command that reads all of a key. If the protocol `lacks` sets, `GET` has to find nothing.
pub(crate) fn read(key: &str, lacks: &[Need]) -> Words {
    words(&match key.split(':').next() {
        Some("set") if !lacks.contains(&Need::Sets) => format!("smembers {key}"),
        Some("hash") => format!("hgetall {key}"),
        Some("zset") => format!("zrange {key} 0 -1 withscores"),
        _ => format!("get {key}"),
    })
}

fn lines(text: &str) -> Vec<Words> {
    text.lines().map(words).collect()
}

/// A deadline long after the run, or now and then within it.
fn time(command: &str, random: &mut Random) -> &'static str {
    match command {
        "psetex" | "pexpire" if random.per_mille(500) => SOON,

        "expireat" => "4000000000",
        "pexpireat" => "4000000000000",
        _ => "90000000",
    }
}
