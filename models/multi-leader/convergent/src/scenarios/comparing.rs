//! Scenarios about compare-and-set: which value it compares with, and whether a failed
//! compare-and-set can still take effect.

use super::*;

pub(super) const SECTION: Section<Convergent> = scenarios! { "Compare and set";
    "compared-once"
        "Can a retried compare-and-set change a value after its client was told that it failed?"
        Convergent::keeping_all(2), CALM,
        &[
            client(&[compare_and_set("x", Some("1"), "2", 0)]),
            client(&[write("x", "1", 0), read("x", 0)]),
        ];
        reached A_VALUE_IS_SWAPPED, AN_UPDATE_COMES_TOO_LATE, EVERYBODY_HAS_EVERYTHING;
        holds LINEARIZABLE;

    "compared-with-all-that-is-there"
        "Does a compare-and-set replace only versions that its client saw?"
        Convergent::keeping_all(2), ONCE,
        &[
            client_with_context(&[write("x", "1", 0)]),
            client_with_context(&[write("x", "2", 0)]),
            client_with_context(&[compare_and_set("x", Some("2"), "3", 0), delete("x", 0)]),
        ];
        reached A_VALUE_IS_SWAPPED, TWO_VERSIONS_ARE_KEPT, EVERYBODY_HAS_EVERYTHING;
        holds NO_WRITE_GIVES_WAY_UNSHOWN;

    "two-take-one-name" [B57]
        "Is a name registered once if two clients create it at two replicas?"
        Convergent::keeping_all(2), ONCE,
        &[
            client(&[compare_and_set("name", None, "a", 0)]),
            client(&[compare_and_set("name", None, "b", 1)]),
        ];
        reached AN_UPDATE_COMES_TOO_LATE;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;
        violated ONE_COMPARISON_SUCCEEDS 6;

    "two-ask-one-replica-for-one-name" [B57]
        "Is a name registered once if two clients create it at the same replica?"
        Convergent::keeping_all(2), ONCE,
        &[
            client(&[compare_and_set("name", None, "a", 0)]),
            client(&[compare_and_set("name", None, "b", 0)]),
        ];
        reached AN_UPDATE_COMES_TOO_LATE, EVERYBODY_HAS_EVERYTHING;
        holds ONE_COMPARISON_SUCCEEDS;
};
