//! One peer of a distributed search. It stores the states that it owns, evaluates the properties in
//! them, and sends their successors to the peers that own those successors.

use std::mem::replace;

use super::level::Level;
use super::message::{Reader, States, Writer};
use super::origins::Origins;
use super::partition::Partition;
use super::tally::{Decided, Tally};
use crate::search::worker::Recent;
use crate::step::dictionary::{DictionarySender, Learner, ModelMismatch, Successors};
use crate::step::judge::{Findings, Judges};
use crate::step::parts::Parts;
use crate::store::batch::{Batch, Expanded};
use crate::store::bits::ones;
use crate::store::cache::Cache;
use crate::store::rows::digest;
use crate::store::visited::Visited;
use crate::supervisor::SearchHandle;
use crate::threads::Threads;

/// The number of states that are expanded at a time, and that arrive before they are added to the
/// visited set.
const SLICE: usize = 512;

/// The length in bytes from which a message is sent.
const MESSAGE: usize = 1 << 15;

/// The number of recent rows that each peer remembers, so that it does not send them again.
const RECENT: usize = 1 << 16;

pub(super) struct Peer<'a> {
    parts: Parts<'a>,
    judges: &'a Judges<'a>,
    me: usize,
    /// Computes successors, both of this peer's states and for dictionary entries.
    successors: Successors<'a>,
    entries: Successors<'a>,
    partition: Partition,
    origins: Origins,
    /// The state shared with each other peer. The entry for itself is unused.
    others: Vec<Other>,
    /// The states that this peer owns. All peers have the initial state.
    visited: Visited,
    owns_initial: bool,
    /// The present level, the order of its states, and the number of expanded ones.
    level: Level,
    order: Vec<u32>,
    expanded: usize,
    next: Level,
    arrivals: Batch,
    arrival_paths: Vec<u16>,
    recent: Recent,
    judged: Cache<u32>,
    /// Properties to check, as bits.
    open: u32,
    /// This peer's findings and step counts, and why no more states can be added. [`Self::tally`]
    /// computes the other fields.
    results: Tally,
    pub(super) entries_learned: usize,
}

/// The state shared with another peer.
struct Other {
    teller: DictionarySender,
    learner: Learner,
    writer: Writer,
}

impl<'a> Peer<'a> {
    pub(super) fn new(parts: Parts<'a>, judges: &'a Judges<'a>, me: usize, peers: usize) -> Self {
        // All peers give the same numbers to the parts of the initial state, since they begin with
        // them.
        let initial = parts.space.initial();
        let mut partition = Partition::new(peers, initial.len());
        let owns_initial = partition.owner(parts, &initial) == me;
        let other = |_| Other {
            teller: DictionarySender::new(&initial),
            learner: Learner::new(&initial, &initial).expect("a row is the same as itself"),
            writer: Writer::new(initial.len()),
        };
        let decided = vec![None; parts.space.properties().len()];
        let mut level = Level::new(0, 0);
        if owns_initial {
            level.offer(0, &[]);
        }
        Self {
            parts,
            judges,
            me,
            successors: Successors::new(parts, judges),
            entries: Successors::new(parts, judges),
            partition,
            origins: Origins::new(&initial),
            others: (0..peers).map(other).collect(),
            visited: Visited::new(&initial, 1, false),
            owns_initial,
            order: level.in_order(),
            level,
            expanded: 0,
            next: Level::new(1, 1),
            arrivals: Batch::new(initial.len()),
            arrival_paths: Vec::new(),
            recent: Recent::new(initial.len(), RECENT),
            judged: Cache::new(1 << 15),
            open: judges.all(),
            results: Tally { decided, ..Tally::default() },
            entries_learned: 0,
        }
    }

    /// Expands some states of this level. Returns whether there are more.
    pub(super) fn expand(&mut self, handle: &SearchHandle) -> bool {
        let end = self.order.len().min(self.expanded + SLICE);
        handle.visit(end - self.expanded);
        for slot in self.expanded..end {
            self.expand_state(self.order[slot] as usize, handle);
        }
        self.expanded = end;
        end < self.order.len()
    }

    fn expand_state(&mut self, state: usize, handle: &SearchHandle) {
        let row = self.visited.row(state);
        let mut path = self.level.path(state).to_vec();
        let expanded = self.successors.expand(&row);
        self.judge(&row, &path, expanded, handle);
        // Moved out and back, since the loop changes other fields.
        let batch = replace(&mut self.successors.batch, Batch::new(row.len()));
        self.results.generated += batch.len();
        for (ordinal, next) in batch.rows().enumerate() {
            self.origins.note(&row, next);
            // Paths are taken in ascending order, so an earlier path to this state was smaller.
            if !self.recent.note::<0>(batch.digests()[ordinal], next) {
                continue;
            }
            let ordinal = u16::try_from(ordinal).expect("fewer than 2^16 states follow one");
            let owner = self.partition.owner(self.parts, next);
            if owner == self.me {
                path.push(ordinal);
                self.arrive(next, &path);
                path.pop();
            } else {
                self.write(owner, &path, ordinal, next);
            }
        }
        self.successors.batch = batch;
    }

    /// Adds a state to the message for another peer.
    fn write(&mut self, to: usize, parent: &[u16], ordinal: u16, row: &[u32]) {
        let Self { others, origins, entries, .. } = self;
        let Other { teller, writer, .. } = &mut others[to];
        if !teller.has_told(row) {
            origins.explain(row, teller, entries, |entry| writer.add_entry(entry));
        }
        writer.add(parent, ordinal, row);
    }

    /// The messages to send with their receivers: the long ones, or all.
    pub(super) fn take_letters(&mut self, all: bool) -> impl Iterator<Item = (usize, States)> {
        let is_due = move |writer: &Writer| all || writer.len() >= MESSAGE;
        let others = self.others.iter_mut().enumerate();
        others
            .filter(move |(_, other)| is_due(&other.writer))
            .filter_map(|(to, other)| Some((to, other.writer.take()?)))
    }

    /// Reads the states of the next level from another peer's message.
    pub(super) fn read(&mut self, from: usize, states: &States) -> Result<(), ModelMismatch> {
        for entry in &states.entries {
            let Self { others, origins, entries, .. } = self;
            let note = |row: &[u32], next: &[u32]| origins.note(row, next);
            others[from].learner.learn(entry, entries, note)?;
        }
        self.entries_learned += states.entries.len();
        let mut reader = Reader::new(states, self.parts.columns());
        let mut row = vec![0; self.parts.columns()];
        while reader.read().ok_or(ModelMismatch::Torn)? {
            row.copy_from_slice(&reader.row);
            self.others[from].learner.translate(&mut row)?;
            if reader.path.len() != self.next.steps() {
                return Err(ModelMismatch::Torn);
            }
            self.arrive(&row, &reader.path);
        }
        Ok(())
    }

    /// Records that `path` leads to `row`, one of its own states.
    fn arrive(&mut self, row: &[u32], path: &[u16]) {
        match self.visited.find(row) {
            Some(known) if (known as usize) < self.next.first => {}
            Some(known) => self.next.offer(known as usize, path),
            None => {
                self.arrivals.push(row, digest(row));
                self.arrival_paths.extend_from_slice(path);
                if self.arrivals.len() >= SLICE {
                    self.sort_in();
                }
            }
        }
    }

    fn sort_in(&mut self) {
        let Self { arrivals, arrival_paths, visited, next, .. } = self;
        arrivals.end_state();
        if let Err(cause) = visited.add(arrivals, &Threads::new(1)) {
            self.results.stopped = Some(cause);
        } else {
            for (row, path) in arrivals.rows().zip(arrival_paths.chunks(next.steps())) {
                next.offer(visited.find(row).expect("what was added is there") as usize, path);
            }
        }
        arrivals.clear();
        arrival_paths.clear();
    }

    /// Begins the next level, after all peers have completed this one.
    pub(super) fn begin_next_level(&mut self) {
        self.sort_in();
        let (first, steps) = (self.visited.len(), self.next.steps() + 1);
        self.level = replace(&mut self.next, Level::new(first, steps));
        self.order = self.level.in_order();
        self.expanded = 0;
    }

    fn judge(&mut self, row: &[u32], path: &[u16], expanded: Expanded, handle: &SearchHandle) {
        if expanded.has_panicked {
            // After a panic there is no state to check.
            self.results.panicked.get_or_insert_with(|| path.to_vec());
            return;
        }
        if self.open == 0 {
            return;
        }
        // Decided properties are not checked again.
        let Findings { found, misjudged, .. } =
            self.judges.judge_cached(row, expanded, self.open, self.open, &mut self.judged);
        if let Some((property, message)) = misjudged {
            self.decide(property, Decided { at: path.to_vec(), misjudged: Some(message) });
        }
        for property in ones(found.into()) {
            self.decide(property, Decided { at: path.to_vec(), misjudged: None });
            if !self.parts.space.properties()[property].is_witness() {
                handle.found_violation();
            }
        }
    }

    fn decide(&mut self, property: usize, decided: Decided) {
        self.open &= !(1 << property);
        self.results.decided[property] = Some(decided);
    }

    /// This peer's progress and results.
    pub(super) fn tally(&self, handle: &SearchHandle) -> Tally {
        let tables = self.visited.bytes() + self.level.bytes() + self.origins.bytes();
        Tally {
            new: self.level.len(),
            stopped: handle.cause().or_else(|| self.results.stopped.clone()),
            states: self.visited.len() - usize::from(!self.owns_initial),
            bytes: tables + self.parts.bytes() + self.judges.bytes(),
            counts: self.successors.expander.counts[..self.parts.space.kinds()].to_vec(),
            ..self.results.clone()
        }
    }
}
