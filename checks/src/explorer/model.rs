//! Presents a cluster of any protocol as a Stateright model, so that Stateright's Explorer can
//! serve its states.

use std::collections::HashMap;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

use holdfast_cluster::{Choice, Frame};
use stateright::{Model, Path};

use crate::explore::AnyCluster;
use crate::report::html::trace::spelt;

/// The number of paths whose steps or states are remembered.
const MOST_REMEMBERED: usize = 20_000;

/// The paths of a cluster. The Explorer replays a path for each of its successors, so what they
/// lead to is remembered.
pub(super) struct Paths {
    cluster: AnyCluster,
    /// The number of steps of the preparation, before any path.
    prepared: usize,
    choices: Cached<Vec<Choice>>,
    frames: Cached<Frame>,
}

type Cached<T> = Mutex<HashMap<Vec<usize>, Option<Arc<T>>>>;

impl Paths {
    pub(super) fn of(cluster: AnyCluster) -> Arc<Self> {
        let prepared = cluster.film(&[0]).map_or(0, |film| film.prepared);
        Arc::new(Self { cluster, prepared, choices: Mutex::default(), frames: Mutex::default() })
    }

    pub(super) fn choices(&self, path: &[usize]) -> Option<Arc<Vec<Choice>>> {
        recall(&self.choices, path, || self.cluster.choices(path))
    }

    pub(super) fn frame(&self, path: &[usize]) -> Option<Arc<Frame>> {
        recall(&self.frames, path, || self.cluster.frame(path))
    }
}

fn recall<T>(
    known: &Cached<T>,
    path: &[usize],
    compute: impl FnOnce() -> Option<T>,
) -> Option<Arc<T>> {
    let mut known = known.lock().unwrap_or_else(PoisonError::into_inner);
    if known.len() > MOST_REMEMBERED {
        known.clear();
    }
    known.entry(path.to_vec()).or_insert_with(|| compute().map(Arc::new)).clone()
}

/// The model. It has no properties: those of the cluster are checked in every state.
pub(super) struct Explored(pub(super) Arc<Paths>);

/// The state that a path leads to.
#[derive(Clone)]
pub(super) struct State {
    paths: Arc<Paths>,
    path: Vec<usize>,
}

/// One of the choices in a state, in the step with this number.
#[derive(Clone, Debug)]
pub(super) struct Action {
    number: usize,
    choices: Arc<Vec<Choice>>,
    index: usize,
}

impl Model for Explored {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State { paths: Arc::clone(&self.0), path: vec![0] }]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        let (number, choices) =
            (self.0.prepared + state.path.len(), self.0.choices(&state.path).unwrap_or_default());
        actions.extend((0..choices.len()).map(|index| Action {
            number,
            choices: Arc::clone(&choices),
            index,
        }));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let path = [&state.path[..], &[action.index]].concat();
        action.choices[action.index].has_effect.then(|| State { paths: Arc::clone(&self.0), path })
    }

    fn format_action(&self, action: &Action) -> String {
        format!("Step {}: {}", action.number, action.choices[action.index].headline)
    }

    fn format_step(&self, state: &State, action: Action) -> Option<String> {
        let details =
            action.choices[action.index].details.iter().map(|detail| format!("\n  {detail}"));
        let step = self.format_action(&action) + &details.collect::<String>();
        Some(format!("{step}\n\n{:?}", self.next_state(state, action)?))
    }

    /// The picture is drawn when it is shown, not for every successor.
    fn as_svg(&self, path: Path<State, Action>) -> Option<String> {
        Some(format!(
            "<img alt=\"The replicas and the steps\" src=\"/.picture/{}\">",
            spelt(&path.last_state().path)
        ))
    }
}

impl fmt::Debug for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(frame) = self.paths.frame(&self.path) else {
            return f.write_str("A property panics here.");
        };
        let violations = frame.violations.iter().map(|(_, what)| format!("✗ {what}."));
        f.write_str(&frame.lines().into_iter().chain(violations).collect::<Vec<_>>().join("\n"))
    }
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        self.path == other.path
    }
}

impl Hash for State {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.path.hash(state);
    }
}

impl PartialEq for Action {
    fn eq(&self, other: &Self) -> bool {
        (self.number, self.index) == (other.number, other.index)
    }
}
