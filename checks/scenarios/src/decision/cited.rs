//! Runs the counterexamples of the limits that apply to a question.
//!
//! A limit is a condition under which a protocol is known to violate a guarantee, and it names a
//! scenario that shows the violation. If the search does not reproduce that scenario with the
//! settings of the question, the search may be too small, so the guarantee is not decided.

use crate::ask::Way;
use crate::catalog::{AnyProtocol, Configuration, Setting};
use crate::error::Failure;
use holdfast_contract::settings::GivenUp;

use super::Decision;
use super::safeguards;
use super::ways::{LIMITS, violated, ways_of};

impl Decision {
    /// The same question, in which the limits and the missing safeguards of `configuration` count.
    #[must_use]
    pub fn citing(mut self, protocol: &AnyProtocol, configuration: &Configuration) -> Self {
        let limits = configuration.withheld();
        // The first limit of a setting is the cause of its others, so its scenario says most.
        let cause =
            |of: &GivenUp| limits.iter().find(|it| it.setting == of.setting).unwrap_or(of).scenario;
        self.cited = limits.iter().map(|it| (it.property, cause(it))).collect();
        self.cited.extend(safeguards::violations(protocol, configuration));
        self
    }

    /// The same question, which also tries the counterexamples that it cites.
    ///
    /// # Errors
    /// If a flag names a replica that does not exist.
    pub fn trying_cited(
        mut self,
        protocol: &AnyProtocol,
        configuration: &Configuration,
    ) -> Result<Self, Failure> {
        let (limits, chosen) = (configuration.withheld(), configuration.settings());
        let is_blamed =
            |one: &Setting| chosen.contains(one) && limits.iter().any(|it| it.setting == one.flag);
        // Sizes are left out, because most scenarios would share one.
        let is_shared = |one: &Setting| chosen.contains(one) && one.value.parse::<u8>().is_err();
        let (limited, others): (Vec<_>, Vec<_>) =
            self.wanted.iter().copied().partition(|name| self.cited(name).is_some());
        let mut ways = Vec::new();
        for entry in protocol.entries() {
            // A setting may have several values, of which the limit's scenario shows one.
            let is_cited = limits.iter().any(|it| it.scenario == entry.name);
            if is_cited || entry.settings().iter().any(is_blamed) {
                // A violation of one guarantee often shows that of another, so each is tried for
                // all.
                let shown = Vec::from_iter(violated(entry).map(|(at, _)| entry.claims[at].0.name));
                for way in if limited.is_empty() { Vec::new() } else { ways_of(entry, &shown) } {
                    ways.extend(limited.iter().map(|property| Way { property, ..way }));
                }
            }
            // No other search tries these scenarios, and they may violate more than a limit names.
            if entry.section == LIMITS && entry.settings().iter().any(is_shared) {
                ways.extend(ways_of(entry, &others));
            }
        }
        let first = self.scenarios.len();
        self.append(Self::of(configuration.tried(&ways)?, &[]));
        self.beyond_theorems.extend(first..self.scenarios.len());
        Ok(self)
    }

    /// A scenario that violates `property` under a limit that applies to this question.
    #[must_use]
    pub fn cited(&self, property: &str) -> Option<&'static str> {
        self.cited.iter().find(|(name, _)| *name == property).map(|(_, scenario)| *scenario)
    }
}
