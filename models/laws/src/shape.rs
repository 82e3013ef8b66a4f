//! The *shapes* of an input, which say what kind of input it is without its particular keys and
//! numbers.
//!
//! A shape is the input's variant together with one trait, as in `Write: an empty value` or
//! `Transact: reads the reserved key salt`. The simulation of whole nodes lists the shapes that
//! nodes give to each state machine, and a test of `check` requires that its random runs deliver
//! every one of them. The functions here name every field, so a new field does not compile until it
//! has a shape.

use std::cmp::Ordering;
use std::fmt::{self, Debug, Write};

use holdfast_contract::protocol::{Input, Protocol, Readings};
use holdfast_contract::vocabulary::{
    Deadline, Edit, Key, Operation, Request, RequestOptions, Reserved, Timed, Token, Value,
};

/// A longer key or value is long.
const SHORT: usize = 255;

/// The shapes of `input`, if it is handled at these `readings`.
#[must_use]
pub fn shapes<P: Protocol>(input: &Input<P>, readings: Readings) -> Vec<String> {
    let (variant, mut traits) = match input {
        Input::Request { from: _, request } => of_request(request),
        Input::Message { from: _, message } => ("message".to_owned(), vec![variant(message)]),
        Input::Timeout(timer) => ("timer".to_owned(), vec![variant(timer)]),
    };
    traits.push(
        match readings.wall.cmp(&readings.monotonic) {
            Ordering::Less => "wall clock behind",
            Ordering::Equal => "clocks agree",
            Ordering::Greater => "wall clock ahead",
        }
        .to_owned(),
    );
    traits.iter().map(|it| format!("{variant}: {it}")).collect()
}

/// The shapes that `list` has under the heading `[protocol]`, one on each line.
pub fn listed<'a>(list: &'a str, protocol: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    let heading = format!("[{protocol}]");
    list.lines().skip_while(move |it| *it != heading).skip(1).take_while(|it| !it.is_empty())
}

fn of_request(Request { id: _, token, operation, terms }: &Request) -> (String, Vec<String>) {
    let RequestOptions { write_quorum, read_quorum, context, forced } = terms;
    let options = [
        (*token != Token::default(), "token"),
        (*forced, "forced"),
        (write_quorum.is_some(), "write quorum"),
        (read_quorum.is_some(), "read quorum"),
        (context.as_ref().is_some_and(|it| it.is_empty()), "empty context"),
        (context.as_ref().is_some_and(|it| !it.is_empty()), "context"),
        (context.is_none(), "no context"),
    ];
    let mut traits: Vec<_> =
        options.into_iter().filter(|it| it.0).map(|it| it.1.to_owned()).collect();
    traits.extend(operation.key().map(of_key));
    let name = variant(operation);
    match operation {
        Operation::Write { key: _, value } => traits.push(of_value(value)),
        Operation::CompareAndSet { key: _, expected, value } => {
            traits.extend([of_value(value), format!("expects {}", of_option(expected.as_ref()))]);
        }
        Operation::Add { key: _, amount } => {
            traits.push(format!("amount with the sign {}", amount.signum()))
        }
        Operation::Edit { key: _, edit } => traits.push(match edit {
            Edit::Include(element)
            | Edit::Exclude(element)
            | Edit::Insert { place: _, element } => {
                format!("{} {}", variant(edit), of_value(element))
            }
            Edit::Erase { place: _ } => variant(edit),
        }),
        Operation::Transact { reads, writes, unchanged } => {
            let parts =
                [(reads.len(), "reads"), (writes.len(), "writes"), (unchanged.len(), "watches")];
            traits.extend(
                parts.into_iter().filter(|it| it.0 == 0).map(|it| format!("{} nothing", it.1)),
            );
            traits.extend(reads.iter().map(|key| format!("reads {}", of_key(key))));
            traits.extend(writes.iter().flat_map(of_write));
            traits.extend(unchanged.iter().map(|(key, _)| format!("watches {}", of_key(key))));
        }
        Operation::Timed(timed) => {
            let Timed { key, value, until, only, tells } = &**timed;
            let (until, only) = (format!("until {}", variant(until)), format!("only {only:?}"));
            traits.extend([
                of_key(key),
                of_option(value.as_ref()),
                until,
                only,
                format!("tells {tells}"),
            ]);
        }
        Operation::Read { key: _ }
        | Operation::Delete { key: _ }
        | Operation::Take { key: _ }
        | Operation::Clear
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Certify(_)
        | Operation::Custom(_) => {}
    }
    (name, traits)
}

fn of_write((key, value): &(Key, Option<Value>)) -> Vec<String> {
    let Some(value) = value else { return vec![format!("deletes {}", of_key(key))] };
    let value = match key.timed().map(|_| Deadline::of(value)) {
        None => of_value(value),
        Some(None) => "a relative TTL".to_owned(),
        Some(Some(deadline)) => format!("a deadline on the clock {}", variant(&deadline)),
    };
    vec![format!("writes {}", of_key(key)), format!("writes {value}")]
}

/// The kind of a reserved key is read from its bytes, so that a new kind is a new shape.
fn of_key(key: &Key) -> String {
    if let Some(owner) = key.timed() {
        return format!("the TTL of {}", of_key(&owner));
    }
    let Some(rest) = key.as_bytes().strip_prefix(Reserved::PREFIX) else {
        return format!("{} key", length(key.as_bytes()));
    };
    let name = rest.strip_prefix(b"\0").unwrap_or(rest).iter();
    let kind = name.take_while(|it| it.is_ascii_graphic() && **it != b'-');
    format!("the reserved key {}", String::from_iter(kind.map(|it| char::from(*it))))
}

fn of_value(value: &Value) -> String {
    format!("{} value", length(value.as_bytes()))
}

fn of_option(value: Option<&Value>) -> String {
    value.map_or_else(|| "no value".to_owned(), of_value)
}

const fn length(bytes: &[u8]) -> &'static str {
    match bytes.len() {
        0 => "an empty",
        1..=SHORT => "a short",
        _ => "a long",
    }
}

/// The name of an enum's variant, with those of the variants that it wraps, as in `Log Append`. The
/// fields are not printed, because a message may hold a whole store.
fn variant(value: &impl Debug) -> String {
    struct Name(String);
    impl Write for Name {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            let is_name = text == "("
                || text.starts_with(char::is_uppercase) && text.chars().all(char::is_alphabetic);
            is_name.then(|| self.0.push_str(text)).ok_or(fmt::Error)
        }
    }
    let mut name = Name(String::new());
    let _ = write!(name, "{value:?}");
    let is_data = |it: &&str| it.is_empty() || ["ReplicaId", "Timestamp"].contains(it);
    Vec::from_iter(name.0.split('(').take_while(|it| !is_data(it))).join(" ")
}
