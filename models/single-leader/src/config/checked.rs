//! Lists the checked designs: the combinations of settings for which `check` demands every
//! guarantee that no limit withholds. Generated scenarios, random runs and the simulation of nodes
//! draw from this list.

use holdfast_contract::settings::checked::{ANY, Checked, CheckedDesign, Knob};

/// Without majority elections, a successor does not wait for a lease to end.
const READS_WITHOUT_LEASES: Knob = ("read", &["read-index", "leader", "follower", "token"]);

const FAILOVERS: Knob = ("election", &["majority", "anyone", "best-reachable"]);

const REJOINS: Knob = ("rejoin", &["in-doubt", "trusted"]);

pub(super) const CHECKED: Checked = Checked {
    knobs: &[
        ("members", ANY),
        ("joining", &["as-learner", "at-once"]),
        ("batch", ANY),
        ("compact-after", ANY),
        ("compact-keeping", ANY),
    ],
    designs: &[
        CheckedDesign {
            name: "majority",
            settings: &[],
            knobs: &[
                ("election", &["pre-vote", "majority"]),
                ("read", &["read-index", "lease=N/N", "leader", "follower", "token"]),
                ("persistence", &["in-parallel", "while-sending", "before-ack"]),
                ("rejoin", &["in-doubt", "always-in-doubt", "trusted"]),
                ("leaving", &["silently", "hands-over"]),
                ("witnesses", ANY),
            ],
        },
        CheckedDesign {
            name: "synchronous",
            settings: &[("ack", "all")],
            knobs: &[
                ("ack-means", &["flushed", "applied"]),
                ("election", &["majority", "anyone"]),
                READS_WITHOUT_LEASES,
                REJOINS,
            ],
        },
        CheckedDesign {
            name: "semi-synchronous",
            settings: &[("ack", "k=1")],
            knobs: &[
                ("ack", &["k=N"]),
                ("ack-timeout", &["block", "indeterminate", "degrade"]),
                FAILOVERS,
                READS_WITHOUT_LEASES,
                REJOINS,
            ],
        },
        CheckedDesign {
            name: "asynchronous",
            settings: &[("ack", "async")],
            knobs: &[FAILOVERS, READS_WITHOUT_LEASES, REJOINS, ("lag-limit", ANY)],
        },
        CheckedDesign {
            name: "in-sync-set",
            settings: &[
                ("ack", "in-sync=2"),
                ("election", "appointed"),
                ("eviction", "registered"),
                ("read", "leader"),
            ],
            knobs: &[
                ("ack", &["in-sync=N"]),
                ("read", &["leader", "follower", "token"]),
                ("persistence", &["before-ack", "lazy"]),
            ],
        },
    ],
    presets: PRESETS,
};

const STANDBY_ACKS: Knob = ("ack", &["k=N", "async"]);
const STANDBY_FAILOVERS: Knob = ("election", &["anyone", "never", "best-reachable", "fenced"]);
const CONTROLLERS: Knob = ("election", &["appointed", "appointed-unclean"]);
const LOCAL_READS: Knob = ("read", &["leader", "follower"]);
const OPTIONAL_SYNCS: Knob = ("persistence", &["before-ack", "lazy"]);
const OPTIONAL_FLUSHES: Knob = ("ack-means", &["flushed", "received"]);

const PRESETS: &[CheckedDesign] = &[
    CheckedDesign {
        name: "PostgreSQL",
        settings: &[
            ("ack", "k=1"),
            ("ack-timeout", "expose"),
            ("election", "anyone"),
            ("read", "leader"),
        ],
        knobs: &[
            STANDBY_ACKS,
            ("ack-means", &["flushed", "received", "applied"]),
            ("ack-timeout", &["expose", "block", "degrade"]),
            STANDBY_FAILOVERS,
            LOCAL_READS,
            OPTIONAL_SYNCS,
        ],
    },
    CheckedDesign {
        name: "MySQL",
        settings: &[
            ("ack", "k=1"),
            ("ack-timeout", "degrade"),
            ("election", "anyone"),
            ("read", "leader"),
        ],
        knobs: &[
            STANDBY_ACKS,
            OPTIONAL_FLUSHES,
            ("ack-timeout", &["degrade", "block", "expose"]),
            ("visibility", &["acknowledged", "appended"]),
            STANDBY_FAILOVERS,
            LOCAL_READS,
            ("truncation", &["epoch", "never"]),
            OPTIONAL_SYNCS,
        ],
    },
    CheckedDesign {
        name: "Redis",
        settings: &[
            ("ack", "async"),
            ("visibility", "appended"),
            ("election", "best-reachable"),
            ("read", "leader"),
            ("persistence", "nothing"),
        ],
        knobs: &[
            STANDBY_ACKS,
            OPTIONAL_FLUSHES,
            ("election", &["best-reachable", "anyone", "never"]),
            LOCAL_READS,
            ("persistence", &["nothing", "lazy", "before-ack"]),
            ("lag-limit", ANY),
        ],
    },
    CheckedDesign {
        name: "MongoDB",
        settings: &[
            ("visibility", "appended"),
            ("election", "majority"),
            ("persistence", "before-ack"),
            ("rejoin", "trusted"),
        ],
        knobs: &[
            ("ack", &["majority", "k=N", "async"]),
            OPTIONAL_FLUSHES,
            ("visibility", &["appended", "committed"]),
            READS_WITHOUT_LEASES,
            OPTIONAL_SYNCS,
        ],
    },
    CheckedDesign {
        name: "a Raft store without syncs",
        settings: &[("election", "majority"), ("persistence", "lazy"), ("rejoin", "trusted")],
        knobs: &[
            ("ack", &["majority", "async"]),
            ("read", &["read-index", "lease=N/N", "leader", "follower", "token"]),
        ],
    },
    CheckedDesign {
        name: "Kafka",
        settings: &[
            ("ack", "in-sync=1"),
            ("election", "appointed"),
            ("eviction", "registered"),
            ("read", "leader"),
        ],
        knobs: &[("ack", &["in-sync=N", "async"]), CONTROLLERS, LOCAL_READS, OPTIONAL_SYNCS],
    },
    CheckedDesign {
        name: "Elasticsearch",
        settings: &[
            ("ack", "in-sync=1"),
            ("ack-means", "applied"),
            ("visibility", "appended"),
            ("election", "appointed"),
            ("eviction", "registered"),
            ("read", "follower"),
        ],
        knobs: &[CONTROLLERS, LOCAL_READS, OPTIONAL_SYNCS],
    },
    CheckedDesign {
        name: "DRBD",
        settings: &[("ack", "in-sync=1"), ("election", "appointed"), ("eviction", "registered")],
        knobs: &[("replicas", &["2"]), ("ack", &["in-sync=1", "async"]), OPTIONAL_FLUSHES],
    },
];
