//! Lets thousands of requests pile up behind one replica, with the sizes that nodes have.

use crate::progress::counting;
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

pub(crate) fn run(plan: &Plan<'_>) -> Vec<BacklogResult> {
    let mut protocols = plan.whole();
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
