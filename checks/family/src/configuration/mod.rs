//! A configuration of any protocol, together with its clients, network and faults. Callers can
//! compare, change and model-check such a configuration without knowing its protocol.

mod asked;
pub(crate) mod occasion;

use std::fmt;
use std::sync::Arc;

use clap::{ArgMatches, Command};
use holdfast_cluster::{Client, Environment};
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::settings::GivenUp;
use holdfast_contract::settings::checked::Unchecked;

pub use crate::ask::Worlds;
use crate::ask::{Subjects, Workload};
use crate::entry::Entry;
use crate::error::Failure;
use crate::explore::Explorable;
use crate::family::{Protocols, Setting, question};
use crate::flags::said;
use crate::promised::Promised;
use crate::proved::Proved;
use crate::situations::Way;
use crate::source::Source;
use asked::{Asked, Of};
use occasion::Occasion;

/// The settings of a protocol with their values, and the faults that its environment may have.
///
/// Command lines, products and cluster files are read into it once: see [`Family::read`] and
/// [`Family::configured`].
///
/// [`Family::read`]: crate::catalog::Family::read
/// [`Family::configured`]: crate::catalog::Family::configured
#[derive(Clone)]
pub struct Configuration(Arc<dyn Asked>);

/// A setting that a configuration has, with its value and others to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The setting's name, without leading dashes.
    pub name: &'static str,
    /// The setting's help text.
    pub about: &'static str,
    /// The value in this configuration, if the setting has one.
    pub value: Option<String>,
    /// Valid values: all if they can be listed, otherwise those that the scenarios have.
    pub values: Vec<String>,
}

impl Configuration {
    /// The name of its family.
    #[must_use]
    pub fn family(&self) -> &'static str {
        self.0.family()
    }

    /// The Rust expression that constructs this configuration.
    #[must_use]
    pub fn source(&self) -> Source {
        self.0.source()
    }

    /// Its properties with their subjects, the most important first.
    #[must_use]
    pub fn subjects(&self) -> Subjects {
        self.0.subjects()
    }

    /// The differences from the default configuration. Faults and clients are not among them.
    #[must_use]
    pub fn settings(&self) -> Vec<Setting> {
        self.0.settings()
    }

    /// The limits on clients, network and faults that were set explicitly.
    #[must_use]
    pub fn limits(&self) -> &[Setting] {
        self.0.limits()
    }

    /// All settings of the protocol.
    #[must_use]
    pub fn choices(&self) -> Vec<Choice> {
        self.0.choices()
    }

    /// Returns a copy with another value of the setting, limit or fault `name`. `without` takes the
    /// names of the safeguards that are off, with commas between them.
    ///
    /// # Errors
    /// If there is no such setting or value, or if the value does not fit the other settings.
    pub fn with(&self, name: &str, value: &str) -> Result<Self, Failure> {
        self.0.with(name, Some(value))
    }

    /// Returns a copy in which the setting `name` has its default value.
    ///
    /// # Errors
    /// If the default does not fit the other settings.
    pub fn with_usual(&self, name: &str) -> Result<Self, Failure> {
        self.0.with(name, None)
    }

    /// All possible configurations that differ from this one in one setting, each with that
    /// setting.
    #[must_use]
    pub fn neighbours(&self) -> Vec<(Setting, Self)> {
        let choices = self.choices().into_iter();
        let values = choices.flat_map(|choice| {
            choice.values.into_iter().map(move |value| Setting { flag: choice.name, value })
        });
        let changed = values.filter_map(|to| Some((self.with(to.flag, &to.value).ok()?, to)));
        changed.filter(|(other, _)| other != self).map(|(other, to)| (to, other)).collect()
    }

    /// Builds the cluster for `environment` and `clients`, without properties.
    #[must_use]
    pub fn surrounded(
        &self,
        environment: Environment,
        clients: &'static [Client],
    ) -> Arc<dyn Explorable> {
        self.0.surrounded(environment, clients)
    }

    /// A smaller configuration with the same guarantees, and its number of replicas.
    ///
    /// Returns `None` if there is none, if a limit names particular replicas, or if several
    /// replicas may crash. For example, two crashes affect a majority of three replicas, but not of
    /// five.
    #[must_use]
    pub fn with_enough_replicas(&self) -> Option<(u8, Self)> {
        const OF_REPLICAS: [&str; 4] = ["suspecting", "down", "cut", "partition"];
        let is_named = self.limits().iter().any(|limit| OF_REPLICAS.contains(&limit.flag));
        const CRASHES: [&str; 5] =
            ["crashes", "unclean-crashes", "amnesias", "forgets", "permanent-crashes"];
        let crashes = self.limits().iter().filter(|limit| CRASHES.contains(&limit.flag));
        let crashes: u32 = crashes.filter_map(|limit| limit.value.parse::<u32>().ok()).sum();
        let enough = self.0.enough_replicas().filter(|_| !is_named && crashes <= 1)?;
        Some((enough, self.with("replicas", &enough.to_string()).ok()?))
    }

    /// The same leaderless configuration with three replicas, if it has more, and reads and writes
    /// use majorities of all of them. Any two majorities intersect, whatever their size.
    #[must_use]
    pub fn with_majorities_of_three(&self) -> Option<(u8, Self)> {
        let choices = self.choices();
        let size = |name| choices.iter().find(|it| it.name == name)?.value.as_ref()?.parse().ok();
        let (n, w, r): (u8, u8, u8) = (size("n")?, size("w")?, size("r")?);
        let is_alike = size("replicas") == Some(n) && w == n / 2 + 1 && r == w;
        (n > 3 && n % 2 == 1 && is_alike && self.limits().is_empty()).then_some(())?;
        let usual = |it: Self, name| it.with_usual(name).ok();
        Some((3, ["w", "r", "replicas", "n"].into_iter().try_fold(self.clone(), usual)?))
    }

    /// The properties that hold for any number of replicas, each with the theorem. Guarantees come
    /// first.
    pub fn proved(&self) -> Vec<Proved> {
        self.0.proved()
    }

    /// The guarantees about which nodes with these settings warn.
    #[must_use]
    pub fn gives_up(&self) -> Vec<GivenUp> {
        self.0.gives_up()
    }

    /// The guarantees that the protocol's limits withhold under the faults of the flags.
    #[must_use]
    pub fn withheld(&self) -> Vec<GivenUp> {
        self.0.withheld()
    }

    /// Whether the flags allow all faults of a scenario, those of its preparation included.
    #[must_use]
    pub fn allows(&self, environment: Environment, clients: &'static [Client]) -> bool {
        self.0.allows(environment, clients)
    }

    /// How it differs from the checked designs of its protocol, unless it is one.
    #[must_use]
    pub fn unchecked(&self) -> Option<Unchecked> {
        self.0.unchecked()
    }

    /// Whether the configuration guarantees `property` with this environment and these clients.
    #[must_use]
    pub fn promised(
        &self,
        property: &str,
        environment: Environment,
        clients: &'static [Client],
    ) -> Promised {
        self.0.promised(property, environment, clients)
    }

    /// All workloads for this configuration: the generated ones, and those with the environments
    /// and clients of handwritten scenarios. A workload that comes only from the scenario `except`
    /// is omitted.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn worlds(&self, except: Option<&str>) -> Result<Worlds, Failure> {
        let mut worlds = self.small_worlds()?;
        worlds.explored.extend(self.0.situations(except)?);
        worlds.walked = self.0.mixtures()?;
        Ok(worlds)
    }

    /// Only the workloads that are generated for this configuration.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn small_worlds(&self) -> Result<Worlds, Failure> {
        let explored = self.0.workloads(None)?;
        Ok(Worlds { small: explored.len(), explored, walked: Vec::new() })
    }

    /// The generated workloads, restricted to `properties`.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn own_worlds(&self, properties: &[&'static str]) -> Result<Vec<Workload>, Failure> {
        self.0.workloads(Some(properties))
    }

    /// The workloads of all trials of the table of designs, restricted to `properties`.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn row(&self, properties: &[&'static str]) -> Result<Vec<Workload>, Failure> {
        self.0.row(properties)
    }

    /// Whether a read-modify-write operation runs as a separate read and write, so that other
    /// updates can come in between.
    #[must_use]
    pub fn modifies_in_steps(&self) -> bool {
        self.0.modifies_in_steps()
    }

    /// The workloads that try the known counterexamples in `ways` on this configuration.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn tried(&self, ways: &[Way]) -> Result<Vec<Workload>, Failure> {
        self.0.tried(ways)
    }

    /// The workload that models a recorded run of `clients`, which violated `guarantee`.
    ///
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub fn recorded(&self, guarantee: Guarantee, clients: &[Client]) -> Result<Workload, Failure> {
        self.0.recorded(guarantee, clients)
    }

    /// One scenario of a row of the table of designs.
    pub(crate) fn entry(&self, occasion: &Occasion<'_>) -> Entry {
        self.0.entry(occasion)
    }

    /// See [`crate::cluster_file::text`].
    pub(crate) fn cluster_file(&self, chosen: &[Setting]) -> String {
        self.0.cluster_file(chosen)
    }

    /// The configuration that `flags` choose.
    pub(crate) fn read<P: Protocols>(flags: &ArgMatches) -> Result<Self, Failure> {
        let (world, question) = P::question(flags)?;
        let said = said(flags, &P::flags(Command::new(P::NAME)));
        Ok(Self(Arc::new(Of { world, question, said })))
    }

    /// The configuration with these settings, limits and faults.
    pub(crate) fn chosen<P: Protocols>(said: &[Setting]) -> Result<Self, Failure> {
        let said = said.to_vec();
        let (world, question) = question::<P>(said.clone())?;
        Ok(Self(Arc::new(Of { world, question, said })))
    }
}

impl PartialEq for Configuration {
    fn eq(&self, other: &Self) -> bool {
        self.0.equals(&*other.0)
    }
}

/// The protocol with its settings. Faults and clients are left out.
impl fmt::Debug for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
