//! Scenarios in which every key stays at its first home region, the one that the key's hash
//! selects.

use holdfast_cluster::{Ask, Crash, Stage, prepare};

use super::*;

/// A request that may be retried once, at any region.
const ASKED_AGAIN: Environment = ONCE.with_retries(1);

const WRITE_TWICE_AND_READ: &[Client] =
    &[client(&[write("x", "1", 1), write("x", "2", 1)]), client(&[read("x", 1)])];

/// The other region has a write that the backup of its home lacks. The home has been restored from
/// that backup.
const RESTORED: &[Client] = &[
    client(&[
        prepare![
            Stage::Copy(1),
            Stage::Succeed(Ask::Write("x", "1"), 1),
            Stage::Crash(1, Crash::Forgetful),
        ],
        write("x", "2", 1),
    ]),
    client(&[read("x", 1)]),
];

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Homes";
    "updates-go-home" [B14]
        "Is every write to a key decided by its home region, wherever the client asks?"
        HomeRegion::fixed(2), CALM,
        &[client(&[add("n", 1, 0), add("m", 2, 0)]), client(&[add("n", 4, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_AGREE_AT_REST;
        holds HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            DISKS_HOLD_WHAT_IS_APPLIED, PARTS_FIT_TOGETHER, LINEARIZABLE, ONE_HOME_AT_A_TIME;

    "two-open-one-packet" [D04]
        "If two clients try to take (read and delete) the same value in different regions, does only one get it?"
        HomeRegion::fixed(2), CALM,
        &[
            client(&[compare_and_set("packet", None, "1", 0)]),
            client(&[compare_and_set("packet", None, "2", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_COMES_TOO_LATE;
        holds ONE_HOME_AT_A_TIME, LINEARIZABLE;

    "comparison-arrives-twice"
        "Can a retried compare-and-set succeed after its client was told that it failed?"
        HomeRegion::fixed(2), CALM,
        &[
            client(&[compare_and_set("packet", Some("1"), "2", 1), read("packet", 1)]),
            client(&[write("packet", "1", 1)]),
        ];
        reached EVERY_CLIENT_IS_DONE, AN_UPDATE_COMES_TOO_LATE;
        holds WHAT_SOMEBODY_LACKS_IS_KEPT, DISKS_HOLD_WHAT_IS_APPLIED, LINEARIZABLE;

    "addition-asked-again-in-another-region"
        "Is an addition counted once if its client retries in any region?"
        HomeRegion::fixed(2), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "addition-repeated"
        "Is an addition counted once if its client retries and homes do not deduplicate requests?"
        without(Safeguard::RequestsRecognised, HomeRegion::fixed(2)), ASKED_AGAIN, ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated COUNTERS_SHOW_NO_MORE_THAN_ASKED 4;

    "homes-crash"
        "Does a home remember its decisions after a crash of its process and of its machine?"
        HomeRegion::fixed(2), CALM.with_crashes(1).with_unclean_crashes(1),
        &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NOTHING_APPLIED_IS_FORGOTTEN, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED,
            HOMES_HAVE_THE_LATEST, DISKS_HOLD_WHAT_IS_APPLIED, PARTS_FIT_TOGETHER;

    "home-loses-its-disk"
        "Does a home have the latest value after its disk was replaced?"
        HomeRegion::fixed(2), CALM.with_amnesias(1), &[client(&[add("n", 1, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NOTHING_APPLIED_IS_FORGOTTEN 3, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED 5,
            HOMES_HAVE_THE_LATEST 5, THE_LATEST_HOME_HAS_THE_LATEST 5;

    "home-returns-to-an-older-copy"
        "Does a home have the latest value if its disk is restored from a backup?"
        HomeRegion::fixed(2), CALM.with_older_copies(1).unnoticed(), &[client(&[add("n", 1, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NOTHING_APPLIED_IS_FORGOTTEN 4, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED 6,
            HOMES_HAVE_THE_LATEST 6;

    "one-home-is-down" [B14]
        "Which writes complete while one region is down?"
        HomeRegion::fixed(2), CALM.with_down(&[0]).repeating(),
        &[client(&[write("x", "1", 1)]), client(&[write("y", "1", 1)])];
        reached AN_UPDATE_IS_ACKNOWLEDGED;
        unreachable EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 6;

    "lost-entries-of-a-home-are-told-again"
        "Do regions converge if a message is lost and a region crashes?"
        HomeRegion::fixed(2), CALM.with_losses(1).with_crashes(1).retrying().repeating(),
        &[client(&[add("n", 1, 0)])];
        reached ALL_AGREE_AT_REST;
        holds PARTS_FIT_TOGETHER, DISKS_HOLD_WHAT_IS_APPLIED, QUIET_MEANS_AGREED,
            REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED;

    "lost-entries-of-a-home-stay-lost"
        "Do regions converge if a message is lost and never sent again?"
        HomeRegion::fixed(2), CALM.with_losses(1), &[client(&[add("n", 1, 1)])];
        reached ALL_AGREE_AT_REST;
        violated REPLICAS_AGREE_IN_THE_END 4;

    "entries-travel-one-at-a-time"
        "Does a region catch up after an outage if each message carries only one entry?"
        HomeRegion { batch: 1, ..HomeRegion::fixed(2) }, CALM.with_losses(1).repeating(),
        &[client(&[add("n", 1, 1), add("n", 2, 1)])];
        reached ALL_AGREE_AT_REST;
        holds REPLICAS_AGREE_IN_THE_END;

    "third-region-loses-a-message"
        "Do three regions converge if a message to one of them is lost?"
        HomeRegion::fixed(3), CALM.with_losses(1).repeating(), &[client(&[add("n", 1, 2)])];
        reached ALL_AGREE_AT_REST;
        holds REPLICAS_AGREE_IN_THE_END;

    "home-never-returns"
        "Is every request answered eventually if the home of its key crashes for good?"
        HomeRegion::fixed(2), CALM.with_permanent_crashes(1).retrying().repeating(), ADD_ANYWHERE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated EVERY_REQUEST_IS_ANSWERED 2;

    "home-recovers-from-an-older-copy"
        "Are reads at the home linearizable if a home restored from a backup first recovers from the other regions?"
        reading(ReadRule::Home, 2), FORGETFUL, WRITE_TWICE_AND_READ;
        reached EVERY_CLIENT_IS_DONE, A_REPLICA_IS_IN_DOUBT, A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED;
        violated LINEARIZABLE 16;

    "home-recovers-what-another-region-has"
        "Does a home that was restored from a backup show a later write that another region had received?"
        reading(ReadRule::Home, 2), CALM.in_order(), RESTORED;
        reached EVERY_CLIENT_IS_DONE, A_DOUBT_ENDS, A_READ_FINDS_A_VALUE;
        holds LINEARIZABLE;

    "home-trusts-an-older-copy"
        "Is it safe for a home that was restored from a backup to accept updates at once?"
        without(Safeguard::LostEntriesRecovered, reading(ReadRule::Home, 2)), CALM.in_order(),
        RESTORED;
        reached A_READ_FINDS_A_VALUE;
        violated LINEARIZABLE 6, EQUAL_UPDATES_MEAN_EQUAL_STORES 5;

    "duplicates-arrive-at-the-home"
        "Does a home count each addition once if the network duplicates requests?"
        HomeRegion::fixed(1), CALM, &[client(&[add("n", 1, 0), add("n", 2, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED;
};
