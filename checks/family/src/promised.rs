//! Decides whether a property is guaranteed under the settings and faults of a scenario, for any
//! protocol.

use holdfast_cluster::{Client, Conditions, Environment, Judge, Property};
use holdfast_contract::consistency::Guarantee;

use crate::family::Protocols;

/// Whether a configuration guarantees a property under the faults and requests of one scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Promised {
    /// The property is guaranteed, so a violation is a bug.
    Here,
    /// The property is guaranteed only under other settings or faults, which the text names.
    Elsewhere(&'static str),
    /// No configuration of the protocol guarantees the property.
    Nowhere,
    /// The protocol does not declare its guarantees.
    Unknown,
}

/// Looks up whether `protocol` guarantees `property`, either directly or through a stronger
/// guarantee.
pub(crate) fn promised<P: Protocols>(
    protocol: &P,
    property: &str,
    environment: Environment,
    clients: &'static [Client],
) -> Promised {
    if P::promises().is_empty() {
        return Promised::Unknown;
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
