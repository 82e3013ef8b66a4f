//! Chooses the representative of a set of states that differ only by a renaming of replicas or
//! clients.
//!
//! The representative is the smallest of the equivalent states, where the parts of a state are
//! compared by the hashes of their contents. The interchangeable replicas are compared first,
//! because that usually leaves only one renaming to try. The hashes are the same in every run, so
//! the choice is too. If two hashes collide, the numbers of the parts decide, and then only the
//! order in which states are explored may differ between runs.

use super::renamed::{Member, Symmetry};
use crate::space::Image;
use crate::store::cache::entry;

/// The finder of representatives for one thread.
pub struct Representatives<'a> {
    symmetry: &'a Symmetry<'a>,
    /// Columns that a renaming can move.
    moving: Vec<usize>,
    /// For each column, the known parts by number.
    known: Vec<Vec<Option<Member>>>,
    parts: Vec<Member>,
    /// The renamings that are still possible.
    candidates: Vec<usize>,
}

impl<'a> Representatives<'a> {
    /// A finder with an empty cache.
    #[must_use]
    pub fn new(symmetry: &'a Symmetry<'a>) -> Self {
        let places = symmetry.takes_from(0).len();
        let moves =
            |place: &usize| (0..symmetry.len()).any(|by| symmetry.takes_from(by)[*place] != *place);
        Self {
            symmetry,
            moving: (0..places).filter(moves).collect(),
            known: vec![Vec::new(); places],
            parts: Vec::new(),
            candidates: Vec::new(),
        }
    }

    /// Replaces `row` by its representative, and returns the renaming that leads to it.
    pub fn represent(&mut self, row: &mut [u32]) -> usize {
        self.look_at(row);
        let digests = |by: usize| self.images(by).map(|image| image.digest);
        let ids = |by: usize| self.images(by).map(|image| image.id);
        let first = self.candidates.iter().copied().min_by(|one, other| {
            digests(*one).cmp(digests(*other)).then_with(|| ids(*one).cmp(ids(*other)))
        });
        if let Some(by @ 1..) = first {
            self.rename(row, by);
        }
        first.unwrap_or_default()
    }

    /// Applies renaming `by` to `row`. The violated properties in its last column have no names.
    pub(crate) fn renamed(&mut self, row: &mut [u32], by: usize) {
        self.look_at(row);
        self.rename(row, by);
    }

    /// The number of different states that `row` represents.
    pub(crate) fn size(&mut self, row: &[u32]) -> usize {
        self.look_at(row);
        let is_same = |by: &&usize| self.images(**by).zip(row).all(|(image, id)| image.id == *id);
        let unchanged = self.candidates.iter().filter(is_same).count();
        self.symmetry.len() / unchanged
    }

    /// Finds the data of the parts of `row`, and the renamings that put the moved parts first.
    fn look_at(&mut self, row: &[u32]) {
        let Self { symmetry, moving, known, parts, candidates, .. } = self;
        parts.clear();
        for (place, (known, id)) in known.iter_mut().zip(row).enumerate() {
            let known = entry(known, *id as usize, None);
            parts.push(*known.get_or_insert_with(|| symmetry.member(place, *id)));
        }
        candidates.clear();
        candidates.push(0);
        let keys = |by: usize| {
            let from = symmetry.takes_from(by);
            moving.iter().map(|place| parts[from[*place]].key)
        };
        for by in 1..symmetry.len() {
            match keys(by).cmp(keys(candidates[0])) {
                std::cmp::Ordering::Less => {
                    candidates.clear();
                    candidates.push(by);
                }
                std::cmp::Ordering::Equal => candidates.push(by),
                std::cmp::Ordering::Greater => {}
            }
        }
    }

    /// The parts after renaming `by`.
    fn images(&self, by: usize) -> impl Iterator<Item = Image> {
        let from = self.symmetry.takes_from(by).iter();
        from.map(move |from| self.symmetry.image(self.parts[*from], by))
    }

    fn rename(&self, row: &mut [u32], by: usize) {
        for (id, image) in row.iter_mut().zip(self.images(by)) {
            *id = image.id;
        }
    }
}
