//! Commands for the expiry of keys: `EXPIRE`, `TTL`, `SETEX` and their variants, and the expiry
//! options of `SET` and `GETEX`.

use holdfast_models::vocabulary::{Key, Only, Operation, Timed, Until, Value};

use super::deadline::TimeForm;
use super::gather::Gather;
use super::task::Task;
use crate::redis::codec::Response;

/// A write with a deadline, or one that keeps it.
pub(super) fn set(key: Key, value: Value, until: Until, only: Only, tells: bool) -> Task {
    let gather = if tells { Gather::Former } else { Gather::Swapped(Response::OK, Response::Nil) };
    timed(Timed { key, value: Some(value), until, only, tells }, gather)
}

fn timed(timed: Timed, gather: Gather) -> Task {
    Task::about(timed.key.clone(), timed.operation(), gather)
}

/// `PERSIST key`
pub(super) fn persist(key: Key) -> Task {
    deadline(key, Until::Never, Only::IfLimited)
}

/// A task that changes only the key's expiry time, and not its value.
fn deadline(key: Key, until: Until, only: Only) -> Task {
    let gather = Gather::Swapped(Response::Integer(1), Response::Integer(0));
    timed(Timed { key, value: None, until, only, tells: false }, gather)
}

/// `EXPIRE key time [NX | XX | GT | LT]`
pub(super) fn expire(
    form: TimeForm,
    key: Key,
    said: &[Vec<u8>],
    name: &str,
) -> Result<Task, Response> {
    let options: Vec<_> = said[1..].iter().map(|option| option.to_ascii_uppercase()).collect();
    let known: [&[u8]; 4] = [b"NX", b"XX", b"GT", b"LT"];
    if let Some(at) = options.iter().position(|option| !known.contains(&option.as_slice())) {
        let option = String::from_utf8_lossy(&said[1 + at]);
        return Err(Response::error(format!("Unsupported option {option}")));
    }
    let refused = |options: &str| {
        let text = format!("{options} options at the same time are not compatible");
        Err(Response::error(text))
    };
    let only = match known.map(|name| options.iter().any(|option| option == name)) {
        [false, false, false, false] => Only::Always,
        [true, false, false, false] => Only::IfEndless,
        [true, ..] => return refused("NX and XX, GT or LT"),
        [false, _, true, true] => return refused("GT and LT"),
        // A key without a TTL counts as expiring last, so `GT` implies `XX`.
        [false, _, true, false] => Only::IfLater,
        [false, true, false, false] => Only::IfLimited,
        [false, false, false, true] => Only::IfEarlier,
        [false, true, false, true] => Only::IfShortened,
    };
    Ok(deadline(key, form.until(&said[0], name)?, only))
}

/// `TTL key`
pub(super) fn look(form: TimeForm, key: Key) -> Task {
    let reads = vec![key.clone(), key.deadline(), Key::cluster_time()];
    let look = Operation::Transact { reads, writes: Vec::new(), unchanged: Vec::new() };
    Task::about(key, look, Gather::Deadline(form))
}

/// `SETEX key time value`
pub(super) fn set_for(
    form: TimeForm,
    key: Key,
    said: &[Vec<u8>],
    name: &str,
) -> Result<Task, Response> {
    let until = form.until_later(&said[0], name)?;
    Ok(set(key, Value::from(said[1].as_slice()), until, Only::Always, false))
}

/// `GETEX key [EX seconds | PX milliseconds | EXAT time | PXAT time | PERSIST]`
pub(super) fn get(key: Key, said: &[Vec<u8>], name: &str) -> Result<Task, Response> {
    let until = match said {
        [] => {
            let read = Operation::Read { key: key.clone() };
            return Ok(Task::about(key, read, Gather::Value));
        }
        [option] if option.eq_ignore_ascii_case(b"PERSIST") => Until::Never,
        [option, time] => match TimeForm::of(&option.to_ascii_uppercase()) {
            Some(form) => form.until_later(time, name)?,
            None => return Err(Response::error("syntax error")),
        },
        [_, ..] => return Err(Response::error("syntax error")),
    };
    let only = Only::Always;
    Ok(timed(Timed { key, value: None, until, only, tells: true }, Gather::Former))
}

#[cfg(test)]
mod tests;
