//! The simulated cluster: machines, network and time.

pub(crate) mod crowd;
mod faults;
mod locks;
mod session;
mod sharers;

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use holdfast_models::vocabulary::{ClientId, ReplicaId, Reply, Request};
use holdfast_node::config::Cluster;
use holdfast_node::moment::Moment;
use holdfast_node::random::Random;
use holdfast_node::submission::Submission;
use holdfast_node::time;
use holdfast_reference::consistency::History;

use super::client::{Client, Step};
use super::plan::Plan;
use super::reference::Reference;
use super::site::{Site, Stopped};
use super::sockets::{Address, BEGINNING, Sent};
use super::subject::Subject;
use faults::Repair;
use locks::Locks;
use session::Session;
use sharers::Sharers;

pub(crate) struct Simulation<P: Subject> {
    pub(crate) plan: Plan<P>,
    pub(crate) random: Random,
    pub(crate) now: Moment,
    /// When all nodes had started for the first time. The times of a plan count from there.
    pub(crate) began: Moment,
    pub(crate) sites: Vec<Site<P>>,
    /// Native clients, their replies, and their history.
    clients: Vec<Client>,
    mailbox: Arc<Mutex<Vec<(usize, Reply)>>>,
    pub(crate) history: History,
    /// Redis clients, and what the store has to hold by their responses.
    pub(crate) sessions: Vec<Session>,
    pub(crate) reference: Reference,
    locks: Locks,
    sharers: Sharers,
    /// Datagrams that have arrived at the operator.
    pub(crate) for_operator: Vec<Vec<u8>>,
    /// The bytes of all datagrams to gateways.
    pub(crate) forwarded: usize,
    /// The disk that is being put back or replaced: one at a time, as the manual says.
    pub(crate) repair: Option<Repair>,
    /// Whether a peer has taken an old copy for intact.
    pub(crate) was_misled: bool,
    /// Whether faults have ended.
    pub(crate) is_fault_free: bool,
    events: BinaryHeap<Reverse<Event>>,
    /// The number of events so far: it orders events at the same time.
    numbered: u64,
    /// The first violation that was noticed on the way. Time stops there.
    pub(crate) violation: Option<String>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Event {
    at: Moment,
    number: u64,
    what: What,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum What {
    Datagram(Sent),
    /// A request, with the boot of `to` that has issued its number.
    Request {
        to: usize,
        boot: Option<u64>,
        client: ClientId,
        request: Request,
    },
    Reply {
        client: usize,
        reply: Reply,
    },
    Fault(usize),
    /// The next step of the repair of a disk.
    Repair,
    Start(usize),
    /// The end of a sync that a replica began in one run of its process.
    Synced {
        site: usize,
        run: u64,
    },
    Client(usize),
    Session(usize),
    Locker(usize),
    Sharer(usize),
}

thread_local! {
    /// The time of all runs on this thread.
    pub(crate) static SIMULATED: Cell<Duration> = const { Cell::new(Duration::ZERO) };
    /// The number of histories on this thread that the reference could not decide.
    pub(crate) static UNDECIDED: Cell<usize> = const { Cell::new(0) };
}

/// Datagrams that arrive within such a span are handled together, as on a node.
const SPAN: Duration = Duration::from_micros(200);

/// The maximum durations of most syncs, and of the others.
const FAST_SYNC: Duration = Duration::from_millis(1);
const SLOW_SYNC: Duration = Duration::from_millis(300);

/// The time limit for the first start of all nodes.
const STARTED_WITHIN: Duration = Duration::from_secs(20);

impl<P: Subject> Simulation<P> {
    /// A cluster whose nodes have just started.
    pub(crate) fn new(plan: &Plan<P>) -> Self {
        let mut random = Random::new(plan.seed);
        let (count, cluster) = (plan.policy.replicas(), Arc::new(cluster(plan)));
        let site = |id| Site::new(id, plan, Arc::clone(&cluster), &mut random);
        let client = |(id, script): (usize, &Vec<_>)| {
            let first = if P::ALL_ARE_ASKED { id as u8 % count } else { 0 };
            let coordination = plan.policy.service().coordination;
            Client::new(
                ClientId(id as u64),
                script.clone(),
                (ReplicaId(first), count),
                coordination,
            )
        };
        let mut simulation = Self {
            plan: plan.clone(),
            sites: (0..count).map(site).collect(),
            random,
            now: BEGINNING,
            began: BEGINNING,
            clients: plan.clients.iter().enumerate().map(client).collect(),
            mailbox: Arc::default(),
            history: History::new(plan.clients.len()),
            sessions: plan.sessions.iter().map(Session::new).collect(),
            reference: Reference::default(),
            locks: Locks::new(plan),
            sharers: Sharers::new(plan),
            for_operator: Vec::new(),
            forwarded: 0,
            repair: None,
            was_misled: false,
            is_fault_free: false,
            events: BinaryHeap::new(),
            numbered: 0,
            violation: None,
        };
        (0..usize::from(count)).for_each(|site| simulation.start(site));
        if !simulation.run_until(STARTED_WITHIN, |simulation| {
            simulation.sites.iter().all(|site| site.boot().is_some())
        }) {
            simulation.violate("no start: a new cluster does not begin".to_owned());
        }
        simulation.began = simulation.now;
        for (index, (at, _)) in plan.faults.iter().enumerate() {
            simulation.after(*at, What::Fault(index));
        }
        (0..plan.clients.len()).for_each(|client| simulation.after(SPAN, What::Client(client)));
        (0..plan.sessions.len()).for_each(|session| simulation.after(SPAN, What::Session(session)));
        (0..plan.lockers).for_each(|locker| simulation.after(SPAN, What::Locker(locker)));
        (0..plan.sharers).for_each(|sharer| simulation.after(SPAN, What::Sharer(sharer)));
        simulation
    }

    /// Runs until every native client is done, for at most `limit`. Returns whether all are.
    pub(crate) fn run(&mut self, limit: Duration) -> bool {
        self.run_until(limit, |Self { clients, now, .. }| {
            clients.iter_mut().all(|client| matches!(client.step(*now), Step::Done))
        })
    }

    /// Runs for `duration`.
    pub(crate) fn settle(&mut self, duration: Duration) {
        self.run_until(duration, |_| false);
    }

    /// Runs until a condition holds, for at most `limit`. Returns whether it holds.
    pub(crate) fn run_until(
        &mut self,
        limit: Duration,
        mut is_so: impl FnMut(&mut Self) -> bool,
    ) -> bool {
        let until = self.now + limit;
        while self.now < until && self.violation.is_none() {
            if is_so(self) {
                return true;
            }
            self.advance(until);
        }
        // So that loops with a deadline end.
        self.now = self.now.max(until);
        false
    }

    /// Notes a violation, unless there is an earlier one. Its words up to the first colon are its
    /// kind.
    pub(crate) fn violate(&mut self, reason: String) {
        let sites: Vec<_> = self.sites.iter().map(Site::told).collect();
        let at = self.now - self.began;
        self.violation
            .get_or_insert_with(|| format!("{reason}\nafter {at:.1?}:\n  {}", sites.join("\n  ")));
    }

    fn advance(&mut self, until: Moment) {
        let event = self.events.peek().map(|Reverse(event)| event.at);
        let next = self.sites.iter().filter_map(Site::deadline).chain(event).min().unwrap_or(until);
        let next = next.clamp(self.now, until) + SPAN;
        SIMULATED.set(SIMULATED.get() + (next - self.now));
        self.now = next;
        while self.events.peek().is_some_and(|Reverse(event)| event.at <= self.now) {
            if let Some(Reverse(event)) = self.events.pop() {
                self.happen(event.what);
            }
        }
        for site in 0..self.sites.len() {
            if self.sites[site].deadline().is_some_and(|due| due <= self.now) {
                self.work(site);
            }
        }
        (0..self.sessions.len()).for_each(|session| self.read_responses(session));
        (0..self.plan.lockers).for_each(|locker| self.read_lock(locker));
        (0..self.plan.sharers).for_each(|sharer| self.read_shared(sharer));
    }

    pub(crate) fn after(&mut self, duration: Duration, what: What) {
        self.numbered += 1;
        let (at, number) = (self.now + duration, self.numbered);
        self.events.push(Reverse(Event { at, number, what }));
    }

    fn happen(&mut self, what: What) {
        match what {
            What::Datagram(sent) if self.is_cut(&sent) => {}
            What::Datagram(sent) => match sent.to.site() {
                Some(site) => self.sites[site].receive(sent),
                None => self.for_operator.push(sent.bytes),
            },
            What::Request { to, boot, client, request } => {
                let own_only = self.clients[client.0 as usize].is_coordinated(&request);
                if own_only && self.sites[to].boot() != boot {
                    // A gateway refuses numbers from before a restart, too.
                    return;
                }
                let (mailbox, index) = (Arc::clone(&self.mailbox), client.0 as usize);
                let answer = Box::new(move |reply, _| {
                    mailbox.lock().expect("there is one thread").push((index, reply));
                });
                self.sites[to].submit(Submission { client, request, answer, after: None });
            }
            What::Reply { client, reply } => {
                if let Some((record, outcome)) =
                    self.clients[client].hear(reply, self.plan.duplicated > 0)
                {
                    self.history.complete(record, outcome);
                    if P::REST.is_zero() {
                        self.go_on(client);
                    } else {
                        self.after(P::REST, What::Client(client));
                    }
                }
            }
            What::Fault(_) if self.is_fault_free => {}
            What::Fault(index) => self.fail(self.plan.faults[index].1),
            What::Repair => self.go_on_repairing(),
            What::Start(site) => self.start(site),
            What::Synced { site, run } => self.sites[site].end_sync(run),
            What::Client(client) => self.go_on(client),
            What::Session(session) => self.send_commands(session),
            What::Locker(locker) => self.use_lock(locker),
            What::Sharer(sharer) => self.share(sharer),
        }
    }

    /// Executes the next step of a native client.
    fn go_on(&mut self, index: usize) {
        let now = self.now;
        let (target, request) = match self.clients[index].step(now) {
            Step::Invoke(operation) => {
                let record = self.history.invoke(index, operation);
                let (target, request) = self.clients[index].ask(record, now);
                self.clients[index].numbered = self.sites[usize::from(target.0)].boot();
                (target, request)
            }
            Step::Ask(target, request) => (target, request),
            Step::Wait(_) | Step::Done => return,
        };
        let to = usize::from(target.0);
        let client = self.clients[index].id;
        let boot = self.clients[index].numbered;
        for delay in self.delays() {
            self.after(delay, What::Request { to, boot, client, request: request.clone() });
        }
        if let Step::Wait(until) = self.clients[index].step(now) {
            self.after(until - now, What::Client(index));
        }
    }

    /// Puts a datagram on the network.
    pub(crate) fn send(&mut self, sent: Sent) {
        self.forwarded += if matches!(sent.to, Address::Gateway(_)) { sent.bytes.len() } else { 0 };
        let out = sent.from.site().map_or(Duration::ZERO, |site| self.plan.distances[site].0);
        let back = sent.to.site().map_or(Duration::ZERO, |site| self.plan.distances[site].1);
        let link = sent.to.site().map(|site| &mut self.sites[site].link);
        let queued = link.map_or(Some(Duration::ZERO), |it| it.carry(sent.bytes.len(), self.now));
        let Some(queued) = queued else { return };
        for delay in self.delays() {
            self.after(out + back + queued + delay, What::Datagram(sent.clone()));
        }
    }

    fn is_cut(&self, Sent { from, to, .. }: &Sent) -> bool {
        let sender = from.site().map(|site| &self.sites[site]);
        sender.is_some_and(|sender| self.now < sender.mute_until)
            || to.site().is_some_and(|to| {
                self.now < self.sites[to].deaf_until
                    || sender.is_some_and(|sender| self.now < sender.cut_to[to])
            })
    }

    /// The random delays of a datagram that is sent now: none if it is lost, two if it is
    /// duplicated.
    fn delays(&mut self) -> Vec<Duration> {
        let Plan { lost, duplicated, slow, .. } = self.plan;
        let random = &mut self.random;
        if !self.is_fault_free && random.per_mille(lost) {
            return Vec::new();
        }
        let copies = 1 + u64::from(random.per_mille(duplicated));
        let delay = |_| {
            // Most datagrams are fast, and overtake slow ones.
            let longest = if random.per_mille(900) { slow / 10 } else { slow };
            Duration::from_nanos(20_000 + random.below(longest.as_nanos() as u64 + 1))
        };
        (0..copies).map(delay).collect()
    }

    fn sync_time(&mut self) -> Duration {
        let longest =
            if self.random.per_mille(self.plan.slow_syncs) { SLOW_SYNC } else { FAST_SYNC };
        Duration::from_nanos(self.random.below(longest.as_nanos() as u64))
    }

    pub(crate) fn start(&mut self, site: usize) {
        let salt = self.random.next();
        if let Err(stopped) = self.sites[site].start(self.now, salt) {
            self.on_stopped(site, stopped);
        }
    }

    fn on_stopped(&mut self, site: usize, stopped: Stopped) {
        match stopped {
            Stopped::Failed => {
                let (damage, down) = self.sites[site].after_failure;
                self.sites[site].crash(damage, &mut self.random);
                self.after(down, What::Start(site));
            }
            Stopped::Refused(reason) => self.violate(format!("no start: replica {site}: {reason}")),
            Stopped::Doubted(evidence) => {
                self.violate(format!("false doubt: replica {site} has a whole disk: {evidence}"));
            }
        }
    }

    /// Lets a node work, and sends its messages.
    fn work(&mut self, site: usize) {
        let mut sent = Vec::new();
        if let Err(stopped) = self.sites[site].work(self.now, &mut self.random, &mut sent) {
            self.on_stopped(site, stopped);
        }
        self.excuse_old_copy(site);
        if self.sites[site].begins_sync() {
            let after = self.sync_time() + self.sites[site].take_writing_time();
            self.after(after, What::Synced { site, run: self.sites[site].runs });
        }
        sent.into_iter().for_each(|sent| self.send(sent));
        let replies = std::mem::take(&mut *self.mailbox.lock().expect("there is one thread"));
        for (client, reply) in replies {
            for delay in self.delays() {
                self.after(delay, What::Reply { client, reply: reply.clone() });
            }
        }
    }
}

impl<P: Subject> Drop for Simulation<P> {
    fn drop(&mut self) {
        time::simulate(None);
    }
}

/// The name of every simulated cluster.
pub(crate) const NAME: &str = "simulated";

/// The cluster file of a plan.
pub(crate) fn cluster<P: Subject>(plan: &Plan<P>) -> Cluster {
    let mut text = format!("name = \"{NAME}\"\nprotocol = \"single-leader\"\nkey = \"unused\"\n");
    for id in (0..plan.policy.replicas()).map(ReplicaId) {
        let (peers, client) = (Address::Replica(id).socket(), Address::Gateway(id).socket());
        text +=
            &format!("[[replicas]]\nid = {}\npeers = \"{peers}\"\nclient = \"{client}\"\n", id.0);
    }
    let usual = Cluster::parse(Path::new("simulated.toml"), &text).expect("it is valid");
    Cluster { protocol: plan.policy.protocol(), timers: plan.timers, limits: plan.limits, ..usual }
}
