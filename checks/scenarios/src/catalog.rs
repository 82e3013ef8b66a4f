//! The catalogue lists the protocols, and groups the scenarios of each into sections.

pub mod runs;
pub mod variant;

use std::ops::Deref;

use holdfast_cluster::definition::{AnyDefinition, WITHOUT};
use holdfast_cluster::interned;
use holdfast_contract::settings::Design;
use holdfast_text::unknown;

pub use crate::configuration::{Choice, Configuration};
use crate::error::Failure;
use crate::generated::{Generated, SEPARATOR};
pub use crate::scenario::AnyScenario;
use crate::scenario::RELAXED;
pub use crate::setting::{Setting, differences, read};
use crate::single_replica::{self, SINGLE_REPLICA, Wanted};
use crate::verdict::Statement;
use runs::RandomRuns;
use variant::Variant;

/// One protocol with all its settings and scenarios. It dereferences to its definition.
#[derive(Debug)]
pub struct AnyProtocol {
    /// What the protocol says about itself.
    pub definition: &'static AnyDefinition,
    /// The sections of scenarios, in the order of the report.
    pub sections: Vec<Section>,
    /// All invariants and liveness properties, whether or not a scenario checks them.
    pub properties: Vec<Statement>,
    /// The three invariants, if the protocol has the shared predicates.
    pub invariants: Vec<Statement>,
    /// Its rows in the table of designs.
    pub designs: Vec<Design<Vec<Setting>>>,
}

impl Deref for AnyProtocol {
    type Target = AnyDefinition;

    fn deref(&self) -> &AnyDefinition {
        self.definition
    }
}

/// A group of scenarios about one subject.
#[derive(Debug)]
pub struct Section {
    /// The heading in reports.
    pub title: &'static str,
    /// The scenarios, in the order of the report.
    pub entries: Vec<AnyScenario>,
}

impl AnyProtocol {
    /// The protocol with this definition.
    #[must_use]
    pub fn of(definition: &'static AnyDefinition) -> Self {
        let sections = definition.sections.iter().map(|section| {
            let each = section.scenarios.iter();
            let entries = each.map(|it| AnyScenario::of(definition, section.title, it)).collect();
            Section { title: section.title, entries }
        });
        let designs = definition.designs.iter().map(|it| {
            let settings = differences(definition.settings.as_ref(), &it.settings);
            Design::new(it.name, it.title, it.about, settings)
        });
        Self {
            definition,
            sections: sections.collect(),
            properties: definition.properties.iter().map(Statement::of).collect(),
            invariants: definition.invariants.iter().map(Statement::of).collect(),
            designs: designs.collect(),
        }
    }

    /// The safeguards that a scenario can switch off.
    #[must_use]
    pub fn safeguards(&self) -> &[&'static str] {
        self.settings.as_ref().and_then(|it| it.find(WITHOUT)).map_or(&[], |it| &it.names)
    }

    /// The configuration with these settings, limits and faults, each with its value. All others
    /// have their defaults.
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
        Configuration::of(self.definition, settings.collect())
    }

    /// The protocol's generated scenarios. `None` if the protocol does not describe how to generate
    /// them.
    #[must_use]
    pub fn generated(&self) -> Option<Generated> {
        Generated::of(self.definition)
    }

    /// The scenarios of the single-replica check that are explored exhaustively.
    #[must_use]
    pub fn single_replica_cases(&self) -> Vec<AnyScenario> {
        single_replica::scenarios(self.definition, Wanted::Exhaustive)
    }

    /// The single-replica scenarios that are too large to exhaust, and get random runs.
    #[must_use]
    pub fn random_single_replica_cases(&self) -> Vec<AnyScenario> {
        single_replica::scenarios(self.definition, Wanted::Random)
    }

    /// The settings that can be chosen.
    ///
    /// # Errors
    /// If the protocol has none.
    pub fn choices(&self) -> Result<Vec<Choice>, Failure> {
        Ok(Configuration::of(self.definition, Vec::new())?.choices())
    }

    /// All scenarios of the protocol, in the order of the table.
    pub fn entries(&self) -> impl Iterator<Item = &AnyScenario> {
        self.sections.iter().flat_map(|section| &section.entries)
    }
}

/// The scenarios of all `protocols`, in the order of the tables.
pub fn entries(protocols: &[AnyProtocol]) -> impl Iterator<Item = &AnyScenario> {
    protocols.iter().flat_map(AnyProtocol::entries)
}

/// The scenarios that match `filter`, or all without one.
///
/// # Errors
/// If there are none, or if one is invalid.
pub fn select<'a>(
    protocols: &'a [AnyProtocol],
    filter: Option<&str>,
) -> Result<Vec<&'a AnyScenario>, Failure> {
    let Some(filter) = filter else {
        return entries(protocols).map(AnyScenario::sensible).collect();
    };
    if let Some((_, RandomRuns::Extended(_), _)) = RandomRuns::named(protocols, filter) {
        return Err(Failure::Usage(format!(
            "{filter} is a random run: repeat it with `simulate`, `explain` or `explore`"
        )));
    }
    if let Some(scenario) = generated(protocols, filter) {
        return Ok(vec![scenario?]);
    }
    let selected: Vec<_> = entries(protocols).filter(|entry| entry.matches(filter)).collect();
    if selected.is_empty() {
        let terms = entries(protocols).flat_map(AnyScenario::terms);
        return Err(Failure::Usage(unknown("scenario, section, property or fact", filter, terms)));
    }
    selected.into_iter().map(AnyScenario::sensible).collect()
}

/// The scenario called `name`.
///
/// # Errors
/// If there is none, or if it is invalid.
pub fn find<'a>(protocols: &'a [AnyProtocol], name: &str) -> Result<&'a AnyScenario, Failure> {
    if let Some(scenario) = generated(protocols, name) {
        return scenario;
    }
    let found = entries(protocols).find(|entry| entry.name == name).ok_or_else(|| {
        Failure::Usage(unknown("scenario", name, entries(protocols).map(|entry| entry.name)))
    });
    found.and_then(AnyScenario::sensible)
}

/// The scenario called `name`, if it is made on demand: a relaxed, generated or single-replica one,
/// or one of a [`Variant`].
fn generated<'a>(
    protocols: &[AnyProtocol],
    name: &str,
) -> Option<Result<&'a AnyScenario, Failure>> {
    if let Some(strict) = name.strip_suffix(RELAXED) {
        let relaxed = find(protocols, strict).map(AnyScenario::relaxed).transpose()?;
        return Some(relaxed.map(|entry| &*Box::leak(Box::new(entry))));
    }
    if let Some(run) =
        RandomRuns::named(protocols, name).and_then(|(_, runs, seed)| runs.extended_scenario(seed))
    {
        return Some(Ok(Box::leak(Box::new(run))));
    }
    if entries(protocols).all(|entry| entry.name != name)
        && let Some(variant) = Variant::named(protocols, name)
    {
        // A part of a name is a filter, and selects the written scenarios.
        let scenario = variant.map(|(variant, part)| variant.scenario(part)).transpose()?;
        return Some(scenario.and_then(|entry| Box::leak(Box::new(entry)).sensible()));
    }
    let (of, features) = name.split_once(SEPARATOR)?;
    let protocol = find_protocol(protocols, of).ok()?;
    let case = if name[of.len()..].starts_with(SINGLE_REPLICA) {
        let case = single_replica::scenarios(
            protocol.definition,
            Wanted::Named(&format!("{}{SEPARATOR}{features}", protocol.name)),
        )
        .pop();
        let names = || protocol.single_replica_cases().into_iter().map(|case| case.name);
        case.ok_or_else(|| Failure::Usage(unknown("case", name, names())))
    } else {
        protocol.generated()?.scenario(features)
    };
    // The leak is bounded, because a command names only one scenario.
    Some(case.map(|case| &*Box::leak(Box::new(case))))
}

/// The protocol with the name or alias `name`.
///
/// # Errors
/// If there is none.
pub fn find_protocol<'a>(
    protocols: &'a [AnyProtocol],
    name: &str,
) -> Result<&'a AnyProtocol, Failure> {
    protocols
        .iter()
        .find(|protocol| protocol.name == name || protocol.aliases.contains(&name))
        .ok_or_else(|| {
            Failure::Usage(unknown(
                "protocol",
                name,
                protocols.iter().map(|protocol| protocol.name),
            ))
        })
}
