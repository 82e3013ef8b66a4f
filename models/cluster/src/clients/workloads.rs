//! Client scripts that the scenarios of several protocols share, such as one client that writes
//! once.

use crate::clients::script::{
    add, add_anywhere, client, compare_and_set, delete, read, take, transact, write,
};
use crate::{Ask, Client, Crash, Stage, Step, prepare};

/// One client writes once, at the first replica.
pub const ONE_WRITE: &[Client] = &[client(&[write("x", "1", 0)])];

/// One client adds one at any replica, and may retry at another.
pub const ADD_ANYWHERE: &[Client] = &[client(&[add_anywhere("n", 1)])];

/// One addition at each of two replicas.
pub const TWO_COUNT: &[Client] = &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)])];

/// One addition at each of three replicas.
pub const THREE_COUNT: &[Client] =
    &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)]), client(&[add("n", 4, 2)])];

/// A writer at the first replica, and a reader that moves to another replica after its first
/// answer.
pub const WRITE_AND_READ_TWICE: &[Client] =
    &[client(&[write("x", "1", 0)]), client(&[read("x", 0), read("x", 1)])];

/// One client sends a packet and tells a friend, who looks for it at another replica.
pub const PACKET: &[Client] = &[
    client(&[write("packet", "1", 0), Step::Tell(1)]),
    client(&[Step::HearFrom(0), read("packet", 1)]),
];

/// Two doctors are on call. Each goes off if the other stays on: write skew.
pub const ON_CALL: &[Client] = &[
    client(&[transact(&["x", "y"], &[("x", "off")], 0)]),
    client(&[transact(&["x", "y"], &[("y", "off")], 1)]),
];

/// Every operation on one key, one after the other.
pub const ALL_SORTS: &[Client] = &[client(&[
    write("x", "1", 0),
    compare_and_set("x", Some("1"), "2", 0),
    compare_and_set("x", Some("1"), "3", 0),
    read("x", 0),
    take("x", 0),
    read("x", 0),
    add("x", 1, 0),
    add("x", 2, 0),
    delete("x", 0),
    read("x", 0),
    write("x", "a", 0),
    add("x", 1, 0),
    read("x", 0),
])];

/// Replica 1 is restored from a backup that lacks an acknowledged write, and then gets a read.
pub const READ_AFTER_A_RESTORE: &[Client] = &[client(&[
    prepare![
        Stage::Copy(1),
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Crash(1, Crash::Forgetful),
    ],
    read("x", 1),
])];

/// Replica 0 returns to a backup that lacks a write, and then gets another write.
pub const WRITE_AFTER_A_RESTORE: &[Client] = &[client(&[
    prepare![
        Stage::Copy(0),
        Stage::Succeed(Ask::Write("x", "1"), 0),
        Stage::Crash(0, Crash::Forgetful),
    ],
    write("x", "2", 0),
])];

/// The workloads for protocols that use [the recovery in three
/// rounds](holdfast_contract::recovery). Each protocol chooses keys that replica 0 writes without
/// asking another replica.
pub trait RecoveryWorkloads {
    /// The key of the workloads for two replicas.
    const KEY_AMONG_TWO: &'static str;
    /// A second key for those workloads.
    const OTHER_KEY_AMONG_TWO: &'static str;
    /// The key of the workloads for three replicas.
    const KEY_AMONG_THREE: &'static str;

    /// Replica 0 returns to a backup that lacks a write which replica 1 has.
    const RESTORED_AFTER_A_WRITE: &'static [Client] = &[client(&[
        prepare![
            Stage::Copy(0),
            Stage::Succeed(Ask::Write(Self::KEY_AMONG_TWO, "1"), 0),
            Stage::Crash(0, Crash::Forgetful),
        ],
        write(Self::OTHER_KEY_AMONG_TWO, "1", 0),
    ])];

    /// Replica 0 returns to a backup that lacks a write which only it had. It may then get its
    /// later disk back.
    const LATER_BACKUP: &'static [Client] = &[client(&[
        prepare![
            Stage::Copy(0),
            Stage::Isolate(&[0]),
            Stage::Succeed(Ask::Write(Self::KEY_AMONG_TWO, "1"), 0),
            Stage::Crash(0, Crash::Forgetful),
            Stage::Reconnect,
        ],
        write(Self::KEY_AMONG_TWO, "2", 0),
    ])];

    /// Both replicas return to their backups at once, and that of replica 0 has a write that it has
    /// not sent.
    const ALL_RESTORED: &'static [Client] = &[client(&[
        prepare![
            Stage::Isolate(&[0]),
            Stage::Succeed(Ask::Write(Self::KEY_AMONG_TWO, "1"), 0),
            Stage::Copy(0),
            Stage::Copy(1),
            Stage::Succeed(Ask::Write(Self::OTHER_KEY_AMONG_TWO, "1"), 0),
            Stage::Crash(0, Crash::Forgetful),
            Stage::Crash(1, Crash::Forgetful),
            Stage::Reconnect,
        ],
        read(Self::KEY_AMONG_TWO, 0),
    ])];

    /// All backups have a write. Replica 1 returns to one from after a recovery, and replica 0 to
    /// one from before it.
    const ONLY_THE_GENERATION: &'static [Client] = &[client(&[prepare![
        Stage::Succeed(Ask::Write(Self::KEY_AMONG_TWO, "1"), 0),
        Stage::Copy(0),
        Stage::Crash(0, Crash::Forgetful),
        Stage::Copy(1),
        Stage::Isolate(&[0]),
        Stage::Crash(1, Crash::Forgetful),
        Stage::Crash(0, Crash::Forgetful),
    ]])];

    /// A recovery gives up two writes of replica 0, and a third write reuses an id. Replica 0 then
    /// gets the disk with the first two back. Replica 2 passes the third on to replica 1, and is
    /// restored too, before replica 0 has asked it.
    const RESTORED_IN_TURN: &'static [Client] = &[client(&[prepare![
        Stage::Copy(0),
        Stage::Copy(1),
        Stage::Copy(2),
        Stage::Isolate(&[0]),
        Stage::Succeed(Ask::Write(Self::KEY_AMONG_THREE, "1"), 0),
        Stage::Succeed(Ask::Write(Self::KEY_AMONG_THREE, "2"), 0),
        Stage::Crash(0, Crash::Forgetful),
        Stage::Reconnect,
        Stage::Succeed(Ask::Write(Self::KEY_AMONG_THREE, "3"), 0),
        Stage::Isolate(&[0]),
        Stage::Crash(0, Crash::Forgetful),
        Stage::Isolate(&[2]),
        Stage::Crash(1, Crash::Forgetful),
        Stage::TimeOut(0, "Gossip"),
        Stage::Isolate(&[0]),
        Stage::TimeOut(1, "Gossip"),
        Stage::Isolate(&[1]),
        Stage::Crash(2, Crash::Forgetful),
        Stage::TimeOut(0, "Gossip"),
    ]])];

    /// Replicas 0 and 2 return to backups, while a write of replica 0 is in flight from replica 2
    /// to replica 1.
    const RELAY_IN_FLIGHT: &'static [Client] = &[client(&[
        prepare![
            Stage::Copy(0),
            Stage::Copy(2),
            Stage::Isolate(&[1]),
            Stage::Succeed(Ask::Write(Self::KEY_AMONG_THREE, "1"), 0),
            Stage::Isolate(&[0]),
            Stage::Delay(2, 1),
            Stage::TimeOut(2, "Gossip"),
            Stage::TimeOut(2, "Gossip"),
            Stage::Crash(0, Crash::Forgetful),
            Stage::Crash(2, Crash::Forgetful),
            Stage::Reconnect,
        ],
        write(Self::KEY_AMONG_THREE, "2", 0),
    ])];
}
