//! The work that one thread does while the search expands a batch of states (a round), and that
//! thread's caches.

use std::ops::Range;

use crate::step::expand::Expander;
use crate::step::judge::{self, Judges};
use crate::step::parts::Parts;
use crate::store::batch::{Batch, Expanded};
use crate::store::bits::ones;
use crate::store::cache::Cache;
use crate::store::rows::{are_same, digest, width, with_width};
use crate::store::visited::Visited;
use crate::symmetry::audit::ThreadAudit;
use crate::symmetry::orbit::Representatives;
use crate::symmetry::renamed::Symmetry;

/// The work of one thread in a round.
pub(crate) trait Expand: Send {
    type Findings: Send;

    /// Expands `states`, and checks the properties `open`, given as bits. Returns successors that
    /// may be new. States have to come in order.
    fn expand(
        &mut self,
        visited: &Visited,
        states: Range<usize>,
        open: u32,
    ) -> (Batch, Self::Findings);

    /// Takes a batch back for reuse, since the system clears new memory first.
    fn recycle(&mut self, batch: Batch);
}

/// A worker that expands and checks states.
pub(crate) struct Worker<'a> {
    parts: Parts<'a>,
    judges: &'a Judges<'a>,
    pub(crate) expander: Expander<'a>,
    recent: Recent,
    /// Memory for the rows of expanded states.
    rows: Vec<u32>,
    expanded: Vec<Expanded>,
    /// Property results of states: by places, history or front, and other dependencies.
    judged: Cache<u32>,
    /// With symmetry reduction, the helpers that choose representatives and audit the symmetry.
    symmetry: Option<(Representatives<'a>, ThreadAudit<'a>)>,
    spare: Vec<Batch>,
}

/// The index for "no property", when a wrong symmetry is the cause.
pub(crate) const NO_PROPERTY: usize = usize::MAX;

/// The findings in a set of states.
#[derive(Default)]
pub(crate) struct Findings {
    /// Properties that are violated or reached, each with the first state that shows it.
    pub(crate) found: Vec<(usize, usize)>,
    /// The first state with a panic.
    pub(crate) panicked: Option<usize>,
    /// The first state on which a property panicked, with the property and its message.
    pub(crate) misjudged: Option<(usize, usize, String)>,
    /// The number of steps.
    pub(crate) generated: usize,
    /// The number of expanded states, without symmetry reduction.
    pub(crate) states: usize,
}

impl<'a> Worker<'a> {
    pub(crate) fn new(
        parts: Parts<'a>,
        judges: &'a Judges<'a>,
        symmetry: Option<&'a Symmetry<'a>>,
    ) -> Self {
        let symmetry = symmetry.map(|symmetry| {
            (Representatives::new(symmetry), ThreadAudit::new(parts, judges, symmetry))
        });
        Self {
            parts,
            judges,
            expander: Expander::new(parts, judges),
            recent: Recent::new(parts.columns(), RECENT),
            rows: Vec::new(),
            expanded: Vec::new(),
            judged: Cache::new(1 << 14),
            symmetry,
            spare: Vec::new(),
        }
    }

    /// Checks expanded states, and verifies the symmetry.
    fn judge_all(&mut self, states: Range<usize>, open: u32, findings: &mut Findings) {
        let mut still_open = open;
        let rows = self.rows.chunks_exact(self.parts.columns());
        for ((state, row), expanded) in states.zip(rows).zip(&self.expanded) {
            if let Some((representatives, audit)) = &mut self.symmetry
                && let Some(wrong) = audit.find(state, row, representatives)
            {
                findings.misjudged.get_or_insert((state, NO_PROPERTY, wrong));
            }
            // After a panic there is no state to check.
            if expanded.has_panicked {
                findings.panicked.get_or_insert(state);
            } else if still_open != 0 {
                let judged =
                    self.judges.judge_cached(row, *expanded, open, still_open, &mut self.judged);
                findings.note(state, judged, &mut still_open);
            }
        }
    }
}

impl Expand for Worker<'_> {
    type Findings = Findings;

    fn expand(&mut self, visited: &Visited, states: Range<usize>, open: u32) -> (Batch, Findings) {
        let columns = self.parts.columns();
        let mut batch = self.spare.pop().unwrap_or_else(|| Batch::new(columns));
        let mut findings = Findings::default();
        let Self { rows, expanded, .. } = self;
        rows.resize(states.len() * columns, 0);
        expanded.clear();
        for (state, row) in states.clone().zip(rows.chunks_exact_mut(columns)) {
            visited.read(state, row);
            let symmetry = self.symmetry.as_mut();
            let weight = symmetry.map_or(1, |(representatives, _)| representatives.size(row));
            expanded.push(Expanded::new(weight));
            findings.states += weight;
        }
        self.expander.expand(rows, expanded, &mut batch);
        let mut before = 0;
        for (state, end) in expanded.iter().zip(batch.ends()) {
            findings.generated += state.weight * (end - before);
            before = *end;
        }
        self.judge_all(states, open, &mut findings);
        self.recent.retain_new(&mut batch);
        if let Some((representatives, _)) = &mut self.symmetry {
            batch.complete::<0>(|_, row, _| {
                representatives.represent(row);
                Some(digest(row))
            });
        }
        (batch, findings)
    }

    fn recycle(&mut self, batch: Batch) {
        self.spare.push(batch);
    }
}

/// A cache of recently reached rows. Neighbouring states share many successors, so it finds most
/// duplicates.
pub(crate) struct Recent {
    columns: usize,
    rows: Vec<u32>,
    size: usize,
}

/// The number of rows in it: as many as fit into a processor cache.
pub(crate) const RECENT: usize = 1 << 14;

impl Recent {
    /// A cache with room for `size` rows.
    pub(crate) fn new(columns: usize, size: usize) -> Self {
        // No number is so large, so an empty entry matches no row.
        Self { columns, rows: vec![u32::MAX; size * columns], size }
    }

    /// Adds the rows of `batch`, and removes known ones from it.
    fn retain_new(&mut self, batch: &mut Batch) {
        with_width!(self.columns, self.retain_new_of(batch));
    }

    fn retain_new_of<const N: usize>(&mut self, batch: &mut Batch) {
        batch.complete::<N>(|_, row, digest| self.note::<N>(digest, row).then_some(digest));
    }

    /// Whether `row` is there.
    pub(crate) fn has(&self, digest: u64, row: &[u32]) -> bool {
        are_same(&self.rows[self.place(digest) * self.columns..][..self.columns], row)
    }

    #[inline(always)]
    const fn place(&self, digest: u64) -> usize {
        (((digest >> 32) * self.size as u64) >> 32) as usize
    }

    /// Adds `row`. Returns false if it was there.
    #[inline(always)]
    pub(crate) fn note<const N: usize>(&mut self, digest: u64, row: &[u32]) -> bool {
        let columns = width::<N>(self.columns);
        let place = self.place(digest) * columns;
        let kept = &mut self.rows[place..][..columns];
        if are_same(kept, row) {
            return false;
        }
        kept.copy_from_slice(row);
        true
    }
}

impl Findings {
    fn note(&mut self, state: usize, judged: judge::Findings, open: &mut u32) {
        if let Some((property, message)) = judged.misjudged {
            *open &= !(1 << property);
            self.misjudged.get_or_insert((state, property, message));
        }
        *open &= !judged.found;
        self.found.extend(ones(judged.found.into()).map(|property| (property, state)));
    }
}
