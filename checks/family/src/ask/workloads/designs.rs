//! Gives the clients of the table of designs to the user's configuration, under the user's faults.

use holdfast_cluster::designs::{
    A_TIMEOUT_AT_0, A_WRITE, CLOCK_SKEW, TWO_WRITERS, TWO_WRITERS_REVERSED,
};
use holdfast_cluster::{Ask, At, Client, Environment, Narrate, NetworkKind, Step};

use super::{FEW, Plan};
use crate::ask::Workload;

impl<P: Narrate> Plan<'_, P> {
    /// The workloads for the invariants that were asked for by name.
    pub(super) fn of_the_table(&self) -> Vec<Workload> {
        if self.question.wanted.is_none() {
            return Vec::new();
        }
        let is_small = self.question.replicas < FEW;
        let suspecting = if is_small { Environment::CALM.suspecting } else { self.suspecting() };
        let said = self.environment_on(NetworkKind::AtMostOnce, suspecting);
        // A fault of the table is added, unless a flag says how often it happens.
        let (mut crashing, mut skewed) = (said, said.with_suspicions(0));
        if is_small && !self.world.is_given("crashes") && !said.faults.allows_crashes() {
            crashing.faults.crashes = 1;
        }
        if !self.world.is_given("ticks") {
            skewed.faults.ticks = CLOCK_SKEW.faults.ticks;
        }
        if !self.world.is_given("clock-skew") {
            skewed.clock_skew = CLOCK_SKEW.clock_skew;
        }
        let mut trials = vec![("one-writer", crashing, A_WRITE)];
        if self.world.writers > 1 || !self.world.is_given("writers") {
            trials.push(("two-writers-and-clocks", skewed, TWO_WRITERS));
            trials.push((
                "two-writers",
                Environment { suspecting: A_TIMEOUT_AT_0.suspecting, ..said },
                TWO_WRITERS_REVERSED,
            ));
        }
        let invariants = Vec::from_iter(self.question.shared_invariants(self.world));
        let workload = |(name, environment, clients): (_, _, &[Client])| {
            let clients = clients.iter().map(|it| self.adapted(it)).collect();
            self.workload(name, environment, clients, vec![self.once_acknowledged(&invariants)])
        };
        trials.into_iter().map(workload).collect()
    }

    /// The same client with the user's data type and session.
    fn adapted(&self, client: &Client) -> Client {
        let step = |step: &Step| {
            let Step::Ask(Ask::Write(_, value), at) = *step else { return *step };
            let at = match at {
                _ if self.world.anywhere || !self.environment.down.is_empty() => At::Any,
                // A free choice among many replicas takes too long.
                At::Any if self.question.replicas > FEW => {
                    At::Replica(if value == "1" { 0 } else { self.last })
                }
                At::Any | At::Replica(_) => at,
            };
            Step::Ask(self.update(u8::from(value != "1")), at)
        };
        let script = Vec::leak(client.script.iter().map(step).collect());
        Client { session: self.question.session, script }
    }
}
