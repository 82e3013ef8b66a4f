//! Client scripts that the scenarios of several protocols share, such as one client that writes
//! once.

use crate::clients::script::{
    add, add_anywhere, client, compare_and_set, delete, read, take, transact, write,
};
use crate::{Client, Step};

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
