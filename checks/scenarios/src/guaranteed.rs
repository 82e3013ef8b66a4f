//! Decides whether a property is guaranteed under the settings and faults of a scenario, for any
//! protocol.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::fault_free::{FINAL_READS_ARE_ALLOWED, REPLICAS_RECOVER};
use holdfast_cluster::{Conditions, Judge, Property, Workload};
use holdfast_contract::protocol::{Effects, Protocol};
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};

use crate::invariants::{
    Invariant, NO_ACKNOWLEDGED_WRITE_IS_LOST, QUORUMS_INTERSECT, REPLICAS_CONVERGE,
};

/// Whether a configuration guarantees a property under the faults and requests of one scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Guaranteed {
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

/// A protocol with one of its configurations.
pub type Configured<'a> = (&'a AnyDefinition, &'a Erased);

/// Like [`guaranteed`], for any settings.
pub(crate) fn guaranteed_if_checked(
    (definition, protocol): Configured<'_>,
    property: &str,
    workload: Workload,
) -> Guaranteed {
    match guaranteed((definition, protocol), property, workload) {
        Guaranteed::Here
            if !is_checked(
                (definition, protocol),
                &Conditions::of(workload.environment, workload.clients),
            ) =>
        {
            Guaranteed::Unchecked
        }
        other => other,
    }
}

/// Whether `protocol` is a checked design, or a preset with fixed members and intact disks.
#[must_use]
pub fn is_checked((definition, protocol): Configured<'_>, under: &Conditions) -> bool {
    let unchecked = definition.deployment.as_ref().and_then(|it| (it.unchecked)(protocol));
    unchecked
        .is_none_or(|it| it.preset.is_some() && under.disks_remember() && !under.changes_members())
}

/// Looks up whether `protocol`, which is a checked design or a preset, guarantees `property`. It
/// may do so through a stronger guarantee.
pub(crate) fn guaranteed(
    (definition, protocol): Configured<'_>,
    property: &str,
    workload: Workload,
) -> Guaranteed {
    if definition.guarantees.is_empty() {
        return Guaranteed::Unknown;
    }
    let is_derived = !definition.invariants.is_empty() && !is_listed(definition, property);
    if let Some(invariant) = Invariant::named(property).filter(|_| is_derived) {
        return of_invariant((definition, protocol), invariant, workload);
    }
    let weaker = Guarantee::called(property);
    let stands_for_it = |listed: &Property<Erased>| match (listed.judge, weaker) {
        (Judge::Guarantee(stronger), Some(weaker)) => stronger.implies(weaker),
        _ => listed.name == property,
    };
    let conditions = Conditions::of(workload.environment, workload.clients);
    let mut about = definition
        .guarantees
        .iter()
        .filter(|guarantee| guarantee.properties.iter().any(stands_for_it));
    if about.clone().any(|guarantee| (guarantee.is_made)(protocol, &conditions)) {
        return Guaranteed::Here;
    }
    about.next().map_or(Guaranteed::Nowhere, |guarantee| Guaranteed::Elsewhere(guarantee.when))
}

/// The properties of the table's columns that need no written row.
pub(crate) fn of_columns(definition: &AnyDefinition) -> impl Iterator<Item = Property<Erased>> {
    let own = definition.invariants.iter().chain(&definition.columns).copied();
    own.chain([Property::guarantee(Guarantee::Regular)])
}

/// Whether the protocol states where it guarantees `property`.
pub(crate) fn is_listed(definition: &AnyDefinition, property: &str) -> bool {
    definition.guarantees.iter().flat_map(|it| &it.properties).any(|it| it.name == property)
}

/// An invariant that is not listed is guaranteed where the properties are from which it follows.
fn of_invariant(
    (definition, protocol): Configured<'_>,
    invariant: &Invariant,
    workload: Workload,
) -> Guaranteed {
    let lemma = |of: &Invariant| of.lemmas(definition.name).next().unwrap_or_default();
    let mut premises = if invariant.name == REPLICAS_CONVERGE.name {
        vec![REPLICAS_RECOVER]
    } else {
        vec![lemma(invariant), lemma(&NO_ACKNOWLEDGED_WRITE_IS_LOST), FINAL_READS_ARE_ALLOWED]
    };
    let mut workload = workload;
    if invariant.name == QUORUMS_INTERSECT.name {
        // Replicas that are cut off time out.
        let suspicions = &mut workload.environment.faults.suspicions;
        *suspicions = 1.max(*suspicions);
        // A snapshot, for example, may lag for as long as a replica is cut off.
        premises.push(Guarantee::Regular.name());
    }
    let mut each = premises.into_iter().map(|it| guaranteed((definition, protocol), it, workload));
    // The premises say nothing about a cluster in which too few replicas are left to serve.
    let under = Conditions::of(workload.environment, workload.clients);
    let is_whole = under.disks_remember()
        && !(under.restarts() && always_recovers(protocol))
        && under.faults().permanent_crashes == 0
        && workload.environment.down.is_empty();
    each.find(|it| *it != Guaranteed::Here).unwrap_or(if is_whole {
        Guaranteed::Here
    } else {
        Guaranteed::Unknown
    })
}

/// Whether a replica recovers after every restart, as if it had lost its disk.
fn always_recovers(protocol: &Erased) -> bool {
    let mut effects = Effects::none();
    protocol.start(ReplicaId(0), None, Timestamp(0), &mut effects);
    effects.persist.is_some_and(|it| protocol.doubting(&it.durable, false, 1).is_some())
}
