//! Proves the theorems that a run relies on.

use std::collections::BTreeSet;
use std::time::Instant;

use holdfast_prove::refinement::Refinement;
use holdfast_prove::theorem::Theorem;

use crate::catalog::{Entry, Family};
use crate::explore::interrupt;
use crate::partition::Partition;
use crate::report::theorems::Attempt;

/// A theorem with the name of its family.
pub(crate) type Stated = (&'static str, &'static Theorem);

/// The theorems of `families` that a run relies on: all of those that it checks as a `whole`, and
/// those that its `scenarios` cite.
pub(crate) fn relied_on(
    families: &[&Family],
    whole: &[&Family],
    scenarios: &[&Entry],
) -> Vec<Stated> {
    let all = families.iter().flat_map(|of| of.theorems.iter().map(|theorem| (of.name, *theorem)));
    let cited: BTreeSet<_> =
        scenarios.iter().flat_map(|it| &it.proved).map(|(_, theorem)| theorem.name).collect();
    all.filter(|(family, theorem)| {
        cited.contains(theorem.name) || whole.iter().any(|it| it.name == *family)
    })
    .collect()
}

/// Proves the `theorems`, or those in `partition`. After Ctrl-C, or if `is_over`, the rest stay
/// undecided.
pub(crate) fn prove(
    theorems: Vec<Stated>,
    partition: Option<Partition>,
    threads: usize,
    is_over: bool,
) -> Vec<Attempt> {
    let own =
        theorems.into_iter().filter(|(_, theorem)| partition.is_none_or(|it| it.has(theorem.name)));
    own.map(|(family, theorem)| {
        let begun = Instant::now();
        let proof = (!is_over && !interrupt::is_raised()).then(|| theorem.prove(None, threads));
        Attempt { family, theorem, proof, time: begun.elapsed() }
    })
    .collect()
}

/// The names of those `theorems` of `family` to which no scenario maps the steps of the code.
pub(crate) fn untied(family: &Family, theorems: &[&Theorem]) -> Vec<&'static str> {
    let untied = || {
        let asked =
            family.theorems.iter().filter(|it| theorems.iter().any(|other| other.name == it.name));
        asked.filter(|it| !Refinement::exists_of(it)).map(|it| it.name)
    };
    let mut tried = BTreeSet::new();
    let entries =
        family.entries().cloned().chain(std::iter::once_with(|| family.alone()).flatten());
    for entry in entries.take_while(|_| untied().next().is_some()) {
        if let Some(cluster) =
            entry.cluster.any().filter(|it| it.0.properties.iter().any(|it| it.is_refinement()))
            && tried.insert(format!("{:?}", cluster.0.protocol))
        {
            cluster.exercise();
        }
    }
    untied().collect()
}
