//! Generated scenarios are small scenarios that combine a few features, within the checked designs
//! of a protocol.
//!
//! A *feature* is either a value of a setting or an event. An event is a fault, a kind of request,
//! a prepared initial state, or an action of an operator. A scenario is named after its features,
//! for example `single-leader:join+read+read=lease=1/3`. It checks every property that its
//! configuration guarantees under its faults.
//!
//! `events` lists the events, and `sketch` and `setup` turn a set of features into a scenario.
//! `trial` looks for a run in which all of these features take effect. `plan` chooses scenarios
//! until every pair or triple of features has taken effect together in at least one of them.
//! `drawn` makes the large scenario of a random run from a seed, and `random` takes that run.

mod drawn;
mod events;
mod features;
mod generator;
mod plan;
pub mod random;
mod setup;
mod sketch;
mod trial;

use std::collections::BTreeSet;
use std::sync::Arc;

use holdfast_cluster::Tier;
use holdfast_cluster::definition::AnyDefinition;
use holdfast_cluster::erased::Erased;

pub(crate) use generator::{design_run, holding_cells};
use holdfast_cluster::definition::Repertoire;
pub use plan::Coverage;

use crate::error::Failure;
use crate::scenario::AnyScenario;
use events::Event;
use generator::{Generator, Judging};
use plan::Chosen;
use trial::{Memos, Trial};

/// The title of the section that lists the generated scenarios.
pub const SECTION: &str = "Generated worlds";

/// The word for all generated scenarios on command lines.
pub const GENERATED: &str = "generated";

/// The part of a name that marks a scenario for long random runs.
pub const EVERYTHING: &str = ":everything";

/// The character between the name of a protocol and the features of one of its scenarios.
pub const SEPARATOR: char = ':';

/// The title of the section that lists the scenarios of random runs.
pub const RANDOM_RUNS: &str = "Random runs";

/// What precedes the seed in the name of a random run, as in `single-leader:seed=17`.
pub const SEED: &str = "seed=";

/// The number of scenarios that [`Generated::walked`] returns.
const WALKED: u64 = 48;

/// The generated scenarios of one protocol.
#[derive(Clone)]
pub struct Generated(Arc<Generator>);

/// The scenarios of one tier, and what they cover.
pub struct Plan {
    /// Which combinations of features the scenarios cover.
    pub coverage: Coverage,
    of: Generated,
    tier: Tier,
    scenarios: Vec<Chosen>,
}

impl Plan {
    /// Builds the scenarios one at a time, because the thorough tier has too many to keep in
    /// memory.
    pub fn scenarios(&self) -> impl Iterator<Item = AnyScenario> {
        self.scenarios
            .iter()
            .filter_map(|it| self.of.0.entry(it.features, &it.trial, self.tier).ok())
    }

    /// The coverage without the scenarios called `dropped`. The combinations that were counted for
    /// them become too large.
    #[must_use]
    pub fn coverage_without(&self, dropped: &[&str]) -> Coverage {
        let features = self.of.0.features();
        let sets =
            dropped.iter().filter_map(|name| features.read(name.split_once(SEPARATOR)?.1).ok());
        let (sets, mut coverage) = (BTreeSet::from_iter(sets), self.coverage.clone());
        for scenario in self.scenarios.iter().filter(|it| sets.contains(&it.features)) {
            scenario
                .covers
                .iter()
                .for_each(|combination| coverage.withdraw(*combination, features));
        }
        coverage
    }
}

impl Generated {
    pub(crate) fn of(definition: &'static AnyDefinition) -> Option<Self> {
        Some(Self(Arc::new(Generator::new(definition)?)))
    }

    /// The names of all features.
    #[must_use]
    pub fn features(&self) -> Vec<&'static str> {
        self.0.features().all().iter().map(|feature| feature.name).collect()
    }

    /// Chooses scenarios for every pair of features in the quick tier, and for every triple in the
    /// thorough one. The same handlers always give the same plan.
    #[must_use]
    pub fn plan(&self, tier: Tier) -> Plan {
        let (scenarios, coverage) = plan::plan(&self.0, tier);
        Plan { coverage, of: self.clone(), tier, scenarios }
    }

    /// The scenarios of the first random runs. They are too large to exhaust.
    #[must_use]
    pub fn walked(&self) -> Vec<AnyScenario> {
        self.walked_by(Judging::Guaranteed)
    }

    /// Like [`Self::walked`], but checks only `property`, wherever it is guaranteed.
    #[must_use]
    pub fn walked_judging(&self, property: &str) -> Vec<AnyScenario> {
        self.walked_by(Judging::Only(&[property]))
    }

    fn walked_by(&self, judging: Judging<'_>) -> Vec<AnyScenario> {
        (0..WALKED).map(|seed| self.drawn(seed, judging)).collect()
    }

    fn drawn(&self, seed: u64, judging: Judging<'_>) -> AnyScenario {
        self.0.drawn_entry(seed, judging, None)
    }

    /// The scenario with these features, whose names have `+` between them. `seed=17` is the
    /// scenario of that random run.
    ///
    /// # Errors
    /// If there is no such feature, or no checked design has the features together.
    pub fn scenario(&self, features: &str) -> Result<AnyScenario, Failure> {
        if let Some(seed) = random::seed(features) {
            return Ok(self.drawn(seed?, Judging::Guaranteed));
        }
        let set = self.0.features().read(features)?;
        let is_walked = self.0.features().has(set, Event::Everything);
        let trial = if is_walked {
            Trial::default()
        } else {
            self.0.trial(set, trial::PATIENT, &mut Memos::default()).map_err(Failure::Usage)?
        };
        self.0.entry(set, &trial, Tier::Quick).map_err(Failure::Usage)
    }
}

/// One named configuration of `replicas` replicas for each value of each setting that nodes accept.
/// Each also has the other settings that the value needs in order to take effect.
#[must_use]
pub fn with_each_setting(
    definition: &'static AnyDefinition,
    replicas: u8,
) -> Vec<(String, Erased)> {
    let Some(generator) = Generator::new(definition) else { return Vec::new() };
    let configured = |set| {
        Some((generator.features().spelt(set), generator.protocol(set, (replicas, replicas)).ok()?))
    };
    let distinct = BTreeSet::from_iter(generator.features().each_setting());
    distinct.into_iter().filter_map(configured).collect()
}
