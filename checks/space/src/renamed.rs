//! Caches replica states and messages with their ids renamed, so that symmetry reduction computes each renaming only once.

use std::sync::OnceLock;

use holdfast_cluster::Shared;
use holdfast_cluster::erased::Erased;
use holdfast_contract::renaming::{Renamer, Renaming};
use holdfast_search::{Answers, Interner};

use crate::model::Envelope;

/// Renamed replica states and messages. Empty without a declared symmetry.
pub(crate) struct Renamed {
    pub(crate) by: OnceLock<(Renamer<Erased>, Vec<Renaming>)>,
    pub(crate) places: Answers,
    pub(crate) inboxes: Answers,
    pub(crate) envelopes: Interner<Shared<Envelope>>,
    pub(crate) renamed_envelopes: Answers,
}

impl Renamed {
    pub(crate) fn new() -> Self {
        Self {
            by: OnceLock::new(),
            places: Answers::new(),
            inboxes: Answers::new(),
            envelopes: Interner::new(),
            renamed_envelopes: Answers::new(),
        }
    }

    pub(crate) fn bytes(&self) -> usize {
        self.places.bytes()
            + self.inboxes.bytes()
            + self.envelopes.bytes()
            + self.renamed_envelopes.bytes()
    }

    pub(crate) fn renamer(&self) -> &(Renamer<Erased>, Vec<Renaming>) {
        self.by.get().expect("renamings are asked for before parts are renamed")
    }
}
