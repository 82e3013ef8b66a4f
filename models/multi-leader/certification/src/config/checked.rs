//! Lists the checked designs: the combinations of settings for which `check` demands every
//! guarantee that no limit withholds. Generated scenarios, random runs and the simulation of nodes
//! draw from this list.

use holdfast_contract::settings::checked::{ANY, Checked, CheckedDesign};

pub(super) const CHECKED: Checked = Checked {
    knobs: &[
        ("certificate", &["writes", "reads-and-writes"]),
        ("snapshot", &["local", "barrier"]),
        ("members", ANY),
        ("election", &["pre-vote", "majority"]),
        ("rejoin", &["in-doubt", "trusted"]),
        ("joining", &["as-learner", "at-once"]),
        ("batch", ANY),
        ("compact-after", ANY),
        ("compact-keeping", ANY),
    ],
    designs: &[CheckedDesign {
        name: "certification",
        settings: &[],
        knobs: &[
            ("persistence", &["in-parallel", "before-ack"]),
            ("leaving", &["silently", "hands-over"]),
        ],
    }],
    presets: &[CheckedDesign { name: "Galera", settings: &[("persistence", "lazy")], knobs: &[] }],
};
