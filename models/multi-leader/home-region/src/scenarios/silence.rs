//! Scenarios in which a region takes keys over because their home region, which owns them, does not
//! respond.

use super::*;

/// So many suspicions, right or wrong.
const fn suspicions(suspicions: u8) -> Environment {
    CALM.with_suspicions(suspicions)
}

/// One client counts at the home, one in the other region.
const TWO_COUNT: &[Client] = &[client(&[add("n", 1, 1)]), client(&[add("n", 2, 0)])];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Silent homes";
    "silent-home-is-waited-for"
        "Does a write complete while the key's home is down?"
        HomeRegion::fixed(2), suspicions(1).with_down(&[1]), &[client(&[add("n", 2, 0)])];
        unreachable AN_UPDATE_IS_ACKNOWLEDGED;

    "home-behind-a-partition"
        "Is every acknowledged write counted on both sides after a partition has healed?"
        HomeRegion::fixed(2), CALM.with_partitions(1).with_give_ups(1).splitting(&[(0, 1), (1, 0)]),
        &[client(&[add("n", 1, 1)]), client(&[add("n", 2, 0), add("n", 4, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds ONE_HOME_AT_A_TIME, QUIET_MEANS_AGREED, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED;

    "entries-of-a-lost-region-are-passed-on"
        "Do the surviving regions agree if a lost region had sent its last write to only one of them?"
        HomeRegion::fixed(3), suspicions(1).with_permanent_crashes(1).cutting(&[(2, 1)]).arriving_once(),
        &[client(&[write("x", "1", 2), read("x", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, DISKS_HOLD_WHAT_IS_APPLIED, PARTS_FIT_TOGETHER,
            STEPS_ARE_PROVED;

    "silent-home-is-replaced"
        "Does a write complete if another region takes over from a home that is down?"
        taking_over(2), suspicions(1).with_down(&[1]), &[client(&[add("n", 2, 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        holds PARTS_FIT_TOGETHER;

    "silent-home-is-replaced-after-a-restart"
        "Does a write complete if the region that takes over has restarted?"
        taking_over(2), CALM.with_crashes(1).with_suspicions(1).with_down(&[1]),
        &[client(&[add("n", 2, 0)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        holds PARTS_FIT_TOGETHER;

    "silent-home-was-not-gone"
        "Does an acknowledged write survive if a region takes over from a home that was silent but still running?"
        taking_over(2), suspicions(1), TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_REGION_IS_SUSPECTED;
        holds ONE_HOME_PER_EPOCH, WHOEVER_IS_HEARD_IS_NOT_SUSPECTED,
            EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;
        violated ONE_HOME_AT_A_TIME 3, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED 7;

    "takeover-drops-a-write"
        "Does an addition count if another region takes over its key before it has received the addition?"
        HomeRegion { read: ReadRule::Home, ..taking_over(2) }, ONCE.with_suspicions(1),
        &[client(&[add("n", 1, 1), add("n", 2, 0), read("n", 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 6, QUORUMS_INTERSECT 3, REGULAR 7, LINEARIZABLE 7;

    "old-home-has-the-later-clock"
        "After a takeover, do the new home's writes win if the old home keeps writing with later timestamps?"
        taking_over(2), suspicions(1).arriving_once(),
        &[client(&[add("n", 1, 1), add("n", 2, 1), add("n", 4, 1)]), client(&[add("n", 8, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        holds THE_LATEST_HOME_HAS_THE_LATEST;

    "two-regions-take-over"
        "Does an acknowledged write survive if two regions take over from the same home?"
        taking_over(3), suspicions(2).with_down(&[2]).arriving_once(),
        &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, ONLY_SILENT_HOMES_ARE_REPLACED;
        violated ONE_HOME_PER_EPOCH 6, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED 8;

    "silence-is-noticed-again"
        "Does a region suspect a peer again if the peer falls silent a second time?"
        taking_over(2), suspicions(2).suspected_by(&[0]).cutting(&[(0, 1)]).arriving_once(),
        &[
            client(&[add("n", 1, 0), Step::Tell(1)]),
            client(&[Step::HearFrom(0), write("x", "1", 1)]),
        ];
        reached A_REGION_IS_SUSPECTED_AFTER_IT_WAS_HEARD;
        holds WHOEVER_IS_HEARD_IS_NOT_SUSPECTED;

    "slow-region-gets-what-it-lacks"
        "Does a slow region that was suspected to have failed receive all updates of the other regions?"
        taking_over(3), ONCE.with_suspicions(1).with_repeats(1).suspected_by(&[0]),
        &[client(&[write("packet", "1", 0)])];
        reached A_REGION_IS_SUSPECTED;
        holds WHAT_SOMEBODY_LACKS_IS_KEPT;

    "new-home-tells-what-is-there"
        "Do all regions learn a lost home's write if only its successor had received it?"
        taking_over(3), suspicions(1).suspected_by(&[0]).cutting(&[(2, 1), (1, 2)]).arriving_once(),
        &[client(&[write("x", "1", 2), compare_and_set("x", Some("0"), "2", 0), read("x", 1)])];
        reached A_KEY_HAS_MOVED, A_READ_FINDS_A_VALUE;
        holds PARTS_FIT_TOGETHER;

    "new-homes-know-what-was-answered"
        "Is an addition counted once if its client retries after two homes were replaced?"
        taking_over(3),
        CALM.with_suspicions(2).with_retries(1).in_order().suspected_by(&[0, 1])
            .cutting(&[(2, 1), (1, 2)]),
        &[client(&[add_anywhere("n", 1)]), client(&[add("n", 2, 0)])];
        reached A_KEY_HAS_MOVED, EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED;
};
