//! These scenarios cover majority replication with the largest bounds that can still be explored in
//! acceptable time.

use super::majority::MAJORITY_HOLDS;
use super::*;

pub(super) const SECTION: Section<SingleLeader> = scenarios! { "Majority, at length";
    "majority-at-length" [A34 A60] thorough
        "Does an update survive two elections and a crash, if any message may be duplicated?"
        MAJORITY, failures(1, 2).alike(&[1, 2]), ONE_WRITE;
        claims MAJORITY_HOLDS;

    "majority-at-length-without-duplicates" [A34 A60] thorough
        "Do two updates survive an election and a crash if every message arrives at most once?"
        MAJORITY, failures(1, 1).at_most_once().alike(&[1, 2]), TWO_WRITES;
        claims MAJORITY_HOLDS;

    "majority-of-five-at-length" [A34 A60] thorough
        "Does an update survive a crash and an election among five replicas?"
        SingleLeader::majority(5), failures(1, 1).at_most_once().alike(&[1, 2, 3, 4]), ONE_WRITE;
        claims MAJORITY_HOLDS;

    "majority-of-five-with-duplicates-at-length" [A34 A60] thorough
        "Does an update survive a crash and an election among five replicas, if any message may be duplicated?"
        SingleLeader::majority(5), failures(1, 1).alike(&[1, 2, 3, 4]), ONE_WRITE;
        claims MAJORITY_HOLDS;

    "two-crashes-and-elections-at-length" [A34 A60] thorough
        "Does an update survive two elections and two crashes, if any message may be duplicated?"
        MAJORITY, failures(2, 2).alike(&[1, 2]), ONE_WRITE;
        claims MAJORITY_HOLDS;

    "old-entries-wait-at-length" [A38] thorough
        "Is it safe over three elections, which any replica may start, if a leader counts replicas only for entries of its own epoch?"
        SingleLeader { batch: 1, ..MAJORITY }, suspicions(3).at_most_once().alike(&[1, 2]),
        ONE_WRITE;
        claims MAJORITY_HOLDS;
};
