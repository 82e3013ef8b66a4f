//! Decides what a run checks, and which protocols come first.

use std::collections::BTreeSet;

use crate::progress::announce;
use holdfast_cluster::Tier;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::GENERATED;
use holdfast_scenarios::single_replica::SINGLE_REPLICA;

use super::deliveries::Deliveries;
use super::exploring::Exploring;
use crate::catalog::{AnyProtocol, AnyScenario, find, find_protocol};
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
    pub(crate) protocols: &'a [AnyProtocol],
    pub(crate) owner: Owner,
    pub(crate) sources: Option<&'a Sources>,
    pub(crate) options: Options<'a>,
    pub(crate) storage: Storage,
    pub(crate) scenarios: Vec<&'a AnyScenario>,
    /// The protocols whose generated scenarios are explored.
    pub(crate) generating: Vec<&'a AnyProtocol>,
    /// The protocols that get the single-replica check.
    pub(crate) isolating: Vec<&'a AnyProtocol>,
    /// The protocols whose packages differ from the last commit.
    edited: Vec<&'static str>,
    /// Those among them whose refinement mapping differs.
    remapped: Vec<&'static str>,
    /// The scenarios that are recorded to reach an edited function which most others do not reach.
    pub(super) reaching: BTreeSet<String>,
    pub(super) deliveries: Deliveries,
}

impl<'a> Plan<'a> {
    pub(crate) fn new(
        (protocols, owner): (&'a [AnyProtocol], Owner),
        sources: Option<&'a Sources>,
        options: Options<'a>,
    ) -> Result<Self, Failure> {
        let mut plan = Self {
            protocols,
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
            (_, Some(protocol)) => plan.select_single_replica(protocol)?,
            (_, None) if plan.seed().is_some() => {}
            (_, None) => plan.select_by_filter()?,
        }
        plan.find_edits();
        plan.deliveries = Deliveries::of(plan.delivering());
        Ok(plan)
    }

    /// The one random run that the filter names, such as `single-leader:seed=17`.
    pub(super) fn seed(&self) -> Option<(&'a AnyProtocol, RandomRuns, u64)> {
        RandomRuns::named(self.protocols, self.options.filter?)
    }

    fn select_named(&mut self, names: &[String]) -> Result<(), Failure> {
        self.scenarios =
            names.iter().map(|it| find(self.protocols, it)).collect::<Result<_, _>>()?;
        self.scenarios.sort_by_key(|entry| (entry.protocol, entry.section, entry.name));
        self.scenarios.dedup_by_key(|entry| entry.name);
        Ok(())
    }

    fn select_single_replica(&mut self, name: &str) -> Result<(), Failure> {
        self.isolating = match name {
            "" => self.protocols.iter().collect(),
            name => vec![find_protocol(self.protocols, name)?],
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
        let (Options { filter, tiers, partition, .. }, all) = (&self.options, self.protocols);
        let named = |everything| match filter.filter(|it| *it != everything) {
            None => all.iter().collect(),
            Some(name) => Vec::from_iter(find_protocol(all, name).ok()),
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
            covered.retain(|protocol| {
                sources.package_of(protocol).is_some_and(|it| changed.touches(it))
            });
            self.edited = covered.iter().map(|it| it.name).collect();
            covered.retain(|protocol| {
                sources
                    .package_of(protocol)
                    .is_some_and(|it| changed.touches(&it.join("src/proof")))
            });
            self.remapped = covered.iter().map(|it| it.name).collect();
            self.reaching = reaching(&sources.root, &changed);
        }
    }

    /// The protocols that the run covers, at least in part.
    pub(super) fn covered(&self) -> Vec<&'a AnyProtocol> {
        let has_scenario = |name| self.scenarios.iter().any(|it| it.protocol == name);
        self.protocols
            .iter()
            .filter(|it| has_scenario(it.name) || self.has_stages_of(it.name))
            .collect()
    }

    /// The protocols that the run covers in every stage.
    pub(super) fn whole(&self) -> Vec<&'a AnyProtocol> {
        let Options { filter, tiers, .. } = self.options;
        let has_table = |it: &AnyProtocol| {
            filter.is_none() && tiers.include(Tier::Quick) && !it.designs.is_empty()
        };
        let is_whole = |it: &&AnyProtocol| {
            self.owner == Owner::User && (!self.scenarios.is_empty() || has_table(it))
                || self.generating.iter().any(|generating| generating.name == it.name)
        };
        self.isolating.iter().copied().filter(is_whole).collect()
    }

    /// The built-in protocols whose rows of the table the run covers in `tier`, or `only` one.
    pub(super) fn tabled(&self, tier: Tier, only: Option<&str>) -> Vec<&'a AnyProtocol> {
        let is_covered = self.owner == Owner::Holdfast && self.options.tiers.include(tier);
        let mut protocols = self.whole();
        protocols.retain(|it| is_covered && only.is_none_or(|only| only == it.name));
        protocols
    }

    /// The protocols that have to deliver all they send. A part of a stage is not expected to.
    pub(super) fn delivering(&self) -> &[&'a AnyProtocol] {
        let is_whole = self.options.partition.is_none() && self.options.tiers.include(Tier::Quick);
        if is_whole { &self.isolating } else { &[] }
    }

    fn has_stages_of(&self, protocol: &str) -> bool {
        self.generating.iter().chain(&self.isolating).any(|it| it.name == protocol)
    }

    /// `--accept` and `--since` check every proof, and a user's scenarios need not cite theirs.
    pub(super) fn needs_all_theorems(&self, protocol: &str) -> bool {
        let Options { accept, since, .. } = self.options;
        accept.is_some()
            || since.is_some()
            || self.owner == Owner::User
            || self.has_stages_of(protocol)
    }

    pub(super) fn is_edited(&self, protocol: &str) -> bool {
        self.edited.contains(&protocol)
    }

    pub(super) fn is_remapped(&self, protocol: &str) -> bool {
        self.remapped.contains(&protocol)
    }

    pub(super) fn edited_first(&self, protocols: &[&'a AnyProtocol]) -> Vec<&'a AnyProtocol> {
        let mut ordered = protocols.to_vec();
        ordered.sort_by_key(|it| !self.is_edited(it.name));
        ordered
    }

    /// The place of `protocol` in reports.
    pub(super) fn position(&self, protocol: &str) -> Option<usize> {
        self.protocols.iter().position(|it| it.name == protocol)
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
