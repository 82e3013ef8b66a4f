//! Proves the theorems of the protocols that a run covers.

use std::time::Instant;

use crate::catalog::Family;
use crate::explore::interrupt;
use crate::partition::Partition;
use crate::report::theorems::Attempt;

/// Proves the theorems of `families`, or those in `partition`. After Ctrl-C, or if `is_over`, the rest stay undecided.
pub(crate) fn prove(
    families: &[&Family],
    partition: Option<Partition>,
    threads: usize,
    is_over: bool,
) -> Vec<Attempt> {
    let all = families.iter().flat_map(|of| of.theorems.iter().map(|theorem| (of.name, *theorem)));
    let own = all.filter(|(_, theorem)| partition.is_none_or(|it| it.has(theorem.name)));
    own.map(|(family, theorem)| {
        let begun = Instant::now();
        let proof = (!is_over && !interrupt::is_raised()).then(|| theorem.prove(None, threads));
        Attempt { family, theorem, proof, time: begun.elapsed() }
    })
    .collect()
}
