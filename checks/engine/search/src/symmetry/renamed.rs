//! Holds the renamings of replicas and clients that a model's symmetry allows, and the result of
//! applying each renaming to each part of a state.
//!
//! A renaming turns a part of a state, such as a replica with its inbox, into another part, which
//! may belong to the same replica or to a different one. Parts that renamings turn into each other
//! form an *orbit*. The renamed forms are computed for only one part of each orbit. The renamed
//! forms of the other parts follow from them, because the composition of two renamings is again a
//! renaming.

use crate::space::{Image, Renamings, Space};
use crate::store::intern::Answers;

/// The symmetry of one cluster.
pub struct Symmetry<'a> {
    space: &'a dyn Space,
    renamings: Renamings,
    orbits: boxcar::Vec<Orbit>,
    /// Orbit and renaming, by column and number of a part.
    members: Answers,
}

/// The position of a part in its orbit.
#[derive(Clone, Copy)]
pub(crate) struct Member {
    orbit: u32,
    /// The digest of that orbit.
    pub(crate) key: u64,
    /// The renaming that turns the first part into it.
    by: u16,
}

/// Parts that renamings turn into each other.
struct Orbit {
    /// A digest of the orbit, the same in every run.
    key: u64,
    /// The first part under each renaming.
    images: Box<[Image]>,
}

impl<'a> Symmetry<'a> {
    /// The symmetry that the model declares, if it does.
    ///
    /// # Errors
    /// If declared replicas or clients are not interchangeable.
    pub fn of(space: &'a dyn Space) -> Result<Option<Self>, String> {
        Ok(space.symmetry()?.map(|renamings| Self {
            space,
            renamings,
            orbits: boxcar::Vec::new(),
            members: Answers::new(),
        }))
    }

    /// The number of renamings.
    pub(crate) const fn len(&self) -> usize {
        self.renamings.takes_from.len()
    }

    /// The description of renaming `by`.
    pub(crate) fn name(&self, by: usize) -> &str {
        &self.renamings.names[by]
    }

    /// For each column after renaming `by`, the column that its part comes from.
    pub(crate) fn takes_from(&self, by: usize) -> &[usize] {
        &self.renamings.takes_from[by]
    }

    /// A part after renaming `by`.
    pub(crate) fn image(&self, part: Member, by: usize) -> Image {
        let by = self.renamings.after[by * self.len() + usize::from(part.by)];
        self.orbits[part.orbit as usize].images[usize::from(by)]
    }

    /// The position of the part with number `id` at `place` of a row.
    pub(crate) fn member(&self, place: usize, id: u32) -> Member {
        let known = self.members.get([place as u32, id, 0]);
        let [orbit, by] = known.unwrap_or_else(|| [self.add_orbit(place, id), 0]);
        Member { orbit, key: self.orbits[orbit as usize].key, by: by as u16 }
    }

    pub(crate) fn bytes(&self) -> usize {
        let orbit = size_of::<Orbit>() + self.len() * size_of::<Image>();
        self.orbits.count() * orbit + self.members.bytes()
    }

    /// Adds the orbit that has this part as its first. Returns its number.
    fn add_orbit(&self, place: usize, id: u32) -> u32 {
        let space = self.space;
        let images: Box<[_]> = (0..self.len()).map(|by| space.renamed(place, id, by)).collect();
        let key = images.iter().map(|image| image.digest).min().unwrap_or_default();
        let orbit = u32::try_from(self.orbits.push(Orbit { key, images }));
        let orbit = orbit.expect("no more orbits than parts");
        // Another thread may have added the same orbit from another part. Then both entries are
        // valid.
        for (by, image) in self.orbits[orbit as usize].images.iter().enumerate() {
            self.members.put([self.place_after(place, by) as u32, image.id, 0], [orbit, by as u32]);
        }
        orbit
    }

    /// The column after renaming `by` for the part at `place`.
    fn place_after(&self, place: usize, by: usize) -> usize {
        let puts_there = |from: &usize| *from == place;
        self.takes_from(by).iter().position(puts_there).unwrap_or(place)
    }
}
