//! Presents the single-replica check, which tests one replica against simulated peers, as ordinary
//! scenarios, with names such as `single-leader:alone/votes-among-5`.

use holdfast_cluster::{Alone, Conditions, Property, Scenario, Verdict, interned};

use crate::entry::Entry;
use crate::family::Protocols;

/// The title of the section that lists the single-replica scenarios.
pub const SECTION: &str = "Replicas alone";

/// The suffix of a family's name that selects its single-replica check. One scenario is named
/// `FAMILY:alone/NAME`.
pub const ALONE: &str = ":alone";

/// A selection of a family's single-replica scenarios.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Wanted<'a> {
    Exhaustive,
    Random,
    /// The one with this full name.
    Named(&'a str),
}

/// The catalogue entries of the `wanted` single-replica scenarios.
pub(crate) fn worlds<P: Protocols>(wanted: Wanted<'_>) -> Vec<Entry> {
    let table = P::table();
    let entry = |world: Alone<P>| {
        let name = format!("{}{ALONE}/{}", P::NAME, world.name);
        let is_wanted = match wanted {
            Wanted::Exhaustive => !world.is_random,
            Wanted::Random => world.is_random,
            Wanted::Named(only) => only == name,
        };
        is_wanted.then(|| {
            let scenario = scenario(interned(&name), &world);
            Entry::isolated(SECTION, &scenario, table.as_ref(), &|it| world.isolating(it))
        })
    };
    P::alone().into_iter().filter_map(entry).collect()
}

/// Converts `world` into a scenario that claims that its properties hold. Omits those that its
/// settings and faults do not guarantee.
fn scenario<P: Protocols>(name: &'static str, world: &Alone<P>) -> Scenario<P> {
    let conditions = Conditions::of(world.environment, &[]);
    let is_promised = |property: &&Property<P>| {
        let promises = P::promises().iter();
        let mut about =
            promises.filter(|it| it.properties.iter().any(|it| it.name == property.name));
        property.is_refinement()
            || about.clone().next().is_none()
            || about.any(|promise| promise.is_made(&world.protocol, &conditions))
    };
    let claim =
        |it: &Property<P>| (*it, if it.is_witness() { Verdict::Reached } else { Verdict::Holds });
    let verdicts: Vec<_> = world.properties.iter().filter(is_promised).map(claim).collect();
    let me = world.protocol.title(world.me).to_lowercase();
    Scenario {
        name,
        rows: &[],
        question: interned(&format!("Is {me} right, whatever its peers may say? {}", world.past)),
        tier: world.tier,
        protocol: world.protocol.clone(),
        environment: world.environment,
        clients: &[],
        verdicts: verdicts.leak(),
    }
}
