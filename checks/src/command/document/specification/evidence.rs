//! What is known of a protocol's promises and safeguards: by theorems, and by the claims of the table, which `check`
//! compares with its searches.

use std::collections::BTreeMap;

use holdfast_cluster::{Environment, Tier, Verdict};
use holdfast_family::family::Protocols;

use super::sources::Sources;
use crate::catalog::{Entry, Family};
use crate::describe::{configuration, faults};
use crate::report::{cell, markdown_table};

/// The faults under which a theorem is cited for nodes. It holds for any number of each.
const FAULTS: Environment =
    Environment::CALM.with_suspicions(1).with_crashes(1).with_unclean_crashes(1);

/// A table for each promise: its properties with their evidence. `nodes` is what nodes run.
pub(super) fn promises<P: Protocols>(nodes: &P, family: &Family) -> String {
    let (mut tables, alone) = (Vec::new(), family.alone());
    for promise in P::promises() {
        let rows = promise.properties.iter().map(|property| {
            let name = property.name;
            let elsewhere = if promise.is_generated() {
                "Left to the generated worlds."
            } else if alone.iter().any(|world| world.property(name).is_ok()) {
                "Explored with [each replica alone](../alone.md)."
            } else {
                "In no quick scenario."
            };
            let explored = explored(family, name).unwrap_or_else(|| elsewhere.to_owned());
            let evidence = proved(nodes, family, name).into_iter().chain([explored]);
            let evidence = evidence.collect::<Vec<_>>().join(" ");
            [format!("`{name}`"), cell(property.sentence), cell(&evidence)]
        });
        let table = markdown_table(&["property", "definition", "evidence"], 0..0, rows);
        tables.push(format!("Promised {}:\n\n{table}", promise.when));
    }
    tables.join("\n")
}

fn proved<P: Protocols>(nodes: &P, family: &Family, property: &str) -> Option<String> {
    if let Some(theorem) = nodes.theorem(property, &FAULTS, &[]) {
        return Some(format!("**Proved** for the settings of nodes: `{}`.", theorem.name));
    }
    family.entries().find_map(|entry| {
        let (_, theorem) = entry.proved.iter().find(|(name, _)| *name == property)?;
        Some(format!("Proved for the settings and faults of `{}`: `{}`.", entry.name, theorem.name))
    })
}

/// The quick scenarios in which `property` holds, and the bounds of one: with few other settings, and many faults.
fn explored(family: &Family, property: &str) -> Option<String> {
    let holds = |entry: &&Entry| {
        let mut claims = entry.claims.iter();
        entry.tier == Tier::Quick
            && entry.without.is_empty()
            && claims.any(|(of, verdict)| of.name == property && *verdict == Verdict::Holds)
    };
    let holding: Vec<_> = family.entries().filter(holds).collect();
    let kinds = |entry: &Entry| faults(&entry.environment).matches(", ").count();
    let entry = holding.iter().min_by_key(|of| (of.settings.len(), usize::MAX - kinds(of)))?;
    let steps: usize = entry.clients.iter().map(|client| client.script.len()).sum();
    let others = match holding.len() - 1 {
        0 => String::new(),
        more => format!(", and {more} more"),
    };
    Some(format!(
        "Explored in `{}` ({}; faults: {}; steps of clients: {steps}){others}.",
        entry.name,
        configuration(&entry.settings),
        faults(&entry.environment),
    ))
}

/// A table of the safeguards: where each is, and a counterexample without it.
pub(super) fn safeguards<P: Protocols>(family: &Family, sources: &Sources) -> String {
    let rows = P::SAFEGUARDS.iter().zip(P::ABOUT_SAFEGUARDS).zip(&family.safeguards);
    let rows = rows.map(|((safeguard, about), name)| {
        let asked = format!("Safeguard::{safeguard:?})");
        let place = sources.functions.iter().find(|function| function.body.contains(&asked));
        let place = place.map(|function| format!(" ({})", function.link())).unwrap_or_default();
        let mut without: Vec<_> = family.entries().filter(|of| of.without.contains(name)).collect();
        without.sort_by_key(|entry| entry.without.len());
        let counterexample = without.iter().find_map(|entry| {
            entry.claims.iter().rev().find_map(|(of, verdict)| {
                let Verdict::Violated { steps } = verdict else { return None };
                Some(format!("`{}` violates `{}` in {steps} steps", entry.name, of.name))
            })
        });
        let counterexample = counterexample.unwrap_or_else(|| "no scenario".to_owned());
        [format!("`{name}`"), cell(about.trim()) + &place, counterexample]
    });
    markdown_table(&["safeguard", "what it does", "without it"], 0..0, rows)
}

/// The theorems in logical notation. What two of them share is printed once.
pub(super) fn theorems(family: &Family) -> String {
    let mut printed = BTreeMap::new();
    let theorems = family.theorems.iter().map(|theorem| {
        let (name, sentence, notation) = (theorem.name, theorem.sentence, theorem.notation());
        let left_out = match theorem.left_out() {
            [] => String::new(),
            some => format!(" It leaves out: {}.", some.join("; ")),
        };
        let parts = parts(&notation).into_iter().map(|part| {
            let first = *printed.entry(part.clone()).or_insert(name);
            let heading = part.lines().next().unwrap_or_default();
            let heading = heading.split("  --").next().unwrap_or_default();
            let is_named = part.starts_with("action ") || part.starts_with("statement ");
            if is_named && first != name { format!("{heading}  -- as in {first}\n") } else { part }
        });
        format!(
            "### `{name}`\n\n{sentence}{left_out}\n\n```text\n{}```\n",
            parts.collect::<String>()
        )
    });
    let text = theorems.collect::<Vec<_>>().join("\n");
    if text.is_empty() { "This protocol has no theorem of its own.\n".to_owned() } else { text }
}

/// The parts of a notation: each line that is not indented, with the indented and empty ones after it.
fn parts(notation: &str) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    for line in notation.split_inclusive('\n') {
        match parts.last_mut().filter(|_| line.starts_with(char::is_whitespace)) {
            Some(part) => part.push_str(line),
            None => parts.push(line.to_owned()),
        }
    }
    parts
}
