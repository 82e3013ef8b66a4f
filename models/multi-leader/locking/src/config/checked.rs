//! Lists the checked designs: the combinations of settings for which `check` demands every
//! guarantee that no limit withholds. Generated scenarios, random runs and the simulation of nodes
//! draw from this list.

use holdfast_contract::settings::checked::{ANY, Checked, CheckedDesign};

pub(super) const CHECKED: Checked = Checked {
    knobs: &[],
    designs: &[CheckedDesign {
        name: "locking",
        settings: &[],
        knobs: &[("conflict", &["wait-die", "die", "wait"]), ("lock-life", ANY)],
    }],
    presets: &[],
};
