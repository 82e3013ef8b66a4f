//! Lets a design of a user's protocol face the workloads. Its cells share these searches.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use holdfast_cluster::Verdict;
use holdfast_cluster::designs::{FRESH, WRITABLE};
use holdfast_scenarios::workloads::{Depth, count};

use super::{finding, verdict};
use crate::catalog::variant::Variant;
use crate::outcome::Outcome;
use crate::resources::Limits;
use crate::run::stages::workloads::{WorkloadResult, is_too_large, of_own_design};
use crate::verdict::{Finding, Status};

type Known = BTreeMap<(&'static str, Depth), WorkloadResult>;

/// The results so far, by the name of their row.
fn known() -> MutexGuard<'static, Known> {
    static KNOWN: Mutex<Known> = Mutex::new(BTreeMap::new());
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The searches that speak against `property`: they violate it, panic, or end early.
/// Only the freshness of reads is also checked with four requests.
pub(super) fn against(
    variant: &Variant<'_>,
    property: &str,
    limits: &Limits,
) -> Vec<Outcome<'static>> {
    let depths: &[Depth] = match property {
        WRITABLE => &[],
        FRESH => &[Depth::Usual, Depth::Deeper],
        _ => &[Depth::Usual],
    };
    let speaks_against = |outcome: &&Outcome<'_>| match finding(outcome, property) {
        _ if outcome.judgement.status() == Status::Panicked => true,
        Some(Finding::Undecided) => !is_too_large(outcome),
        Some(_) => matches!(verdict(outcome, property), Some(Verdict::Violated { .. })),
        None => false,
    };
    let mut each = depths.iter().map(|&depth| {
        let (mut known, explore) = (known(), || of_own_design(variant, depth, limits));
        let result = known.entry((variant.name(""), depth)).or_insert_with(explore);
        Vec::from_iter(result.failed.iter().filter(speaks_against).cloned())
    });
    each.find(|it| !it.is_empty()).unwrap_or_default()
}

/// The numbers of workloads that were explored completely for `variant`, and of the others.
pub(super) fn counted(variant: &Variant<'_>) -> (usize, usize) {
    let (mut explored, mut left) = (0, 0);
    for (_, result) in known().iter().filter(|((row, _), _)| *row == variant.name("")) {
        (explored, left) = (explored + result.passed, left + result.not_tried);
        for Outcome { entry, judgement } in &result.failed {
            let sum = if judgement.truncated().is_none() { &mut explored } else { &mut left };
            *sum += count(entry.clients);
        }
    }
    (explored, left)
}
