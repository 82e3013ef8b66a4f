//! Converts between the nodes' cluster file and the model checker's settings for the same protocol,
//! so that a deployment can be model-checked, and a checked configuration deployed.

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

/// A cluster file for `protocol` on one machine. A setting with the model's default is left to the
/// nodes' default, unless it is among the `chosen` ones.
pub(crate) fn text<P: Protocols>(protocol: &P, chosen: &[Setting]) -> String {
    let (name, table) = (P::deployment().map_or(P::NAME, |it| it.protocol), P::table());
    let mut text = format!("name = \"example\"\nprotocol = \"{name}\"\nkey = \"cluster.key\"\n");
    let stated = [&protocol.settings(), chosen].concat();
    let is_stated = |name| name != "replicas" && stated.iter().any(|it| it.flag == name);
    for (heading, is_of_log) in [("policies", false), ("policies.log", true)] {
        let all = table.iter().flat_map(|it| &it.settings);
        let lines = all.filter(|it| it.is_of_part == is_of_log && is_stated(it.name)).map(|it| {
            format!("{} = {:?}\n", it.name.trim_start_matches("own-"), it.text(protocol))
        });
        let lines = String::from_iter(lines);
        text.extend((!lines.is_empty()).then(|| format!("\n[{heading}]\n{lines}")));
    }
    for id in 0..u16::from(protocol.replicas()) {
        text += &format!("\n[[replicas]]\nid = {id}\n");
        for (name, first) in [("peers", 7000), ("client", 7100), ("resp", 6380)] {
            text += &format!("{name} = \"127.0.0.1:{}\"\n", first + id);
        }
    }
    text
}
