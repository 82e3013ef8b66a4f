//! Renames interchangeable replicas and clients in the parts of a state, for symmetry reduction.

use std::hash::{BuildHasher, Hash};

use holdfast_cluster::{Shared, renamed_envelope, renamed_place};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::renaming::Renaming;
use holdfast_search::Answers;
use holdfast_search::space::{Image, Renamings};
use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::model::Envelope;
use crate::parts::Parts;

impl Parts {
    /// The renamings of the declared symmetry. `None` if there are none, or with liveness
    /// properties: fairness depends on the replicas' names.
    ///
    /// # Errors
    /// If declared replicas or clients are not interchangeable.
    pub(crate) fn renamings(&self) -> Result<Option<Renamings>, String> {
        let renamings = self.cluster.symmetries()?;
        let is_about_actions = self.properties.iter().any(|property| property.is_liveness());
        let Some(renamer) =
            self.cluster.protocol.renamer().filter(|_| renamings.len() > 1 && !is_about_actions)
        else {
            return Ok(None);
        };
        let takes_from = renamings.iter().map(|renaming| {
            let mut from: Vec<_> = (0..=renaming.replicas.len()).collect();
            for (old, new) in renaming.replicas.iter().enumerate() {
                from[usize::from(new.0)] = old;
            }
            from.into()
        });
        let group = Renamings {
            takes_from: takes_from.collect(),
            after: compositions(&renamings),
            names: renamings.iter().map(|renaming| format!("{renaming:?}")).collect(),
        };
        let _ = self.renamed.by.set((renamer, renamings));
        Ok(Some(group))
    }

    /// The part with number `id` at `place` of a row, renamed by `by`.
    pub(crate) fn image(&self, place: usize, id: u32, by: usize) -> Image {
        let (renamer, renamings) = self.renamed.renamer();
        let renaming = &renamings[by];
        if place == self.replicas() {
            let front = &self.fronts.get(id).state;
            let renamed = match by {
                0 => front.clone(),
                _ => self.cluster.renamed(front, renamer, renaming),
            };
            return Image { digest: digest(&renamed), id: self.front_of(&renamed) };
        }
        let node = self.tables.node(place, id);
        let (at, inbox) = (self.renamed_place(node.place, by), self.renamed_inbox(node.inbox, by));
        let digest = digest(&(self.places.get(at), self.inboxes.get(inbox)));
        let me = self.renamed.replica(place, by);
        Image { id: self.node(me, at, inbox), digest }
    }

    pub(crate) fn renamed_place(&self, place: u32, by: usize) -> u32 {
        once(&self.renamed.places, place, by, || {
            let (renamer, renamings) = self.renamed.renamer();
            self.places
                .intern(renamed_place(self.places.get(place), renamer, &renamings[by]).into())
        })
    }

    fn renamed_inbox(&self, inbox: u32, by: usize) -> u32 {
        once(&self.renamed.inboxes, inbox, by, || {
            let rename = |sent: &Shared<Envelope>| self.renamed_message(sent, by);
            self.inboxes.intern(self.cluster.renamed_network(self.inboxes.get(inbox), rename))
        })
    }

    pub(crate) fn renamed_message(&self, sent: &Shared<Envelope>, by: usize) -> Shared<Envelope> {
        let envelopes = &self.renamed.envelopes;
        let id = once(&self.renamed.renamed_envelopes, envelopes.intern(sent.clone()), by, || {
            let (renamer, renamings) = self.renamed.renamer();
            envelopes.intern(Shared::new(renamed_envelope(sent, renamer, &renamings[by])))
        });
        envelopes.get(id).clone()
    }
}

/// The number that `id` has after renaming `by`. `rename` computes it, unless it is `known` or `by`
/// is the identity.
fn once(known: &Answers, id: u32, by: usize, rename: impl FnOnce() -> u32) -> u32 {
    if by == 0 { id } else { known.get_or([id, by as u32, 0], || [rename(), 0])[0] }
}

/// The composition of each pair of renamings. Names of written values follow from their writers.
fn compositions(renamings: &[Renaming]) -> Vec<u16> {
    let names = renamings.iter().map(|renaming| (&*renaming.replicas, &*renaming.clients));
    let places: FxHashMap<_, u16> = names.zip(0..).collect();
    let of = |one: &Renaming, other: &Renaming| {
        let replicas = other.replicas.iter().map(|id| one.replicas[usize::from(id.0)]);
        let clients = other.clients.iter().map(|id| one.clients[id.0 as usize]);
        let (replicas, clients): (Vec<_>, Vec<_>) = (replicas.collect(), clients.collect());
        *places.get(&(&*replicas, &*clients)).expect("renamings that change nothing are a group")
    };
    renamings.iter().flat_map(|one| renamings.iter().map(|other| of(one, other))).collect()
}

/// A digest of a part's content. It is the same in every run.
fn digest(value: &impl Hash) -> u64 {
    let digest = FxBuildHasher.hash_one(value);
    (digest ^ digest >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
