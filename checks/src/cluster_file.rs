//! Converts between the nodes' cluster file and the model checker's settings for the same protocol,
//! so that a deployment can be model-checked, and a checked configuration deployed.

use std::path::Path;

use holdfast_cluster::interned;
use holdfast_cluster_file::{ClusterFile, ConfigError, Policy, Source};
use holdfast_contract::protocol::Protocol;

use crate::catalog::variant::Variant;
use crate::catalog::{AnyProtocol, Setting, differences};
use crate::error::Failure;

/// The settings that nodes run with the file `source`, scaled down for a model. Those of `instead`
/// that nodes accept replace the file's, so that defaults follow them. `None` if the file is about
/// another protocol.
///
/// # Errors
/// If nodes would reject the file's structure or policies.
pub fn settings(
    definition: &AnyProtocol,
    source: &Source<'_>,
    instead: &[(&str, &str)],
) -> Result<Option<Vec<Setting>>, ConfigError> {
    let protocol = source.protocol()?.into_inner();
    let Some(deployment) = &definition.deployment else {
        let known = || {
            definition
                .settings
                .as_ref()
                .map(|table| Policy::all(&table.settings))
                .unwrap_or_default()
        };
        return (protocol == definition.name).then(|| of_own(source, &known())).transpose();
    };
    if protocol != deployment.protocol {
        return Ok(None);
    }
    let file = ClusterFile::read(source)?;
    let model = file.configured(source, &Policy::all(&deployment.settings), |nodes, chosen| {
        let model = (deployment.model)(nodes, chosen)?;
        let is_known = |name| deployment.settings.iter().any(|setting| setting.name == name);
        let known = instead.iter().filter(|(name, _)| is_known(*name));
        let changed: Vec<_> = chosen.iter().chain(known).copied().collect();
        Ok((deployment.model)(nodes, &changed).unwrap_or(model))
    })?;
    Ok(Some(differences(definition.settings.as_ref(), &model)))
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

/// A cluster file that runs `variant` on one machine.
///
/// # Errors
/// If nodes refuse its settings.
pub(crate) fn of_variant(variant: &Variant<'_>) -> Result<String, Failure> {
    let text = text(variant);
    let read = settings(variant.protocol, &Source::new(Path::new("cluster.toml"), &text), &[]);
    read.map(|_| text.clone()).map_err(|error| Failure::Usage(error.problem))
}

/// A setting with the model's default is left to the
/// nodes' default, unless it is among the changed ones.
fn text(Variant { protocol: definition, changes, configuration, .. }: &Variant<'_>) -> String {
    let name = definition.deployment.as_ref().map_or(definition.name, |it| it.protocol);
    let (table, protocol) = (&definition.settings, configuration.protocol());
    let mut text = format!("name = \"example\"\nprotocol = \"{name}\"\nkey = \"cluster.key\"\n");
    let stated = [&configuration.settings()[..], changes].concat();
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
