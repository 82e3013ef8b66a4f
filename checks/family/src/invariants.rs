//! The three invariants of replication, and the properties by which each protocol checks them.
//!
//! Each invariant has one name, which is accepted wherever a command takes a property. What a
//! replica *holds* differs between protocols, so the properties themselves are defined in each
//! protocol's folder `check`: Raft's in `properties.rs` and `intersection.rs`.

use crate::error::Failure;
use crate::suggest::unknown;
use Contribution::{DoesNotApply, Properties};

/// An invariant, with what each family of protocols contributes.
#[derive(Debug)]
pub struct Invariant {
    /// Its name on command lines.
    pub name: &'static str,
    /// What it says.
    pub sentence: &'static str,
    protocols: [(&'static str, Contribution); 7],
}

#[derive(Debug)]
enum Contribution {
    /// A scenario checks the invariant by the first of these properties that it has.
    Properties(&'static [&'static str]),
    /// The protocol has nothing that the invariant is about, for this reason.
    DoesNotApply(&'static str),
}

/// Durability.
pub const NO_ACKNOWLEDGED_WRITE_IS_LOST: Invariant = Invariant {
    name: "no-acknowledged-write-is-lost",
    sentence: "Once a client has been told that its write succeeded, the cluster keeps that write until a later write replaces it.",
    protocols: [
        // The current leader's log has the write.
        ("single-leader", Properties(&["no-acknowledged-update-is-lost"])),
        // Some replica has the write or a later one.
        ("leaderless", Properties(&["no-acknowledged-update-is-lost", "no-update-is-lost-unseen"])),
        // Only a write that has seen it replaces it.
        ("multi-leader", Properties(&["no-write-gives-way-unseen"])),
        // The key's home region has applied it.
        ("multi-leader-home-region", Properties(&["homes-count-what-was-acknowledged"])),
        // Every replica has applied it, or is prepared to.
        ("multi-leader-locking", Properties(&["everybody-has-what-was-acknowledged"])),
        // Some log leads to the acknowledged result.
        ("multi-leader-certification", Properties(&["acknowledged-transactions-are-remembered"])),
        // Every shard has its part of the transaction.
        ("sharded", Properties(&["no-part-is-lost"])),
    ],
};

/// Quorum intersection.
pub const QUORUMS_INTERSECT: Invariant = Invariant {
    name: "quorums-intersect",
    sentence: "Every set of replicas that can now elect a leader or form a read quorum includes one that holds each acknowledged write.",
    protocols: [
        // The quorums are those of elections.
        ("single-leader", Properties(&["quorums-intersect"])),
        ("multi-leader-certification", Properties(&["quorums-intersect"])),
        // Any r replicas of a key are a read quorum.
        ("leaderless", Properties(&["read-quorums-meet-write-quorums"])),
        // Any replica that answers a read is a read quorum.
        ("multi-leader-locking", Properties(&["quorums-intersect"])),
        ("multi-leader", DoesNotApply("each replica reads and writes without asking the others")),
        (
            "multi-leader-home-region",
            DoesNotApply("a key's home region decides without asking the others"),
        ),
        ("sharded", DoesNotApply("each shard has one copy")),
    ],
};

/// Convergence. The first property of each protocol lets messages be repeated until they arrive.
/// `replicas-recover` follows a few fault-free schedules instead, as generated scenarios and random
/// runs do.
pub const REPLICAS_CONVERGE: Invariant = Invariant {
    name: "replicas-converge",
    sentence: "Once faults and requests end, all replicas of a key come to hold the same data.",
    protocols: [
        ("single-leader", Properties(&["converges", "quiet-means-converged", "replicas-recover"])),
        ("leaderless", Properties(&["homes-converge", "replicas-recover"])),
        ("multi-leader", ALL_REPLICAS_AGREE),
        ("multi-leader-home-region", ALL_REPLICAS_AGREE),
        ("multi-leader-locking", ALL_REPLICAS_AGREE),
        ("multi-leader-certification", ALL_REPLICAS_AGREE),
        ("sharded", DoesNotApply("each shard has one copy")),
    ],
};

const ALL_REPLICAS_AGREE: Contribution =
    Properties(&["replicas-agree-in-the-end", "quiet-means-agreed", "replicas-recover"]);

/// All three.
pub const INVARIANTS: [&Invariant; 3] =
    [&NO_ACKNOWLEDGED_WRITE_IS_LOST, &QUORUMS_INTERSECT, &REPLICAS_CONVERGE];

impl Invariant {
    /// The invariant called `name`.
    #[must_use]
    pub fn named(name: &str) -> Option<&'static Self> {
        INVARIANTS.into_iter().find(|it| it.name == name)
    }

    /// The properties by which `family` checks it. A protocol of your own may use those of any
    /// family.
    pub fn properties(&self, family: &str) -> impl Iterator<Item = &'static str> {
        let is_built_in = self.protocols.iter().any(|(it, _)| *it == family);
        let own = self.protocols.iter().filter(move |(it, _)| !is_built_in || *it == family);
        own.flat_map(|(_, it)| if let Properties(names) = it { *names } else { &[] }).copied()
    }

    /// Why it does not apply to `family`, if it does not.
    #[must_use]
    pub fn exemption(&self, family: &str) -> Option<&'static str> {
        let (_, DoesNotApply(why)) = self.protocols.iter().find(|(it, _)| *it == family)? else {
            return None;
        };
        Some(why)
    }
}

/// The property among the `known` ones of `family` that `name` selects: the property of that name,
/// or else the one that checks the invariant of that name.
pub fn selected(
    name: &str,
    family: &str,
    known: impl Iterator<Item = &'static str> + Clone,
) -> Option<&'static str> {
    let find = |name: &str| known.clone().find(|it| *it == name);
    find(name).or_else(|| Invariant::named(name)?.properties(family).find_map(find))
}

/// Like [`selected`], but says why `name` selects nothing.
///
/// # Errors
/// If there is no such property, or the invariant does not apply to `family`.
pub fn required(
    name: &str,
    family: &str,
    known: impl Iterator<Item = &'static str> + Clone,
) -> Result<&'static str, Failure> {
    selected(name, family, known.clone()).ok_or_else(|| {
        Failure::Usage(match Invariant::named(name).map(|it| it.exemption(family)) {
            Some(Some(why)) => format!("{name} does not apply to {family}, because {why}"),
            Some(None) => format!(
                "this command cannot check {name} here; `list {name}` shows the scenarios that do"
            ),
            None => unknown("property", name, known),
        })
    })
}
