//! Adapts a protocol's table of settings to model checking.

use holdfast_contract::settings::{Configured, Setting, Switches, Table};
use holdfast_text::kebab_case;

use crate::interned;

/// The settings that count replicas.
pub const SIZES: [&str; 4] = ["replicas", "n", "w", "r"];

/// The setting that lists the safeguards that are off.
pub const WITHOUT: &str = "without";

/// The largest clusters that can be asked about. More than seven replicas are too many to explore,
/// but some guarantees are proved for any number.
const MOST_REPLICAS: i64 = 16;

/// The settings of `P`, with a limit on its sizes and with [`WITHOUT`]. The arguments find its
/// safeguards.
#[must_use]
pub fn model_settings<P: Configured, S: Switches>(
    safeguards: fn(&P) -> &S,
    safeguards_mut: fn(&mut P) -> &mut S,
) -> Table<P> {
    let mut table = P::table();
    for setting in table.settings.iter_mut().filter(|it| SIZES.contains(&it.name)) {
        *setting = setting.clone().within(1..=MOST_REPLICAS);
    }
    let about = "A safeguard to switch off. May be repeated";
    let mut without = switches("without <SAFEGUARD>", about).of(safeguards, safeguards_mut);
    without.is_of_part = false;
    table.with(without)
}

/// The setting that lists the safeguards that are off. `usage` has its name and placeholder.
#[must_use]
pub fn switches<S: Switches>(usage: &'static str, about: &'static str) -> Setting<S> {
    let named =
        |(name, about): (String, &'static str)| (interned(&kebab_case(&name)), about.trim());
    let (names, meanings): (Vec<_>, Vec<_>) = S::all().into_iter().map(named).unzip();
    let (printed, known) = (names.clone(), names.clone());
    let get = move |of: &S| {
        let off = printed.iter().zip(0..).filter(|(_, bit)| of.off() >> bit & 1 == 1);
        Some(Vec::from_iter(off.map(|(name, _)| *name)).join(",")).filter(|it| !it.is_empty())
    };
    let set = move |of: &mut S, text: &str| {
        let mut off = 0;
        for name in text.split(',').filter(|name| !["", "none"].contains(name)) {
            let bit = known.iter().position(|it| *it == name);
            off |= 1 << bit.ok_or_else(|| format!("one of {}", known.join(", ")))?;
        }
        *of = S::with_off(off);
        Ok(())
    };
    Setting::by(usage, about, get, set).listing(names).meaning(meanings)
}
