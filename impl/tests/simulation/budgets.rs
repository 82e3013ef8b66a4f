//! The budgets for a cluster's traffic and delays.

use std::time::Duration;

use holdfast_models::vocabulary::ReplicaSet;
use holdfast_node::moment::Moment;

use crate::simulation::cluster::Simulation;
use crate::simulation::link::Capacity;
use crate::simulation::subject::Subject;

/// The bytes a second that an idle replica may receive from each other one.
const IDLE: u64 = 10_000;

/// The time after the last request from which a cluster has to be idle.
const IDLE_AFTER: Duration = Duration::from_secs(3);

/// The round trips that a message of 512 KiB, which is already under way then, needs with a window
/// of 32 KiB.
const LAST_MESSAGE: u32 = 16;

/// How many times the missing bytes a link may carry.
const WASTE: u64 = 3;

/// A replica catches up within twice the time that its link needs, and this time for timeouts.
const SLACK: Duration = Duration::from_secs(3);

/// The bytes that one round of the loop may decode and write.
const STEP: u64 = 5 << 20;

/// The longest pause of writes during a procedure: that of a slow election.
const PAUSE: Duration = Duration::from_secs(2);

/// A budget that was exceeded, in words.
pub(crate) type Outcome = Result<(), String>;

/// The time, and the bytes that the link into each machine has carried until then.
pub(crate) struct Meter {
    since: Moment,
    carried: Vec<u64>,
}

impl Meter {
    pub(crate) fn start<P: Subject>(simulation: &Simulation<P>) -> Self {
        let carried = simulation.sites.iter().map(|site| site.link.carried).collect();
        Self { since: simulation.now, carried }
    }

    /// The bytes that `site` has received since the start, beyond those of an idle cluster.
    fn beyond_idle<P: Subject>(&self, simulation: &Simulation<P>, site: usize) -> u64 {
        let (peers, millis) =
            (simulation.sites.len() as u64 - 1, (simulation.now - self.since).as_millis());
        let idle = IDLE * peers * millis as u64 / 1_000;
        (simulation.sites[site].link.carried - self.carried[site]).saturating_sub(idle)
    }

    /// Checks that `site` has received at most a small multiple of the bytes that it has `lacked`.
    pub(crate) fn bytes_follow_work<P: Subject>(
        &self,
        simulation: &Simulation<P>,
        site: usize,
        lacked: u64,
    ) -> Outcome {
        let bytes = self.beyond_idle(simulation, site);
        demand(bytes <= WASTE * lacked, || {
            format!("wasted bytes: replica {site} lacked {lacked}, and received {bytes}")
        })
    }
}

/// Lets the cluster come to rest, and demands that its `members` then get little more than
/// heartbeats.
pub(crate) fn idle_is_quiet<P: Subject>(
    simulation: &mut Simulation<P>,
    members: ReplicaSet,
) -> Outcome {
    simulation.settle(IDLE_AFTER + simulation.plan.round_trip() * LAST_MESSAGE);
    let meter = Meter::start(simulation);
    simulation.settle(Duration::from_secs(1));
    members.iter().try_for_each(|id| {
        let bytes = meter.beyond_idle(simulation, usize::from(id.0));
        demand(bytes == 0, || format!("not quiet: idle, {id} gets {bytes} bytes a second too many"))
    })
}

/// Checks that a replica has used much of its link's capacity while it caught up.
pub(crate) fn catches_up(took: Duration, lacked: u64, link: Capacity) -> Outcome {
    let needed = link.time_for(lacked);
    demand(took <= needed * 2 + SLACK, || {
        format!("slow catch-up: {took:.1?} for bytes that the link carries in {needed:.1?}")
    })
}

pub(crate) fn steps_are_short<P: Subject>(simulation: &Simulation<P>) -> Outcome {
    simulation.sites.iter().try_for_each(|site| {
        let (me, bytes) = (site.me, site.longest_step);
        demand(bytes <= STEP, || format!("long step: {me} handles {bytes} bytes at once"))
    })
}

/// Checks that no long pause lies between these times, at which a client's writes succeeded.
pub(crate) fn writes_go_on(served_at: &[Moment]) -> Outcome {
    let pause = served_at.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default();
    demand(pause <= PAUSE, || format!("paused writes: none succeeds for {pause:.1?}"))
}

pub(crate) fn demand(holds: bool, violation: impl FnOnce() -> String) -> Outcome {
    if holds { Ok(()) } else { Err(violation()) }
}
