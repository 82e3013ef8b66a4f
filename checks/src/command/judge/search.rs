//! Searches the model for the violation that was recorded on real nodes.

use std::time::Duration;

use holdfast_cluster::Client;
use holdfast_cluster::consistency::Guarantee;

use super::run::Faults;
use crate::ask::Attempt;
use crate::catalog::{self, AnyProtocol, Configuration};
use crate::command::ask::cluster::Settings;
use crate::error::Failure;
use crate::explore::Resources;
use crate::explore::{SearchOptions, Sought, Supervisor, Trace};
use crate::walks::{EVERYWHERE, Gait, walk};

/// The limits on crashes, suspicions and other faults for the small scenarios that are explored
/// first.
const FEW: [[u64; 3]; 4] = [[0, 0, 0], [0, 1, 0], [1, 1, 0], [1, 1, 1]];

/// The limits for the last scenario, which gets random walks. More faults would hide the ones that
/// matter.
const MANY: [u64; 3] = [3, 3, 3];

/// The maximum number of steps in a walk.
const STEPS: usize = 100;

/// The number of threads for walks. It is fixed, so that every machine finds the same.
const THREADS: u64 = 4;

/// A guarantee that a run has broken.
pub(super) struct Broken<'a> {
    pub(super) protocols: &'a [AnyProtocol],
    /// The name of the protocol, and the settings of its configuration.
    pub(super) policies: (&'static str, Settings),
    pub(super) faults: Faults,
    pub(super) guarantee: Guarantee,
    /// The clients whose requests show the violation: first with the last requests only, then with
    /// all.
    pub(super) clients: [Vec<Client>; 2],
}

impl Broken<'_> {
    /// The run's configuration, with its faults capped at `most`.
    pub(super) fn configuration(&self, most: [u64; 3]) -> Result<Configuration, Failure> {
        let (protocol, settings) = &self.policies;
        let settings = settings.iter().cloned().chain(self.faults.limits(most));
        catalog::find_protocol(self.protocols, protocol)?.configured(settings)
    }

    /// A violation in a scenario with few faults, and that scenario.
    pub(super) fn nearest(
        &self,
        time: Duration,
        resources: &Resources,
    ) -> Result<Option<(Attempt, Trace)>, Failure> {
        let supervisor = Supervisor::new(resources.memory);
        let name = self.guarantee.name();
        let mut left = time;
        let scenarios = FEW.iter().flat_map(|most| self.clients.iter().map(|some| (*most, some)));
        for (most, clients) in scenarios {
            let scenario = self.configuration(most)?.recorded(self.guarantee, clients)?;
            let Some(sought) = scenario.statements().position(|one| one.name == name) else {
                continue;
            };
            let (nearest, handle) = (Sought::Nearest(vec![sought]), supervisor.watch(left / 2));
            let mut explored = scenario.cluster.explore(
                &nearest,
                SearchOptions::default().threads(resources.threads),
                &handle,
            );
            if let Some(trace) = explored.traces[sought].take() {
                return Ok(Some((scenario, trace)));
            }
            left = left.saturating_sub(handle.elapsed());
        }
        let [_, clients] = &self.clients;
        let scenario = self.configuration(MANY)?.recorded(self.guarantee, clients)?;
        let gait = Gait { steps: STEPS, seed: 0, threads: THREADS };
        let mut walks = walk(
            std::slice::from_ref(&scenario.scenario),
            gait,
            |one| one.name == name,
            EVERYWHERE,
            &supervisor.watch(left),
        );
        Ok(walks.found.remove(name).map(|violation| (scenario, violation.trace)))
    }
}
