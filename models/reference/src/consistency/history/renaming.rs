//! Renames the clients of a history, for the model checker's symmetry reduction.

use super::{History, OperationId};
use holdfast_contract::renaming::{Rename, Renaming};

impl Rename for OperationId {
    fn renamed(&self, by: &Renaming) -> Self {
        let Self { session, index } = *self;
        Self { session: place(session, by), index }
    }
}

/// Sessions are numbered like clients, and change places with them.
impl Rename for History {
    fn renamed(&self, by: &Renaming) -> Self {
        let Self { sessions, told, phase, returned_in_phase, details } = self;
        let mut renamed = Self {
            phase: *phase,
            returned_in_phase: *returned_in_phase,
            details: vec![Vec::new(); details.len()],
            ..Self::new(sessions.len())
        };
        for (session, (records, heard)) in sessions.iter().zip(told).enumerate() {
            renamed.sessions[place(session, by)] = records.renamed(by);
            renamed.told[place(session, by)] = heard.renamed(by);
        }
        for (session, mut details) in details.iter().cloned().enumerate() {
            for answer in details.iter_mut().flatten().flat_map(|it| &mut it.answer) {
                answer.replica = answer.replica.renamed(by);
            }
            renamed.details[place(session, by)] = details;
        }
        renamed
    }
}

/// The new number of a session.
fn place(session: usize, by: &Renaming) -> usize {
    by.clients.get(session).map_or(session, |client| client.0 as usize)
}
