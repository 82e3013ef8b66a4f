//! Asks the model about variants of a product's settings, within one shared time limit.

use std::time::{Duration, Instant};

use crate::products::{Chosen, Translation};
use holdfast_scenarios::decision::Decision;

use super::arguments::in_its_words;
use holdfast_scenarios::ask::guarantee;
use holdfast_scenarios::catalog::{self, AnyProtocol, Configuration};
use holdfast_scenarios::error::Failure;
use holdfast_scenarios::explore::{Cause, Resources};

/// Flags of the protocol that decide only what reads return.
const OF_READS: [&str; 5] = ["read", "snapshot", "visibility", "r", "write-back"];

/// The result for one property. The weakest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    Violated,
    Open,
    Holds,
}

/// The protocols, with the flags and limits of one command.
#[derive(Clone, Copy)]
pub struct Model<'a> {
    /// The protocols to which products are translated.
    pub protocols: &'a [AnyProtocol],
    /// Reads a protocol's flags.
    pub read: fn(&AnyProtocol, &[String]) -> Result<Configuration, Failure>,
    /// The user's further flags for the protocol.
    pub more: &'a [String],
    /// The limits of each search.
    pub resources: &'a Resources,
    /// When all searches have to end.
    pub until: Instant,
    /// The time limit for each question that shows whether an answer depends on what files leave
    /// open.
    pub time_for_a_gap: Duration,
}

impl<'a> Model<'a> {
    /// The protocol that behaves like `chosen` settings.
    pub(super) fn configured(
        &self,
        chosen: &Chosen<'_>,
    ) -> Result<(&'a AnyProtocol, Configuration, Translation), Failure> {
        let translation = chosen.translation().map_err(Failure::Usage)?;
        let protocol = catalog::find_protocol(self.protocols, translation.protocol)?;
        let configuration = (self.read)(protocol, &[&translation.words(), self.more].concat())
            .map_err(|misfit| in_its_words(chosen, misfit))?;
        Ok((protocol, configuration, translation))
    }

    /// The result for each property, after a search of at `most` this long. Settings that cannot
    /// run together show nothing.
    pub(super) fn outcomes(
        &self,
        chosen: &Chosen<'_>,
        names: &[&'static str],
        most: Duration,
    ) -> Vec<Outcome> {
        let mut search = self.search(chosen, names);
        search.run(self, most);
        search.outcomes()
    }

    /// A search for violations of the properties called `names`, which has not run yet.
    pub(super) fn search(&self, chosen: &Chosen<'_>, names: &[&'static str]) -> Search {
        let prepared = || {
            let (protocol, configuration, _) = self.configured(chosen).ok()?;
            // Other settings may be those of another protocol, which has another name for keeping
            // writes.
            let names: Vec<_> =
                names.iter().map(|name| guarantee::in_protocol(name, protocol.name)).collect();
            let decision =
                Decision::about(protocol, &configuration, &names).ok()?.first(names.first()?);
            Some(Search { decision: Some(decision), names })
        };
        prepared().unwrap_or_else(|| Search { decision: None, names: names.to_vec() })
    }

    pub(super) fn time_left(&self) -> Duration {
        self.until.saturating_duration_since(Instant::now())
    }

    /// The properties that the `chosen` settings violate.
    pub(super) fn violated(
        &self,
        chosen: &Chosen<'_>,
        names: &[&'static str],
    ) -> Vec<&'static str> {
        let all = names.iter().zip(self.outcomes(chosen, names, self.time_for_a_gap));
        all.filter(|(_, outcome)| *outcome == Outcome::Violated).map(|(name, _)| *name).collect()
    }
}

/// A search that can be continued. It does not repeat the scenarios that it has finished.
pub(super) struct Search {
    /// `None` if the settings cannot run together.
    decision: Option<Decision>,
    names: Vec<&'static str>,
}

impl Search {
    pub(super) fn run(&mut self, model: &Model<'_>, most: Duration) {
        if let Some(decision) = &mut self.decision {
            decision.run(model.time_left().min(most), model.resources);
        }
    }

    /// The result for each property so far.
    pub(super) fn outcomes(&self) -> Vec<Outcome> {
        let outcome = |name: &&str| match &self.decision {
            Some(decision) if decision.is_violated(name) => Outcome::Violated,
            Some(decision) if decision.holds(name) => Outcome::Holds,
            Some(_) | None => Outcome::Open,
        };
        self.names.iter().map(outcome).collect()
    }

    /// Whether a property is undecided because the time ran out.
    pub(super) fn needs_time(&self) -> bool {
        self.decision.as_ref().filter(|it| !it.ended_early()).is_some_and(|decision| {
            let mut open = self.names.iter().filter(|name| !decision.is_violated(name));
            open.any(|name| decision.missing(name).any(|(_, cause)| matches!(cause, Cause::Time)))
        })
    }
}

/// The protocol and those of its flags that can affect `property`. Settings with the same ones have
/// the same result.
pub(super) fn relevant_flags(chosen: &Chosen<'_>, property: &str) -> Option<String> {
    let translation = chosen.translation().ok()?;
    let is_of_writes = guarantee::is_about_lost_writes(property);
    let pairs = translation.pairs().filter(|(name, _)| !is_of_writes || !OF_READS.contains(name));
    Some(format!("{} {:?}", translation.protocol, Vec::from_iter(pairs)))
}
