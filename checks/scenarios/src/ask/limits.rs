//! Applies the user's limits on clients and faults to the handwritten scenarios.

use holdfast_cluster::script::{client, delete, write_anywhere};
use holdfast_cluster::{
    Ask, Client, Conditions, Environment, FaultBudget, Links, NetworkKind, Workload,
};
use holdfast_contract::settings::limits::Faults;
use holdfast_contract::vocabulary::{ReplicaId, ReplicaSet};

use super::fault_model::{FaultModel, USUAL_SKEW};
use super::{Data, Question};
use crate::error::Failure;

/// The limits that the user has set.
pub(crate) struct Limits<'a> {
    pub(crate) fault_model: &'a FaultModel,
    /// The environment that the flags describe.
    pub(crate) said: Environment,
    /// The maximum number of power failures, unless a flag sets it.
    pub(crate) power_failures: u8,
}

impl<'a> Limits<'a> {
    /// # Errors
    /// If a limit names a replica that does not exist.
    pub(crate) fn of(fault_model: &'a FaultModel, question: &Question) -> Result<Self, Failure> {
        let said = fault_model.environment(question.replicas, question.spared)?;
        Ok(Self { fault_model, said, power_failures: question.triggers.unclean_crashes })
    }

    /// `environment`, reduced to the limits.
    pub(crate) fn within(&self, environment: Environment) -> Environment {
        let (said, faults) = (self.said, environment.faults);
        let network = self.fault_model.network.unwrap_or(environment.network);
        let piles_up =
            faults.repeats == FaultBudget::UNLIMITED || network == NetworkKind::AtMostOnce;
        let unsaid = Environment { clock_skew: USUAL_SKEW, ..environment };
        let chosen = |name: &str| if self.fault_model.is_given(name) { &said } else { &unsaid };
        Environment {
            network,
            faults: self.faults(faults),
            crash_points: chosen("crash-points").crash_points,
            forgets: environment.forgets || piles_up,
            unnoticed: chosen("unnoticed").unnoticed,
            clock_skew: environment.clock_skew.min(chosen("clock-skew").clock_skew),
            jump_ticks: chosen("jump-ticks").jump_ticks,
            suspecting: self.fault_model.suspecting.unwrap_or(environment.suspecting),
            spared: said.spared,
            down: chosen("down").down,
            cut: chosen("cut").cut,
            partition: chosen("partition").partition,
            ..environment
        }
    }

    fn faults(&self, found: FaultBudget) -> FaultBudget {
        let (said, is_given) = (self.said.faults, |name| self.fault_model.is_given(name));
        let most = |name, count: fn(FaultBudget) -> u8, unsaid: u8| {
            count(found).min(if is_given(name) { count(said) } else { unsaid })
        };
        let any = FaultBudget::UNLIMITED;
        FaultBudget {
            crashes: most("crashes", |of| of.crashes, any),
            unclean_crashes: most("unclean-crashes", |of| of.unclean_crashes, self.power_failures),
            amnesias: most("amnesias", |of| of.amnesias, 0),
            forgets: most("forgets", |of| of.forgets, 0),
            permanent_crashes: most("permanent-crashes", |of| of.permanent_crashes, 0),
            suspicions: most("suspicions", |of| of.suspicions, any),
            repeats: most("repeats", |of| of.repeats, any),
            ticks: most("ticks", |of| of.ticks, any),
            clock_jumps: most("clock-jumps", |of| of.clock_jumps, 0),
            losses: most("losses", |of| of.losses, any),
            partitions: if is_given("partition") { said.partitions } else { found.partitions },
            retries: most("retries", |of| of.retries, any),
            give_ups: most("give-ups", |of| of.give_ups, any),
        }
    }

    /// The faults of the flags, as a protocol's limits see them in a cluster of these `members`.
    /// Replicas restart and clients delete keys, unless a flag rules that out.
    pub(crate) fn asked(&self, members: ReplicaSet) -> Faults {
        const CLIENTS: &[Client] = &[client(&[write_anywhere("x", "1"), delete("x", 0)])];
        let usual =
            self.faults(FaultBudget { crashes: 1, unclean_crashes: 1, ..FaultBudget::NONE });
        let faults = self.said.faults.or(usual);
        let network = self.fault_model.network.unwrap_or(NetworkKind::Fifo);
        let clients = if self.fault_model.data == Data::Register { CLIENTS } else { &[] };
        Conditions::of(Environment { faults, network, ..self.said }, clients).for_limits(members)
    }

    /// Whether the flags allow all faults of a scenario, those of its preparation included.
    pub(crate) fn cover(&self, Workload { environment, clients }: Workload) -> bool {
        let (under, said) = (Conditions::of(environment, clients), Conditions::of(self.said, &[]));
        let within = self.within(under.environment);
        within.faults == under.faults()
            && within.clock_skew == environment.clock_skew
            && under.lost() <= said.lost()
    }

    /// Whether the flags allow the requests of these clients.
    pub(crate) fn allow_requests(&self, clients: &[Client]) -> bool {
        let count = |is_wanted: fn(&Client) -> bool| {
            clients.iter().filter(|client| is_wanted(client)).count()
        };
        let (writers, readers) = (count(writes), count(|client| !writes(client)));
        let nobody_reads =
            || clients.iter().flat_map(Client::asks).all(|ask| ask.operation().is_update());
        let kind = clients.iter().flat_map(Client::asks).find_map(kind).unwrap_or(Data::Register);
        let FaultModel { writers: most_writers, readers: most_readers, data, .. } =
            self.fault_model;
        (!self.fault_model.is_given("writers") || writers <= usize::from(*most_writers))
            && (!self.fault_model.is_given("readers") || readers <= usize::from(*most_readers))
            && (!self.fault_model.is_given("readers") || *most_readers > 0 || nobody_reads())
            && (!self.fault_model.is_given("data") || kind == *data)
    }
}

fn writes(client: &Client) -> bool {
    client.asks().any(|ask| ask.operation().is_update())
}

/// The kind of data that the operation is specific to, if any.
pub(crate) const fn kind(ask: Ask) -> Option<Data> {
    match ask {
        Ask::Add(..) | Ask::Take(_) => Some(Data::Counter),
        Ask::Include(..) | Ask::Exclude(..) => Some(Data::Set),
        Ask::Insert(..) | Ask::Erase(..) => Some(Data::Text),
        Ask::Read(_)
        | Ask::Write(..)
        | Ask::Delete(_)
        | Ask::CompareAndSet(..)
        | Ask::AddReplica(_)
        | Ask::RemoveReplica(_)
        | Ask::Clear
        | Ask::Transact(..)
        | Ask::TransactUnlessWritten(..)
        | Ask::TransactDeleting(..)
        | Ask::Custom(_) => None,
    }
}

/// Adapts `environment` to `count` replicas. The last replica takes the roles of those that do not
/// exist.
pub(crate) fn among(count: u8, environment: Environment) -> Environment {
    let others = |set: ReplicaSet| -> ReplicaSet {
        if set == Environment::CALM.suspecting {
            set
        } else {
            set.iter().map(|id| ReplicaId(id.0.min(count - 1))).collect()
        }
    };
    let there = |links: Links| {
        if links.pairs().iter().all(|(one, other)| *one.max(other) < count) {
            return links;
        }
        let left = links.pairs().iter().filter(|(one, other)| *one.max(other) < count);
        // `check ask` runs once in a process, so the leak is bounded.
        Links::of(Box::leak(left.copied().collect::<Vec<_>>().into_boxed_slice()))
    };
    Environment {
        suspecting: others(environment.suspecting),
        down: environment.down.iter().filter(|id| id.0 < count).collect(),
        cut: there(environment.cut),
        partition: there(environment.partition),
        ..environment
    }
}
