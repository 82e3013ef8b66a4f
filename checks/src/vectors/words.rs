//! Describes in words how the output of a step differs from its recorded output.

use std::collections::BTreeSet;

use holdfast_space::vectors::Case;
use holdfast_space::vectors::case::{Input, Output, names};
use holdfast_space::vectors::json::variant;
use serde_json::Value;

/// The maximum number of characters of a value in a sentence.
const LONGEST: usize = 110;

/// One thing that a step does.
#[derive(PartialEq)]
struct Effect<'a> {
    /// The field of the disk that it writes.
    field: Option<&'a str>,
    value: &'a Value,
    /// The receiver, in words.
    to: String,
}

impl Effect<'_> {
    fn kind(&self) -> String {
        self.field.map_or_else(|| Vec::from_iter(names(self.value)).join(" "), str::to_owned)
    }

    /// Describes the effect. Omits the fields that are equal in its counterpart among `others`.
    fn beside(&self, others: &[&Self]) -> String {
        let other = others.iter().find(|it| it.kind() == self.kind() && it.to == self.to);
        let value = shortened(text(self.value, other.map(|it| it.value)));
        self.field
            .map_or_else(|| format!("{value}{}", self.to), |field| format!("{field} = {value}"))
    }
}

/// The effects of each sort, with its verb in the past and in the present.
fn effects(output: &Output) -> [([&'static str; 2], Vec<Effect<'_>>); 4] {
    fn addressed<'a>(items: &'a [Value], content: &str, receiver: &str) -> Vec<Effect<'a>> {
        items
            .iter()
            .map(|it| Effect {
                field: None,
                value: &it[content],
                to: format!(" to {receiver} {}", it["to"]),
            })
            .collect()
    }
    let saved = output.disk.iter().map(|(field, value)| Effect {
        field: Some(field),
        value,
        to: String::new(),
    });
    let armed = output.arm.iter().map(|value| Effect { field: None, value, to: String::new() });
    [
        (["saved", "saves"], saved.collect()),
        (["sent", "sends"], addressed(&output.send, "message", "replica")),
        (["replied", "replies"], addressed(&output.reply, "reply", "client")),
        (["armed", "arms"], armed.collect()),
    ]
}

/// The items of `one` that remain after each item of `other` has cancelled an equal one.
fn without<'a, T: PartialEq>(one: &'a [T], other: &[T]) -> Vec<&'a T> {
    let mut rest = Vec::from_iter(one);
    for item in other {
        if let Some(at) = rest.iter().position(|it| *it == item) {
            rest.remove(at);
        }
    }
    rest
}

/// How `today` differs from `before`, as clauses. The second text has no values, so it is the same
/// for similar differences.
pub(super) fn difference(before: &Output, today: &Output) -> (String, String) {
    let (mut clauses, mut kinds) = (Vec::new(), String::new());
    for (([past, present], old), (_, new)) in effects(before).into_iter().zip(effects(today)) {
        let (gone, added) = (without(&old, &new), without(&new, &old));
        let [were, are] = [(&gone, &added), (&added, &gone)].map(|(own, others)| {
            Vec::from_iter(own.iter().map(|it| it.beside(others))).join(" and ")
        });
        clauses.push(match (&gone[..], &added[..]) {
            ([], []) => continue,
            ([], _) if old.is_empty() => format!("{past} nothing before; now {present} {are}"),
            ([], _) => format!("now also {present} {are}"),
            (_, []) => format!("no longer {present} {were}"),
            (_, _) => format!("{past} {were} before; now {present} {are}"),
        });
        let [gone, added] =
            [gone, added].map(|it| BTreeSet::from_iter(it.iter().map(|it| it.kind())));
        kinds += &format!("{present} {gone:?} {added:?}");
    }
    if before.unsynced != today.unsynced {
        let clause = if today.unsynced {
            "now leaves a write unsynced"
        } else {
            "no longer leaves a write unsynced"
        };
        clauses.push(clause.to_owned());
        kinds += clause;
    }
    (clauses.join("; "), kinds)
}

/// The input of the step with this index, after "on": `a stale RequestVote`.
pub(super) fn input(case: &Case, step: usize) -> String {
    let input = &case.steps[step].input;
    let name = Vec::from_iter(input.content().into_iter().flat_map(names)).join(" ");
    match input {
        Input::Start => "the first start".to_owned(),
        Input::Request { .. } => format!("a request {name}"),
        Input::Message { message, .. } => {
            let own = case.steps[..step]
                .iter()
                .rev()
                .find_map(|it| it.output.disk.get("epoch")?.as_u64());
            if epoch(message).zip(own).is_some_and(|(its, own)| its < own) {
                format!("a stale {name}")
            } else {
                format!("the message {name}")
            }
        }
        Input::Timeout { .. } => format!("the timer {name}"),
        Input::Sync => "a sync of its disk".to_owned(),
        Input::Crash => "a restart".to_owned(),
        Input::Restore { .. } => "a start from an older copy of its disk".to_owned(),
    }
}

fn epoch(message: &Value) -> Option<u64> {
    let content = variant(message)?.1?;
    content["epoch"].as_u64().or_else(|| epoch(content))
}

/// `json` as in a specification: `Vote(epoch: 2, granted: false)`. Fields that are the same in
/// `other` are left out.
pub(super) fn text(json: &Value, other: Option<&Value>) -> String {
    match (variant(json), json) {
        (Some((name, None)), _) => name.to_owned(),
        (Some((name, Some(content))), _) => {
            match text(content, other.and_then(|it| it.get(name))) {
                fields if content.is_object() && variant(content).is_none() => {
                    format!("{name}{fields}")
                }
                inner => format!("{name}({inner})"),
            }
        }
        (None, Value::Object(fields)) => {
            let of_other = |name: &String| other.and_then(|it| it.get(name));
            let differing = fields.iter().filter(|(name, value)| of_other(name) != Some(value));
            let mut listed = Vec::from_iter(
                differing.map(|(name, value)| format!("{name}: {}", text(value, of_other(name)))),
            );
            listed.extend((listed.len() < fields.len()).then(|| "…".to_owned()));
            format!("({})", listed.join(", "))
        }
        (None, Value::Array(items)) => {
            let each =
                items.iter().enumerate().map(|(at, it)| text(it, other.and_then(|it| it.get(at))));
            format!("[{}]", Vec::from_iter(each).join(", "))
        }
        (None, Value::Null) => "none".to_owned(),
        (None, Value::Bool(_) | Value::Number(_) | Value::String(_)) => json.to_string(),
    }
}

pub(super) fn shortened(text: String) -> String {
    text.char_indices()
        .nth(LONGEST)
        .map_or_else(|| text.clone(), |(end, _)| format!("{}…", &text[..end]))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn words(before: Value, today: Value) -> String {
        let [before, today] =
            [before, today].map(|it| serde_json::from_value(it).expect("it is an output"));
        difference(&before, &today).0
    }

    #[test]
    fn a_difference_names_only_what_has_changed() {
        let vote = |granted| json!([{ "to": 1, "message": { "Vote": { "epoch": 2, "granted": granted } } }]);
        assert_eq!(
            words(json!({}), json!({ "send": vote(false) })),
            "sent nothing before; now sends Vote(epoch: 2, granted: false) to replica 1"
        );
        assert_eq!(
            words(
                json!({ "send": vote(false), "arm": ["Suspect"] }),
                json!({ "send": vote(true), "arm": ["Suspect"] })
            ),
            "sent Vote(granted: false, …) to replica 1 before; now sends Vote(granted: true, …) to replica 1"
        );
        assert_eq!(
            words(
                json!({ "disk": { "epoch": 2, "vote": 1 } }),
                json!({ "disk": { "epoch": 2 }, "unsynced": true })
            ),
            "no longer saves vote = 1; now leaves a write unsynced"
        );
    }
}
