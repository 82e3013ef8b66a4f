//! Converts the outcomes of operations into Redis responses.

use std::collections::BTreeMap;

use holdfast_models::vocabulary::{Context, Key, Outcome, Refusal, Value};

use super::deadline::{TimeForm, clocks};
use super::edit::length;
use super::failure::{failed, partly_failed};
use super::step::Answered;
use crate::native::{Failure, context_token};
use crate::redis::codec::Response;

/// The maximum length of the values in one response, in bytes. A short request can name a long
/// value many times.
pub(super) const MAX_RESPONSE: usize = 128 << 20;

/// The error for a response that exceeds [`MAX_RESPONSE`].
pub(super) fn too_long() -> Response {
    Response::error(format!(
        "an answer has at most {MAX_RESPONSE} bytes, nothing was changed: ask for fewer keys"
    ))
}

/// The length of the values in a response, in bytes.
pub(super) fn weight(response: &Response) -> usize {
    match response {
        Response::Bulk(bytes) => bytes.len(),
        Response::Array(parts) | Response::Set(parts) => parts.iter().map(weight).sum(),
        Response::Map(_) | Response::Pairs(_) => response.size(),
        Response::Simple(_)
        | Response::Error(_)
        | Response::Integer(_)
        | Response::Text(_)
        | Response::Nil
        | Response::NoArray
        | Response::Double(_)
        | Response::BigNumber(_)
        | Response::Unknown(_) => 0,
    }
}

/// The length of the value in an outcome, in bytes.
pub(super) fn found_length(outcome: &Outcome) -> usize {
    if let Outcome::Found(Some(value)) = outcome { value.as_bytes().len() } else { 0 }
}

/// The length of the longest value in an outcome, in bytes. Siblings and the elements of a set are
/// one value.
pub(crate) fn longest_in(outcome: &Outcome) -> usize {
    let length = |value: &Value| value.as_bytes().len();
    match outcome {
        Outcome::Found(found) => found.as_ref().map_or(0, length),
        Outcome::Custom(value) => length(value),
        Outcome::Siblings(values) | Outcome::Elements(values) => values.iter().map(length).sum(),
        Outcome::Transacted(found) => found.iter().flatten().map(length).max().unwrap_or_default(),
        Outcome::Done
        | Outcome::Counted(_)
        | Outcome::Swapped(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_) => 0,
    }
}

/// The length of each value that a transaction has found at the keys that it `reads`, in bytes.
pub(super) fn lengths<'a>(
    reads: impl Iterator<Item = &'a Key>,
    outcomes: &[&Outcome],
) -> BTreeMap<&'a Key, usize> {
    let [Outcome::Transacted(found)] = outcomes else { return BTreeMap::new() };
    let length = |value: &Option<Value>| value.as_ref().map_or(0, |it| it.as_bytes().len());
    reads.zip(found.iter().map(length)).collect()
}

/// How the outcomes of a command's operations become its response.
#[derive(Clone, Debug)]
pub(super) enum Gather {
    /// The one value.
    Value,
    /// The values.
    Values,
    /// All siblings of a key, after their context token.
    Siblings,
    /// The number of keys that exist, or existed.
    Present,
    /// The length of the one value.
    Length,
    /// The type of the value.
    Type,
    Done,
    /// The one number.
    Number,
    /// The error for an addition to a string that is no number.
    NoNumber,
    /// The members of a set.
    Members,
    /// The number of members of a set.
    Cardinality,
    /// Whether a set has this member.
    Member(Value),
    /// The answer of a protocol's own type.
    Custom,
    /// The value before a change.
    Former,
    /// The deadline of a key.
    Deadline(TimeForm),
    /// The first response if the value was written, else the second.
    Swapped(Response, Response),
}

impl Gather {
    /// Whether the response contains the values that were read, and not only a number or a status.
    pub(super) const fn returns_values(&self) -> bool {
        match self {
            Self::Value
            | Self::Values
            | Self::Siblings
            | Self::Members
            | Self::Custom
            | Self::Former => true,
            Self::Present
            | Self::Length
            | Self::Type
            | Self::Done
            | Self::Number
            | Self::NoNumber
            | Self::Cardinality
            | Self::Member(_)
            | Self::Deadline(_)
            | Self::Swapped(..) => false,
        }
    }

    /// Whether the response would differ if a key held a collection instead of a string.
    pub(super) const fn depends_on_type(&self) -> bool {
        !matches!(
            self,
            Self::Present | Self::Done | Self::Custom | Self::Deadline(_) | Self::Swapped(..)
        )
    }

    /// The response to a command, with its key if it has one. `shown` is the causal context of the
    /// values.
    pub(super) fn answer(
        &self,
        key: Option<&Key>,
        outcomes: Vec<Outcome>,
        shown: &Context,
    ) -> Response {
        match self {
            Self::Present => {
                Response::Integer(length(outcomes.iter().filter(|o| is_there(o)).count()))
            }
            Self::Values if outcomes.iter().map(found_length).sum::<usize>() > MAX_RESPONSE => {
                too_long()
            }
            Self::Values => Response::Array(outcomes.into_iter().map(value).collect()),
            Self::Done => Response::OK,
            Self::NoNumber => failed(Failure::Refused(Refusal::NotANumber)),
            Self::Siblings => siblings(key, outcomes, shown),
            Self::Type => kind(outcomes, shown),
            Self::Members => {
                with_members(outcomes, shown, |members| Response::Array(bulks(&members)))
            }
            Self::Cardinality => {
                with_members(outcomes, shown, |members| Response::Integer(length(members.len())))
            }
            Self::Member(member) => with_members(outcomes, shown, |members| {
                Response::Integer(i64::from(members.contains(member)))
            }),
            Self::Value
            | Self::Length
            | Self::Number
            | Self::Custom
            | Self::Former
            | Self::Deadline(_)
            | Self::Swapped(..) => {
                outcomes.into_iter().next().map_or_else(unexpected, |outcome| self.one(outcome))
            }
        }
    }

    fn one(&self, outcome: Outcome) -> Response {
        match (self, outcome) {
            (Self::Length, Outcome::Found(found)) => {
                Response::Integer(length(found.map_or(0, |value| value.as_bytes().len())))
            }
            (Self::Number, Outcome::Counted(number)) => Response::Integer(number),
            (Self::Custom, Outcome::Custom(answer)) => Response::bulk(answer.as_bytes()),
            (Self::Custom, Outcome::Done) => Response::OK,
            (Self::Former, Outcome::Transacted(found)) => {
                value(Outcome::Found(found.into_iter().next().flatten()))
            }
            (Self::Deadline(form), Outcome::Transacted(found)) => match &found[..] {
                [value, deadline, time] => {
                    form.answer(value.as_ref(), deadline.as_ref(), clocks(time.as_ref()))
                }
                [..] => unexpected(),
            },
            (Self::Swapped(yes, no), Outcome::Swapped(swapped)) => {
                if swapped {
                    yes.clone()
                } else {
                    no.clone()
                }
            }
            (_, outcome) => value(outcome),
        }
    }
}

/// The outcomes, if every operation has one. Otherwise returns the most severe error, which for
/// updates is an indeterminate result.
pub(super) fn all(answers: Vec<Answered>, is_update: bool) -> Result<Vec<Outcome>, Response> {
    let keys = answers.len();
    let mut outcomes = Vec::with_capacity(keys);
    let mut failure = None;
    for answer in answers {
        match answer {
            Ok(outcome) => outcomes.push(outcome),
            Err(Failure::Indeterminate) => failure = Some(Failure::Indeterminate),
            Err(other) => failure = failure.or(Some(other)),
        }
    }
    let has_changed = |outcome: &&Outcome| **outcome == Outcome::Done || is_there(outcome);
    let changed = outcomes.iter().filter(has_changed).count();
    match failure {
        None => Ok(outcomes),
        Some(failure) if is_update => Err(partly_failed(changed, keys, failure)),
        Some(failure) => Err(failed(failure)),
    }
}

/// The members of a set. A missing key is an empty set.
pub(super) fn members(outcomes: Vec<Outcome>, shown: &Context) -> Result<Vec<Value>, Response> {
    match outcomes.into_iter().next() {
        Some(Outcome::Found(None)) => Ok(Vec::new()),
        Some(Outcome::Elements(members)) if !is_text(shown) => Ok(members),
        Some(Outcome::Elements(_) | Outcome::Found(Some(_)) | Outcome::Siblings(_)) => {
            Err(another_kind())
        }
        Some(
            Outcome::Done
            | Outcome::Counted(_)
            | Outcome::Swapped(_)
            | Outcome::Indeterminate
            | Outcome::Refused(_)
            | Outcome::Transacted(_)
            | Outcome::Custom(_),
        )
        | None => Err(unexpected()),
    }
}

fn with_members(
    outcomes: Vec<Outcome>,
    shown: &Context,
    told: impl FnOnce(Vec<Value>) -> Response,
) -> Response {
    members(outcomes, shown).map_or_else(|wrong| wrong, told)
}

/// The type of an outcome.
fn kind(outcomes: Vec<Outcome>, shown: &Context) -> Response {
    match outcomes.into_iter().next() {
        Some(Outcome::Found(None)) => Response::simple("none"),
        Some(Outcome::Found(Some(_)) | Outcome::Siblings(_)) => Response::simple("string"),
        Some(Outcome::Elements(_)) if is_text(shown) => Response::simple("text"),
        Some(Outcome::Elements(_)) => Response::simple("set"),
        Some(
            Outcome::Done
            | Outcome::Counted(_)
            | Outcome::Swapped(_)
            | Outcome::Indeterminate
            | Outcome::Refused(_)
            | Outcome::Transacted(_)
            | Outcome::Custom(_),
        )
        | None => unexpected(),
    }
}

/// The context token of all siblings, and then the siblings.
fn siblings(key: Option<&Key>, outcomes: Vec<Outcome>, shown: &Context) -> Response {
    let Some(key) = key else { return unexpected() };
    let values = match outcomes.into_iter().next() {
        Some(Outcome::Found(found)) => found.into_iter().collect(),
        Some(Outcome::Siblings(values)) => values,
        Some(Outcome::Elements(_)) => return another_kind(),
        Some(
            Outcome::Done
            | Outcome::Counted(_)
            | Outcome::Swapped(_)
            | Outcome::Indeterminate
            | Outcome::Refused(_)
            | Outcome::Transacted(_)
            | Outcome::Custom(_),
        )
        | None => return unexpected(),
    };
    let token = context_token(key, shown);
    Response::Array([Response::bulk(&token)].into_iter().chain(bulks(&values)).collect())
}

fn bulks(values: &[Value]) -> Vec<Response> {
    values.iter().map(|value| Response::bulk(value.as_bytes())).collect()
}

fn is_there(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Found(found) => found.is_some(),
        Outcome::Siblings(_) => true,
        Outcome::Elements(elements) => !elements.is_empty(),
        Outcome::Done
        | Outcome::Counted(_)
        | Outcome::Swapped(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_)
        | Outcome::Transacted(_)
        | Outcome::Custom(_) => false,
    }
}

/// Whether elements are those of a text. Only reads of texts return a causal context, since places
/// in a text refer to a version of it.
fn is_text(shown: &Context) -> bool {
    !shown.is_empty()
}

pub(super) fn value(outcome: Outcome) -> Response {
    match outcome {
        Outcome::Found(Some(value)) => Response::bulk(value.as_bytes()),
        Outcome::Found(None) => Response::Nil,
        Outcome::Siblings(values) => Response::Error(format!(
            "SIBLINGS {} siblings (concurrent values) are at the key",
            values.len()
        )),
        Outcome::Elements(_) => another_kind(),
        Outcome::Done
        | Outcome::Counted(_)
        | Outcome::Swapped(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_)
        | Outcome::Transacted(_)
        | Outcome::Custom(_) => unexpected(),
    }
}

/// The error for a command on a key of another type.
fn another_kind() -> Response {
    failed(Failure::Refused(Refusal::AnotherKind))
}

/// The error for an outcome of another operation. It never occurs with correct nodes.
pub(super) fn unexpected() -> Response {
    Response::error("the store gave an answer that does not fit its question")
}

#[cfg(test)]
mod tests;
