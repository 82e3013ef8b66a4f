//! Verifies that the replicas or clients which a model declares interchangeable really are
//! interchangeable.
//!
//! Renaming the replicas or clients in a state and then taking its steps must give the same
//! successors as taking the steps and then renaming. The properties must also have the same results
//! in both states. If this is true for every explored state and every renaming, symmetry reduction
//! changes no verdict and no length of a trace.
//!
//! The model tests every step of a replica under every renaming, once. A step that fails this test
//! may be impossible in the scenario, for example because its fault is used up. So each state with
//! such a step is compared here with all its renamed copies.
//!
//! Properties and clients are compared on a sample of states. A property reads all replicas, so
//! evaluating it under every renaming would undo the reduction.

use std::collections::BTreeSet;

use super::orbit::Representatives;
use super::renamed::Symmetry;
use crate::step::dictionary::Successors;
use crate::step::judge::Judges;
use crate::step::parts::Parts;
use crate::store::cache::entry;

/// The beginning of every error about a symmetry.
pub const WRONG: &str = "the declared symmetry is none";

/// All states up to this one are in the sample.
const FIRST: usize = 1 << 9;
/// Of the later ones, one in this many is in the sample.
const SAMPLE: usize = 1 << 7;
/// The greatest number of renamings that are checked for a state of the sample. Each state gets
/// different ones.
const MOST: usize = 24;

/// One thread's audit of the symmetry.
pub(crate) struct ThreadAudit<'a> {
    parts: Parts<'a>,
    judges: &'a Judges<'a>,
    symmetry: &'a Symmetry<'a>,
    successors: Successors<'a>,
    /// For each replica and node, whether a renaming changes one of its steps.
    asymmetric: Vec<Vec<Option<bool>>>,
}

/// The properties of a state that a renaming must preserve.
struct Answers {
    follow: BTreeSet<Box<[u32]>>,
    /// The number of successors with a panic, whose message contains names.
    panics: usize,
    is_quiescent: bool,
    found: u32,
}

impl<'a> ThreadAudit<'a> {
    pub(crate) fn new(
        parts: Parts<'a>,
        judges: &'a Judges<'a>,
        symmetry: &'a Symmetry<'a>,
    ) -> Self {
        Self {
            parts,
            judges,
            symmetry,
            successors: Successors::new(parts, judges),
            asymmetric: vec![Vec::new(); parts.replicas()],
        }
    }

    /// Whether a renaming changes a step of some replica in the expanded state `row`.
    pub(crate) fn has_asymmetric_step(&mut self, row: &[u32]) -> bool {
        let parts = self.parts;
        self.asymmetric.iter_mut().zip(row).enumerate().any(|(me, (known, node))| {
            *entry(known, *node as usize, None).get_or_insert_with(|| {
                parts.steps(me, *node);
                parts.space.is_asymmetric(me, *node)
            })
        })
    }

    /// The difference between state `index` and one of its renamed copies, if the state has an
    /// asymmetric step or is in the sample.
    pub(crate) fn find(
        &mut self,
        index: usize,
        row: &[u32],
        representatives: &mut Representatives<'_>,
    ) -> Option<String> {
        let is_suspect = self.has_asymmetric_step(row);
        if !is_suspect && index >= FIRST && !index.is_multiple_of(SAMPLE) {
            return None;
        }
        let here = self.ask(row);
        let others = self.symmetry.len() - 1;
        let tried = if is_suspect { others } else { others.min(MOST) };
        for by in (0..tried).map(|next| 1 + (index * MOST + next) % others) {
            let mut renamed = row.to_vec();
            representatives.renamed(&mut renamed, by);
            let there = self.ask(&renamed);
            let follow = here.follow.iter().map(|next| {
                let mut next = next.clone();
                representatives.renamed(&mut next, by);
                next
            });
            let follow: BTreeSet<_> = follow.collect();
            let differs = here.found ^ there.found;
            let what = if follow != there.follow || here.panics != there.panics {
                "the steps that are possible in a state change".to_owned()
            } else if differs != 0 {
                format!("{} is judged differently", self.judges.name(differs.trailing_zeros()))
            } else if here.is_quiescent != there.is_quiescent {
                "whether a state is at rest changes".to_owned()
            } else {
                continue;
            };
            let renaming = self.symmetry.name(by);
            return Some(format!("{WRONG}: under {renaming} {what}"));
        }
        None
    }

    fn ask(&mut self, row: &[u32]) -> Answers {
        let Self { parts, judges, successors, .. } = self;
        let state = successors.expand(row);
        let has_panicked = |next: &&[u32]| parts.space.front(next[parts.replicas()]).has_panicked;
        let next = || successors.batch.rows();
        Answers {
            follow: next().filter(|next| !has_panicked(next)).map(Box::from).collect(),
            panics: next().filter(has_panicked).count(),
            is_quiescent: state.is_quiescent,
            found: judges.judge(row, state, judges.all()).found,
        }
    }
}
