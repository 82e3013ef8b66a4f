//! Normalizes numbers and booleans that appear in a history both as plain values and as strings.
//! For example, many stores return `"1"` after a write of 1.

use crate::history::{History, Outcome};
use crate::value::Value;

/// The forms in a history.
#[derive(Default)]
struct Forms {
    /// Numbers or booleans as such.
    plain: bool,
    /// Numbers or booleans as text.
    texts: bool,
}

/// What a text means, if it is a number or a boolean.
fn meaning(text: &str) -> Option<Value> {
    let first = text.as_bytes().first()?;
    match first {
        b'0'..=b'9' | b'-' => {
            let number: i64 = text.parse().ok()?;
            // `007` stays a string.
            (number.to_string() == text).then_some(Value::Int(number))
        }
        b't' | b'T' if text.eq_ignore_ascii_case("true") => Some(Value::Bool(true)),
        b'f' | b'F' if text.eq_ignore_ascii_case("false") => Some(Value::Bool(false)),
        _ => None,
    }
}

impl Forms {
    fn see(&mut self, value: &Value) {
        match value {
            Value::Int(_) | Value::Bool(_) => self.plain = true,
            Value::Text(text) => self.texts |= !self.texts && meaning(text).is_some(),
            Value::List(all) | Value::Set(all) => all.iter().for_each(|value| self.see(value)),
            Value::Map(fields) => fields.iter().for_each(|(name, value)| {
                self.see(name);
                self.see(value);
            }),
            Value::Nil | Value::Other(_) => {}
        }
    }
}

fn unify(value: &mut Value) {
    match value {
        Value::Text(text) => {
            if let Some(meaning) = meaning(text) {
                *value = meaning;
            }
        }
        Value::List(all) => all.iter_mut().for_each(unify),
        Value::Set(all) => {
            all.iter_mut().for_each(unify);
            all.sort_unstable();
        }
        Value::Map(fields) => fields.iter_mut().for_each(|(name, value)| {
            unify(name);
            unify(value);
        }),
        Value::Nil | Value::Bool(_) | Value::Int(_) | Value::Other(_) => {}
    }
}

/// Writes numbers as numbers if a history has them as text, too. Many stores answer `"1"` after a
/// write of 1.
pub(crate) fn unify_numbers(history: &mut History, initial: Option<&Value>) {
    let mut forms = Forms::default();
    initial.into_iter().for_each(|initial| forms.see(initial));
    for operation in &history.operations {
        operation.key.iter().for_each(|key| forms.see(key));
        forms.see(&operation.input);
        operation.answer().into_iter().for_each(|answer| forms.see(answer));
    }
    if !(forms.texts && forms.plain) {
        return;
    }
    for operation in &mut history.operations {
        operation.key.iter_mut().for_each(unify);
        unify(&mut operation.input);
        if let Outcome::Ok(answer) = &mut operation.outcome {
            unify(answer);
        }
    }
    history.notes.push("Numbers in quotes are numbers.".to_owned());
}
