//! Gives the trials of the table of designs to the user's configuration. A flag replaces a trial's
//! limit on its kind of fault.

use holdfast_cluster::designs::{FRESH, Trial};
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{Ask, At, Client, Environment, FaultBudget, NetworkKind, Property, Step};

use super::{FEW, Plan, REGISTER};
use crate::ask::{Attempt, Data, FaultModel, Guarantees, Question};
use crate::error::Failure;

/// The number of copies in the rows of the table.
const COPIES: u8 = 3;

/// The workloads of `trials`, for the properties that were asked for by name. `usual` gives
/// the faults and properties that a trial has in the table.
pub(crate) fn of_the_table<'a>(
    fault_model: &FaultModel,
    question: &Question,
    trials: impl Iterator<Item = &'a Trial>,
    usual: impl Fn(&Trial) -> (Environment, Vec<Property<Erased>>),
) -> Result<Vec<Attempt>, Failure> {
    let environment = fault_model.environment(question.replicas, question.spared)?;
    let plan =
        Plan { fault_model, question: question.clone(), environment, last: question.replicas - 1 };
    let has_writers = |it: &&Trial| {
        !fault_model.is_given("writers")
            || it.workload.clients.len() <= usize::from(fault_model.writers)
    };
    let workloads = trials.filter(has_writers).map(|trial| {
        let (environment, properties) = usual(trial);
        plan.of_trial(trial, environment, properties)
    });
    Ok(workloads.filter(Attempt::judges_something).collect())
}

impl Plan<'_> {
    fn of_trial(
        &self,
        trial: &Trial,
        usual: Environment,
        written: Vec<Property<Erased>>,
    ) -> Attempt {
        // The invariants are taken in the forms that suit any faults.
        let feasible = Vec::from_iter(self.question.shared_invariants(self.fault_model));
        let form = |it: Property<Erased>| match self
            .question
            .definition
            .invariants
            .iter()
            .any(|of| of.name == it.name)
        {
            true => feasible.iter().find(|of| of.name == it.name).copied(),
            false => Some(it),
        };
        let properties = written.into_iter().filter_map(form).collect();
        let read = trial.properties.contains(&FRESH).then_some(self.question.witnesses.answered);
        let witnesses = [self.question.witnesses.acknowledged].into_iter().chain(read).collect();
        let clients = trial.workload.clients.iter().map(|it| self.adapted(it)).collect();
        let guarantees = vec![Guarantees { properties, witnesses }];
        self.workload(trial.name, self.within_the_flags(usual), clients, guarantees)
    }

    fn within_the_flags(&self, trial: Environment) -> Environment {
        let (said, is_small) = (self.environment.faults, self.question.replicas <= FEW);
        let own = |flag, said, usual| if self.fault_model.is_given(flag) { said } else { usual };
        // Among four replicas, a crash or a second timeout takes minutes.
        let has_crash = self.question.replicas <= COPIES && !said.allows_crashes();
        let most = if self.question.replicas > COPIES { u8::from(is_small) } else { u8::MAX };
        let suspicions = trial.faults.suspicions.min(most);
        let faults = FaultBudget {
            crashes: own("crashes", said.crashes, if has_crash { trial.faults.crashes } else { 0 }),
            permanent_crashes: own(
                "permanent-crashes",
                said.permanent_crashes,
                trial.faults.permanent_crashes,
            ),
            suspicions: match trial.faults.suspicions {
                0 => 0,
                _ => own("suspicions", said.suspicions, suspicions.max(said.suspicions)),
            },
            ticks: own("ticks", said.ticks, trial.faults.ticks),
            ..said
        };
        let suspecting = if is_small || trial.suspecting.len() == 1 {
            trial.suspecting
        } else {
            self.suspecting()
        };
        let said = self.environment_on(NetworkKind::AtMostOnce, suspecting);
        let clock_skew =
            if self.fault_model.is_given("clock-skew") { said } else { trial }.clock_skew;
        Environment { faults, clock_skew, ..said }
    }

    /// The same client with the user's data type and session.
    fn adapted(&self, client: &Client) -> Client {
        let step = |step: &Step| {
            let Step::Ask(ask, at) = *step else { return *step };
            let at = match at {
                _ if self.fault_model.anywhere || !self.environment.down.is_empty() => At::Any,
                // A free choice among many replicas takes too long.
                At::Any if self.question.replicas > FEW => {
                    At::Replica(if matches!(ask, Ask::Write(_, "1")) { 0 } else { self.last })
                }
                At::Any | At::Replica(_) => at,
            };
            let ask = match ask {
                _ if self.fault_model.data == Data::Register => ask,
                Ask::Read(_) => Ask::Read(REGISTER),
                _ => self.update(u8::from(ask == Ask::Write("z", "2"))),
            };
            Step::Ask(ask, at)
        };
        let script = Vec::leak(client.script.iter().map(step).collect());
        Client { session: self.question.session, script }
    }
}
