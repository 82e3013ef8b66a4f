//! The information that this module needs about a protocol: its configurations, and the sections
//! of its specification.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_cluster::definition::{AnyDefinition, AnyDeployment};
use holdfast_cluster::erased::Erased;
use holdfast_contract::protocol::Protocol;
use holdfast_contract::settings::{Misfit, Table};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::vectors::codec::{Codec, Encode, Recordable, encode};
use crate::vectors::json::variants;
use crate::vectors::replica::Machine;

/// The setting that [`Configuration::replicas`] stands for.
const REPLICAS: &str = "replicas";

/// A section of a specification. An implementer who has worked through it and those before can run
/// its cases.
#[derive(Clone, Copy, Debug)]
pub struct Section {
    /// The heading of the section.
    pub title: &'static str,
    /// The operations and messages that it introduces, and `restore` if it is about lost disks.
    pub introduces: &'static [&'static str],
    /// The settings that it describes, each with a value that is worth trying.
    pub settings: &'static [(&'static str, &'static str)],
}

impl Section {
    /// The section of cases with further settings of nodes. It follows those of the protocol's own
    /// page.
    pub const OTHER_SETTINGS: Self = Self::plain("Other settings");
    /// The last section, with settings that only models have. These cases only serve the behaviour
    /// diff.
    pub const MODELS: Self = Self::plain("Settings of models");

    const fn plain(title: &'static str) -> Self {
        Self { title, introduces: &[], settings: &[] }
    }
}

/// The size of a cluster, and its settings as far as they differ from the defaults of nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Configuration {
    /// The number of replicas. A controller does not count.
    pub replicas: u8,
    /// Names and values, as in a cluster file.
    pub settings: BTreeMap<String, String>,
}

/// A protocol that nodes run, with the sections of its specification.
pub struct Specification {
    /// The sections of its page, followed by [`Section::OTHER_SETTINGS`] and [`Section::MODELS`].
    pub sections: Vec<Section>,
    /// Adds what nodes configure outside the table of settings, such as deadlines.
    pub completed: fn(Erased) -> Erased,
    /// Turns the JSON of a durable state into an object with the fields that the specification
    /// lists.
    pub disk: fn(Value) -> Value,
    pub(crate) codec: Codec,
    pub(crate) encode: Encode,
    /// The names of the variants of its messages.
    pub(crate) messages: &'static [&'static str],
    definition: &'static AnyDefinition,
    table: &'static Table<Erased>,
    deployment: &'static AnyDeployment,
    examples: Vec<Erased>,
}

impl Specification {
    /// The specification of `P`. The `examples` are configurations that are worth trying.
    ///
    /// # Panics
    /// If nodes do not run the protocol.
    #[must_use]
    pub fn new<P: Recordable>(
        definition: &'static AnyDefinition,
        sections: &[Section],
        examples: Vec<Erased>,
    ) -> Self {
        Self {
            sections: [sections, &[Section::OTHER_SETTINGS, Section::MODELS]].concat(),
            completed: |it| it,
            disk: |it| it,
            codec: Codec::of::<P>(),
            encode: encode::<P::Message>,
            messages: variants::<P::Message>(),
            definition,
            table: definition.settings.as_ref().expect("a protocol of nodes has settings"),
            deployment: definition.deployment.as_ref().expect("nodes run the protocol"),
            examples,
        }
    }

    fn read(&self, Configuration { replicas, settings }: &Configuration) -> Result<Erased, Misfit> {
        let defaults = (self.deployment.read)(*replicas, &[])?;
        let chosen = settings.iter().map(|(name, value)| (&**name, value.clone()));
        // The table's own defaults are those of models, so every setting is named.
        let mut all: BTreeMap<_, _> =
            self.table.settings.iter().map(|it| (it.name, it.text(&defaults))).collect();
        all.extend(chosen);
        self.table.read(all.iter().map(|(name, value)| (*name, &**value)))
    }

    pub(crate) fn machine(&self, configuration: &Configuration) -> Result<Machine, Misfit> {
        let protocol = (self.completed)(self.read(configuration)?).unhashed();
        Ok(Machine { protocol, definition: self.definition })
    }

    fn is_for_nodes(&self, configuration: &Configuration) -> bool {
        let chosen =
            Vec::from_iter(configuration.settings.iter().map(|(name, value)| (&**name, &**value)));
        self.read(configuration)
            .is_ok_and(|it| (self.deployment.read)(it.replicas(), &chosen).is_ok())
    }

    pub(crate) fn examples(&self) -> BTreeSet<Configuration> {
        let spelt = |example: &Erased| {
            let replicas = self.table.find(REPLICAS)?.text(example).parse().ok()?;
            let defaults = (self.deployment.read)(replicas, &[]).ok()?;
            let differing =
                self.table.settings.iter().filter(|it| it.text(example) != it.text(&defaults));
            Some(Configuration {
                replicas,
                settings: differing.map(|it| (it.name.to_owned(), it.text(example))).collect(),
            })
        };
        self.examples.iter().filter_map(spelt).collect()
    }

    /// The index of the section that introduces an operation, a message or `restore`.
    pub(crate) fn section_of_word(&self, word: &str) -> usize {
        self.sections.iter().position(|it| it.introduces.contains(&word)).unwrap_or_default()
    }

    /// The indices of the sections that describe the settings of `configuration`.
    pub(crate) fn sections_of_settings(&self, configuration: &Configuration) -> BTreeSet<usize> {
        let models = self.sections.len() - 1;
        let describing = |name: &String| {
            let describes = |section: &Section| section.settings.iter().any(|(it, _)| it == name);
            self.sections.iter().position(describes).unwrap_or(models - 1)
        };
        let is_refused = !self.is_for_nodes(configuration);
        configuration
            .settings
            .keys()
            .map(describing)
            .chain(is_refused.then_some(models - 1..=models).into_iter().flatten())
            .collect()
    }

    /// The index of the section with this title.
    #[must_use]
    pub fn section(&self, title: &str) -> Option<usize> {
        self.sections.iter().position(|it| it.title == title)
    }
}
