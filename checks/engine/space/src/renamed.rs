//! Caches replica states and messages with their ids renamed, so that symmetry reduction computes
//! each renaming only once.

use std::ops::Range;
use std::sync::OnceLock;

use holdfast_cluster::Shared;
use holdfast_cluster::erased::Erased;
use holdfast_contract::renaming::{Renamer, Renaming};
use holdfast_search::{Answers, Interner};

use crate::model::Envelope;

/// Renamed replica states and messages. Empty without a declared symmetry.
#[derive(Default)]
pub(crate) struct Renamed {
    pub(crate) by: OnceLock<(Renamer<Erased>, Vec<Renaming>)>,
    pub(crate) places: Answers,
    pub(crate) inboxes: Answers,
    pub(crate) envelopes: Interner<Shared<Envelope>>,
    pub(crate) renamed_envelopes: Answers,
    /// Whether every renaming preserves a reaction, by replica state, action and possible machine
    /// crashes.
    pub(crate) symmetric_steps: Answers,
    /// The nodes with a reaction that some renaming changes, by replica and number.
    pub(crate) asymmetric_nodes: Answers,
}

impl Renamed {
    pub(crate) fn bytes(&self) -> usize {
        self.places.bytes()
            + self.inboxes.bytes()
            + self.envelopes.bytes()
            + self.renamed_envelopes.bytes()
            + self.symmetric_steps.bytes()
    }

    /// The numbers of the renamings that the search uses, except the identity.
    pub(crate) fn others(&self) -> Range<usize> {
        1..self.by.get().map_or(1, |(_, all)| all.len())
    }

    /// The replica that renaming `by` turns `me` into.
    pub(crate) fn replica(&self, me: usize, by: usize) -> usize {
        self.renamer().1[by].replicas[me].0.into()
    }

    pub(crate) fn renamer(&self) -> &(Renamer<Erased>, Vec<Renaming>) {
        self.by.get().expect("renamings are asked for before parts are renamed")
    }
}
