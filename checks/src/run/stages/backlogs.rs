//! Lets thousands of requests pile up behind one replica, with the sizes that nodes have.

use crate::progress::counting;
use holdfast_cluster::Tier;
use holdfast_scenarios::generated::random::{Backlog, BacklogFailure};

use crate::explore::interrupt;
use crate::explore::on_threads;
use crate::outcome::differences::Gravity;
use crate::run::plan::Plan;
use crate::verdict::Status;

/// One run of one protocol.
#[derive(Clone, Debug)]
pub(crate) struct BacklogResult {
    pub(crate) protocol: &'static str,
    /// The number of requests that succeeded, unless the run failed.
    pub(crate) answers: Result<usize, BacklogFailure>,
}

impl BacklogResult {
    pub(crate) const fn status(&self) -> Status {
        if self.answers.is_ok() { Status::Fine } else { Status::Differs }
    }

    pub(crate) fn gravity(&self) -> Option<Gravity> {
        Some(if self.answers.as_ref().err()?.is_panic {
            Gravity::Panic
        } else {
            Gravity::Guarantee
        })
    }

    /// What went wrong, followed by the trace. It is empty if the run passed.
    pub(crate) fn sentences(&self) -> Vec<String> {
        let Err(BacklogFailure { backlog, what, trace, .. }) = &self.answers else {
            return Vec::new();
        };
        [&[format!("{} fails with a backlog of {backlog}. {what}.", self.protocol)], &trace[..]]
            .concat()
    }
}

/// The quick tier takes these runs only after an edit, which may add a size that models do not
/// scale down.
pub(crate) fn run(plan: &Plan<'_>) -> Vec<BacklogResult> {
    let mut protocols = plan.whole();
    protocols.retain(|it| plan.options.tiers.include(Tier::Thorough) || plan.is_edited(it.name));
    protocols.retain(|protocol| plan.options.partition.is_none_or(|it| it.has(protocol.name)));
    let runs =
        Vec::from_iter(protocols.iter().flat_map(|protocol| Backlog::ALL.map(|it| (protocol, it))));
    let advance = counting("", runs.len());
    let results = on_threads(&runs, plan.threads(), |(protocol, backlog)| {
        let answers =
            protocol.generated().filter(|_| !interrupt::is_raised())?.backlog(*backlog)?;
        advance();
        Some(BacklogResult { protocol: protocol.name, answers })
    });
    results.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::protocols;
    use crate::resources::Tiers;
    use crate::run::plan::{Options, Owner};

    #[test]
    #[cfg_attr(not(feature = "long-tests"), ignore = "long")]
    fn unedited_protocols_pass_their_backlogs_in_the_thorough_tier() {
        let protocols = protocols();
        let [quick, thorough] = [Tiers::Quick, Tiers::Thorough].map(|tiers| {
            let options = Options { tiers, ..Options::default() };
            run(&Plan::new((&protocols, Owner::Holdfast), None, options).expect("it selects all"))
        });
        assert!(quick.is_empty(), "{quick:?}");
        assert_eq!(thorough.len(), 6 * Backlog::ALL.len());
        let is_served = |it: &BacklogResult| it.answers.as_ref().is_ok_and(|count| *count > 0);
        assert!(thorough.iter().all(is_served), "{thorough:?}");
    }
}
