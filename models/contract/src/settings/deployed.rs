//! Derives the configuration that nodes run from the settings in a cluster file. Nodes,
//! `check ask --cluster` and the generated scenarios all use this code, so the configuration that
//! is checked is the one that is deployed.

use super::checked::{Checked, CheckedDesign, Unchecked};
use super::limits::{Faults, Limit, withheld};
use super::{Configured, Misfit, Setting, Table, Unfit};

/// A protocol that nodes run.
pub trait Deployed: Configured {
    /// Its name in cluster files.
    const PROTOCOL: &'static str;

    /// The settings of models only. A cluster file cannot name them.
    const ABSENT: &'static [&'static str];

    /// Its rows in the table of designs.
    const DESIGNS: &'static [Design<Self>] = &[];

    /// The combinations of settings for which `check` demands the guarantees.
    const CHECKED: Checked;

    /// The conditions under which a checked design or a preset gives up a guarantee, in groups.
    const LIMITS: &'static [&'static [Limit<Self>]];

    /// The settings outside those designs that are known to lose data. Nodes warn about them.
    const HAZARDS: &'static [Limit<Self>] = &[];

    /// The configuration of so many nodes, before a cluster file chooses anything.
    fn of_nodes(nodes: u8) -> Self;

    /// The same configuration with the defaults that depend on other settings. The file names the
    /// settings in `chosen`.
    ///
    /// # Errors
    /// With a setting that nodes do not run together with the others.
    fn completed(self, nodes: u8, chosen: &[&str]) -> Result<Self, Unfit>;

    /// The same configuration with sizes that the few updates and ticks of a model reach. No
    /// mechanism is switched off.
    #[must_use]
    fn scaled_down(self) -> Self;

    /// Every guarantee that this configuration gives up under `faults`, once for each hazard and
    /// each limit that applies.
    fn withheld(&self, faults: &Faults) -> Vec<GivenUp> {
        withheld(Self::hazards_and_limits(), self, faults)
    }

    /// Whether no hazard and no limit withholds `guarantee` under `faults`.
    fn guarantees(&self, guarantee: &str, faults: &Faults) -> bool {
        !Self::hazards_and_limits().any(|it| it.withholds(guarantee, self, faults))
    }

    /// [`Self::HAZARDS`], and then [`Self::LIMITS`].
    #[must_use]
    fn hazards_and_limits() -> impl Iterator<Item = &'static Limit<Self>> {
        Self::HAZARDS.iter().chain(Self::LIMITS.iter().copied().flatten())
    }

    /// The guarantees of the default settings that this configuration gives up, each with one
    /// reason. Nodes warn about them.
    fn gives_up(&self) -> Vec<GivenUp>;
}

/// A well-known design of replication: a name for some settings of a protocol. The table of
/// `check`, `ask` and `node demo` all use this value.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Design<C> {
    /// Its name on command lines, such as `semi-synchronous`.
    pub name: &'static str,
    /// The heading of its row.
    pub title: &'static str,
    /// The settings that decide its guarantees, in sentences.
    pub about: &'static str,
    /// The configuration.
    pub settings: C,
}

impl<C> Design<C> {
    /// The design with these fields.
    pub const fn new(
        name: &'static str,
        title: &'static str,
        about: &'static str,
        settings: C,
    ) -> Self {
        Self { name, title, about, settings }
    }
}

/// A promise that a setting gives up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GivenUp {
    /// The name of the promised property.
    pub property: &'static str,
    /// The name of the setting.
    pub setting: &'static str,
    /// A scenario that shows what can go wrong.
    pub scenario: &'static str,
    /// The condition in words, to follow "if". It may be empty.
    pub when: &'static str,
}

impl GivenUp {
    /// The first of the `causes` that holds, each with its setting and scenario.
    #[must_use]
    pub fn first(
        property: &'static str,
        causes: &[(bool, &'static str, &'static str)],
    ) -> Option<Self> {
        let &(_, setting, scenario) = causes.iter().find(|(holds, ..)| *holds)?;
        Some(Self { property, setting, scenario, when: "" })
    }
}

/// The reader of a [`Deployed`] protocol's settings.
pub struct Deployment<C: 'static> {
    /// Its name in cluster files.
    pub protocol: &'static str,
    /// Its rows in the table of designs.
    pub designs: Vec<Design<C>>,
    /// [`Deployed::CHECKED`].
    pub checked: Checked,
    /// [`Deployed::LIMITS`].
    pub limits: &'static [&'static [Limit<C>]],
    /// [`Deployed::HAZARDS`].
    pub hazards: &'static [Limit<C>],
    /// [`Deployed::gives_up`].
    pub gives_up: fn(&C) -> Vec<GivenUp>,
    /// [`Deployed::withheld`].
    pub withheld: fn(&C, &Faults) -> Vec<GivenUp>,
    /// The settings that a cluster file can name.
    table: Table<C>,
    /// All settings, including those of models only.
    whole: Table<C>,
    of_nodes: fn(u8) -> C,
    completed: fn(C, u8, &[&str]) -> Result<C, Unfit>,
    scaled_down: fn(C) -> C,
}

impl<C: Deployed> Deployment<C> {
    /// The reader for `C`.
    #[must_use]
    pub fn of() -> Self {
        let mut table = C::table();
        table.settings.retain(|setting| !C::ABSENT.contains(&setting.name));
        Self {
            protocol: C::PROTOCOL,
            designs: C::DESIGNS.to_vec(),
            table,
            whole: C::table(),
            of_nodes: C::of_nodes,
            completed: C::completed,
            scaled_down: C::scaled_down,
            gives_up: C::gives_up,
            withheld: C::withheld,
            checked: C::CHECKED,
            limits: C::LIMITS,
            hazards: C::HAZARDS,
        }
    }
}

impl<C: Clone + PartialEq + 'static> Deployment<C> {
    /// The settings that a cluster file can name.
    #[must_use]
    pub fn settings(&self) -> &[Setting<C>] {
        &self.table.settings
    }

    /// How `configuration` differs from the checked designs, unless it is one.
    #[must_use]
    pub fn unchecked(&self, configuration: &C) -> Option<Unchecked> {
        self.checked.unchecked(&self.whole, configuration)
    }

    /// Whether `design` allows this value of a setting.
    #[must_use]
    pub fn allows(&self, design: &CheckedDesign, (name, value): (&str, &str)) -> bool {
        self.whole.find(name).is_some_and(|setting| {
            setting.is_size
                || self.checked.allows(design, (name, value), &setting.text(&self.whole.usual))
        })
    }

    /// The configuration that so many nodes run with the `chosen` names and values.
    ///
    /// # Errors
    /// With the first setting that is wrong. The problem is a predicate of its value: "does not
    /// fit: …".
    pub fn read(&self, nodes: u8, chosen: &[(&str, &str)]) -> Result<C, Misfit> {
        let with = |predicate: &'static str| {
            move |misfit: Misfit| Misfit {
                problem: format!("{predicate}: {}", misfit.problem),
                ..misfit
            }
        };
        let said = self.table.choose_over((self.of_nodes)(nodes), chosen.iter().copied());
        let said = said.map_err(with("is not possible"))?;
        let names: Vec<_> = chosen.iter().map(|(name, _)| *name).collect();
        (self.completed)(said.clone(), nodes, &names)
            .map_err(|unfit| self.table.misfit(&said, unfit))
            .and_then(|of| self.table.check(&of).map(|()| of))
            .map_err(with("does not fit"))
    }

    /// The same, [scaled down](Deployed::scaled_down) for a model.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub fn model(&self, nodes: u8, chosen: &[(&str, &str)]) -> Result<C, Misfit> {
        self.read(nodes, chosen).map(self.scaled_down)
    }
}

impl<C> std::fmt::Debug for Deployment<C> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Deployment").field("protocol", &self.protocol).finish_non_exhaustive()
    }
}
