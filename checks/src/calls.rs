//! The file format for recorded calls: the requests that clients sent to running nodes, and the
//! responses that they received.

use holdfast_cluster::consistency::{History, OperationId};
use holdfast_contract::vocabulary::{Operation, Outcome, Refusal};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// One call, as a line of JSON.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Call {
    /// The client's index, from 0. A client has at most one call outstanding.
    pub client: usize,
    /// The request, in the serialized form of the protocol's own type.
    pub call: Value,
    /// The serialized response, or null if there was none.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub answer: Value,
    /// Whether the request was refused, and so had no effect.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refused: bool,
    /// The time at which the request was sent, in any unit.
    pub from: u64,
    /// The time at which the response arrived, or `None` if it never did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<u64>,
}

/// The largest number of clients in a file.
const MOST_CLIENTS: usize = 10_000;

/// Parses a history from `text`, which has one [`Call`] on each line.
///
/// # Errors
/// If a line is invalid. The message names the line and the reason.
pub fn read(text: &str) -> Result<History, String> {
    let mut calls = Vec::new();
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty()) {
        let call: Call =
            serde_json::from_str(line).map_err(|error| format!("line {number}: {error}"))?;
        if call.client >= MOST_CLIENTS {
            return Err(format!(
                "line {number}: clients are numbered from 0 to {}",
                MOST_CLIENTS - 1
            ));
        }
        if call.to.is_some_and(|to| to < call.from) {
            return Err(format!("line {number}: the answer came before the call"));
        }
        calls.push((number, call));
    }
    if calls.is_empty() {
        return Err("it has no calls".to_owned());
    }
    history(&calls)
}

fn history(calls: &[(usize, Call)]) -> Result<History, String> {
    // At equal times, requests sort before responses, so that the calls count as concurrent.
    let begin = calls.iter().enumerate().map(|(index, (_, call))| (call.from, false, index));
    let ends =
        calls.iter().enumerate().filter_map(|(index, (_, call))| Some((call.to?, true, index)));
    let mut moments: Vec<_> = begin.chain(ends).collect();
    moments.sort_unstable();
    let clients = calls.iter().map(|(_, call)| call.client + 1).max().unwrap_or_default();
    let mut history = History::new(clients);
    let mut ids: Vec<Option<OperationId>> = vec![None; calls.len()];
    // For each client, the call that it waits for.
    let mut waits: Vec<Option<usize>> = vec![None; clients];
    for (now, is_end, index) in moments {
        let (number, call) = &calls[index];
        if let Some(before) = waits[call.client].filter(|before| is_end == (*before == index)) {
            let (earlier, one) = &calls[before];
            if one.to.is_some_and(|to| to > now) {
                return Err(format!(
                    "line {number}: client {} has not heard the answer to line {earlier} yet: clients that overlap need \
                     numbers of their own",
                    call.client
                ));
            }
            if let Some(id) = ids[before].filter(|_| one.to.is_some()) {
                history.complete(id, outcome(one));
            }
            waits[call.client] = None;
        }
        if !is_end {
            ids[index] = Some(history.invoke(call.client, Operation::custom(&call.call)));
            waits[call.client] = Some(index);
        }
    }
    Ok(history)
}

fn outcome(call: &Call) -> Outcome {
    if call.refused {
        Outcome::Refused(Refusal::Unavailable)
    } else {
        Outcome::custom(&call.answer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_may_go_on_at_the_time_of_its_answer() {
        let text = r#"{"client":0,"call":1,"answer":1,"from":1,"to":2}
{"client":0,"call":2,"answer":2,"from":2,"to":2}"#;
        let history = read(text).expect("it is well-formed");
        assert!(history.operations().all(|(_, record)| record.is_acknowledged()));
    }

    #[test]
    fn calls_are_read_with_their_order() {
        let text = r#"{"client":1,"call":"Pop","answer":{"Job":7},"from":5,"to":9}
{"client":0,"call":{"Push":7},"answer":"Pushed","from":1,"to":3}

{"client":0,"call":"Pop","from":4}"#;
        let history = read(text).expect("it is well-formed");
        let records: Vec<_> = history.operations().map(|(_, record)| record).collect();
        assert_eq!(records.len(), 3);
        assert!(records[0].precedes(records[2]) && !records[1].precedes(records[2]));
        assert_eq!(records[2].operation.as_custom::<String>().as_deref(), Some("Pop"));
        assert!(!records[1].is_acknowledged());
    }

    #[test]
    fn a_wrong_line_is_named() {
        for (text, said) in [
            ("", "no calls"),
            ("[]", "line 1"),
            (r#"{"client":0,"call":1,"from":2,"to":1}"#, "before"),
            (r#"{"client":0,"call":1,"from":1,"until":1}"#, "until"),
            (
                "{\"client\":0,\"call\":1,\"from\":1,\"to\":9}\n{\"client\":0,\"call\":1,\"from\":2}",
                "line 2",
            ),
            (r#"{"client":99999999999,"call":1,"from":2}"#, "from 0 to 9999"),
        ] {
            let refused = read(text).expect_err("it is wrong");
            assert!(refused.contains(said), "{refused}");
        }
    }
}
