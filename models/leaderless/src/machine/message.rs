//! Defines the messages between replicas. A *register* in these messages is a key's value with its
//! version.
//!
//! In this overview, "replica" is a replica of the key, "fallback" is a replica that keeps hints,
//! and "manager" is the replica that manages the membership (`KEEPER`).
//!
//! ```text
//! query phase   coordinator --Ask-->         replica      send me your register for this key
//!               replica     --Answer-->      coordinator  here is my register
//! store phase   coordinator --Store-->       replica      store this register, unless yours is newer
//!               replica     --Stored-->      coordinator  I have that register or a newer one
//! repair        any         --Repair-->      replica      like Store, but without an acknowledgement
//! hints         coordinator --Keep-->        fallback     keep this update for an unreachable replica
//!               fallback    --Kept-->        coordinator  the hint is on my disk
//!               fallback    --HandOver-->    replica      here is an update that you missed
//!               replica     --HandedOver-->  fallback     I have stored it, so you can drop the hint
//! tombstones    coordinator --Reap-->        replica      all replicas have this tombstone, so drop it
//! anti-entropy  replica     --Compare-->     replica      here are my digests of some ranges of keys
//!               replica     --Compare-->     replica      a large range differs: here are digests of its parts
//!               replica     --Summary-->     replica      a small range differs: here are my versions in it
//!               replica     --Fetch-->       replica      send me your registers for these keys
//! Paxos         coordinator --Prepare-->     replica      promise to reject lower ballots
//!               replica     --Promise-->     coordinator  I promise, and here is what I have accepted
//!               coordinator --Propose-->     replica      accept this value
//!               replica     --Accepted-->    coordinator  I have accepted it
//!               replica     --Preempted-->   coordinator  I have promised a higher ballot
//! membership    manager     --Gather-->      member       here is the new membership; send me your registers
//!               member      --Gathered-->    manager      here are my registers
//!               manager     --Settle-->      member       store these registers of the old members
//!               member      --Settled-->     manager      I have stored them
//!               any         --Outdated-->    coordinator  your membership is outdated; here is a newer one
//! recovery      recovering  --Disregard-->   others       I may have lost data; stop counting my acknowledgements
//!               others      --Disregarded--> recovering   I no longer count them
//!               recovering  --Recover-->     others       send me your registers
//!               others      --Recovered-->   recovering   here are my registers
//! ```
//!
//! A message that belongs to a client's request carries a tag, and the answer repeats that tag.

use serde::{Deserialize, Serialize};

use crate::{Homes, Piece, Register, Tag};
use holdfast_contract::protocol::Kinds;
use holdfast_contract::vocabulary::{Key, ReplicaId, Version};

/// A message between replicas.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Kinds)]
pub enum Message {
    /// The coordinator asks a replica for its register of a key.
    Ask {
        /// Identifies the client's request. The answer repeats this tag.
        tag: Tag,
        /// The key to read.
        key: Key,
    },
    /// A replica answers `Ask` with its register of the key.
    Answer {
        /// The request's id (tag), copied from the `Ask`.
        tag: Tag,
        /// The sender's value and version. The register is empty if the sender stores nothing for
        /// the key.
        register: Register,
    },
    /// The coordinator asks a replica to store a register, unless the replica has a newer version.
    Store {
        /// Identifies the client's request. The answer repeats this tag.
        tag: Tag,
        /// The key to write.
        key: Key,
        /// The value to store, with its version.
        register: Register,
    },
    /// A replica acknowledges `Store`: it has the versions that were sent, or newer ones, on disk.
    Stored {
        /// The request's id (tag), copied from the `Store`.
        tag: Tag,
        /// The versions that this message acknowledges, copied from the `Store`.
        versions: Vec<Version>,
    },
    /// Read repair or anti-entropy sends a register to a replica that may be stale. Unlike `Store`,
    /// it is not acknowledged.
    Repair {
        /// The key to repair.
        key: Key,
        /// The value to store, with its version.
        register: Register,
    },
    /// The coordinator asks a fallback replica to keep an update as a hint for `owner`, which has
    /// not answered.
    Keep {
        /// Identifies the client's request. The answer repeats this tag.
        tag: Tag,
        /// The replica that the update is meant for.
        owner: ReplicaId,
        /// The key that was updated.
        key: Key,
        /// The value to keep, with its version.
        register: Register,
    },
    /// A fallback replica acknowledges `Keep`: the hint is on its disk.
    Kept {
        /// The request's id (tag), copied from the `Keep`.
        tag: Tag,
        /// The replica that the update is meant for.
        owner: ReplicaId,
        /// The versions that this message acknowledges, copied from the `Keep`.
        versions: Vec<Version>,
    },
    /// A fallback replica delivers a hint to the replica that it is meant for.
    HandOver {
        /// The key that was updated.
        key: Key,
        /// The value to store, with its version.
        register: Register,
    },
    /// A replica acknowledges `HandOver`, so that the fallback replica can drop the hint.
    HandedOver {
        /// The key that was updated.
        key: Key,
        /// The versions that this message acknowledges, copied from the `HandOver`.
        versions: Vec<Version>,
    },
    /// The coordinator of a deletion announces that all replicas of the key have stored the
    /// tombstone, so they can drop it.
    Reap {
        /// The deleted key.
        key: Key,
        /// The version of the tombstone.
        version: Version,
    },
    /// Anti-entropy: a replica sends digests of consecutive key ranges, which the receiver compares
    /// with its own.
    Compare {
        /// The first range starts after this key, or at the first key if this is `None`.
        after: Option<Key>,
        /// The consecutive ranges, each with its digest.
        parts: Vec<Part>,
    },
    /// Anti-entropy: a replica lists its versions in a small range whose digests differ.
    Summary {
        /// The range starts after this key, or at the first key if this is `None`.
        after: Option<Key>,
        /// The last key of the range, or `None` if the range extends to the end.
        last: Option<Key>,
        /// The sender's keys in the range, each with its versions.
        versions: Vec<(Key, Vec<Version>)>,
    },
    /// Anti-entropy: a replica asks for the receiver's values and versions of these keys, which
    /// come back as `Repair`.
    Fetch {
        /// The keys whose versions differ.
        keys: Vec<Key>,
    },
    /// Paxos phase 1: the coordinator asks a replica to promise that it will reject lower ballots.
    Prepare {
        /// Identifies the client's request. The answer repeats this tag.
        tag: Tag,
        /// The key. Each key has its own instance of Paxos.
        key: Key,
        /// The coordinator's ballot.
        ballot: Version,
    },
    /// A replica answers `Prepare` with its promise, and with the value that it has accepted
    /// before.
    Promise {
        /// The request's id (tag), copied from the `Prepare`.
        tag: Tag,
        /// The ballot that the sender has promised.
        ballot: Version,
        /// The value that the sender has accepted before, with its version.
        register: Register,
    },
    /// Paxos phase 2: the coordinator asks a replica to accept a value, unless the replica has
    /// promised a higher ballot.
    Propose {
        /// Identifies the client's request. The answer repeats this tag.
        tag: Tag,
        /// The key to write.
        key: Key,
        /// The proposed value. Its version is the ballot.
        register: Register,
    },
    /// A replica has accepted the value of a `Propose`.
    Accepted {
        /// The request's id (tag), copied from the `Propose`.
        tag: Tag,
        /// The ballot of the accepted proposal.
        ballot: Version,
    },
    /// A replica rejects a `Prepare` or a `Propose`, because it has promised a higher ballot.
    Preempted {
        /// The request's id (tag), copied from the rejected message.
        tag: Tag,
        /// The rejected ballot.
        ballot: Version,
        /// The higher ballot that the sender has promised.
        promised: Version,
    },
    /// During a membership change, replica 0, which manages the membership, asks the old and the
    /// new members for their data in a range of keys. The message's `tag` announces the new
    /// membership.
    Gather {
        /// Identifies the membership change, and carries the new membership.
        tag: Tag,
        /// The range starts after this key, or at the first key if this is `None`.
        after: Option<Key>,
    },
    /// A member answers `Gather` with its data in the requested range of keys.
    Gathered {
        /// The id (tag) of the membership change, copied from the `Gather`.
        tag: Tag,
        /// The key after which the range starts, copied from the `Gather`.
        after: Option<Key>,
        /// A batch of the sender's keys, with their values and versions.
        piece: Piece,
    },
    /// During a membership change, replica 0 asks a member of the new membership to store data that
    /// was read from the old members.
    Settle {
        /// Identifies the membership change.
        tag: Tag,
        /// The old members' merged data for one range of keys.
        piece: Piece,
    },
    /// A member acknowledges `Settle`: it has stored the data for that range of keys.
    Settled {
        /// The id (tag) of the membership change, copied from the `Settle`.
        tag: Tag,
        /// The last key of the stored range, or `None` if the range extends to the end.
        last: Option<Key>,
    },
    /// A replica rejects a message whose tag has an outdated membership, and sends the newer
    /// membership to the coordinator.
    Outdated {
        /// The newest membership that the sender knows.
        homes: Homes,
    },
    /// A recovering replica asks another replica to stop counting its earlier acknowledgements. The
    /// number is the nonce of the recovery.
    Disregard(u64),
    /// A replica confirms that it no longer counts a recovering replica's earlier acknowledgements.
    /// The number is the nonce from `Disregard`.
    Disregarded(u64),
    /// A recovering replica asks for the receiver's data in a range of keys. It does so only after
    /// all other replicas have confirmed `Disregard`.
    Recover {
        /// The nonce of the sender's recovery.
        nonce: u64,
        /// The range starts after this key, or at the first key if this is `None`.
        after: Option<Key>,
    },
    /// A replica answers `Recover` with its data and its promised Paxos ballots in the requested
    /// range of keys.
    Recovered {
        /// The number that identifies the recovery, copied from the `Recover`.
        nonce: u64,
        /// The key after which the range starts, copied from the `Recover`.
        after: Option<Key>,
        /// A batch of the sender's keys, with their values and versions.
        piece: Piece,
        /// The Paxos ballots that the sender has promised for the keys in this batch's range.
        promised: Vec<(Key, Version)>,
    },
}

/// One range of keys in a `Compare` message, with a digest of the sender's versions in that range.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Part {
    /// The last key of the range, or `None` if the range extends to the end. The range starts where
    /// the previous part ends.
    pub last: Option<Key>,
    /// The number of keys that the sender has in the range, counting only keys that the receiver is
    /// a replica of, too.
    pub keys: u64,
    /// A hash of the sender's keys in the range and of their versions.
    pub digest: u64,
}
