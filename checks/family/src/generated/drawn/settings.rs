//! Draws the settings of a random run. The caller draws again if nodes refuse them.

use holdfast_cluster::interned;

use crate::explore::Random;
use crate::generated::features::Features;

/// The name of a setting, and its value.
pub(in crate::generated) type Choice = (&'static str, &'static str);

/// Changes `count` settings, and all `sizes`, such as the length of the log at which it is
/// compacted.
pub(in crate::generated) fn draw_settings(
    features: &Features,
    sizes: &[&'static str],
    count: usize,
    random: &mut Random,
) -> Vec<Choice> {
    let (each, mut chosen) = (features.each_setting(), Vec::new());
    for _ in 0..count.min(each.len()) {
        for (name, value) in features.settings(random.pick(&each)) {
            chosen.push((
                name,
                if random.one_in(2) { value } else { with_other_numbers(value, random) },
            ));
        }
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
