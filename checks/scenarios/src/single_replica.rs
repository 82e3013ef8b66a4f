//! Presents the single-replica check, which tests one replica against simulated peers, as ordinary
//! scenarios, with names such as `single-leader:alone/votes-among-5`.

use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Alone, Cluster, Conditions, Narrate, Workload, interned};

use crate::generated::with_each_setting;
use crate::scenario::AnyScenario;

/// The title of the section that lists the single-replica scenarios.
pub const SECTION: &str = "Replicas alone";

/// The suffix of a protocol's name that selects its single-replica check. One scenario is named
/// `PROTOCOL:alone/NAME`.
pub const SINGLE_REPLICA: &str = ":alone";

/// A selection of a protocol's single-replica scenarios.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wanted<'a> {
    Exhaustive,
    Random,
    /// The one with this full name.
    Named(&'a str),
}

/// The `wanted` single-replica scenarios of a protocol.
pub(crate) fn scenarios(
    definition: &'static AnyDefinition,
    wanted: Wanted<'_>,
) -> Vec<AnyScenario> {
    let all = (definition.single_replica)(with_each_setting(definition, 3)).into_iter();
    let selected = all.filter_map(|case| {
        let name = format!("{}{SINGLE_REPLICA}/{}", definition.name, case.name);
        let is_wanted = match wanted {
            Wanted::Exhaustive => !case.is_random,
            Wanted::Random => case.is_random,
            Wanted::Named(only) => only == name,
        };
        is_wanted.then(|| scenario(definition, interned(&name), case))
    });
    selected.collect()
}

/// The scenario that claims that the properties of `case` hold. It omits those that its settings
/// and faults do not guarantee.
fn scenario(
    definition: &'static AnyDefinition,
    name: &'static str,
    case: Alone<Erased>,
) -> AnyScenario {
    let Alone { past, protocol, me, environment, mut properties, tier, .. } = case;
    let conditions = Conditions::of(environment, &[]);
    properties.retain(|property| {
        let guarantees = definition.guarantees.iter();
        let mut about =
            guarantees.filter(|it| it.properties.iter().any(|it| it.name == property.name));
        property.is_refinement()
            || about.clone().next().is_none()
            || about.any(|guarantee| (guarantee.is_made)(&protocol, &conditions))
    });
    let me = protocol.title(me).to_lowercase();
    let question = interned(&format!("Is {me} right, whatever its peers may say? {past}"));
    let cluster = Cluster::facing(protocol, Workload { environment, clients: &[] });
    let mut scenario = AnyScenario::new(definition, name, Cluster { properties, ..cluster });
    scenario.tier = tier;
    scenario.listed(SECTION, question)
}
