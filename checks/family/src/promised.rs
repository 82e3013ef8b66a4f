//! Decides whether a property is guaranteed under the settings and faults of a scenario, for any protocol.

use holdfast_cluster::{Client, Conditions, Environment, Judge, Property};
use holdfast_contract::consistency::Guarantee;

use crate::family::Protocols;

/// What a configuration promises of one property, under the faults and requests of one world.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Promised {
    /// It has to hold: a violation is a defect.
    Here,
    /// It is promised with other settings or faults only, which the text names.
    Elsewhere(&'static str),
    /// No setting of the protocol promises it.
    Nowhere,
    /// The protocol does not say what it promises.
    Unknown,
}

/// A guarantee is promised wherever a stronger one is.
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
