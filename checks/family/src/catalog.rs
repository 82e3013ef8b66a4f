//! The catalogue: families of protocols with their sections and scenarios. The types of the protocols are erased.

mod by_flags;

use std::sync::Arc;

use clap::ArgMatches;
use holdfast_cluster::{
    Client, Cluster, Environment, Property, Scenario, Subject, Tier, Verdict, interned,
};
use holdfast_cluster_file::{ConfigError, Source};
use holdfast_contract::settings::Table;
use holdfast_prove::theorem::Theorem;

pub use by_flags::{ByFlags, Surrounded};

pub use crate::case::Case;
use crate::cluster_file;
pub use crate::configuration::{Choice, Configuration, Worlds};
use crate::error::Failure;
use crate::explore::{Explorable, Exploration};
use crate::family::{Protocols, Setting, differences};
use crate::proved::{Proved, of_scenario};
use crate::suggest::unknown;
use crate::trial::{self, Trial};
use crate::verdict::{Judgement, Statement};

/// A family of similar protocols with its scenarios.
#[derive(Debug)]
pub struct Family {
    /// Its name.
    pub name: &'static str,
    /// Other names for it.
    pub aliases: &'static [&'static str],
    /// Its sections, in the order of the table.
    pub sections: Vec<Section>,
    /// The safeguards that a scenario can switch off.
    pub safeguards: Vec<String>,
    /// All invariants, whether or not a scenario judges them.
    pub properties: Vec<Statement>,
    /// Properties that no scenario violates, with reasons.
    pub never_violated: &'static [(&'static str, &'static str)],
    /// Kinds of steps that no quick scenario has, with reasons.
    pub never_exercised: &'static [(&'static str, &'static str)],
    /// Known facts that no scenario shows, with reasons.
    pub left_out: &'static [(&'static str, &'static str)],
    /// What is proved about it for any number of replicas.
    pub theorems: &'static [&'static Theorem],
    /// Tries the statements of a theorem in up to so many states of each scenario that it is about.
    pub tried: fn(&Theorem, usize) -> Option<Trial>,
    /// Adds the flags of a configuration to a command.
    pub flags: fn(clap::Command) -> clap::Command,
    /// The configuration that those flags choose.
    pub read: fn(&ArgMatches) -> Result<Configuration, Failure>,
    chosen: fn(&[Setting]) -> Result<Configuration, Failure>,
    by_flags: ByFlags,
    in_file: InFile,
}

type InFile = fn(&Source<'_>, &[(&str, &str)]) -> Result<Option<Vec<Setting>>, ConfigError>;

/// A group of scenarios about one subject.
#[derive(Debug)]
pub struct Section {
    /// The title.
    pub title: &'static str,
    /// The scenarios.
    pub entries: Vec<Entry>,
}

/// A scenario.
#[derive(Clone)]
pub struct Entry {
    /// The name of its family.
    pub family: &'static str,
    /// The title of its section.
    pub section: &'static str,
    /// Its name.
    pub name: &'static str,
    /// The known facts that it decides, by number.
    pub rows: &'static [&'static str],
    /// The question that it answers.
    pub question: &'static str,
    /// The tier, by duration.
    pub tier: Tier,
    /// The `Debug` text of the scenario's definition.
    pub put_as: String,
    /// The differences between its configuration and the family's default.
    pub settings: Vec<Setting>,
    /// The safeguards that are off.
    pub without: Vec<String>,
    /// The environment of the replicas.
    pub environment: Environment,
    /// The clients with their scripts.
    pub clients: &'static [Client],
    /// Its properties that hold for any number of replicas.
    pub proved: Vec<Proved>,
    /// Its properties with their claimed verdicts, in the order of judgement. The last is the foundation of the
    /// search.
    pub claims: Vec<(Statement, Verdict)>,
    /// What these properties are about, in the same order.
    pub subjects: Vec<Subject>,
    /// Why exploring it makes no sense, if that is known.
    pub problem: Option<String>,
    /// The cluster to explore.
    pub cluster: Arc<dyn Explorable>,
    /// The same cluster with the safeguard that is off here. `None` if none is off, or several are.
    pub safeguarded: Option<Safeguarded>,
}

/// A scenario's cluster with all safeguards, and the properties that are violated without one.
pub type Safeguarded = Case;

fn safeguarded<P: Protocols>(scenario: &Scenario<P>) -> Option<Safeguarded> {
    let [_] = <[String; 1]>::try_from(scenario.protocol.without()).ok()?;
    let is_violated = |verdict| matches!(verdict, Verdict::Violated { .. });
    let violated = scenario.verdicts.iter().filter(|(_, verdict)| is_violated(*verdict));
    let mut cluster = Cluster::new(scenario);
    cluster.protocol = cluster.protocol.with_all_safeguards();
    cluster.properties = violated.map(|(property, _)| *property).collect();
    Some(Case::of(scenario.name, cluster))
}

impl std::fmt::Debug for Entry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Entry").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Family {
    /// The family of a protocol.
    #[must_use]
    pub fn of<P: Protocols>() -> Self {
        // Made once: it has texts for each safeguard.
        let table = P::table();
        let sections = P::sections().iter().map(|section| Section {
            title: section.title,
            entries: section
                .scenarios
                .iter()
                .map(|scenario| Entry::new(section.title, scenario, table.as_ref()))
                .collect(),
        });
        Self {
            name: P::NAME,
            aliases: P::ALIASES,
            sections: sections.collect(),
            safeguards: P::safeguards(),
            properties: P::properties().iter().map(Statement::of).collect(),
            never_violated: P::NEVER_VIOLATED,
            never_exercised: P::NEVER_EXERCISED,
            left_out: P::LEFT_OUT,
            theorems: P::THEOREMS,
            tried: |theorem, most| trial::of(theorem, P::SHOWN, P::sections(), most),
            flags: P::flags,
            read: Configuration::read::<P>,
            chosen: Configuration::chosen::<P>,
            by_flags: ByFlags::of::<P>(),
            in_file: cluster_file::settings::<P>,
        }
    }

    /// The configuration with these settings, limits and faults, each with its value. All others have their defaults.
    ///
    /// # Errors
    /// If there is no such setting or value, or if they do not fit together.
    pub fn configured<N: AsRef<str>, V: Into<String>>(
        &self,
        settings: impl IntoIterator<Item = (N, V)>,
    ) -> Result<Configuration, Failure> {
        let settings = settings
            .into_iter()
            .map(|(name, value)| Setting { flag: interned(name.as_ref()), value: value.into() });
        (self.chosen)(&settings.collect::<Vec<_>>())
    }

    /// The settings that nodes run with a cluster file, scaled down for a model; `None` if it is about another protocol.
    /// The values `instead` replace those of the file, where nodes accept them.
    ///
    /// # Errors
    /// If nodes would refuse its structure or its policies.
    pub fn in_cluster_file(
        &self,
        source: &Source<'_>,
        instead: &[(&str, &str)],
    ) -> Result<Option<Vec<Setting>>, ConfigError> {
        (self.in_file)(source, instead)
    }

    /// The settings that can be chosen.
    ///
    /// # Errors
    /// If the family has none.
    pub fn choices(&self) -> Result<Vec<Choice>, Failure> {
        Ok((self.chosen)(&[])?.choices())
    }

    /// All scenarios of the family, in the order of the table.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.sections.iter().flat_map(|section| &section.entries)
    }
}

impl Entry {
    fn new<P: Protocols>(
        section: &'static str,
        scenario: &Scenario<P>,
        table: Option<&Table<P>>,
    ) -> Self {
        let claims =
            scenario.verdicts.iter().map(|(property, verdict)| (Statement::of(property), *verdict));
        let mut cluster = Cluster::new(scenario);
        cluster.properties.push(Property::OBSOLETE_MESSAGES_ARE_IGNORED);
        Self {
            family: P::NAME,
            section,
            name: scenario.name,
            rows: scenario.rows,
            question: scenario.question,
            tier: scenario.tier,
            put_as: format!(
                "{:?} {:?} {:?}",
                scenario.protocol, scenario.environment, scenario.clients
            ),
            settings: differences(table, &scenario.protocol),
            without: scenario.protocol.without(),
            environment: scenario.environment,
            clients: scenario.clients,
            proved: of_scenario(scenario),
            claims: claims.chain([(Statement::foundation::<P>(), Verdict::Holds)]).collect(),
            subjects: cluster.properties.iter().map(Property::subject).collect(),
            problem: cluster.problem(),
            cluster: Arc::new(cluster),
            safeguarded: safeguarded(scenario),
        }
    }

    /// Refuses a scenario that makes no sense.
    fn sensible(&self) -> Result<&Self, Failure> {
        match &self.problem {
            Some(problem) => Err(Failure::Usage(format!("scenario {}: {problem}", self.name))),
            None => Ok(self),
        }
    }

    /// Compares a search of its cluster with its claims.
    #[must_use]
    pub fn judgement(&self, exploration: Exploration) -> Judgement {
        Judgement::new(exploration, self.claims.iter().map(|(what, claim)| (*what, Some(*claim))))
    }

    /// Its cluster and properties, without claims.
    #[must_use]
    pub fn case(&self) -> Case {
        let statements = self.claims.iter().map(|(statement, _)| *statement).collect();
        Case { name: self.name, statements, cluster: Arc::clone(&self.cluster) }
    }

    /// Whether `filter` is part of the name of the scenario, its family, section or rows, or of one of its
    /// properties.
    #[must_use]
    pub fn matches(&self, filter: &str) -> bool {
        let filter = filter.to_lowercase();
        self.terms().any(|term| term.to_lowercase().contains(&filter))
    }

    /// The names of its family, itself, its section, rows and properties.
    pub fn terms(&self) -> impl Iterator<Item = &'static str> {
        let properties = self.claims.iter().map(|(statement, _)| statement.name);
        [self.family, self.name, self.section]
            .into_iter()
            .chain(self.rows.iter().copied())
            .chain(properties)
    }

    /// The index of the property called `name`.
    ///
    /// # Errors
    /// If the scenario judges no such property.
    pub fn property(&self, name: &str) -> Result<usize, Failure> {
        let names = || self.claims.iter().map(|(statement, _)| statement.name);
        names().position(|other| other == name).ok_or_else(|| {
            let what = format!("property of {}", self.name);
            Failure::Usage(unknown(&what, name, names()))
        })
    }

    /// The most interesting property: the first that is violated, else the first that is reached, else the first.
    #[must_use]
    pub fn most_telling(&self) -> usize {
        let first = |wanted: fn(Verdict) -> bool| {
            self.claims.iter().position(|(_, verdict)| wanted(*verdict))
        };
        first(|verdict| matches!(verdict, Verdict::Violated { .. }))
            .or_else(|| first(|verdict| verdict == Verdict::Reached))
            .unwrap_or_default()
    }
}

/// The scenarios of all `families`, in the order of the tables.
pub fn entries(families: &[Family]) -> impl Iterator<Item = &Entry> {
    families.iter().flat_map(Family::entries)
}

/// The scenarios that match `filter`, or all without one.
///
/// # Errors
/// If there are none, or if one makes no sense.
pub fn select<'a>(families: &'a [Family], filter: Option<&str>) -> Result<Vec<&'a Entry>, Failure> {
    let Some(filter) = filter else { return entries(families).map(Entry::sensible).collect() };
    let selected: Vec<_> = entries(families).filter(|entry| entry.matches(filter)).collect();
    if selected.is_empty() {
        let terms = entries(families).flat_map(Entry::terms);
        return Err(Failure::Usage(unknown("scenario, section, property or fact", filter, terms)));
    }
    selected.into_iter().map(Entry::sensible).collect()
}

/// The scenario called `name`.
///
/// # Errors
/// If there is none, or if it makes no sense.
pub fn find<'a>(families: &'a [Family], name: &str) -> Result<&'a Entry, Failure> {
    let found = entries(families).find(|entry| entry.name == name).ok_or_else(|| {
        Failure::Usage(unknown("scenario", name, entries(families).map(|entry| entry.name)))
    });
    found.and_then(Entry::sensible)
}

/// The family with the name or alias `name`.
///
/// # Errors
/// If there is none.
pub fn family<'a>(families: &'a [Family], name: &str) -> Result<&'a Family, Failure> {
    families.iter().find(|family| family.name == name || family.aliases.contains(&name)).ok_or_else(
        || Failure::Usage(unknown("family", name, families.iter().map(|family| family.name))),
    )
}
