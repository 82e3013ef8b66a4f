//! Formats operations as Redis commands, and their results as `redis-cli` prints them.

use holdfast_contract::vocabulary::{Edit, Key, Operation, Outcome};

/// The command for `operation`, if there is one. Keys in `sets` hold sets.
pub(super) fn command(operation: &Operation, sets: &[Key]) -> Option<Vec<String>> {
    let (name, argument) = match operation {
        Operation::Read { key } if sets.contains(key) => ("SMEMBERS", None),
        Operation::Read { .. } => ("GET", None),
        Operation::Write { value, .. } => ("SET", Some(text(value.as_bytes()))),
        Operation::Delete { .. } => ("DEL", None),
        Operation::Add { amount, .. } => ("INCRBY", Some(amount.to_string())),
        Operation::CompareAndSet { expected: None, value, .. } => {
            ("SETNX", Some(text(value.as_bytes())))
        }
        Operation::Take { .. } => ("GETDEL", None),
        Operation::Clear => ("FLUSHALL", None),
        Operation::Edit { edit: Edit::Include(one), .. } => ("SADD", Some(text(one.as_bytes()))),
        Operation::Edit { edit: Edit::Exclude(one), .. } => ("SREM", Some(text(one.as_bytes()))),
        Operation::Custom(request) => ("CALL", Some(text(request.as_bytes()))),
        Operation::CompareAndSet { expected: Some(_), .. }
        | Operation::Edit { edit: Edit::Insert { .. } | Edit::Erase { .. }, .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Timed(_)
        | Operation::Transact { .. }
        | Operation::Certify(_) => return None,
    };
    let key = operation.key().map(|key| text(key.as_bytes()));
    Some([name.to_owned()].into_iter().chain(key).chain(argument).collect())
}

/// The output of `redis-cli` for `outcome`, if it depends on nothing else.
pub(super) fn answer(operation: &Operation, outcome: &Outcome) -> Option<String> {
    let is_read = matches!(operation, Operation::Read { .. } | Operation::Take { .. });
    match outcome {
        Outcome::Done => {
            matches!(operation, Operation::Write { .. } | Operation::Clear).then(|| "OK".to_owned())
        }
        Outcome::Found(None) => is_read.then(|| "(nil)".to_owned()),
        Outcome::Found(Some(value)) => is_read.then(|| format!("{:?}", text(value.as_bytes()))),
        Outcome::Counted(number) if is_read => Some(format!("\"{number}\"")),
        Outcome::Counted(number) => Some(format!("(integer) {number}")),
        Outcome::Swapped(changed) => Some(format!("(integer) {}", u8::from(*changed))),
        Outcome::Siblings(_)
        | Outcome::Elements(_)
        | Outcome::Transacted(_)
        | Outcome::Indeterminate
        | Outcome::Refused(_) => None,
        Outcome::Custom(answer) => Some(format!("{:?}", text(answer.as_bytes()))),
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
