//! Finds the changes of a product's settings that make a violated guarantee hold.

use holdfast_scenarios::catalog::Configuration;
use holdfast_scenarios::decision::advice::{Cure, Search};
use holdfast_scenarios::error::Failure;

use crate::products::{Change, Chosen, Product};

/// The cheapest change of a product's settings, or the fewest changes that help together.
pub(super) fn cure(
    search: &Search<'_>,
    product: &Product,
    chosen: &Chosen<'_>,
    configured: impl Fn(&Chosen<'_>) -> Result<Configuration, Failure>,
) -> Option<Cure> {
    let changes = product.changes(chosen);
    let after =
        |some: &[&Change]| some.iter().fold(chosen.clone(), |chosen, change| chosen.with(change));
    let mut some: Vec<_> = changes.iter().collect();
    // A cure leaves no uncertainty that a change can remove.
    let uncertainties = after(&some).uncertainties().len();
    // Several changes may lead to the same configuration of the model.
    let mut kept = Vec::new();
    let mut is_kept = |configuration: Configuration| {
        let is_kept = kept.contains(&configuration) || search.keeps(&configuration);
        kept.extend(is_kept.then_some(configuration));
        is_kept
    };
    let mut keeps = |some: &[&Change]| {
        let changed = after(some);
        changed.uncertainties().len() <= uncertainties
            && !changed.syncs_periodically()
            && configured(&changed).is_ok_and(&mut is_kept)
    };
    if let Some(change) = changes.iter().find(|change| keeps(&[*change])) {
        some = vec![change];
    } else if some.len() < 2 || !keeps(&some) {
        return None;
    } else {
        // The costliest come last.
        for at in (0..some.len()).rev() {
            let mut fewer = some.clone();
            fewer.remove(at);
            if keeps(&fewer) {
                some = fewer;
            }
        }
    }
    let changed = after(&some);
    let written = some.iter().map(|change| change.written.clone()).collect();
    let mut costs: Vec<String> = Vec::new();
    for change in some {
        if !costs.contains(&change.cost) {
            costs.push(change.cost.clone());
        }
    }
    Some(Cure {
        written,
        costs,
        recipe: changed.recipe().map(|it| it.to_string()),
        settings: changed.written(),
    })
}
