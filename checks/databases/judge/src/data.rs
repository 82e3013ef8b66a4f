//! Infers from the operations and replies in a history which data type the clients used, such as a
//! register, a set or a queue.

use std::fmt;
use std::str::FromStr;

use rustc_hash::FxHashSet;

use crate::history::{History, Operation, Outcome};
use crate::input::Unusable;
use crate::transactions::{Action, is_transaction, transactions};
use crate::value::Value;

/// The kind of data that clients worked on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Data {
    /// Registers: read, write, compare-and-set.
    Register,
    /// Text or lists under keys: put, append, get.
    Text,
    /// Counters: add and read.
    Counter,
    /// Sets: add elements, read all.
    Set,
    /// Queues whose order does not matter.
    Queue,
    /// First-in-first-out queues.
    Fifo,
    /// Mutexes: acquire and release.
    Mutex,
    /// A generator of unique ids.
    Ids,
    /// Accounts: transfer, read all.
    Bank,
    /// Transactions that read and append to lists.
    ListAppend,
    /// Transactions that read and write registers.
    RwRegister,
    /// Logs with offsets: send and poll.
    Log,
    /// Keys with revisions, as etcd's tests record them.
    Revisions,
}

impl Data {
    pub(crate) const ALL: [(Self, &'static str); 13] = [
        (Self::Register, "register"),
        (Self::Text, "text"),
        (Self::Counter, "counter"),
        (Self::Set, "set"),
        (Self::Queue, "queue"),
        (Self::Fifo, "fifo-queue"),
        (Self::Mutex, "mutex"),
        (Self::Ids, "unique-ids"),
        (Self::Bank, "bank"),
        (Self::ListAppend, "list-append"),
        (Self::RwRegister, "rw-register"),
        (Self::Log, "log"),
        (Self::Revisions, "revisions"),
    ];

    /// The operations of this kind of data. Transactions have steps instead.
    #[must_use]
    pub const fn functions(self) -> &'static [&'static str] {
        match self {
            Self::Register => &[
                "read",
                "get",
                "exists",
                "write",
                "put",
                "set",
                "cas",
                "compare-and-set",
                "delete",
            ],
            Self::Text => &["get", "read", "put", "write", "set", "append"],
            Self::Counter => &[
                "add",
                "increment",
                "inc",
                "decrement",
                "dec",
                "read",
                "get",
                "set",
                "write",
                "put",
                "delete",
            ],
            Self::Set => &["add", "remove", "contains", "read", "get"],
            Self::Queue | Self::Fifo => &["enqueue", "dequeue", "drain"],
            Self::Mutex => &["acquire", "release", "lock", "unlock"],
            Self::Ids => &["generate"],
            Self::Bank => &["transfer", "read"],
            Self::ListAppend | Self::RwRegister | Self::Log | Self::Revisions => &[],
        }
    }

    /// The name on the command line and in reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(data, _)| *data == self).map_or("", |(_, name)| name)
    }
}

impl fmt::Display for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for Data {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let known = Self::ALL.iter().find(|(_, known)| *known == name).map(|(data, _)| *data);
        known.ok_or_else(|| {
            let all: Vec<&str> = Self::ALL.iter().map(|(_, name)| *name).collect();
            format!("no data is called `{name}`; there are {}", all.join(", "))
        })
    }
}

/// Whether some value in the history satisfies `is`.
fn holds(history: &History, is: impl Fn(&Value) -> bool) -> bool {
    history.operations.iter().any(|operation| {
        is(&operation.input) || matches!(&operation.outcome, Outcome::Ok(answer) if is(answer))
    })
}

fn begins_with(value: &Value, names: &[&str]) -> bool {
    let steps = value.elements().unwrap_or_default();
    !steps.is_empty()
        && steps.iter().all(|step| {
            let name = step.elements().and_then(<[Value]>::first).and_then(Value::word);
            name.is_some_and(|name| names.contains(&name))
        })
}

/// Infers the kind of data in a history.
///
/// # Errors
///
/// If clients called an unknown operation.
pub(crate) fn infer(history: &History) -> Result<Data, Unusable> {
    if !history.revisions.is_empty() || holds(history, |value| value.field("Txn").is_some()) {
        return Ok(Data::Revisions);
    }
    if holds(history, |value| begins_with(value, &["send", "poll"])) {
        return Ok(Data::Log);
    }
    if holds(history, is_transaction) {
        return infer_transactions(history);
    }
    let functions: FxHashSet<&str> = history.operations.iter().map(|one| &*one.function).collect();
    let called = |names: &[&str]| names.iter().any(|name| functions.contains(name));
    let answered =
        |is: fn(&Value) -> bool| history.operations.iter().filter_map(Operation::answer).any(is);
    let is_collection = |value: &Value| value.elements().is_some();
    Ok(if called(Data::Ids.functions()) {
        Data::Ids
    } else if called(Data::Mutex.functions()) {
        Data::Mutex
    } else if called(Data::Queue.functions()) {
        Data::Queue
    } else if called(&["transfer"])
        || !called(&["write", "put", "set", "cas"])
            && answered(|value| matches!(value, Value::Map(_)))
    {
        Data::Bank
    } else if called(&["append"]) {
        Data::Text
    } else if called(&["remove", "contains"]) {
        Data::Set
    } else if called(&["add", "increment", "inc", "decrement", "dec"]) {
        let mut adds = history.operations.iter().filter(|operation| &*operation.function == "add");
        let first = adds.next().map(|add| &add.input);
        let all_same = adds.all(|add| Some(&add.input) == first);
        let is_word = |one: &Operation| &*one.function == "add" && one.input.number().is_none();
        let has_words = history.operations.iter().any(|one| is_word(one) && !one.input.is_nil());
        if answered(is_collection) || has_words || !answered(|value| !value.is_nil()) && !all_same {
            Data::Set
        } else {
            Data::Counter
        }
    } else if called(&["write", "cas", "put", "read", "get", "set", "compare-and-set", "delete"]) {
        Data::Register
    } else {
        return Err(unknown(history));
    })
}

fn infer_transactions(history: &History) -> Result<Data, Unusable> {
    let all = transactions(history)?;
    let steps = || all.iter().flat_map(|transaction| &transaction.steps);
    let appends = steps().any(|step| matches!(step.action, Action::Append(_)));
    let writes = steps().any(|step| matches!(step.action, Action::Write(_)));
    if appends && writes {
        let reason = "transactions both write and append: expected one of them";
        return Err(Unusable::whole(reason));
    }
    let lists = steps().any(|step| matches!(&step.action, Action::Read(Some(Value::List(_)))));
    Ok(if appends || lists && !writes { Data::ListAppend } else { Data::RwRegister })
}

fn unknown(history: &History) -> Unusable {
    let Some(first) = history.operations.first() else {
        return Unusable::whole("the history has no operation of a client");
    };
    let reason = format!(
        "no data is known with the operation `{}`; there are read, write, cas, add, append, get, \
         put, enqueue, dequeue, acquire, release, generate, transfer and txn",
        first.function
    );
    Unusable::at(first.lines.0, reason)
}

fn is_bare_read(operation: &Operation) -> bool {
    operation.input.is_nil() && matches!(&*operation.function, "read" | "get")
}

/// Separates independent keys from values: `[k v]` becomes `v` at key `k`. Returns whether it did.
pub(crate) fn separate_keys(history: &mut History, wanted: Option<bool>) -> bool {
    let pair = |value: &Value| match value {
        Value::List(pair) if pair.len() == 2 && pair[0].elements().is_none() => {
            Some((pair[0].clone(), pair[1].clone()))
        }
        _ => None,
    };
    let swaps = |operation: &Operation| matches!(&*operation.function, "cas" | "compare-and-set");
    // A compare-and-set may have its key beside its two values.
    let asked = |operation: &Operation| match operation.input.elements() {
        Some([key, from, to]) if swaps(operation) => {
            Some((key.clone(), Value::List(vec![from.clone(), to.clone()])))
        }
        // A read that is invoked with nil may name its key only in its answer.
        _ if is_bare_read(operation) => Some((pair(operation.answer()?)?.0, Value::Nil)),
        _ => pair(&operation.input),
    };
    let is_unanswered = |it: &Operation| is_bare_read(it) && it.answer().is_none();
    let all_pairs = history.operations.iter().all(|it| asked(it).is_some() || is_unanswered(it));
    // Such a read does not show keys if all pairs begin alike, or if clients write [client, number]
    // to one register.
    let written = || history.operations.iter().filter_map(|it| Some((it, pair(&it.input)?.0)));
    let is_one_register = written().all(|(it, first)| first.to_string() == *it.process)
        || written().zip(written().skip(1)).all(|(one, next)| one.1 == next.1);
    // A compare-and-set is a pair, too. A key without a value is a read.
    let shows_keys = || {
        history.operations.iter().any(|operation| {
            let is_swap = |value: &Value| {
                swaps(operation) && value.elements().is_some_and(|it| it.len() == 2)
            };
            asked(operation)
                .is_some_and(|(key, value)| !key.is_nil() && (value.is_nil() || is_swap(&value)))
                && !(is_bare_read(operation) && is_one_register)
        })
    };
    let has_keys = history.operations.iter().any(|operation| operation.key.is_some());
    if has_keys || !wanted.unwrap_or_else(|| all_pairs && shows_keys()) {
        return false;
    }
    // A read with neither a key nor a reply constrains nothing.
    history.operations.retain(|operation| !is_unanswered(operation));
    for operation in &mut history.operations {
        let Some((key, value)) = asked(operation) else { continue };
        if operation.answer() == Some(&operation.input) {
            operation.outcome = Outcome::Ok(value.clone());
        } else if let Outcome::Ok(answer) = &mut operation.outcome
            && let Some((_, inner)) = pair(answer).filter(|(answered, _)| *answered == key)
        {
            *answer = inner;
        }
        operation.input = value;
        operation.key = Some(key);
    }
    true
}
