//! Scenarios about which consistency guarantees reads have.

use super::*;

const NOTIFIED: Property<HomeRegion> = Property::guarantee(Guarantee::CausalAcrossNotification);
pub(super) const CAUSAL: Property<HomeRegion> = Property::guarantee(Guarantee::Causal);
const SEQUENTIAL: Property<HomeRegion> = Property::guarantee(Guarantee::Sequential);
const PREFIX: Property<HomeRegion> = Property::guarantee(Guarantee::ConsistentPrefix);
pub(super) const READ_YOUR_WRITES: Property<HomeRegion> =
    Property::guarantee(Guarantee::ReadYourWrites);
pub(super) const MONOTONIC_READS: Property<HomeRegion> =
    Property::guarantee(Guarantee::MonotonicReads);

/// One client sends a packet at its home and tells a friend, who looks for it in another region.
const PACKET: [&[Step]; 2] =
    [&[write("packet", "1", 1), Step::Tell(1)], &[Step::HearFrom(0), read("packet", 0)]];

/// A question at its home, an answer at another home, and a reader in a third region that reads the
/// answer first.
const ANSWERED: &[Client] = &[
    client(&[write("y", "1", 1)]),
    client(&[read("y", 2), write("x", "2", 2)]),
    client(&[read("x", 0), read("y", 0)]),
];

/// Two keys with two homes, written there, and read in one of the regions.
const TWO_KEYS: &[Client] =
    &[client(&[write("y", "1", 0)]), client(&[write("x", "2", 1), read("x", 1), read("y", 1)])];

/// Regions send their progress this often.
pub(super) const fn repeats(repeats: u8) -> Environment {
    ONCE.with_repeats(repeats)
}

/// One client writes one key twice and then another, at the homes of both; another client reads the
/// two copies.
const WRITER_OF_TWO_KEYS: &[Client] = &[
    client_with_token(&[write("y", "1", 1), write("y", "2", 1), write("x", "3", 2)]),
    client(&[read("x", 0), read("y", 0)]),
];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Reads";
    "red-packet-in-another-region" [D01]
        "Does a reader in another region see a write after hearing of it from the writer?"
        HomeRegion::fixed(2), ONCE, &[client(PACKET[0]), client(PACKET[1])];
        reached A_READ_FINDS_A_VALUE;
        holds CAUSAL;
        violated NOTIFIED 7;

    "red-packet-with-a-token" [D03]
        "Does a reader in another region see a write if the writer passes its session token on?"
        HomeRegion::fixed(2), ONCE, &[client_with_token(PACKET[0]), client_with_token(PACKET[1])];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_BEHIND;
        holds NOTIFIED, LINEARIZABLE;

    "red-packet-at-its-home" [D03]
        "Does a reader see a write after hearing of it from the writer, if all reads go to the key's home?"
        reading(ReadRule::Home, 2), ONCE, &[client(PACKET[0]), client(PACKET[1])];
        reached A_READ_FINDS_A_VALUE;
        holds NOTIFIED, LINEARIZABLE;

    "all-operations-at-a-home"
        "Does a reader see the result of each type of operation if the key's home is elsewhere?"
        reading(ReadRule::Home, 2), CALM.in_order(), ALL_SORTS;
        reached EVERY_CLIENT_IS_DONE, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "reads-at-a-home-that-moves" [B17]
        "Are reads at the home linearizable while the home moves?"
        HomeRegion { homing: Homing::FollowsWriters, ..reading(ReadRule::Home, 2) }, ONCE,
        &[client(&[write("x", "1", 0), write("x", "2", 1)]), client(&[read("x", 0), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE, A_KEY_HAS_MOVED;
        holds LINEARIZABLE;

    "copies-follow-one-key" [B14]
        "Do all copies of a key go through the same values in the same order?"
        HomeRegion::fixed(2), ONCE,
        &[
            client(&[write("y", "1", 0)]),
            client(&[write("y", "2", 0)]),
            client(&[read("y", 1), read("y", 1)]),
        ];
        reached A_READ_FINDS_A_VALUE;
        holds SEQUENTIAL;
        violated LINEARIZABLE 6;

    "own-update-in-a-copy"
        "Does a client see its own write in the local copy of the region to which it sent the write?"
        HomeRegion::fixed(2), ONCE, &[client(&[write("y", "1", 1), read("y", 1)])];
        reached A_READ_FINDS_A_VALUE;
        violated READ_YOUR_WRITES 8;

    "own-update-in-a-copy-with-a-token"
        "Does a client with a session token see its own write in every region's copy?"
        HomeRegion::fixed(2), ONCE,
        &[client_with_token(&[write("y", "1", 1), read("y", 1), read("y", 0)])];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_BEHIND;
        holds READ_YOUR_WRITES, MONOTONIC_READS;

    "tokens-and-requests-asked-again"
        "Are reads monotonic if a client with a session token moves between regions and retries?"
        HomeRegion::fixed(2), ONCE.with_retries(1),
        &[
            client_with_token(&[write("y", "1", 1), read("y", 1)]),
            client_with_token(&[read("y", 0), read("y", 1)]),
        ];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_BEHIND;
        holds READ_YOUR_WRITES, MONOTONIC_READS;

    "two-keys-at-two-homes" [B14]
        "Can a copy show a write without what its author had read, if the two keys have different homes?"
        HomeRegion::fixed(3), ONCE, ANSWERED;
        reached A_READ_FINDS_A_VALUE;
        holds PREFIX;
        violated CAUSAL 15;

    "two-keys-in-a-snapshot" [B14]
        "Can a snapshot show a write without what its author had read?"
        reading(ReadRule::Snapshot, 3), repeats(1), WRITER_OF_TWO_KEYS;
        reached A_READ_FINDS_A_VALUE, TWO_VERSIONS_ARE_KEPT;
        holds CAUSAL, SNAPSHOTS_ARE_COMPLETE, WHAT_SOMEBODY_LACKS_IS_KEPT;

    "snapshots-go-on"
        "Does a region's snapshot only move forward, and include a session's own writes?"
        reading(ReadRule::Snapshot, 2), repeats(1),
        &[
            client_with_token(&[write("y", "1", 0), read("y", 0)]),
            client(&[read("y", 1), read("y", 1)]),
        ];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_BEHIND;
        holds READ_YOUR_WRITES, MONOTONIC_READS;

    "snapshot-of-two-keys"
        "Does a region's snapshot include its own latest write?"
        reading(ReadRule::Snapshot, 2), repeats(1), TWO_KEYS;
        reached A_READ_FINDS_A_VALUE;
        holds SNAPSHOTS_ARE_COMPLETE, PREFIX;
        violated READ_YOUR_WRITES 6;

    "snapshot-with-a-gap"
        "Is a snapshot complete if a region ignores gaps in the entries that it received?"
        without(Safeguard::GapsNoticed, reading(ReadRule::Snapshot, 2)), repeats(1), TWO_KEYS;
        reached A_READ_FINDS_A_VALUE;
        violated SNAPSHOTS_ARE_COMPLETE 4;

    "three-updates-in-copies" [B14] thorough
        "Are reads of local copies causally consistent if writers send their session tokens?"
        reading(ReadRule::Copy, 3), repeats(1), WRITER_OF_TWO_KEYS;
        reached A_READ_FINDS_A_VALUE;
        violated CAUSAL 15;
};
