//! Searches of black boxes, which are external programs whose states are identified by a digest.
//! Each search is followed by an audit, which tests that histories with the same digest behave
//! alike. If the audit fails, the search has no result.

use holdfast_cluster::Narrate;
use holdfast_search::supervisor::SearchHandle;

use crate::explore::{Engine, Exploration, Reductions, SearchOptions};
use crate::model::Cluster;
use crate::walk::Walked;

/// Runs the `search` of a black box, and audits it.
pub(super) fn explored(
    cluster: &Cluster,
    options: SearchOptions<'_>,
    handle: &SearchHandle,
    search: impl FnOnce(SearchOptions<'_>) -> Exploration,
) -> Exploration {
    let failed = |message| Exploration::failed(cluster, message);
    if let Some(problem) = cluster.protocol.problem(&cluster.environment) {
        return failed(problem);
    }
    // A black box is searched either in full or with the default reductions, never by merging.
    let engine = match options.engine {
        Engine::Holdfast(Reductions::Symmetry | Reductions::Merging(_)) => {
            Engine::Holdfast(Reductions::SymmetryAndLosses)
        }
        engine => engine,
    };
    let mut found = search(SearchOptions::by(engine).threads(options.threads));
    match cluster.protocol.audit() {
        Ok(merges) => found.merges_tested = merges,
        // The traces are dropped too, because they may join steps of different histories.
        Err(defect) => found = Exploration { states: found.states, ..failed(defect) },
    }
    Exploration { time: handle.elapsed(), ..found }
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
