//! Checks keys that hold a text or a list, with the operations put, append and get.

use rustc_hash::FxHashMap;

use super::Case;
use super::objects::{Part, linearizable};
use crate::guarantee::Guarantee;
use crate::history::{History, Operation};
use crate::judgement::Verdict;
use crate::linear::{Step, Text, TextValues};
use crate::value::{Numbers, Value};

/// Values of one key as sequences of letters: characters of a text, or elements of a list.
struct Letters<'h> {
    numbers: Numbers<'h>,
    /// Whether the key is read as a list. Then a text is one element.
    is_list: bool,
}

impl<'h> Letters<'h> {
    /// A value alone, as it is put or read. Nil and the empty text have no letters.
    fn whole(&mut self, value: &'h Value) -> Vec<u32> {
        match value {
            Value::Nil => Vec::new(),
            Value::Text(text) if !self.is_list || text.is_empty() => {
                text.chars().map(u32::from).collect()
            }
            Value::List(elements) => elements.iter().map(|element| self.element(element)).collect(),
            other => vec![self.element(other)],
        }
    }

    /// What an append of `value` adds. Nil and the empty text are elements of a list, too.
    fn appended(&mut self, value: &'h Value) -> Vec<u32> {
        let is_element = self.is_list && !matches!(value, Value::List(_));
        if is_element { vec![self.element(value)] } else { self.whole(value) }
    }

    /// Elements are numbered beyond all characters.
    fn element(&mut self, value: &'h Value) -> u32 {
        char::MAX as u32 + 1 + self.numbers.of(value)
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
    let is_list = history.pick(operations).any(|one| matches!(one.answer(), Some(Value::List(_))));
    let mut letters = Letters { numbers: Numbers::default(), is_list };
    let initial = letters.whole(initial);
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
            "append" => Step::Append(number(letters.appended(input))),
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
