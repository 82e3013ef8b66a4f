//! Generates the tables of evidence for a protocol's guarantees and safety mechanisms (safeguards).
//! The evidence comes from the theorems, and from the verdicts that the scenarios expect. Every
//! `check` run verifies those verdicts.

use holdfast_cluster::{Environment, Tier, Verdict};
use holdfast_contract::settings::checked::{Checked, CheckedDesign, Knob};

use crate::catalog::{AnyProtocol, AnyScenario};
use crate::describe::faults;
use crate::report::{cell, markdown_table};
use crate::syntax::Syntax;
use holdfast_cluster::definition::WITHOUT;
use holdfast_cluster::erased::Erased;
use holdfast_contract::settings::GivenUp;
use holdfast_text::capitalised;

/// The kinds of faults that a theorem must cover to be cited for nodes. A theorem holds for any
/// number of each kind.
const FAULTS: Environment =
    Environment::CALM.with_suspicions(1).with_crashes(1).with_unclean_crashes(1);

/// A table for each guarantee, with the evidence for its properties. `nodes` is the default
/// configuration of nodes.
pub(super) fn guarantees(nodes: &Erased, protocol: &AnyProtocol) -> String {
    let (mut tables, single_replica) = (Vec::new(), protocol.single_replica_cases());
    for guarantee in &protocol.guarantees {
        let rows = guarantee.properties.iter().map(|property| {
            let name = property.name;
            let elsewhere = if guarantee.is_generated {
                "Checked by the generated scenarios."
            } else if single_replica.iter().any(|scenario| scenario.property(name).is_ok()) {
                "Explored by the [single-replica check](../internals/single-replica-check.md)."
            } else {
                "No quick scenario checks it."
            };
            let explored = explored(protocol, name).unwrap_or_else(|| elsewhere.to_owned());
            let evidence = proved(nodes, protocol, name).into_iter().chain([explored]);
            let evidence = evidence.collect::<Vec<_>>().join(" ");
            [format!("`{name}`"), cell(property.sentence), cell(&evidence)]
        });
        let table = markdown_table(&["property", "definition", "evidence"], 0..0, rows);
        tables.push(format!("Guaranteed {}:\n\n{table}", guarantee.when));
    }
    tables.join("\n")
}

/// A table of the checked designs, with a row for each knob.
pub(super) fn designs(checked: &Checked) -> String {
    let rows = |name: String, knobs: &[Knob]| {
        let each = knobs.iter().map(|(name, values)| {
            let values = Vec::from_iter(values.iter().map(|it| format!("`{it}`"))).join(", ");
            [format!("`{name}`"), if values.is_empty() { "any".to_owned() } else { values }]
        });
        let each = each.chain(knobs.is_empty().then(Default::default));
        let names = std::iter::once(name).chain(std::iter::repeat(String::new()));
        Vec::from_iter(names.zip(each).map(|(name, [setting, values])| [name, setting, values]))
    };
    let of_design = |design: &CheckedDesign| {
        let lines = design.settings.iter().map(|(name, value)| format!("`{name} = \"{value}\"`"));
        let lines = Vec::from_iter(lines).join(", ");
        let lines = if lines.is_empty() { "the defaults" } else { &lines };
        rows(format!("**{}**: {lines}", design.name), design.knobs)
    };
    let common =
        (!checked.knobs.is_empty()).then(|| rows("every design".to_owned(), checked.knobs));
    let all = checked.designs.iter().map(of_design).chain(common).flatten();
    markdown_table(&["checked design, and its policies", "may vary in", "values"], 0..0, all)
}

/// A table with a row for each condition under which guarantees are given up.
pub(super) fn limits(all: &[Vec<GivenUp>]) -> String {
    let rows = all.iter().map(|limit| {
        let shown = limit.chunk_by(|one, other| one.scenario == other.scenario).map(|same| {
            let names = Vec::from_iter(same.iter().map(|it| format!("`{}`", it.property)));
            format!("{} (`{}`)", names.join(", "), same[0].scenario)
        });
        let setting = Some(limit[0].setting).filter(|it| !it.is_empty());
        let setting = setting.map_or_else(String::new, |it| format!("`{it}`"));
        [setting, cell(limit[0].when), shown.collect::<Vec<_>>().join("; ")]
    });
    markdown_table(&["setting", "if", "given up (counterexample)"], 0..0, rows)
}

fn proved(nodes: &Erased, protocol: &AnyProtocol, property: &str) -> Option<String> {
    if let Some(theorem) = (protocol.proof)(nodes, property, &FAULTS, &[]) {
        return Some(format!("**Proved** for nodes by `{}`.", theorem.name));
    }
    protocol.entries().find_map(|entry| {
        let (_, theorem) = entry.proved().into_iter().find(|(name, _)| *name == property)?;
        Some(format!("Proved for the settings of `{}` by `{}`.", entry.name, theorem.name))
    })
}

/// A sentence that counts the quick scenarios in which `property` holds. It names the one with the
/// fewest changed settings, and among those the one with the most kinds of faults.
fn explored(protocol: &AnyProtocol, property: &str) -> Option<String> {
    let holds = |entry: &&AnyScenario| {
        let mut claims = entry.claims.iter();
        entry.tier == Tier::Quick
            && entry.without().is_empty()
            && claims.any(|(of, verdict)| of.name == property && *verdict == Verdict::Holds)
    };
    let holding: Vec<_> = protocol.entries().filter(holds).collect();
    let kinds = |entry: &AnyScenario| faults(&entry.environment).matches(", ").count();
    let entry = holding.iter().min_by_key(|of| (of.settings().len(), usize::MAX - kinds(of)))?;
    let others = match holding.len() - 1 {
        0 => String::new(),
        1 => " and in 1 more scenario".to_owned(),
        more => format!(" and in {more} more scenarios"),
    };
    Some(format!("Explored in `{}`{others}.", entry.name))
}

/// A table with the function that implements each safeguard, and a scenario that fails without the
/// safeguard.
pub(super) fn safeguards(protocol: &AnyProtocol, sources: &Syntax) -> String {
    let without = protocol.settings.iter().filter_map(|it| it.find(WITHOUT));
    let rows = without.flat_map(|it| it.names.iter().zip(&it.meanings)).map(|(name, about)| {
        let asked = format!("Safeguard::{})", String::from_iter(name.split('-').map(capitalised)));
        let place = sources.functions.iter().find(|function| function.body.contains(&asked));
        let place = place.map(|function| format!(" ({})", function.link())).unwrap_or_default();
        let mut without: Vec<_> =
            protocol.entries().filter(|of| of.without().contains(name)).collect();
        without.sort_by_key(|entry| entry.without().len());
        let counterexample = without.iter().find_map(|entry| {
            entry.claims.iter().rev().find_map(|(of, verdict)| {
                let Verdict::Violated { steps } = verdict else { return None };
                Some(format!("`{}` violates `{}` in {steps} steps.", entry.name, of.name))
            })
        });
        let counterexample =
            counterexample.unwrap_or_else(|| "No scenario shows a violation.".to_owned());
        [format!("`{name}`"), cell(about.trim()) + &place, counterexample]
    });
    markdown_table(&["safeguard", "what it does", "without it"], 0..0, rows)
}
