//! The gateway, which serves clients on one thread: the Redis protocol over TCP, and the native
//! protocol over UDP.
//!
//! To the replicas, the gateway is itself a client. It submits operations to its own node, under
//! client ids that it owns. If another replica is the leader, it forwards the operations there by
//! the native protocol. So every node answers every command, with the same result.
//!
//! All resources are bounded: connections, unanswered commands, unread responses, queued
//! operations, and the replicas' client table. At a limit, the node either answers `BUSY`, which
//! means that nothing was changed, or stops reading from the connection.

mod admission;
mod borrowing;
mod budget;
mod chains;
mod clients;
mod connection;
mod counters;
mod lanes;
mod latencies;
mod scans;
mod mailbox;
mod native;
mod pipeline;
mod polling;
mod requests;
mod seals;
mod server;
mod shared_reads;
mod sweep;
mod unsupported;
mod wanted;
mod work;

use std::fmt;
use std::io;
use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use crate::access::Guard;
use crate::bell::Bell;
use crate::bounds::MAX_VALUE;
use crate::config::{Users, deadline};
use crate::hosted::{Need, Service, UpdateOrder, Versioning};
use crate::redis::codec::Limits;
use crate::redis::command::Expiry;
use crate::redis::lua::STACK;
use crate::submission::Submitter;
use crate::tls::Certificates;

pub(crate) use clients::latest_start;
pub use counters::{Counter, Counters};
pub(crate) use latencies::Latencies;
pub use native::Datagrams;
pub use seals::Seals;
pub use server::{Ready, Server, Surroundings};

/// The settings of a gateway.
#[derive(Clone, Debug)]
pub struct Config {
    /// The keys that authenticate datagrams of the native protocol.
    pub seals: Seals,
    /// The replicas that answer, and the guarantees of acknowledgements.
    pub service: Service,
    /// Whether the store supports transactions on several keys.
    pub transacts: bool,
    /// What the protocol cannot do for commands.
    pub lacks: &'static [Need],
    /// How the pipelined updates of a connection keep their order.
    pub update_order: UpdateOrder,
    /// What shows the version that a read has found, where reads have no common order.
    pub versioning: Option<Versioning>,
    /// Whether keys can have deadlines.
    pub expiry: Expiry,
    /// The longest value that clients may write.
    pub longest_value: usize,
    /// Users of the Redis protocol. Without users, no authentication is needed.
    pub users: Option<Users>,
    /// The file of users. It is read again after changes.
    pub users_file: Option<PathBuf>,
    /// The certificates for TLS, if connections of the Redis protocol are encrypted.
    pub certificates: Option<Arc<Certificates>>,
    /// Whether only clients on this machine are served.
    pub is_guarded: bool,
    /// Whether native clients are served. Other replicas always are.
    pub takes_native_clients: bool,
    /// The time within which a command of a connection is answered.
    pub deadline: Duration,
    /// The maximum number of connections.
    pub connections: usize,
    /// How long a connection may be idle, if that is limited.
    pub idle: Option<Duration>,
    /// How long a client may leave responses unread.
    pub stalled: Duration,
    /// How long a stopping node waits for unfinished commands.
    pub drain: Duration,
    /// The size of the output buffer that connections share, in bytes. Each has a MiB of its own as
    /// well, unless very many leave responses unread.
    pub unread: usize,
    /// Limits on the size of a command.
    pub(crate) limits: Limits,
}

impl Config {
    const fn guard(&self) -> Guard {
        Guard { is_guarded: self.is_guarded, takes_native_clients: self.takes_native_clients }
    }

    /// The default settings.
    #[must_use]
    pub fn new(seals: Seals, service: Service) -> Self {
        Self {
            seals,
            service,
            transacts: false,
            lacks: &[],
            update_order: UpdateOrder::default(),
            versioning: None,
            expiry: Expiry::NoLog,
            longest_value: MAX_VALUE,
            users: None,
            users_file: None,
            certificates: None,
            is_guarded: false,
            takes_native_clients: true,
            deadline: deadline::DEFAULT,
            connections: 10_000,
            // Closes connections of clients that have vanished.
            idle: Some(Duration::from_secs(3600)),
            stalled: Duration::from_secs(60),
            drain: Duration::from_secs(2),
            // Many client libraries send a whole pipeline before they read responses.
            unread: 256 << 20,
            limits: Limits::default(),
        }
    }
}

/// The sockets for clients. Each is optional.
#[derive(Debug, Default)]
pub struct Sockets {
    /// The listener for Redis clients.
    pub resp: Option<TcpListener>,
    /// The socket for the native protocol. Without it, no operation can be forwarded to other
    /// leaders.
    pub client: Option<UdpSocket>,
}

/// Why a gateway cannot start.
#[derive(Debug)]
pub enum GatewayError {
    /// A socket or the thread cannot be created.
    Io(&'static str, io::Error),
    /// The node was started more often than request numbers allow.
    Boots(u64),
}

impl fmt::Display for GatewayError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Io(what, error) => write!(f, "the gateway for clients cannot {what}: {error}"),
            Self::Boots(boot) => {
                write!(
                    f,
                    "start {boot} of this replica, which must be from 1 to {}",
                    clients::MOST_BOOTS
                )
            }
        }
    }
}

impl std::error::Error for GatewayError {}

/// A running gateway. Dropping it stops it.
pub struct Gateway {
    resp: Option<SocketAddr>,
    client: Option<SocketAddr>,
    counters: Arc<Counters>,
    is_stopping: Arc<AtomicBool>,
    bell: Arc<Bell>,
    thread: Option<JoinHandle<()>>,
}

impl Gateway {
    /// Serves clients on these sockets until the gateway or the node is stopped.
    ///
    /// # Errors
    /// If the sockets cannot be used, or the node was started too often.
    pub fn start(
        sockets: Sockets,
        config: Config,
        submitter: Submitter,
    ) -> Result<Self, GatewayError> {
        let io = |what| move |error| GatewayError::Io(what, error);
        let address = |socket: &TcpListener| socket.local_addr();
        let resp =
            sockets.resp.as_ref().map(address).transpose().map_err(io("tell where it listens"))?;
        let address = |socket: &UdpSocket| socket.local_addr();
        let client = sockets
            .client
            .as_ref()
            .map(address)
            .transpose()
            .map_err(io("tell where it listens"))?;
        let counters = Arc::new(Counters::default());
        let is_stopping = Arc::new(AtomicBool::new(false));
        let shared = (Arc::clone(&counters), Arc::clone(&is_stopping));
        let polling = polling::Polling::new(sockets, config, submitter, shared)?;
        let bell = Arc::clone(&polling.bell);
        let thread = std::thread::Builder::new().name("gateway".to_owned()).stack_size(STACK);
        let thread = thread.spawn(move || polling.run()).map_err(io("start its thread"))?;
        Ok(Self { resp, client, counters, is_stopping, bell, thread: Some(thread) })
    }

    /// The address for the Redis protocol.
    #[must_use]
    pub const fn resp(&self) -> Option<SocketAddr> {
        self.resp
    }

    /// The address for the native protocol.
    #[must_use]
    pub const fn client(&self) -> Option<SocketAddr> {
        self.client
    }

    /// The gateway's counters, which the admin pages export as metrics.
    #[must_use]
    pub fn counters(&self) -> &Arc<Counters> {
        &self.counters
    }

    /// Refuses new commands, sends the driver's last answers, and ends. Call it after the driver
    /// has ended.
    pub fn stop(mut self) {
        self.end();
    }

    fn end(&mut self) {
        self.is_stopping.store(true, Ordering::Release);
        self.bell.ring();
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

impl Drop for Gateway {
    fn drop(&mut self) {
        self.end();
    }
}
