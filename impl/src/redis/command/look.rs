//! `DBSIZE` and `SCAN`: the commands that list keys.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::{Key, Reserved, decimal};

use super::arguments::{integer, syntax_error};
use super::database::Database;
use super::deadline::clocks;
use super::edit::length;
use super::glob::Glob;
use super::tag::Type;
use crate::hosted::{Contents, Listed, Span};
use crate::redis::codec::Response;

/// A command that lists the keys of a database.
#[derive(Clone, Debug)]
pub(crate) struct Inspection(pub(super) Look, pub(super) Database);

impl Inspection {
    /// The keys that it needs next.
    pub(crate) fn span(&self, cursors: &Cursors, read_quorum: Option<u8>) -> Span {
        let (after, count) = match &self.0 {
            Look::Count { after, .. } => (after.as_ref(), MOST_AT_ONCE),
            Look::Scan(scan) => (cursors.places.get(&scan.cursor), scan.count),
        };
        Span { after: after.cloned(), count, read_quorum }
    }

    /// The response, given those keys. `None` if it needs a further span.
    pub(crate) fn respond(&mut self, listed: &Listed, cursors: &mut Cursors) -> Option<Response> {
        let (Self(look, database), Listed { contents, last }) = (self, listed);
        match (look, contents) {
            (_, Contents::Own) => Some(no_contents()),
            (Look::Count { .. }, Contents::Log(store)) if *database != Database::FIRST => {
                Some(Response::Integer(length(database.after(store, None).count())))
            }
            (Look::Count { after, counted }, _) => {
                (*after, *counted) = (last.clone(), *counted + contents.keys());
                last.is_none().then(|| Response::Integer(length(*counted)))
            }
            (Look::Scan(scan), _) => Some(scan.answer(listed, *database, cursors)),
        }
    }
}

/// A command that lists keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Look {
    /// `DBSIZE`, which counts the keys. It has `counted` those up to the key `after`.
    Count { after: Option<Key>, counted: usize },
    /// `SCAN`, which returns one page of keys.
    Scan(Scan),
}

/// `SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]`
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Scan {
    cursor: u64,
    pattern: Option<Vec<u8>>,
    /// The number of keys to look at.
    count: usize,
    kind: Option<Vec<u8>>,
}

/// The default for `COUNT`.
const USUAL_COUNT: usize = 10;

/// The maximum `COUNT`: other requests wait meanwhile.
const MOST_AT_ONCE: usize = 10_000;

/// The positions of unfinished scans. Keys are scanned in order, so a key that stays is returned in
/// spite of other changes.
#[derive(Debug)]
pub(crate) struct Cursors {
    last: u64,
    places: BTreeMap<u64, Key>,
}

/// The number of remembered cursors. The oldest are dropped.
const MOST_CURSORS: usize = 4_096;

impl Cursors {
    /// Creates a table whose cursors are numbered after `first`, which has to be unique among nodes
    /// and boots.
    #[must_use]
    pub(crate) const fn new(first: u64) -> Self {
        Self { last: first, places: BTreeMap::new() }
    }

    fn remember(&mut self, key: Key) -> u64 {
        self.last += 1;
        self.places.insert(self.last, key);
        if self.places.len() > MOST_CURSORS {
            self.places.pop_first();
        }
        self.last
    }
}

fn no_contents() -> Response {
    let text =
        "NOTSUPPORTED this node keeps no data, or its protocol does not tell which keys it has";
    Response::Error(text.to_owned())
}

/// The keys of a database after `key`, each with the name of its type.
fn keys_after<'a>(
    held: &'a Contents,
    database: Database,
    key: Option<&Key>,
) -> Box<dyn Iterator<Item = (&'a Key, &'static str)> + 'a> {
    let Contents::Log(store) = held else { return held.keys_after(key) };
    let salt = store.read(&Reserved::Salt.key());
    Box::new(
        database.after(store, key).map(move |(key, value)| {
            (key, Type::of(key, value, salt).map_or("string", Type::name))
        }),
    )
}

impl Scan {
    pub(super) fn of(arguments: &[Vec<u8>]) -> Result<Self, Response> {
        Self::parse(&arguments[1..])
    }

    /// The response to `HSCAN` or `ZSCAN`. Like Redis with a small collection, it returns all
    /// entries at once.
    pub(super) fn of_collection<'a>(
        words: &[Vec<u8>],
        entries: impl Iterator<Item = (&'a [u8], impl AsRef<[u8]>)>,
    ) -> Result<Response, Response> {
        let scan =
            Some(Self::parse(words)?).filter(|it| it.kind.is_none()).ok_or_else(syntax_error)?;
        let (mut glob, mut found) = (scan.glob(), Vec::new());
        for (name, value) in entries {
            let costly = || Response::error("matching this pattern takes too long: simplify it");
            if glob.matches(name).ok_or_else(costly)? {
                found.extend([Response::bulk(name), Response::bulk(value)]);
            }
        }
        Ok(Response::Array(vec![Response::bulk("0"), Response::Array(found)]))
    }

    fn glob(&self) -> Glob {
        Glob::new(self.pattern.as_deref().unwrap_or(b"*"))
    }

    /// Parses a cursor and its options.
    fn parse(words: &[Vec<u8>]) -> Result<Self, Response> {
        let invalid = || Response::error("invalid cursor");
        let cursor = words.first().and_then(|cursor| decimal(cursor)).ok_or_else(invalid)?;
        let cursor = u64::try_from(cursor).map_err(|_| invalid())?;
        let mut scan = Self { cursor, pattern: None, count: USUAL_COUNT, kind: None };
        for option in words[1..].chunks(2) {
            match (option[0].to_ascii_uppercase().as_slice(), option.get(1)) {
                (b"MATCH", Some(pattern)) => scan.pattern = Some(pattern.clone()),
                (b"TYPE", Some(kind)) => scan.kind = Some(kind.to_ascii_lowercase()),
                (b"COUNT", Some(count)) => {
                    let count = usize::try_from(integer(count)?)
                        .ok()
                        .filter(|count| *count > 0)
                        .ok_or_else(syntax_error)?;
                    scan.count = count.min(MOST_AT_ONCE);
                }
                (_, _) => return Err(syntax_error()),
            }
        }
        Ok(scan)
    }

    fn answer(&self, listed: &Listed, database: Database, cursors: &mut Cursors) -> Response {
        let held = &listed.contents;
        let after = match cursors.places.get(&self.cursor) {
            Some(key) => Some(key.clone()),
            None if self.cursor == 0 => None,
            None => {
                let text = "invalid cursor: this node does not know it any more, begin with 0";
                return Response::error(text);
            }
        };
        let store = if let Contents::Log(store) = held { Some(store) } else { None };
        let clocks = clocks(store.and_then(|store| store.read(&Key::cluster_time())));
        let has_expired = |key| store.is_some_and(|store| store.has_expired(key, clocks));
        let mut keys = keys_after(held, database, after.as_ref());
        let (mut glob, mut found, mut last) = (self.glob(), Vec::new(), None);
        for (key, kind) in keys.by_ref().take(self.count) {
            last = Some(key);
            let name = store.and(key.in_database()).map_or(key.as_bytes(), |(_, name)| name);
            let is_of_kind = self.kind.as_ref().is_none_or(|wanted| wanted == kind.as_bytes());
            if glob.matches(name) == Some(true) && is_of_kind && !has_expired(key) {
                found.push(Response::bulk(name));
            }
            if glob.has_worked_long() {
                break;
            }
        }
        let next = last.filter(|_| keys.next().is_some()).or(listed.last.as_ref());
        let next = next.map_or(0, |key| cursors.remember(key.clone()));
        Response::Array(vec![Response::bulk(next.to_string()), Response::Array(found)])
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::{
        ClientId, Command, Epoch, LogEntry, Operation, RequestId, StateMachine, Value,
    };

    use super::*;

    fn scan(words: &str, held: &Listed, cursors: &mut Cursors) -> (String, Vec<Response>) {
        let arguments: Vec<_> = words.split(' ').map(|word| word.as_bytes().to_vec()).collect();
        let scan = Scan::of(&arguments).expect("it is right");
        match scan.answer(held, Database::FIRST, cursors) {
            Response::Array(parts) => match &parts[..] {
                [Response::Bulk(cursor), Response::Array(found)] => {
                    (String::from_utf8_lossy(cursor).into_owned(), found.clone())
                }
                other => panic!("{other:?}"),
            },
            other => panic!("{other:?}"),
        }
    }

    fn holding(keys: usize) -> Listed {
        holding_after("", keys)
    }

    fn holding_after(prefix: &str, keys: usize) -> Listed {
        let mut store = StateMachine::default();
        for key in 0..keys {
            let key = Key::from(format!("{prefix}key{key:03}").as_str());
            let operation = Operation::Write { key, value: Value::from("1") };
            let (client, request) = (ClientId(1), RequestId(1));
            let command = Command::Update { client, request, operation };
            store.apply(&LogEntry { epoch: Epoch(1), command });
        }
        Listed { contents: Contents::Log(store), last: None }
    }

    #[test]
    fn a_scan_returns_each_key_once_and_ends() {
        let (held, mut cursors) = (holding(25), Cursors::new(7));
        let (mut cursor, mut found) = ("0".to_owned(), Vec::new());
        loop {
            let (next, keys) = scan(&format!("SCAN {cursor}"), &held, &mut cursors);
            found.extend(keys);
            cursor = next;
            if cursor == "0" {
                break;
            }
        }
        let expected: Vec<_> = (0..25).map(|key| Response::bulk(format!("key{key:03}"))).collect();
        assert_eq!(found, expected);
    }

    #[test]
    fn a_scan_filters_the_keys_by_pattern_and_type() {
        let (held, mut cursors) = (holding(25), Cursors::new(7));
        let words = "SCAN 0 match *2 COUNT 20 TYPE string";
        let (cursor, found) = scan(words, &held, &mut cursors);
        assert_eq!(found, ["key002", "key012"].map(Response::bulk));
        assert_eq!(cursor, "8");
        assert_eq!(scan("SCAN 0 COUNT 25 TYPE set", &held, &mut cursors), ("0".into(), vec![]));
    }

    #[test]
    fn a_costly_pattern_ends_the_page_early_and_misses_no_key() {
        let long = "a".repeat(4_000);
        let (held, mut cursors) = (holding_after(&long, 5), Cursors::new(7));
        let options = format!("COUNT 9 MATCH *{}?e*", &long[2_000..]);
        let (cursor, first) = scan(&format!("SCAN 0 {options}"), &held, &mut cursors);
        let (end, second) = scan(&format!("SCAN {cursor} {options}"), &held, &mut cursors);
        assert_eq!((first.len(), second.len(), &*end), (3, 2, "0"));
    }

    #[test]
    fn an_unknown_cursor_is_refused() {
        let scan = Scan::of(&[b"SCAN".to_vec(), b"5".to_vec()]).expect("it is right");
        let answer = scan.answer(&holding(1), Database::FIRST, &mut Cursors::new(7));
        assert!(matches!(answer, Response::Error(text) if text.starts_with("ERR invalid cursor")));
    }
}
