//! The lemmas of the three invariants, which [`holdfast_cluster::invariants`] defines.
//!
//! A *lemma* is a protocol's own property that looks inside the replicas. It is cheaper than the
//! invariant and fails earlier, but it can hold where the invariant does not. Lemmas tell `list`
//! and `ask` which scenarios concern an invariant. An invariant's name selects a lemma only in a
//! protocol without the shared predicates, such as one of your own.

use holdfast_cluster::invariants::{CONVERGENCE, DURABILITY, INTERSECTION};

use crate::error::Failure;
use holdfast_text::unknown;

/// An invariant, with its lemmas in each protocol.
#[derive(Debug)]
pub struct Invariant {
    /// Its name on command lines.
    pub name: &'static str,
    /// What it says.
    pub sentence: &'static str,
    lemmas: [(&'static str, &'static [&'static str]); 7],
}

/// Durability.
pub const NO_ACKNOWLEDGED_WRITE_IS_LOST: Invariant = Invariant {
    name: DURABILITY.0,
    sentence: DURABILITY.1,
    lemmas: [
        ("single-leader", &["no-acknowledged-update-is-lost"]),
        ("leaderless", &["no-acknowledged-update-is-lost", "no-update-is-lost-unseen"]),
        ("multi-leader", &["no-write-gives-way-unseen"]),
        ("multi-leader-home-region", &["homes-count-what-was-acknowledged"]),
        ("multi-leader-locking", &["everybody-has-what-was-acknowledged"]),
        ("multi-leader-certification", &["acknowledged-transactions-are-remembered"]),
        ("sharded", &["no-part-is-lost"]),
    ],
};

/// Quorum intersection.
pub const QUORUMS_INTERSECT: Invariant = Invariant {
    name: INTERSECTION.0,
    sentence: INTERSECTION.1,
    lemmas: [
        ("single-leader", &["elections-meet-write-quorums"]),
        ("leaderless", &["read-quorums-meet-write-quorums"]),
        ("multi-leader", &[]),
        ("multi-leader-home-region", &["homes-have-the-latest"]),
        ("multi-leader-locking", &["readers-have-what-was-acknowledged"]),
        ("multi-leader-certification", &["elections-meet-write-quorums"]),
        ("sharded", &[]),
    ],
};

/// Convergence.
pub const REPLICAS_CONVERGE: Invariant = Invariant {
    name: CONVERGENCE.0,
    sentence: CONVERGENCE.1,
    lemmas: [
        ("single-leader", &["converges", "quiet-means-converged", "replicas-recover"]),
        ("leaderless", &["homes-converge", "replicas-recover"]),
        ("multi-leader", ALL_REPLICAS_AGREE),
        ("multi-leader-home-region", ALL_REPLICAS_AGREE),
        ("multi-leader-locking", ALL_REPLICAS_AGREE),
        ("multi-leader-certification", ALL_REPLICAS_AGREE),
        ("sharded", &[]),
    ],
};

const ALL_REPLICAS_AGREE: &[&str] =
    &["replicas-agree-in-the-end", "quiet-means-agreed", "replicas-recover"];

/// All three.
pub const INVARIANTS: [&Invariant; 3] =
    [&NO_ACKNOWLEDGED_WRITE_IS_LOST, &QUORUMS_INTERSECT, &REPLICAS_CONVERGE];

impl Invariant {
    /// The invariant called `name`.
    #[must_use]
    pub fn named(name: &str) -> Option<&'static Self> {
        INVARIANTS.into_iter().find(|it| it.name == name)
    }

    /// Its lemmas in `protocol`. A protocol of your own may use those of any protocol.
    pub fn lemmas(&self, protocol: &str) -> impl Iterator<Item = &'static str> {
        let is_built_in = self.lemmas.iter().any(|(it, _)| *it == protocol);
        let own = self.lemmas.iter().filter(move |(it, _)| !is_built_in || *it == protocol);
        own.flat_map(|(_, names)| *names).copied()
    }
}

/// The sentence that names the invariant which `lemma` serves, if it is a lemma.
#[must_use]
pub fn served(lemma: &str) -> Option<String> {
    // These keep a write in every later leader's log, but cannot stand in for the invariant.
    const OF_THE_LOG: [&str; 3] = ["leaders-are-complete", "logs-match", "one-leader-per-epoch"];
    let own =
        INVARIANTS.into_iter().find(|it| it.lemmas.iter().any(|(_, all)| all.contains(&lemma)));
    let invariant =
        own.or(OF_THE_LOG.contains(&lemma).then_some(&NO_ACKNOWLEDGED_WRITE_IS_LOST))?;
    Some(format!("This lemma serves the invariant {}.", invariant.name))
}

/// Why the invariant `name` does not apply to `protocol`, if it does not.
#[must_use]
pub fn exemption(name: &str, protocol: &str) -> Option<String> {
    (protocol == "sharded" && Invariant::named(name)?.lemmas(protocol).next().is_none())
        .then(|| format!("{name} does not apply to {protocol}, because each shard has one copy"))
}

/// The property among the `known` ones of `protocol` that `name` selects: the property of that
/// name, or else a lemma of the invariant of that name.
pub fn selected(
    name: &str,
    protocol: &str,
    known: impl Iterator<Item = &'static str> + Clone,
) -> Option<&'static str> {
    let find = |name: &str| known.clone().find(|it| *it == name);
    find(name).or_else(|| Invariant::named(name)?.lemmas(protocol).find_map(find))
}

/// Like [`selected`], but says why `name` selects nothing.
///
/// # Errors
/// If there is no such property, or the invariant does not apply to `protocol`.
pub fn required(
    name: &str,
    protocol: &str,
    known: impl Iterator<Item = &'static str> + Clone,
) -> Result<&'static str, Failure> {
    selected(name, protocol, known.clone()).ok_or_else(|| {
        Failure::Usage(exemption(name, protocol).unwrap_or_else(|| match Invariant::named(name) {
            Some(_) => format!(
                "this command cannot check {name} here; `list {name}` shows the scenarios that do"
            ),
            None => unknown("property", name, known),
        }))
    })
}
