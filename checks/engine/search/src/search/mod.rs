//! The main loop of the search. It explores one breadth-first level after another, until no state
//! is left, all goals are reached, or the search is stopped. In the outline below, a node is a
//! replica with its inbox, and the front is the rest of the state.
//!
//! ```text
//! visited = [initial state]
//! while some visited state is not expanded:
//!     for each of the next thousands of states of this level, on all threads:
//!         for each step of a node, the front or the clocks, if the front allows that step:
//!             next = the state's row, updated with the changed parts and the properties that the step violates
//!         evaluate the undecided properties in the state
//!     add each unvisited next row to visited, in the order of their parents
//! finally, check liveness on the graph of all steps except faults
//! ```

pub(crate) mod checkpoint;
pub(crate) mod latest;
mod merging;
pub(crate) mod persist;
pub(crate) mod resume;
pub(crate) mod round;
pub(crate) mod worker;

use crate::found::{Found, Panic, Route, Row, Sought, Then};
use crate::liveness::cycles::{self, Failure, Outcome};
use crate::liveness::due::{Graph, Observer};
use crate::merge::{Inboxes, Merging, Model};
use crate::space::{Property, Space};
use crate::step::expand::KINDS;
use crate::step::judge::Judges;
use crate::step::parts::Parts;
use crate::storage::Kept;
use crate::store::batch::Batch;
use crate::store::spill::Room;
use crate::store::visited::Visited;
use crate::supervisor::{Cause, SearchHandle};
use crate::symmetry::orbit::Representatives;
use crate::symmetry::renamed::Symmetry;
use crate::threads::Threads;
use checkpoint::{Checkpoints, Progress};
use merging::Turn;
use round::{ROUND, Round};
use worker::{Findings, NO_PROPERTY, Worker};

/// The paths to violations and witnesses, and to a panic.
type Discoveries = (Vec<Option<Route>>, Option<Panic>);

/// Searches `space` breadth first. Each returned path is a shortest one, and does not depend on the
/// number of threads.
pub fn search(space: &dyn Space, sought: &Sought, threads: usize, handle: &SearchHandle) -> Found {
    search_merging((space, None), sought, threads, handle).0
}

/// Like [`search()`], but a large search alternates with [merging](Merging), which may decide it
/// sooner.
///
/// The verdicts are the same, and the paths are real and equally short. Also returns whether
/// merging decided the search. In that case the result counts cores, which are states without their
/// messages in flight.
pub fn search_merging(
    (space, merging): (&dyn Space, Option<(&dyn Inboxes, Merging)>),
    sought: &Sought,
    threads: usize,
    handle: &SearchHandle,
) -> (Found, bool) {
    let parts = Parts::of(space);
    let judges = Judges::new(parts);
    // Resuming learns ids by recomputing successors, and symmetry reduction would replace those
    // successors.
    let is_whole = handle.storage().checkpointing.is_some();
    let symmetry = if is_whole { Ok(None) } else { Symmetry::of(space) };
    let (symmetry, wrong) = symmetry.map_or_else(|wrong| (None, Some(wrong)), |it| (it, None));
    let threads = Threads::new(threads);
    let new = |_| Worker::new(parts, &judges, symmetry.as_ref());
    let mut round = Round {
        workers: (0..threads.count()).map(new).collect(),
        threads,
        handle,
        batch: Batch::new(parts.columns()),
    };
    let first = space.initial();
    let properties = space.properties();
    let mut search = Search {
        parts,
        properties,
        judges: &judges,
        symmetry: symmetry.as_ref(),
        visited: Visited::new(&first, round.threads.count(), handle.storage().compressed),
        liveness: Outcome::default(),
        stood_for: 0,
        room: None,
        progress: Progress {
            level_end: 1,
            counts: vec![0; KINDS],
            shown: vec![None; properties.len()],
            misjudged: wrong.map(|wrong| (0, NO_PROPERTY, wrong)),
            ..Progress::default()
        },
        checkpoints: None,
        merging: match merging.filter(|_| !is_whole && !handle.storage().compressed) {
            Some((inboxes, when)) => Turn::Waiting(
                Model { parts, inboxes, judges: &judges, symmetry: symmetry.as_ref() },
                when,
            ),
            None => Turn::Off,
        },
    };
    let explored = search.begin(&first, handle).and_then(|()| search.run(sought, &mut round));
    let is_explored = handle.or_stop(explored).unwrap_or(false);
    // The last round may be incomplete.
    round.count(&mut search.progress.counts);
    drop(round.workers);
    if !is_explored {
        return search.found_with_merging(handle);
    }
    let exhausted = search.judge_what_may_follow(&round.threads, handle);
    (search.found(exhausted, handle), false)
}

/// The state of a search, with its results.
pub(crate) struct Search<'a> {
    pub(crate) parts: Parts<'a>,
    pub(crate) properties: &'a [Property],
    pub(crate) judges: &'a Judges<'a>,
    symmetry: Option<&'a Symmetry<'a>>,
    pub(crate) visited: Visited,
    /// The violations of liveness properties.
    liveness: Outcome,
    /// The number of states that the expanded ones represent.
    stood_for: usize,
    /// Memory for rows that wait for comparison with states on disk, if there are any.
    pub(crate) room: Option<Room>,
    /// The progress, with the findings so far.
    pub(crate) progress: Progress,
    pub(crate) checkpoints: Option<Checkpoints<'a>>,
    merging: Turn<'a>,
}

impl Search<'_> {
    /// Runs the search. Returns whether all states were explored.
    fn run(&mut self, sought: &Sought, round: &mut Round<'_>) -> Result<bool, Cause> {
        loop {
            while self.progress.next < self.progress.level_end {
                if self.one_round(sought, round)? {
                    return Ok(false);
                }
            }
            if self.visited.len() == self.progress.level_end {
                return Ok(true);
            }
            // The end of a level is the same for any number of threads.
            if self.let_merging_take_its_turn(round) {
                return Ok(false);
            }
            round.handle.end_level(self.visited.len());
            self.progress.depth += 1;
            self.progress.level_end = self.visited.len();
        }
    }

    /// Expands some states of the level. Returns whether the search has to end.
    fn one_round(&mut self, sought: &Sought, round: &mut Round<'_>) -> Result<bool, Cause> {
        let Progress { next, level_end, .. } = self.progress;
        // A search that may end after any round needs the same rounds for any number of threads.
        let size = if matches!(sought, Sought::Everything) { round.size() } else { ROUND };
        let end = level_end.min(next + size);
        let open = self.open();
        let Some(findings) = round.run(&mut self.visited, next, end, open) else {
            self.write_checkpoint()?;
            return Ok(true);
        };
        findings.into_iter().for_each(|findings| self.note(findings, round.handle));
        round.count(&mut self.progress.counts);
        self.progress.next = end;
        // With a wrong symmetry, other results mean nothing.
        let is_satisfied = self.is_satisfied(sought) || self.is_misled();
        self.keep_within_memory(is_satisfied || end == level_end, round.handle)?;
        if self.checkpoints.as_ref().is_some_and(Checkpoints::is_due) {
            self.write_checkpoint()?;
        }
        Ok(is_satisfied)
    }

    /// The properties that are still checked for each state, as bits.
    fn open(&self) -> u32 {
        self.bits(|property| !self.is_decided(property) && !self.properties[property].is_liveness())
    }

    /// The properties for which `is` returns true, as bits.
    fn bits(&self, is: impl Fn(usize) -> bool) -> u32 {
        (0..self.properties.len()).fold(0, |bits, index| bits | u32::from(is(index)) << index)
    }

    /// Whether some state violates or reaches a property, or makes it panic.
    fn is_decided(&self, property: usize) -> bool {
        let Progress { shown, misjudged, .. } = &self.progress;
        shown[property].is_some() || misjudged.as_ref().is_some_and(|(_, of, _)| *of == property)
    }

    /// Checks liveness after a complete search. Returns whether it could.
    fn judge_what_may_follow(&mut self, threads: &Threads, handle: &SearchHandle) -> bool {
        let asked = self.bits(|property| self.properties[property].is_liveness());
        if asked == 0 {
            return true;
        }
        if self.visited.is_on_disk() {
            handle.stop(Cause::OnDisk);
            return false;
        }
        let observer = || Observer::new(self.parts, self.judges, &self.visited, asked);
        let graph = Graph::build(threads, observer, self.visited.len(), handle);
        match graph.map(|graph| cycles::judge(self.properties, graph?, observer(), handle)) {
            Ok(None) => return false,
            Ok(Some(outcome)) => self.liveness = outcome,
            Err(misjudged) => _ = self.progress.misjudged.get_or_insert(misjudged),
        }
        if !self.liveness.failures.is_empty() {
            handle.found_violation();
        }
        true
    }

    fn is_satisfied(&self, sought: &Sought) -> bool {
        let is_found = |property: &usize| match self.properties.get(*property) {
            Some(_) => self.is_decided(*property),
            None => self.progress.panicked.is_some(),
        };
        match sought {
            Sought::Everything => false,
            Sought::Nearest(wanted) => wanted.iter().all(is_found),
            Sought::Any(wanted) => wanted.iter().any(is_found),
        }
    }

    fn note(&mut self, findings: Findings, handle: &SearchHandle) {
        let Progress { shown, panicked, misjudged, generated, .. } = &mut self.progress;
        // Whether a property is still evaluated after its violation depends on the size of a round.
        // So a panic in such an evaluation does not count.
        let is_open = |property: usize| shown.get(property).is_none_or(Option::is_none);
        *misjudged = misjudged.take().or(findings.misjudged.filter(|(_, of, _)| is_open(*of)));
        for (property, state) in findings.found {
            shown[property].get_or_insert(state);
            if !self.properties[property].is_witness() {
                handle.found_violation_of(property);
            }
        }
        *panicked = panicked.or(findings.panicked);
        *generated += findings.generated;
        self.stood_for += findings.states;
    }

    fn found(mut self, exhausted: bool, handle: &SearchHandle) -> Found {
        let (told, states) = (handle.or_stop(self.discoveries()), handle.or_stop(self.states()));
        let exhausted = exhausted && told.is_some() && states.is_some();
        // Findings without a path are not reported.
        let (routes, panic) = told.unwrap_or_else(|| (vec![None; self.properties.len()], None));
        let is_cut = !exhausted && handle.cause().is_some();
        let latest = if is_cut { self.latest() } else { Vec::new() };
        let on_disk = self.visited.bytes_on_disk();
        let compressed = handle.storage().compressed && !self.visited.is_on_disk();
        Found {
            states: states.unwrap_or(self.visited.len()),
            orbits: self.symmetry.map(|_| self.visited.len()),
            generated: self.progress.generated,
            bytes: self.visited.bytes()
                + self.parts.bytes()
                + self.judges.bytes()
                + self.symmetry.map_or(0, Symmetry::bytes)
                + self.liveness.bytes,
            kept: Kept { compressed, on_disk },
            depth: self.progress.depth,
            exhausted,
            counts: self.progress.counts[..self.parts.space.kinds()].to_vec(),
            routes,
            panic,
            latest,
        }
    }

    /// The paths to all findings.
    fn discoveries(&mut self) -> Result<Discoveries, Cause> {
        let Progress { shown, misjudged, panicked, .. } = self.progress.clone();
        let is_misled = self.is_misled();
        let mut routes = vec![None; shown.len()];
        if !is_misled {
            for (route, state) in routes.iter_mut().zip(shown) {
                let rows = state.map(|state| self.path_to(state)).transpose()?;
                *route = rows.map(|rows| Route { rows, then: Then::Found, cycle: Vec::new() });
            }
            for (property, failure) in std::mem::take(&mut self.liveness.failures) {
                routes[property] = Some(self.route_of(&failure)?);
            }
        }
        let (state, said) = misjudged.map(|(state, _, said)| (state, said)).unzip();
        let rows = state.or(panicked).map(|state| self.path_to(state)).transpose()?;
        Ok((routes, rows.map(|rows| Panic { rows, said, is_misled })))
    }

    /// The path to the violation of a liveness property, with its continuation.
    fn route_of(&mut self, failure: &Failure) -> Result<Route, Cause> {
        let rows = self.path_to(failure.state as usize)?;
        let cycle = failure.cycle.iter().map(|step| Ok((step.action, self.row(step.to as usize)?)));
        Ok(Route { rows, then: failure.then, cycle: cycle.collect::<Result<_, _>>()? })
    }

    pub(crate) fn row(&mut self, index: usize) -> Result<Row, Cause> {
        self.visited.open(index..index + 1)?;
        Ok(self.visited.row(index))
    }

    fn path_to(&mut self, index: usize) -> Result<Vec<Row>, Cause> {
        self.visited.path_to(index).into_iter().map(|index| self.row(index)).collect()
    }

    /// The number of different states, without symmetry reduction.
    fn states(&mut self) -> Result<usize, Cause> {
        let Some(symmetry) = self.symmetry else { return Ok(self.visited.len()) };
        let mut representatives = Representatives::new(symmetry);
        let mut row = vec![0; self.parts.columns()];
        let (mut ahead, end) = (0, self.visited.len());
        for first in (self.progress.next..end).step_by(ROUND) {
            let some = first..end.min(first + ROUND);
            self.visited.open(some.clone())?;
            for index in some {
                self.visited.read(index, &mut row);
                ahead += representatives.size(&row);
            }
        }
        Ok(self.stood_for + ahead)
    }

    /// Whether the declared symmetry is known to be wrong. Then findings may have other paths.
    fn is_misled(&self) -> bool {
        self.progress.misjudged.as_ref().is_some_and(|(_, property, _)| *property == NO_PROPERTY)
    }
}
