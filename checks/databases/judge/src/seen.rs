//! Passes the operations that the clients of real servers recorded to the consistency checker
//! (`check judge`), and reports its verdict.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use crate::formats::parse;
use crate::history::History;
use crate::input::Unusable;
use crate::judgement::{Judgement, Question, Verdict};
use crate::{judge, report};
use serde_json::Value;

use holdfast_text::{BAD, OPEN, styled};

/// The beginning of the line that ends the trace. Reads from every replica follow.
const LOOK: &str = "{\"f\":\"look\"";

/// The beginning of the line that ends the faults.
const HEAL: &str = "{\"f\":\"heal\"";

/// The beginning of the line for an answer that differs from the trace.
const DIFFER: &str = "{\"f\":\"differ\"";

/// The beginning of the line for a step that the nodes did not take.
const STRAY: &str = "{\"f\":\"stray\"";

/// The answer to a command that the protocol does not offer with these policies.
const NOT_OFFERED: &str = "(error) NOTSUPPORTED";

/// Clients with greater numbers read from every replica after the trace.
const LAST_CLIENT: u64 = 100;

/// The property that a reenacted trace violates.
#[derive(Clone, Copy, Debug)]
pub struct Violated<'a> {
    /// Its name.
    pub name: &'a str,
    /// Whether it is a consistency guarantee.
    pub is_guarantee: bool,
    /// Whether it is a liveness property.
    pub is_liveness: bool,
}

/// The one-line verdict of `check judge` on `history`.
pub fn verdict(history: &str) -> String {
    let judged = parse(history).and_then(|mut history| judge(&mut history, &Question::default()));
    judged.map_or_else(|unusable| unusable.to_string(), |judgement| report::line(&judgement))
}

/// Prints the violation of `statement` that the nodes' clients saw. Returns whether there was one.
pub fn tell(history: &str, statement: Violated<'_>, out: &mut dyn Write) -> io::Result<bool> {
    if print_violation(history, statement, out)? {
        return Ok(true);
    }
    if let Some(seen) = unjudged(history, statement) {
        writeln!(out, "\n{}", styled(BAD, &format!("✗ {seen}")))?;
        return Ok(true);
    }
    Ok(false)
}

/// Whether the nodes refused a command because their policies do not offer it.
#[must_use]
pub fn has_unsupported_command(history: &str) -> bool {
    history.contains(NOT_OFFERED)
}

/// Prints the violation of `statement` that `check judge` finds in `history`. Returns whether there
/// was one.
pub fn print_violation(
    history: &str,
    statement: Violated<'_>,
    out: &mut dyn Write,
) -> io::Result<bool> {
    // The trace itself is the best evidence, then a violation that remains after the faults.
    let (trace, looks) = history.split_once(LOOK).unwrap_or((history, ""));
    let healed = looks.split_once(HEAL).map_or("", |(_, healed)| healed);
    let healed = healed.split_once('\n').map_or("", |(_, lines)| lines);
    let parts = [trace.to_owned(), format!("{trace}{healed}"), history.to_owned()];
    let judged = parts.iter().filter_map(|part| judged(part, statement).ok());
    let broken =
        Vec::from_iter(judged.filter(|(_, it)| matches!(it.overall(), Verdict::Broken(_))));
    let shows = |(_, it): &(_, Judgement), anomaly| report::line(it).contains(anomaly);
    let (history, judgement) = match &broken[..] {
        [] => return Ok(false),
        // Only the reads after the faults tell a late write from a lost one.
        [trace, healed, _] if shows(trace, "(lost write") && shows(healed, "(stale read") => healed,
        [first, ..] => first,
    };
    let verdict = report::line(judgement);
    let verdict = verdict.trim_start_matches("broken: ");
    let seen = format!("✗ Clients saw a violation: {verdict}");
    writeln!(out, "\n{}", styled(BAD, &seen))?;
    for line in evidence(&report::text(history, judgement)) {
        writeln!(out, "  {line}")?;
    }
    Ok(true)
}

/// Prints that clients saw no violation of `statement`.
pub fn print_no_violation(
    history: &str,
    statement: Violated<'_>,
    out: &mut dyn Write,
) -> io::Result<bool> {
    let unseen = match judged(history, statement) {
        Ok((_, judgement)) => format!("Clients saw no violation: {}", report::line(&judgement)),
        Err(unusable) => format!("Clients saw no violation that can be judged: {unusable}"),
    };
    writeln!(out, "\n{}", styled(OPEN, &unseen))?;
    Ok(false)
}

/// Parses `history`, and checks it against the guarantee that `statement` names.
fn judged(history: &str, statement: Violated<'_>) -> Result<(History, Judgement), Unusable> {
    let question = Question { guarantee: statement.name.parse().ok(), ..Question::default() };
    let mut history = parse(history)?;
    let judgement = judge(&mut history, &question)?;
    Ok((history, judgement))
}

/// Describes a violation that the history checker does not cover.
fn unjudged(history: &str, statement: Violated<'_>) -> Option<String> {
    let name = statement.name;
    let is_answered_alike = !history.contains(DIFFER);
    if statement.is_guarantee {
        return is_answered_alike.then(|| {
            format!(
                "Clients saw a violation: they were answered as in the trace, which violates {name}"
            )
        });
    }
    if statement.is_liveness {
        let faulty = history.split_once(HEAL).map_or(history, |(faulty, _)| faulty);
        if let Some(missed) = missed(faulty) {
            return Some(format!("Clients saw a violation as long as the faults lasted: {missed}"));
        }
    }
    let is_alike = is_answered_alike && !history.contains(STRAY);
    is_alike.then(|| format!("The nodes took every step of the trace, which violates {name}"))
}

/// Describes a liveness failure at the end of `history`: an unanswered request, or replicas that
/// have not converged.
fn missed(history: &str) -> Option<String> {
    let (mut asked, mut shown) = (BTreeMap::new(), BTreeMap::<String, BTreeSet<String>>::new());
    for line in history.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok()) {
        let Some(client) = line["process"].as_u64() else { continue };
        let key = line["key"].as_str().unwrap_or_default().to_owned();
        if client <= LAST_CLIENT {
            asked.insert(client, line);
        } else if line["type"] == "ok" {
            shown.entry(key).or_default().insert(line["value"].to_string());
        }
    }
    let is_open = |line: &&Value| line["type"] == "invoke" || line["type"] == "info";
    let open = asked.values().find(is_open).map(|line| {
        let text = |name: &str| line[name].as_str().unwrap_or_default().to_owned();
        format!("client {} got no answer to {} {}", line["process"], text("f"), text("key"))
    });
    open.or_else(|| {
        let (key, values) = shown.into_iter().find(|(_, values)| values.len() > 1)?;
        let values: Vec<_> = values.into_iter().collect();
        Some(format!("replicas showed different values of {key}: {}", values.join(", ")))
    })
}

/// The evidence in a report, without line numbers: the history's file is temporary.
fn evidence(report: &str) -> impl Iterator<Item = &str> {
    let lines = report.lines().skip_while(|line| !line.starts_with("Why not")).skip(1);
    // The lines of this history are not shown.
    let lines = lines.filter(|line| !line.trim_start().starts_with("All is well until"));
    lines.take_while(|line| !line.is_empty()).map(|line| {
        let line = line.trim_start();
        line.find("client ").filter(|_| line.starts_with("line")).map_or(line, |at| &line[at..])
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_write_is_lost_only_if_it_is_still_missing_after_the_faults() {
        let done = |process: u8, f: &str, value: Option<&str>| {
            ["invoke", "ok"].map(|kind| format!("{}\n", json!({"process": process, "type": kind, "f": f, "key": "x", "value": value}))).concat()
        };
        let noted = |start| format!("{start},\"process\":\"nemesis\",\"type\":\"info\"}}\n");
        let statement = Violated { name: "linearizable", is_guarantee: true, is_liveness: false };
        for (healed, anomaly) in [(Some("1"), "stale read"), (None, "lost write")] {
            let history = [
                done(0, "write", Some("1")),
                done(1, "read", None),
                noted(LOOK),
                noted(HEAL),
                done(101, "read", healed),
            ];
            let mut out = Vec::new();
            assert!(print_violation(&history.concat(), statement, &mut out).is_ok_and(|it| it));
            assert!(String::from_utf8_lossy(&out).contains(anomaly), "{anomaly}");
        }
    }
}
