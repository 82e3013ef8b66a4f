//! Checks whether the values of a field are plausible for a given meaning. For example, `ok` can be
//! an outcome, but 5 cannot.

use crate::formats::syntax::printed::steps;
use crate::formats::syntax::times::is_time;
use crate::formats::words::endings::{begins, end, named_end};
use crate::formats::words::fields::Role;
use crate::formats::words::operations::{is_function, phrase};
use crate::value::Value;

/// Whether the values of a field allow a meaning.
pub(crate) fn fits(role: Role, candidates: &[Role], values: &[&Value]) -> bool {
    let some = || values.iter().filter(|value| !value.is_nil());
    match role {
        Role::Function => {
            let is_known = |value: &&Value| is_function(value);
            candidates.len() == 1 || some().count() > 0 && some().all(is_known)
        }
        Role::Kind => {
            // `send` can mark a call or name an operation. In the second case, no entry marks a
            // return.
            let ends = |value: &&Value| !value.word().is_some_and(begins) && end(value).is_some();
            let count = |is: &dyn Fn(&&Value) -> bool| some().filter(|value| is(value)).count();
            let begun = count(&|value| value.word().is_some_and(begins));
            let ended = count(&ends);
            let is_jepsen = some().any(|value| value.word() == Some("invoke"));
            begun > 0 && (ended > 0 || is_jepsen) && 2 * (begun + ended) >= some().count()
        }
        Role::Phrase => {
            some().count() > 0
                && some().all(|value| value.word().is_some_and(|word| phrase(word).is_some()))
        }
        Role::Answer if candidates.contains(&Role::Ignored) => {
            !some().all(|value| matches!(value, Value::Bool(_)))
        }
        // The reply `ok` is an outcome, but the reply 5 is not.
        Role::Status if candidates.contains(&Role::Answer) => {
            // A printed `None` or `True` is an answer, too.
            let is_word = |value: &&Value| {
                let word = value.word().map(crate::formats::syntax::cells::cell);
                matches!(word, Some(Value::Text(_))) && named_end(value).is_some()
            };
            some().count() > 0 && some().all(is_word)
        }
        Role::Status => {
            let is_known =
                |value: &&Value| matches!(value, Value::Int(0 | 1)) || named_end(value).is_some();
            // An unknown status is reported as an error in its line, and does not change the
            // field's meaning.
            !candidates.contains(&Role::Return) || some().all(is_known)
        }
        Role::Failure => some().all(|value| matches!(value, Value::Bool(_) | Value::Int(0 | 1))),
        Role::Call | Role::Return | Role::Time | Role::Duration => {
            some().count() > 0 && some().all(|value| is_time(value))
        }
        Role::Input => {
            candidates.len() == 1
                || some().any(|value| value.elements().is_some() || matches!(value, Value::Map(_)))
                || some().count() > 0 && some().all(|value| value.word().and_then(steps).is_some())
        }
        Role::Scope => some().all(|value| value.elements().is_none()),
        // A source location does not identify a client.
        Role::Client if candidates.contains(&Role::Ignored) => !some()
            .any(|value| value.word().is_some_and(|word| word.contains('.') && word.contains(':'))),
        _ => true,
    }
}
