//! Replays the recorded test vectors, to show how the behaviour has changed.

use holdfast_cluster::Tier;

use crate::error::Failure;
use crate::explore::on_threads;
use crate::run::plan::{Owner, Plan};
pub(crate) use crate::vectors::diff::BehaviourDiff;
use crate::vectors::{FOLDER, SPECIFIED};

/// Replays the vectors of the protocols that are checked as a whole, if the sources have vectors.
pub(crate) fn run(plan: &Plan<'_>) -> Result<Vec<BehaviourDiff>, Failure> {
    let is_wanted = plan.owner == Owner::Holdfast && plan.options.tiers.include(Tier::Quick);
    let Some(sources) = plan.sources.filter(|it| is_wanted && it.root.join(FOLDER).is_dir()) else {
        return Ok(Vec::new());
    };
    let protocols =
        plan.isolating.iter().filter_map(|of| SPECIFIED.iter().find(|it| it.protocol == of.name));
    let root = &sources.root;
    on_threads(&Vec::from_iter(protocols), plan.threads(), |it| it.diff(root)).into_iter().collect()
}
