//! Lets a Rust test record a history in memory, and check it without writing a file.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use crate::guarantee::Guarantee;
use crate::history::{History, Operation, Outcome};
use crate::judge;
use crate::judgement::{Question, Verdict};
use crate::report;
use crate::value::Value;

/// The operations of a test's clients, recorded by all their threads.
///
/// ```
/// use holdfast_judge::{Recording, assert_linearizable};
/// use std::sync::atomic::{AtomicU64, Ordering};
///
/// let (history, store) = (Recording::default(), AtomicU64::new(0));
/// std::thread::scope(|threads| {
///     for client in 0..3 {
///         let (history, store) = (&history, &store);
///         threads.spawn(move || {
///             let write = history.write(client, "x", client + 1);
///             store.store(client + 1, Ordering::SeqCst);
///             write.done();
///             let read = history.read(client, "x");
///             read.found(Some(store.load(Ordering::SeqCst)));
///         });
///     }
/// });
/// assert_linearizable(&history);
/// ```
#[derive(Debug, Default)]
pub struct Recording {
    events: Mutex<Vec<Event>>,
}

#[derive(Clone, Debug)]
enum Event {
    Begin { client: u64, function: &'static str, key: String, input: Vec<Option<String>> },
    End { begin: usize, end: End },
}

#[derive(Clone, Debug)]
enum End {
    Done,
    Found(Option<String>),
    Failed,
}

/// An operation in progress. If it is dropped without a result, its outcome is unknown, as after a
/// timeout.
#[derive(Debug)]
#[must_use = "an operation without an end has an unknown outcome"]
pub struct Running<'r> {
    recording: &'r Recording,
    begin: usize,
}

impl Recording {
    fn add(&self, event: Event) -> usize {
        let mut events = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        events.push(event);
        events.len() - 1
    }

    fn begin(
        &self,
        client: u64,
        function: &'static str,
        key: &dyn ToString,
        input: Vec<Option<String>>,
    ) -> Running<'_> {
        let key = key.to_string();
        let begin = self.add(Event::Begin { client, function, key, input });
        Running { recording: self, begin }
    }

    /// Records the start of a read. Call this before sending the request, and [`Running::found`]
    /// after the reply.
    pub fn read(&self, client: u64, key: impl ToString) -> Running<'_> {
        self.begin(client, "read", &key, Vec::new())
    }

    /// Records the start of a write. Call this before sending the request, and [`Running::done`]
    /// after the acknowledgement.
    pub fn write(&self, client: u64, key: impl ToString, value: impl ToString) -> Running<'_> {
        self.begin(client, "write", &key, vec![Some(value.to_string())])
    }

    /// Records the start of a deletion.
    pub fn delete(&self, client: u64, key: impl ToString) -> Running<'_> {
        self.begin(client, "delete", &key, Vec::new())
    }

    /// Records the start of a compare-and-set. An `expected` value of `None` means that the key
    /// must be absent.
    pub fn compare_and_set<V: ToString>(
        &self,
        client: u64,
        key: impl ToString,
        expected: Option<V>,
        new: V,
    ) -> Running<'_> {
        let expected = expected.map(|value| value.to_string());
        self.begin(client, "cas", &key, vec![expected, Some(new.to_string())])
    }

    /// The history recorded so far. Its times and line numbers count the recorded calls and
    /// returns.
    #[must_use]
    pub fn history(&self) -> History {
        let events = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        let mut history = History { is_one_line: true, ..History::timed("recorded by a test") };
        let mut indices = vec![0; events.len()];
        let value = |value: &Option<String>| value.as_deref().map_or(Value::Nil, Value::text);
        for (at, event) in events.iter().enumerate() {
            match event {
                Event::Begin { client, function, key, input } => {
                    indices[at] = history.operations.len();
                    history.operations.push(Operation {
                        process: client.to_string().into(),
                        session: 0,
                        function: (*function).into(),
                        key: Some(Value::text(key)),
                        input: match input.as_slice() {
                            [] => Value::Nil,
                            [one] => value(one),
                            all => Value::List(all.iter().map(value).collect()),
                        },
                        outcome: Outcome::Unknown,
                        call: at as u64,
                        returned: None,
                        time: None,
                        lines: (at as u32 + 1, None),
                    });
                }
                Event::End { begin, end } => {
                    let operation = &mut history.operations[indices[*begin]];
                    operation.returned = Some(at as u64);
                    operation.lines.1 = Some(at as u32 + 1);
                    operation.outcome = match end {
                        End::Done => Outcome::Ok(operation.input.clone()),
                        End::Found(found) => Outcome::Ok(value(found)),
                        End::Failed if &*operation.function == "cas" => {
                            Outcome::Failed(Value::text("did-not-succeed"))
                        }
                        End::Failed => Outcome::Failed(Value::Nil),
                    };
                }
            }
        }
        history.name_sessions();
        history
    }
}

impl Running<'_> {
    fn end(self, end: End) {
        self.recording.add(Event::End { begin: self.begin, end });
    }

    /// Records that the operation took effect.
    pub fn done(self) {
        self.end(End::Done);
    }

    /// Records the result of a read. `None` means that the key was absent.
    pub fn found(self, value: Option<impl ToString>) {
        self.end(End::Found(value.map(|value| value.to_string())));
    }

    /// Records that the operation had no effect, and never will. For a compare-and-set, this means
    /// that it found another value.
    pub fn failed(self) {
        self.end(End::Failed);
    }
}

/// Asserts that each operation took effect at one moment between its call and its return.
///
/// # Panics
///
/// If the history is not linearizable, or the check is undecided. For a violation, the message
/// lists the operations that prove it.
#[track_caller]
pub fn assert_linearizable(recording: &Recording) {
    assert_keeps(recording, Guarantee::Linearizable);
}

/// Asserts that a history keeps a guarantee.
///
/// # Panics
///
/// If the history violates the guarantee, or the check is undecided. The time limit is 60 seconds.
#[track_caller]
pub fn assert_keeps(recording: &Recording, guarantee: Guarantee) {
    let mut history = recording.history();
    let time = Some(Duration::from_secs(60));
    let question = Question { guarantee: Some(guarantee), time, ..Question::default() };
    match judge(&mut history, &question) {
        Ok(judgement) if *judgement.overall() == Verdict::Kept => {}
        Ok(judgement) => panic!("{}", report::text(&history, &judgement)),
        Err(unusable) => panic!("{unusable}"),
    }
}
