//! A simulated replica with its disk and clock.

use std::io::Write;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;
use holdfast_node::config::{Keys, Limits, Secret, Timers};
use holdfast_node::disk::{
    CrashDamage, DiskError, DiskIdentity, FaultyDisk, Injected, Store, Writing,
};
use holdfast_node::driver::{Driver, Settings};
use holdfast_node::moment::Moment;
use holdfast_node::random::Random;
use holdfast_node::submission::Submission;
use holdfast_node::trace::Tracer;
use holdfast_node::wire::{Boot, Identity, VERSION_OLDEST, Wire};

use crate::simulation::plan::Plan;
use crate::simulation::subject::Subject;

type Node<P> = Driver<P, FaultyDisk>;

pub(crate) struct Site<P: Subject> {
    pub(crate) me: ReplicaId,
    policy: P,
    limits: Limits,
    node: Option<Node<P>>,
    disk: FaultyDisk,
    /// The clock's skew.
    ahead: Duration,
    pub(crate) paused_until: Moment,
    pub(crate) isolated_until: Moment,
    pub(crate) cut_to: Vec<Moment>,
    /// The damage to its disk and its downtime, if a disk operation fails.
    after_failure: (CrashDamage, Duration),
    /// Whether its disk has failed, so that it may refuse to start.
    may_refuse: bool,
    pub(crate) has_refused: bool,
    is_traced: bool,
    /// Whether its first start uses the previous wire version, and later ones this one.
    is_upgraded: bool,
    /// The step traces of all its starts.
    pub(crate) traces: Vec<Trace>,
    /// Datagrams that arrived during a pause.
    held: Vec<Vec<u8>>,
    /// Whether the end of the present sync is planned, and whether it has come.
    is_sync_planned: bool,
    is_sync_over: bool,
}

/// A step trace in memory.
#[derive(Clone, Default)]
pub(crate) struct Trace(pub(crate) Arc<Mutex<Vec<u8>>>);

impl Write for Trace {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().expect("there is one thread").extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

/// The identifier of the configuration.
pub(crate) const CONFIGURATION: u64 = 2;

impl<P: Subject> Site<P> {
    pub(crate) fn new(id: u8, plan: &Plan<P>, random: &mut Random) -> Self {
        let policy = plan.policy;
        Self {
            me: ReplicaId(id),
            policy,
            limits: plan.limits,
            node: None,
            disk: FaultyDisk::default(),
            ahead: Duration::from_millis(random.below(60_000)),
            paused_until: Moment(0),
            isolated_until: Moment(0),
            cut_to: vec![Moment(0); usize::from(policy.replicas())],
            after_failure: (CrashDamage::Lost, Duration::from_secs(1)),
            may_refuse: false,
            has_refused: false,
            // Digests of every state take longer than the rest of the run.
            is_traced: plan.seed.is_multiple_of(16),
            is_upgraded: plan.seed.is_multiple_of(3) && id != 0,
            traces: Vec::new(),
            held: Vec::new(),
            is_sync_planned: false,
            is_sync_over: false,
        }
    }

    /// Starts the replica on its disk. Returns whether the start has to be repeated, because of a disk error.
    pub(crate) fn start(&mut self, now: Moment, salt: u64) -> Result<bool, DiskError> {
        (self.is_sync_planned, self.is_sync_over) = (false, false);
        match self.try_start(now, salt) {
            Ok(node) => self.node = Some(node),
            Err(DiskError::Failed { .. }) => return Ok(true),
            Err(_) if self.may_refuse => self.has_refused = true,
            Err(refusal) => return Err(refusal),
        }
        Ok(false)
    }

    fn try_start(&mut self, now: Moment, salt: u64) -> Result<Node<P>, DiskError> {
        let identity = DiskIdentity { cluster: 1, replica: self.me.0 };
        // A short log, so that snapshots are written.
        let store = Store::open(
            self.disk.clone(),
            identity,
            self.limits.log.min(20_000),
            Writing::WhenTold,
        )?;
        let boot = Boot { count: store.boot(), salt };
        let wire = Identity {
            me: self.me,
            replicas: self.policy.replicas(),
            cluster: 1,
            configuration: CONFIGURATION,
            boot,
        };
        let mut wire = Wire::new(wire, &Keys::Cluster(Secret([7; 32])), 1_200, 1 << 24);
        if self.is_upgraded && boot.count == 1 {
            wire.forget_versions_after(VERSION_OLDEST);
        }
        let settings =
            Settings { me: self.me, timers: Timers::default(), limits: self.limits, seed: salt };
        let tracer = self.is_traced.then(|| {
            let trace = Trace::default();
            self.traces.push(trace.clone());
            Tracer::new(Box::new(trace), CONFIGURATION, 8)
        });
        Ok(Driver::start(self.policy, settings, store, wire, tracer, now + self.ahead))
    }

    /// Crashes the replica. Returns whether it was running.
    pub(crate) fn crash(&mut self, damage: CrashDamage, random: &mut Random) -> bool {
        let was_up = self.node.take().is_some();
        if was_up || damage != CrashDamage::Kept {
            self.disk.crash(damage, random);
        }
        self.held.clear();
        was_up
    }

    /// Injects an error into a later disk operation.
    pub(crate) fn spoil(
        &mut self,
        operation: u64,
        fault: Injected,
        damage: CrashDamage,
        down: Duration,
    ) {
        self.disk.inject(self.disk.operations() + operation, fault);
        self.after_failure = (damage, down);
        // A failed sync may have lost data that other replicas rely on.
        self.may_refuse |= fault == Injected::Failed;
    }

    pub(crate) const fn failed(&self) -> Option<(CrashDamage, Duration)> {
        if self.has_refused { None } else { Some(self.after_failure) }
    }

    pub(crate) fn reaches(&self, to: usize, now: Moment) -> bool {
        now >= self.isolated_until && now >= self.cut_to[to]
    }

    pub(crate) fn is_reached(&self, now: Moment) -> bool {
        now >= self.isolated_until
    }

    fn own(&self, now: Moment) -> Moment {
        now + self.ahead
    }

    pub(crate) fn datagram(&mut self, bytes: &mut [u8], now: Moment) {
        let own = self.own(now);
        if now < self.paused_until {
            self.held.push(bytes.to_vec());
        } else if let Some(node) = &mut self.node {
            node.datagram(bytes, own);
        }
    }

    pub(crate) fn submit(&mut self, submission: Submission, now: Moment) {
        let own = self.own(now);
        if let Some(node) = self.node.as_mut().filter(|_| now >= self.paused_until) {
            node.submit(submission, own);
        }
    }

    /// When its next timer is due.
    pub(crate) fn deadline(&self, now: Moment) -> Option<Moment> {
        let own = self.node.as_ref()?.deadline()?;
        let wait = own - self.own(now);
        Some((now + wait).max(self.paused_until))
    }

    /// Fires its timers and commits. Returns whether it still runs.
    pub(crate) fn commit(&mut self, now: Moment, transmit: impl FnMut(ReplicaId, &[u8])) -> bool {
        let own = self.own(now);
        if now < self.paused_until {
            return true;
        }
        let Some(node) = &mut self.node else { return true };
        for mut bytes in self.held.drain(..) {
            node.datagram(&mut bytes, own);
        }
        node.fire(own);
        let synced = if std::mem::take(&mut self.is_sync_over) {
            self.is_sync_planned = false;
            node.end_sync()
        } else {
            Ok(())
        };
        let result = synced.and_then(|()| node.commit(own, transmit)).and_then(|()| node.idle());
        if result.is_err() {
            self.node = None;
        }
        result.is_ok()
    }

    /// Whether it has begun to sync its log since the last call.
    pub(crate) fn begins_sync(&mut self) -> bool {
        let is_syncing = self.node.as_ref().is_some_and(Driver::is_syncing);
        is_syncing && !std::mem::replace(&mut self.is_sync_planned, true)
    }

    /// Ends the sync that it began after this start.
    pub(crate) fn end_sync(&mut self, boot: Option<u64>) {
        self.is_sync_over |= self.boot() == boot;
    }

    /// The number of starts on its disk, if it runs.
    pub(crate) fn boot(&self) -> Option<u64> {
        self.node.as_ref().map(Driver::boot)
    }

    /// Whether it agrees with another replica, if both run.
    pub(crate) fn agrees(&self, other: &Self) -> bool {
        match (self.replica(), other.replica()) {
            (Some(one), Some(two)) => self.policy.agree((self.me, one), (other.me, two)),
            (None, _) | (_, None) => true,
        }
    }

    /// The state of the state machine, if it runs.
    pub(crate) fn replica(&self) -> Option<&P::Replica> {
        self.node.as_ref().map(Driver::replica)
    }

    pub(crate) fn told(&self) -> String {
        let observe = |replica| self.policy.observe(replica, &mut P::Observer::default());
        self.replica().map_or("down".to_owned(), |replica| format!("{:?}", observe(replica)))
    }
}
