//! Diagnoses a violation: how serious it is, which step went wrong, and which condition of the
//! property was false.

use crate::erased::Erased;
use crate::inspection::notes::{self, Notes};
use crate::model::state::LEFT_THE_PROOF;
use crate::reductions::dropped::Dropping;
use crate::traces::rows::rows;
use crate::traces::violation::{Steps, differing, retake_last_step};
use crate::{Action, Cluster, Judge, Narrate, Property, Row, State};
use holdfast_contract::vocabulary::ReplicaId;

pub use crate::inspection::notes::Objection;
pub use crate::inspection::step_report::{StepReport, Trigger};
pub use crate::traces::first_wrong::FirstWrong;

/// What a violation means for the author of a change. The most serious comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Concern {
    /// A guarantee is broken, whatever the protocol's rules are.
    Guarantee,
    /// A step is not one that the theorem allows.
    Proof,
    /// Only a restatement of a rule disagrees with the code.
    Behaviour,
}

/// What is known about a violation or a panic beyond its trace.
#[derive(Clone, Debug, Default)]
pub struct Diagnosis {
    /// The last step that a replica took. For a wrongly obsolete message, it is the reaction to
    /// that message.
    pub step: Option<StepReport>,
    /// The first step that goes wrong, unless it is `step`.
    pub first_wrong: Option<FirstWrong>,
    /// The steps that the property tried on copies of replicas.
    pub probes: Vec<StepReport>,
    /// For a cycle that brings no progress, its steps.
    pub round: Vec<StepReport>,
    /// For a liveness failure, the replicas at the end.
    pub stuck: Vec<StuckReplica>,
    /// The condition of the check that was false.
    pub objection: Option<Objection>,
    /// For a step that leaves the proof, sentences about what to edit.
    pub advice: Vec<String>,
    /// The file and line of a panic.
    pub panic: Option<String>,
}

/// A replica in a cluster that makes no progress.
#[derive(Clone, Debug)]
pub struct StuckReplica {
    /// Its name.
    pub title: String,
    /// The fields in which the replicas differ, each with its value here. If they differ in none,
    /// all fields.
    pub fields: Vec<String>,
    /// The timers that it waits for.
    pub timers: Vec<String>,
}

impl Cluster<Erased> {
    /// What the violation of property number `index` means. Only the `path` to the violation shows
    /// whether a step has left the proof or has merely failed a postcondition. Without a path, the
    /// result is the more serious one.
    #[must_use]
    pub fn concern(
        &self,
        index: usize,
        path: impl FnOnce() -> Option<Box<Steps<Erased>>>,
    ) -> Concern {
        let property = self.properties[index];
        if is_foundation(&property) || self.protocol.is_restatement(property.name) {
            return Concern::Behaviour;
        }
        if !property.is_refinement() {
            return Concern::Guarantee;
        }
        let relaxed = self.judging(property.without_postconditions());
        let after = match property.is_obliging().then(path).flatten().as_deref() {
            None => return Concern::Proof,
            Some([.., (before, Some(action)), _]) => relaxed.next_state(before, action),
            Some(_) => Some(relaxed.initial_state()),
        };
        let leaves_the_proof = after.is_some_and(|it| it.broken & LEFT_THE_PROOF != 0);
        if leaves_the_proof { Concern::Proof } else { Concern::Behaviour }
    }

    /// The same cluster with only the properties `kept`, and without the two restatements that cut
    /// a search short: it skips postconditions, and it drops no message as obsolete.
    #[must_use]
    pub fn relaxed(&self, kept: &[usize]) -> Self {
        let properties = kept.iter().map(|at| self.properties[*at].without_postconditions());
        let mut relaxed = Self { properties: properties.collect(), ..self.clone() };
        relaxed.environment.forgets = false;
        relaxed
    }

    /// The diagnosis of the violation of property number `index` at the end of `path`. Without an
    /// index, it is of a panic.
    #[must_use]
    pub fn diagnosis(&self, index: Option<usize>, path: &Steps<Erased>) -> Diagnosis {
        let first_wrong = self.first_wrong(path);
        let diagnosis = self.of_the_end(index, path);
        let first_wrong = first_wrong.filter(|it| Some(&it.step) != diagnosis.step.as_ref());
        Diagnosis { first_wrong, ..diagnosis }
    }

    fn of_the_end(&self, index: Option<usize>, path: &Steps<Erased>) -> Diagnosis {
        let Some((end, _)) = path.last() else { return Diagnosis::default() };
        let Some(property) = index.map(|at| self.properties[at]) else {
            return self.of_panic(path, end);
        };
        let cluster = self.judging(property);
        if is_foundation(&property) {
            let step = notes::collected(|| _ = Dropping::of(self).missed(path)).acted_on;
            return Diagnosis { step, ..Diagnosis::default() };
        }
        let Notes { objection, rejection, steps, .. } = retake_last_step(&cluster, path);
        if property.is_refinement() {
            let advice = rejection.iter().flat_map(|it| it.lines().skip(1)).map(str::to_owned);
            let step = steps.into_iter().next();
            return Diagnosis { step, objection, advice: advice.collect(), ..Diagnosis::default() };
        }
        let judged = notes::collected(|| _ = cluster.judge_end(0, end));
        let is_of_a_step = matches!(property.judge, Judge::Transition(_));
        let objection = if is_of_a_step { objection } else { judged.objection };
        let diagnosis = Diagnosis { objection, probes: judged.probes, ..Diagnosis::default() };
        if let Some(state) = judged.stuck_in.as_ref().and_then(|it| it.downcast_ref()) {
            return Diagnosis { stuck: self.stuck(state), ..diagnosis };
        }
        let step = self.steps_along(path).next_back();
        if !property.is_liveness() {
            return Diagnosis { step, ..diagnosis };
        }
        let cycle = &path[path.iter().position(|(state, _)| state == end).unwrap_or_default()..];
        let round: Vec<_> = self.steps_along(cycle).collect();
        let step = step.filter(|_| round.is_empty());
        Diagnosis { step, round, stuck: self.stuck(end), ..diagnosis }
    }

    /// Provokes the panic at the end of `path` again, so that the caller can note its location.
    fn of_panic(&self, path: &Steps<Erased>, end: &State<Erased>) -> Diagnosis {
        if end.panicked.is_some() {
            let step = retake_last_step(self, path).steps.pop();
            return Diagnosis { step, ..Diagnosis::default() };
        }
        let step = self.steps_along(path).next_back();
        notes::collected(|| (0..self.properties.len()).for_each(|at| _ = self.judge(at, end)));
        Diagnosis { step, ..Diagnosis::default() }
    }

    pub(crate) fn judging(&self, property: Property<Erased>) -> Self {
        Self { properties: vec![property], ..self.clone() }
    }

    /// The steps that replicas take along `path`.
    fn steps_along(&self, path: &Steps<Erased>) -> impl DoubleEndedIterator<Item = StepReport> {
        path.iter().filter_map(|(state, action): &(_, Option<Action<Erased>>)| {
            let action = action.as_ref()?;
            notes::collected(|| _ = self.next_state(state, action)).steps.into_iter().next()
        })
    }

    fn stuck(&self, state: &State<Erased>) -> Vec<StuckReplica> {
        let running = self.replicas().zip(rows(self, state)).filter(|(_, row)| !row.is_down);
        let (ids, rows): (Vec<_>, Vec<_>) = running.unzip();
        let names = differing(&rows);
        let replica = |(id, row): (ReplicaId, &Row)| {
            // A field is also empty if it has its usual value, such as unchanged members.
            let field = |name: &&str| {
                let field = row.description.get(name).filter(|it| !it.is_empty())?;
                Some(format!("{name} {field}"))
            };
            let timers = state.place(id).process.iter().flat_map(|it| &it.timers);
            StuckReplica {
                title: row.name(),
                fields: names.iter().filter_map(field).collect(),
                timers: timers.map(|timer| format!("{timer:?}")).collect(),
            }
        };
        ids.into_iter().zip(&rows).map(replica).collect()
    }
}

fn is_foundation<P: Narrate>(property: &Property<P>) -> bool {
    property.name == Property::<P>::OBSOLETE_MESSAGES_ARE_IGNORED.name
}
