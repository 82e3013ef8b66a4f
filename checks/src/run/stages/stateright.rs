//! Repeats searches with Stateright's own checker, and compares the verdicts.

use crate::progress::counting;
use holdfast_cluster::designs::DESIGNS;

use crate::explore::on_threads;
use crate::explore::{End, Engine, SearchOptions, Sought, Supervisor};
use crate::outcome::Outcome;
use crate::resources::Limits;
use crate::verdict::{Finding, Kind, Status};

/// The most states of a scenario that every run repeats. Stateright takes a fault-free period in
/// each.
const SMALL: usize = 2_000;

/// What Stateright says about one scenario. It decides no liveness property.
#[derive(Clone, Debug)]
pub(crate) struct StaterightResult {
    pub(crate) scenario: &'static str,
    /// The properties for which it finds the same verdict, with a trace of the same length.
    pub(crate) confirmed: Vec<&'static str>,
    /// A sentence for each other verdict.
    pub(crate) disagreements: Vec<String>,
    pub(crate) is_complete: bool,
}

impl StaterightResult {
    pub(crate) const fn status(&self) -> Status {
        match (self.disagreements.is_empty(), self.is_complete) {
            (false, _) => Status::Differs,
            (true, false) => Status::Truncated,
            (true, true) => Status::Fine,
        }
    }
}

/// Repeats the small scenarios of the table of designs among `outcomes`, or `all` of them.
pub(crate) fn run(outcomes: &[Outcome<'_>], all: bool, limits: &Limits) -> Vec<StaterightResult> {
    let is_small = |it: &Outcome<'_>| {
        let found = &it.judgement.exploration;
        it.entry.section == DESIGNS
            && matches!(found.end, End::Exhausted)
            && !found.is_merged
            && found.states <= SMALL
    };
    let chosen = Vec::from_iter(outcomes.iter().filter(|it| all || is_small(it)));
    let resources = limits.resources(chosen.iter().map(|it| it.entry.tier), false);
    let supervisor = Supervisor::new(resources.memory);
    let advance = counting("", chosen.len());
    on_threads(&chosen, resources.threads, |Outcome { entry, judgement }| {
        let handle = supervisor.watch(limits.time(entry.tier));
        let theirs = entry.judgement(entry.cluster.explore(
            &Sought::Everything,
            SearchOptions::by(Engine::Stateright),
            &handle,
        ));
        let (mut confirmed, mut disagreements) = (Vec::new(), Vec::new());
        for (ours, theirs) in judgement.judged.iter().zip(&theirs.judged) {
            let (property, findings) = (ours.statement, [ours.finding, theirs.finding]);
            if matches!(property.kind, Kind::Liveness | Kind::Foundation)
                || findings.contains(&Finding::Undecided)
            {
                continue;
            }
            match findings {
                [ours, theirs] if ours == theirs => confirmed.push(property.name),
                [ours, theirs] => disagreements.push(format!(
                    "{} in {}: Holdfast's search says \"{ours}\", and Stateright says \"{theirs}\".",
                    property.name, entry.name
                )),
            }
        }
        advance();
        let is_complete = matches!(theirs.exploration.end, End::Exhausted);
        StaterightResult { scenario: entry.name, confirmed, disagreements, is_complete }
    })
}
