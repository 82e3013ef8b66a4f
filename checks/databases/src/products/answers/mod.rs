//! Database configurations for which the correct answer of `check ask` is known from manuals,
//! incident reports or real servers.

mod databases;
mod stores;

/// A configuration with a property and its known answer.
#[derive(Debug)]
pub struct Known {
    /// The name of the product.
    pub product: &'static str,
    /// The settings that differ from the defaults.
    pub settings: &'static [(&'static str, &'static str)],
    /// The faults, as flags of the checker.
    pub faults: &'static str,
    /// The property.
    pub property: &'static str,
    /// Whether the property holds.
    pub holds: bool,
    /// The source of the answer.
    pub source: &'static str,
}

const fn holds(
    product: &'static str,
    settings: &'static [(&'static str, &'static str)],
    faults: &'static str,
    property: &'static str,
    source: &'static str,
) -> Known {
    Known { product, settings, faults, property, holds: true, source }
}

const fn violated(
    product: &'static str,
    settings: &'static [(&'static str, &'static str)],
    faults: &'static str,
    property: &'static str,
    source: &'static str,
) -> Known {
    Known { holds: false, ..holds(product, settings, faults, property, source) }
}

const LOST: &str = "no-acknowledged-update-is-lost";
const OWN: &str = "read-your-writes";
const STALE: &str = "linearizable";

/// All known answers.
pub fn all() -> impl Iterator<Item = &'static Known> {
    databases::KNOWN.iter().chain(stores::KNOWN)
}
