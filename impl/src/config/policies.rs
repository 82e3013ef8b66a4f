//! Converts the policies (design choices) in a cluster file into the settings of its protocol. A
//! policy that the file omits gets the protocol's default for deployment.
//!
//! A cluster file cannot switch off a safeguard, which is a safety mechanism that the model checker
//! can disable. A node always runs with all safeguards.

use holdfast_cluster_file::{ClusterFile, ConfigError, Policy, Source};
use holdfast_models::settings::{Deployed, Deployment, GivenUp};

use super::members::HostNames;
use super::{Chosen, Cluster, ProtocolSettings, file, with_protocol};
use crate::bounds::{LEAST_VALUE, MAX_KEY};

/// Parses a cluster file. Its protocol decides which policies there are.
pub(super) fn configuration(source: &Source<'_>, names: HostNames) -> Result<Cluster, ConfigError> {
    let protocol = source.protocol()?;
    let read = of(source, names, protocol.get_ref(), ProtocolSettings::SingleLeader)
        .or_else(|| of(source, names, protocol.get_ref(), ProtocolSettings::Leaderless))
        .or_else(|| of(source, names, protocol.get_ref(), ProtocolSettings::Convergent))
        .or_else(|| of(source, names, protocol.get_ref(), ProtocolSettings::Certification))
        .or_else(|| of(source, names, protocol.get_ref(), ProtocolSettings::HomeRegion))
        .or_else(|| of(source, names, protocol.get_ref(), ProtocolSettings::Locking));
    read.unwrap_or_else(|| {
        let (other, known) = (protocol.get_ref(), ProtocolSettings::NAMES.join(", "));
        let problem = format!("there is no protocol \"{other}\"; there are {known}");
        Err(source.wrong(protocol.span(), "protocol", problem))
    })
}

/// The configuration, if `protocol` is the name of `P`.
fn of<P: Deployed>(
    source: &Source<'_>,
    names: HostNames,
    protocol: &str,
    configured: fn(P) -> ProtocolSettings,
) -> Option<Result<Cluster, ConfigError>> {
    (protocol == P::PROTOCOL).then(|| {
        let file = ClusterFile::read(source)?;
        let deployment = Deployment::<P>::of();
        let known = Policy::all(deployment.settings());
        Cluster::of(source, names, &file, |_| {
            let read = |nodes, chosen: &[(&str, &str)]| deployment.read(nodes, chosen);
            let configured = file.configured(source, &known, read).map(configured)?;
            match too_long(&configured, file::limits(&file.limits, source)?.message) {
                Some(problem) => Err(file.wrong_policy(source, &known, "batch", problem)),
                None => Ok(configured),
            }
        })
    })
}

/// Returns an error text if a batch of updates could exceed `message` bytes, and so could never be
/// sent.
fn too_long(protocol: &ProtocolSettings, message: usize) -> Option<String> {
    // Anti-entropy has keys in its batches, not updates.
    let batch =
        protocol.batch().filter(|_| !matches!(protocol, ProtocolSettings::Leaderless(_)))?;
    // Some updates carry their causal context, which may double their length.
    let longest = usize::from(batch) * (MAX_KEY + 2 * LEAST_VALUE);
    (longest > message).then(|| {
        format!(
            "{batch} updates may take {longest} bytes, which is more than limits.message, {message}"
        )
    })
}

/// The table `[policies]` of a file that names every policy.
pub(super) fn written(protocol: &ProtocolSettings) -> String {
    let (own, log) =
        with_protocol!(protocol, policy => (lines(policy, false), lines(policy, true)));
    let log = if log.is_empty() { log } else { format!("\n[policies.log]\n{log}") };
    format!("[policies]\n{own}{log}")
}

/// One warning for each guarantee that the default policies provide and these policies give up, and
/// one if they are not a checked design.
pub(crate) fn warnings(protocol: &ProtocolSettings) -> Vec<String> {
    with_protocol!(protocol, policy => warnings_of(policy))
}

fn warnings_of<P: Deployed>(policy: &P) -> Vec<String> {
    let deployment = Deployment::<P>::of();
    let told = |GivenUp { property, setting, scenario, when, .. }| {
        let mut settings = deployment.settings().iter();
        let chosen = settings.find(|it| it.name == setting).map(|it| value(&it.text(policy)));
        let chosen = chosen.unwrap_or_default();
        let when = if when.is_empty() { String::new() } else { format!(" if {when}") };
        format!(
            "{setting} = {chosen} gives up the guarantee {property}{when}: `holdfast explain {scenario}` shows what can happen"
        )
    };
    let unchecked = deployment.unchecked(policy).map(|it| it.to_string());
    policy.gives_up().into_iter().map(told).chain(unchecked).collect()
}

/// The lines for the policies of the protocol itself, or for those of the log below it.
fn lines<P: Deployed>(policy: &P, is_of_log: bool) -> String {
    let deployment = Deployment::<P>::of();
    let said = deployment.settings().iter().filter(|it| it.is_of_part == is_of_log);
    said.filter_map(|it| Some(format!("{} = {}\n", it.name, value(&it.get(policy)?)))).collect()
}

/// The value of a policy in TOML: a number, a list of replicas, or a text.
fn value(text: &str) -> String {
    if text.parse::<u64>().is_ok() {
        text.to_owned()
    } else if text.split(',').all(|id| id.parse::<u8>().is_ok()) {
        format!("[{}]", text.replace(',', ", "))
    } else {
        format!("\"{text}\"")
    }
}
