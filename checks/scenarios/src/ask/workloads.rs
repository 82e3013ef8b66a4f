//! Builds the *workloads* for `check ask`. A workload is a small scenario (replicas, clients and
//! faults) that is explored to answer the user's question.
//!
//! Invariants are checked without clients that read, because reads multiply the states and do not
//! change any log. Consistency guarantees are checked in several workloads that differ in which
//! replicas the clients contact, on networks that do not duplicate messages. Convergence is checked
//! in a workload that retransmits lost messages, and liveness in one whose clients also retry.

mod designs;
mod members;
mod reads;
mod transactions;

use holdfast_cluster::definition::Checklist;
use holdfast_cluster::erased::Erased;
use holdfast_cluster::{
    Ask, At, Client, Environment, FaultBudget, Narrate, NetworkKind, Property, Step, Workload,
    interned,
};
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

pub(super) use designs::of_the_table;

use super::fault_model::Pairs;
use super::{Attempt, Data, FaultModel, Guarantees, Question};
use crate::error::Failure;

/// The largest cluster in which all replicas may suspect each other, or convergence is checked.
/// Larger searches take too long.
const FEW: u8 = 4;

const REGISTER: &str = "x";

/// The workloads that answer `question` in `fault_model`, the smallest first. Each has only the
/// faults and clients that its own properties need.
///
/// # Errors
/// If the flags name a replica that does not exist.
pub(crate) fn workloads(
    fault_model: &FaultModel,
    question: Question,
) -> Result<Vec<Attempt>, Failure> {
    let environment = fault_model.environment(question.replicas, question.spared)?;
    let last = question.replicas - 1;
    let plan = Plan { fault_model, question, environment, last };
    let mut workloads = vec![plan.updates()];
    workloads.extend(plan.two_majorities());
    workloads.extend(plan.around_a_lost_disk());
    workloads.extend(plan.changes_of_members());
    workloads.extend(plan.at_rest());
    workloads.extend(plan.in_the_end());
    if fault_model.readers > 0 && fault_model.data.is_judged_by_readers() {
        workloads.extend(plan.reads());
    }
    workloads.extend(plan.transactions());
    workloads.retain(Attempt::judges_something);
    Ok(workloads)
}

/// The same with more faults, as many as the configuration's settings need to have an effect.
///
/// # Errors
/// If a limit names a replica that does not exist.
pub(crate) fn grown(
    fault_model: &FaultModel,
    question: &Question,
) -> Result<Vec<Attempt>, Failure> {
    let Some(fault_model) = fault_model.grown(question.triggers, |name| fault_model.is_given(name))
    else {
        return Ok(Vec::new());
    };
    let mut grown = workloads(&fault_model, question.clone())?;
    grown.retain(|attempt| attempt.environment.faults.repeats != FaultBudget::UNLIMITED);
    for attempt in &mut grown {
        attempt.scenario.name = interned(&format!("{}-with-more-faults", attempt.name));
    }
    Ok(grown)
}

struct Plan<'a> {
    fault_model: &'a FaultModel,
    question: Question,
    environment: Environment,
    last: u8,
}

impl Plan<'_> {
    fn updates(&self) -> Attempt {
        let is_small = self.question.replicas <= FEW;
        let suspecting = if is_small { Environment::CALM.suspecting } else { self.suspecting() };
        let environment = self.environment_on(NetworkKind::Datagram, suspecting);
        self.workload("updates", environment, self.writers(), self.about_updates())
    }

    /// A workload with a partition into two majorities that share one replica: the first leader
    /// reaches one, its successor the other. Lost messages have the same effect, but with many
    /// replicas that takes too long to explore.
    fn two_majorities(&self) -> Option<Attempt> {
        let Checklist { replicas, about_acknowledged, .. } = &self.question.checklist;
        let shared = replicas / 2;
        if *replicas < FEW || !self.fault_model.is_whole() || about_acknowledged.is_empty() {
            return None;
        }
        let apart =
            (0..shared).flat_map(|one| (shared + 1..*replicas).map(move |other| (one, other)));
        let environment = Environment {
            cut: Pairs(apart.collect()).links(),
            ..self.environment_on(NetworkKind::AtMostOnce, self.suspecting())
        };
        let guarantees = self.once_acknowledged(about_acknowledged);
        Some(self.workload("two-majorities", environment, self.writers(), vec![guarantees]))
    }

    /// A workload in which a disk is lost between two updates of one client: its replica may reuse
    /// the first one's number.
    fn around_a_lost_disk(&self) -> Option<Attempt> {
        let FaultBudget { amnesias, forgets, .. } = self.environment.faults;
        if amnesias + forgets == 0 {
            return None;
        }
        let environment = self.environment_on(NetworkKind::AtMostOnce, self.last_one());
        let writer = self.client([(self.update(0), 0), (self.update(1), 0)]);
        Some(self.workload("around-a-lost-disk", environment, vec![writer], self.about_updates()))
    }

    /// A workload with retransmission, for convergence. `None` with a permanently cut link, where
    /// replicas cannot converge, or on a network where old messages accumulate, so that no state is
    /// at rest.
    fn at_rest(&self) -> Option<Attempt> {
        let is_small = self.question.replicas <= FEW || self.fault_model.repeats_for_ever();
        if self.question.about_rest.is_empty() || !is_small || !self.can_come_to_rest() {
            return None;
        }
        let faults = self.environment.faults;
        let suspicions = if self.question.rests_though_suspected { faults.suspicions } else { 0 };
        let faults = FaultBudget { repeats: FaultBudget::UNLIMITED, suspicions, ..faults };
        let environment =
            Environment { faults, ..self.environment_on(NetworkKind::Datagram, self.last_one()) };
        let guarantees = Guarantees {
            properties: self.question.about_rest.clone(),
            witnesses: vec![self.question.witnesses.at_rest],
        };
        Some(self.workload("at-rest", environment, self.writers(), vec![guarantees]))
    }

    /// A workload with retransmission and retries, for liveness. It has no suspicions, so the first
    /// leader stays. Elections need suspicions, which count as faults, and a liveness property must
    /// not rely on a fault.
    fn in_the_end(&self) -> Option<Attempt> {
        let Checklist { replicas, about_the_end, spared, .. } = &self.question.checklist;
        if about_the_end.is_empty() || *replicas >= FEW || !self.can_come_to_rest() {
            return None;
        }
        let faults = FaultBudget {
            repeats: FaultBudget::UNLIMITED,
            retries: FaultBudget::UNLIMITED,
            losses: self.fault_model.losses.unwrap_or(1),
            suspicions: 0,
            ..self.environment.faults
        };
        let spared = spared.with(ReplicaId(0));
        let environment =
            Environment { network: NetworkKind::Datagram, faults, spared, ..self.environment };
        let script = Box::leak(Box::new([Step::Ask(self.update(0), At::Replica(0))]));
        let writer = Client { session: self.question.session, script };
        let guarantees = self.once_acknowledged(about_the_end);
        Some(self.workload("in-the-end", environment, vec![writer], vec![guarantees]))
    }

    /// Whether no link is cut for good, and old messages do not accumulate.
    fn can_come_to_rest(&self) -> bool {
        let is_datagram =
            self.fault_model.network.is_none_or(|network| network == NetworkKind::Datagram);
        is_datagram && self.environment.cut.is_empty()
    }

    /// The environment with these `suspecting` replicas, on the `usual` network unless a flag
    /// chooses one.
    fn environment_on(&self, usual: NetworkKind, suspecting: ReplicaSet) -> Environment {
        Environment {
            network: self.fault_model.network.unwrap_or(usual),
            suspecting,
            ..self.environment
        }
    }

    /// The properties of acknowledged updates, and the invariants.
    fn about_updates(&self) -> Vec<Guarantees> {
        let Checklist { invariants, about_acknowledged, .. } = &self.question.checklist;
        let of_replicas = Guarantees { properties: invariants.clone(), witnesses: Vec::new() };
        vec![self.once_acknowledged(about_acknowledged), of_replicas]
    }

    /// Pairs `properties` with the witness that an update is acknowledged.
    fn once_acknowledged(&self, properties: &[Property<Erased>]) -> Guarantees {
        let witnesses = vec![self.question.witnesses.acknowledged];
        Guarantees { properties: properties.to_vec(), witnesses }
    }

    fn workload(
        &self,
        name: &'static str,
        environment: Environment,
        clients: Vec<Client>,
        mut guarantees: Vec<Guarantees>,
    ) -> Attempt {
        for Guarantees { properties, .. } in &mut guarantees {
            properties.retain(|property| self.question.is_wanted(property.name));
        }
        guarantees.retain(|guarantees| !guarantees.properties.is_empty());
        // With skew, a wait takes too many ticks. The known ways try that.
        let may_wait = environment.clock_skew == 0 && !self.fault_model.is_given("ticks");
        let patient = may_wait.then(|| self.question.protocol.patient(environment, &clients));
        let environment = patient.unwrap_or(environment);
        let repeats_for_ever = environment.faults.repeats == FaultBudget::UNLIMITED;
        let environment = Environment {
            suspecting: self.fault_model.suspecting.unwrap_or(environment.suspecting),
            // Otherwise obsolete messages accumulate.
            forgets: repeats_for_ever || environment.network == NetworkKind::AtMostOnce,
            ..environment
        };
        // `check ask` runs once in a process, so the leak is bounded.
        Attempt::new(
            &self.question,
            name,
            Workload { environment, clients: clients.leak() },
            guarantees,
        )
    }

    fn last_one(&self) -> ReplicaSet {
        ReplicaSet::of(&[self.last])
    }

    /// The replicas that suspect others where clients read: the last one, or the controller that
    /// chooses leaders. If a leader may stop waiting for acknowledgements, that takes a suspicion
    /// of its own.
    fn suspecting(&self) -> ReplicaSet {
        let controllers = self.question.spared;
        let stops_waiting = controllers.is_empty() && self.environment.faults.suspicions > 1;
        let first = if stops_waiting { ReplicaSet::first(1) } else { ReplicaSet::EMPTY };
        self.last_one().union(controllers).union(first)
    }

    /// A replica that may lead after the first one. A controller prefers low numbers.
    fn next_leader(&self) -> u8 {
        if self.question.spared.is_empty() { self.last } else { 1.min(self.last) }
    }

    /// The writers: the first at replica 0, the next at replica 1, and so on.
    fn writers(&self) -> Vec<Client> {
        let writers = 0..self.fault_model.writers;
        writers
            .map(|writer| self.client([(self.update(writer), writer % (self.last + 1))]))
            .collect()
    }

    /// The update of a writer.
    fn update(&self, writer: u8) -> Ask {
        let value = match writer {
            0 => "1",
            1 => "2",
            _ => "3",
        };
        match self.fault_model.data {
            Data::Register => Ask::Write(REGISTER, value),
            Data::Counter => Ask::Add(REGISTER, if writer == 0 { 1 } else { -1 }),
            Data::Set if writer == 1 => Ask::Exclude(REGISTER, "1"),
            Data::Set => Ask::Include(REGISTER, "1"),
            Data::Text => Ask::Insert(REGISTER, 0, value),
        }
    }

    fn client(&self, asks: impl IntoIterator<Item = (Ask, u8)>) -> Client {
        let whom = |at| if self.fault_model.anywhere { At::Any } else { At::Replica(at) };
        let script: Vec<_> = asks.into_iter().map(|(ask, at)| Step::Ask(ask, whom(at))).collect();
        Client { session: self.question.session, script: script.leak() }
    }
}
