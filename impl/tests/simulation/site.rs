//! A simulated machine: a whole node, from its greeting to its gateway, with its disk and clock.

#![expect(clippy::disallowed_methods, reason = "tests look into replicas")]

use std::collections::VecDeque;
use std::io::Write;
use std::sync::mpsc::Receiver;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_models::vocabulary::{Epoch, ReplicaId, ReplicaSet};
use holdfast_node::config::{Cluster, Keys, Secret};
use holdfast_node::disk::{
    CrashDamage, DiskError, DiskIdentity, Evidence, FaultyDisk, Injected, Store, Writing,
};
use holdfast_node::driver::{Clock, Driver, EventLoop, Settings};
use holdfast_node::gateway::{Ready, Server, Surroundings};
use holdfast_node::moment::Moment;
use holdfast_node::node::{Origin, Started, Starting, gateway_config};
use holdfast_node::random::Random;
use holdfast_node::submission::{Status, Submission, Submitted, Submitter};
use holdfast_node::trace::Tracer;

use super::chance::millis;
use super::host::{Pause, Round};
use super::link::Link;
use super::plan::Plan;
use super::shapes;
use super::sockets::{
    Address, Alarm, BEGINNING, Connection, NativeSocket, Sent, instant, set_clock,
};
use super::subject::Subject;

pub(crate) struct Site<P: Subject> {
    pub(crate) me: ReplicaId,
    pub(crate) policy: P,
    cluster: Arc<Cluster>,
    process: Process<P>,
    pub(crate) disk: FaultyDisk,
    /// Whether the node has yet to complete its first boot, and whether `node restore` has created
    /// its disk.
    is_new: bool,
    pub(crate) is_restored: bool,
    /// Whether the disk was replaced, and no boot has detected that yet.
    pub(crate) has_forgotten: bool,
    /// The number of times that the node's disk was replaced or put back.
    pub(crate) losses: u32,
    /// The replicas that the node has ever heard, as in the label of a folder.
    pub(crate) met: Arc<Mutex<ReplicaSet>>,
    /// How far the wall clock is ahead, and the clock of the process.
    pub(crate) ahead: Duration,
    clock: Clock,
    pause: Option<Pause>,
    pub(crate) link: Link,
    /// How often the node's process was started.
    pub(crate) runs: u64,
    /// The most bytes that one round of its loop has decoded and written.
    pub(crate) longest_step: u64,
    /// The bytes that were written since the last sync began.
    unsynced: u64,
    pub(crate) paused_until: Moment,
    /// Until when the node cannot send, and cannot receive.
    pub(crate) mute_until: Moment,
    pub(crate) deaf_until: Moment,
    pub(crate) cut_to: Vec<Moment>,
    /// Whether the node is kept from restarting, and whether that is permanent.
    pub(crate) stays_down: bool,
    pub(crate) is_gone: bool,
    /// The damage to its disk and its downtime, if a disk operation fails.
    pub(crate) after_failure: (CrashDamage, Duration),
    /// Whether the node's disk has failed, so that it may refuse to start.
    may_refuse: bool,
    pub(crate) has_refused: bool,
    is_traced: bool,
    /// The step traces of all boots.
    pub(crate) traces: Vec<Trace>,
    /// Datagrams of other replicas that the node has not read yet.
    arrived: VecDeque<Vec<u8>>,
    /// Set when the node has work to do now.
    woken: Alarm,
    /// The node's next deadline.
    due: Option<Moment>,
    /// Whether the end of the present sync is planned, and whether it has come.
    is_sync_planned: bool,
    is_sync_over: bool,
}

enum Process<P: Subject> {
    Down,
    Greeting(Box<Starting<P, FaultyDisk>>),
    Running(Box<Node<P>>),
}

struct Node<P: Subject> {
    main: EventLoop<P, FaultyDisk>,
    submitter: Submitter,
    submitted: Receiver<Submitted>,
    gateway: Gateway,
    native: NativeSocket,
    reported_at: Moment,
    /// Why the node cannot serve clients, as `/readyz` says.
    hindrance: Option<&'static str>,
    stored: u64,
}

struct Gateway {
    server: Server<Connection>,
    /// Set when the gateway has work to do now.
    woken: Alarm,
    due: Moment,
}

/// Why a process has ended.
pub(crate) enum Stopped {
    /// A disk operation has failed. The node is restarted.
    Failed,
    /// The node wrongly refuses to start.
    Refused(String),
    /// The node mistakes its intact disk for an older copy.
    Doubted(Evidence),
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

/// The identifier of the configuration in traces.
pub(crate) const CONFIGURATION: u64 = 2;

/// How often the status of a replica is renewed, as on a node.
const REPORTED_EVERY: Duration = Duration::from_millis(5);

/// The time that the loop takes for each byte that it decodes or writes, and that a disk takes for
/// each byte.
const HANDLING: Duration = Duration::from_nanos(20);
const WRITING: Duration = Duration::from_nanos(5);

/// The buffer that all connections of a node share for unread responses. It is small, so that one
/// client can fill it.
pub(crate) const UNREAD: usize = 2 << 20;

const KEYS: Keys = Keys::Cluster(Secret([7; 32]));

impl<P: Subject> Site<P> {
    pub(crate) fn new(id: u8, plan: &Plan<P>, cluster: Arc<Cluster>, random: &mut Random) -> Self {
        Self {
            me: ReplicaId(id),
            policy: plan.policy,
            process: Process::Down,
            disk: FaultyDisk::default(),
            is_new: true,
            is_restored: false,
            has_forgotten: false,
            losses: 0,
            met: Arc::default(),
            ahead: millis(random, plan.skew.as_millis() as u64),
            link: Link::new(plan.narrow.filter(|(to, _)| to.0 == id).map(|(_, link)| link)),
            clock: Clock::beginning(Duration::ZERO, Duration::ZERO),
            pause: None,
            runs: 0,
            longest_step: 0,
            unsynced: 0,
            paused_until: Moment(0),
            mute_until: Moment(0),
            deaf_until: Moment(0),
            cut_to: vec![Moment(0); cluster.members.len()],
            cluster,
            stays_down: false,
            is_gone: false,
            after_failure: (CrashDamage::Lost, Duration::from_secs(1)),
            may_refuse: false,
            has_refused: false,
            // Digests of every state take longer than the rest of the run.
            is_traced: plan.seed.is_multiple_of(16) && plan.sessions.is_empty(),
            traces: Vec::new(),
            arrived: VecDeque::new(),
            woken: Alarm::default(),
            due: None,
            is_sync_planned: false,
            is_sync_over: false,
        }
    }

    pub(crate) fn identity(&self) -> DiskIdentity {
        DiskIdentity { cluster: self.cluster.id(), replica: self.me.0 }
    }

    /// Starts the process, unless it runs or stays down.
    pub(crate) fn start(&mut self, now: Moment, salt: u64) -> Result<(), Stopped> {
        if self.stays_down || self.has_refused || !matches!(self.process, Process::Down) {
            return Ok(());
        }
        set_clock(now, self.ahead);
        (self.clock, self.pause) =
            (Clock::beginning(now - BEGINNING, now - Moment(0) + self.ahead), None);
        (self.is_sync_planned, self.is_sync_over) = (false, false);
        self.runs += 1;
        let limits = self.cluster.limits;
        // A short log, so that snapshots are written.
        match Store::open(
            self.disk.clone(),
            self.identity(),
            limits.log.min(20_000),
            Writing::WhenTold,
        ) {
            Ok(store) => {
                let Self { me, is_new, is_restored, .. } = *self;
                let met = *self.met.lock().expect("there is one thread");
                let origin = Origin { me, is_new, is_restored, met, salt, is_directed: false };
                let starting =
                    Starting::new(&self.cluster, &KEYS, origin, store.limited(limits.store));
                self.process = Process::Greeting(Box::new(starting));
                self.woken.set();
            }
            Err(DiskError::Failed { .. }) => return Err(Stopped::Failed),
            Err(_) if self.may_refuse => self.has_refused = true,
            Err(refusal) => return Err(Stopped::Refused(refusal.to_string())),
        }
        Ok(())
    }

    /// The node after its greeting.
    fn host(&mut self, started: Started<P, FaultyDisk>, own: Moment) -> Result<Node<P>, Stopped> {
        let (Started { store, wire, boot }, me, cluster) = (started, self.me, &*self.cluster);
        // A replica may recover once more than needed. After a second loss, a peer that answers
        // late may know a boot of the disk in between. Some policies never sync, and so keep the
        // evidence of the first loss.
        let syncs = self.policy.gives_up().iter().all(|it| it.setting != "persistence");
        let may_recover_again = self.losses > u32::from(syncs);
        let is_whole = !self.has_forgotten && !self.may_refuse && !may_recover_again;
        if let Some(evidence) = store.evidence().filter(|_| is_whole) {
            return Err(Stopped::Doubted(evidence));
        }
        self.has_forgotten &= !self.is_restored && store.evidence().is_none();
        (self.is_new, self.is_restored) = (false, false);
        let settings =
            Settings { me, timers: cluster.timers, limits: cluster.limits, seed: boot.salt };
        let tracer = self.is_traced.then(|| {
            let trace = Trace::default();
            self.traces.push(trace.clone());
            Tracer::new(Box::new(trace), CONFIGURATION, 8)
        });
        let mut driver = Driver::start(self.policy, settings, store, wire, tracer, own);
        driver.observe_inputs(shapes::note);
        let met = Arc::clone(&self.met);
        driver.meet_by(move |other| {
            let mut met = met.lock().expect("there is one thread");
            *met = met.with(other);
        });
        let status = Status::new(cluster.name.clone(), me, boot.count);
        let (submitter, submitted) =
            Submitter::new(cluster.limits.queue, cluster.directory(), status, self.woken.setter());
        let (native, gateway_woken) = (NativeSocket::of(Address::Gateway(me)), Alarm::default());
        let surroundings = Surroundings {
            native: Some(Box::new(native.clone())),
            port: 0,
            wake: Box::new(gateway_woken.setter()),
            counters: Arc::default(),
            is_stopping: Arc::default(),
        };
        let mut config = gateway_config(&self.policy, cluster, &KEYS, me);
        config.unread = UNREAD;
        let gateway = Server::new(config, submitter.clone(), surroundings);
        let gateway = gateway.map_err(|error| Stopped::Refused(error.to_string()))?;
        Ok(Node {
            main: EventLoop::new(driver, self.clock.clone(), submitter.clone()),
            submitter,
            submitted,
            gateway: Gateway { server: gateway, woken: gateway_woken, due: Moment(0) },
            native,
            reported_at: Moment(0),
            hindrance: Some("starting"),
            stored: 0,
        })
    }

    /// Crashes the machine. Returns whether the process was running.
    pub(crate) fn crash(&mut self, damage: CrashDamage, random: &mut Random) -> bool {
        let was_up = !matches!(std::mem::replace(&mut self.process, Process::Down), Process::Down);
        if was_up || damage != CrashDamage::Kept {
            self.disk.crash(damage, random);
        }
        self.arrived.clear();
        assert!(!self.woken.has_setter(), "a part of the ended node was not freed");
        was_up
    }

    /// Injects an error into a later disk operation.
    pub(crate) fn spoil(
        &mut self,
        operation: u64,
        fault: Injected,
        after: (CrashDamage, Duration),
    ) {
        self.disk.inject(self.disk.operations() + operation, fault);
        self.after_failure = after;
        // A failed sync may have lost data that other replicas rely on.
        self.may_refuse |= fault == Injected::Failed;
    }

    /// Takes a datagram for its replica or its gateway.
    pub(crate) fn receive(&mut self, Sent { from, to, bytes }: Sent) {
        match (&mut self.process, to) {
            (Process::Greeting(_) | Process::Running(_), Address::Replica(_)) => {
                self.arrived.push_back(bytes)
            }
            (Process::Running(node), Address::Gateway(_)) => {
                node.native.arrive(from, bytes);
                node.gateway.server.expect_datagrams();
                node.gateway.woken.set();
            }
            (Process::Down | Process::Greeting(_), _) | (_, Address::Operator) => return,
        }
        self.woken.set();
    }

    /// Takes a request as its gateway takes that of a native client.
    pub(crate) fn submit(&self, submission: Submission) {
        // A busy node drops the request.
        let _ = self.node().map(|node| node.submitter.submit(submission));
    }

    /// A new connection of the Redis protocol with its id, if the node listens.
    pub(crate) fn connect(&mut self, now: Moment) -> Option<(u64, Connection)> {
        let Process::Running(node) = &mut self.process else { return None };
        let (connection, mut opened) = (Connection::default(), None);
        let peer = (Address::Operator.socket(), None);
        node.gateway.server.open(connection.clone(), peer, instant(now), |id, _| {
            opened = Some(id);
            Ok(())
        });
        Some((opened?, connection))
    }

    /// Tells the gateway that a client has written to its connection, or closed it.
    pub(crate) fn poke(&mut self, id: u64) {
        if let Process::Running(node) = &mut self.process {
            node.gateway
                .server
                .on_ready(id, Ready { is_readable: true, is_closed: true, is_writable: true });
            node.gateway.woken.set();
            self.woken.set();
        }
    }

    /// When the node next has work to do.
    pub(crate) fn deadline(&self) -> Option<Moment> {
        let due = if self.woken.is_set() { Some(Moment(0)) } else { self.due };
        due.filter(|_| !matches!(self.process, Process::Down)).map(|due| due.max(self.paused_until))
    }

    /// Lets the process do all that it can do now. Its datagrams are added to `sent`.
    pub(crate) fn work(
        &mut self,
        now: Moment,
        random: &mut Random,
        sent: &mut Vec<Sent>,
    ) -> Result<(), Stopped> {
        let (own, from) = (self.clock.at(now - BEGINNING), Address::Replica(self.me));
        set_clock(now, self.ahead);
        self.woken.clear();
        let mut transmit = |to, bytes: &[u8]| {
            sent.push(Sent { from, to: Address::Replica(to), bytes: bytes.to_vec() })
        };
        let (process, wait) = match std::mem::replace(&mut self.process, Process::Down) {
            Process::Down => return Ok(()),
            Process::Greeting(mut starting) => {
                self.pause = None;
                let heard = self
                    .arrived
                    .drain(..)
                    .try_for_each(|mut bytes| starting.datagram(&mut bytes, own));
                let due = heard.and_then(|()| starting.go_on(own, &mut transmit));
                if let Some(due) = due.map_err(|error| Stopped::Refused(error.to_string()))? {
                    (Process::Greeting(starting), due - own)
                } else {
                    let started = starting
                        .finish(&self.policy, random.next())
                        .map_err(|_| Stopped::Failed)?;
                    (Process::Running(Box::new(self.host(started, own)?)), Duration::ZERO)
                }
            }
            Process::Running(mut node) => {
                let before = node.main.driver.bytes_handled();
                let wait =
                    self.round(&mut node, now, &mut transmit).map_err(|_| Stopped::Failed)?;
                sent.append(&mut node.native.take_sent());
                self.charge(before, node.main.driver.bytes_handled(), now);
                (Process::Running(node), wait)
            }
        };
        (self.process, self.due) = (process, Some(now + wait));
        Ok(())
    }

    /// A round of the driver's thread between two of the gateway's. Returns the time until the
    /// next.
    fn round(
        &mut self,
        node: &mut Node<P>,
        now: Moment,
        transmit: &mut dyn FnMut(ReplicaId, &[u8]),
    ) -> Result<Duration, DiskError> {
        let Node { main, submitter, submitted, gateway, .. } = node;
        let (pause, ahead, arrived) = (self.pause.take(), self.ahead, &mut self.arrived);
        let serve_clients = &mut || gateway.serve_clients(now);
        if pause.is_none() {
            serve_clients();
        }
        if std::mem::take(&mut self.is_sync_over) {
            self.is_sync_planned = false;
            main.driver.end_sync()?;
        }
        let has_more = main.round(&mut Round {
            now,
            ahead,
            pause,
            serve_clients,
            arrived,
            submitted,
            transmit,
        })?;
        if now >= node.reported_at + REPORTED_EVERY {
            let report = main.driver.report(submitter, 0);
            (node.hindrance, node.stored, node.reported_at) =
                (report.hindrance, report.stored.bytes, now);
        }
        gateway.serve_clients(now);
        let wait =
            main.driver.deadline().unwrap_or(Moment(u64::MAX)) - self.clock.at(now - BEGINNING);
        Ok(if has_more || pause.is_some() { Duration::ZERO } else { wait.min(gateway.due - now) })
    }

    /// Pauses the process after `calls` calls in its next round.
    pub(crate) fn pause(&mut self, now: Moment, calls: u64, lasts: Duration) {
        self.pause.get_or_insert(Pause { since: now, calls, datagrams: self.arrived.len() });
        self.paused_until = now + lasts;
    }

    /// Whether the node runs on an old copy, and works with a peer that knows nothing of the lost
    /// data.
    pub(crate) fn misleads_a_peer(&self) -> bool {
        let has_received = |node: &Node<P>| {
            node.main.driver.messages().received.iter().any(|(_, count)| *count > 0)
        };
        self.has_forgotten && self.node().is_some_and(has_received)
    }

    /// Whether the node runs on an old copy whose messages such a peer would accept. A node cannot
    /// know whether any has arrived.
    pub(crate) fn may_mislead_a_peer(&self) -> bool {
        self.has_forgotten && self.node().is_some_and(|it| it.main.driver.is_trusted_by_a_peer())
    }

    /// Keeps the loop busy for the bytes that its last round has decoded and written.
    fn charge(&mut self, before: (u64, u64), after: (u64, u64), now: Moment) {
        let (decoded, written) = (after.0 - before.0, after.1 - before.1);
        self.unsynced += written;
        self.longest_step = self.longest_step.max(decoded + written);
        self.paused_until = self.paused_until.max(now + HANDLING * (decoded + written) as u32);
    }

    /// How long the disk takes for the bytes of the sync that begins now.
    pub(crate) fn take_writing_time(&mut self) -> Duration {
        WRITING * std::mem::take(&mut self.unsynced) as u32
    }

    /// Whether the node has begun to sync its log since the last call.
    pub(crate) fn begins_sync(&mut self) -> bool {
        let is_syncing = self.node().is_some_and(|node| node.main.driver.is_syncing());
        is_syncing && !std::mem::replace(&mut self.is_sync_planned, true)
    }

    /// Ends the sync that it began in this `run` of its process.
    pub(crate) fn end_sync(&mut self, run: u64) {
        self.is_sync_over |= self.runs == run;
        self.woken.set();
    }

    fn node(&self) -> Option<&Node<P>> {
        match &self.process {
            Process::Running(node) => Some(node),
            Process::Down | Process::Greeting(_) => None,
        }
    }

    /// The number of boots on its disk, if it runs.
    pub(crate) fn boot(&self) -> Option<u64> {
        self.node().map(|node| node.main.driver.boot())
    }

    /// The bytes of its latest snapshot and of the log after it, at the last report.
    pub(crate) fn stored(&self) -> u64 {
        self.node().map_or(0, |node| node.stored)
    }

    /// The node's epoch, if it runs.
    pub(crate) fn epoch(&self) -> Option<Epoch> {
        self.node().map(|node| node.submitter.status().facts().epoch())
    }

    /// Whether `/readyz` answers 200.
    pub(crate) fn is_ready(&self) -> bool {
        self.node().is_some_and(|node| node.hindrance.is_none())
    }

    /// Whether the node is not ready because it has run on an old copy, and says that replicas may
    /// differ.
    pub(crate) fn reports_divergence(&self) -> bool {
        let hindrance = self.node().and_then(|node| node.hindrance);
        self.losses > 0 && hindrance.is_some_and(|it| it.starts_with("replicas may differ"))
    }

    /// Whether the node agrees with another replica, if both run.
    fn agrees(&self, other: &Self) -> bool {
        match (self.replica(), other.replica()) {
            (Some(one), Some(two)) => self.policy.agree((self.me, one), (other.me, two)),
            (None, _) | (_, None) => true,
        }
    }

    /// The state of the state machine, if it runs.
    pub(crate) fn replica(&self) -> Option<&P::Replica> {
        self.node().map(|node| node.main.driver.replica())
    }

    /// What `/state` and `/readyz` say, and the messages that it has sent.
    pub(crate) fn told(&self) -> String {
        let told = |node: &Node<P>| {
            let state = serde_json::to_string(&node.submitter.status().observation);
            let mut sent = node.main.driver.messages().sent;
            sent.retain(|(_, count)| *count > 0);
            let (hindrance, state) =
                (node.hindrance.unwrap_or("ready"), state.expect("it is plain data"));
            format!("{hindrance}: {state}, sent {sent:?}")
        };
        format!("{}: {}", self.me, self.node().map_or("down".to_owned(), told))
    }
}

impl Gateway {
    fn serve_clients(&mut self, now: Moment) {
        if self.woken.is_set() || now >= self.due {
            self.woken.clear();
            let _ = self.server.round(instant(now));
            self.due = now + self.server.timeout(instant(now));
        }
    }
}

/// Two replicas that have not converged, if there are any.
pub(crate) fn differing<P: Subject>(sites: &[Site<P>], among: ReplicaSet) -> Option<String> {
    let sites = || sites.iter().filter(|site| among.contains(site.me));
    let mut pairs = sites().flat_map(|one| sites().map(move |other| (one, other)));
    let (one, other) = pairs.find(|(one, other)| !one.agrees(other))?;
    Some(format!("no convergence: in the end {} and {} show different things", one.me, other.me))
}
