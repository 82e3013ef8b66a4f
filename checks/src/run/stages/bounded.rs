//! Explores generated scenarios and workloads, and gives up on those with too many states.

use std::collections::BTreeSet;

use crate::catalog::AnyScenario;
use crate::explore::{Cause, SearchHandle};
use crate::outcome::Outcome;
use crate::outcome::differences::Difference;
use crate::run::exploring::Exploring;
use crate::schedule::Observer;
use crate::verdict::{Judgement, Status};

/// Returns the outcome of each of `batch`, and whether it had over `most_states` states without
/// having failed by then. The first violation of a property that is not in `told` is printed.
pub(super) fn explore<'a>(
    batch: &[&'a AnyScenario],
    most_states: Option<usize>,
    told: Option<&mut BTreeSet<String>>,
    exploring: &Exploring<'_>,
) -> Vec<(Outcome<'a>, bool)> {
    let mut watch = Watch { batch, most_states, exceeded: BTreeSet::new(), told };
    let outcomes = exploring.explore(batch, &mut watch).into_iter().enumerate();
    let marked = |(job, outcome): (usize, Outcome<'a>)| {
        let is_too_large =
            watch.exceeded.contains(&job) && outcome.judgement.status() <= Status::Truncated;
        (outcome, is_too_large)
    };
    outcomes.map(marked).collect()
}

/// Follows the searches of a batch while they run.
struct Watch<'a> {
    batch: &'a [&'a AnyScenario],
    most_states: Option<usize>,
    exceeded: BTreeSet<usize>,
    /// The properties whose first violation was printed, if any are to be.
    told: Option<&'a mut BTreeSet<String>>,
}

impl Observer for Watch<'_> {
    fn finished(&mut self, job: usize, judgement: &Judgement) -> Vec<String> {
        let Some(told) = &mut self.told else { return Vec::new() };
        let gravest = Difference::gravest(self.batch[job], judgement);
        let new = gravest.filter(|it| it.gravity.is_violation() && told.insert(it.name.to_owned()));
        new.iter().map(Difference::news).collect()
    }

    /// Stops the searches that have too many states. One that finishes just beyond the limit has
    /// exceeded it too, so timing does not decide which scenarios are dropped. Only a violation
    /// just beyond the limit may or may not be found.
    fn running(&mut self, job: usize, handle: &SearchHandle) {
        let Some(most) = self.most_states else { return };
        handle.limit_states(most);
        if handle.states() > most {
            self.exceeded.insert(job);
            handle.stop(Cause::Time);
        }
    }
}
