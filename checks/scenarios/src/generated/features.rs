//! Defines the features that a generated scenario can combine, and sets of such features. A feature
//! is a value of a setting, or an event such as a crash.

use holdfast_cluster::definition::AnyDeployment;
use holdfast_cluster::interned;
use holdfast_contract::settings::checked::CheckedDesign;

use super::Repertoire;
use super::events::{Described, EVENTS, Event};
use crate::error::Failure;
use holdfast_text::unknown;

/// The weight of a client that writes once.
const WRITER: i8 = 3;

/// A bit set of one protocol's features.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Set(u128);

impl Set {
    pub(super) const EMPTY: Self = Self(0);

    pub(super) const fn of(feature: usize) -> Self {
        Self(1 << feature)
    }

    pub(super) const fn contains(self, feature: usize) -> bool {
        self.0 >> feature & 1 == 1
    }

    pub(super) const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(super) const fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    pub(super) const fn difference(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    pub(super) const fn is_subset(self, other: Self) -> bool {
        self.0 & !other.0 == 0
    }

    pub(super) const fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    /// Its subsets of `size` features.
    pub(super) fn subsets(self, size: usize) -> Vec<Self> {
        let Some(smaller) = size.checked_sub(1) else { return vec![Self::EMPTY] };
        let (mut later, mut subsets) = (self, Vec::new());
        while let Some(first) = later.next() {
            subsets
                .extend(later.subsets(smaller).into_iter().map(|rest| rest.union(Self::of(first))));
        }
        subsets
    }
}

/// The indices of its features, in order.
impl Iterator for Set {
    type Item = usize;

    fn next(&mut self) -> Option<usize> {
        let first = (self.0 != 0).then(|| self.0.trailing_zeros() as usize)?;
        self.0 &= self.0 - 1;
        Some(first)
    }
}

impl FromIterator<usize> for Set {
    fn from_iter<I: IntoIterator<Item = usize>>(features: I) -> Self {
        features.into_iter().fold(Self::EMPTY, |set, feature| set.union(Self::of(feature)))
    }
}

/// An event, or a value of a setting.
#[derive(Clone, Copy, Debug)]
pub(super) struct Feature {
    pub(super) name: &'static str,
    pub(super) what: What,
    /// The feature multiplies the number of states by about 2 to this power.
    weight: i8,
    /// The features that exclude it.
    pub(super) rivals: Set,
    /// The features that this one needs in order to take effect, as far as they are known without a
    /// trial.
    pub(super) needs: Set,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum What {
    Event(&'static Described),
    Setting(&'static str, &'static str),
}

impl What {
    const fn subject(self) -> &'static str {
        match self {
            Self::Event(event) => event.subject,
            Self::Setting(name, _) => name,
        }
    }
}

/// The settings of a checked design or a preset, as features.
#[derive(Clone, Copy, Debug)]
pub(super) struct DesignFeatures {
    pub(super) design: &'static CheckedDesign,
    /// The settings that choose it.
    required: Set,
    /// The settings that it allows, and all events.
    allowed: Set,
}

impl DesignFeatures {
    fn of(
        design: &'static CheckedDesign,
        all: &[(&'static str, What)],
        deployment: &AnyDeployment,
    ) -> Self {
        let (mut required, mut allowed) = (Set::EMPTY, Set::EMPTY);
        for (at, (_, what)) in all.iter().enumerate() {
            let What::Setting(name, value) = *what else {
                allowed = allowed.union(Set::of(at));
                continue;
            };
            if design.settings.contains(&(name, value)) {
                required = required.union(Set::of(at));
            }
            if (deployment.allows)(design, (name, value)) {
                allowed = allowed.union(Set::of(at));
            }
        }
        Self { design, required, allowed }
    }
}

/// All features of one protocol: its events, and then the values of its settings that nodes do not
/// have by default.
#[derive(Debug)]
pub(super) struct Features {
    all: Vec<Feature>,
    pub(super) designs: Vec<DesignFeatures>,
    pub(super) presets: Vec<DesignFeatures>,
    /// The combinations whose state spaces are infinite.
    endless: Vec<Set>,
    /// The weight of the scenario without features.
    weight: i8,
}

impl Features {
    pub(super) fn of(deployment: &AnyDeployment, repertoire: &Repertoire) -> Self {
        let all = Self::named(deployment, repertoire);
        assert!(all.len() <= u128::BITS as usize, "a set has a bit for each feature");
        let matching = |is_wanted: &dyn Fn(&'static str, What) -> bool| -> Set {
            (0..all.len()).filter(|at| is_wanted(all[*at].0, all[*at].1)).collect()
        };
        let feature = |&(name, what): &(&'static str, What)| {
            let is_event = |what| matches!(what, What::Event(_));
            let rivals = matching(&|other, of| {
                other != name && of.subject() == what.subject() && is_event(of) == is_event(what)
            });
            let is_for_it = |key: &str| key == name || !is_event(what) && key == what.subject();
            let listed = repertoire.needs.iter().find(|(key, _)| is_for_it(key));
            let needs = matching(&|other, of| match (what, of) {
                (What::Event(event), What::Event(of))
                    if event.event.needs().contains(&of.event) =>
                {
                    true
                }
                _ => listed.is_some_and(|(_, needs)| needs.contains(&other)),
            });
            let weight = match (repertoire.weights.iter().find(|(key, _)| *key == name), what) {
                (Some((_, weight)), _) => *weight,
                (None, What::Event(event)) => event.weight,
                (None, What::Setting(..)) => 0,
            };
            Feature { name, what, weight, rivals, needs }
        };
        let endless =
            repertoire.endless.iter().map(|names| matching(&|name, _| names.contains(&name)));
        let of_design = |design| DesignFeatures::of(design, &all, deployment);
        Self {
            all: all.iter().map(feature).collect(),
            designs: deployment.checked.designs.iter().map(of_design).collect(),
            presets: deployment.checked.presets.iter().map(of_design).collect(),
            endless: endless.collect(),
            weight: repertoire.weight,
        }
    }

    fn named(deployment: &AnyDeployment, repertoire: &Repertoire) -> Vec<(&'static str, What)> {
        let events = EVENTS.iter().filter(|event| repertoire.events.contains(&event.group));
        let mut all: Vec<_> = events.map(|event| (event.name, What::Event(event))).collect();
        let usual = (deployment.model)(repertoire.replicas, &[]).ok();
        for setting in &deployment.settings {
            let listed = repertoire.values.iter().find(|(name, _)| *name == setting.name);
            let values = match listed {
                Some((_, values)) => values,
                None if setting.names.is_empty() => &["1", "2"][..],
                None => &setting.names,
            };
            let usual = usual.as_ref().and_then(|usual| setting.get(usual));
            for value in values.iter().filter(|value| usual.as_deref() != Some(**value)) {
                let name = interned(&format!("{}={value}", setting.name));
                all.push((name, What::Setting(setting.name, value)));
            }
        }
        all
    }

    pub(super) fn all(&self) -> &[Feature] {
        &self.all
    }

    /// The events in `set`, with their indices.
    pub(super) fn events(&self, set: Set) -> impl Iterator<Item = (usize, &'static Described)> {
        set.filter_map(|at| match self.all[at].what {
            What::Event(event) => Some((at, event)),
            What::Setting(..) => None,
        })
    }

    /// The `wanted` events that the protocol has.
    pub(super) fn those(&self, wanted: &[Event]) -> Set {
        let events = self.events((0..self.all.len()).collect());
        events.filter(|(_, it)| wanted.contains(&it.event)).map(|(at, _)| at).collect()
    }

    pub(super) fn has(&self, set: Set, wanted: Event) -> bool {
        self.events(set).any(|(_, event)| event.event == wanted)
    }

    /// The settings in `set`, as names with values.
    pub(super) fn settings(&self, set: Set) -> Vec<(&'static str, &'static str)> {
        let setting = |at: usize| match self.all[at].what {
            What::Setting(name, value) => Some((name, value)),
            What::Event(_) => None,
        };
        set.filter_map(setting).collect()
    }

    /// Each setting, with the settings that it needs.
    pub(super) fn each_setting(&self) -> Vec<Set> {
        let is_setting = |at: &usize| matches!(self.all[*at].what, What::Setting(..));
        let with_needs = |at: usize| self.all[at].needs.filter(is_setting).chain([at]).collect();
        (0..self.all.len()).filter(is_setting).map(with_needs).collect()
    }

    /// Those of [`Self::each_setting`] that `design` allows.
    pub(super) fn each_setting_in(&self, design: DesignFeatures) -> Vec<Set> {
        let mut each = self.each_setting();
        each.retain(|it| it.is_subset(design.allowed));
        each
    }

    /// `set` with the settings that choose the first design that allows it. For example,
    /// `election=anyone` is checked only together with another value of `ack`.
    pub(super) fn in_a_design(&self, set: Set) -> Set {
        let Some(design) = self.designs.iter().find(|it| set.is_subset(it.allowed)) else {
            return set;
        };
        let is_open = |at: &usize| self.all[*at].rivals.intersection(set) == Set::EMPTY;
        set.union(design.required.filter(is_open).collect())
    }

    /// Whether no feature in `set` excludes another one.
    pub(super) fn fit(&self, mut set: Set) -> bool {
        let all = set;
        set.all(|at| self.all[at].rivals.intersection(all) == Set::EMPTY)
    }

    /// About the binary logarithm of the number of states in the scenario of `set`.
    pub(super) fn weight(&self, set: Set) -> i8 {
        if self.endless.iter().any(|endless| endless.is_subset(set)) {
            return i8::MAX;
        }
        let events: Vec<_> = self.events(set).map(|(_, event)| *event).collect();
        let without_writer = if Event::have_a_writer(&events) { 0 } else { WRITER };
        set.fold(self.weight - without_writer, |sum, at| sum.saturating_add(self.all[at].weight))
    }

    /// The names of the features in `set`, with `+` between them.
    pub(super) fn spelt(&self, set: Set) -> String {
        set.map(|at| self.all[at].name).collect::<Vec<_>>().join("+")
    }

    /// Parses the output of [`Self::spelt`].
    pub(super) fn read(&self, names: &str) -> Result<Set, Failure> {
        let find = |name: &str| {
            self.all.iter().position(|feature| feature.name == name).ok_or_else(|| {
                Failure::Usage(unknown(
                    "feature",
                    name,
                    self.all.iter().map(|feature| feature.name),
                ))
            })
        };
        names.split('+').filter(|name| !name.is_empty()).map(find).collect()
    }
}
