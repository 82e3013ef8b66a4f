//! A protocol's guarantees. Each guarantee says under which settings and faults certain properties
//! have to hold.

use crate::answers::Specified;
use crate::invariants::Replicated;
use crate::{
    Ask, At, Client, Crash, Directive, Environment, FaultBudget, NetworkKind, Property, Session,
    Stage, Step, preparation,
};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::settings::limits::{CONVERGENCE, DURABILITY, Faults, INTERSECTION};
use holdfast_contract::vocabulary::{Operation, ReplicaId, ReplicaSet, RequestOptions, Timed};
use holdfast_reference::is_special;

/// The condition of the guarantees that a protocol's limits decide.
pub const UNLESS_LIMITED: &str = "where no limit applies";

/// Properties that a checked design guarantees under one condition. A violation under it is a
/// defect; any other is the price of a setting, or of a fault that the protocol does not tolerate.
#[derive(Debug)]
pub struct ProtocolGuarantee<P: Protocol> {
    /// The properties.
    pub properties: &'static [Property<P>],
    /// The condition in words, to follow "guaranteed".
    pub when: &'static str,
    is_made: fn(&P, &Conditions) -> bool,
    is_generated: bool,
    is_in_random_runs: bool,
}

impl<P: Protocol> ProtocolGuarantee<P> {
    /// The guarantee of `properties` wherever `is_made` holds. `when` says that in words.
    #[must_use]
    pub const fn new(
        properties: &'static [Property<P>],
        when: &'static str,
        is_made: fn(&P, &Conditions) -> bool,
    ) -> Self {
        Self { properties, when, is_made, is_generated: true, is_in_random_runs: true }
    }

    /// The guarantee of `properties` with all settings and under all faults.
    #[must_use]
    pub const fn always(properties: &'static [Property<P>]) -> Self {
        Self::new(properties, "always", |_, _| true)
    }

    /// The same guarantee, which generated scenarios leave to the table: it needs messages that are
    /// repeated without end, or each judgement tries many inputs.
    #[must_use]
    pub const fn in_the_table(self) -> Self {
        Self { is_generated: false, is_in_random_runs: false, ..self }
    }

    /// The same guarantee, which costs too much to check in every state of a generated scenario.
    /// Random runs check it.
    #[must_use]
    pub const fn in_random_runs(self) -> Self {
        Self { is_generated: false, ..self }
    }

    /// Whether random runs check it.
    #[must_use]
    pub const fn is_in_random_runs(&self) -> bool {
        self.is_in_random_runs
    }

    /// Whether generated scenarios judge it.
    #[must_use]
    pub const fn is_generated(&self) -> bool {
        self.is_generated
    }

    /// Whether the configuration `protocol` makes it under `conditions`.
    #[must_use]
    pub fn is_made(&self, protocol: &P, conditions: &Conditions) -> bool {
        (self.is_made)(protocol, conditions)
    }
}

/// The three invariants. Every protocol guarantees them wherever none of its limits applies.
impl<P: Specified + Replicated> ProtocolGuarantee<P> {
    /// No acknowledged write is lost.
    pub const DURABILITY: Self =
        Self::new(&[Property::NO_ACKNOWLEDGED_WRITE_IS_LOST], UNLESS_LIMITED, |policy, under| {
            policy.keeps(DURABILITY, under)
        })
        .in_random_runs();

    /// Quorums intersect.
    pub const INTERSECTION: Self =
        Self::new(&[Property::QUORUMS_INTERSECT], UNLESS_LIMITED, |policy, under| {
            policy.keeps(INTERSECTION, under)
        })
        .in_random_runs();

    /// Replicas converge.
    pub const CONVERGENCE: Self =
        Self::new(&[Property::REPLICAS_CONVERGE_WHEN_CALM], UNLESS_LIMITED, |policy, under| {
            policy.keeps(CONVERGENCE, under)
        })
        .in_random_runs();
}

/// The faults and requests of a scenario, those of its preparation included.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Conditions {
    /// The environment. Its budget also has the faults of the preparation and of a stable period.
    pub environment: Environment,
    /// Every request.
    pub operations: Vec<Operation>,
    /// The clients.
    pub clients: &'static [Client],
    /// The replicas that are gone or down for good when the search begins, unless they were removed
    /// from the members first.
    pub missing: ReplicaSet,
}

impl Conditions {
    /// The conditions of a scenario.
    #[must_use]
    pub fn of(mut environment: Environment, clients: &'static [Client]) -> Self {
        let mut faults = environment.faults.or(environment.stability.budget());
        let (mut operations, mut missing) = (Vec::new(), environment.down);
        let more = |count: &mut u8, more: u8| *count = count.saturating_add(more);
        for stage in preparation(clients) {
            match *stage {
                Stage::Succeed(ask, _) => operations.push(ask.operation()),
                Stage::Send(ask, _) => {
                    operations.push(ask.operation());
                    more(&mut faults.give_ups, 1);
                }
                Stage::Isolate(_) => {
                    more(&mut faults.partitions, 1);
                    more(&mut faults.suspicions, 1);
                }
                Stage::Crash(id, Crash::Permanent) => {
                    if !operations.contains(&Operation::RemoveReplica(ReplicaId(id))) {
                        missing = missing.with(ReplicaId(id));
                    }
                }
                Stage::Crash(_, crash) => {
                    crash.budget(&mut faults).into_iter().for_each(|of| more(of, 1))
                }
                Stage::RestartAll => more(&mut faults.crashes, ReplicaSet::CAPACITY),
                Stage::Copy(_) => more(&mut faults.forgets, 1),
                Stage::SetClock(..) => more(&mut faults.clock_jumps, 1),
                Stage::Wait(ticks) => more(&mut faults.ticks, ticks),
                Stage::TimeOut(..) => more(&mut faults.suspicions, 1),
                Stage::Reconnect
                | Stage::RepeatUpdates
                | Stage::Delay(..)
                | Stage::StartClocks(_)
                | Stage::StepWallClock { .. } => {}
            }
        }
        let steps = clients.iter().flat_map(|client| client.script);
        let sending = steps.filter(|step| !matches!(step.directive(), Some(Directive::Prepare(_))));
        operations.extend(sending.flat_map(Step::asks).map(|ask| ask.operation()));
        if environment.keeps_disks {
            faults.forgets = faults.forgets.saturating_mul(2);
        }
        environment.faults = faults;
        Self { environment, operations, clients, missing }
    }

    /// The faults.
    #[must_use]
    pub const fn faults(&self) -> FaultBudget {
        self.environment.faults
    }

    /// The faults as the limits of a protocol see them, in a cluster that began with `members`.
    #[must_use]
    pub fn for_limits(&self, members: ReplicaSet) -> Faults {
        let (environment, budget, mut faults) =
            (self.environment, self.faults(), Faults::default());
        faults.timeouts = budget.suspicions > 0;
        faults.restarts = self.restarts();
        faults.power_failures = budget.unclean_crashes > 0 || !self.disks_remember();
        faults.restored_disks = usize::from(budget.forgets) + usize::from(budget.amnesias);
        faults.undetected_losses = !self.notices_forgetting();
        faults.lost_machines = self.lost();
        let outlives_a_boot = budget.retries > 0 || environment.network != NetworkKind::Fifo;
        faults.repeated_requests = self.retries_elsewhere()
            || self.repeats_requests() && outlives_a_boot && self.restarts();
        faults.repeated_edits = self.retries_elsewhere()
            && self.asks(|it| {
                matches!(
                    it,
                    Operation::Add { .. } | Operation::Edit { .. } | Operation::Take { .. }
                )
            });
        faults.takes = self.asks(|it| matches!(it, Operation::Take { .. }));
        faults.deletions = faults.takes || self.asks(|it| matches!(it, Operation::Delete { .. }));
        let is_hit = |id: &ReplicaId| {
            preparation(self.clients).iter().any(|stage| match *stage {
                Stage::Crash(it, _) | Stage::Copy(it) => it == id.0,
                _ => false,
            })
        };
        faults.spared = environment.spared.iter().filter(|id| !is_hit(id)).collect();
        faults.clock_skew = environment.clock_skew;
        faults.clock_jumps = budget.clock_jumps > 0;
        faults.cut_links = !environment.cut.is_empty();
        let all = || ReplicaSet::first(ReplicaSet::CAPACITY).iter();
        let asked = |change: fn(ReplicaId) -> Operation| {
            all().filter(|id| self.operations.contains(&change(*id))).collect()
        };
        if self.changes_members() {
            faults.added = asked(Operation::AddReplica);
            faults.removed = asked(Operation::RemoveReplica);
            faults.forced_removals = self.terms().any(|it| it.forced);
        }
        faults.fewest_members = self.fewest_members(members);
        faults
    }

    /// The faults as the limits of a protocol see them, if all its replicas are members.
    #[must_use]
    pub fn for_limits_of(&self, protocol: &impl Protocol) -> Faults {
        let members = ReplicaSet::first(protocol.replicas());
        let mut faults = self.for_limits(members);
        faults.spared = faults.spared.intersection(members);
        faults
    }

    /// Whether the disk of every replica may lose data, and one may then return to a later backup.
    #[must_use]
    pub fn may_reorder_all_backups(&self, protocol: &impl Protocol) -> bool {
        let faults = self.for_limits_of(protocol);
        self.environment.keeps_disks
            && faults.restored_disks > protocol.replicas().into()
            && faults.spared.is_empty()
    }

    /// Whether a replica may restart.
    #[must_use]
    pub const fn restarts(&self) -> bool {
        let FaultBudget { crashes, unclean_crashes, .. } = self.faults();
        crashes > 0 || unclean_crashes > 0 || !self.disks_remember()
    }

    /// Whether every disk keeps what was synced.
    #[must_use]
    pub const fn disks_remember(&self) -> bool {
        self.faults().amnesias == 0 && self.faults().forgets == 0
    }

    /// Whether every disk keeps what was synced, or its replica is told that it is an older copy.
    #[must_use]
    pub const fn notices_forgetting(&self) -> bool {
        self.faults().amnesias == 0 && (self.faults().forgets == 0 || !self.environment.unnoticed)
    }

    /// Whether no message that a replica has forgotten sending can arrive after one of its next
    /// start. Nodes drop those.
    #[must_use]
    pub fn fences_forgotten_messages(&self) -> bool {
        self.disks_remember() || self.environment.network == NetworkKind::Fifo
    }

    /// The number of replicas that may be lost for good.
    #[must_use]
    pub const fn lost(&self) -> usize {
        self.missing.len() + self.faults().permanent_crashes as usize
    }

    /// Whether messages are repeated until they arrive, and nothing else goes wrong.
    #[must_use]
    pub fn only_delays(&self) -> bool {
        let repeats = FaultBudget { repeats: FaultBudget::UNLIMITED, ..FaultBudget::NONE };
        self.faults() == repeats && self.environment.cut.is_empty() && self.missing.is_empty()
    }

    /// Whether a request may arrive more than once.
    #[must_use]
    pub fn repeats_requests(&self) -> bool {
        self.faults().retries > 0
            || self.environment.network == NetworkKind::Datagram
            || preparation(self.clients).contains(&Stage::RepeatUpdates)
    }

    /// Whether a client may send one request to several replicas.
    #[must_use]
    pub fn retries_elsewhere(&self) -> bool {
        let mut steps = self.clients.iter().flat_map(|client| client.script);
        self.faults().retries > 0
            && steps.any(|step| matches!(step, Step::Ask(_, At::Any) | Step::OneOf(_, At::Any)))
    }

    /// Whether an operator adds or removes replicas.
    #[must_use]
    pub fn changes_members(&self) -> bool {
        self.asks(|it| matches!(it, Operation::AddReplica(_) | Operation::RemoveReplica(_)))
    }

    /// The fewest members that the operators' requests may leave, in a cluster that began with
    /// `members`.
    #[must_use]
    pub(crate) fn fewest_members(&self, mut members: ReplicaSet) -> usize {
        for stage in preparation(self.clients) {
            if let Stage::Succeed(Ask::AddReplica(id), _) = stage {
                members = members.with(ReplicaId(*id));
            }
        }
        members
            .iter()
            .filter(|id| !self.operations.contains(&Operation::RemoveReplica(*id)))
            .count()
            .max(1)
    }

    /// Whether a request sets or reads a TTL or the time, or flushes a database. The consistency
    /// guarantees know only plain registers.
    #[must_use]
    pub fn expires_keys(&self) -> bool {
        self.asks(|it| Timed::of(it).is_some() || it.keys().any(is_special))
    }

    /// Whether no key has a TTL, or no clock jumps. A jump also moves the monotonic clock, so it
    /// would change a TTL.
    #[must_use]
    pub fn can_measure_ttls(&self) -> bool {
        self.faults().clock_jumps == 0 || !self.expires_keys()
    }

    /// Whether every client passes this `session` information on.
    #[must_use]
    pub fn all_clients_use(&self, session: Session) -> bool {
        self.clients.iter().all(|client| client.session == session)
    }

    /// The terms of all requests, with an empty causal context in place of any other.
    pub fn terms(&self) -> impl Iterator<Item = RequestOptions> {
        self.clients.iter().flat_map(Client::terms)
    }

    /// Whether some request is of this kind.
    #[must_use]
    pub fn asks(&self, is_of_kind: impl Fn(&Operation) -> bool) -> bool {
        self.operations.iter().any(is_of_kind)
    }
}
