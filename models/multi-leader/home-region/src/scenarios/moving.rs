//! Scenarios in which the ownership of a key moves to the region whose clients update it.

use super::*;

/// One client counts at the first home, and another in another region, to which the key moves.
const TWO_COUNT: &[Client] =
    &[client(&[add("n", 1, 1), add("n", 4, 1)]), client(&[add("n", 2, 0)])];

/// One client writes at the first home, and others try a compare-and-set in two other regions, in
/// vain.
const TWO_COMPARE: &[Client] = &[
    client(&[write("x", "1", 2)]),
    client(&[compare_and_set("x", Some("0"), "2", 1)]),
    client(&[compare_and_set("x", Some("0"), "3", 0), read("x", 0)]),
];

/// Three regions whose homes move to their writers, and whose reads go to the home.
const fn passing_on() -> HomeRegion {
    HomeRegion { homing: Homing::FollowsWriters, ..reading(ReadRule::Home, 3) }
}

pub(super) const SECTION: Section<HomeRegion> = scenarios! { "Moving homes";
    "home-follows-its-writers" [B17]
        "Is a write lost or executed twice while a key's home moves to the region that writes it?"
        following(2), CALM, TWO_COUNT;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, ALL_AGREE_AT_REST, A_KEY_HAS_MOVED,
            A_KEY_IS_ON_THE_MOVE;
        holds ONE_HOME_AT_A_TIME, HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED, EQUAL_UPDATES_MEAN_EQUAL_STORES, QUIET_MEANS_AGREED,
            PARTS_FIT_TOGETHER, STEPS_ARE_PROVED;

    "requests-are-answered-while-a-home-moves"
        "Is every request answered while a home moves among three regions?"
        passing_on(), ONCE,
        &[
            client(&[add("n", 1, 0), read("n", 2)]),
            client(&[add("n", 2, 1), read("n", 0)]),
        ];
        reached A_KEY_IS_ON_THE_MOVE, A_READ_FINDS_A_VALUE;
        holds EVERY_REQUEST_IS_ANSWERED;

    "old-home-goes-on"
        "Do regions converge if the old home still accepts writes after the move?"
        without(Safeguard::OldHomeFenced, following(2)), CALM, TWO_COUNT;
        reached A_KEY_HAS_MOVED;
        violated ONE_HOME_AT_A_TIME 4, EQUAL_UPDATES_MEAN_EQUAL_STORES 4,
            HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED 9, QUIET_MEANS_AGREED 14, STEPS_ARE_PROVED 3;

    "new-home-starts-too-soon" [B15]
        "Is an acknowledged write lost if the new home starts before it has all decisions of the old one?"
        without(Safeguard::NewHomeDrained, following(2)), CALM, TWO_COUNT;
        reached A_KEY_HAS_MOVED;
        holds ONE_HOME_AT_A_TIME;
        violated HOMES_HAVE_THE_LATEST 6, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED 7;

    "home-moves-on-without-a-change" [B17]
        "Does a home have the latest value if the previous home accepted no write?"
        passing_on(), ONCE, TWO_COMPARE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        holds HOMES_HAVE_THE_LATEST, LINEARIZABLE, STEPS_ARE_PROVED;

    "moves-tell-no-value"
        "Does a key's new home have the latest value if the message that moves the key does not carry the value?"
        without(Safeguard::ValueMovesAlong, passing_on()), ONCE, TWO_COMPARE;
        reached A_KEY_HAS_MOVED;
        violated HOMES_HAVE_THE_LATEST 12, LINEARIZABLE 18, STEPS_ARE_PROVED 5;

    "moving-home-crashes" [B17]
        "Is a write lost if a region crashes while a home moves?"
        following(2), ONCE.with_crashes(1).with_unclean_crashes(1),
        &[client(&[add("n", 1, 1)]), client(&[add("n", 2, 0), add("n", 4, 0)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        holds ONE_HOME_AT_A_TIME, HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED,
            NOTHING_APPLIED_IS_FORGOTTEN;

    "old-home-forgets-the-move"
        "Does a key have only one home if the old home is restored from a backup taken before the move?"
        following(2), ONCE.with_older_copies(1).unnoticed(),
        &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        violated ONE_HOME_AT_A_TIME 7;

    "moving-home-loses-a-message" [B17]
        "Does a key reach its new home if the message that moves it is lost?"
        following(2), CALM.with_losses(1).retrying().repeating(), &[client(&[add("n", 1, 0)])];
        reached ALL_AGREE_AT_REST, A_KEY_HAS_MOVED, A_KEY_IS_ON_THE_MOVE;
        holds REPLICAS_AGREE_IN_THE_END, EVERY_REQUEST_IS_ANSWERED;

    "home-moves-among-three" [B17]
        "Is an addition counted once if a third region sends a request while the key's home is moving?"
        following(3), ONCE, &[client(&[add("n", 1, 0)]), client(&[add("n", 2, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_KEY_IS_ON_THE_MOVE;
        holds ONE_HOME_AT_A_TIME, HOMES_HAVE_THE_LATEST, HOMES_COUNT_WHAT_WAS_ACKNOWLEDGED,
            COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "asked-again-where-a-home-has-moved-twice"
        "Is an addition counted once if its client retries elsewhere after the home has moved twice?"
        following(3), ONCE.with_retries(1),
        &[client(&[add_anywhere("n", 1)]), client(&[add("n", 2, 1)])];
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_KEY_HAS_MOVED;
        holds COUNTERS_SHOW_NO_MORE_THAN_ASKED;

    "deleted-home-moves-on"
        "Does a home have the latest value if the key was deleted at its first home?"
        passing_on(), ONCE,
        &[client(&[
            write("x", "1", 2),
            delete("x", 2),
            compare_and_set("x", Some("0"), "2", 1),
            compare_and_set("x", Some("0"), "3", 0),
        ])];
        reached A_KEY_HAS_MOVED, EVERY_CLIENT_IS_DONE;
        holds HOMES_HAVE_THE_LATEST;
};
