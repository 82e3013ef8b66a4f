//! Text or lists under keys: put, append and get.

use rustc_hash::FxHashMap;

use super::Case;
use super::objects::{Part, linearizable};
use crate::guarantee::Guarantee;
use crate::history::{History, Operation};
use crate::judgement::Verdict;
use crate::linear::{Step, Text, TextValues};
use crate::value::{Numbers, Value};

/// Values as sequences of letters: characters of a text, or elements of a list.
#[derive(Default)]
struct Letters<'h>(Numbers<'h>);

impl<'h> Letters<'h> {
    /// A value alone, as it is put or read.
    fn whole(&mut self, value: &'h Value) -> Vec<u32> {
        match value {
            Value::Nil => Vec::new(),
            Value::Text(text) => text.chars().map(u32::from).collect(),
            Value::List(elements) => elements.iter().map(|element| self.element(element)).collect(),
            other => vec![self.element(other)],
        }
    }

    /// Elements are numbered beyond all characters.
    fn element(&mut self, value: &'h Value) -> u32 {
        char::MAX as u32 + 1 + self.0.of(value)
    }
}

/// The operations on one key, as the search needs them.
struct Key {
    values: TextValues,
    initial: Vec<u32>,
    parts: Vec<Vec<u32>>,
    steps: Vec<(usize, Step)>,
}

pub(super) fn judge(case: &mut Case<'_>) {
    let history = case.history;
    let reads =
        |one: &Operation| matches!(&*one.function, "get" | "read") && one.answer().is_some();
    if !history.operations.iter().any(reads) {
        return case.nothing("no read");
    }
    let empty = Value::text("");
    let initial = case.question.initial.clone().unwrap_or(empty);
    case.assumed.push(format!("The initial value is {initial}."));
    let keys: Vec<Key> = history
        .by_key()
        .into_iter()
        .map(|operations| key(history, &operations, &initial))
        .collect();
    let mut parts = keys.iter().map(|key| {
        let mut part = Part::new(Text::new(&key.values, &key.parts, &key.initial));
        for (index, step) in &key.steps {
            part.add(*index, &history.operations[*index], *step);
        }
        part
    });
    let mut verdict = linearizable(history, &case.budget, &mut parts, &mut case.orders);
    if let Verdict::Broken(evidence) = &mut verdict {
        let all = || history.pick(&evidence.operations);
        let shown = all().max_by_key(|one| one.call).and_then(Operation::answer).cloned();
        let is_missing = |one: &Operation| match &shown {
            Some(Value::List(elements)) => !elements.contains(&one.input),
            Some(Value::Text(text)) => !one.input.word().is_some_and(|part| text.contains(part)),
            _ => shown.is_some(),
        };
        if all().any(|one| &*one.function == "append" && is_missing(one)) {
            "lost write".clone_into(&mut evidence.anomaly);
        }
    }
    case.answer(&[Guarantee::Linearizable], &verdict);
}

fn key(history: &History, operations: &[usize], initial: &Value) -> Key {
    let mut letters = Letters::default();
    // If lists are read, appended values are elements; otherwise they are text.
    let reads_lists =
        history.pick(operations).any(|one| matches!(one.answer(), Some(Value::List(_))));
    let is_element = reads_lists && initial.word().is_some_and(|word| !word.is_empty());
    let initial = if is_element { vec![letters.element(initial)] } else { letters.whole(initial) };
    let mut parts = Vec::new();
    // Equal parts get the same number, since they have the same effect.
    let mut known: FxHashMap<Vec<u32>, u32> = FxHashMap::default();
    let mut number = |part: Vec<u32>| {
        *known.entry(part).or_insert_with_key(|part| {
            parts.push(part.clone());
            parts.len() as u32 - 1
        })
    };
    let mut read = Vec::new();
    let mut steps = Vec::new();
    for index in operations {
        let operation = &history.operations[*index];
        let input = &operation.input;
        let step = match &*operation.function {
            _ if operation.is_failed() => continue,
            "append" if reads_lists && !matches!(input, Value::List(_)) => {
                Step::Append(number(vec![letters.element(input)]))
            }
            "append" => Step::Append(number(letters.whole(input))),
            "put" | "write" | "set" => Step::Put(number(letters.whole(input))),
            "get" | "read" => {
                let Some(answer) = operation.answer() else { continue };
                read.push(letters.whole(answer));
                Step::Get(read.len() as u32 - 1)
            }
            _ => continue,
        };
        steps.push((*index, step));
    }
    let values = TextValues::new(read.clone());
    for (_, step) in &mut steps {
        if let Step::Get(place) = step {
            *place = values.place(&read[*place as usize]).unwrap_or_default();
        }
    }
    Key { values, initial, parts, steps }
}
