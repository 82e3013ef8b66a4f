//! A history, independent of the file format: the clients' operations, each with the interval in
//! which it ran.

use std::fmt;
use std::rc::Rc;

use rustc_hash::FxHashMap;

pub use crate::clock::{Clock, Zone};
use crate::value::Value;

/// The outcome of an operation, as far as its client knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The operation took effect, and returned this value.
    Ok(Value),
    /// The operation had no effect, and never will. The value is the logged error, or nil.
    Failed(Value),
    /// The operation may take effect at any time after its call, or never. A timeout is the usual
    /// cause.
    Unknown,
}

/// One request of a client, with its outcome and the interval in which it ran.
#[derive(Clone, Debug)]
pub struct Operation {
    /// The client's name as the file has it.
    pub process: Rc<str>,
    /// The session, a sequence of operations. Numbered from 0.
    pub session: usize,
    /// The called function, without the colon of a keyword.
    pub function: Rc<str>,
    /// The key, if the file has a field for it or keys are independent.
    pub key: Option<Value>,
    /// The arguments, such as the value of a write.
    pub input: Value,
    /// Whether the operation took effect, and what it returned.
    pub outcome: Outcome,
    /// The time of the call. Only the order matters.
    pub call: u64,
    /// The time of the return. An operation that returned before another was called precedes it.
    pub returned: Option<u64>,
    /// The time of the call on the clock of the file.
    pub time: Option<i64>,
    /// The line numbers of the call and of the return, from 1.
    pub lines: (u32, Option<u32>),
}

impl Operation {
    /// The answer, if the operation is acknowledged.
    #[must_use]
    pub const fn answer(&self) -> Option<&Value> {
        match &self.outcome {
            Outcome::Ok(value) => Some(value),
            _ => None,
        }
    }

    /// Whether the operation certainly had no effect.
    #[must_use]
    pub const fn is_failed(&self) -> bool {
        matches!(self.outcome, Outcome::Failed(_))
    }

    /// The line of its end, or its only one.
    pub(crate) fn last_line(&self) -> u32 {
        self.lines.1.unwrap_or(self.lines.0)
    }

    /// Formats the operation. For a transaction, shows only the steps on `keys`, unless `keys` is
    /// empty.
    #[must_use]
    pub fn about(&self, keys: &[Value]) -> String {
        let concerns = |step: &Value| match step.elements() {
            Some([_, key, ..]) => keys.contains(key),
            _ => true,
        };
        let steps = match &self.outcome {
            Outcome::Ok(Value::List(steps)) if !keys.is_empty() => steps,
            _ => return self.to_string(),
        };
        let shown: Vec<Value> = steps.iter().filter(|step| concerns(step)).cloned().collect();
        let others = steps.len() - shown.len();
        match others {
            0 => self.to_string(),
            1 => format!("{} {} and 1 other step", self.function, Value::List(shown)),
            _ => format!("{} {} and {others} other steps", self.function, Value::List(shown)),
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let (Outcome::Ok(steps @ Value::List(_)), "txn") = (&self.outcome, &*self.function)
            && self.input.is_nil()
        {
            return write!(f, "txn {steps}");
        }
        // A message, without the name that its step repeats.
        if let (Outcome::Ok(Value::List(steps)), "send" | "poll") = (&self.outcome, &*self.function)
            && let [Value::List(step)] = steps.as_slice()
        {
            f.write_str(&self.function)?;
            return step.iter().skip(1).try_for_each(|part| write!(f, " {part}"));
        }
        f.write_str(&self.function)?;
        if let Some(key) = &self.key {
            write!(f, " {key}")?;
        }
        match &self.outcome {
            Outcome::Ok(Value::Nil) if self.input.is_nil() => match &*self.function {
                "read" | "get" | "dequeue" => f.write_str(" → nil"),
                _ => Ok(()),
            },
            Outcome::Ok(answer) if *answer == self.input => write!(f, " {answer}"),
            Outcome::Ok(answer) if self.input.is_nil() => write!(f, " → {answer}"),
            Outcome::Ok(answer) if answer.is_nil() => write!(f, " {}", self.input),
            // The answer of a transaction repeats its steps with results.
            Outcome::Ok(answer @ Value::List(_)) if matches!(self.input, Value::List(_)) => {
                write!(f, " {answer}")
            }
            Outcome::Ok(answer) => write!(f, " {} → {answer}", self.input),
            Outcome::Failed(Value::Nil) => write!(f, " {}: failed", self.input),
            Outcome::Failed(error) => write!(f, " {}: failed with {error}", self.input),
            Outcome::Unknown => write!(f, " {}: outcome unknown", self.input),
        }
    }
}

/// A logged event that is not a client's operation, such as an injected partition.
#[derive(Clone, Debug)]
pub struct Fault {
    /// The description of the event in the log.
    pub text: String,
    /// The time of the event, comparable with [`Operation::call`].
    pub at: u64,
    /// The line number of the event.
    pub line: u32,
}

/// The operations that the clients of a store have recorded in one test run.
///
/// Read one with [`formats::read`](crate::formats::read), or record one with a
/// [`Recording`](crate::Recording).
#[derive(Clone, Debug, Default)]
pub struct History {
    /// The operations, ordered by the time of their call.
    pub operations: Vec<Operation>,
    /// By key, what a statement of a transaction read before any other one wrote.
    pub first_reads: Vec<(Value, Value)>,
    /// Faults and other events.
    pub faults: Vec<Fault>,
    /// The recognised format.
    pub format: &'static str,
    /// How the file writes times.
    pub clock: Clock,
    /// Whether the file is one line, so that its entries are counted instead.
    pub is_one_line: bool,
    /// If several files were joined, the name of each and the number of lines before it.
    pub files: Vec<(String, u32)>,
    /// Whether the file has times, so that concurrent operations are known.
    pub has_time: bool,
    /// Whether the order of each client's operations is known.
    pub has_sessions: bool,
    /// Whether a compare-and-set that fails without an error has found another value.
    pub failed_swaps_observe: bool,
    /// The assumptions that the parser made, as sentences for the report.
    pub notes: Vec<String>,
    /// Changes that watches of etcd reported, by revision.
    pub revisions: Vec<Revision>,
}

/// A change of one key at one revision of etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Revision {
    /// The revision at which the key changed.
    pub number: i64,
    /// The key that changed.
    pub key: Value,
    /// The new value, or `None` if the key was deleted.
    pub value: Option<Value>,
}

impl History {
    /// An empty history of a format that has times and sessions.
    pub(crate) fn timed(format: &'static str) -> Self {
        Self { format, has_time: true, has_sessions: true, ..Self::default() }
    }

    /// The operations with these indices.
    pub(crate) fn pick(&self, indices: &[usize]) -> impl Iterator<Item = &Operation> {
        indices.iter().map(|index| &self.operations[*index])
    }

    /// The time from the return of an operation to the call of another one, in nanoseconds, if the
    /// file has times of day.
    #[must_use]
    pub fn gap(&self, first: &Operation, second: &Operation) -> Option<i128> {
        let ticks = second.call.checked_sub(first.returned?)?;
        // Entries without times of their own are only ordered.
        let is_timed = |one: &Operation| {
            one.time.is_some_and(|time| time.wrapping_sub(i64::MIN) as u64 == one.call)
        };
        let nanos = match self.clock {
            _ if !(is_timed(first) && is_timed(second)) => return None,
            Clock::Dates { .. } => 1,
            Clock::Numbers { digits, unit, is_wall: true } => {
                10_i128.pow(9_u32.checked_sub(digits + unit)?)
            }
            Clock::None | Clock::Numbers { .. } => return None,
        };
        Some(i128::from(ticks) * nanos)
    }

    /// Describes where an operation's call and return are in the file, such as `lines 3, 7`.
    #[must_use]
    pub fn places(&self, operation: &Operation) -> String {
        match operation.lines {
            (0, _) => String::new(),
            (first, Some(last)) => {
                let place = self.place(first);
                let (unit, _) = place.split_once(' ').unwrap_or_default();
                match unit {
                    "" => format!("{place}, {}", self.place(last)),
                    "entry" => format!("entries {first}, {last}"),
                    unit => format!("{unit}s {first}, {last}"),
                }
            }
            (only, None) => self.place(only),
        }
    }

    /// The first and the last time of day, if the file has them.
    #[must_use]
    pub fn times_of_day(&self) -> Option<(Clock, i64, i64)> {
        let is_wall =
            matches!(self.clock, Clock::Dates { .. } | Clock::Numbers { is_wall: true, .. });
        let times = || self.operations.iter().filter_map(|one| one.time);
        let (first, last) = times().min().zip(times().max()).filter(|_| is_wall)?;
        Some((self.clock, first, last))
    }

    /// The number of clients.
    #[must_use]
    pub fn clients(&self) -> usize {
        let names: rustc_hash::FxHashSet<&str> =
            self.operations.iter().map(|operation| &*operation.process).collect();
        names.len()
    }

    /// Describes a position: `line 3`, or `a.log:3` if there are several files, or `entry 3` if the
    /// file is a single line.
    #[must_use]
    pub fn place(&self, line: u32) -> String {
        let file = self.files.iter().rfind(|(_, before)| *before < line);
        match file {
            Some((name, before)) => format!("{name}:{}", line - before),
            None if self.is_one_line => format!("entry {line}"),
            None => format!("line {line}"),
        }
    }

    /// The name of an operation in a sentence: its line, or its place in its session.
    #[must_use]
    pub fn name(&self, index: usize) -> String {
        let operation = &self.operations[index];
        match operation.lines {
            (0, _) => {
                let before = self.operations[..index].iter();
                let place = before.filter(|one| one.session == operation.session).count() + 1;
                format!("transaction {place} of client {}", operation.process)
            }
            _ => self.place(operation.last_line()),
        }
    }

    /// Groups operations by key, in the order of appearance. Operations without a key form a group.
    #[must_use]
    pub fn by_key(&self) -> Vec<Vec<usize>> {
        let mut places: FxHashMap<&Value, usize> = FxHashMap::default();
        let mut keys: Vec<Vec<usize>> = Vec::new();
        for (index, operation) in self.operations.iter().enumerate() {
            let key = operation.key.as_ref().unwrap_or(&Value::Nil);
            let place = *places.entry(key).or_insert(keys.len());
            if place == keys.len() {
                keys.push(Vec::new());
            }
            keys[place].push(index);
        }
        keys
    }

    /// Moves the calls of `operations` back to the earliest possible time, which is the end of the
    /// client's previous operation.
    pub(crate) fn widen(&mut self, operations: &[usize]) {
        let mut ends: FxHashMap<Rc<str>, u64> = FxHashMap::default();
        let mut widened = operations.iter().copied().peekable();
        for (index, operation) in self.operations.iter_mut().enumerate() {
            let last = ends.get(&operation.process).copied().unwrap_or(0);
            if widened.next_if_eq(&index).is_some() {
                operation.call = last.min(operation.call);
            }
            let end = operation.returned.unwrap_or(operation.call);
            ends.insert(Rc::clone(&operation.process), end.max(last));
        }
        self.sort();
    }

    /// Gives each client a session, and a new one where it has two operations at once.
    pub(crate) fn name_sessions(&mut self) {
        let mut sessions: FxHashMap<Rc<str>, (usize, Option<u64>)> = FxHashMap::default();
        let mut count = 0;
        for operation in &mut self.operations {
            let known = sessions.get(&operation.process).copied();
            let (session, _) = known
                .filter(|(_, end)| end.is_some_and(|end| end <= operation.call))
                .unwrap_or_else(|| {
                    count += 1;
                    (count - 1, None)
                });
            operation.session = session;
            sessions.insert(Rc::clone(&operation.process), (session, operation.returned));
        }
    }

    /// Sorts operations by the time of their call.
    pub(crate) fn sort(&mut self) {
        self.operations.sort_by_key(|operation| operation.call);
    }
}
