//! The keys that Holdfast keeps for itself. Clients can neither name nor list them.
//!
//! Their names are part of the disk format and of the wire format. All begin with `\0expires`,
//! because that is the prefix which every release hides from clients.

use super::{Key, ReplicaId};

/// The purpose of a reserved key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reserved<'a> {
    /// It holds the expiry time of this key.
    Deadline(&'a Key),
    /// It holds the last logged cluster time.
    ClusterTime,
    /// It names the node whose transactions may write the key with this digest next. The other
    /// nodes wait.
    Turn(u64),
    /// It is never written. This client of this node deletes it, so that replicas forget the
    /// client's last answer.
    Release(ReplicaId, usize),
    /// It holds the value of this key in one of the Redis databases from 1 on.
    InDatabase(u8, &'a [u8]),
    /// It holds the number from which the tags of hashes and sorted sets are computed.
    Salt,
    /// It is never written. A transaction deletes it in order to get a position in the log.
    Barrier,
    /// It holds the last logged time of day, in microseconds.
    TimeOfDay,
    /// A transaction that writes a number here makes the leader log its time of day, and at least
    /// that number. Only a leader of release 0.3.0 or earlier stores the request instead.
    TimeRequest,
    /// It is never written. A transaction that deletes it first empties this Redis database.
    Flush(u8),
    /// It is never written. A transaction deletes it if it makes a hash or sorted set of the key
    /// with this digest. So another one can require that the key has not become one.
    Type(u64),
}

impl Reserved<'_> {
    /// The prefix of all names.
    pub const PREFIX: &'static [u8] = b"\0expires";
    /// The first name after all with that prefix.
    const AFTER_PREFIX: &'static [u8] = b"\0expiret";
    /// The prefix of the names of deadlines.
    pub(super) const DEADLINES: &'static [u8] = b"\0expires:";
    /// A name that sorts directly before the deadlines. No key has it.
    pub(super) const BEFORE_DEADLINES: &'static [u8] = b"\0expires9";
    const DATABASES: &'static [u8] = b"\0expires\0db";
    const FLUSHES: &'static [u8] = b"\0expires\0flush";
    pub(super) const TIME_REQUEST: &'static [u8] = b"\0expires\0time?";
    /// The name of the cluster time. Scans rely on all other names sorting before it.
    pub(super) const LAST: &'static [u8] = b"\0expires;";

    /// One reserved key of each kind, from which the model checker draws its requests. A new kind
    /// does not compile until it is listed here.
    #[cfg(feature = "model-checking")]
    pub fn examples(key: &Key) -> impl Iterator<Item = Reserved<'_>> {
        std::iter::successors(Some(Reserved::Deadline(key)), |last| match last {
            Reserved::Deadline(_) => Some(Reserved::ClusterTime),
            Reserved::ClusterTime => Some(Reserved::Turn(1)),
            Reserved::Turn(_) => Some(Reserved::Release(ReplicaId(0), 0)),
            Reserved::Release(..) => Some(Reserved::InDatabase(1, key.as_bytes())),
            Reserved::InDatabase(..) => Some(Reserved::Salt),
            Reserved::Salt => Some(Reserved::Barrier),
            Reserved::Barrier => Some(Reserved::TimeOfDay),
            Reserved::TimeOfDay => Some(Reserved::TimeRequest),
            Reserved::TimeRequest => Some(Reserved::Flush(0)),
            Reserved::Flush(_) => Some(Reserved::Type(1)),
            Reserved::Type(_) => None,
        })
    }

    /// The keys of `database` and their deadlines fill a few separate ranges of names. Returns the
    /// first name of each.
    pub(super) fn starts_of(database: u8) -> impl Iterator<Item = Key> {
        let unreserved = [&b""[..], Self::AFTER_PREFIX].map(Key::from);
        let unreserved = unreserved.into_iter().filter(move |_| database == 0);
        unreserved
            .chain([Reserved::InDatabase(database, b"").key()])
            .flat_map(|it| [it.deadline(), it])
    }

    /// The key under which this item is stored.
    #[must_use]
    pub fn key(self) -> Key {
        let joined = |prefix, rest: &[u8]| Key::from([prefix, rest].concat().as_slice());
        let named = |name: String| joined(Self::PREFIX, name.as_bytes());
        match self {
            Self::Deadline(key) => joined(Self::DEADLINES, key.as_bytes()),
            Self::ClusterTime => Key::from(Self::LAST),
            Self::Turn(digest) => named(format!("\0turn-{digest:016x}")),
            Self::Release(node, client) => named(format!("\0release-{}-{client}", node.0)),
            Self::InDatabase(number, name) => joined(Self::DATABASES, &[&[number], name].concat()),
            Self::Type(digest) => named(format!("\0type-{digest:016x}")),
            Self::Salt => joined(Self::PREFIX, b"\0salt"),
            Self::Barrier => joined(Self::PREFIX, b"\0barrier"),
            Self::TimeOfDay => joined(Self::PREFIX, b"\0time"),
            Self::TimeRequest => Key::from(Self::TIME_REQUEST),
            Self::Flush(number) => joined(Self::FLUSHES, &[number]),
        }
    }
}

fn in_database(key: &[u8]) -> Option<(u8, &[u8])> {
    match key.strip_prefix(Reserved::DATABASES) {
        Some(rest) => rest.split_first().map(|(number, name)| (*number, name)),
        None => (!key.starts_with(Reserved::PREFIX)).then_some((0, key)),
    }
}

impl Key {
    /// Whether the key begins with [`Reserved::PREFIX`].
    #[must_use]
    pub fn is_reserved(&self) -> bool {
        self.as_bytes().starts_with(Reserved::PREFIX)
    }

    /// The key's Redis database and its name in that database. Returns `None` for a key that holds
    /// no client data.
    #[must_use]
    pub fn in_database(&self) -> Option<(u8, &[u8])> {
        in_database(self.as_bytes())
    }

    /// The Redis database of this key, or of the key whose deadline this register holds.
    pub(super) fn database(&self) -> Option<u8> {
        let name = self.as_bytes();
        Some(in_database(name.strip_prefix(Reserved::DEADLINES).unwrap_or(name))?.0)
    }

    /// The database that a deletion of this key empties.
    #[must_use]
    pub fn flushes(&self) -> Option<u8> {
        let [number] = self.as_bytes().strip_prefix(Reserved::FLUSHES)? else { return None };
        Some(*number)
    }

    /// The register with the deadline of this key.
    #[must_use]
    pub fn deadline(&self) -> Self {
        Reserved::Deadline(self).key()
    }

    /// The inverse of [`Self::deadline`]. Returns `None` if this register is not for a deadline.
    #[must_use]
    pub fn timed(&self) -> Option<Self> {
        self.as_bytes().strip_prefix(Reserved::DEADLINES).map(Self::from)
    }

    /// The register with the last logged cluster time. A transaction that reads it gets the present
    /// cluster time instead. One that writes it logs the present cluster time, whatever value it
    /// gives.
    #[must_use]
    pub fn cluster_time() -> Self {
        Reserved::ClusterTime.key()
    }

    /// The key as a transaction's description names it.
    pub(super) fn in_words(&self) -> String {
        if let Some(number) = self.flushes() {
            return format!("database {number}");
        }
        let clocks = [
            (Reserved::ClusterTime, "the cluster time"),
            (Reserved::TimeOfDay, "the time of day"),
            (Reserved::TimeRequest, "the time request"),
        ];
        match (self.timed(), clocks.iter().find(|(it, _)| it.key() == *self)) {
            (Some(key), _) => format!("the deadline of {key:#}"),
            (None, Some((_, name))) => (*name).to_owned(),
            (None, None) => format!("{self:#}"),
        }
    }

    pub(super) fn is_cluster_time(&self) -> bool {
        self.as_bytes() == Reserved::LAST
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_the_released_ones_and_sort_up_to_the_cluster_time() {
        for (reserved, name) in [
            (Reserved::Deadline(&Key::from("x")), "\0expires:x"),
            (Reserved::ClusterTime, "\0expires;"),
            (Reserved::Turn(0xAB), "\0expires\0turn-00000000000000ab"),
            (Reserved::Release(ReplicaId(2), 7), "\0expires\0release-2-7"),
            (Reserved::InDatabase(15, b"x"), "\0expires\0db\x0fx"),
            (Reserved::Salt, "\0expires\0salt"),
            (Reserved::Barrier, "\0expires\0barrier"),
            (Reserved::TimeOfDay, "\0expires\0time"),
            (Reserved::TimeRequest, "\0expires\0time?"),
        ] {
            let key = reserved.key();
            assert_eq!(key, Key::from(name));
            assert!(key.is_reserved() && key <= Key::cluster_time(), "{reserved:?}");
        }
    }
}
