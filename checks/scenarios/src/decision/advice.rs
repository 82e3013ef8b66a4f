//! Finds the smallest change to a configuration that makes a violated guarantee hold. Each
//! candidate change is verified by model-checking the changed configuration.
//!
//! Advice is found by trying each setting, because a fixed list of recommendations would go out of
//! date. For a real database, the description of that database supplies the possible changes and
//! their costs. The search stops after ten seconds (thirty for a real database, two with
//! `--only-small`, or as set by `--time`). After that, only changes that a theorem covers are
//! recommended. `--no-advice` skips the search.

use std::time::{Duration, Instant};

use holdfast_cluster::consistency::Guarantee;

use super::Decision;
use crate::ask::{Attempt, Way};
use crate::catalog::{AnyProtocol, Configuration, Setting};
use crate::explore::{Resources, SearchOptions, Sought, Supervisor};
use crate::verdict::Kind;

/// The settings that affect guarantees about updates, the most familiar first.
const OF_UPDATES: [&str; 15] = [
    "ack",
    "ack-timeout",
    "ack-means",
    "persistence",
    "eviction",
    "election",
    "truncation",
    "w",
    "versions",
    "register",
    "agreement",
    "deletion",
    "r",
    "fallback",
    "anti-entropy",
];
/// The settings that affect guarantees about reads.
const OF_READS: [&str; 10] = [
    "read",
    "snapshot",
    "visibility",
    "write-back",
    "r",
    "w",
    "versions",
    "agreement",
    "ack-means",
    "ack",
];

/// The witness that a write has ended.
const ACKNOWLEDGED: &str = "an-update-is-acknowledged";

/// The time limit for showing that one change does not help.
const SHORT: Duration = Duration::from_millis(300);

/// A change of settings that makes a violated guarantee hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cure {
    /// The changes, as their configuration writes them.
    pub written: Vec<String>,
    /// The known costs of the changes.
    pub costs: Vec<String>,
    /// For a product with a recipe: every step that the changed settings take.
    pub recipe: Option<String>,
    /// For a product: all settings after the change that differ from the defaults.
    pub settings: Vec<String>,
}

/// A search for settings under which a violated guarantee holds.
pub struct Search<'a> {
    protocol: &'a AnyProtocol,
    /// The violated guarantee.
    property: &'static str,
    /// A generated scenario that violates the guarantee.
    violated_in: &'a Attempt,
    resources: &'a Resources,
    /// When to give up.
    until: Instant,
}

impl<'a> Search<'a> {
    /// Prepares a search for settings under which `protocol` satisfies `property`. The search gives
    /// up at `until`.
    #[must_use]
    pub const fn new(
        protocol: &'a AnyProtocol,
        (property, violated_in): (&'static str, &'a Attempt),
        resources: &'a Resources,
        until: Instant,
    ) -> Self {
        Self { protocol, property, violated_in, resources, until }
    }

    /// The change of one setting that costs least, among those that are proved or decided in time.
    pub fn one_setting(&self, configuration: &Configuration) -> Option<Cure> {
        let price = self.price(configuration);
        if let Ok(safe) = configuration.with_usual("without")
            && safe != *configuration
            && self.keeps(&safe)
        {
            let written = vec!["keep all safeguards, by leaving out --without".to_owned()];
            return Some(Cure { written, ..Cure::default() });
        }
        let mut neighbours: Vec<_> = configuration.neighbours();
        neighbours.retain(|(_, it)| it.withheld().iter().all(|it| it.property != self.property));
        let settings: &[&str] =
            if Guarantee::called(self.property).is_some() { &OF_READS } else { &OF_UPDATES };
        settings.iter().find_map(|setting| {
            let changes = neighbours.iter().filter(|(change, _)| change.flag == *setting);
            let mut changes: Vec<_> = changes
                .filter(|(_, other)| self.may_keep(other))
                .map(|(change, other)| (self.price(other), change, other))
                .collect();
            changes.sort_by_key(|(price, ..)| *price);
            let (new, change, _) =
                changes.into_iter().find(|(.., other)| self.is_decided_so(other))?;
            let written = vec![format!("--{} {}", change.flag, change.value)];
            Some(Cure { written, costs: new.above(price).into_iter().collect(), ..Cure::default() })
        })
    }

    /// Whether the guarantee is shown to hold for `configuration` within the time limit.
    #[must_use]
    pub fn keeps(&self, configuration: &Configuration) -> bool {
        self.may_keep(configuration) && self.is_decided_so(configuration)
    }

    /// Runs the full check for a configuration that has passed [`Self::may_keep`].
    fn is_decided_so(&self, configuration: &Configuration) -> bool {
        let decision = Decision::about(self.protocol, configuration, &[self.property]);
        decision.is_ok_and(|mut decision| {
            decision.run(self.until.saturating_duration_since(Instant::now()), self.resources);
            decision.holds(self.property)
        })
    }

    /// Whether `configuration` is worth deciding. A proof takes no time, so it counts after the
    /// time is over, too.
    fn may_keep(&self, configuration: &Configuration) -> bool {
        let has_time = Instant::now() < self.until;
        self.is_proved(configuration) || has_time && !self.is_violated_again(configuration)
    }

    fn is_proved(&self, configuration: &Configuration) -> bool {
        configuration.proved().iter().any(|(name, _)| *name == self.property)
    }

    /// Whether `configuration` also violates the guarantee in the original scenario.
    fn is_violated_again(&self, configuration: &Configuration) -> bool {
        let way =
            Way { scenario: "", property: self.property, workload: self.violated_in.workload() };
        let decision = configuration.tried(&[way]);
        decision.is_ok_and(|scenarios| {
            let mut decision = Decision::of(scenarios, &[self.property]);
            decision.run(SHORT, self.resources);
            decision.is_violated(self.property)
        })
    }

    /// Estimates the cost of a request from the model.
    fn price(&self, configuration: &Configuration) -> Price {
        let last = Setting::replicas(&configuration.settings()).unwrap_or(1) - 1;
        let while_down = configuration.with("down", &last.to_string()).ok();
        let never_ends = |down| self.steps_to(Some(ACKNOWLEDGED), &down).is_none();
        Price {
            waits: last > 0 && while_down.is_none_or(never_ends),
            steps: self.steps_to(None, configuration).ok_or(Unanswered),
            is_unproved: !self.is_proved(configuration),
        }
    }

    /// The number of steps to the `preferred` witness, or else to the first: an answered read,
    /// where clients read.
    fn steps_to(&self, preferred: Option<&str>, configuration: &Configuration) -> Option<u16> {
        let scenarios = configuration.own_scenarios(&[self.property]).ok()?;
        let scenario = scenarios.first()?;
        let witnesses = scenario.statements().enumerate();
        let witnesses = witnesses.filter(|(_, statement)| statement.kind == Kind::Witness);
        let (index, _) = witnesses.min_by_key(|(_, witness)| Some(witness.name) != preferred)?;
        let supervisor = Supervisor::new(self.resources.memory);
        let sought = Sought::Nearest(vec![index]);
        let found =
            scenario.cluster.explore(&sought, SearchOptions::default(), &supervisor.watch(SHORT));
        u16::try_from(found.traces.get(index)?.as_ref()?.steps()).ok()
    }
}

/// A request is not answered in the scenario that is explored for it. That costs more than any
/// number of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Unanswered;

/// The cost of a request. Lower costs sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Price {
    /// Whether a write waits while a replica is down.
    waits: bool,
    /// The steps until it is answered.
    steps: Result<u16, Unanswered>,
    /// Of two changes that cost the same, the one with a proof is better.
    is_unproved: bool,
}

impl Price {
    /// The difference from a lower price, in words.
    fn above(self, other: Self) -> Option<String> {
        let more = self.steps.and_then(|own| Ok(own.saturating_sub(other.steps?))).unwrap_or(0);
        match (self.waits && !other.waits, more) {
            (true, _) => Some("writes wait while a replica is down".to_owned()),
            (false, 0) => None,
            (false, 1) => Some("a request waits for 1 more step".to_owned()),
            (false, more) => Some(format!("a request waits for {more} more steps")),
        }
    }
}
