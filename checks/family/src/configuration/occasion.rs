//! Builds one scenario of a row of the table of designs that has no written claims.

use holdfast_cluster::designs::{FRESH, Trial};
use holdfast_cluster::{Client, Environment, Property, Scenario, Tier, Verdict};

use crate::ask::{Question, of_columns, of_trial};
use crate::entry::Entry;
use crate::family::Protocols;
use crate::generated::design_run;

/// The section of these scenarios. They claim that every property holds, which is only a
/// placeholder.
pub const VARIANTS: &str = "Rows without claims";

/// What distinguishes one scenario of a row from the others.
pub(crate) struct Occasion<'a> {
    pub(crate) name: &'static str,
    pub(crate) question: &'static str,
    /// The name of the design whose written scenarios supply the properties.
    pub(crate) origin: &'a str,
    pub(crate) kind: OccasionKind<'a>,
}

pub(crate) enum OccasionKind<'a> {
    Trial(&'static Trial),
    /// The random run of a seed that checks a property, with other bounds than the drawn ones.
    Run(u64, &'a str, Option<(Environment, &'static [Client])>),
}

/// Builds the scenario of `occasion` for the configuration of `question`.
pub(crate) fn entry<P: Protocols>(question: &Question<P>, occasion: &Occasion<'_>) -> Entry {
    let protocol = question.protocol.clone();
    let (environment, clients, properties) = match occasion.kind {
        OccasionKind::Trial(trial) => {
            let (environment, checked) = of_trial(occasion.origin, trial);
            let read = trial.properties.contains(&FRESH).then_some(Property::A_READ_IS_ANSWERED);
            let witnesses = [Property::EVERY_UPDATE_IS_ACKNOWLEDGED].into_iter().chain(read);
            let environment = protocol.patient(environment, trial.clients);
            (environment, trial.clients, witnesses.chain(checked).collect())
        }
        OccasionKind::Run(seed, property, bounds) => {
            let (environment, clients) = bounds.unwrap_or_else(|| design_run(&protocol, seed));
            (environment, clients, Vec::from_iter(of_columns().find(|it| it.name == property)))
        }
    };
    let environment = Environment { spared: question.spared, ..environment };
    let claim =
        |it: Property<P>| (it, if it.is_witness() { Verdict::Reached } else { Verdict::Holds });
    // The leak is bounded by the rows that a user opens.
    let verdicts = Vec::leak(properties.into_iter().map(claim).collect());
    let Occasion { name, question, .. } = *occasion;
    let (rows, tier) = (&[][..], Tier::Quick);
    let scenario =
        Scenario { name, rows, question, tier, protocol, environment, clients, verdicts };
    Entry::new(VARIANTS, &scenario, P::table().as_ref())
}
