//! The information that this package needs about a protocol: its configurations, and the sections
//! of its specification.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;

use holdfast_contract::settings::{Deployed, Deployment, Misfit, Table};
use holdfast_contract::vocabulary::Request;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::json::variants;
use crate::machine::{Encode, Machine, Recordable, Typed, encode};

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

/// The description of a protocol from which a [`Specification`] is built.
pub struct Description<P> {
    /// The sections of the protocol's specification, in order.
    pub sections: &'static [Section],
    /// All settings of the protocol, including those that only models have.
    pub table: Table<P>,
    /// Configurations that are worth trying, such as those of its scenarios.
    pub examples: Vec<P>,
    /// Adds what nodes configure outside the table, such as deadlines.
    pub completed: fn(P) -> P,
    /// Whether nodes pass a request on to their replica.
    pub supports: fn(&P, &Request) -> bool,
    /// Turns the JSON of a durable state into an object with the fields that the specification
    /// lists.
    pub disk: fn(Value) -> Value,
}

impl<P> fmt::Debug for Description<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Description").field("sections", &self.sections).finish_non_exhaustive()
    }
}

trait Configure {
    fn machine(&self, configuration: &Configuration) -> Result<Rc<dyn Machine>, Misfit>;
    fn is_for_nodes(&self, configuration: &Configuration) -> bool;
    fn examples(&self) -> BTreeSet<Configuration>;
}

struct Deployable<P: 'static> {
    description: Description<P>,
    deployment: Deployment<P>,
}

impl<P: Recordable + Deployed> Deployable<P> {
    fn read(&self, Configuration { replicas, settings }: &Configuration) -> Result<P, Misfit> {
        let (table, defaults) = (&self.description.table, self.deployment.read(*replicas, &[])?);
        let chosen = settings.iter().map(|(name, value)| (&**name, value.clone()));
        // The table's own defaults are those of models, so every setting is named.
        let mut all: BTreeMap<_, _> =
            table.settings.iter().map(|it| (it.name, it.text(&defaults))).collect();
        all.extend(chosen);
        table.read(all.iter().map(|(name, value)| (*name, &**value)))
    }
}

impl<P: Recordable + Deployed> Configure for Deployable<P> {
    fn machine(&self, configuration: &Configuration) -> Result<Rc<dyn Machine>, Misfit> {
        let Description { completed, supports, .. } = self.description;
        Ok(Rc::new(Typed { protocol: completed(self.read(configuration)?), supports }))
    }

    fn is_for_nodes(&self, configuration: &Configuration) -> bool {
        let chosen =
            Vec::from_iter(configuration.settings.iter().map(|(name, value)| (&**name, &**value)));
        self.read(configuration)
            .is_ok_and(|it| self.deployment.read(it.replicas(), &chosen).is_ok())
    }

    fn examples(&self) -> BTreeSet<Configuration> {
        let table = &self.description.table;
        let spelt = |example: &P| {
            let replicas = table.find(REPLICAS)?.text(example).parse().ok()?;
            let defaults = self.deployment.read(replicas, &[]).ok()?;
            let differing =
                table.settings.iter().filter(|it| it.text(example) != it.text(&defaults));
            Some(Configuration {
                replicas,
                settings: differing.map(|it| (it.name.to_owned(), it.text(example))).collect(),
            })
        };
        self.description.examples.iter().filter_map(spelt).collect()
    }
}

/// A protocol whose types are hidden.
pub struct Specification {
    /// The sections of its page, followed by [`Section::OTHER_SETTINGS`] and [`Section::MODELS`].
    pub sections: Vec<Section>,
    pub(crate) disk: fn(Value) -> Value,
    pub(crate) encode: Encode,
    /// The names of the variants of its messages.
    pub(crate) messages: &'static [&'static str],
    configure: Box<dyn Configure>,
}

impl Specification {
    /// Hides the types of a protocol.
    #[must_use]
    pub fn new<P: Recordable + Deployed>(description: Description<P>) -> Self {
        Self {
            sections: [description.sections, &[Section::OTHER_SETTINGS, Section::MODELS]].concat(),
            disk: description.disk,
            encode: encode::<P::Message>,
            messages: variants::<P::Message>(),
            configure: Box::new(Deployable { description, deployment: Deployment::of() }),
        }
    }

    pub(crate) fn machine(&self, configuration: &Configuration) -> Result<Rc<dyn Machine>, Misfit> {
        self.configure.machine(configuration)
    }

    pub(crate) fn examples(&self) -> BTreeSet<Configuration> {
        self.configure.examples()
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
        let is_refused = !self.configure.is_for_nodes(configuration);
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

impl fmt::Debug for Specification {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Specification").field("sections", &self.sections).finish_non_exhaustive()
    }
}
