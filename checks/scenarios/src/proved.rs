//! Finds the theorems by which the properties of a scenario hold for any number of replicas.

use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Client, Cluster, Environment};
use holdfast_prove::theorem::Theorem;

use crate::guaranteed::Configured;
use crate::invariants::NO_ACKNOWLEDGED_WRITE_IS_LOST;

/// A property, and the theorem by which it holds.
pub type Proved = (&'static str, &'static Theorem);

/// The properties of a scenario that are proved. No theorem covers preparations or repeated
/// requests.
pub(crate) fn of_scenario(definition: &AnyDefinition, scenario: &Cluster<Erased>) -> Vec<Proved> {
    let mut steps = scenario.clients.iter().flat_map(|client| client.script);
    if steps.any(|step| step.directive().is_some()) {
        return Vec::new();
    }
    let names = scenario.properties.iter().map(|property| property.name);
    those((definition, &scenario.protocol), names, &[scenario.environment], scenario.clients)
}

/// Those of the `properties` that a theorem covers in all `environments`.
pub(crate) fn those(
    (definition, protocol): Configured<'_>,
    properties: impl Iterator<Item = &'static str>,
    environments: &[Environment],
    clients: &[Client],
) -> Vec<Proved> {
    let stated = |name| {
        let each = environments
            .iter()
            .map(|environment| (definition.proof)(protocol, name, environment, clients));
        each.collect::<Option<Vec<_>>>()?.first().copied()
    };
    let theorem = |name| {
        if name != NO_ACKNOWLEDGED_WRITE_IS_LOST.name || definition.invariants.is_empty() {
            return stated(name);
        }
        // A read that is answered shows the write if reads are regular. The lemma covers silence.
        let lemma = NO_ACKNOWLEDGED_WRITE_IS_LOST.lemmas(definition.name).next()?;
        stated(lemma).and(stated(Guarantee::Regular.name()))
    };
    properties.filter_map(|name| Some((name, theorem(name)?))).collect()
}
