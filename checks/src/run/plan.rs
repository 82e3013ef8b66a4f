//! Decides what a run checks, and which families come first.

use std::collections::BTreeSet;

use crate::progress::announce;
use holdfast_cluster::Tier;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::GENERATED;
use holdfast_scenarios::single_replica::SINGLE_REPLICA;

use super::deliveries::Deliveries;
use super::exploring::Exploring;
use crate::catalog::{AnyScenario, Family, family, find};
use crate::change::{Changed, Sources, reaching};
use crate::error::Failure;
use crate::explore::Storage;
use crate::filter::{namesakes, search};
use crate::outcome::Outcome;
use crate::outcome::differences::{Difference, differences};
use crate::partition::Partition;
use crate::resources::{Limits, Tiers};

/// Whose protocols a run checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Owner {
    Holdfast,
    /// A package outside this project. It has no test vectors, and its scenarios may be of any
    /// size.
    User,
}

/// What the user has asked for. The flags of `check run` describe the fields.
#[derive(Default)]
pub(crate) struct Options<'a> {
    pub(crate) filter: Option<&'a str>,
    pub(crate) tiers: Tiers,
    pub(crate) partition: Option<Partition>,
    pub(crate) limits: Limits,
    pub(crate) fail_fast: bool,
    pub(crate) accept: Option<&'a [String]>,
    pub(crate) since: Option<&'a str>,
    /// Whether Stateright repeats every scenario.
    pub(crate) confirms_all: bool,
    /// Whether a violation goes to standard error as soon as it is found.
    pub(crate) announces: bool,
}

pub(crate) struct Plan<'a> {
    pub(crate) families: &'a [Family],
    pub(crate) owner: Owner,
    pub(crate) sources: Option<&'a Sources>,
    pub(crate) options: Options<'a>,
    pub(crate) storage: Storage,
    pub(crate) scenarios: Vec<&'a AnyScenario>,
    /// The families whose generated scenarios are explored.
    pub(crate) generating: Vec<&'a Family>,
    /// The families that get the single-replica check.
    pub(crate) isolating: Vec<&'a Family>,
    /// The families whose packages differ from the last commit.
    edited: Vec<&'static str>,
    /// Those among them whose refinement mapping differs.
    remapped: Vec<&'static str>,
    /// The scenarios that are recorded to reach an edited function which most others do not reach.
    pub(super) reaching: BTreeSet<String>,
    pub(super) deliveries: Deliveries,
}

impl<'a> Plan<'a> {
    pub(crate) fn new(
        (families, owner): (&'a [Family], Owner),
        sources: Option<&'a Sources>,
        options: Options<'a>,
    ) -> Result<Self, Failure> {
        let mut plan = Self {
            families,
            owner,
            sources,
            options,
            storage: Storage::PLAIN,
            scenarios: Vec::new(),
            generating: Vec::new(),
            isolating: Vec::new(),
            edited: Vec::new(),
            remapped: Vec::new(),
            reaching: BTreeSet::new(),
            deliveries: Deliveries::default(),
        };
        match (
            plan.options.accept,
            plan.options.filter.and_then(|it| it.strip_suffix(SINGLE_REPLICA)),
        ) {
            (Some(names @ [_, ..]), _) => plan.select_named(names)?,
            (_, Some(family)) => plan.select_single_replica(family)?,
            (_, None) if plan.seed().is_some() => {}
            (_, None) => plan.select_by_filter()?,
        }
        plan.find_edits();
        plan.deliveries = Deliveries::of(plan.delivering());
        Ok(plan)
    }

    /// The one random run that the filter names, such as `single-leader:seed=17`.
    pub(super) fn seed(&self) -> Option<(&'a Family, RandomRuns, u64)> {
        RandomRuns::named(self.families, self.options.filter?)
    }

    fn select_named(&mut self, names: &[String]) -> Result<(), Failure> {
        self.scenarios =
            names.iter().map(|it| find(self.families, it)).collect::<Result<_, _>>()?;
        self.scenarios.sort_by_key(|entry| (entry.family, entry.section, entry.name));
        self.scenarios.dedup_by_key(|entry| entry.name);
        Ok(())
    }

    fn select_single_replica(&mut self, name: &str) -> Result<(), Failure> {
        self.isolating = match name {
            "" => self.families.iter().collect(),
            name => vec![family(self.families, name)?],
        };
        if self
            .isolating
            .iter()
            .flat_map(|it| it.single_replica_cases())
            .any(|it| self.options.tiers.include(it.tier))
        {
            return Ok(());
        }
        Err(Failure::Usage(format!(
            "\"{name}{SINGLE_REPLICA}\" has no single-replica check in this tier"
        )))
    }

    fn select_by_filter(&mut self) -> Result<(), Failure> {
        let (Options { filter, tiers, partition, .. }, all) = (&self.options, self.families);
        let named = |everything| match filter.filter(|it| *it != everything) {
            None => all.iter().collect(),
            Some(name) => Vec::from_iter(family(all, name).ok()),
        };
        (self.isolating, self.generating) = (named(""), named(GENERATED));
        self.generating.retain(|it| it.generated().is_some());
        let matching = if *filter == Some(GENERATED) { Vec::new() } else { search(all, *filter)? };
        self.scenarios = matching.iter().copied().filter(|it| tiers.include(it.tier)).collect();
        if self.scenarios.is_empty() && self.whole().is_empty() && self.generating.is_empty() {
            let count = matching.len();
            return Err(Failure::Usage(format!(
                "{count} scenarios match, but none is in this tier: add --tier all"
            )));
        }
        namesakes(*filter, &self.scenarios).inspect(|it| announce(it));
        self.scenarios.retain(|entry| partition.is_none_or(|it| it.has(entry.name)));
        Ok(())
    }

    fn find_edits(&mut self) {
        let mut covered = self.covered();
        if let Some(sources) = self.sources.filter(|_| self.scenarios.len().max(covered.len()) > 1)
            && let Ok(changed) = Changed::below(&sources.root)
            && changed.files().next().is_some()
        {
            covered
                .retain(|family| sources.package_of(family).is_some_and(|it| changed.touches(it)));
            self.edited = covered.iter().map(|it| it.name).collect();
            covered.retain(|family| {
                sources.package_of(family).is_some_and(|it| changed.touches(&it.join("src/proof")))
            });
            self.remapped = covered.iter().map(|it| it.name).collect();
            self.reaching = reaching(&sources.root, &changed);
        }
    }

    /// The families that the run covers, at least in part.
    pub(super) fn covered(&self) -> Vec<&'a Family> {
        let has_scenario = |name| self.scenarios.iter().any(|it| it.family == name);
        self.families
            .iter()
            .filter(|it| has_scenario(it.name) || self.has_stages_of(it.name))
            .collect()
    }

    /// The families that the run covers in every stage.
    pub(super) fn whole(&self) -> Vec<&'a Family> {
        let Options { filter, tiers, .. } = self.options;
        let has_table =
            |it: &Family| filter.is_none() && tiers.include(Tier::Quick) && !it.designs.is_empty();
        let is_whole = |it: &&Family| {
            self.owner == Owner::User && (!self.scenarios.is_empty() || has_table(it))
                || self.generating.iter().any(|generating| generating.name == it.name)
        };
        self.isolating.iter().copied().filter(is_whole).collect()
    }

    /// The built-in families whose rows of the table the run covers in `tier`, or `only` one.
    pub(super) fn tabled(&self, tier: Tier, only: Option<&str>) -> Vec<&'a Family> {
        let is_covered = self.owner == Owner::Holdfast && self.options.tiers.include(tier);
        let mut families = self.whole();
        families.retain(|it| is_covered && only.is_none_or(|only| only == it.name));
        families
    }

    /// The families that have to deliver all they send. A part of a stage is not expected to.
    pub(super) fn delivering(&self) -> &[&'a Family] {
        let is_whole = self.options.partition.is_none() && self.options.tiers.include(Tier::Quick);
        if is_whole { &self.isolating } else { &[] }
    }

    fn has_stages_of(&self, family: &str) -> bool {
        self.generating.iter().chain(&self.isolating).any(|it| it.name == family)
    }

    /// `--accept` and `--since` check every proof, and a user's scenarios need not cite theirs.
    pub(super) fn needs_all_theorems(&self, family: &str) -> bool {
        let Options { accept, since, .. } = self.options;
        accept.is_some()
            || since.is_some()
            || self.owner == Owner::User
            || self.has_stages_of(family)
    }

    pub(super) fn is_edited(&self, family: &str) -> bool {
        self.edited.contains(&family)
    }

    pub(super) fn is_remapped(&self, family: &str) -> bool {
        self.remapped.contains(&family)
    }

    pub(super) fn edited_first(&self, families: &[&'a Family]) -> Vec<&'a Family> {
        let mut ordered = families.to_vec();
        ordered.sort_by_key(|it| !self.is_edited(it.name));
        ordered
    }

    /// The place of `family` in reports.
    pub(super) fn position(&self, family: &str) -> Option<usize> {
        self.families.iter().position(|it| it.name == family)
    }

    pub(super) fn threads(&self) -> usize {
        self.options.limits.of_a_question().threads
    }

    pub(super) fn exploring(&self) -> Exploring<'_> {
        let (Options { limits, fail_fast, accept, announces, .. }, is_users) =
            (&self.options, self.owner == Owner::User);
        Exploring {
            limits,
            fail_fast: *fail_fast,
            reports_progressively: *announces,
            is_guided: is_users && accept.is_none() && !limits.full,
            ends_early: is_users,
            storage: self.storage.clone(),
            deliveries: &self.deliveries,
        }
    }

    /// Returns the most serious violation among `outcomes`, and shows it to a user who is waiting.
    pub(super) fn announce<'o>(&self, outcomes: &'o [Outcome<'o>]) -> Option<Difference<'o>> {
        let gravest =
            differences(outcomes.iter()).into_iter().find(|it| it.gravity.is_violation())?;
        if self.options.announces {
            announce(&gravest.news());
        }
        Some(gravest)
    }
}
