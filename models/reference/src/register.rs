//! Specifies the names under which a transaction reads and writes TTLs, clocks and whole databases,
//! and what counts as a number.

use holdfast_contract::vocabulary::{Key, Operation, Timed, Value};

/// The name of [`Register::TimeOfDay`].
pub(crate) const TIME_OF_DAY: &str = "\0expires\0time";

/// What a name in a transaction stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Register {
    /// A key with a value.
    Plain,
    /// The TTL of this key.
    Ttl(Key),
    /// The clock by which TTLs end.
    ClusterTime,
    /// The time of day that the leader has last logged, in microseconds.
    TimeOfDay,
    /// A write makes the leader log its time of day, and at least the written number.
    TimeRequest,
    /// A deletion empties this database, before the transaction's other writes.
    Database(u8),
}

impl Register {
    pub(crate) fn of(name: &Key) -> Self {
        match name.as_bytes().strip_prefix(b"\0expires") {
            Some([b':', key @ ..]) => Self::Ttl(Key::from(key)),
            Some(b";") => Self::ClusterTime,
            Some(b"\0time") => Self::TimeOfDay,
            Some(b"\0time?") => Self::TimeRequest,
            Some([0, b'f', b'l', b'u', b's', b'h', number]) => Self::Database(*number),
            Some(_) | None => Self::Plain,
        }
    }
}

/// The database of a key with a value. The keys that nodes keep for themselves are in none.
pub(crate) fn database(key: &Key) -> Option<u8> {
    match key.as_bytes().strip_prefix(b"\0expires") {
        None => Some(0),
        Some([0, b'd', b'b', number, ..]) => Some(*number),
        Some(_) => None,
    }
}

/// Whether `name` stands for a TTL, a clock or a database, and not for a key with a value.
#[must_use]
pub fn is_special(name: &Key) -> bool {
    Register::of(name) != Register::Plain
}

/// As in Redis, only the shortest decimal text is a number, so `07` is none.
pub(crate) fn number(value: &Value) -> Option<i64> {
    let text = str::from_utf8(value.as_bytes()).ok()?;
    text.parse().ok().filter(|number: &i64| number.to_string() == text)
}

/// The keys that `operation` names.
pub(crate) fn keys(operation: &Operation) -> Vec<Key> {
    let owner =
        |name: &Key| if let Register::Ttl(key) = Register::of(name) { key } else { name.clone() };
    operation.keys().map(owner).chain(Timed::of(operation).map(|it| it.key)).collect()
}
