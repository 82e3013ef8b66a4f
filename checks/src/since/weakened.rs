//! For `--since`, finds the checks that demand less than they did at an earlier commit. A weaker
//! check passes more easily, so a reviewer has to see such a check before reading any verdict. Both
//! commits are described by the JSON output of `check run`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;

use super::{named, scenarios};
use crate::change::{Changed, Sources};
use crate::report::{width, wrap_whole};

/// The number of scenarios or files that one item names.
const MOST_NAMED: usize = 3;

/// The folders and files whose code decides what is demanded, with what they hold.
const CHECKS: [(&str, &str); 10] = [
    ("check", "properties"),
    ("consistency", "guarantees"),
    ("guarantees", "the conditions under which guarantees are claimed"),
    ("cluster", "the model of the cluster"),
    ("refinement", "the refinement mapping"),
    ("postconditions", "postconditions"),
    ("single_replica", "simulated peers"),
    ("theorems", "theorems"),
    ("proof", "theorems, and the settings that they cover"),
    ("scenarios", "scenarios"),
];

/// The report of what was removed or weakened between the results `before` and `now`. `None` if
/// nothing was. Unless today's run `is_whole`, a scenario that is missing from it has not been
/// removed.
pub(crate) fn weakened(
    sources: &Sources,
    commit: &str,
    ([before, now], is_whole): ([&Value; 2], bool),
    is_markdown: bool,
) -> Option<String> {
    let changed = Changed::since(commit, &sources.root).unwrap_or_default();
    let mut items = of_theorems(before, now);
    if is_whole {
        items.extend([of_scenarios(before, now), of_stages(before, now)].concat());
    } else {
        items.push("This run was stopped early, so its scenarios were not compared.".to_owned());
    }
    let read = |file: &Path| fs::read_to_string(sources.root.join(file)).unwrap_or_default();
    items.extend(of_sources(changed.files(), read));
    if items.is_empty() {
        return None;
    }
    let heading = format!("Checks that were removed, weakened or edited since {commit}");
    let item = |text: &String| match is_markdown {
        true => format!("- {text}\n"),
        false => format!("  - {}\n", wrap_whole(text, width().saturating_sub(4)).join("\n    ")),
    };
    let list: String = items.iter().map(item).collect();
    Some(if is_markdown {
        format!("### {heading}\n\n{list}")
    } else {
        format!("{heading}:\n{list}")
    })
}

fn of_theorems(before: &Value, now: &Value) -> Vec<String> {
    let [was, is] = [before, now].map(|it| named(&it["theorems"], "theorem"));
    if before.get("theorems").is_none() {
        return vec!["That commit does not report its theorems and fault budgets, so they were not compared.".to_owned()];
    }
    let mut items = Vec::new();
    for (name, was) in was {
        let Some(is) = is.get(name) else {
            items.push(format!("The theorem {name} was removed."));
            continue;
        };
        for (statement, formula) in was["statements"].as_object().into_iter().flatten() {
            match is["statements"].get(statement) {
                None => items.push(format!("The theorem {name} no longer states \"{statement}\".")),
                Some(new) if new != formula => items.push(format!(
                    "In the theorem {name}, \"{statement}\" was `{}` and is now `{}`.",
                    text(formula),
                    text(new)
                )),
                Some(_) => {}
            }
        }
        let new = list(&is["assumes"]).iter().filter(|it| !list(&was["assumes"]).contains(it));
        items.extend(new.map(|it| format!("The theorem {name} now assumes `{}`.", text(it))));
    }
    items
}

/// One item for each kind of weakening, with the scenarios that have it.
fn of_scenarios(before: &Value, now: &Value) -> Vec<String> {
    let (mut alike, now) = (BTreeMap::<String, Vec<&str>>::new(), scenarios(now));
    for (name, was) in scenarios(before) {
        let changes = match now.get(name) {
            Some(is) => [of_claims(was, is), of_bounds(was, is)].concat(),
            None => vec!["A scenario was removed from this tier".to_owned()],
        };
        changes.into_iter().for_each(|change| alike.entry(change).or_default().push(name));
    }
    alike.into_iter().map(|(change, names)| format!("{change}: {}.", some_of(&names))).collect()
}

fn of_claims(was: &Value, is: &Value) -> Vec<String> {
    let [before, now] = [was, is].map(|it| named(&it["properties"], "property"));
    let weakened = |(name, was): (&str, &Value)| {
        let claim = text(&was["expected"]["verdict"]);
        let is = now.get(name);
        match is.map(|it| text(&it["expected"]["verdict"])) {
            // The results list this property only where it failed.
            None if name == "obsolete-messages-are-ignored" => None,
            None => Some(format!("{name} is no longer checked (the claim was: {claim})")),
            Some(new) if new != claim && claim != "violated" => {
                Some(format!("The claim about {name} went from {claim} to {new}"))
            }
            Some(_) => (was["concern"] == "guarantee" && is?["concern"] != "guarantee")
                .then(|| format!("{name} no longer counts as a guarantee")),
        }
    };
    before.into_iter().filter_map(weakened).collect()
}

fn of_bounds(was: &Value, is: &Value) -> Vec<String> {
    let mut changes = Vec::new();
    let mut lowered = |what: &str, was: &Value, is: &Value| {
        if was.as_u64() > is.as_u64() {
            changes.push(format!("{what} fell from {was} to {is}"));
        }
    };
    let [before, now] = [was, is].map(|it| &it["environment"]);
    for (fault, budget) in before["faults"].as_object().into_iter().flatten() {
        lowered(&format!("The fault budget `{fault}`"), budget, &now["faults"][fault]);
    }
    lowered("The number of steps in clients' scripts", &was["requests"], &is["requests"]);
    // Dropping obsolete messages hides nothing, and the other parts have no order.
    let others = before.as_object().into_iter().flatten();
    for (part, old) in others
        .filter(|(part, old)| !["faults", "forgets"].contains(&&***part) && now[part] != **old)
    {
        changes.push(format!("The environment's `{part}` went from {old} to {}", now[part]));
    }
    if was.get("settings").is_some_and(|it| *it != is["settings"]) {
        let [old, new] = [was, is].map(|it| text(&it["settings"]));
        changes.push(format!("The configuration went from \"{old}\" to \"{new}\""));
    }
    changes
}

/// What the single-replica check and the generated scenarios no longer demand.
fn of_stages(before: &Value, now: &Value) -> Vec<String> {
    let number = |it: &Value| it.as_u64().unwrap_or_default();
    let counterpart = |stage: &str, was: &Value| {
        let is_it = |it: &&Value| ["family", "combinations"].iter().all(|key| it[key] == was[key]);
        list(&now[stage]).iter().find(is_it).cloned()
    };
    let mut items = Vec::new();
    for (was, is) in
        list(&before["alone"]).iter().filter_map(|it| Some((it, counterpart("alone", it)?)))
    {
        let (protocol, old, new) =
            (text(&was["family"]), number(&was["worlds"]), number(&is["worlds"]));
        items.extend((new < old).then(|| {
            format!("The single-replica check of {protocol} has {new} cases instead of {old}.")
        }));
    }
    for (was, is) in
        list(&before["generated"]).iter().filter_map(|it| Some((it, counterpart("generated", it)?)))
    {
        let (protocol, what) = (text(&was["family"]), text(&was["combinations"]));
        let (old, new) = (number(&was["covered"]), number(&is["covered"]));
        items.extend((new < old).then(|| {
            format!("The generated scenarios of {protocol} cover {new} {what} instead of {old}.")
        }));
        for (property, old) in was["claims"].as_object().into_iter().flatten() {
            // Any change to the handlers moves these numbers a little, since planning runs the
            // handlers.
            let (old, new) = (number(old), number(&is["claims"][property]));
            if new * 20 < old * 19 {
                items.push(format!("{property} is claimed in {new} generated scenarios of {protocol} instead of {old}."));
            }
        }
    }
    let excused = list(&now["excused"]).iter().filter(|it| !list(&before["excused"]).contains(it));
    let excused = excused.filter(|_| before.get("excused").is_some());
    items.extend(excused.map(|it| format!("`NEVER_DELIVERED` now lists \"{}\".", text(it))));
    items
}

/// The results cannot show whether an edit to the code of a check has weakened it, so every such
/// edit is listed.
fn of_sources<'a>(
    changed: impl Iterator<Item = &'a Path>,
    read: impl Fn(&Path) -> String,
) -> Vec<String> {
    let mut edited = BTreeMap::<_, Vec<_>>::new();
    let is_code = |file: &&Path| {
        file.extension().is_some_and(|it| it == "rs")
            && !file.iter().any(|it| it == "tests" || it == "narrate.rs")
    };
    for file in changed.filter(is_code) {
        let by_path = CHECKS.iter().find(|(name, _)| {
            file.iter().any(|it| Path::new(it).file_stem() == Some(name.as_ref()))
        });
        // A small package may keep its properties beside its handlers.
        let has_properties =
            || ["Property", "properties!"].iter().any(|it| read(file).contains(it));
        let holds = by_path
            .map(|(_, holds)| *holds)
            .or_else(|| has_properties().then_some("files with properties"));
        if let Some((holds, name)) = holds.zip(file.to_str()) {
            edited.entry(holds).or_default().push(name);
        }
    }
    edited
        .into_iter()
        .map(|(holds, files)| format!("Review the edits to {holds}: {}.", some_of(&files)))
        .collect()
}

fn some_of(names: &[&str]) -> String {
    let (first, others) = names.split_at(names.len().min(MOST_NAMED));
    let others =
        if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
    format!("{}{others}", first.join(", "))
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn results(claim: &str, crashes: u8, formula: &str, assumes: &[&str]) -> Value {
        json!({
            "scenarios": [{
                "scenario": "s", "requests": 2, "settings": "defaults",
                "environment": { "network": "Datagram", "faults": { "crashes": crashes } },
                "properties": [{ "property": "safe", "concern": "guarantee", "expected": { "verdict": claim } }],
            }],
            "theorems": [{ "theorem": "raft", "statements": { "one leader": formula }, "assumes": assumes }],
        })
    }

    fn items(before: &Value, now: &Value) -> Vec<String> {
        [of_theorems(before, now), of_scenarios(before, now), of_stages(before, now)].concat()
    }

    #[test]
    fn weaker_claims_budgets_and_theorems_are_listed() {
        let (strong, weak) =
            (results("holds", 2, "a", &[]), results("violated", 1, "a ∨ b", &["c"]));
        let expected = [
            "In the theorem raft, \"one leader\" was `a` and is now `a ∨ b`.",
            "The theorem raft now assumes `c`.",
            "The claim about safe went from holds to violated: s.",
            "The fault budget `crashes` fell from 2 to 1: s.",
        ];
        assert_eq!(items(&strong, &weak), expected);
        let removed =
            ["The theorem raft was removed.", "A scenario was removed from this tier: s."];
        assert_eq!(items(&strong, &json!({})), removed);
    }

    #[test]
    fn stronger_claims_and_budgets_are_not_listed() {
        let (weak, strong) = (results("violated", 1, "a", &["c"]), results("holds", 2, "a", &[]));
        assert_eq!(items(&weak, &strong), [""; 0]);
    }

    #[test]
    fn edits_to_checks_are_listed_and_edits_to_handlers_are_not() {
        let files = [
            "p/src/machine/vote.rs",
            "p/src/single_replica/postconditions/mod.rs",
            "p/src/check/narrate.rs",
        ];
        let listed = of_sources(files.into_iter().map(Path::new), |_| String::new());
        assert_eq!(
            listed,
            ["Review the edits to postconditions: p/src/single_replica/postconditions/mod.rs."]
        );
        let listed = of_sources([Path::new("src/protocol.rs")].into_iter(), |_| {
            "Property::invariant".to_owned()
        });
        assert_eq!(listed, ["Review the edits to files with properties: src/protocol.rs."]);
    }
}
