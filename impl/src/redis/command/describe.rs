//! Descriptions of a node and its commands, in the formats of Redis.

use super::arguments::unknown_subcommand;
use super::glob::Glob;
use super::session::{Facts, Session};
use super::table::{COMMANDS, Command, Kind, find, wrong_number};
use crate::hosted::{Facts as Kept, LogFacts};
use crate::redis::codec::{Response, Version};

/// The Redis version that these commands follow. Clients choose features by it.
const REDIS: &str = "7.0.0";

/// The most names in `COMMAND INFO`, whose response is a hundred times as long as each.
const MOST_NAMES: usize = 1 << 16;

pub(super) fn hello(session: &Session) -> Response {
    let version = if session.version == Version::Three { 3 } else { 2 };
    let pairs = [
        ("server", Response::bulk("holdfast")),
        ("version", Response::bulk(REDIS)),
        ("proto", Response::Integer(version)),
        ("id", Response::Integer(i64::try_from(session.id).unwrap_or(i64::MAX))),
        ("mode", Response::bulk("standalone")),
        ("role", Response::bulk(ROLE)),
        ("modules", Response::Array(Vec::new())),
    ];
    Response::Map(pairs.map(|(name, value)| (Response::bulk(name), value)).into())
}

/// The Redis role of every node: all take updates, and clients send none to a `slave`. `INFO` also
/// names the leader.
const ROLE: &str = "master";

pub(super) fn role(session: &Session, facts: &Facts<'_>) -> Response {
    // Rust's crate `redis` skips each address whose role is not `sentinel`, and then checks that
    // the master's role is `master`. Its two connections look the same, so followers take the first
    // role, and the leader takes the second.
    let is_follower = facts.status.facts().leader().is_some() && !facts.status.leads();
    if is_follower
        && facts.status.observation.role != "candidate"
        && session.library.starts_with(b"redis-rs")
    {
        let masters = vec![Response::bulk(&facts.status.cluster)];
        return Response::Array(vec![Response::bulk("sentinel"), Response::Array(masters)]);
    }
    let offset = facts.status.facts().log().map_or(0, |log| log.last.0);
    let offset = Response::Integer(i64::try_from(offset).unwrap_or(i64::MAX));
    Response::Array(vec![Response::bulk(ROLE), offset, Response::Array(Vec::new())])
}

/// `INFO [section ...]`
pub(super) fn info(wanted: &[Vec<u8>], facts: &Facts<'_>) -> Response {
    let is_wanted = |name: &str| {
        let all = ["all", "default", "everything"];
        wanted.is_empty()
            || wanted.iter().any(|wanted| {
                let is = |name: &str| wanted.eq_ignore_ascii_case(name.as_bytes());
                is(name) || all.into_iter().any(is)
            })
    };
    let status = &facts.status;
    let number = |number: &dyn std::fmt::Display| number.to_string();
    let sections = [
        (
            "Server",
            vec![
                ("redis_version", REDIS.to_owned()),
                ("holdfast_version", env!("CARGO_PKG_VERSION").to_owned()),
                ("redis_mode", "standalone".to_owned()),
                ("cluster_name", status.cluster.clone()),
                ("process_id", number(&std::process::id())),
                ("tcp_port", number(&facts.port)),
                ("boot", number(&status.boot)),
                ("uptime_in_seconds", number(&facts.uptime)),
            ],
        ),
        (
            "Clients",
            vec![
                ("connected_clients", number(&facts.connections)),
                ("blocked_clients", number(&status.waiting)),
            ],
        ),
        ("Persistence", vec![("loading", "0".to_owned()), ("aof_enabled", "1".to_owned())]),
        ("Stats", vec![("total_commands_processed", number(&facts.commands))]),
        ("Replication", replication(facts)),
        ("Cluster", vec![("cluster_enabled", "0".to_owned())]),
    ];
    let mut text = String::new();
    for (name, fields) in sections.into_iter().filter(|(name, _)| is_wanted(name)) {
        if !text.is_empty() {
            text.push_str("\r\n");
        }
        text.push_str(&format!("# {name}\r\n"));
        for (field, value) in fields {
            text.push_str(&format!("{field}:{value}\r\n"));
        }
    }
    Response::Text(text)
}

/// The `replication` section of `INFO`.
fn replication(facts: &Facts<'_>) -> Vec<(&'static str, String)> {
    let status = &facts.status;
    let number = |number: &dyn std::fmt::Display| number.to_string();
    let mut replication = vec![("role", ROLE.to_owned()), ("replica", number(&status.replica.0))];
    replication.push(("part", status.observation.role.to_owned()));
    match status.facts() {
        Kept::Log(log) => replication.extend(positions(log, status.leads())),
        Kept::Registers(of) => replication.extend([
            ("registers", number(&of.registers)),
            ("tombstones", number(&of.tombstones)),
            ("hints", number(&of.hints)),
        ]),
        Kept::Cells(of) => replication.extend([
            ("keys", number(&of.keys)),
            ("early", number(&of.early)),
            ("untold", number(&of.untold)),
        ]),
        Kept::Regions(of) => {
            replication.extend([("records", number(&of.records)), ("kept", number(&of.kept))]);
        }
        Kept::Locks(of) => replication.extend([
            ("registers", number(&of.registers)),
            ("pending", number(&of.pending)),
            ("prepared", number(&of.prepared)),
        ]),
        Kept::Order(of) => {
            replication.extend(positions(&of.log, status.leads()));
            replication.push(("handed_in", number(&of.handed_in)));
        }
        Kept::Own(state) => replication.push(("state", format!("{state:?}"))),
    }
    replication
}

/// The fields of a replica with a log.
fn positions(log: &LogFacts, leads: bool) -> Vec<(&'static str, String)> {
    let number = |number: &dyn std::fmt::Display| number.to_string();
    let leader = log.leader.map_or_else(|| "unknown".to_owned(), |of| number(&of.0));
    let mut positions = vec![
        ("leader", leader),
        ("epoch", number(&log.epoch.0)),
        ("master_repl_offset", number(&log.last.0)),
        ("acknowledged_position", number(&log.committed.0)),
        ("exposed_position", number(&log.applied.0)),
    ];
    if leads {
        positions.push(("connected_slaves", number(&log.matched.len())));
    }
    positions
}

/// `CONFIG GET pattern ...`
pub(super) fn config(arguments: &[Vec<u8>], facts: &Facts<'_>) -> Response {
    match arguments {
        [get, patterns @ ..] if get.eq_ignore_ascii_case(b"GET") => {
            if patterns.is_empty() {
                return wrong_number("config|get");
            }
            let mut wanted = vec![false; facts.settings.len()];
            for pattern in patterns {
                let mut glob = Glob::new(&pattern.to_ascii_lowercase());
                for ((name, _), is_wanted) in facts.settings.iter().zip(&mut wanted) {
                    *is_wanted |= glob.matches(name.as_bytes()) == Some(true);
                }
            }
            let found = facts.settings.iter().zip(wanted).filter_map(|(it, is)| is.then_some(it));
            let pairs = found.map(|(name, value)| (Response::bulk(name), Response::bulk(value)));
            Response::Map(pairs.collect())
        }
        _ => Response::Error(
            "NOTSUPPORTED CONFIG: only GET; settings are those of the cluster file".to_owned(),
        ),
    }
}

/// `COMMAND [COUNT | LIST | INFO name ... | DOCS name ...]`
pub(super) fn commands(arguments: &[Vec<u8>]) -> Response {
    let Some((subcommand, names)) = arguments.split_first() else {
        return Response::Array(COMMANDS.iter().map(describe).collect());
    };
    match subcommand.to_ascii_uppercase().as_slice() {
        b"COUNT" => Response::Integer(i64::try_from(COMMANDS.len()).unwrap_or(i64::MAX)),
        b"LIST" => Response::Array(COMMANDS.iter().map(|c| Response::bulk(c.name)).collect()),
        b"INFO" | b"DOCS" if names.len() > MOST_NAMES => {
            Response::error(format!("at most {MOST_NAMES} commands can be described at once"))
        }
        b"INFO" if names.is_empty() => Response::Array(COMMANDS.iter().map(describe).collect()),
        b"INFO" => {
            let found = names.iter().map(|name| find(name).map_or(Response::Nil, describe));
            Response::Array(found.collect())
        }
        b"DOCS" => {
            let is_wanted = |command: &&Command| {
                let name = command.name.as_bytes();
                names.is_empty() || names.iter().any(|wanted| wanted.eq_ignore_ascii_case(name))
            };
            let found = COMMANDS.iter().filter(is_wanted);
            Response::Map(found.map(|c| (Response::bulk(c.name), document(c))).collect())
        }
        b"GETKEYS" => keys_of(names).map_or_else(Response::error, Response::Array),
        _ => unknown_subcommand("COMMAND", subcommand),
    }
}

fn keys_of(words: &[Vec<u8>]) -> Result<Vec<Response>, &'static str> {
    let command = words.first().and_then(|name| find(name)).ok_or("Invalid command specified")?;
    if command.keys.0 == 0 && !command.runs_script() {
        Err("The command has no key arguments")
    } else if command.takes(words.len()) {
        Ok(command.key_indices(words).map(|at| Response::bulk(&words[at])).collect())
    } else {
        Err("Invalid number of arguments specified for command")
    }
}

/// A command as in `COMMAND INFO`: name, arity, flags, keys, and four empty lists.
fn describe(command: &Command) -> Response {
    let flags: &[_] = match command.kind {
        Kind::Connection => &["fast", "loading", "stale"],
        Kind::Read => &["readonly", "fast"],
        Kind::Update => &["write", "denyoom"],
    };
    let (first, last, step) = command.keys;
    let mut fields = vec![
        Response::bulk(command.name),
        Response::Integer(command.arity),
        Response::Array(flags.iter().map(|flag| Response::simple(flag)).collect()),
        Response::Integer(first),
        Response::Integer(last),
        Response::Integer(step),
    ];
    fields.extend(std::iter::repeat_n(Response::Array(Vec::new()), 4));
    Response::Array(fields)
}

/// A command as in `COMMAND DOCS`.
fn document(command: &Command) -> Response {
    let group = match command.kind {
        Kind::Connection => "connection",
        Kind::Read | Kind::Update => "string",
    };
    let pairs = [("summary", command.summary), ("since", "1.0.0"), ("group", group)];
    let pairs = pairs.map(|(name, value)| (Response::bulk(name), Response::bulk(value)));
    Response::Map(pairs.into())
}
