//! Records the clients' requests and replies, in the format that `check judge` reads to check their
//! consistency.

use std::collections::BTreeMap;

use serde_json::{Value, json};

/// The output for a missing answer.
pub(super) const NO_ANSWER: &str = "(no answer yet)";

/// A line for each invocation and each answer.
#[derive(Default)]
pub(super) struct History {
    lines: Vec<Value>,
    /// The invocation of each waiting client.
    open: BTreeMap<u64, Value>,
}

impl History {
    pub(super) fn asked(&mut self, client: u64, command: &[String]) {
        let word = |at: usize| command.get(at).map_or(Value::Null, |word| json!(word));
        let (function, value) = match command.first().map_or("", String::as_str) {
            "GET" | "SMEMBERS" => ("read", Value::Null),
            "SET" => ("write", word(2)),
            "SETNX" => ("cas", json!([null, word(2)])),
            "DEL" => ("delete", Value::Null),
            "INCRBY" | "SADD" => ("add", word(2)),
            other => (other, word(2)),
        };
        let line = json!({
            "process": client, "type": "invoke", "f": function, "key": word(1), "value": value,
        });
        self.lines.push(line.clone());
        self.open.insert(client, line);
    }

    /// Adds an answer, given as `redis-cli` prints it.
    pub(super) fn answered(&mut self, client: u64, answer: &str) {
        let Some(mut line) = self.open.remove(&client) else { return };
        let is_unknown = ["(error) INDETERMINATE", "(error) TIMEOUT", "Error", NO_ANSWER]
            .iter()
            .any(|word| answer.starts_with(word));
        line["type"] = json!(if is_unknown {
            "info"
        } else if answer.starts_with("(error)") || line["f"] == "cas" && answer == "(integer) 0" {
            "fail"
        } else {
            "ok"
        });
        if line["type"] == "ok" && line["f"] == "read" {
            line["value"] = read(answer);
        }
        self.lines.push(line);
    }

    /// Records that the trace has ended. Reads from every replica follow.
    pub(super) fn ended(&mut self) {
        self.noted("look", &Value::Null);
    }

    /// Records that all faults have ended.
    pub(super) fn healed(&mut self) {
        self.noted("heal", &Value::Null);
    }

    /// Records that an answer differs from the one in the trace.
    pub(super) fn differs(&mut self, answer: &str) {
        self.noted("differ", &json!(answer));
    }

    /// Records that a step differs from the trace.
    pub(super) fn strays(&mut self, how: &str) {
        self.noted("stray", &json!(how));
    }

    fn noted(&mut self, what: &str, value: &Value) {
        self.lines.push(json!({"process": "nemesis", "type": "info", "f": what, "value": value}));
    }

    pub(super) fn text(&self) -> String {
        self.lines.iter().map(|line| format!("{line}\n")).collect()
    }
}

/// The value that `redis-cli` prints as `answer`: text, the members of a set, or nothing.
fn read(answer: &str) -> Value {
    let text = |shown: &str| serde_json::from_str(shown).unwrap_or(Value::Null);
    let member = |item: &str| item.split_once(") ").map_or(Value::Null, |(_, shown)| text(shown));
    match answer {
        "(empty array)" => json!([]),
        _ if answer.starts_with("1) ") => answer.split("  ").map(member).collect(),
        _ => text(answer),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_are_written_as_the_values_that_they_show() {
        let shown = ["\"red\"", "(nil)", "(empty array)", "1) \"a\"  2) \"b\""];
        assert_eq!(shown.map(read), [json!("red"), Value::Null, json!([]), json!(["a", "b"])]);
    }
}
