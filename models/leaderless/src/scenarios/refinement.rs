//! Scenarios that compare the code with the abstract protocol that was proved correct. Each runs a
//! weaker configuration, and finds the first step that the abstract protocol does not allow.

use super::*;
use crate::{Fallback, PartialWrite};

/// Refinement of `quorum-register`, also with settings that only `quorum-reads` covers.
const REFINES_THE_REGISTER: Property<Leaderless> = Property {
    name: "refines-the-register",
    ..Property::refinement(|view| view.every_step(Leaderless::register_allows))
};

/// Quorums of w and r among three homes, with versions from a query.
const fn querying(write_quorum: u8, read_quorum: u8, write_back: WriteBack) -> Leaderless {
    Leaderless { write_quorum, read_quorum, write_back, ..Leaderless::majority(3) }
}

pub(super) const SECTION: Section<Leaderless> = scenarios! { "Refinement";
    "write-back-is-left-out"
        "Does the theorem of the linearizable register allow a read that does not write back?"
        querying(2, 2, WriteBack::Nobody), ONCE, WRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE;
        violated REFINES_THE_REGISTER 8;

    "agreeing-answers-are-a-write-quorum"
        "Does the theorem of the linearizable register allow a read without write-back if w answers agree?"
        querying(2, 2, WriteBack::UnlessUnanimous), ONCE, WRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE;
        holds REFINES_THE_REGISTER;

    "agreeing-answers-are-too-few"
        "Does the theorem of the linearizable register allow a read without write-back if fewer than w answers agree?"
        querying(3, 2, WriteBack::UnlessUnanimous), ONCE, WRITE_AND_READ;
        reached A_READ_FINDS_A_VALUE;
        violated REFINES_THE_REGISTER 9;

    "older-version-replaces-a-newer-one"
        "Do the theorems allow a replica to store any version that arrives?"
        without(Safeguard::OlderContentsIgnored, Leaderless::majority(2)), ONCE, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 9;

    "hint-is-counted-as-stored"
        "Do the theorems allow a hint to count for the write quorum?"
        Leaderless { replicas: 4, fallback: Fallback::CountsForWrites, ..Leaderless::majority(3) },
        suspicions(1, &[0]), WRITE_Z;
        reached A_HINT_IS_KEPT;
        violated STEPS_ARE_PROVED 7;

    "stored-write-is-refused"
        "Do the theorems allow a coordinator to report a write as failed if a replica may have stored it?"
        Leaderless { partial: PartialWrite::Failed, ..Leaderless::majority(2) },
        suspicions(1, &[0]), ONE_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated STEPS_ARE_PROVED 5;
};
