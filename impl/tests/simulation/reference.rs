//! The reference model for Redis clients: a store on one machine, written from the manual of Redis.
//!
//! Each key has one client, so its commands have one order, however long the run is. Only
//! `FLUSHALL` of another client, expiry and requests with an unknown outcome leave open what a key
//! holds, so each key has a few possible values.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use holdfast_node::bounds::MAX_KEY;
use holdfast_node::moment::Moment;
use holdfast_node::redis::Response;

use super::commands::{COUNTER, SOON, Words};

/// The first words of errors after which nothing was changed.
const REFUSALS: &[&str] = &[
    "BUSY",
    "NOLEADER",
    "TIMEOUT",
    "NOREPLICAS",
    "BEHIND",
    "LOCKED",
    "OOM",
    "TRYAGAIN",
    "NOTSUPPORTED",
];

#[derive(Default)]
pub(crate) struct Reference {
    keys: BTreeMap<String, Known>,
    /// The time span of each `FLUSHALL` that was not refused. A span without a response never ends.
    pub(crate) flushes: Vec<Range<Moment>>,
    /// The increments of the shared counter that were acknowledged, and those that may have
    /// happened.
    pub(crate) increments: (i64, i64),
    /// Whether the policy or a fault loses acknowledged writes by design: any writes, or those to
    /// some keys.
    pub(crate) is_void: bool,
    pub(crate) excused: BTreeSet<String>,
    /// The number of updates that were acknowledged and judged.
    pub(crate) judged: u64,
}

/// The possible values of a key after its last command, with the time span of that command.
struct Known {
    possible: BTreeSet<Option<Item>>,
    during: Range<Moment>,
    command: String,
    /// Later requests that may take effect at any time, in any order, but at most once each.
    open: Vec<Vec<Words>>,
}

/// The number of open requests whose orders are tried.
const MOST_OPEN: usize = 5;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Item {
    text: String,
    members: BTreeSet<String>,
    /// The fields of a hash with their values, or the members of a sorted set with their scores of
    /// one digit.
    entries: Vec<[String; 2]>,
    /// Whether the key has a deadline, and whether that is near.
    expires_soon: Option<bool>,
}

type Store = BTreeMap<String, Option<Item>>;

/// The keys of one client in a request.
pub(crate) fn keys_in(request: &[Words]) -> BTreeSet<&String> {
    request.iter().flatten().filter(|word| word.contains(':')).collect()
}

pub(crate) fn is_refusal(response: &Response) -> bool {
    matches!(response, Response::Error(text) if REFUSALS.iter().any(|code| text.starts_with(code)))
}

/// Whether this response leaves the outcome of an update unknown.
pub(crate) fn is_open(response: &Response) -> bool {
    matches!(response, Response::Error(text) if text.starts_with("INDETERMINATE") || text.starts_with("PARTIAL"))
}

/// Whether a request has to be refused as a whole.
pub(crate) fn is_invalid(request: &[Words]) -> bool {
    request.iter().flatten().any(|word| word.len() > MAX_KEY)
}

/// The beginning of a text, for messages.
pub(crate) fn short(text: &str) -> String {
    text.replace("--", "").chars().take(200).collect()
}

pub(crate) fn shown(response: &Response) -> String {
    match response {
        Response::Bulk(bytes) => short(&String::from_utf8_lossy(bytes)),
        Response::Array(parts) => {
            format!("[{}]", parts.iter().map(shown).collect::<Vec<_>>().join(", "))
        }
        other => format!("{other:?}"),
    }
}

impl Reference {
    pub(crate) fn is_judged(&self, key: &str) -> bool {
        !self.is_void && !self.excused.contains(key)
    }

    /// Notes a request with an unknown outcome, after which its client only reads its keys.
    pub(crate) fn leave_open(&mut self, request: &[Words], during: Range<Moment>) {
        for key in keys_in(request) {
            let known = self.keys.entry(key.clone()).or_insert_with(|| Known {
                possible: [None].into(),
                during: during.clone(),
                command: String::new(),
                open: Vec::new(),
            });
            known.open.push(request.to_vec());
            // `RENAME` is the one request whose effect on a key depends on another key.
            if known.open.len() > MOST_OPEN || request[0][0] == "rename" {
                self.excused.insert(key.clone());
            }
        }
    }

    /// The keys whose values are known.
    pub(crate) fn keys(&self) -> Vec<String> {
        self.keys.keys().cloned().collect()
    }

    /// The keys that certainly hold one string, with that string.
    pub(crate) fn values(&self) -> impl Iterator<Item = (&str, &str)> {
        let certain =
            self.keys.iter().filter(|(_, it)| it.possible.len() == 1 && it.open.is_empty());
        certain.filter_map(|(key, known)| {
            Some((key.as_str(), known.possible.first()?.as_ref()?.text.as_str()))
        })
    }

    /// Checks the last response to a request that has no open outcome.
    ///
    /// # Errors
    /// With the reason, if no possible value explains it.
    pub(crate) fn judge(
        &mut self,
        request: &[Words],
        response: &Response,
        during: Range<Moment>,
    ) -> Result<(), String> {
        let command =
            short(&request.iter().map(|words| words.join(" ")).collect::<Vec<_>>().join("; "));
        if is_invalid(request) {
            let is_refused = matches!(response, Response::Error(text) if text.starts_with("ERR"));
            return is_refused
                .then_some(())
                .ok_or_else(|| format!("partly done: `{command:.40}` gets {response:?}"));
        }
        if request[0].last().is_some_and(|key| key == COUNTER)
            && matches!(response, Response::Integer(_))
        {
            self.increments.0 += 1;
        }
        let keys = keys_in(request);
        let is_judged = !keys.is_empty() && keys.iter().all(|key| self.is_judged(key));
        if !is_judged {
            // The command may have changed its other keys.
            self.excused.extend(keys.iter().map(|key| (*key).clone()));
        }
        if !is_judged || is_refusal(response) {
            return Ok(());
        }
        if *response == Response::NoArray && self.may_abort(request, &during) {
            return Ok(());
        }
        let mut stores = vec![Store::new()];
        for key in &keys {
            let possible = self.possible(key, &during);
            let with = |store: Store| {
                possible.iter().map(move |item| {
                    store.clone().into_iter().chain([((*key).clone(), item.clone())]).collect()
                })
            };
            stores = stores.into_iter().flat_map(with).collect();
        }
        let before = stores.clone();
        let expected: Vec<_> = stores.iter_mut().map(|store| execute(store, request)).collect();
        let mut fits = expected.iter().map(|expected| fits(&request[0][0], expected, response));
        stores.retain(|_| fits.next() == Some(true));
        if stores.is_empty() {
            let known = keys.iter().filter_map(|key| self.keys.get(*key));
            let after: Vec<_> = known.map(|known| known.command.as_str()).collect();
            let expected: Vec<_> = expected.iter().map(shown).collect();
            let flushed = if self.flushes.is_empty() { "" } else { ", and a FLUSHALL" };
            return Err(format!(
                "wrong response: `{command}` gets {}, not {expected:?}, after {after:?}{flushed}",
                shown(response)
            ));
        }
        self.judged += u64::from(!before.contains(&stores[0]));
        for key in keys {
            let possible = stores.iter().map(|store| store[key].clone()).collect();
            self.keys.insert(
                key.clone(),
                Known {
                    possible,
                    during: during.clone(),
                    command: command.clone(),
                    open: Vec::new(),
                },
            );
        }
        Ok(())
    }

    /// Whether `EXEC` may return nil. No other client writes a watched key, but it may expire or be
    /// flushed. A store without tombstones also cannot always tell that an absent key is unchanged.
    fn may_abort(&self, request: &[Words], during: &Range<Moment>) -> bool {
        request[0][0] == "watch"
            && request[0][1..].iter().any(|key| self.possible(key, during).contains(&None))
    }

    /// What a key may hold when a command is executed.
    fn possible(&self, key: &str, during: &Range<Moment>) -> BTreeSet<Option<Item>> {
        let open = self.keys.get(key).map_or(&[][..], |it| &it.open);
        let start = self.possible_before_open(key, during).into_iter();
        let mut pending = Vec::from_iter(start.map(|item| (item, 0_u8)));
        let mut reached = BTreeSet::new();
        while let Some((item, used)) = pending.pop() {
            if !reached.insert((item.clone(), used)) {
                continue;
            }
            let expires = item.as_ref().is_some_and(|it| it.expires_soon == Some(true));
            pending.extend(expires.then_some((None, used)));
            for (at, request) in open.iter().enumerate().filter(|(at, _)| used & (1 << at) == 0) {
                let mut store = Store::from([(key.to_owned(), item.clone())]);
                execute(&mut store, request);
                pending.push((store.remove(key).flatten(), used | 1 << at));
            }
        }
        reached.into_iter().map(|(item, _)| item).collect()
    }

    fn possible_before_open(&self, key: &str, during: &Range<Moment>) -> BTreeSet<Option<Item>> {
        let Some(Known { possible, during: last, .. }) = self.keys.get(key) else {
            return [None].into();
        };
        if self.flushes.iter().any(|flush| last.end < flush.start && flush.end < during.start) {
            return [None].into();
        }
        let may_be_gone =
            self.flushes.iter().any(|flush| last.start <= flush.end && flush.start <= during.end);
        possible.iter().cloned().chain(may_be_gone.then_some(None)).collect()
    }
}

/// Whether a response matches the expected one. A remaining TTL may differ, because it depends on
/// the clock.
fn fits(name: &str, expected: &Response, response: &Response) -> bool {
    let asks_time = name.ends_with("ttl") || name.ends_with("time");
    expected == response
        || asks_time
            && *expected == Response::Integer(0)
            && matches!(response, Response::Integer(0..))
}

fn execute(store: &mut Store, request: &[Words]) -> Response {
    let Some(multi) = request.iter().position(|words| words[0] == "multi") else {
        return apply(store, &request[0]);
    };
    match request[multi + 1..].split_last() {
        Some((last, queued)) if last[0] == "exec" => {
            Response::Array(queued.iter().map(|words| apply(store, words)).collect())
        }
        Some(_) | None => Response::OK,
    }
}

fn apply(store: &mut Store, words: &[String]) -> Response {
    let words: Vec<_> = words.iter().map(String::as_str).collect();
    let mut each = |name: &str, keys: &[&str]| -> Vec<Response> {
        keys.iter()
            .map(|key| on_key(store.entry((*key).to_owned()).or_default(), name, &[]))
            .collect()
    };
    let found = |values: Vec<Response>| {
        Response::Integer(values.iter().filter(|value| **value != Response::Nil).count() as i64)
    };
    match words[..] {
        ["eval_ro", _, _, key] => each("get", &[key]).remove(0),
        ["eval", _, _, key, number, other, value] => {
            let commands = [&["append", key, value][..], &["incr", number], &["get", other]];
            let run = |words: &[&str]| {
                apply(store, &words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>())
            };
            Response::Array(commands.map(run).into())
        }
        ["mget", ref keys @ ..] => Response::Array(each("get", keys)),
        ["exists" | "touch", ref keys @ ..] => found(each("get", keys)),
        ["del" | "unlink", ref keys @ ..] => found(each("getdel", keys)),
        ["mset", ref pairs @ ..] => {
            store.extend(pairs.chunks(2).map(|pair| (pair[0].to_owned(), text(pair[1], None))));
            Response::OK
        }
        ["rename", from, to] => match store.insert(from.to_owned(), None).flatten() {
            Some(item) => {
                store.insert(to.to_owned(), Some(item));
                Response::OK
            }
            None => Response::error("no such key"),
        },
        [name, key, ref rest @ ..] if key.starts_with(['h', 'z']) => {
            on_collection(store.entry(key.to_owned()).or_default(), name, rest)
        }
        [name, key, ref rest @ ..] if key.starts_with("set:") => {
            on_set(store.entry(key.to_owned()).or_default(), name, rest)
        }
        [name, key, ref rest @ ..] => on_key(store.entry(key.to_owned()).or_default(), name, rest),
        _ => unreachable!("it has a key: {words:?}"),
    }
}

#[expect(clippy::unnecessary_wraps, reason = "it is what a key holds")]
fn text(text: &str, expires_soon: Option<bool>) -> Option<Item> {
    Some(Item { text: text.to_owned(), expires_soon, ..Item::default() })
}

fn on_key(item: &mut Option<Item>, name: &str, arguments: &[&str]) -> Response {
    let (exists, Item { text: old, expires_soon, .. }) =
        (item.is_some(), item.clone().unwrap_or_default());
    let found = if exists { Response::bulk(&old) } else { Response::Nil };
    let flag = |is_so: bool| Response::Integer(is_so.into());
    let add = |amount: i64| {
        let sum = old.parse::<i64>().unwrap_or_default()
            + if name.starts_with("de") { -amount } else { amount };
        (text(&sum.to_string(), expires_soon), Response::Integer(sum))
    };
    let expiring = |expires_soon| text(&old, expires_soon).filter(|_| exists);
    let (new, response) = match (name, arguments) {
        ("get", []) => return found,
        ("strlen", []) => return Response::Integer(old.len() as i64),
        ("type", []) => return Response::simple(if exists { "string" } else { "none" }),
        ("ttl" | "pttl" | "expiretime" | "pexpiretime", []) => {
            return Response::Integer(i64::from(exists) + i64::from(expires_soon.is_some()) - 2);
        }
        ("set", [_, "nx"]) if exists => return Response::Nil,
        ("set", [_, "xx"]) if !exists => return Response::Nil,
        ("setnx", [_]) if exists => return flag(false),
        ("set", [value] | [value, "nx" | "xx"]) => (text(value, None), Response::OK),
        ("set", [value, "keepttl"]) => (text(value, expires_soon), Response::OK),
        ("set", [value, "get"]) | ("getset", [value]) => (text(value, None), found),
        ("setnx", [value]) => (text(value, None), flag(true)),
        ("setex" | "psetex", [time, value]) => (text(value, Some(*time == SOON)), Response::OK),
        ("append", [more]) => (
            text(&(old.clone() + more), expires_soon),
            Response::Integer((old.len() + more.len()) as i64),
        ),
        ("getdel", []) => (None, found),
        ("getex", ["persist"]) => (expiring(None), found),
        ("persist", []) => (expiring(None), flag(expires_soon.is_some())),
        ("expire" | "pexpire" | "expireat" | "pexpireat", [time]) => {
            (expiring(Some(*time == SOON)), flag(exists))
        }
        ("incr" | "decr", []) => add(1),
        ("incrby" | "decrby", [amount]) => add(amount.parse().expect("it is a number")),
        _ => unreachable!("no client sends {name} {arguments:?}"),
    };
    *item = new;
    response
}

fn on_set(item: &mut Option<Item>, name: &str, arguments: &[&str]) -> Response {
    let members = &mut item.get_or_insert_default().members;
    match (name, arguments) {
        ("sadd", [member]) => Response::Integer(members.insert((*member).to_owned()).into()),
        ("srem", [member]) => Response::Integer(members.remove(*member).into()),
        ("sismember", [member]) => Response::Integer(members.contains(*member).into()),
        ("scard", []) => Response::Integer(members.len() as i64),
        ("smembers", []) => Response::Array(members.iter().map(Response::bulk).collect()),
        // Only a protocol without sets is asked this, and it has refused every addition.
        ("get", []) => Response::Nil,
        _ => unreachable!("no client sends {name} {arguments:?}"),
    }
}

fn on_collection(item: &mut Option<Item>, name: &str, arguments: &[&str]) -> Response {
    let entries = &mut item.get_or_insert_default().entries;
    let before = entries.len();
    match (name, arguments) {
        ("hset", [field, value]) | ("zadd", [value, field]) => {
            let entry = [field, value].map(|it| (*it).to_owned());
            match entries.iter_mut().find(|it| it[0] == *field) {
                Some(old) => *old = entry,
                None => entries.push(entry),
            }
        }
        ("hdel" | "zrem", [field]) => entries.retain(|it| it[0] != *field),
        ("hgetall" | "zrange" | "expireat", _) => {}
        _ => unreachable!("no client sends {name} {arguments:?}"),
    }
    if name == "zadd" {
        entries.sort_by_key(|[member, score]| (score.clone(), member.clone()));
    }
    let response = match name {
        "hgetall" | "zrange" => {
            Response::Array(entries.iter().flatten().map(Response::bulk).collect())
        }
        "expireat" => Response::Integer((before > 0).into()),
        _ => Response::Integer(before.abs_diff(entries.len()) as i64),
    };
    item.take_if(|item| item.entries.is_empty());
    response
}
