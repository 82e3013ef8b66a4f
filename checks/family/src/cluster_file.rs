//! Converts the configuration in the nodes' cluster file into the model checker's settings for the
//! same protocol, so that a deployment can be model-checked.

use holdfast_cluster::interned;
use holdfast_cluster_file::{ClusterFile, ConfigError, Policy, Source};

use crate::family::{Protocols, Setting};

/// The settings that nodes run with the file `source`, scaled down for a model. Those of `instead`
/// that nodes accept replace the file's, so that defaults follow them. `None` if the file is about
/// another protocol.
pub(crate) fn settings<P: Protocols>(
    source: &Source<'_>,
    instead: &[(&str, &str)],
) -> Result<Option<Vec<Setting>>, ConfigError> {
    let protocol = source.protocol()?.into_inner();
    let Some(deployment) = P::deployment() else {
        let known = || P::table().map(|table| Policy::all(&table.settings)).unwrap_or_default();
        return (protocol == P::NAME).then(|| of_own(source, &known())).transpose();
    };
    if protocol != deployment.protocol {
        return Ok(None);
    }
    let file = ClusterFile::read(source)?;
    let model = file.configured(source, &Policy::all(deployment.settings()), |nodes, chosen| {
        let model = deployment.model(nodes, chosen)?;
        let is_known = |name| deployment.settings().iter().any(|setting| setting.name == name);
        let known = instead.iter().filter(|(name, _)| is_known(*name));
        let changed: Vec<_> = chosen.iter().chain(known).copied().collect();
        Ok(deployment.model(nodes, &changed).unwrap_or(model))
    })?;
    Ok(Some(model.settings()))
}

/// Reads the settings of a user's protocol, whose nodes have no defaults of their own.
fn of_own(source: &Source<'_>, known: &[Policy]) -> Result<Vec<Setting>, ConfigError> {
    let file = ClusterFile::read(source)?;
    file.configured(source, known, |nodes, chosen| {
        let nodes = nodes.to_string();
        let chosen = chosen.iter().copied().chain([("replicas", nodes.as_str())]);
        let setting =
            |(name, value): (&str, &str)| Setting { flag: interned(name), value: value.to_owned() };
        Ok(chosen.map(setting).collect())
    })
}
