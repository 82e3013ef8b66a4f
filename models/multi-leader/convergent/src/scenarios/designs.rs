//! The scenarios behind this protocol's rows in the table of designs that `check` prints.

use super::*;
use crate::config::designs::{LAST_WRITER_WINS, MERGING};
use holdfast_cluster::designs::{
    A_LOSS, A_LOST_MACHINE, A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, READ_BACK, TWO_TIMEOUTS,
    TWO_TIMEOUTS_AND_A_CRASH, TWO_WRITERS, TWO_WRITERS_AND_A_READ, TWO_WRITERS_REVERSED,
};

pub(super) const SECTION: Section<Convergent> = scenarios! { "Well-known designs";
    "design-last-writer-wins-write"
        "Does a write survive a crash and two timeouts if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, LATER_WRITES_WIN,
            NO_WRITE_GIVES_WAY_UNSEEN;
        violated QUORUMS_INTERSECT 3;

    "design-last-writer-wins-skew"
        "Does the later of two writes survive clock skew if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE_WHEN_CALM;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 8;

    "design-last-writer-wins-lost-machine"
        "Do writes survive the loss of a machine, and go on, if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;

    "design-last-writer-wins-two-writers"
        "Does the later of two writes survive ties and a timeout if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 7;

    "design-last-writer-wins-convergence"
        "Do replicas converge after a lost message if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, A_LOSS, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-last-writer-wins-read"
        "Does every read return the last acknowledged write if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-last-writer-wins-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if the latest timestamp wins?"
        LAST_WRITER_WINS.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        violated REGULAR 10;

    "design-merging-write"
        "Does a write survive a crash and two timeouts if concurrent writes are kept as siblings?"
        MERGING.settings, TWO_TIMEOUTS_AND_A_CRASH, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM, LATER_WRITES_WIN,
            NO_WRITE_GIVES_WAY_UNSEEN;
        violated QUORUMS_INTERSECT 3;

    "design-merging-skew"
        "Does the later of two writes survive clock skew if concurrent writes are kept as siblings?"
        MERGING.settings, CLOCK_SKEW, TWO_WRITERS;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, TWO_VERSIONS_ARE_KEPT;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST, REPLICAS_CONVERGE_WHEN_CALM;

    "design-merging-lost-machine"
        "Do writes survive the loss of a machine, and go on, if concurrent writes are kept as siblings?"
        MERGING.settings, A_LOST_MACHINE, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds EVERY_KEY_STAYS_WRITABLE, SOME_KEY_STAYS_WRITABLE;
        violated NO_ACKNOWLEDGED_WRITE_IS_LOST 4;

    "design-merging-two-writers"
        "Does the later of two writes survive ties and a timeout if concurrent writes are kept as siblings?"
        MERGING.settings, A_TIMEOUT_AT_0, TWO_WRITERS_REVERSED;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds NO_ACKNOWLEDGED_WRITE_IS_LOST;

    "design-merging-convergence"
        "Do replicas converge after a lost message if concurrent writes are kept as siblings?"
        MERGING.settings, A_LOSS, A_WRITE;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED;
        holds REPLICAS_CONVERGE, QUIET_MEANS_AGREED, REPLICAS_AGREE_IN_THE_END;

    "design-merging-read"
        "Does every read return the last acknowledged write if concurrent writes are kept as siblings?"
        MERGING.settings, TWO_TIMEOUTS, READ_BACK;
        reached A_READ_FINDS_A_VALUE;
        violated REGULAR 6;

    "design-merging-skewed-read"
        "Does replica 0 return the later of two writes despite clock skew if concurrent writes are kept as siblings?"
        MERGING.settings, CLOCK_SKEW, TWO_WRITERS_AND_A_READ;
        reached EVERY_UPDATE_IS_ACKNOWLEDGED, A_READ_FINDS_A_VALUE;
        violated REGULAR 10;
};
