//! Tests of quorums with `check ask leaderless`: the guarantees of w, r and n that are known from
//! the literature on registers.

use crate::support::binary::{assert_refused, check};
use crate::support::sample::some;

/// Guarantees from strong to weak. Each implies the next.
const STRENGTHS: [&str; 3] = ["linearizable", "regular", "safe"];

/// The strongest guarantee of [`STRENGTHS`] that holds, if one does, and whether reads are
/// monotonic. These are the findings of the searches, also where a limit leaves the answer open.
fn strength(flags: &[&str]) -> (Option<&'static str>, bool) {
    let question = ["ask", "leaderless", "--n", "3", "--only-small", "--all", "--threads", "1"];
    let asked = check(&[&question, flags, &["--no-advice"]].concat());
    let holds = |guarantee: &str| {
        let line = asked.out.lines().find(|line| line.split_whitespace().next() == Some(guarantee));
        let line =
            line.unwrap_or_else(|| panic!("{flags:?}: nothing of {guarantee}: {}", asked.out));
        assert!(line.contains("holds") || line.contains("violated"), "{flags:?}: {line}");
        line.contains("holds")
    };
    let judged = STRENGTHS.map(holds);
    let strongest = judged.iter().position(|holds| *holds);
    // If a guarantee holds, so do the weaker ones.
    assert!(judged.is_sorted(), "{flags:?}: {judged:?}");
    (strongest.map(|index| STRENGTHS[index]), holds("monotonic-reads"))
}

fn one_writer(w: &str, r: &str, write_back: &str) -> (Option<&'static str>, bool) {
    let versions = ["--versions", "single-writer", "--write-back", write_back];
    strength(&[&["--suspicions", "0", "--w", w, "--r", r], &versions[..]].concat())
}

/// The guarantee of majority quorums with these flags.
fn majorities(flags: &str) -> Option<&'static str> {
    strength(&flags.split(' ').collect::<Vec<_>>()).0
}

#[test]
fn quorums_that_do_not_overlap_guarantee_nothing() {
    for (w, r) in some([("1", "1"), ("1", "2"), ("2", "1")], 1) {
        assert_eq!(one_writer(w, r, "nobody").0, None, "w = {w}, r = {r}");
        assert_eq!(one_writer(w, r, "write-quorum").0, None, "w = {w}, r = {r}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn overlapping_quorums_are_regular_and_no_more() {
    for (w, r) in some([("2", "2"), ("3", "1"), ("3", "2")], 1) {
        assert_eq!(one_writer(w, r, "nobody"), (Some("regular"), false), "w = {w}, r = {r}");
        assert_eq!(one_writer(w, r, "asynchronous"), (Some("regular"), false), "w = {w}, r = {r}");
    }
}

#[test]
fn reading_from_all_is_linearizable() {
    for w in some(["1", "2", "3"], 1) {
        assert_eq!(one_writer(w, "3", "nobody"), (Some("linearizable"), true), "w = {w}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn read_repair_of_answering_replicas_is_linearizable_if_read_quorums_overlap() {
    let cases = [("2", "2", (Some("linearizable"), true)), ("3", "1", (Some("regular"), false))];
    for (w, r, expected) in some(cases, 1) {
        assert_eq!(one_writer(w, r, "contacted"), expected, "w = {w}, r = {r}");
    }
}

#[test]
fn write_back_to_a_write_quorum_is_linearizable() {
    let (linearizable, regular) = ((Some("linearizable"), true), (Some("regular"), false));
    for (w, r, write_back, expected) in some(
        [
            ("2", "2", "write-quorum", linearizable),
            ("3", "1", "write-quorum", linearizable),
            ("3", "3", "write-quorum", linearizable),
            ("2", "2", "unless-unanimous", linearizable),
            ("3", "1", "unless-unanimous", regular),
        ],
        1,
    ) {
        assert_eq!(one_writer(w, r, write_back), expected, "w = {w}, r = {r}, {write_back}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn several_writers_need_versions_in_order() {
    let clocks_agree = "--suspicions 0 --ticks 2 --repeats 1 --versions commit-wait=0";
    let no_write_back = |ordered, writers| {
        let flags = format!("{ordered} --writers {writers} --write-back nobody");
        (flags, Some("regular"))
    };
    let ordered = "--suspicions 0 --versions query";
    let skewed = "--suspicions 0 --ticks 1 --clock-skew 1 --versions wall-clock";
    for (flags, expected) in some(
        [
            (ordered.to_owned(), Some("linearizable")),
            no_write_back(ordered, "2"),
            (clocks_agree.to_owned(), Some("linearizable")),
            no_write_back(clocks_agree, "1"),
            (skewed.to_owned(), None),
        ],
        1,
    ) {
        assert_eq!(majorities(&flags), expected, "{flags}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn quorums_have_to_overlap_without_lost_disks() {
    for (w, expected) in some([("2", None), ("3", Some("regular"))], 1) {
        let one_disk = "--suspicions 0 --amnesias 1 --write-back nobody --r 2";
        assert_eq!(majorities(&format!("{one_disk} --w {w}")), expected, "w = {w}");
    }
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn sloppy_quorums_do_not_overlap() {
    for counted in ["counts-for-writes --suspecting 0", "counts-for-reads --suspecting 1"] {
        let flags = format!("--replicas 4 --suspicions 1 --fallback {counted}");
        assert_eq!(majorities(&flags), None, "{flags}");
    }
}

#[test]
fn impossible_quorums_are_refused() {
    for (flags, said) in [
        (
            ["--n", "3", "--w", "4"],
            "a key has 3 homes (replicas that store it), so no update would be acknowledged",
        ),
        (
            ["--n", "3", "--r", "4"],
            "a key has 3 homes (replicas that store it), so no read would be answered",
        ),
        (["--n", "3", "--replicas", "2"], "there are 2 replicas"),
        (["--n", "3", "--fallback", "keeps-hints"], "needs at least 4 replicas"),
        (["--versions", "siblings", "--agreement", "everything"], "have no siblings"),
    ] {
        assert_refused(&[&["ask", "leaderless"], &flags[..]].concat(), &[said]);
    }
}
