//! Checks the values that requests write and return. The theorems allow a request to write any
//! value, so this module executes the operation on the value that the request has found, and
//! compares the results.

use std::collections::BTreeMap;

use holdfast_cluster::Handled;
use holdfast_cluster::judging::executed;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Author, Key, Outcome, Refusal, Value};

use crate::{Leaderless, Message, Register, Replica, Stage};

/// Whether each request that has found a register writes and answers what its operation gives on
/// that.
pub(crate) fn are_right(step: &Handled<'_, Leaderless>) -> Result<(), String> {
    let Some((was, is)) = step.replicas().filter(|_| !step.protocol.keeps_siblings()) else {
        return Ok(());
    };
    let arriving = match step.input {
        Some(Input::Request { from, request }) => {
            Some((Author { client: *from, request: request.id }, &request.operation))
        }
        Some(Input::Message { .. } | Input::Timeout(_)) | None => None,
    };
    let is_new = |(author, _): &(Author, _)| {
        !was.pending.contains_key(author)
            && was.answered.get(&author.client).is_none_or(|it| it.request < author.request)
    };
    let pending = was.pending.iter().map(|(author, it)| (*author, &it.operation));
    for (author, operation) in pending.chain(arriving.filter(is_new)) {
        let (Some(key), Some((stored, outcome))) = (operation.register(), result(step, is, author))
        else {
            continue;
        };
        let (value, right) = match was.pending.get(&author).map(|it| &it.stage) {
            Some(
                Stage::Storing { register, outcome, .. }
                | Stage::Accepting { register, outcome, .. },
            ) => (value_of(register), outcome.clone()),
            // One timeout serves all requests, so this one may have found another one's new hint.
            Some(Stage::Asking { .. })
                if matches!(step.input, Some(Input::Timeout(_)))
                    && was.pending.iter().any(|(other, it)| {
                        *other != author && it.operation.register() == Some(key)
                    })
                    && was.durable.hints != is.durable.hints =>
            {
                continue;
            }
            stage => {
                let found = found(step, was, stage, key);
                // It repeats what an earlier attempt has done.
                if found.latest().is_some_and(|cell| cell.version.author == author) {
                    continue;
                }
                executed(operation, value_of(&found))
            }
        };
        if *outcome != right || stored.is_some_and(|stored| value_of(stored) != value) {
            let value = Outcome::Found(value);
            return Err(format!(
                "\"{operation}\" has to store {value} and answer \"{right}\", by the value that it has found"
            ));
        }
    }
    Ok(())
}

/// The register that a request stores after the step, and its outcome, if it has one.
fn result<'a>(
    step: &Handled<'a, Leaderless>,
    is: &'a Replica,
    author: Author,
) -> Option<(Option<&'a Register>, &'a Outcome)> {
    if let Some(
        Stage::Storing { register, outcome, .. } | Stage::Accepting { register, outcome, .. },
    ) = is.pending.get(&author).map(|it| &it.stage)
    {
        return Some((Some(register), outcome));
    }
    let outcome = &step.reply_to(author.client, author.request)?.outcome;
    let gives_up = matches!(
        outcome,
        Outcome::Indeterminate | Outcome::Refused(Refusal::Unavailable | Refusal::Behind)
    );
    (!gives_up).then_some((None, outcome))
}

/// The newest of the answers that a request has or hears. A new one has its coordinator's.
fn found(
    step: &Handled<'_, Leaderless>,
    was: &Replica,
    stage: Option<&Stage>,
    key: &Key,
) -> Register {
    let mut answers = match stage {
        Some(Stage::Asking { answers } | Stage::Preparing { promises: answers, .. }) => {
            answers.clone()
        }
        _ => BTreeMap::from_iter(was.durable.registers.get(key).map(|own| (step.me, own.clone()))),
    };
    if let Some((from, Message::Answer { register, .. } | Message::Promise { register, .. })) =
        step.message()
    {
        answers.entry(from).or_insert_with(|| register.clone());
    } else if stage.is_some() {
        // It stands in for a home itself.
        let hints = was.durable.hints.iter().filter(|(hint, _)| hint.key == *key);
        answers.insert(
            step.me,
            hints.fold(Register::default(), |all, (_, it)| step.protocol.merge(&all, it)),
        );
    }
    answers.values().fold(Register::default(), |all, it| step.protocol.merge(&all, it))
}

fn value_of(register: &Register) -> Option<Value> {
    register.latest()?.value.clone()
}
