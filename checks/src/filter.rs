//! Selects scenarios by a filter, which is a name, a technical term such as "split brain", or a
//! database. `check list`, `check run` and the search box of the HTML report use it.

use std::collections::BTreeMap;

use holdfast_cluster::Verdict;
use holdfast_scenarios::invariants::{
    Invariant, NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE,
};
use holdfast_text::is_same;

use crate::catalog::{AnyProtocol, AnyScenario, entries, find_protocol, select};
use crate::error::Failure;
use crate::literature::sources;

/// Terms of the field, each with properties that show it when violated or reached, or else with
/// parts of names.
const MEANINGS: &[(&[&str], &[&str])] = &[
    (&["split brain", "dual primary", "two leaders"], &["two-replicas-lead-at-once"]),
    (
        &["lost write", "data loss", "lose data", "lost data", "durability"],
        &[NO_ACKNOWLEDGED_WRITE_IS_LOST.name, "no-update-is-lost-unseen"],
    ),
    (
        &["stale read", "old value", "staleness"],
        &["safe", "regular", "linearizable", "bounded-staleness"],
    ),
    (&["dirty read", "rollback"], &["no-read-is-undone"]),
    (&["dirty write", "partial failure"], &["partial-write"]),
    (&["insufficient quorum", "too few for a quorum"], &["with-two-down"]),
    (&["collaborative editing", "offline editing"], &["texts"]),
    (&["deadlock"], &["two-wait-for-each-other"]),
    (&["double vote", "term"], &["one-leader-per-epoch"]),
    (
        &["zombie", "resurrection", "deleted data"],
        &["no-resurrection", "tombstones-outlive-what-they-delete"],
    ),
    (&["duplicate", "idempotence", "retry"], &["exactly-once", "requests-are-appended-once"]),
    (&["oversell", "overdraft"], &["stock-is-never-overdrawn"]),
    (
        &["divergence", "inconsistent replicas"],
        &["quiet-means-agreed", "equal-updates-mean-equal-stores"],
    ),
    (&["long fork"], &["no-long-fork"]),
    (&["raft", "quorum election"], &["majority"]),
    (&["master-master", "multi-master"], &["multi-leader"]),
    (&["relaxed quorum"], &["sloppy", "hints-count", "stand-ins-count"]),
    (&["isr"], &["in-sync"]),
    (&["paxos"], &["ballots"]),
    (&["crdt"], &["counters", "sets", "texts"]),
    (&["2pc", "two-phase commit", "xa"], &["multi-leader-locking"]),
];

/// The field's terms for the three invariants. Each selects the scenarios that check its invariant,
/// whatever their verdicts are.
const TERMS: [(&[&str], &Invariant); 3] = [
    (&["no acknowledged write is lost"], &NO_ACKNOWLEDGED_WRITE_IS_LOST),
    (&["quorum intersection", "quorums intersect"], &QUORUMS_INTERSECT),
    (&["replicas converge", "replica convergence"], &REPLICAS_CONVERGE),
];

/// Selects scenarios by `filter`. It is tried, in this order, as part of a name, as a technical
/// term, as a protocol's alias, as words in a scenario's texts, and as the name of a published
/// source. The first interpretation with any match is used.
///
/// # Errors
/// If there are none.
pub(crate) fn search<'a>(
    protocols: &'a [AnyProtocol],
    filter: Option<&str>,
) -> Result<Vec<&'a AnyScenario>, Failure> {
    let named = select(protocols, filter);
    let (Err(_), Some(filter)) = (&named, filter) else { return named };
    let wanted = filter.trim().to_lowercase();
    let meant = meant(protocols);
    let means = |is_meant: &dyn Fn(&str) -> bool| -> Vec<_> {
        let is_meant = |entry: &&AnyScenario| {
            meant.get(entry.name).is_some_and(|terms| terms.iter().any(|term| is_meant(term)))
        };
        entries(protocols).filter(is_meant).collect()
    };
    let exactly = means(&|term| is_same(term, &wanted));
    let by_words = means(&|term| has_words(&wanted, term) || has_words(term, &wanted));
    let has_all = |entry: &&AnyScenario| wanted.split_whitespace().all(|word| has(entry, word));
    let by_text: Vec<_> = entries(protocols).filter(has_all).collect();
    let is_cited = |entry: &&AnyScenario| {
        sources(entry.rows).any(|source| source.to_lowercase().contains(&wanted))
    };
    let citing: Vec<_> = entries(protocols).filter(is_cited).collect();
    let of_protocol = find_protocol(protocols, &wanted.replace(' ', "-"))
        .into_iter()
        .flat_map(AnyProtocol::entries)
        .collect();
    [exactly, by_words, of_protocol, by_text, citing]
        .into_iter()
        .find(|found| !found.is_empty())
        .map_or(named, Ok)
}

/// A remark if `filter` is the whole name of one of the `selected` scenarios, and has selected
/// others too.
pub(crate) fn namesakes(filter: Option<&str>, selected: &[&AnyScenario]) -> Option<String> {
    let name = filter.filter(|name| selected.iter().any(|it| it.name == *name))?;
    let mut others = selected.iter().filter(|it| it.name != name);
    let first = others.next()?.name;
    let more = Some(others.count()).filter(|it| *it > 0).map(|it| format!(" and {it} more"));
    let more = more.unwrap_or_default();
    Some(format!("A filter also matches parts of names, so {name} selects {first}{more} too."))
}

/// For each scenario, by name, the terms and databases that select it.
pub(crate) fn meant(protocols: &[AnyProtocol]) -> BTreeMap<&'static str, Vec<&'static str>> {
    let mut meant: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (terms, properties) in MEANINGS {
        let shown = |entry: &&AnyScenario| properties.iter().any(|property| shows(entry, property));
        let named = |entry: &&AnyScenario| properties.iter().any(|part| entry.matches(part));
        let is_shown = entries(protocols).any(|entry| shown(&entry));
        for entry in
            entries(protocols).filter(|entry| if is_shown { shown(entry) } else { named(entry) })
        {
            meant.entry(entry.name).or_default().extend(*terms);
        }
    }
    for (terms, invariant) in TERMS {
        for entry in entries(protocols).filter(|it| it.selected(invariant.name).is_some()) {
            meant.entry(entry.name).or_default().extend(terms.iter());
        }
    }
    #[cfg(feature = "databases")]
    for product in holdfast_databases::products::PRODUCTS {
        for entry in holdfast_databases::scenarios_like(protocols, product) {
            let names = std::iter::once(product.name).chain(product.aliases.iter().copied());
            meant.entry(entry.name).or_default().extend(names);
        }
    }
    meant
}

/// Whether `text` has all words of `part` as whole words. For example, "raft" must not match
/// "overdraft".
fn has_words(text: &str, part: &str) -> bool {
    part.split_whitespace().all(|word| text.split_whitespace().any(|other| other == word))
}

/// Whether a scenario claims that `property` is violated or reached.
fn shows(entry: &AnyScenario, property: &str) -> bool {
    entry
        .selected(property)
        .is_some_and(|at| matches!(entry.claims[at].1, Verdict::Violated { .. } | Verdict::Reached))
}

fn has(entry: &AnyScenario, word: &str) -> bool {
    let sentences = entry.claims.iter().map(|(what, _)| what.sentence);
    entry.matches(word)
        || sentences.chain([entry.question]).any(|text| text.to_lowercase().contains(word))
}
