//! Parses the arguments of a command into a plan for executing it.

use std::collections::BTreeSet;

use holdfast_models::vocabulary::{Edit, Key, Operation, Reserved, Until, Value};
use serde::de::IgnoredAny;

use super::arguments::{integer, shorten, syntax_error};
use super::collection::{OnHash, Typed};
use super::database::Database;
use super::deadline::{Expiry, TimeForm};
use super::edit::{Edit as Change, Only};
use super::expiry;
use super::failure::failed;
use super::gather::{Gather, unexpected};
use super::look::{Inspection, Look, Scan};
use super::scope::{Scope, lacking};
use super::table::{Command, Kind, Local, Meaning, find, wrong_number};
use super::task::Task;
use super::transaction::{Queued, Transaction};
use super::unsupported;
use super::wait::Wait;
use crate::hosted::Need;
use crate::native::{Failure, known_by};
use crate::redis::codec::{Arguments, Response};

/// How a command is executed.
#[derive(Debug)]
pub(crate) enum Plan {
    /// The response, if nothing has to be executed.
    Answer(Response),
    /// A command about the connection or the node.
    Connection(Local, Arguments),
    /// A command about keys.
    Task(Task),
    /// `EXEC`, a script, or a command that reads before it writes.
    Transaction(Box<Transaction>),
    /// A command that reads the local store.
    Look(Inspection),
    Wait(Wait),
}

impl Plan {
    /// How a task goes on after [`Step::Replan`](super::Step::Replan).
    pub(crate) fn after(task: &Task) -> Self {
        if let Some(look) = task.look_after() {
            return Self::Look(look);
        }
        match task.scope() {
            Some(scope) => {
                Self::Transaction(Transaction::single(Queued::Task(task.clone()), scope))
            }
            None => Self::Answer(unexpected()),
        }
    }

    /// The plan that refuses this one with `error`, if this one may write.
    pub(crate) fn without_writes(&self, error: &Response) -> Option<Self> {
        let may_write = match self {
            Self::Transaction(it) if it.is_exec() && it.may_write() => {
                return Some(Self::Task(Task::unwatch(error.clone())));
            }
            Self::Transaction(it) => it.may_write(),
            Self::Task(task) => task.is_update(),
            Self::Answer(_) | Self::Connection(..) | Self::Look(_) | Self::Wait(_) => false,
        };
        may_write.then(|| Self::Answer(error.clone()))
    }

    /// A copy of the plan, if it only reads keys and so may run again.
    pub(crate) fn copy_of_read(&self) -> Option<Self> {
        match self {
            Self::Task(task) => (!task.is_update()).then(|| Self::Task(task.clone())),
            Self::Transaction(it) => it.read_key().map(|_| Self::Transaction(it.clone())),
            Self::Answer(_) | Self::Connection(..) | Self::Look(_) | Self::Wait(_) => None,
        }
    }
}

/// A planned command, or one that controls a transaction.
#[derive(Debug)]
#[expect(
    clippy::large_enum_variant,
    reason = "most commands are tasks, which a box would allocate"
)]
pub(super) enum Planned {
    /// Any other command.
    Plan(Plan),
    /// A command with an invalid argument. Redis notices that only when it runs the command, so a
    /// transaction goes on.
    Invalid(Response),
    /// `MULTI`: starts a transaction.
    Multi,
    /// `EXEC`: executes the transaction.
    Exec,
    /// `DISCARD`: drops the transaction.
    Discard,
    /// `WATCH`: the next transaction fails if one of these keys changes.
    Watch(Vec<Key>),
    /// `UNWATCH`: drops all watched keys.
    Unwatch,
    /// `EVAL` or a relative, or `SCRIPT`. They need the node's cache of scripts.
    Script(&'static Command, Arguments),
}

/// Plans one command. Its first argument is its name.
pub(super) fn plan_alone(mut arguments: Arguments, scope: Scope) -> Planned {
    let refused = |response| Planned::Plan(Plan::Answer(response));
    let Some(command) = arguments.first().and_then(|name| find(name)) else {
        return refused(unknown(&arguments));
    };
    if !command.takes(arguments.len()) {
        return refused(wrong_number(command.name));
    }
    // The planner refuses a transaction, because it has to refuse the commands in it too.
    if let Some(need) = command.need()
        && !matches!(command.meaning, Meaning::Multi | Meaning::Exec | Meaning::Discard)
        && let Err(refusal) = scope.check(command.name, need)
    {
        return refused(refusal);
    }
    // A script sees its keys as its client has named them.
    for at in command.key_indices(&arguments).filter(|_| !command.runs_script()) {
        if scope.database != Database::FIRST {
            arguments[at] = scope.database.key(&arguments[at]).as_bytes().to_vec();
        } else if (scope.expiry == Expiry::Possible || scope.has_collections)
            && arguments[at].starts_with(Reserved::PREFIX)
        {
            let prefix = String::from_utf8_lossy(Reserved::PREFIX);
            let text = format!(
                "names that begin with {} are reserved for deadlines and the like",
                prefix.escape_debug()
            );
            return refused(Response::error(text));
        }
    }
    match planned(command, arguments, scope) {
        Ok(Planned::Plan(Plan::Task(task))) if !task.fits(scope.longest) => {
            refused(failed(Failure::TooLong))
        }
        Ok(planned) => planned,
        Err(response) if response.code() == Some("ERR") => Planned::Invalid(response),
        Err(response) => refused(response),
    }
}

fn planned(
    command: &'static Command,
    arguments: Arguments,
    scope: Scope,
) -> Result<Planned, Response> {
    let Scope { expiry, database, .. } = scope;
    let look = |look| Planned::Plan(Plan::Look(Inspection(look, database)));
    let key = || Key::from(arguments[1].as_slice());
    let keys = || arguments[1..].iter().map(|key| Key::from(key.as_slice()));
    let read = |gather| Task::each(vec![Operation::Read { key: key() }], gather);
    let reads = |gather| Task::each(keys().map(|key| Operation::Read { key }).collect(), gather);
    let add = |amount| Task::each(vec![Operation::Add { key: key(), amount }], Gather::Number);
    let value = || Value::from(arguments[2].as_slice());
    // The key of a command about deadlines, if the store supports them.
    let timed = || expiry.check(&command.name.to_ascii_uppercase()).map(|()| key());
    let members = || -> BTreeSet<_> {
        arguments[2..].iter().map(|member| Value::from(member.as_slice())).collect()
    };
    Ok(Planned::Plan(Plan::Task(match command.meaning {
        Meaning::Get => read(Gather::Value),
        Meaning::StrLen => read(Gather::Length),
        Meaning::Type => read(Gather::Type),
        Meaning::MGet => reads(Gather::Values),
        Meaning::Exists | Meaning::Touch => reads(Gather::Present),
        Meaning::Set => set(&arguments, scope)?,
        Meaning::SetEx(form) => expiry::set_for(form, timed()?, &arguments[2..], command.name)?,
        Meaning::Expire(form) => expiry::expire(form, timed()?, &arguments[2..], command.name)?,
        Meaning::Persist => expiry::persist(timed()?),
        Meaning::Ttl(form) => expiry::look(form, timed()?),
        Meaning::GetEx => expiry::get(timed()?, &arguments[2..], command.name)?,
        Meaning::Siblings => read(Gather::Siblings),
        Meaning::Resolve => resolve(key(), value(), &arguments[3])?,
        Meaning::SetNx => create(key(), value(), Response::Integer(1), Response::Integer(0)),
        Meaning::GetSet => {
            let change = Change::Replace { value: value(), only: Only::Always, tell: true };
            Task::change(key(), change)
        }
        Meaning::Append => Task::change(key(), Change::Append(arguments[2].clone())),
        Meaning::MSet => several_writes(&arguments[1..])?,
        Meaning::Del | Meaning::Unlink => {
            let takes = keys().map(|key| Operation::Take { key });
            Task::each(takes.collect(), Gather::Present)
        }
        Meaning::GetDel => Task::each(vec![Operation::Take { key: key() }], Gather::Value),
        Meaning::Call => Task::each(vec![call(&arguments[1])], Gather::Custom),
        Meaning::FlushAll => flush(&arguments[1..], None)?,
        Meaning::FlushDb => flush(&arguments[1..], scope.has_collections.then_some(database))?,
        Meaning::Typed(meaning) => typed(command, meaning, arguments, scope)?,
        Meaning::Incr => add(1),
        Meaning::Decr => add(-1),
        Meaning::IncrBy => add(integer(&arguments[2])?),
        Meaning::DecrBy => add(negated(&arguments[2])?),
        Meaning::DbSize => return Ok(look(Look::Count { after: None, counted: 0 })),
        Meaning::Scan => return Scan::of(&arguments).map(Look::Scan).map(look),
        Meaning::Wait => return Wait::of(&arguments).map(Plan::Wait).map(Planned::Plan),
        Meaning::Multi => return Ok(Planned::Multi),
        Meaning::Exec => return Ok(Planned::Exec),
        Meaning::Discard => return Ok(Planned::Discard),
        Meaning::Watch => return Ok(Planned::Watch(keys().collect())),
        Meaning::Unwatch => return Ok(Planned::Unwatch),
        Meaning::SAdd => Task::include(key(), members()),
        Meaning::SRem => exclude(&key(), members()),
        Meaning::SMembers => read(Gather::Members),
        Meaning::SIsMember => read(Gather::Member(value())),
        Meaning::SCard => read(Gather::Cardinality),
        Meaning::Eval(_) | Meaning::Script => return Ok(Planned::Script(command, arguments)),
        Meaning::Local(local) => return Ok(Planned::Plan(Plan::Connection(local, arguments))),
    })))
}

fn typed(
    command: &Command,
    meaning: Typed,
    mut words: Arguments,
    scope: Scope,
) -> Result<Task, Response> {
    let name = command.name;
    if !scope.has_collections {
        return Err(lacking(name, Need::Log));
    }
    if matches!(meaning, Typed::Hash(OnHash::Set | OnHash::MSet)) && !words.len().is_multiple_of(2)
    {
        return Err(wrong_number(name));
    }
    if let Typed::Store(_) = meaning {
        match usize::try_from(integer(&words[2])?).unwrap_or(0) {
            0 => {
                return Err(Response::error(format!(
                    "at least 1 input key is needed for '{name}' command"
                )));
            }
            count if count > words.len() - 3 => return Err(syntax_error()),
            _ => {}
        }
    }
    let keys = command.key_indices(&words).map(|at| Key::from(words[at].as_slice())).collect();
    let rest = words.split_off(command.key_indices(&words).last().unwrap_or(0) + 1);
    Ok(Task::typed(meaning, keys, rest, command.kind == Kind::Update))
}

fn negated(amount: &[u8]) -> Result<i64, Response> {
    let amount = integer(amount)?.checked_neg();
    amount.ok_or_else(|| Response::error("decrement would overflow"))
}

/// A task that writes a key only if it is absent. It responds with `written` if it wrote, and
/// otherwise with `other`.
fn create(key: Key, value: Value, written: Response, other: Response) -> Task {
    let operation = Operation::CompareAndSet { key, expected: None, value };
    Task::each(vec![operation], Gather::Swapped(written, other))
}

/// `CALL request`. Anything that is not valid JSON counts as a string, so that a request without
/// parameters needs no quotes.
fn call(request: &[u8]) -> Operation {
    match serde_json::from_slice::<IgnoredAny>(request) {
        Ok(_) => Operation::Custom(Value::from(request)),
        Err(_) => Operation::custom(&String::from_utf8_lossy(request)),
    }
}

/// `RESOLVE key value token`
fn resolve(key: Key, value: Value, token: &[u8]) -> Result<Task, Response> {
    let known = known_by(&key, &String::from_utf8_lossy(token)).map_err(Response::error)?;
    Ok(Task::each(vec![Operation::Write { key, value }], Gather::Done).knowing(known))
}

/// `SREM key member…`
fn exclude(key: &Key, members: BTreeSet<Value>) -> Task {
    let excluded = members
        .into_iter()
        .map(|member| Operation::Edit { key: key.clone(), edit: Edit::Exclude(member) });
    Task::each(excluded.collect(), Gather::Present)
}

/// `SET key value [NX | XX] [GET] [EX seconds | PX milliseconds | EXAT time | PXAT time | KEEPTTL]`
fn set(arguments: &[Vec<u8>], scope: Scope) -> Result<Task, Response> {
    let key = Key::from(arguments[1].as_slice());
    let value = Value::from(arguments[2].as_slice());
    let (mut only, mut tell, mut time) = (Only::Always, false, None);
    let mut options = arguments[3..].iter();
    while let Some(option) = options.next() {
        let option = option.to_ascii_uppercase();
        match (option.as_slice(), only) {
            (b"NX", Only::Always | Only::IfAbsent) => only = Only::IfAbsent,
            (b"XX", Only::Always | Only::IfPresent) => only = Only::IfPresent,
            (b"GET", _) => tell = true,
            (option, _) => {
                let form = TimeForm::of(option);
                // Redis allows the same option twice.
                let is_other = |earlier: Option<(_, _)>| earlier.map(|(form, _)| form) != form;
                if time.is_some_and(is_other) || form.is_none() && option != b"KEEPTTL" {
                    return Err(syntax_error());
                }
                scope.expiry.check(&format!("SET with {}", String::from_utf8_lossy(option)))?;
                time = Some(match form {
                    Some(form) => Some((form, options.next().ok_or_else(syntax_error)?)),
                    None => None,
                });
            }
        }
    }
    if let Some(time) = time {
        let until = time.map(|(form, text)| form.until_later(text, "set"));
        let until = until.unwrap_or(Ok(Until::Kept))?;
        return Ok(expiry::set(key, value, until, only.of_key(), tell));
    }
    if tell || !matches!(only, Only::Always) {
        scope.check("SET with NX, XX or GET", Need::Agreement)?;
    }
    Ok(match (only, tell) {
        (Only::Always, false) => Task::each(vec![Operation::Write { key, value }], Gather::Done),
        (Only::IfAbsent, false) => create(key, value, Response::OK, Response::Nil),
        (Only::IfPresent, false) | (_, true) => {
            Task::change(key, Change::Replace { value, only, tell })
        }
    })
}

/// `FLUSHALL [ASYNC | SYNC]`, or the same for one database. Either way the keys are gone before the
/// response.
fn flush(options: &[Vec<u8>], database: Option<Database>) -> Result<Task, Response> {
    let is_mode =
        |word: &Vec<u8>| word.eq_ignore_ascii_case(b"ASYNC") || word.eq_ignore_ascii_case(b"SYNC");
    match database {
        _ if options.len() > 1 || !options.iter().all(is_mode) => Err(syntax_error()),
        Some(Database(number)) => {
            let writes = vec![(Reserved::Flush(number).key(), None)];
            let flush = Operation::Transact { reads: Vec::new(), writes, unchanged: Vec::new() };
            Ok(Task::each(vec![flush], Gather::Done))
        }
        None => Ok(Task::each(vec![Operation::Clear], Gather::Done)),
    }
}

/// `MSET key value ...`. If a key is repeated, its last value is written.
fn several_writes(pairs: &[Vec<u8>]) -> Result<Task, Response> {
    if !pairs.len().is_multiple_of(2) {
        return Err(wrong_number("mset"));
    }
    let mut writes: Vec<Operation> = Vec::with_capacity(pairs.len() / 2);
    let last = pairs.chunks(2).map(|pair| (Key::from(pair[0].as_slice()), pair[1].as_slice()));
    let last: std::collections::BTreeMap<_, _> = last.collect();
    for (key, value) in last {
        writes.push(Operation::Write { key, value: Value::from(value) });
    }
    Ok(Task::each(writes, Gather::Done))
}

/// The error for an unknown command: with the reason, if it is left out on purpose.
fn unknown(arguments: &[Vec<u8>]) -> Response {
    let name = arguments.first().map(Vec::as_slice).unwrap_or_default();
    let shown = shorten(name);
    if let Some(reason) = unsupported::reason(name) {
        let text = format!("NOTSUPPORTED {}: {reason}", shown.to_ascii_uppercase());
        return Response::Unknown(Box::new((shown, text)));
    }
    let mut beginning = String::new();
    for argument in &arguments[1.min(arguments.len())..] {
        if beginning.len() >= 128 {
            break;
        }
        beginning.push_str(&format!("'{}' ", shorten(argument)));
    }
    let text = format!("unknown command '{shown}', with args beginning with: {beginning}");
    Response::unknown(shown, text)
}
