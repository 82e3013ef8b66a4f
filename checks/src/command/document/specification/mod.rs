//! Generates parts of the specifications. Types and rules are read from the source code, while
//! settings, evidence and theorems come from the compiled protocols. No part needs a search.

mod evidence;
mod rules;
mod theorems;
mod types;

use std::path::Path;

use crate::catalog::{AnyProtocol, find_protocol, protocols};
use crate::error::Failure;
use crate::syntax::Syntax;
use crate::vectors::SPECIFIED;
use holdfast_cluster::erased::Erased;
use rules::Rules;

/// The size of the cluster whose default settings the specifications describe.
const NODES: u8 = 3;

/// A table of `fields` of types in the sources at `path`, or of the `types` that they refer to.
pub(super) fn declared(
    root: &Path,
    what: &str,
    path: &str,
    names: &[String],
) -> Result<String, Failure> {
    let sources = Syntax::read(root, path)?;
    if what == "fields" { types::fields(&sources, names) } else { types::referred(&sources, names) }
}

/// The part of the specification of `protocol` that `words` name.
pub(super) fn specified(root: &Path, protocol: &str, words: &[String]) -> Result<String, Failure> {
    let Some(specified) = SPECIFIED.iter().find(|it| it.folder == protocol) else {
        return Err(Failure::Usage(format!("nodes run no protocol called {protocol}")));
    };
    let sources = Syntax::read(root, &format!("models/{protocol}/src/machine"))?;
    let protocols = protocols();
    let definition = find_protocol(&protocols, specified.protocol)?;
    let deployment = definition.deployment.as_ref().expect("nodes run it");
    let nodes = (deployment.read)(NODES, &[]).map_err(|it| Failure::Usage(it.to_string()))?;
    let linked = || Ok::<_, Failure>(Rules::of(&sources)?.with_examples(specified.examples(root)?));
    match words.split_first().map(|(part, rest)| (part.as_str(), rest)) {
        Some(("page", [])) => linked()?.first_page(),
        Some(("rules", wanted)) => Ok(linked()?.others(wanted)),
        Some(("defaults", [])) => {
            let settings = deployment.settings.iter();
            let chosen =
                settings.filter_map(|of| Some(format!("`{} {}`", of.name, of.get(&nodes)?)));
            Ok(chosen.collect::<Vec<_>>().join(", ") + ".\n")
        }
        Some(("settings", [])) => Rules::of(&sources)?.differences(&other_settings(definition, &nodes)),
        Some(("guarantees", [])) => Ok(evidence::guarantees(&nodes, definition)),
        Some(("designs", [])) => Ok(evidence::designs(&deployment.checked)),
        Some(("limits", [])) => Ok(evidence::limits(&deployment.limits)),
        Some(("hazards", [])) => Ok(evidence::limits(&deployment.hazards)),
        Some(("safeguards", [])) => Ok(evidence::safeguards(definition, &sources)),
        Some(("theorems", chosen)) => theorems::presented(definition, chosen),
        Some(_) | None => Err(Failure::Usage(
            "a specification has a page, rules, defaults, settings, guarantees, designs, limits, hazards, safeguards and theorems"
                .to_owned(),
        )),
    }
}

/// The settings that "Other settings" must describe: each named value that differs from the default
/// in `nodes`, and each setting whose values have no names, such as a number.
fn other_settings(protocol: &AnyProtocol, nodes: &Erased) -> Vec<String> {
    let settings = protocol.settings.iter().flat_map(|table| &table.settings);
    let mut others = Vec::new();
    // Safeguards have a table of their own, and the log below another protocol has its own
    // specification.
    for setting in settings.filter(|of| of.name != "without" && !of.is_of_part) {
        let values = setting.names.iter().filter(|value| **value != setting.text(nodes));
        others.extend(values.map(|value| format!("{} {value}", setting.name)));
        others.extend(setting.names.is_empty().then(|| setting.name.to_owned()));
    }
    others
}
