//! Makes the inferences that need the whole history instead of a single entry. For example, it
//! detects that no read has a reply, and decides whether an insertion adds an element to a set or
//! writes a row.

use std::rc::Rc;

use rustc_hash::FxHashMap;

use super::schema::Schema;
use crate::formats::words::endings::is_absence;
use crate::formats::words::fields::Role;
use crate::formats::words::operations::asks;
use crate::history::{History, Operation, Outcome};
use crate::input::Unusable;
use crate::value::Value;

/// Removes operations that access no data, such as `ping` and `connect`.
pub(crate) fn drop_idle(history: &mut History) {
    let idle = [
        "ping",
        "connect",
        "disconnect",
        "reconnect",
        "sleep",
        "wait",
        "login",
        "logout",
        "health",
        "ack",
    ];
    let called = Called::new(history);
    let found: Vec<&str> = idle.into_iter().filter(|name| called.has(name)).collect();
    if !found.is_empty() && found.len() < called.0.len() {
        let before = history.operations.len();
        history.operations.retain(|one| !found.contains(&&*one.function));
        let count = before - history.operations.len();
        history.notes.push(format!("Not used: {} ({count} of the operations).", found.join(", ")));
    }
}

/// The names of all operations.
struct Called(Vec<Rc<str>>);

impl Called {
    fn new(history: &History) -> Self {
        let mut all: Vec<Rc<str>> = Vec::new();
        for operation in &history.operations {
            let is_known = |known: &Rc<str>| Rc::ptr_eq(known, &operation.function);
            if !all.iter().any(is_known) && !all.contains(&operation.function) {
                all.push(Rc::clone(&operation.function));
            }
        }
        Self(all)
    }

    fn has(&self, name: &str) -> bool {
        self.0.iter().any(|known| **known == *name)
    }
}

/// Resolves operation names that depend on the data type. For example, an insertion either adds to
/// a set or writes a row.
pub(crate) fn name_operations(history: &mut History, schema: &Schema) {
    let called = Called::new(history);
    let has_lists = called.has("lrange");
    let shows_lists =
        || history.operations.iter().any(|one| matches!(one.answer(), Some(Value::List(_))));
    let has_members =
        called.has("add") || called.has("contains") || called.has("remove") && shows_lists();
    let is_queue = schema.has_queue() && schema.name(Role::Key).is_none();
    let has_keys = || history.operations.iter().any(|one| one.key.is_some());
    let push = if has_lists { "append" } else { "enqueue" };
    let names = [
        ("insert", if called.has("insert") && has_keys() { "write" } else { "add" }, true),
        // `poll` and `send` are words of logs, too.
        ("poll", "dequeue", called.has("enqueue")),
        ("send", "enqueue", called.has("dequeue")),
        ("assign", "write", !called.has("poll") && !called.has("send") && !called.has("txn")),
        ("put", "enqueue", is_queue && !called.has("enqueue")),
        ("get", "dequeue", is_queue && !called.has("enqueue")),
        ("rpush", push, true),
        ("lpush", push, !has_lists || !called.has("rpush")),
        ("lrange", "read", true),
        // Fields of hashes are keys of their own.
        ("hgetall", "read", !history.operations.iter().any(has_fields)),
        ("remove", "delete", !has_members),
    ];
    if called.has("transfer") {
        history.operations.iter_mut().for_each(number_accounts);
    }
    if has_lists && called.has("lpush") && !called.has("rpush") {
        history.operations.iter_mut().for_each(reverse);
        history
            .notes
            .push("Elements are pushed at the front: lists are shown from the back.".to_owned());
    }
    for (word, usual, _) in names.iter().filter(|(word, _, is)| *is && called.has(word)) {
        let usual: Rc<str> = (*usual).into();
        let renamed = history.operations.iter_mut().filter(|one| *one.function == **word);
        for operation in renamed {
            operation.function = Rc::clone(&usual);
            // `remove(x)` names a key.
            if &*usual == "delete" && operation.key.is_none() && !operation.input.is_nil() {
                operation.key = Some(std::mem::take(&mut operation.input));
            }
        }
    }
}

fn has_fields(operation: &Operation) -> bool {
    matches!(operation.key, Some(Value::List(_)))
}

/// Names accounts by their places, if a read lists balances alone.
fn number_accounts(operation: &mut Operation) {
    if let Outcome::Ok(answer) = &mut operation.outcome
        && matches!(&*operation.function, "read" | "get")
        && let Value::List(balances) = answer
        && balances.iter().all(|balance| balance.number().is_some())
    {
        let balances = std::mem::take(balances);
        *answer = Value::Map((0..).map(Value::Int).zip(balances).collect());
    }
}

/// Converts placeholders for a missing key into nil: words such as NOT_FOUND and, if clients delete
/// keys, Go's empty string or 0.
pub(crate) fn name_absence(history: &mut History) {
    let deletes = Called::new(history).has("delete");
    let is_empty = |value: &Value| match value {
        Value::Int(0) => deletes,
        Value::Text(text) if text.is_empty() => deletes,
        value => is_absence(value),
    };
    let all = &history.operations;
    let is_read = |one: &Operation| matches!(&*one.function, "read" | "get");
    let reads = || all.iter().filter(|one| is_read(one)).filter_map(Operation::answer);
    let writes = |one: &&Operation| !asks(&one.function) && &*one.function != "delete";
    let is_written = |value: &Value| all.iter().filter(writes).any(|one| one.input == *value);
    let Some(empty) = reads().find(|answer| is_empty(answer)).cloned() else { return };
    if reads().any(Value::is_nil) && !is_absence(&empty) || is_written(&empty) {
        return;
    }
    history.notes.push(format!("A read of {empty} shows that nothing is there."));
    for operation in history.operations.iter_mut().filter(|one| is_read(one)) {
        if let Outcome::Ok(answer) = &mut operation.outcome
            && *answer == empty
        {
            *answer = Value::Nil;
        }
    }
}

/// Reverses the list that a read returned.
fn reverse(operation: &mut Operation) {
    if &*operation.function == "lrange"
        && let Outcome::Ok(Value::List(all)) = &mut operation.outcome
    {
        all.reverse();
    }
}

/// Takes answers out of rows and lists of one element, if clients write single values. Other lists
/// are refused.
pub(crate) fn unpack_answers(history: &mut History) -> Result<(), Unusable> {
    let is_single =
        |value: &Value| !matches!(value, Value::List(_) | Value::Set(_) | Value::Map(_));
    let called = Called::new(history);
    let registers = [
        "read",
        "get",
        "write",
        "put",
        "set",
        "insert",
        "cas",
        "delete",
        "increment",
        "decrement",
        "exists",
        "begin",
        "commit",
        "rollback",
    ];
    let all = &history.operations;
    let writes = |one: &&Operation| !asks(&one.function) && &*one.function != "cas";
    if !called.0.iter().all(|name| registers.contains(&&**name))
        || all.iter().filter_map(Operation::answer).all(is_single)
        || !all.iter().filter(writes).all(|write| is_single(&write.input))
        || all.iter().all(|one| asks(&one.function))
        // Independent keys, of which none is written but by compare-and-set.
        || all.iter().all(|one| one.input.elements().is_some_and(|it| it.len() >= 2))
    {
        return Ok(());
    }
    for operation in history.operations.iter_mut().filter(|one| asks(&one.function)) {
        let Some(found) = operation.answer() else { continue };
        let answer = only(found).ok_or_else(|| {
            let reason = format!(
                "`{}` answers `{found}`, and clients write single values. Log the value alone, as `output`",
                operation.function
            );
            Unusable::at(operation.last_line(), reason)
        })?;
        operation.outcome = Outcome::Ok(answer);
    }
    Ok(())
}

/// Unwraps the single value in nested lists and rows. An empty result becomes nil.
fn only(value: &Value) -> Option<Value> {
    match value {
        Value::List(all) | Value::Set(all) => match all.as_slice() {
            [] => Some(Value::Nil),
            [one] => only(one),
            _ => None,
        },
        Value::Map(fields) => match fields.as_slice() {
            [] => Some(Value::Nil),
            [(_, one)] => only(one),
            _ => None,
        },
        value => Some(value.clone()),
    }
}

/// The value of a lock is its name, if several clients use it. Else it may be a client's token.
pub(crate) fn name_locks(history: &mut History) -> Result<(), Unusable> {
    let is_lock = |one: &&Operation| matches!(&*one.function, "acquire" | "lock");
    let mut users: FxHashMap<&Value, &Rc<str>> = FxHashMap::default();
    let (mut is_shared, mut second) = (false, None);
    for lock in history.operations.iter().filter(is_lock) {
        if lock.key.is_some() || lock.input.is_nil() {
            return Ok(());
        }
        let user = *users.entry(&lock.input).or_insert(&lock.process);
        is_shared |= *user != lock.process;
        if users.len() == 2 {
            second.get_or_insert(lock);
        }
    }
    let Some(second) = second else { return Ok(()) };
    if !is_shared {
        let reason = format!(
            "is `{}` the name of a lock or of its owner? Call the field `key` for a lock; an owner need not be \
             there",
            second.input
        );
        return Err(Unusable::at(second.lines.0, reason));
    }
    for operation in &mut history.operations {
        operation.key = Some(std::mem::take(&mut operation.input));
    }
    Ok(())
}

/// Rejects a history in which no read has a known reply. If only some reads lack one, adds a note.
pub(crate) fn check_answers(history: &mut History, schema: &Schema) -> Result<(), Unusable> {
    let is_question = |one: &&Operation| asks(&one.function) && one.returned.is_some();
    let questions = || history.operations.iter().filter(is_question);
    let mut silent = questions().filter(|one| one.outcome == Outcome::Unknown).peekable();
    let Some(first) = silent.peek() else { return Ok(()) };
    let unknown = schema.unknown();
    let (line, function) = (first.last_line(), Rc::clone(&first.function));
    let count = silent.count();
    if count == questions().count() || !unknown.is_empty() {
        let advice = unknown.first().map_or_else(String::new, |field| {
            format!(" Is it in `{}`? Then say `--columns output={field}`", unknown.join("` or `"))
        });
        let reason = format!(
            "`{function}` has no answer; expected a field `output`, null if there was nothing.{advice}"
        );
        return Err(Unusable::at(line, reason));
    }
    history.notes.push(format!("{count} reads have no answer, and show nothing."));
    for operation in &mut history.operations {
        if operation.outcome == Outcome::Unknown {
            operation.returned = None;
        }
    }
    Ok(())
}
