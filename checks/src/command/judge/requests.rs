//! Converts the operations of a recorded history into the requests that a scenario's clients send.

use std::collections::BTreeMap;

use holdfast_cluster::{Ask, At, Client, Session, Step};
use holdfast_judge::history::{History, Operation};
use holdfast_judge::judgement::Evidence;
use holdfast_judge::value::Value;

/// The names of keys in scenarios.
const KEYS: [&str; 3] = ["x", "y", "z"];

/// The clients that show the violation, each with its operations in order, without the first
/// `skipped` operations. They may ask any replica. Keys and values get short names.
pub(super) fn clients(
    history: &History,
    evidence: &Evidence,
    skipped: usize,
) -> Result<Vec<Client>, String> {
    let (mut scripts, mut names) = (BTreeMap::<usize, Vec<Step>>::new(), Names::default());
    for operation in operations(history, evidence).skip(skipped) {
        let ask = names.ask(operation)?;
        scripts.entry(operation.session).or_default().push(Step::Ask(ask, At::Any));
    }
    // The leak is bounded, because there is one run in the life of a process.
    let client = |script: Vec<Step>| Client { session: Session::Plain, script: script.leak() };
    Ok(scripts.into_values().map(client).collect())
}

/// Describes the operations that show the violation.
pub(super) fn listed(history: &History, evidence: &Evidence) -> String {
    let all: Vec<_> = operations(history, evidence).map(ToString::to_string).collect();
    all.join(", ")
}

fn operations<'a>(
    history: &'a History,
    evidence: &Evidence,
) -> impl Iterator<Item = &'a Operation> {
    let mut order = evidence.operations.clone();
    order.sort_unstable();
    order.into_iter().map(move |index| &history.operations[index])
}

/// The keys and values so far.
#[derive(Default)]
struct Names {
    keys: Vec<Option<Value>>,
    values: Vec<Value>,
}

impl Names {
    fn ask(&mut self, operation: &Operation) -> Result<Ask, String> {
        let key = self.key(operation.key.as_ref())?;
        let input = &operation.input;
        let amount = || input.number().ok_or_else(|| format!("`{operation}` has no number"));
        Ok(match (&*operation.function, input.elements()) {
            ("read" | "get", _) => Ask::Read(key),
            ("write" | "put" | "set", _) if !input.is_nil() => Ask::Write(key, self.value(input)),
            ("write" | "put" | "set" | "delete", _) => Ask::Delete(key),
            ("cas" | "compare-and-set", Some([from, to])) => {
                let from = (!from.is_nil()).then(|| self.value(from));
                Ask::CompareAndSet(key, from, self.value(to))
            }
            ("add" | "increment" | "inc", None) => Ask::Add(key, amount()?),
            ("decrement" | "dec", None) => Ask::Add(key, -amount()?),
            (function, _) => return Err(format!("no client of a scenario can `{function}`")),
        })
    }

    fn key(&mut self, key: Option<&Value>) -> Result<&'static str, String> {
        let place = place(&mut self.keys, &key.cloned());
        KEYS.get(place).copied().ok_or_else(|| "the violation needs more than 3 keys".to_owned())
    }

    fn value(&mut self, value: &Value) -> &'static str {
        let number = place(&mut self.values, value) + 1;
        number.to_string().leak()
    }
}

/// The index of `one`, which is added if it is new.
fn place<T: Clone + PartialEq>(all: &mut Vec<T>, one: &T) -> usize {
    all.iter().position(|known| known == one).unwrap_or_else(|| {
        all.push(one.clone());
        all.len() - 1
    })
}
