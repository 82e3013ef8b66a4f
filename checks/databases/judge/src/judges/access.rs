//! Determines which value an operation on a register reads, and which value it writes.

use crate::history::{History, Operation, Outcome};
use crate::linear::Step;
use crate::value::{Numbers, Value};

/// The effect of an operation on a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Access<'h> {
    /// A read that returned this value.
    Read(&'h Value),
    /// A failed compare-and-set, which found a value other than this one.
    ReadOther(&'h Value),
    /// A write of this value, which may have an unknown outcome.
    Write(&'h Value),
    /// A compare-and-set from the first value to the second, which may have an unknown outcome.
    Swap(&'h Value, &'h Value),
}

impl<'h> Access<'h> {
    /// The value that it wrote, or may have.
    pub(super) const fn written(self) -> Option<&'h Value> {
        match self {
            Self::Write(value) | Self::Swap(_, value) => Some(value),
            Self::Read(_) | Self::ReadOther(_) => None,
        }
    }

    /// Converts the access into a step of the search, with ids in place of values.
    pub(super) fn step(self, numbers: &mut Numbers<'h>) -> Step {
        match self {
            Self::Read(value) => Step::Read(numbers.of(value)),
            Self::ReadOther(value) => Step::ReadOther(numbers.of(value)),
            Self::Write(value) => Step::Write(numbers.of(value)),
            Self::Swap(from, to) => Step::Swap(numbers.of(from), numbers.of(to)),
        }
    }
}

/// The value that an operation tried to write, whatever its outcome.
pub(super) fn attempted(operation: &Operation) -> Option<&Value> {
    match &*operation.function {
        "write" | "put" | "set" => Some(&operation.input),
        "delete" => Some(&Value::Nil),
        "cas" | "compare-and-set" => operation.input.elements()?.get(1),
        _ => None,
    }
}

/// The value that a read returned.
pub(super) fn shown<'h>(history: &History, read: &'h Operation) -> Option<&'h Value> {
    let Access::Read(value) = access(history, read)? else { return None };
    Some(value)
}

/// The known effect of an operation, if there is one.
pub(super) fn access<'h>(history: &History, operation: &'h Operation) -> Option<Access<'h>> {
    match &*operation.function {
        "read" | "get" => operation.answer().map(Access::Read),
        "exists" => match operation.answer()? {
            Value::Bool(false) | Value::Int(0) => Some(Access::Read(&Value::Nil)),
            Value::Bool(true) | Value::Int(_) => Some(Access::ReadOther(&Value::Nil)),
            _ => None,
        },
        "cas" | "compare-and-set" => {
            let [from, to] = operation.input.elements()? else { return None };
            match &operation.outcome {
                Outcome::Ok(Value::Bool(false)) => Some(Access::ReadOther(from)),
                Outcome::Failed(error) => {
                    let is_implied = history.failed_swaps_observe && error.is_nil();
                    (is_implied || is_mismatch(error)).then_some(Access::ReadOther(from))
                }
                _ => Some(Access::Swap(from, to)),
            }
        }
        _ => attempted(operation).filter(|_| !operation.is_failed()).map(Access::Write),
    }
}

/// Whether a compare-and-set failed because it found another value.
fn is_mismatch(error: &Value) -> bool {
    let error = error.elements().and_then(<[Value]>::first).unwrap_or(error);
    let known =
        ["did-not-succeed", "precondition-failed", "cas-failed", "key-does-not-exist", "mismatch"];
    error.word().is_some_and(|error| known.contains(&error))
}
