//! Finds the scenarios whose settings are like those of a product, so that `check list postgresql`
//! can show them.

use holdfast_scenarios::catalog::{AnyProtocol, AnyScenario, Setting, entries, find_protocol};

use crate::products::{Chosen, Product, answers};

/// Settings that distinguish protocols. Databases with the same ones lose data in the same ways.
const TELLING: [&str; 8] =
    ["ack", "election", "register", "versions", "agreement", "snapshot", "certificate", "without"];

/// The scenarios of `protocols` that lose data in the same ways as some configuration of `product`.
pub fn scenarios_like<'a>(
    protocols: &'a [AnyProtocol],
    product: &'static Product,
) -> impl Iterator<Item = &'a AnyScenario> {
    let alike = alike(protocols, product);
    entries(protocols).filter(move |it| alike.contains(&(it.protocol, telling(it.settings()))))
}

/// The distinguishing settings of the protocols that behave like `product`, with every
/// configuration that is known of it.
fn alike(
    protocols: &[AnyProtocol],
    product: &'static Product,
) -> Vec<(&'static str, Vec<Setting>)> {
    let known = answers::all().filter(|known| known.product == product.name);
    let chosen = known.map(|known| known.settings).chain([Vec::new(), product.safest.to_vec()]);
    let protocol = |said: Vec<(&str, &str)>| {
        let read = said.iter().filter_map(|(name, value)| {
            let setting = product.setting(name)?;
            Some((setting.name.to_owned(), (setting.read)(setting, value).ok()?))
        });
        let translation = (product.translate)(&Chosen::new(product, read)).ok()?;
        // A program may have been built without this protocol.
        let definition = find_protocol(protocols, translation.protocol).ok()?;
        let configuration = definition.configured(translation.pairs()).ok()?;
        Some((definition.name, telling(&configuration.settings())))
    };
    chosen.filter_map(protocol).collect()
}

fn telling(settings: &[Setting]) -> Vec<Setting> {
    settings.iter().filter(|setting| TELLING.contains(&setting.flag)).cloned().collect()
}
