//! The numbered databases of Redis. A key of database 0 is stored under its name, and any other
//! under a reserved prefix.

use holdfast_models::vocabulary::{Key, Reserved, StateMachine, Value};

use super::arguments::integer;
use crate::redis::codec::Response;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Database(pub(super) u8);

impl Database {
    pub(crate) const FIRST: Self = Self(0);

    /// The number of databases in a store with transactions. Other stores have one.
    pub(crate) const COUNT: u8 = 16;

    /// The database that `SELECT` names, among `count` of them.
    pub(super) fn parse(number: &[u8], count: u8) -> Result<Self, Response> {
        let number = u8::try_from(integer(number)?).ok().filter(|number| *number < count);
        number.map(Self).ok_or_else(|| out_of_range(count))
    }

    pub(super) fn key(self, name: &[u8]) -> Key {
        if self == Self::FIRST { Key::from(name) } else { Reserved::InDatabase(self.0, name).key() }
    }

    /// The database's keys after `key`, or all if there is none, in ascending order.
    pub(super) fn after<'a>(
        self,
        store: &'a StateMachine,
        key: Option<&Key>,
    ) -> Box<dyn Iterator<Item = (&'a Key, &'a Value)> + 'a> {
        if self == Self::FIRST {
            return Box::new(store.data_after(key));
        }
        // No key has such a long name, so this one sorts after all keys of the database before.
        let before = Reserved::InDatabase(self.0 - 1, &[u8::MAX; crate::native::MAX_KEY]).key();
        let registers = store.registers_after(key.max(Some(&before)));
        Box::new(
            registers
                .take_while(move |(key, _)| key.in_database().is_some_and(|it| it.0 == self.0)),
        )
    }
}

/// The error for a database that does not exist, and for keys while one is selected: they must not
/// end up in another database.
pub(super) fn out_of_range(count: u8) -> Response {
    let advice = if count == 1 { ": there is one database, SELECT 0" } else { "" };
    Response::unknown("select", format!("DB index is out of range{advice}"))
}
