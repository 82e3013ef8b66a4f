//! Searches of black boxes, which are external programs whose states are identified by a digest.
//! Each search is followed by an audit, which tests that histories with the same digest behave
//! alike. If the audit fails, the search has no result.

use std::sync::Arc;

use holdfast_cluster::diagnosis::{Concern, Diagnosis};
use holdfast_cluster::{Act, Choice, Cost, FaultBudget, Film, Frame, Narrate};
use holdfast_contract::consistency::History;
use holdfast_search::error::Failure;
use holdfast_search::found::Sought;
use holdfast_search::supervisor::Ticket;
use holdfast_search::team::{Share, Team};

use super::AnyCluster;
use crate::explore::{End, Engine, Explorable, Exploration, Reductions, SearchOptions, Shrunk};
use crate::model::Cluster;
use crate::trace::Trace;
use crate::walk::{Walked, Walking};

pub(super) struct Audited(pub(super) AnyCluster);

impl Audited {
    fn audited(&self, mut found: Exploration, ticket: &Ticket) -> Exploration {
        match self.0.0.protocol.audit() {
            Ok(merges) => found.merges_tested = merges,
            // The traces are dropped too, because they may join steps of different histories.
            Err(defect) => found = Exploration { states: found.states, ..self.failed(defect) },
        }
        Exploration { time: ticket.elapsed(), ..found }
    }

    fn failed(&self, message: String) -> Exploration {
        let nothing = Exploration::partial(vec![None; self.0.0.properties.len()]);
        Exploration { end: End::Panicked { message, trace: None }, ..nothing }
    }
}

/// Audits a black box after random walks have found a trace. If the audit fails, the trace reports
/// that defect instead of a violation.
pub(crate) fn walked(cluster: &Cluster, mut walked: Walked) -> Walked {
    if (walked.panicked.is_some() || !walked.violated.is_empty())
        && let Err(defect) = cluster.protocol.audit()
    {
        let violated = walked.violated.drain(..).next().map(|(_, seed, trace)| (seed, trace));
        walked.panicked = walked.panicked.or(violated);
        let last = walked.panicked.as_mut().and_then(|(_, it)| it.story.moments.last_mut());
        last.into_iter().for_each(|last| last.changes = vec![defect.clone()]);
    }
    walked
}

impl Explorable for Audited {
    fn explore(
        &self,
        sought: &Sought,
        options: SearchOptions<'_>,
        ticket: &Arc<Ticket>,
    ) -> Exploration {
        if let Some(problem) = self.0.0.protocol.problem(&self.0.0.environment) {
            return self.failed(problem);
        }
        // A black box is searched either in full or with the default reductions, never by merging.
        let engine = match options.engine {
            Engine::Holdfast(Reductions::Symmetry | Reductions::Merging(_)) => {
                Engine::Holdfast(Reductions::SymmetryAndLosses)
            }
            engine => engine,
        };
        let options = SearchOptions::by(engine).threads(options.threads);
        self.audited(self.0.explore(sought, options, ticket), ticket)
    }

    fn explore_together(
        &self,
        _: &Team<'_>,
        _: &Arc<Ticket>,
    ) -> Result<(Exploration, Share), Failure> {
        Err(Failure::Usage(
            "a black box is audited in one process only: leave out --hosts".to_owned(),
        ))
    }

    fn walking(&self, most_remembered: usize) -> Walking<'_> {
        let mut walking = self.0.walking(most_remembered);
        Box::new(move |seeds, longest, sought, ticket| {
            walked(&self.0.0, walking(seeds, longest, sought, ticket))
        })
    }

    fn shrunk(&self, path: &[usize]) -> Option<Shrunk> {
        self.0.shrunk(path)
    }

    fn with_faults(&self, faults: FaultBudget) -> Option<Arc<dyn Explorable>> {
        self.0.with_faults(faults)
    }

    fn coming_to_rest(&self) -> Option<Arc<dyn Explorable>> {
        self.0.coming_to_rest()
    }

    fn erased(&self) -> Option<&dyn std::any::Any> {
        Some(&self.0)
    }

    fn columns(&self) -> usize {
        self.0.columns()
    }

    fn retrace(&self, path: &[usize], property: usize) -> Option<Trace> {
        self.0.retrace(path, property)
    }

    fn acts(&self, path: &[usize]) -> Option<Vec<Act>> {
        self.0.acts(path)
    }

    fn judge_history(&self, history: &History) -> Vec<Option<bool>> {
        self.0.judge_history(history)
    }

    fn film(&self, path: &[usize]) -> Option<Film> {
        self.0.film(path)
    }

    fn frame(&self, path: &[usize]) -> Option<Frame> {
        self.0.frame(path)
    }

    fn choices(&self, path: &[usize]) -> Option<Vec<Choice>> {
        self.0.choices(path)
    }

    fn costs(&self) -> Vec<Cost> {
        self.0.costs()
    }

    fn concern(&self, property: usize, path: Option<&[usize]>) -> Concern {
        self.0.concern(property, path)
    }

    fn diagnosis(&self, property: Option<usize>, path: &[usize]) -> Diagnosis {
        // The state of a black box is a number in a table, so a report of its step would say
        // nothing.
        let Diagnosis { objection, panic, .. } = self.0.diagnosis(property, path);
        Diagnosis { objection, panic, ..Diagnosis::default() }
    }
}
