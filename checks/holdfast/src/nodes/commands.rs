//! Translates the requests of a scenario's clients into Redis commands.

use holdfast_check::own::Own;
use holdfast_cluster::{At, Step};
use holdfast_contract::vocabulary::Operation;

/// The maximum number of examples.
const MOST: usize = 4;

/// Example commands from the requests of the first scenario, each with its target replica. Skips
/// replicas that do not exist.
pub(super) fn examples<P: Own>(replicas: u8) -> Vec<(u8, String)> {
    let mut scenarios = P::sections().iter().flat_map(|section| section.scenarios);
    let clients = scenarios.next().map_or(&[][..], |scenario| scenario.clients);
    let mut found = Vec::new();
    for step in clients.iter().flat_map(|client| client.script) {
        let Step::Ask(ask, at) = step else { continue };
        let replica = match at {
            At::Replica(replica) => *replica,
            At::Any => 0,
        };
        if let Some(words) = words(&ask.operation()).filter(|_| replica < replicas) {
            let example =
                (replica, words.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" "));
            if !found.contains(&example) {
                found.push(example);
            }
        }
    }
    found.truncate(MOST);
    found
}

/// The command for `operation`. Rare requests have none: `spec-docs/nodes/clients.md` lists all
/// commands.
pub(super) fn words(operation: &Operation) -> Option<Vec<String>> {
    let words = |name: &str, rest: &[String]| {
        Some(std::iter::once(name.to_owned()).chain(rest.iter().cloned()).collect())
    };
    match operation {
        Operation::Read { key } => words("GET", &[key.to_string()]),
        Operation::Write { key, value } => words("SET", &[key.to_string(), value.to_string()]),
        Operation::Delete { key } => words("DEL", &[key.to_string()]),
        Operation::Add { key, amount } => words("INCRBY", &[key.to_string(), amount.to_string()]),
        Operation::Take { key } => words("GETDEL", &[key.to_string()]),
        Operation::Custom(request) => {
            words("CALL", &[String::from_utf8_lossy(request.as_bytes()).into_owned()])
        }
        Operation::CompareAndSet { .. }
        | Operation::AddReplica(_)
        | Operation::RemoveReplica(_)
        | Operation::Timed(_)
        | Operation::Clear
        | Operation::Edit { .. }
        | Operation::Transact { .. }
        | Operation::Certify(_) => None,
    }
}

/// Quotes `word` for a shell. A JSON string of letters and digits needs no quotes.
fn quoted(word: &str) -> String {
    let is_plain = |word: &str| word.chars().all(|c| c.is_ascii_alphanumeric());
    let text = word.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    holdfast_text::quoted(text.filter(|text| is_plain(text)).unwrap_or(word)).into_owned()
}
