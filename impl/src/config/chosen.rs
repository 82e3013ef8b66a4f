//! Defines the interface to the protocol that a cluster file selects. This module also loads
//! cluster files for a protocol that a user has written.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_cluster_file::{ClusterFile, ConfigError, Source};
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{ReplicaId, ReplicaSet};
use toml::{Spanned, Value};

use super::members::HostNames;
use super::{Cluster, ProtocolSettings, canonical};

/// A protocol with its policies, as a cluster file names them.
pub trait Chosen {
    /// The protocol's name in cluster files.
    fn name(&self) -> &'static str;

    /// The policies as canonical text. Two replicas exchange messages only if their texts are
    /// equal.
    fn canonical(&self) -> String;

    /// The maximum number of updates in a message, if that limits their length.
    fn batch(&self) -> Option<u16> {
        None
    }

    /// The initial voting members of a new cluster with `replicas` replicas.
    fn first_members(&self, replicas: u8) -> ReplicaSet {
        ReplicaSet::first(replicas)
    }

    /// Whether a replica acknowledges updates without their data.
    fn is_witness(&self, _replica: ReplicaId) -> bool {
        false
    }

    /// This configuration with other initial members, or `None` if the protocol does not allow
    /// replicas to be added to the file later.
    #[must_use]
    fn begun_with(&self, _members: ReplicaSet) -> Option<Self>
    where
        Self: Sized,
    {
        None
    }
}

impl Chosen for ProtocolSettings {
    fn name(&self) -> &'static str {
        self.name()
    }

    fn canonical(&self) -> String {
        canonical::canonical(self)
    }

    fn batch(&self) -> Option<u16> {
        match self {
            Self::SingleLeader(_) | Self::Certification(_) | Self::Locking(_) => None,
            Self::Leaderless(policy) => Some(policy.batch),
            Self::Convergent(policy) => Some(policy.batch),
            Self::HomeRegion(policy) => Some(policy.batch),
        }
    }

    fn first_members(&self, replicas: u8) -> ReplicaSet {
        match self {
            Self::SingleLeader(policy) | Self::Certification(Certification { log: policy, .. }) => {
                policy.controller().map_or(policy.members, |id| policy.members.with(id))
            }
            Self::Leaderless(_) | Self::Convergent(_) | Self::HomeRegion(_) | Self::Locking(_) => {
                ReplicaSet::first(replicas)
            }
        }
    }

    fn is_witness(&self, replica: ReplicaId) -> bool {
        matches!(self, Self::SingleLeader(policy) if policy.witnesses.contains(replica))
    }

    /// Only single-leader replication allows this, because its log records later changes of the
    /// members. A cluster with a controller is excluded, because the controller's id depends on the
    /// number of replicas.
    fn begun_with(&self, members: ReplicaSet) -> Option<Self> {
        let Self::SingleLeader(policy) = self else { return None };
        let begun = SingleLeader { members, ..*policy };
        let is_possible = members.is_subset(ReplicaSet::first(policy.replicas))
            && policy.controller().is_none()
            && begun.validate().is_ok();
        is_possible.then_some(Self::SingleLeader(begun))
    }
}

/// The policies of a user-defined protocol, by name.
pub type Policies = BTreeMap<String, String>;

/// An invalid policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrongPolicy {
    /// The policy's name. Empty if several policies contradict each other.
    pub name: String,
    /// A description of the error, for the operator.
    pub problem: String,
}

impl<F> Cluster<F> {
    /// Reads the cluster file of a user-defined protocol. `choose` makes the configuration from the
    /// policies and the number of replicas.
    ///
    /// # Errors
    /// If the file cannot be read, or is invalid.
    pub(crate) fn load_own(
        path: &Path,
        name: &str,
        choose: impl FnOnce(&Policies, u8) -> Result<F, WrongPolicy>,
    ) -> Result<Self, ConfigError> {
        let text = Source::load(path)?;
        let source = Source::new(path, &text);
        let protocol = source.protocol()?;
        if protocol.get_ref() != holdfast_cluster_file::protocol_name(name) {
            let problem = format!("\"{}\" is not the protocol \"{name}\"", protocol.get_ref());
            return Err(source.wrong(protocol.span(), "protocol", problem));
        }
        let file: ClusterFile<BTreeMap<String, Spanned<Value>>> = source.parse()?;
        let said = file.policies.iter();
        let policies = said.map(|(name, value)| (name.clone(), spelt(value.get_ref()))).collect();
        Self::of(&source, HostNames::Awaited, &file, |replicas| {
            choose(&policies, replicas).map_err(|WrongPolicy { name, problem }| {
                let span = file.policies.get(&name).map_or(0..0, Spanned::span);
                source.wrong(span, &format!("policies.{name}"), problem)
            })
        })
    }
}

fn spelt(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}
