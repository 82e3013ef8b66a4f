//! Manages the test vectors of Holdfast's own protocols. It finds their files, determines which
//! rules they exercise, and computes where the code's behaviour differs from them.

mod diff;
mod files;
mod protocols;
mod rules;
mod words;

use std::path::Path;

pub use protocols::{SPECIFIED, Specified};
pub use rules::Rule;

use crate::catalog::{Family, is_own};
use crate::error::Failure;
use crate::report::Results;
use crate::report::vectors::BehaviourDiff;
use crate::schedule::on_threads;

fn specified(family: &str) -> Option<&'static Specified> {
    SPECIFIED.iter().find(|it| it.family == family && !is_own())
}

/// Replays the vectors of `families`, if the sources at `root` have vectors.
pub(crate) fn replay(
    root: &Path,
    families: &[&Family],
    threads: usize,
) -> Result<Vec<BehaviourDiff>, Failure> {
    let has_vectors = root.join(files::FOLDER).is_dir();
    let protocols =
        Vec::from_iter(families.iter().filter(|_| has_vectors).filter_map(|it| specified(it.name)));
    on_threads(&protocols, threads, |it| it.diff(root)).into_iter().collect()
}

/// Accepts the behaviour diffs among `results`, unless the run has found harm or may have missed
/// some. Returns what was written or why nothing was, as lines.
pub(crate) fn accept(root: &Path, results: &mut Results<'_>) -> Result<Vec<String>, Failure> {
    if results.vectors.iter().all(BehaviourDiff::is_empty) {
        return Ok(Vec::new());
    } else if let Some(reason) = results.why_behaviour_is_unacceptable() {
        return Ok(vec![format!("The test vectors were not rewritten, because {reason}.")]);
    }
    let mut lines = Vec::new();
    for diff in results.vectors.iter_mut().filter(|it| !it.is_empty()) {
        lines.extend(specified(diff.family).map(|it| it.accept(root)).transpose()?);
        diff.is_accepted = true;
    }
    Ok(lines)
}
