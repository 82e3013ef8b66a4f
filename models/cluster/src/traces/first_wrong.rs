//! Finds the first step of a trace that goes wrong.
//!
//! The harm of a bug often shows much later, in a correct handler. For example, a leader commits
//! too early, and the write is lost in the next election. So every guarantee, the refinement and
//! the postconditions are checked along the whole trace.

use crate::erased::Erased;
use crate::inspection::notes;
use crate::inspection::step_report::StepReport;
use crate::traces::violation::Steps;
use crate::{Address, Body, Cluster, Judge, preparation};
use holdfast_reference::consistency::OperationId;

/// The first step of a trace to which any check objects.
#[derive(Clone, Debug)]
pub struct FirstWrong {
    /// Its number in the printed trace.
    pub number: usize,
    /// The property that it violates.
    pub property: &'static str,
    /// What is wrong with it, if the property says so.
    pub reason: Option<String>,
    /// What its replica did.
    pub step: StepReport,
}

impl Cluster<Erased> {
    /// The first wrong step that a replica takes in `path`, if a check can single one out.
    #[must_use]
    pub fn first_wrong(&self, path: &Steps<Erased>) -> Option<FirstWrong> {
        if self.isolation().is_some() {
            return None;
        }
        let all = self.with_all_guarantees();
        let checks = all.properties.iter().filter(|it| {
            matches!(it.judge, Judge::Invariant(_) | Judge::Transition(_))
                && !it.needs_calm_period()
        });
        checks.filter_map(|it| all.judging(*it).first_violation(path)).min_by_key(|it| it.number)
    }

    /// The same for this cluster's only property.
    fn first_violation(&self, path: &Steps<Erased>) -> Option<FirstWrong> {
        let retake = |at: usize| {
            let (mut holds, (state, action)) = (true, &path[at]);
            let notes = notes::collected(|| {
                let after = action.as_ref().and_then(|action| self.next_state(state, action));
                holds = after.is_none_or(|after| self.judge(0, &after));
            });
            (holds, notes)
        };
        let (at, (_, notes)) =
            (0..path.len()).map(retake).enumerate().find(|(_, (holds, _))| !holds)?;
        // A probe is a step that the property has tried, and not one of the trace.
        notes.probes.is_empty().then_some(())?;
        let at = notes.wrong_answer.and_then(|id| answering(&path[..=at], id)).unwrap_or(at);
        let rejection = notes.rejection.and_then(|it| it.lines().next().map(str::to_owned));
        Some(FirstWrong {
            number: preparation(self.clients).len() + at + 1,
            property: self.properties[0].name,
            reason: rejection.or(notes.objection.map(|it| format!("expected: {}", it.expected))),
            step: retake(at).1.steps.into_iter().next()?,
        })
    }
}

/// The step that sent the answer to the request `id`, if that answer arrives in the last step of
/// `path`.
fn answering(path: &Steps<Erased>, id: OperationId) -> Option<usize> {
    let envelope = path.last()?.1.as_ref()?.arriving()?;
    let is_answer = matches!(&envelope.body, Body::Reply(it) if it.request == id.request());
    (is_answer && envelope.to == Address::Client(id.client())).then_some(())?;
    path.iter().rposition(|(state, _)| !state.network.holds(envelope))
}
