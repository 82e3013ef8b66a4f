//! Lists the checked designs: the combinations of settings for which `check` demands every
//! guarantee that no limit withholds. Generated scenarios, random runs and the simulation of nodes
//! draw from this list.

use holdfast_contract::settings::checked::{ANY, Checked, CheckedDesign};

pub(super) const CHECKED: Checked = Checked {
    knobs: &[("replicas", ANY), ("anti-entropy", &["ranges", "off"]), ("batch", ANY)],
    designs: &[
        CheckedDesign {
            name: "quorums",
            settings: &[],
            knobs: &[
                ("versions", &["query", "wall-clock", "commit-wait=N", "siblings"]),
                ("fallback", &["nobody", "keeps-hints"]),
            ],
        },
        CheckedDesign {
            name: "paxos",
            settings: &[("agreement", "everything")],
            knobs: &[("fallback", &["nobody", "keeps-hints"])],
        },
        CheckedDesign {
            name: "sloppy-quorums",
            settings: &[("versions", "siblings"), ("fallback", "counts-for-writes")],
            knobs: &[],
        },
    ],
    presets: &[
        CheckedDesign {
            name: "Cassandra",
            settings: &[("versions", "wall-clock"), ("write-back", "contacted")],
            knobs: &[
                ("ties", &["author", "value"]),
                ("write-back", &["contacted", "nobody"]),
                ("fallback", &["nobody", "keeps-hints", "counts-for-writes"]),
                ("hints", &["never-expire", "expire"]),
                ("deletion", &["tombstone", "reaped-after-a-while"]),
                ("agreement", &["nothing", "conditional"]),
            ],
        },
        CheckedDesign {
            name: "Riak",
            settings: &[
                ("versions", "siblings"),
                ("write-back", "asynchronous"),
                ("fallback", "counts-for-reads"),
            ],
            knobs: &[("versions", &["siblings", "wall-clock"])],
        },
    ],
};
