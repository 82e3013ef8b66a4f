//! Chooses the scenarios to explore first when a configuration switches off a safety mechanism (a
//! safeguard).
//!
//! A safeguard is a safety mechanism that the model can disable, and some handwritten scenarios
//! fail without it. These scenarios are tried first, with their own size limits for logs and
//! messages, because a safeguard often matters only when those limits are small.

use holdfast_cluster::Environment;

use super::ways::{violated, ways_of};
use crate::ask::Attempt;
use crate::catalog::{AnyProtocol, AnyScenario, Configuration, Setting};
use crate::error::Failure;

/// The settings for sizes and counts. A safeguard often matters only when they are small.
const SIZES: [&str; 4] = ["replicas", "batch", "compact-after", "compact-keeping"];

/// The scenarios without the same safeguards as `configuration`.
fn scenarios<'a>(
    protocol: &'a AnyProtocol,
    configuration: &Configuration,
) -> impl Iterator<Item = &'a AnyScenario> {
    let settings = configuration.settings().into_iter();
    let off: Vec<_> =
        settings.filter(|one| one.flag == "without").map(|setting| setting.value).collect();
    protocol.entries().filter(move |entry| !off.is_empty() && entry.without() == off)
}

/// The properties that the scenarios of the missing safeguards violate.
pub fn broken(protocol: &AnyProtocol, configuration: &Configuration) -> Vec<&'static str> {
    let scenarios = scenarios(protocol, configuration);
    scenarios.flat_map(|it| violated(it).map(|(at, _)| it.claims[at].0.name)).collect()
}

/// The properties that a scenario violates with the same safeguards, settings and faults as
/// `configuration`, each with that scenario. Only its sizes may differ.
pub(crate) fn violations(
    protocol: &AnyProtocol,
    configuration: &Configuration,
) -> Vec<(&'static str, &'static str)> {
    let chosen = configuration.settings();
    let is_alike = |entry: &&AnyScenario| {
        let sizes = sizes(entry, configuration);
        entry.settings().iter().all(|it| chosen.contains(it) || sizes.contains(it))
            && configuration.allows(entry.workload())
    };
    let alike = scenarios(protocol, configuration).filter(is_alike);
    alike.flat_map(|it| violated(it).map(|(at, _)| (it.claims[at].0.name, it.name))).collect()
}

/// The sizes in `entry` that `configuration` leaves open.
fn sizes(entry: &AnyScenario, configuration: &Configuration) -> Vec<Setting> {
    let chosen = configuration.settings();
    let usual = |flag| configuration.with_usual(flag).is_ok_and(|usual| usual == *configuration);
    let sizes = entry.settings().iter().filter(|setting| SIZES.contains(&setting.flag));
    sizes.filter(|setting| !chosen.contains(setting) && usual(setting.flag)).cloned().collect()
}

/// The sizes with which the scenario called `name` was explored, if they are those of a safeguard's
/// scenario.
pub fn sizes_in(protocol: &AnyProtocol, configuration: &Configuration, name: &str) -> Vec<Setting> {
    let mut entries = scenarios(protocol, configuration);
    let entry = entries.find(|entry| entry.name == name);
    entry.map_or_else(Vec::new, |entry| sizes(entry, configuration))
}

/// The scenarios in which the missing safeguards of `configuration` matter to `properties`.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn attempts(
    protocol: &AnyProtocol,
    configuration: &Configuration,
    properties: &[&'static str],
) -> Result<Vec<Attempt>, Failure> {
    let mut cases = Vec::new();
    for entry in scenarios(protocol, configuration) {
        let sizes = sizes(entry, configuration).into_iter();
        let mut like_it = configuration.clone();
        for Setting { flag, value } in sizes {
            // A size that does not fit the other settings is left out.
            like_it = like_it.with(flag, &value).unwrap_or(like_it);
        }
        let mut ways = ways_of(entry, properties);
        for way in &mut ways {
            // Some leaders lead again after a crash. Where they do not, another replica has to take
            // over.
            let environment = &mut way.workload.environment;
            if environment.faults.allows_crashes() && environment.faults.suspicions == 0 {
                environment.faults.suspicions = 1;
                environment.suspecting = Environment::CALM.suspecting;
            }
        }
        cases.extend(like_it.tried(&ways)?);
        if like_it != *configuration {
            cases.extend(configuration.tried(&ways)?);
        }
    }
    Ok(cases)
}
