//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use holdfast_cluster::designs::{A_CRASH, A_LOSS, A_TIMEOUT};

const LAST_WRITER: Convergent =
    Convergent { replicas: 3, ..last_writer(Clock::Wall, Ties::HigherReplica) };

const REGULAR: Property<Convergent> = Property::guarantee(Guarantee::Regular);

const READ_BACK: &[Client] = &[client(&[write("x", "1", 0), read_anywhere("x")])];

/// Both writes get the same timestamp, and the tie goes to the earlier one.
const IN_TURN: &[Client] = &[client(&[write("x", "1", 1), write("x", "2", 0)])];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Well-known designs";
    "design-last-writer-wins-write"
        "Does an acknowledged write survive a crash and a timeout if the latest timestamp wins?"
        LAST_WRITER, A_CRASH, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_WRITE_GIVES_WAY_UNSEEN 6;

    "design-last-writer-wins-convergence"
        "Do replicas converge after a lost message if the latest timestamp wins?"
        Convergent { replicas: 2, ..LAST_WRITER }, A_LOSS, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-last-writer-wins-read"
        "Does a read at any replica return the last acknowledged write if the latest timestamp wins?"
        LAST_WRITER, A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-merging-write"
        "Does an acknowledged write survive a crash and a timeout if concurrent writes are kept as siblings?"
        Convergent::keeping_all(3), A_CRASH, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_VERSIONS_ARE_KEPT;
        holds LATER_WRITES_WIN, NO_WRITE_GIVES_WAY_UNSEEN;

    "design-merging-convergence"
        "Do replicas converge after a lost message if concurrent writes are kept as siblings?"
        Convergent::keeping_all(2), A_LOSS, IN_TURN;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-merging-read"
        "Does a read at any replica return the last acknowledged write if concurrent writes are kept as siblings?"
        Convergent::keeping_all(3), A_TIMEOUT, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;
};
