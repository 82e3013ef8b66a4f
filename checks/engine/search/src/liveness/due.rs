//! Stores the *due graph*, on which liveness is checked. It contains all steps except faults, and
//! records which states satisfy the condition of each liveness property.

use std::ops::Range;

use crate::step::dictionary::Successors;
use crate::step::judge::Judges;
use crate::step::parts::Parts;
use crate::store::visited::Visited;
use crate::supervisor::SearchHandle;
use crate::threads::Threads;

/// A step that changes the state and is not a fault.
#[derive(Clone, Copy)]
pub(crate) struct DueStep {
    /// The next state.
    pub(crate) to: u32,
    /// The id of its action.
    pub(crate) action: u32,
}

/// One thread's means to recompute steps and liveness conditions after a complete search.
pub(crate) struct Observer<'a> {
    judges: &'a Judges<'a>,
    visited: &'a Visited,
    successors: Successors<'a>,
    /// The liveness properties, as bits.
    asked: u32,
}

/// A property that panicked, its state and its message.
pub(crate) type PanickedProperty = (usize, usize, String);

impl<'a> Observer<'a> {
    pub(crate) fn new(
        parts: Parts<'a>,
        judges: &'a Judges<'a>,
        visited: &'a Visited,
        asked: u32,
    ) -> Self {
        Self { judges, visited, successors: Successors::new(parts, judges), asked }
    }

    /// Passes the due steps of `state` to `found`. Returns the properties for which the state is
    /// bad, as bits.
    pub(crate) fn look(
        &mut self,
        state: u32,
        mut found: impl FnMut(DueStep),
    ) -> Result<u32, PanickedProperty> {
        let Self { judges, visited, successors, asked } = self;
        let row = visited.row(state as usize);
        let expanded = successors.expand(&row);
        for (next, taken) in successors.batch.rows().zip(&successors.expander.taken) {
            if !taken.is_fault {
                let to = visited.find(next);
                let to = to.expect("a finished search has seen all successors");
                found(DueStep { to, action: taken.action });
            }
        }
        let judged = judges.judge(&row, expanded, *asked);
        match judged.misjudged {
            Some((property, said)) => Err((state as usize, property, said)),
            None => Ok(judged.found),
        }
    }

    /// The due steps of `state`.
    pub(crate) fn steps(&mut self, state: u32) -> Vec<DueStep> {
        let mut steps = Vec::new();
        let looked = self.look(state, |step| steps.push(step));
        looked.expect("what could be judged once can be judged again");
        steps
    }
}

/// All due steps of a complete search: twelve bytes a state, and four a step.
pub(crate) struct Graph {
    /// For each state, the end of its steps.
    ends: Vec<usize>,
    targets: Vec<u32>,
    /// For each state, the properties for which it is bad, as bits.
    bad: Vec<u32>,
}

/// The number of states in one parallel round.
const ROUND: usize = 1 << 14;

impl Graph {
    /// Builds the graph with one observer for each thread. `None` if it was stopped.
    pub(crate) fn build<'a>(
        threads: &Threads,
        observer: impl Fn() -> Observer<'a>,
        states: usize,
        handle: &SearchHandle,
    ) -> Result<Option<Self>, PanickedProperty> {
        let mut observers: Vec<_> = (0..threads.count()).map(|_| observer()).collect();
        let (ends, bad) = (Vec::with_capacity(states), Vec::with_capacity(states));
        let mut graph = Self { ends, targets: Vec::new(), bad };
        for first in (0..states).step_by(ROUND) {
            let part = |observer: &mut Observer<'_>, states| Some(Self::part(observer, states));
            let parts = threads.share(&mut observers, first..states.min(first + ROUND), part);
            let Some(parts) = parts.filter(|_| !handle.is_stopped()) else { return Ok(None) };
            for part in parts {
                graph.append(&part?);
            }
        }
        Ok(Some(graph))
    }

    fn part(observer: &mut Observer<'_>, states: Range<usize>) -> Result<Self, PanickedProperty> {
        let mut part = Self { ends: Vec::new(), targets: Vec::new(), bad: Vec::new() };
        for state in states {
            let bad = observer.look(state as u32, |step| part.targets.push(step.to))?;
            part.ends.push(part.targets.len());
            part.bad.push(bad);
        }
        Ok(part)
    }

    /// Adds the steps of later states.
    fn append(&mut self, later: &Self) {
        let before = self.targets.len();
        self.targets.extend_from_slice(&later.targets);
        self.ends.extend(later.ends.iter().map(|end| before + end));
        self.bad.extend_from_slice(&later.bad);
    }

    #[cfg(test)]
    pub(crate) fn of(steps: &[Vec<u32>]) -> Self {
        let mut graph = Self { ends: vec![], targets: vec![], bad: vec![0; steps.len()] };
        for targets in steps {
            graph.targets.extend_from_slice(targets);
            graph.ends.push(graph.targets.len());
        }
        graph
    }

    /// The number of states.
    pub(crate) const fn len(&self) -> usize {
        self.ends.len()
    }

    /// The successors of `state` by due steps.
    pub(crate) fn targets(&self, state: u32) -> &[u32] {
        let slot = state as usize;
        let start = slot.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.targets[start..self.ends[slot]]
    }

    /// Whether `state` violates the condition of `property`.
    pub(crate) fn is_bad(&self, state: u32, property: usize) -> bool {
        self.bad[state as usize] & 1 << property != 0
    }

    pub(crate) const fn bytes(&self) -> usize {
        self.ends.capacity() * size_of::<usize>()
            + (self.targets.capacity() + self.bad.capacity()) * size_of::<u32>()
    }
}
