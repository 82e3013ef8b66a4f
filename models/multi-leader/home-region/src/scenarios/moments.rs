//! Scenarios about snapshot reads, while keys are updated, keys move between regions, or regions
//! stop responding.

use super::reads::{CAUSAL, MONOTONIC_READS, READ_YOUR_WRITES, repeats};
use super::*;

/// One key is written in each region, and a client reads one of them in both.
const MOVING_READER: &[Step] = &[read("y", 0), read("y", 1)];
const WRITERS: [&[Step]; 2] = [&[write("y", "1", 0)], &[write("x", "1", 1)]];

const DELETE_Y: Step = delete("y", 0);

/// Two regions, each of which takes over from one that it suspects, and whose reads follow `read`.
const fn surviving(read: ReadRule) -> HomeRegion {
    HomeRegion { disaster: Disaster::TakeOver, ..reading(read, 2) }
}

/// Region 0 suspects region 1, which is down for good, or only slow.
const fn silent(down: &[u8], repeats: u8) -> Environment {
    ONCE.with_suspicions(1).with_repeats(repeats).with_down(down).suspected_by(&[0])
}

const GONE: Environment = silent(&[1], 0);

const WRITE_AND_READ: &[Step] = &[write("x", "1", 0), read("x", 0)];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Moments";
    "reader-moves-to-an-earlier-moment"
        "Can a reader see a write in one region's snapshot and miss it in another's?"
        reading(ReadRule::Snapshot, 2), ONCE,
        &[client(WRITERS[0]), client(WRITERS[1]), client(MOVING_READER)];
        reached A_READ_FINDS_A_VALUE;
        violated MONOTONIC_READS 11;

    "reader-moves-with-a-token"
        "Can a reader with a session token see a write in one region's snapshot and miss it in another's?"
        reading(ReadRule::Snapshot, 2), ONCE,
        &[client(WRITERS[0]), client(WRITERS[1]), client_with_token(MOVING_READER)];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_BEHIND;
        holds MONOTONIC_READS;

    "many-versions-since"
        "Does a region still have the version its snapshot shows after many later writes?"
        reading(ReadRule::Snapshot, 2), repeats(1),
        &[
            client(&[write("y", "1", 0), write("y", "2", 0), write("y", "3", 0)]),
            client(&[read("y", 0), read("y", 0)]),
        ];
        reached A_READ_FINDS_A_VALUE, TWO_VERSIONS_ARE_KEPT;
        holds MONOTONIC_READS;

    "home-moves-since"
        "Does a region still have the version its snapshot shows after the home has moved?"
        HomeRegion { homing: Homing::FollowsWriters, ..reading(ReadRule::Snapshot, 2) }, repeats(1),
        &[client(&[write("x", "1", 1), write("x", "2", 0)]), client(&[read("x", 1), read("x", 1)])];
        reached A_READ_FINDS_A_VALUE, A_KEY_HAS_MOVED;
        holds MONOTONIC_READS;

    "passed-on-with-what-was-seen"
        "Can a snapshot show a forwarded write without what its author had seen?"
        reading(ReadRule::Snapshot, 2), ONCE,
        &[
            client_with_token(&[write("y", "1", 0), write("y", "2", 0), write("x", "3", 0)]),
            client(&[read("x", 1), read("y", 1)]),
        ];
        reached A_READ_FINDS_A_VALUE;
        holds CAUSAL;

    "written-after-the-moment"
        "Does a reader eventually see writes made after its snapshot?"
        reading(ReadRule::Snapshot, 2), ONCE,
        &[
            client_with_token(&[write("x", "1", 1), Step::Tell(1), read("y", 1)]),
            client_with_token(&[Step::HearFrom(0), write("y", "2", 0)]),
        ];
        reached A_READ_FINDS_A_VALUE;
        holds CAUSAL;

    "deleted-before-the-moment"
        "Does a reader's snapshot show a value that the reader has deleted?"
        reading(ReadRule::Snapshot, 2), repeats(1),
        &[client_with_token(&[write("y", "1", 0), DELETE_Y, read("y", 0)])];
        reached A_READ_IS_ANSWERED, A_REGION_IS_BEHIND;
        holds READ_YOUR_WRITES;

    "deleted-and-read-elsewhere"
        "Can a region's local copy show a deleted value to a reader who saw the deletion at the home?"
        HomeRegion::fixed(2), ONCE,
        &[
            client(&[write("y", "1", 0), DELETE_Y]),
            client_with_token(&[read("y", 0), read("y", 0), read("y", 1)]),
        ];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_BEHIND;
        holds MONOTONIC_READS;

    "moment-waits-for-a-slow-region"
        "Is a snapshot complete if a region is suspected to have failed but is only slow?"
        surviving(ReadRule::Snapshot), silent(&[], 1),
        &[
            client_with_token(&[write("x", "1", 1), write("y", "2", 0)]),
            client(&[read("y", 0), read("x", 0)]),
        ];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_SUSPECTED;
        holds CAUSAL;

    "moment-waits-for-a-region-that-is-gone"
        "Does a reader see its own write in a snapshot after another region is gone for good?"
        surviving(ReadRule::Snapshot), GONE, &[client(WRITE_AND_READ)];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable A_READ_FINDS_A_VALUE;
        violated READ_YOUR_WRITES 7;

    "session-waits-for-a-region-that-is-gone"
        "Is a snapshot read with a session token answered after another region is gone for good?"
        surviving(ReadRule::Snapshot), GONE, &[client_with_token(WRITE_AND_READ)];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_REGION_IS_BEHIND;
        unreachable A_READ_IS_ANSWERED;
        holds READ_YOUR_WRITES;

    "copy-where-a-region-is-gone"
        "Are reads of the latest copy linearizable after another region is gone for good?"
        surviving(ReadRule::Copy), GONE, &[client_with_token(WRITE_AND_READ)];
        reached A_READ_FINDS_A_VALUE;
        holds READ_YOUR_WRITES, LINEARIZABLE;

    "silent-home-is-asked"
        "Does a reader get the latest value from a home that the reader's region suspects to have failed?"
        surviving(ReadRule::Home), silent(&[], 0),
        &[client(&[write("x", "1", 1)]), client(&[read("x", 0)])];
        reached A_READ_FINDS_A_VALUE, A_REGION_IS_SUSPECTED;
        holds LINEARIZABLE;
};
