//! Implements the logic that serves clients: it manages their connections, answers and deadlines.
//! It never blocks and has no thread of its own, so a simulation can run it too.

mod pressure;
mod turns;
mod users;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::{self, Read, Write};
use std::net::{IpAddr, SocketAddr};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use super::budget::Budget;
use super::connection::Connection;
use super::counters::{Counter, Counters};
use super::mailbox::{Looking, Mailbox, Notification};
use super::native::{Datagrams, Native};
use super::requests::Requests;
use super::wanted::{Finished, Owner};
use super::work::Work;
use super::{Config, GatewayError};
use crate::access::is_near;
use crate::config::ConfigError;
use crate::hosted::Listed;
use crate::native::{Attempts, Body, Failure, MAX_DATAGRAM, Next};
use crate::submission::{Announcer, Submitter};
use crate::tls::Stream;
use crate::{refusals, time};

/// The longest sleep, in case a wake-up failed.
const LONGEST_SLEEP: Duration = Duration::from_secs(1);

/// The driver gets operations of several connections together, up to this number: it handles them
/// with one sync.
const AT_ONCE: usize = 64;

/// How long one kind of work may go on before the others have their turn.
const SLICE: Duration = Duration::from_millis(20);

/// A turn that takes longer than this is costly. A script gets 5 ms before it leaves the thread.
const COSTLY: Duration = Duration::from_millis(4);

/// The number of turns after a costly one for which a connection waits in the second queue. One
/// command can take several turns, of which only one is costly.
const PENALTY: u8 = 8;

/// How often the progress of followers is checked for `WAIT`.
const LOOK_AT_FOLLOWERS: Duration = Duration::from_millis(5);

/// The answer to clients of other machines while no access is configured.
const DENIED: &[u8] =
    b"-DENIED no users are set up, so that only clients on the machine of the node are served. \
    Name a file of users under [clients] of the cluster file: see spec-docs/guide/first-cluster.md\r\n";

/// What a server shares with the loop that runs it.
pub struct Surroundings {
    /// The socket of the native protocol.
    pub native: Option<Box<dyn Datagrams>>,
    /// The port of the Redis protocol.
    pub port: u16,
    /// Asks for a [round](Server::round), from the driver's thread.
    pub wake: Announcer,
    /// The counters that the admin pages export.
    pub counters: Arc<Counters>,
    /// Set once the driver has ended.
    pub is_stopping: Arc<AtomicBool>,
}

/// The readiness events of a connection's socket.
#[derive(Clone, Copy, Debug)]
pub struct Ready {
    /// The socket may have data to read.
    pub is_readable: bool,
    /// The client has closed its side.
    pub is_closed: bool,
    /// The socket may accept data.
    pub is_writable: bool,
}

/// A gateway whose connections are sockets of type `S`, which do not block.
pub struct Server<S> {
    is_stopping: Arc<AtomicBool>,
    /// When a stopping gateway closes all connections.
    stops_at: Option<Instant>,
    connections: BTreeMap<u64, Connection<S>>,
    next_connection: u64,
    /// Connections that have work now. Those with a recent costly turn have the second queue, so
    /// that the others do not wait for all of them.
    active: [VecDeque<u64>; 2],
    /// Connections that wait for followers.
    waiting: Vec<u64>,
    /// Connections that wait for room for a long response.
    crowded: BTreeSet<u64>,
    /// Connections whose clients have not logged in.
    strangers: BTreeSet<u64>,
    /// Commands that have got the local store, and wait for their turn to read it.
    stores: VecDeque<(Looking, Option<Listed>)>,
    /// Answers that wait for their lanes, which may run scripts on them, and the time until which
    /// lanes get answers in this round.
    for_lanes: VecDeque<Finished>,
    lanes_until: Instant,
    work: Work,
    /// Whether datagrams may be waiting although the system reports no new ones.
    has_datagrams: bool,
    swept: Instant,
    /// Whether all connections were ended since the node was last ready.
    has_dismissed_all: bool,
    budget: Budget,
    /// When the file of users is read next, and its digest or error at the last time.
    users_due: Instant,
    users_read: Option<Result<u64, ConfigError>>,
    chunk: Box<[u8]>,
    datagram: Box<[u8; MAX_DATAGRAM]>,
}

impl<S: Read + Write> Server<S> {
    /// A server without connections.
    ///
    /// # Errors
    /// If the node was started too often.
    pub fn new(
        config: Config,
        submitter: Submitter,
        Surroundings { native, port, wake, counters, is_stopping }: Surroundings,
    ) -> Result<Self, GatewayError> {
        let mailbox = Mailbox::new(wake, &submitter);
        let me = submitter.status().replica;
        let coordination = config.service.coordination;
        let shared = || (submitter.clone(), Arc::clone(&mailbox), Arc::clone(&counters));
        let (to, notifications, counts) = shared();
        let native = Native::new(me, native, (coordination, &config), to, notifications, counts);
        let (to, notifications, counts) = shared();
        let requests = Requests::new(me, &config, to, notifications, counts);
        let budget = Budget::new(config.unread);
        let work = Work::new(config, submitter, mailbox, counters, native, requests, port)?;
        Ok(Self {
            is_stopping,
            stops_at: None,
            connections: BTreeMap::new(),
            next_connection: 1,
            active: Default::default(),
            waiting: Vec::new(),
            crowded: BTreeSet::new(),
            strangers: BTreeSet::new(),
            stores: VecDeque::new(),
            for_lanes: VecDeque::new(),
            lanes_until: time::now(),
            work,
            has_datagrams: false,
            swept: time::now(),
            has_dismissed_all: false,
            budget,
            users_due: time::now(),
            users_read: None,
            chunk: vec![0; 16 << 10].into(),
            datagram: Box::new([0; MAX_DATAGRAM]),
        })
    }

    /// Does pending work, with one slice of time for each queue of connections. Returns `Break`
    /// once the gateway has stopped.
    pub fn round(&mut self, now: Instant) -> ControlFlow<()> {
        self.work.look_at_status();
        self.has_dismissed_all &= self.work.is_cut_off();
        self.work.counters.set_open(self.connections.len());
        self.look_at_users(now);
        self.on_notifications(now);
        self.read_stores(now);
        if self.has_datagrams {
            self.on_datagrams(now);
        }
        self.work.on_time(now);
        self.work.native.flush(now);
        self.lanes_until = time::now() + SLICE;
        self.deliver(now);
        (0..self.active.len()).for_each(|queue| self.give_turns(queue, now));
        self.look_at_followers(now);
        if now >= self.swept + LONGEST_SLEEP {
            self.sweep(now);
        }
        self.look_at_room();
        let has_stopped = self.stop_if_asked(now);
        self.work.requests.wake_for(1);
        if has_stopped { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }

    /// Gives turns to the connections in one queue, for one slice.
    fn give_turns(&mut self, queue: usize, now: Instant) {
        let mut began = time::now();
        let until = began + SLICE;
        for _ in 0..self.active[queue].len() {
            let Some(id) = self.active[queue].pop_front() else { break };
            self.give_turn(id, now);
            self.relieve();
            self.work.requests.wake_for(AT_ONCE);
            let ended = time::now();
            if let Some(connection) = self.connections.get_mut(&id) {
                let left = connection.penalty.saturating_sub(1);
                connection.penalty = if ended > began + COSTLY { PENALTY } else { left };
            }
            if ended > until {
                break;
            }
            began = ended;
        }
    }

    /// Whether the gateway is stopping, and takes no more connections.
    pub(super) const fn is_draining(&self) -> bool {
        self.stops_at.is_some()
    }

    /// The time until the next round, unless something happens before.
    #[must_use]
    pub fn timeout(&self, now: Instant) -> Duration {
        let has_turns = self.active.iter().any(|queue| !queue.is_empty());
        if has_turns || !self.stores.is_empty() || !self.for_lanes.is_empty() || self.has_datagrams
        {
            return Duration::ZERO;
        }
        let until = |at: Instant| at.saturating_duration_since(now);
        let mut timeout = self.work.next_due().map_or(LONGEST_SLEEP, until).min(LONGEST_SLEEP);
        if !self.waiting.is_empty() {
            timeout = timeout.min(LOOK_AT_FOLLOWERS);
        }
        if self.work.config.users_file.is_some() {
            timeout = timeout.min(until(self.users_due));
        }
        self.stops_at.map_or(timeout, |at| timeout.min(until(at)))
    }

    /// Notes that datagrams have arrived at the socket of the native protocol.
    pub const fn expect_datagrams(&mut self) {
        self.has_datagrams = true;
    }

    /// Notes what the socket of a connection is ready for.
    pub fn on_ready(&mut self, id: u64, ready: Ready) {
        if let Some(connection) = self.connections.get_mut(&id) {
            connection.is_readable |= ready.is_readable;
            connection.is_closed |= ready.is_closed;
            connection.is_writable |= ready.is_writable;
            self.activate(id);
        }
    }

    fn activate(&mut self, id: u64) {
        if let Some(connection) = self.connections.get_mut(&id)
            && !std::mem::replace(&mut connection.is_active, true)
        {
            self.active[usize::from(connection.penalty > 0)].push_back(id);
        }
    }

    /// Takes or refuses a connection from `peer` to the address `asked`. `register` gets its id
    /// before it is used.
    pub fn open(
        &mut self,
        mut stream: S,
        (peer, asked): (SocketAddr, Option<IpAddr>),
        now: Instant,
        register: impl FnOnce(u64, &mut S) -> io::Result<()>,
    ) {
        if let Some(reason) = self.work.config.guard().refuses_redis(is_near(peer.ip(), asked)) {
            refusals::warn_rarely(Some(peer), reason);
            return self.refuse(stream, DENIED);
        }
        if !self.make_room() {
            return self.refuse(stream, b"-ERR max number of clients reached\r\n");
        }
        let id = self.next_connection;
        self.next_connection += 1;
        if register(id, &mut stream).is_err() {
            return;
        }
        let certificates = self.work.config.certificates.as_deref();
        let Ok(stream) = Stream::accept(stream, certificates) else { return };
        self.work.counters.count(Counter::Connections);
        let connection = Connection::new(
            id,
            stream,
            (peer, asked),
            (&self.work.config, &self.work.scripts, self.work.submitter.reads_may_lag()),
            now,
        );
        self.connections.insert(id, connection);
        self.count(id);
        self.activate(id);
    }

    /// Refuses a connection, with an answer unless its client expects TLS.
    fn refuse(&self, mut stream: S, answer: &[u8]) {
        self.work.counters.count(Counter::ConnectionsRefused);
        if self.work.config.certificates.is_none() {
            // Best effort: the connection is refused anyway.
            let _ = stream.write(answer);
        }
    }

    fn on_notifications(&mut self, now: Instant) {
        for notification in self.work.mailbox.take() {
            match notification {
                Notification::Answer(client, reply, found) => {
                    self.work.on_own_answer(client, (reply, found), now)
                }
                Notification::Native(to, client, reply, is_update) => {
                    self.work.native.answer(to, client, reply, is_update);
                }
                Notification::Stray(client, reply) => self.work.on_stray(client, reply, now),
                Notification::Store(looking, store) => self.stores.push_back((looking, store)),
                Notification::Scanned(scan) => self.work.on_scanned(scan, now),
                Notification::Ran(lane, ran) => self.work.lanes.on_ran(lane, *ran, now),
            }
        }
    }

    /// Continues commands such as `SCAN`, each of which may take milliseconds.
    fn read_stores(&mut self, now: Instant) {
        let until = time::now() + SLICE;
        while let Some((looking, store)) = self.stores.pop_front_if(|_| time::now() <= until) {
            let (id, place) = (looking.connection, looking.place);
            if let Some(connection) = self.connections.get_mut(&id)
                && let Some(plan) = self.work.looks.on_store(looking, store.as_ref(), now)
            {
                connection.pipeline.restart(place, plan, None);
                self.activate(id);
            }
        }
    }

    fn on_datagrams(&mut self, now: Instant) {
        let Work { native, ids, requests, .. } = &mut self.work;
        let mut answers = Vec::new();
        self.has_datagrams = native.receive(ids, &mut self.datagram, |_, body| answers.push(body));
        for answer in answers {
            match answer {
                Body::Answer { from, client, reply } => {
                    let place = ids.place(client);
                    if !requests.is_asked_elsewhere(place) {
                        native.hand_in(client, reply.clone());
                    }
                    requests.on_answer(place, from, (reply, None), native, now);
                }
                Body::Busy { client, request, .. } => {
                    let next = |attempts: &mut Attempts| attempts.on_busy(now);
                    requests.on_no_answer(ids.place(client), request, next, native, now);
                }
                Body::TooLong { client, request, .. } => {
                    let next = |_: &mut Attempts| Next::Finish(Err(Failure::AnswerTooLong));
                    requests.on_no_answer(ids.place(client), request, next, native, now);
                }
                // Ignored: requests are answered where they are received.
                Body::Open { .. }
                | Body::Opened { .. }
                | Body::Stranger { .. }
                | Body::Ask { .. }
                | Body::AskAfter { .. }
                | Body::Piece { .. }
                | Body::Received { .. } => {}
            }
        }
    }

    /// Gives finished operations to their connections.
    fn deliver(&mut self, now: Instant) {
        loop {
            let has_time = |_: &mut _| time::now() <= self.lanes_until;
            while let Some(finished) = self.for_lanes.pop_front_if(has_time) {
                self.work.lanes.on_finished(finished, now);
            }
            self.work.ask_for_lanes(now);
            for (job_id, ended) in self.work.lanes.take_ended() {
                let id = job_id.connection;
                if let Some(connection) = self.connections.get_mut(&id) {
                    self.work.on_ended(connection, job_id, ended);
                    self.activate(id);
                }
            }
            let finished = self.work.requests.finished(&self.work.ids, &self.work.native, now);
            if finished.is_empty() {
                return;
            }
            for finished in finished {
                let id = finished.owner.connection;
                if finished.owner == Owner::SWEEP {
                    self.work.sweep.on_finished(finished.answered.is_ok(), now);
                } else if finished.owner.is_lane() {
                    self.for_lanes.push_back(finished);
                } else if let Some(connection) = self.connections.get_mut(&id) {
                    self.work.on_finished(connection, finished, now);
                    self.activate(id);
                }
            }
        }
    }
}
