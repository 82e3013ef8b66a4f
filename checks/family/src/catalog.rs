//! The catalogue lists the protocol families, and groups the scenarios of each into sections. A
//! family is one protocol with all its settings and scenarios. The catalogue hides the protocols'
//! Rust types, so that one list can hold them all.

mod by_flags;

pub mod runs;
pub mod variant;

use clap::ArgMatches;
use holdfast_cluster::interned;
use holdfast_cluster_file::{ConfigError, Source};
use holdfast_contract::settings::Design;
use holdfast_prove::theorem::Theorem;

pub use by_flags::{ByFlags, Surrounded};

use crate::alone::{self, ALONE, Wanted};
pub use crate::case::Case;
use crate::cluster_file;
pub use crate::configuration::{Choice, Configuration, Worlds};
use crate::entry::RELAXED;
pub use crate::entry::{Entry, Safeguarded};
use crate::error::Failure;
use crate::family::{Protocols, Setting, differences};
use crate::generated::{Generated, SEPARATOR};
use crate::suggest::unknown;
use crate::trial::{self, Trial};
use crate::verdict::Statement;
use crate::workloads::{Depth, Workloads};
use runs::RandomRuns;
use variant::Variant;

/// One protocol with all its settings and scenarios.
#[derive(Debug)]
pub struct Family {
    /// The name on the command line, such as `single-leader`.
    pub name: &'static str,
    /// Other names that the command line accepts.
    pub aliases: &'static [&'static str],
    /// The sections of scenarios, in the order of the report.
    pub sections: Vec<Section>,
    /// The safeguards that a scenario can switch off.
    pub safeguards: Vec<String>,
    /// All invariants and liveness properties, whether or not a scenario checks them.
    pub properties: Vec<Statement>,
    /// The three invariants, if the protocol has the shared predicates.
    pub invariants: Vec<Statement>,
    /// Its rows in the table of designs.
    pub designs: Vec<Design<Vec<Setting>>>,
    /// Properties that no scenario violates, with reasons.
    pub never_violated: &'static [(&'static str, &'static str)],
    /// Kinds of steps that no quick scenario has, with reasons.
    pub never_exercised: &'static [(&'static str, &'static str)],
    /// Messages, timers and field values that a stage need not deliver, with reasons.
    pub never_delivered: &'static [(&'static str, &'static str)],
    /// Known facts that no scenario shows, with reasons.
    pub left_out: &'static [(&'static str, &'static str)],
    /// The theorems about the protocol, which hold for any number of replicas.
    pub theorems: &'static [&'static Theorem],
    /// Evaluates a theorem's statements in the scenarios that it covers, in at most the given
    /// number of states of each.
    pub tried: fn(&Theorem, usize) -> Option<Trial>,
    /// Adds the flags of a configuration to a command.
    pub flags: fn(clap::Command) -> clap::Command,
    /// Reads a configuration from the parsed flags.
    pub read: fn(&ArgMatches) -> Result<Configuration, Failure>,
    chosen: fn(&[Setting]) -> Result<Configuration, Failure>,
    pub(crate) bounded: &'static [&'static str],
    by_flags: ByFlags,
    in_file: InFile,
    generated: fn() -> Option<Generated>,
    workloads: fn(Depth) -> Vec<Workloads>,
    alone: fn(Wanted<'_>) -> Vec<Entry>,
}

type InFile = fn(&Source<'_>, &[(&str, &str)]) -> Result<Option<Vec<Setting>>, ConfigError>;

/// A group of scenarios about one subject.
#[derive(Debug)]
pub struct Section {
    /// The heading in reports.
    pub title: &'static str,
    /// The scenarios, in the order of the report.
    pub entries: Vec<Entry>,
}

impl Family {
    /// The family of a protocol.
    #[must_use]
    pub fn of<P: Protocols>() -> Self {
        // The table is built only once, because it allocates texts for each safeguard.
        let table = P::table();
        let sections = P::sections().iter().map(|section| Section {
            title: section.title,
            entries: section
                .scenarios
                .iter()
                .map(|scenario| Entry::new(section.title, scenario, table.as_ref()))
                .collect(),
        });
        let design = |it: &Design<P>| {
            Design::new(it.name, it.title, it.about, differences(table.as_ref(), &it.settings))
        };
        let deployed = P::deployment().map(|it| it.designs).unwrap_or_default();
        Self {
            name: P::NAME,
            aliases: P::ALIASES,
            sections: sections.collect(),
            safeguards: P::safeguards(),
            properties: P::properties().iter().map(Statement::of).collect(),
            invariants: P::SHARED_INVARIANTS.iter().map(Statement::of).collect(),
            designs: deployed.iter().chain(P::DESIGNS.rows).map(design).collect(),
            never_violated: P::NEVER_VIOLATED,
            never_exercised: P::NEVER_EXERCISED,
            never_delivered: P::NEVER_DELIVERED,
            bounded: P::BOUNDED,
            left_out: P::LEFT_OUT,
            theorems: P::THEOREMS,
            tried: |theorem, most| trial::of(theorem, P::SHOWN, P::sections(), most),
            flags: P::flags,
            read: Configuration::read::<P>,
            chosen: Configuration::chosen::<P>,
            by_flags: ByFlags::of::<P>(),
            generated: Generated::of::<P>,
            workloads: Workloads::all::<P>,
            alone: alone::worlds::<P>,
            in_file: cluster_file::settings::<P>,
        }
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
        (self.chosen)(&settings.collect::<Vec<_>>())
    }

    /// Reads the settings of a cluster file, scaled down for model checking. Returns `None` if the
    /// file is for another protocol. The values in `instead` override the file's, where nodes
    /// accept them.
    ///
    /// # Errors
    /// If nodes would reject the file's structure or policies.
    pub fn in_cluster_file(
        &self,
        source: &Source<'_>,
        instead: &[(&str, &str)],
    ) -> Result<Option<Vec<Setting>>, ConfigError> {
        (self.in_file)(source, instead)
    }

    /// The family's generated scenarios. `None` if the protocol does not describe how to generate
    /// them.
    #[must_use]
    pub fn generated(&self) -> Option<Generated> {
        (self.generated)()
    }

    /// The scenarios of the single-replica check that are explored exhaustively.
    #[must_use]
    pub fn alone(&self) -> Vec<Entry> {
        (self.alone)(Wanted::Exhaustive)
    }

    /// The single-replica scenarios that are too large to exhaust, and get random runs.
    #[must_use]
    pub fn alone_at_random(&self) -> Vec<Entry> {
        (self.alone)(Wanted::Random)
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

/// The scenarios of all `families`, in the order of the tables.
pub fn entries(families: &[Family]) -> impl Iterator<Item = &Entry> {
    families.iter().flat_map(Family::entries)
}

/// The scenarios that match `filter`, or all without one.
///
/// # Errors
/// If there are none, or if one is invalid.
pub fn select<'a>(families: &'a [Family], filter: Option<&str>) -> Result<Vec<&'a Entry>, Failure> {
    let Some(filter) = filter else { return entries(families).map(Entry::sensible).collect() };
    if let Some((_, RandomRuns::Extended(_), _)) = RandomRuns::named(families, filter) {
        return Err(Failure::Usage(format!(
            "{filter} is a random run: repeat it with `simulate`, `explain` or `explore`"
        )));
    }
    if let Some(world) = generated(families, filter) {
        return Ok(vec![world?]);
    }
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
/// If there is none, or if it is invalid.
pub fn find<'a>(families: &'a [Family], name: &str) -> Result<&'a Entry, Failure> {
    if let Some(world) = generated(families, name) {
        return world;
    }
    let found = entries(families).find(|entry| entry.name == name).ok_or_else(|| {
        Failure::Usage(unknown("scenario", name, entries(families).map(|entry| entry.name)))
    });
    found.and_then(Entry::sensible)
}

/// The scenario called `name`, if it is made on demand: a relaxed, generated or single-replica one,
/// or one of a [`Variant`].
fn generated<'a>(families: &[Family], name: &str) -> Option<Result<&'a Entry, Failure>> {
    if let Some(strict) = name.strip_suffix(RELAXED) {
        let relaxed = find(families, strict).map(Entry::relaxed).transpose()?;
        return Some(relaxed.map(|entry| &*Box::leak(Box::new(entry))));
    }
    if let Some(run) =
        RandomRuns::named(families, name).and_then(|(_, runs, seed)| runs.extended_scenario(seed))
    {
        return Some(Ok(Box::leak(Box::new(run))));
    }
    if entries(families).all(|entry| entry.name != name)
        && let Some(variant) = Variant::named(families, name)
    {
        // A part of a name is a filter, and selects the written scenarios.
        let scenario = variant.map(|(variant, part)| variant.scenario(part)).transpose()?;
        return Some(scenario.and_then(|entry| Box::leak(Box::new(entry)).sensible()));
    }
    let (of, features) = name.split_once(SEPARATOR)?;
    let family = family(families, of).ok()?;
    let world = if name[of.len()..].starts_with(ALONE) {
        let world =
            (family.alone)(Wanted::Named(&format!("{}{SEPARATOR}{features}", family.name))).pop();
        let names = || family.alone().into_iter().map(|world| world.name);
        world.ok_or_else(|| Failure::Usage(unknown("world", name, names())))
    } else {
        family.generated()?.world(features)
    };
    // The leak is bounded, because a command names only one scenario.
    Some(world.map(|world| &*Box::leak(Box::new(world))))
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
