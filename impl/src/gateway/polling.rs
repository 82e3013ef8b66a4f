//! Runs the thread that serves clients. The thread polls the sockets, and reports to the [`Server`]
//! which of them are ready.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use mio::event::Event;
use mio::net::{TcpListener, TcpStream, UdpSocket};
use mio::{Events, Interest, Poll, Token};
use socket2::{SockRef, TcpKeepalive};

use super::borrowing::Borrower;
use super::native::Datagrams;
use super::server::{Ready, Server, Surroundings};
use super::{Config, Counters, GatewayError, Sockets};
use crate::bell::Bell;
use crate::submission::Submitter;
use crate::udp::Udp;

const WAKE: Token = Token(0);
const LISTENER: Token = Token(1);
const NATIVE: Token = Token(2);
const REPLICA: Token = Token(3);

/// The first token for connections.
const FIRST_CONNECTION: usize = 4;

/// The number of new connections after which the others have their turn.
const ACCEPTED_AT_ONCE: usize = 256;

/// Finds clients whose machine has vanished.
const KEEPALIVE: TcpKeepalive =
    TcpKeepalive::new().with_time(Duration::from_secs(60)).with_interval(Duration::from_secs(10));

pub(super) struct Polling {
    poll: Poll,
    pub(super) bell: Arc<Bell>,
    submitter: Submitter,
    listener: Option<TcpListener>,
    /// Whether connections may be waiting: after an error, the system does not report them again.
    has_connections: bool,
    counters: Arc<Counters>,
    server: Server<TcpStream>,
}

impl Polling {
    pub(super) fn new(
        sockets: Sockets,
        config: Config,
        submitter: Submitter,
        (counters, is_stopping): (Arc<Counters>, Arc<AtomicBool>),
    ) -> Result<Self, GatewayError> {
        let io = |what| move |error| GatewayError::Io(what, error);
        let poll = Poll::new().map_err(io("wait for its sockets"))?;
        let bell = Arc::new(Bell::new(poll.registry(), WAKE).map_err(io("be woken"))?);
        let mut listener = None;
        if let Some(socket) = sockets.resp {
            socket.set_nonblocking(true).map_err(io("use its TCP socket"))?;
            let mut socket = TcpListener::from_std(socket);
            let registered = poll.registry().register(&mut socket, LISTENER, Interest::READABLE);
            registered.map_err(io("wait for its TCP socket"))?;
            listener = Some(socket);
        }
        let mut native: Option<Box<dyn Datagrams>> = None;
        if let Some(socket) = sockets.client {
            socket.set_nonblocking(true).map_err(io("use its UDP socket"))?;
            let mut socket = UdpSocket::from_std(socket);
            let registered = poll.registry().register(&mut socket, NATIVE, Interest::READABLE);
            registered.map_err(io("wait for its UDP socket"))?;
            native = Some(Box::new(Udp::new(socket)));
        }
        let port = listener.as_ref().and_then(|socket| socket.local_addr().ok());
        let port = port.map_or(0, |address| address.port());
        let rung = Arc::clone(&bell);
        let wake = Box::new(move || rung.ring());
        let surroundings =
            Surroundings { native, port, wake, counters: Arc::clone(&counters), is_stopping };
        let server = Server::new(config, submitter.clone(), surroundings)?;
        Ok(Self { poll, bell, submitter, listener, has_connections: false, counters, server })
    }

    /// Serves clients until the node stops.
    pub(super) fn run(mut self) {
        let mut events = Events::with_capacity(1024);
        let (mut may_accept, mut borrower) = (false, Borrower::new(REPLICA, Instant::now()));
        loop {
            let due = borrower.rest(self.submitter.loan(), self.poll.registry(), Instant::now());
            let timeout = if self.bell.take() || may_accept {
                Duration::ZERO
            } else {
                self.server.timeout(Instant::now()).min(due.unwrap_or(Duration::MAX))
            };
            match self.poll.poll(&mut events, Some(timeout)) {
                Ok(()) => {}
                Err(error) if error.kind() == ErrorKind::Interrupted => continue,
                // Waiting for sockets has failed, so nothing can be served.
                Err(_) => return,
            }
            self.bell.mute();
            let clients = events.iter().filter(|it| ![WAKE, REPLICA].contains(&it.token())).count();
            let has_events = events.iter().any(|it| it.token() == REPLICA);
            borrower.wake(self.submitter.loan(), clients, has_events, Instant::now());
            // The round reads the mailbox, so answers up to here need no further one.
            self.bell.mute();
            let now = Instant::now();
            events.iter().for_each(|event| self.on_event(event));
            self.counters.set_polled(now);
            may_accept = self.accept(now);
            if self.server.round(now).is_break() {
                return;
            }
            if self.server.is_draining() {
                self.listener = None;
            }
        }
    }

    fn on_event(&mut self, event: &Event) {
        match event.token() {
            WAKE | REPLICA => {}
            LISTENER => self.has_connections = true,
            NATIVE => self.server.expect_datagrams(),
            Token(token) => {
                let ready = Ready {
                    is_readable: event.is_readable() || event.is_read_closed(),
                    is_closed: event.is_read_closed(),
                    is_writable: event.is_writable() || event.is_write_closed(),
                };
                self.server.on_ready((token - FIRST_CONNECTION) as u64, ready);
            }
        }
    }

    /// Accepts waiting connections. Returns whether more may be accepted at once. After an error,
    /// the next round tries again.
    fn accept(&mut self, now: Instant) -> bool {
        for _ in 0..ACCEPTED_AT_ONCE {
            let Some(listener) = self.listener.as_ref().filter(|_| self.has_connections) else {
                return false;
            };
            match listener.accept() {
                Ok((stream, peer)) => {
                    let asked = stream.local_addr().ok().map(|asked| asked.ip());
                    self.server.open(stream, (peer, asked), now, |id, stream| {
                        // Responses are written as a whole, so Nagle's algorithm would only delay
                        // them.
                        stream.set_nodelay(true)?;
                        SockRef::from(&*stream).set_tcp_keepalive(&KEEPALIVE)?;
                        let both = Interest::READABLE | Interest::WRITABLE;
                        self.poll.registry().register(
                            stream,
                            Token(FIRST_CONNECTION + id as usize),
                            both,
                        )
                    });
                }
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) => {
                    self.has_connections = error.kind() != ErrorKind::WouldBlock;
                    return false;
                }
            }
        }
        true
    }
}

impl Datagrams for Udp {
    fn send_to(&self, datagram: &[u8], to: SocketAddr) -> io::Result<usize> {
        self.send(datagram, to)
    }

    fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        self.socket.recv_from(buffer)
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }
}
