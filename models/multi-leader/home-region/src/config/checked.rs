//! Lists the checked designs: the combinations of settings for which `check` demands every
//! guarantee that no limit withholds. Generated scenarios, random runs and the simulation of nodes
//! draw from this list.

use holdfast_contract::settings::checked::{ANY, Checked, CheckedDesign};

pub(super) const CHECKED: Checked = Checked {
    knobs: &[("batch", ANY)],
    designs: &[CheckedDesign {
        name: "home-regions",
        settings: &[],
        knobs: &[
            ("homing", &["fixed", "follows-writers"]),
            ("disaster", &["wait", "take-over"]),
            ("read", &["copy", "snapshot", "home"]),
        ],
    }],
    presets: &[],
};
