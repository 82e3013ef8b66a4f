//! Handles differences between the command line and the input files. A flag that states a fact,
//! such as the number of servers, is refused if it contradicts the files. A flag for a setting may
//! override the files, because users want to ask what would happen if they changed that setting.

use crate::products::Product;
use crate::products::file::Claim;

use super::arguments::{ACCEPT, Asked};
use super::names::plain;
use super::said::Given;
use super::scopes::Scope;
use holdfast_scenarios::error::Failure;

/// Reports count only the servers that are connected, so there may be more.
const CONNECTED: [&str; 2] = ["standbys", "replicas"];

/// Something that the input shows about a fact.
pub(super) struct Evidence {
    pub(super) fact: String,
    pub(super) claim: Claim,
    /// The words of the input, with their place.
    quote: String,
    /// The name with which the user can overrule it, if it is only implied.
    name: Option<String>,
}

impl Evidence {
    /// The release that an image or a server names.
    pub(super) fn of_release(release: &str) -> Self {
        let (claim, quote) = (Claim::Is(release.to_owned()), release.to_owned());
        Self { fact: "release".to_owned(), claim, quote, name: None }
    }
}

/// What the input shows about the facts of `scope`.
pub(super) fn evidence(product: &Product, asked: &Asked, scope: &Scope) -> Vec<Evidence> {
    let mut all = Vec::new();
    for given in scope.given.iter().filter(|it| !it.is_typed()) {
        let setting = scope.chosen.setting(&given.name);
        let quote = || format!("{} ({})", setting.written(&given.value), given.place);
        if given.is_reported || setting.line.is_empty() {
            let least = given.value.parse().ok().filter(|_| CONNECTED.contains(&setting.name));
            let claim = least.map_or_else(|| Claim::Is(given.value.clone()), Claim::AtLeast);
            all.push(Evidence { fact: given.name.clone(), claim, quote: quote(), name: None });
        } else if scope.chosen.get(&given.name) == given.value {
            all.extend(scope.chosen.implied_by(&given.name).into_iter().map(|(fact, claim)| {
                Evidence { fact: fact.to_owned(), claim, quote: quote(), name: None }
            }));
        }
    }
    let said = &asked.said;
    let is_on = |claim: &Claim| claim.excludes("off");
    let is_turned_on = all.iter().any(|it| it.fact == "replication" && is_on(&it.claim))
        || said.implied.iter().any(|(it, (_, input))| {
            scope.inputs.contains(input) && it.fact == "replication" && is_on(&it.claim)
        });
    // MySQL 8 has a binary log by default.
    let is_default_known = said.stated.contains("overrides")
        && said.skipped.is_empty()
        && (product.name != "mysql" || scope.chosen.is_before("8"));
    for (implied, (place, input)) in &said.implied {
        let is_off = is_default_known && !is_turned_on && scope.inputs.contains(input);
        if implied.claim != Claim::OffByDefault || is_off {
            all.push(Evidence {
                fact: implied.fact.to_owned(),
                claim: implied.claim.clone(),
                quote: format!("{} ({place})", implied.quote),
                name: Some(plain(&implied.name)),
            });
        }
    }
    all
}

/// # Errors
/// If the command line states a fact that the input excludes. The message quotes both.
pub(super) fn refuse_contradictions(product: &Product, asked: &Asked) -> Result<(), Failure> {
    for scope in &asked.scopes {
        for Evidence { fact, claim, quote, name } in evidence(product, asked, scope) {
            let typed = scope.given.iter().rfind(|it| it.is_typed() && it.name == fact);
            let release = asked.release.as_ref().filter(|_| fact == "release");
            let value = release.or(typed.map(|it| &it.value));
            let Some(value) = value.filter(|value| claim.excludes(value)) else { continue };
            let overrule =
                name.map(|name| format!(" If the input misleads, add --{ACCEPT}={name}."));
            return Err(Failure::Usage(format!(
                "--{fact} {value} contradicts {quote}. Correct the flag or the input.{}",
                overrule.unwrap_or_default()
            )));
        }
    }
    Ok(())
}

/// The sentence that begins an answer if the command line replaces settings of the files.
pub(super) fn replacements(scopes: &[Scope]) -> Option<String> {
    let mut all = Vec::new();
    let given = scopes.iter().flat_map(|scope| scope.given.iter().map(move |it| (scope, it)));
    for (scope, typed) in
        given.filter(|(scope, it)| it.is_typed() && it.value == scope.chosen.get(&it.name))
    {
        let saved = scope.given.iter().rfind(|it| !it.is_typed() && it.name == typed.name);
        let written = |given: &Given| scope.chosen.setting(&given.name).written(&given.value);
        let told = |saved: &Given| {
            format!("{} replaces {} ({})", written(typed), written(saved), saved.place)
        };
        all.extend(saved.filter(|saved| saved.value != typed.value).map(told));
    }
    all.sort();
    all.dedup();
    (!all.is_empty()).then(|| {
        format!("This answer is not about your files as they are: {}.", all.join(", and "))
    })
}
