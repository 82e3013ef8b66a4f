//! Rebuilds the path to a violation, or to a witness (an example that a desired state is
//! reachable). The search stores only numeric ids, and this module turns them back into whole
//! states and actions.

use holdfast_search::found::{self, Row};
use holdfast_search::{NO_SYMMETRY, Representatives};

use crate::action::{next_state, possible};
use crate::model::{Action, State};
use crate::parts::Parts;
use crate::trace::{Path, ending_in_panic};

/// A translator from visited rows to paths of the cluster.
pub(crate) struct PathBuilder<'a> {
    pub(crate) parts: &'a Parts,
    /// Representatives of equivalent states, with symmetry reduction.
    pub(crate) representatives: Option<Representatives<'a>>,
}

impl PathBuilder<'_> {
    /// The path to a finding, with its cycle.
    pub(crate) fn route(&mut self, route: &found::Route) -> Path {
        let mut path = self.along(&route.rows, false);
        for (action, row) in &route.cycle {
            if let Some((_, taken)) = path.last_mut() {
                *taken = Some(self.parts.action(*action).clone());
            }
            path.push((self.parts.join(row), None));
        }
        path
    }

    /// The path to a panic.
    pub(crate) fn panic(&mut self, panic: &found::Panic) -> Path {
        let path = self.along(&panic.rows, panic.is_misled);
        match &panic.said {
            Some(said) => ending_in_panic(path, said),
            None => path,
        }
    }

    /// The states of a path with the actions between them. For each step it takes the first action
    /// that leads to the next state, computed by the cluster itself. So the path is valid.
    ///
    /// With symmetry reduction, it is a path to a state equivalent to the last one, through states
    /// equivalent to those in between. It ends early if the declared symmetry turns out to be wrong
    /// (`is_misled`).
    pub(crate) fn along(&mut self, rows: &[Row], is_misled: bool) -> Path {
        let mut path: Path = Vec::new();
        for row in rows {
            let state = self.parts.join(row);
            let Some((before, taken)) = path.last_mut() else {
                path = if self.parts.start.is_empty() {
                    vec![(state, None)]
                } else {
                    self.parts.start.clone()
                };
                continue;
            };
            let Some((action, after)) = self.step(before, &state) else {
                assert!(
                    is_misled,
                    "{NO_SYMMETRY}: what follows a state does not follow it, renamed"
                );
                break;
            };
            *taken = Some(action);
            path.push((after, None));
        }
        path
    }

    /// The first action that leads from `before` to `wanted` or an equivalent state, with the
    /// state.
    fn step(&mut self, before: &State, wanted: &State) -> Option<(Action, State)> {
        let row = self.parts.split(wanted);
        let cluster = &self.parts.judged;
        possible(cluster, before).into_iter().find_map(|action| {
            let after = next_state(cluster, before, &action)?;
            let is_there = match &mut self.representatives {
                None => {
                    after == *wanted
                        || after.panicked.is_some() && after.panicked == wanted.panicked
                }
                // Messages of panics contain names, which are not renamed.
                Some(_) if after.panicked.is_some() => wanted.panicked.is_some(),
                Some(representatives) => {
                    let mut other = self.parts.split(&after);
                    representatives.represent(&mut other);
                    other == row
                }
            };
            is_there.then_some((action, after))
        })
    }
}
