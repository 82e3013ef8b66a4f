//! Lists the checked designs: the combinations of settings for which `check` demands every
//! guarantee that no limit withholds. Generated scenarios, random runs and the simulation of nodes
//! draw from this list.

use holdfast_contract::settings::checked::{ANY, Checked, CheckedDesign};

pub(super) const CHECKED: Checked = Checked {
    knobs: &[
        ("limit", &["none", "escrow"]),
        ("propagation", &["events", "states"]),
        ("topology", &["all-to-all", "ring", "star"]),
        ("batch", ANY),
    ],
    designs: &[
        CheckedDesign { name: "merging", settings: &[], knobs: &[] },
        CheckedDesign {
            name: "last-writer-wins",
            settings: &[("register", "wall-clock")],
            knobs: &[("register", &["wall-clock", "lamport-clock", "hybrid-clock"])],
        },
    ],
    presets: &[CheckedDesign {
        name: "CouchDB",
        settings: &[("register", "keep-winner")],
        knobs: &[],
    }],
};
