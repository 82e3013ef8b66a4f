//! Empties one Redis database. A transaction asks for this by deleting the database's
//! [`Reserved::Flush`] key.

use super::StateMachine;
#[cfg(doc)]
use crate::vocabulary::Reserved;
use crate::vocabulary::{Key, Value};

/// The databases that a transaction with these `writes` empties, before it writes anything else.
pub(super) fn flushed(writes: &[(Key, Option<Value>)]) -> impl Iterator<Item = u8> {
    writes.iter().filter(|(_, value)| value.is_none()).filter_map(|(key, _)| key.flushes())
}

impl StateMachine {
    /// Deletes the keys of `database` and their TTL registers.
    pub(super) fn flush(&mut self, database: u8) {
        let before = self.registers.clone();
        let is_flushed = |key: &Key| key.database() == Some(database);
        // Most clusters use one database, so the few registers that stay are copied instead.
        if 2 * before.iter().filter(|(key, _)| is_flushed(key)).count() > before.len() {
            let kept = before.iter().filter(|(key, _)| !is_flushed(key));
            self.registers = kept.map(|(key, content)| (key.clone(), content.clone())).collect();
        } else {
            let flushed = before.iter().filter(|(key, _)| is_flushed(key));
            flushed.for_each(|(key, _)| self.registers.remove(key));
        }
    }
}
