//! Scenarios in which a region detects that its disk has lost synced data, and recovers from the
//! other regions before it serves clients.

use super::reads::MONOTONIC_READS;
use super::*;

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Disks that lose synced data";
    "home-writes-on-after-its-disk-forgot"
        "After a home has recovered writes that its disk lost, does it give new writes later timestamps?"
        HomeRegion::fixed(2), FORGETFUL,
        &[client(&[write("x", "1", 1), write("x", "2", 1), write("x", "3", 1)])];
        reached A_DOUBT_ENDS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds HOMES_HAVE_THE_LATEST, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            DISKS_HOLD_WHAT_IS_APPLIED, PARTS_FIT_TOGETHER;

    "addition-asked-again-after-its-home-forgot-it"
        "Is an addition counted once if its client retries at a home that has lost the addition and recovered it?"
        HomeRegion::fixed(2), FORGETFUL.with_retries(1), &[client(&[add("n", 1, 1)])];
        reached A_DOUBT_ENDS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED, DISKS_HOLD_WHAT_IS_APPLIED;

    "home-forgets-twice"
        "Can a home that recovers twice confuse an answer from its first recovery with one for its second?"
        HomeRegion::fixed(2), FORGETFUL.with_older_copies(2),
        &[client(&[write("x", "1", 1), write("x", "2", 1)])];
        reached A_DOUBT_ENDS, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds HOMES_HAVE_THE_LATEST, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "two-of-three-regions-recover-together"
        "Do three regions agree if a key's home and another region are restored from backups at the same time?"
        HomeRegion::fixed(3), FORGETFUL.with_older_copies(2).sparing(&[0]),
        &[client(&[add("n", 1, 2), add("n", 2, 2)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_REPLICAS_ARE_IN_DOUBT, A_DOUBT_ENDS;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, REPLICAS_RECOVER;

    "doubt-ends-although-a-message-is-lost"
        "Does a recovering region ask for its peers' states again if its request or the answer is lost?"
        HomeRegion::fixed(2), CALM.with_older_copies(1).with_losses(1).repeating(), &[];
        reached A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS;
        holds DOUBTS_END;

    "old-home-recovers-the-move"
        "Does a key have only one home if the old home loses its record of the move and recovers it?"
        following(2), FORGETFUL, &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)])];
        reached A_DOUBT_ENDS, A_KEY_HAS_MOVED, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds ONE_HOME_AT_A_TIME, HOMES_HAVE_THE_LATEST, COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "recovered-entries-are-shared"
        "Do three regions converge if a home loses an entry that only one of the other regions has?"
        HomeRegion::fixed(3), FORGETFUL.with_losses(1).with_repeats(1),
        &[client(&[add("n", 1, 2)])];
        reached A_DOUBT_ENDS, ALL_AGREE_AT_REST;
        holds WHAT_SOMEBODY_LACKS_IS_KEPT, EQUAL_UPDATES_MEAN_EQUAL_STORES, HOMES_HAVE_THE_LATEST,
            DISKS_HOLD_WHAT_IS_APPLIED;

    "snapshot-goes-on-after-a-doubt"
        "Does a region's snapshot only move forward if its disk loses synced data and the region recovers?"
        reading(ReadRule::Snapshot, 2), FORGETFUL.with_repeats(1),
        &[client(&[write("y", "1", 0)]), client(&[read("y", 1), read("y", 1)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds MONOTONIC_READS, SNAPSHOTS_ARE_COMPLETE;

    "snapshot-of-three-goes-on-after-a-doubt"
        "With three regions, does a snapshot only move forward if a disk loses synced data and its region recovers?"
        reading(ReadRule::Snapshot, 3), FORGETFUL.with_repeats(1),
        &[client(&[write("y", "1", 1)]), client(&[read("y", 0), read("y", 0)])];
        reached A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds MONOTONIC_READS, SNAPSHOTS_ARE_COMPLETE;
};
