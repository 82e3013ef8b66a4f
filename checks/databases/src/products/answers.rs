//! Database configurations for which the correct answer of `check ask` is known from manuals,
//! incident reports or real servers.

/// One row for each answer, with the columns that the first line names. A line that begins with `#`
/// is a comment. Settings are written as in `replicas=1; wait=1`.
const TABLE: &str = include_str!("answers.tsv");

/// A configuration with a property and its known answer.
#[derive(Debug)]
pub struct Known {
    /// The name of the product.
    pub product: &'static str,
    /// The settings that differ from the defaults.
    pub settings: Vec<(&'static str, &'static str)>,
    /// The faults, as flags of the checker.
    pub faults: &'static str,
    /// The property.
    pub property: &'static str,
    /// Whether the property holds.
    pub holds: bool,
    /// The source of the answer.
    pub source: &'static str,
}

/// All known answers.
///
/// # Panics
/// If a row is malformed: a bug in the table, which a test finds.
pub fn all() -> impl Iterator<Item = Known> {
    TABLE.lines().filter(|row| !row.starts_with('#')).map(|row| parse(row).expect(row))
}

fn parse(row: &'static str) -> Option<Known> {
    let fields: Vec<_> = row.split('\t').collect();
    let [product, settings, faults, property, answer @ ("holds" | "violated"), source] = fields[..]
    else {
        return None;
    };
    let settings = settings.split_terminator("; ").map(|setting| setting.split_once('='));
    let settings = settings.collect::<Option<_>>()?;
    Some(Known { product, settings, faults, property, holds: answer == "holds", source })
}
