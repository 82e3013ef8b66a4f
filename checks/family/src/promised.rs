//! Decides whether a property is guaranteed under the settings and faults of a scenario, for any
//! protocol.

use holdfast_cluster::calm::{FINAL_READS_ARE_ALLOWED, REPLICAS_RECOVER};
use holdfast_cluster::{Client, Conditions, Environment, Judge, Property};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::protocol::Effects;
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};

use crate::family::Protocols;
use crate::invariants::{
    Invariant, NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE,
};

/// Whether a configuration guarantees a property under the faults and requests of one scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Promised {
    /// The property is guaranteed, so a violation is a bug.
    Here,
    /// The property is guaranteed only under other settings or faults, which the text names.
    Elsewhere(&'static str),
    /// The settings are not a checked design, so nothing is guaranteed.
    Unchecked,
    /// No configuration of the protocol guarantees the property.
    Nowhere,
    /// The protocol does not declare its guarantees.
    Unknown,
}

/// Like [`promised`], for any settings.
pub(crate) fn promised_if_checked<P: Protocols>(
    protocol: &P,
    property: &str,
    environment: Environment,
    clients: &'static [Client],
) -> Promised {
    match promised(protocol, property, environment, clients) {
        Promised::Here if !is_checked(protocol, &Conditions::of(environment, clients)) => {
            Promised::Unchecked
        }
        other => other,
    }
}

/// Whether `protocol` is a checked design, or a preset with fixed members and intact disks.
#[must_use]
pub fn is_checked<P: Protocols>(protocol: &P, under: &Conditions) -> bool {
    let unchecked = P::deployment().and_then(|it| it.unchecked(protocol));
    unchecked
        .is_none_or(|it| it.preset.is_some() && under.disks_remember() && !under.changes_members())
}

/// Looks up whether `protocol`, which is a checked design or a preset, guarantees `property`. It
/// may do so through a stronger guarantee.
pub(crate) fn promised<P: Protocols>(
    protocol: &P,
    property: &str,
    environment: Environment,
    clients: &'static [Client],
) -> Promised {
    if P::promises().is_empty() {
        return Promised::Unknown;
    }
    let is_derived = !P::SHARED_INVARIANTS.is_empty() && !is_listed::<P>(property);
    if let Some(invariant) = Invariant::named(property).filter(|_| is_derived) {
        return of_invariant(protocol, invariant, environment, clients);
    }
    let weaker = Guarantee::called(property);
    let stands_for_it = |listed: &Property<P>| match (listed.judge, weaker) {
        (Judge::Guarantee(stronger), Some(weaker)) => stronger.implies(weaker),
        _ => listed.name == property,
    };
    let conditions = Conditions::of(environment, clients);
    let mut about =
        P::promises().iter().filter(|promise| promise.properties.iter().any(stands_for_it));
    if about.clone().any(|promise| promise.is_made(protocol, &conditions)) {
        return Promised::Here;
    }
    about.next().map_or(Promised::Nowhere, |promise| Promised::Elsewhere(promise.when))
}

/// The properties of the table's columns that need no written row.
pub(crate) fn of_columns<P: Protocols>() -> impl Iterator<Item = Property<P>> {
    let own = P::SHARED_INVARIANTS.iter().chain(P::DESIGNS.properties).copied();
    own.chain([Property::guarantee(Guarantee::Regular)])
}

/// Whether the protocol states where it guarantees `property`.
pub(crate) fn is_listed<P: Protocols>(property: &str) -> bool {
    P::promises().iter().flat_map(|it| it.properties).any(|it| it.name == property)
}

/// An invariant that is not listed is guaranteed where the properties are from which it follows.
fn of_invariant<P: Protocols>(
    protocol: &P,
    invariant: &Invariant,
    environment: Environment,
    clients: &'static [Client],
) -> Promised {
    let lemma = |of: &Invariant| of.lemmas(P::NAME).next().unwrap_or_default();
    let mut premises = if invariant.name == REPLICAS_CONVERGE.name {
        vec![REPLICAS_RECOVER]
    } else {
        vec![lemma(invariant), lemma(&NO_ACKNOWLEDGED_WRITE_IS_LOST), FINAL_READS_ARE_ALLOWED]
    };
    let mut environment = environment;
    if invariant.name == QUORUMS_INTERSECT.name {
        // Replicas that are cut off time out.
        environment.faults.suspicions = environment.faults.suspicions.max(1);
        // A snapshot, for example, may lag for as long as a replica is cut off.
        premises.push(Guarantee::Regular.name());
    }
    let mut each = premises.into_iter().map(|it| promised(protocol, it, environment, clients));
    // The premises say nothing about a cluster in which too few replicas are left to serve.
    let under = Conditions::of(environment, clients);
    let is_whole = under.disks_remember()
        && !(under.restarts() && always_recovers(protocol))
        && under.faults().permanent_crashes == 0
        && environment.down.is_empty();
    each.find(|it| *it != Promised::Here).unwrap_or(if is_whole {
        Promised::Here
    } else {
        Promised::Unknown
    })
}

/// Whether a replica recovers after every restart, as if it had lost its disk.
fn always_recovers<P: Protocols>(protocol: &P) -> bool {
    let mut effects = Effects::none();
    protocol.start(ReplicaId(0), None, Timestamp(0), &mut effects);
    effects.persist.is_some_and(|it| protocol.doubting(&it.durable, false, 1).is_some())
}
