//! Chooses the searches for a question of `check ask`, and runs them. The format of the output has
//! no influence on the searches for the properties that the question is about.

use std::time::{Duration, Instant};

use holdfast_scenarios::decision::Decision;

use crate::answer::{Answer, Evidence};
use crate::catalog::{AnyProtocol, Configuration};
use crate::error::Failure;
use crate::explore::Resources;

/// The ticks of a second search, if the first one has exercised nothing. A write may have to wait
/// for a clock.
const MORE_TICKS: &str = "4";

/// The properties to decide, and how.
#[derive(Clone, Copy)]
pub(super) struct Question<'a> {
    pub(super) protocol: &'a AnyProtocol,
    pub(super) properties: &'a [&'static str],
    /// Further properties that the output lists. They get the time that is left.
    pub(super) others: &'a [&'static str],
    /// The main guarantee. If it is violated, the others get only a short search.
    pub(super) first: Option<&'static str>,
    pub(super) only_small: bool,
    pub(super) whole_row: bool,
    /// Whether the protocol's limits count. The answer about a product states its own conditions.
    pub(super) has_limits: bool,
    pub(super) time: Duration,
    pub(super) resources: &'a Resources,
}

impl<'a> Question<'a> {
    /// The question about `properties` of a protocol, without further options.
    pub(super) const fn usual(
        protocol: &'a AnyProtocol,
        properties: &'a [&'static str],
        time: Duration,
        resources: &'a Resources,
    ) -> Self {
        let (only_small, whole_row, has_limits) = (false, false, true);
        Self {
            protocol,
            properties,
            others: &[],
            first: None,
            only_small,
            whole_row,
            has_limits,
            time,
            resources,
        }
    }

    /// Decides the properties. Returns the configuration with more ticks too, if it needed them.
    pub(super) fn decide(
        &self,
        configuration: &Configuration,
    ) -> Result<(Decision, Option<Configuration>), Failure> {
        let begun = Instant::now();
        let decision = self.searched(configuration)?;
        let is_vacuous = |of: &Decision| {
            let mut answers = of.answers().into_iter();
            answers.any(|it| it.is_vacuous() && self.properties.contains(&it.judged.statement.name))
        };
        if self.has_limits
            && is_vacuous(&decision)
            && configuration.limits().iter().all(|it| it.flag != "ticks")
            && let Ok(larger) = configuration.with("ticks", MORE_TICKS)
        {
            let time = self.time.saturating_sub(begun.elapsed());
            let second = Self { time, ..*self }.searched(&larger)?;
            if !is_vacuous(&second) {
                return Ok((second, Some(larger)));
            }
        }
        Ok((decision, None))
    }

    fn searched(&self, configuration: &Configuration) -> Result<Decision, Failure> {
        let Self { protocol, properties, resources, .. } = *self;
        let mut decision = if self.only_small {
            self.small(configuration, &[properties, self.others].concat())?
        } else {
            Decision::about(protocol, configuration, properties)?
        };
        if self.whole_row {
            decision = decision.with_row(configuration)?;
        }
        if let Some(first) = self.first.filter(|_| !self.only_small || self.others.is_empty()) {
            decision = decision.first(first);
        }
        decision = decision.cross_checked(protocol, configuration, resources)?;
        if self.has_limits {
            decision = decision.citing(protocol, configuration);
        }
        if self.has_limits && !self.only_small {
            decision = decision.trying_cited(protocol, configuration)?;
        }
        let begun = Instant::now();
        decision.run(self.time, resources);
        if !self.others.is_empty() && !self.only_small {
            decision.widen(Decision::except(protocol, configuration, self.others, None)?);
            decision.run(self.time.saturating_sub(begun.elapsed()), resources);
        }
        Ok(decision)
    }

    /// The question about `properties` in the smallest scenarios.
    fn small(
        &self,
        configuration: &Configuration,
        properties: &[&'static str],
    ) -> Result<Decision, Failure> {
        let invariants = self.protocol.invariants.iter().map(|it| it.name);
        let invariants = Vec::from_iter(invariants.filter(|it| properties.contains(it)));
        let scenarios =
            [configuration.small_scenarios()?, configuration.own_scenarios(&invariants)?];
        Ok(Decision::of(scenarios.concat(), properties))
    }
}

/// What `decision` shows about the property `name`.
pub(super) fn evidence(decision: &Decision, name: &str) -> Evidence {
    Evidence {
        violation: decision.violation(name),
        is_exhausted: decision.holds(name),
        has_theorem: decision.theorem(name).is_some(),
        is_limited: decision.cited(name).is_some(),
    }
}

/// Whether `decision` shows that the property `name` holds.
pub(super) fn is_yes(decision: &Decision, name: &str) -> bool {
    Answer::of(evidence(decision, name)).is_yes()
}
