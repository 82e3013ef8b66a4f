//! Empties one Redis database. A transaction asks for this by deleting the database's
//! [`Reserved::Flush`] key.

use super::StateMachine;
use crate::vocabulary::{Key, Reserved, Value};

/// The databases that a transaction with these `writes` empties, before it writes anything else.
pub(super) fn flushed(writes: &[(Key, Option<Value>)]) -> impl Iterator<Item = u8> {
    writes.iter().filter(|(_, value)| value.is_none()).filter_map(|(key, _)| key.flushes())
}

impl StateMachine {
    /// Deletes the keys of `database` and their TTL registers, in time proportional to their
    /// number.
    pub(super) fn flush(&mut self, database: u8) {
        let before = self.registers.clone();
        let is_flushed = |key: &Key| key.database() == Some(database);
        let starts = Vec::from_iter(Reserved::starts_of(database));
        let flushed = || {
            starts.iter().flat_map(|start| {
                let end = starts.iter().filter(|it| *it > start).min();
                before
                    .keys_from(start)
                    .take_while(move |key| is_flushed(key) && end.is_none_or(|end| *key < end))
            })
        };
        // Most clusters use one database, so the few registers that stay are copied instead.
        if 2 * flushed().count() > before.len() {
            let kept = before.iter().filter(|(key, _)| !is_flushed(key));
            self.registers = kept.map(|(key, content)| (key.clone(), content.clone())).collect();
        } else {
            flushed().for_each(|key| self.registers.remove(key));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flush_finds_the_keys_at_the_edges_of_its_ranges() {
        let names = [&b""[..], b"\0", b"\0expirer\xFF", b"\0expiret", b"x", b"\xFF"];
        let named = |database| names.map(|it| Reserved::InDatabase(database, it).key());
        let keys = [names.map(Key::from), named(1), named(2), named(255)];
        let mut full = StateMachine::default();
        for key in keys.concat().into_iter().chain([Reserved::Salt.key(), Key::cluster_time()]) {
            full.put(&key.deadline(), Some("1".into()));
            full.put(&key, Some("1".into()));
        }
        for (database, keys) in [0, 1, 2, 255].into_iter().zip(keys) {
            let mut store = full.clone();
            store.flush(database);
            assert!(
                keys.iter().all(|key| store.read(key).or(store.read(&key.deadline())).is_none())
            );
            assert_eq!(store.registers.len(), full.registers.len() - 2 * keys.len());
        }
    }
}
