//! Random runs that work like a coverage-guided fuzzer. They save each state in which they find new
//! behaviour, and later continue from there.
//!
//! Behaviour counts as new if a run produces a new combination of three things: the kinds of its
//! last two steps, and the set of kinds that are enabled next. The enabled kinds of steps
//! approximate a replica's role and how far it has got, so this measure needs no knowledge of the
//! protocol.

use std::collections::BTreeMap;
use std::mem::{Discriminant, discriminant};

use holdfast_cluster::{Body, Kind};
use holdfast_contract::vocabulary::Operation;
use holdfast_search::supervisor::SearchHandle;
use holdfast_search::walk::Random;
use rustc_hash::FxHashSet;

use crate::action::{next_state, possible};
use crate::model::{Action, Cluster, State};
use crate::shrinker::shortened;
use crate::walk::Walked;

/// The number of steps that a run takes from a kept state.
const STRIDE: usize = 12;

/// The kind of a step, and the variant of its operation if it is a request.
type Label = (Kind, Option<Discriminant<Operation>>);

fn label(action: &Action) -> Label {
    let operation = action.arriving().and_then(|envelope| match &envelope.body {
        Body::Request(request) => Some(discriminant(&request.operation)),
        Body::Message(_) | Body::Reply(_) => None,
    });
    (Kind::of(action), operation)
}

/// The possible actions by kind. A run draws a kind first, so that a hundred requests do not crowd
/// out one timer.
fn choices(cluster: &Cluster, state: &State) -> BTreeMap<Kind, Vec<Action>> {
    let mut choices: BTreeMap<Kind, Vec<Action>> = BTreeMap::new();
    possible(cluster, state)
        .into_iter()
        .for_each(|action| choices.entry(Kind::of(&action)).or_default().push(action));
    choices
}

/// Tries approximately `steps` steps, and stops at the first panic or safety violation.
pub(crate) fn explore(cluster: &Cluster, steps: u64, handle: &SearchHandle) -> Walked {
    let (mut walked, mut random, mut seen) = (Walked::default(), Random(0), FxHashSet::default());
    let mut corpus = vec![(cluster.initial_state(), Vec::<Action>::new())];
    for seed in (0..steps / STRIDE as u64).take_while(|_| !handle.is_stopped()) {
        // Later states are deeper, and are drawn more often.
        let (mut state, mut path) =
            corpus[random.below(corpus.len()).max(random.below(corpus.len()))].clone();
        let mut next_steps = choices(cluster, &state);
        walked.walks += 1;
        for _ in 0..STRIDE {
            let Some(alike) = next_steps.values().nth(random.below(next_steps.len().max(1))) else {
                break;
            };
            let action = alike[random.below(alike.len())].clone();
            walked.steps += 1;
            let Some(next) = next_state(cluster, &state, &action) else { continue };
            let labels = (path.last().map(label), label(&action));
            path.push(action);
            if next.panicked.is_some() {
                return Walked {
                    panicked: shortened(cluster, path, None).map(|trace| (seed, trace)),
                    ..walked
                };
            } else if let Some(property) = violated(cluster, &next) {
                walked.violated.extend(
                    shortened(cluster, path, Some(property)).map(|trace| (property, seed, trace)),
                );
                return walked;
            }
            (next_steps, state) = (choices(cluster, &next), next);
            if !next_steps.is_empty()
                && seen.insert((labels, Vec::from_iter(next_steps.keys().copied())))
            {
                corpus.push((state.clone(), path.clone()));
            }
        }
    }
    walked
}

fn violated(cluster: &Cluster, state: &State) -> Option<usize> {
    let mut safety = cluster
        .properties
        .iter()
        .enumerate()
        .filter(|(_, it)| !it.is_witness() && !it.is_liveness());
    safety.find(|(at, _)| !cluster.judge(*at, state)).map(|(at, _)| at)
}
