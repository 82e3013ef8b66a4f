//! Reads the reports of etcd's robustness tests. A report is a folder with the operations and
//! watches of each client.

use std::path::Path;

use crate::formats::any;
use crate::formats::syntax::notation::Reader;
use crate::history::{History, Operation, Outcome, Revision};
use crate::input::{self, Unusable};
use crate::value::Value;

const FORMAT: &str = "report of etcd's robustness tests";

/// Whether a map is an operation of such a report.
pub(crate) fn is_operation(map: &Value) -> bool {
    map.field("Call").is_some()
        && map.field("Input").is_some_and(|input| {
            input.field("Type").is_some()
                && ["Txn", "Range", "LeaseGrant", "Defragment"]
                    .iter()
                    .any(|name| input.field(name).is_some())
        })
}

/// Whether a folder has the operations of some client.
pub(crate) fn is_report(folder: &Path) -> bool {
    let mut clients = std::fs::read_dir(folder).into_iter().flatten().flatten();
    folder.join("operations.json").is_file()
        || clients.any(|client| client.path().join("operations.json").is_file())
}

/// Reads the folder of a report: all clients are one history.
pub(crate) fn read_folder(folder: &Path) -> Result<History, Unusable> {
    let mut history = History::timed(FORMAT);
    let mut found = false;
    let listing = std::fs::read_dir(folder).map_err(|error| Unusable::whole(error.to_string()))?;
    let mut clients: Vec<_> = listing.flatten().map(|entry| entry.path()).collect();
    clients.sort();
    clients.push(folder.to_path_buf());
    for client in clients.iter().filter(|client| client.is_dir()) {
        found |= read_file(&mut history, &client.join("operations.json"), add_operations)?;
        read_file(&mut history, &client.join("watch.json"), add_events)?;
    }
    if !found {
        let reason = if folder.join("history.edn").is_file() {
            "this folder is a Jepsen test; give the `history.edn` in it"
        } else {
            "the folder has no `client-…/operations.json`; expected a report of etcd's tests"
        };
        return Err(Unusable::whole(reason));
    }
    Ok(finish(history))
}

/// Adds the content of a file to the history. Returns whether the file exists.
fn read_file(
    history: &mut History,
    file: &Path,
    add: fn(&mut History, &str) -> Result<(), Unusable>,
) -> Result<bool, Unusable> {
    if !file.is_file() {
        return Ok(false);
    }
    let added = input::read(file).and_then(|text| add(history, &text));
    added.map(|()| true).map_err(|error| error.within(&file.to_string_lossy()))
}

/// Reads one file of operations.
pub(crate) fn read_operations(text: &str) -> Result<History, Unusable> {
    let mut history = History::timed(FORMAT);
    add_operations(&mut history, text)?;
    Ok(finish(history))
}

fn finish(mut history: History) -> History {
    history.sort();
    history.revisions.sort_by_key(|revision| revision.number);
    history.revisions.dedup();
    history
}

fn add_operations(history: &mut History, text: &str) -> Result<(), Unusable> {
    let mut reader = Reader::new(text);
    while let Some((line, map)) = reader.next()? {
        if !is_operation(&map) {
            let expected = "expected an operation with `ClientId`, `Input`, `Call` and `Output`";
            return Err(Unusable::at(line, expected));
        }
        history.operations.push(operation(line, &map)?);
    }
    Ok(())
}

fn operation(line: u32, map: &Value) -> Result<Operation, Unusable> {
    let number = |name: &str| map.field(name).and_then(Value::number);
    let call = number("Call").ok_or_else(|| Unusable::at(line, "expected `Call`, a number"))?;
    let client = number("ClientId").unwrap_or_default();
    let input = map.field("Input").cloned().unwrap_or_default();
    let output = map.field("Output").cloned().unwrap_or_default();
    let kind = input.field("Type").and_then(Value::word).unwrap_or_default();
    // A failed operation ended when its client gave up.
    let has_failed =
        output.is_nil() || any(&output, &["Error"]).is_some_and(|error| error.word() != Some(""));
    Ok(Operation {
        process: client.to_string().into(),
        session: usize::try_from(client).unwrap_or_default(),
        function: kind.into(),
        key: None,
        outcome: if has_failed { Outcome::Unknown } else { Outcome::Ok(output) },
        input,
        call: call.max(0) as u64,
        returned: number("Return").filter(|_| !has_failed).map(|end| end.max(0) as u64),
        time: None,
        lines: (line, None),
    })
}

fn add_events(history: &mut History, text: &str) -> Result<(), Unusable> {
    let mut reader = Reader::new(text);
    while let Some((line, map)) = reader.next()? {
        let Some(responses) = map.field("Responses") else {
            return Err(Unusable::at(line, "expected a watch with `Request` and `Responses`"));
        };
        for response in responses.elements().unwrap_or_default() {
            let events = response.field("Events").and_then(Value::elements);
            for event in events.unwrap_or_default() {
                let number = event.field("Revision").and_then(Value::number);
                let Some((number, key)) = number.zip(event.field("Key")) else {
                    return Err(Unusable::at(line, "expected events with `Key` and `Revision`"));
                };
                let deletes = event.field("Type").and_then(Value::word) == Some("delete-operation");
                let value = event.field("Value").filter(|_| !deletes).cloned();
                history.revisions.push(Revision { number, key: key.clone(), value });
            }
        }
    }
    Ok(())
}
