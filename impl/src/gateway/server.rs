//! The gateway's thread: it waits for sockets, answers and deadlines.

mod turns;

use std::collections::{HashMap, VecDeque};
use std::io::{ErrorKind, Write};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant, SystemTime};

use mio::event::Event;
use mio::net::{TcpListener, TcpStream, UdpSocket};
use mio::{Events, Interest, Poll, Token, Waker};

use super::connection::Connection;
use super::counters::{Counter, Counters};
use super::mailbox::{Letter, Mailbox};
use super::native::Native;
use super::requests::Requests;
use super::work::Work;
use super::{Config, GatewayError, Sockets, is_near};
use crate::native::{Attempts, Body, Failure, MAX_DATAGRAM, Next};
use crate::submission::Submitter;
use crate::tls::Stream;

const WAKE: Token = Token(0);
const LISTENER: Token = Token(1);
const NATIVE: Token = Token(2);
/// The first token for connections.
const FIRST_CONNECTION: usize = 3;

/// The longest sleep, in case a wake-up failed.
const LONGEST_SLEEP: Duration = Duration::from_secs(1);

/// The driver gets operations of several connections together, up to this number: it handles them with one sync.
const AT_ONCE: usize = 64;

/// How often the progress of followers is checked for `WAIT`.
const LOOK_AT_FOLLOWERS: Duration = Duration::from_millis(5);

/// The answer to clients of other machines while no access is configured.
const DENIED: &[u8] =
    b"-DENIED no users are set up, so that only clients on the machine of the node are served. \
    Name a file of users under [clients] of the cluster file: see running.md\r\n";

pub(super) struct Server {
    poll: Poll,
    waker: Arc<Waker>,
    is_stopping: Arc<AtomicBool>,
    /// When a stopping gateway closes all connections.
    stops_at: Option<Instant>,
    listener: Option<TcpListener>,
    connections: HashMap<u64, Connection>,
    next_connection: u64,
    /// Connections that have work now.
    active: VecDeque<u64>,
    /// Connections that wait for followers.
    waiting: Vec<u64>,
    work: Work,
    /// Whether datagrams may be waiting although the system reports no new ones.
    has_datagrams: bool,
    swept: Instant,
    /// Unread responses beyond the guaranteed buffers, in bytes.
    unread: usize,
    /// The modification time of the file of users.
    users_changed: Option<SystemTime>,
    chunk: Box<[u8]>,
    datagram: Box<[u8; MAX_DATAGRAM]>,
}

impl Server {
    pub(super) fn new(
        sockets: Sockets,
        config: Config,
        submitter: Submitter,
        (counters, is_stopping): (Arc<Counters>, Arc<AtomicBool>),
    ) -> Result<Self, GatewayError> {
        let io = |what| move |error| GatewayError::Io(what, error);
        let poll = Poll::new().map_err(io("wait for its sockets"))?;
        let waker = Waker::new(poll.registry(), WAKE).map_err(io("be woken"))?;
        let waker = Arc::new(waker);
        let mailbox = Mailbox::new(Arc::clone(&waker), &submitter);
        let mut listener = None;
        if let Some(socket) = sockets.resp {
            socket.set_nonblocking(true).map_err(io("use its TCP socket"))?;
            let mut socket = TcpListener::from_std(socket);
            let registered = poll.registry().register(&mut socket, LISTENER, Interest::READABLE);
            registered.map_err(io("wait for its TCP socket"))?;
            listener = Some(socket);
        }
        let mut native = None;
        if let Some(socket) = sockets.client {
            socket.set_nonblocking(true).map_err(io("use its UDP socket"))?;
            let mut socket = UdpSocket::from_std(socket);
            let registered = poll.registry().register(&mut socket, NATIVE, Interest::READABLE);
            registered.map_err(io("wait for its UDP socket"))?;
            native = Some(socket);
        }
        let me = submitter.status().replica;
        let (deadline, coordination) = (config.deadline, config.service.coordination);
        let longest = config.longest_value;
        let shared = || (submitter.clone(), Arc::clone(&mailbox), Arc::clone(&counters));
        let (to, letters, counts) = shared();
        let native = Native::new(me, native, (coordination, &config), to, letters, counts);
        let (to, letters, counts) = shared();
        let requests = Requests::new(me, (deadline, coordination, longest), to, letters, counts);
        let port = listener.as_ref().and_then(|socket| socket.local_addr().ok());
        let port = port.map_or(0, |address| address.port());
        let work = Work::new(config, submitter, mailbox, counters, native, requests, port)?;
        Ok(Self {
            poll,
            waker,
            is_stopping,
            stops_at: None,
            listener,
            connections: HashMap::new(),
            next_connection: 1,
            active: VecDeque::new(),
            waiting: Vec::new(),
            work,
            has_datagrams: false,
            swept: Instant::now(),
            unread: 0,
            users_changed: None,
            chunk: vec![0; 16 << 10].into(),
            datagram: Box::new([0; MAX_DATAGRAM]),
        })
    }

    pub(super) fn waker(&self) -> Arc<Waker> {
        Arc::clone(&self.waker)
    }

    /// Serves clients until the node stops.
    pub(super) fn run(mut self) {
        let mut events = Events::with_capacity(1024);
        loop {
            self.work.requests.wake_for(1);
            let timeout = self.timeout(Instant::now());
            match self.poll.poll(&mut events, Some(timeout)) {
                Ok(()) => {}
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                // Waiting for sockets has failed, so nothing can be served.
                Err(_) => return,
            }
            let now = Instant::now();
            self.work.look_at_status();
            self.work.counters.set_open(self.connections.len());
            for event in &events {
                self.on_event(event, now);
            }
            self.on_letters(now);
            if self.has_datagrams {
                self.on_datagrams(now);
            }
            self.work.on_time(now);
            self.work.native.flush(now);
            self.deliver(now);
            for _ in 0..self.active.len() {
                let Some(id) = self.active.pop_front() else { break };
                self.give_turn(id, now);
                self.work.requests.wake_for(AT_ONCE);
            }
            self.look_at_followers(now);
            if now >= self.swept + LONGEST_SLEEP {
                self.sweep(now);
            }
            if self.stop_if_asked(now) {
                return;
            }
        }
    }

    fn timeout(&self, now: Instant) -> Duration {
        if !self.active.is_empty() || self.has_datagrams {
            return Duration::ZERO;
        }
        let until = |at: Instant| at.saturating_duration_since(now);
        let mut timeout = self.work.next_due().map_or(LONGEST_SLEEP, until).min(LONGEST_SLEEP);
        if !self.waiting.is_empty() {
            timeout = timeout.min(LOOK_AT_FOLLOWERS);
        }
        self.stops_at.map_or(timeout, |at| timeout.min(until(at)))
    }

    fn on_event(&mut self, event: &Event, now: Instant) {
        match event.token() {
            WAKE => {}
            LISTENER => self.accept(now),
            NATIVE => self.has_datagrams = true,
            Token(token) => {
                let id = (token - FIRST_CONNECTION) as u64;
                if let Some(connection) = self.connections.get_mut(&id) {
                    connection.is_readable |= event.is_readable() || event.is_read_closed();
                    connection.is_closed |= event.is_read_closed();
                    connection.is_writable |= event.is_writable() || event.is_write_closed();
                    self.activate(id);
                }
            }
        }
    }

    fn activate(&mut self, id: u64) {
        if let Some(connection) = self.connections.get_mut(&id)
            && !std::mem::replace(&mut connection.is_active, true)
        {
            self.active.push_back(id);
        }
    }

    /// Accepts all waiting connections. After an error, the next sweep tries again.
    fn accept(&mut self, now: Instant) {
        while let Some(listener) = &self.listener {
            match listener.accept() {
                Ok((stream, peer)) => self.open(stream, peer, now),
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(_) => return,
            }
        }
    }

    fn open(&mut self, mut stream: TcpStream, peer: SocketAddr, now: Instant) {
        if self.connections.len() >= self.work.config.connections {
            self.refuse(stream, b"-ERR max number of clients reached\r\n");
            return;
        }
        let asked = stream.local_addr().ok().map(|asked| asked.ip());
        if self.work.config.is_guarded && !is_near(peer.ip(), asked) {
            self.refuse(stream, DENIED);
            return;
        }
        let id = self.next_connection;
        self.next_connection += 1;
        let both = Interest::READABLE | Interest::WRITABLE;
        let token = Token(FIRST_CONNECTION + id as usize);
        // Responses are written as a whole, so Nagle's algorithm would only delay them.
        let is_ready = stream.set_nodelay(true).is_ok();
        if !is_ready || self.poll.registry().register(&mut stream, token, both).is_err() {
            return;
        }
        let certificates = self.work.config.certificates.as_deref();
        let Ok(stream) = Stream::accept(stream, certificates) else { return };
        self.work.counters.count(Counter::Connections);
        let connection = Connection::new(id, stream, peer, &self.work.config, now);
        self.connections.insert(id, connection);
        self.activate(id);
    }

    /// Refuses a connection, with an answer unless its client expects TLS.
    fn refuse(&self, mut stream: TcpStream, answer: &[u8]) {
        self.work.counters.count(Counter::ConnectionsRefused);
        if self.work.config.certificates.is_none() {
            // Best effort: the connection is refused anyway.
            let _ = stream.write(answer);
        }
    }

    fn on_letters(&mut self, now: Instant) {
        for letter in self.work.mailbox.take() {
            match letter {
                Letter::Answer(client, reply) => self.work.on_own_answer(client, reply, now),
                Letter::Native(to, client, reply, is_update) => {
                    self.work.native.answer(to, client, reply, is_update);
                }
                Letter::Stray(client, reply) => self.work.on_stray(client, reply, now),
                Letter::Store(id, place, look, store) => {
                    if let Some(connection) = self.connections.get_mut(&id) {
                        self.work.on_store(connection, place, &look, store.as_ref());
                        self.activate(id);
                    }
                }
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
                    requests.on_answer(place, from, reply, native, now);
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
                | Body::Piece { .. }
                | Body::Received { .. } => {}
            }
        }
    }

    /// Gives finished operations to their connections.
    fn deliver(&mut self, now: Instant) {
        loop {
            let finished = self.work.requests.finished();
            if finished.is_empty() {
                return;
            }
            for finished in finished {
                let id = finished.owner.connection;
                if let Some(connection) = self.connections.get_mut(&id) {
                    self.work.on_finished(connection, finished, now);
                    self.activate(id);
                }
            }
        }
    }
}
