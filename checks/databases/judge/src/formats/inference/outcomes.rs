//! Derives the outcome of an operation from the reply that the client logged.

use crate::formats::words::endings::{End, end, is_nothing, is_refusal};
use crate::formats::words::operations::asks;
use crate::history::{Operation, Outcome};
use crate::value::Value;

/// The outcome of an acknowledged operation. A read or a transaction without a logged reply counts
/// as unknown.
pub(crate) fn outcome(function: &str, input: &Value, answer: Option<Value>) -> Outcome {
    if asks(function) || function == "txn" {
        return answer.map_or(Outcome::Unknown, |answer| match &answer {
            // Some clients write their error in place of the answer.
            Value::Text(_) if is_loss(&answer) => Outcome::Unknown,
            Value::Text(text) if function == "dequeue" && text.eq_ignore_ascii_case("empty") => {
                Outcome::Ok(Value::Nil)
            }
            _ => Outcome::Ok(answer),
        });
    }
    let Some(answer) = answer else { return Outcome::Ok(input.clone()) };
    let names = |word: End| {
        // Go answers a write with an empty value.
        answer.word().is_some_and(|it| !is_nothing(it))
            && answer != *input
            && end(&answer) == Some(word)
    };
    let is_refused = matches!(answer, Value::Bool(false) | Value::Int(0)) || names(End::Failed);
    match function {
        // Whether an element is there.
        "contains" => Outcome::Ok(answer),
        "cas" | "compare-and-set" | "create"
            if is_refused || answer.is_nil() && function == "create" =>
        {
            Outcome::Failed(Value::text("did-not-succeed"))
        }
        // An entry for the end may repeat the value.
        "write" | "put" | "set" | "assign" | "enqueue" | "acquire" | "lock" | "release"
        | "unlock"
            if is_refused && *input != answer =>
        {
            Outcome::Failed(answer)
        }
        // The sum after an addition, or the value before an exchange.
        "fetch-add" | "increment" | "inc" | "decrement" | "dec" | "add" | "remove" | "exchange" => {
            Outcome::Ok(answer)
        }
        _ if answer.word().is_some_and(is_refusal) => Outcome::Failed(answer),
        // Steps with their results.
        _ if matches!(answer, Value::List(_)) => Outcome::Ok(answer),
        _ if names(End::Unknown) => Outcome::Unknown,
        _ if names(End::Failed) => Outcome::Failed(answer),
        _ if input.is_nil()
            && !matches!(function, "delete" | "acquire" | "release" | "lock" | "unlock") =>
        {
            Outcome::Ok(answer)
        }
        _ => Outcome::Ok(input.clone()),
    }
}

/// Whether an answer is the name of an error.
fn is_loss(answer: &Value) -> bool {
    let Some(word) = answer.word() else { return false };
    let lower = word.to_lowercase();
    let is_error =
        matches!(&*lower, "error" | "timeout" | "timed out") || lower.contains("exception");
    is_refusal(word) || is_error && end(answer) == Some(End::Unknown)
}

/// Rewrites operations in terms of those that the checkers know. For example, `create` becomes a
/// compare-and-set from nil.
pub(crate) fn settle(operation: &mut Operation) {
    match &*operation.function {
        "create" => {
            operation.function = "cas".into();
            // Without a value, only the key's existence matters.
            if operation.input.is_nil() {
                operation.input = Value::Bool(true);
            }
            operation.input = Value::List(vec![Value::Nil, operation.input.clone()]);
            if let Outcome::Ok(answer) = &mut operation.outcome {
                *answer = operation.input.clone();
            }
        }
        // Fetch-and-add returns the sum before the addition.
        "fetch-add" => {
            operation.function = "increment".into();
            let amount = operation.input.number().unwrap_or(1);
            if let Outcome::Ok(Value::Int(sum)) = &mut operation.outcome {
                *sum = sum.saturating_add(amount);
            }
        }
        "exchange" => {
            let answer = operation.answer().cloned();
            operation.function = if answer.is_some() { "cas" } else { "write" }.into();
            if let Some(before) = answer {
                operation.input = Value::List(vec![before, operation.input.clone()]);
                operation.outcome = Outcome::Ok(operation.input.clone());
            }
        }
        _ => {}
    }
}
