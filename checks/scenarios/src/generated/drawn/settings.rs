//! Draws the settings of a random run. The caller draws again unless they are a checked design.

use holdfast_cluster::interned;

use crate::explore::Random;
use crate::generated::features::{DesignFeatures, Features};

/// The name of a setting, and its value.
pub(in crate::generated) type Choice = (&'static str, &'static str);

/// Changes `count` settings of `design`, and all `sizes`, such as the length of the log at which it
/// is compacted.
pub(in crate::generated) fn draw_settings(
    (features, design): (&Features, DesignFeatures),
    sizes: &[&'static str],
    count: usize,
    random: &mut Random,
) -> Vec<Choice> {
    let with_needs = features.each_setting_in(design).into_iter().map(|it| features.settings(it));
    // A design may differ from the nodes' defaults, which are not features.
    let named = design.design.knobs.iter().flat_map(|&(name, values)| {
        values.iter().filter(|it| !it.contains('N')).map(move |value| vec![(name, *value)])
    });
    let (each, mut chosen) = (Vec::from_iter(with_needs.chain(named)), Vec::new());
    for _ in 0..count.min(each.len()) {
        for &(name, value) in &each[random.below(each.len())] {
            chosen.push((
                name,
                if random.one_in(2) { value } else { with_other_numbers(value, random) },
            ));
        }
    }
    for &(name, value) in design.design.settings {
        chosen
            .push((name, if random.one_in(4) { with_other_numbers(value, random) } else { value }));
    }
    for name in sizes {
        chosen.push((name, random.pick(&["0", "0", "1", "1", "1", "2", "2", "4", "64"])));
    }
    chosen.sort_by_key(|(name, _)| *name);
    chosen.dedup_by_key(|(name, _)| *name);
    chosen
}

/// Redraws the digits of `value`. For example, `lease=1/3` may become `lease=2/7`.
fn with_other_numbers(value: &str, random: &mut Random) -> &'static str {
    let redraw =
        |it: char| if it.is_ascii_digit() { char::from(random.pick(b"1234567")) } else { it };
    interned(&value.chars().map(redraw).collect::<String>())
}
