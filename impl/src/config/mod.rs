//! Loads the cluster file, which configures a cluster's replicas, protocol settings, timers, limits
//! and access control.
//!
//! Every error is reported with file, line and field before any socket or disk is opened.

mod canonical;
mod chosen;
pub(crate) mod deadline;
mod file;
mod keys;
mod members;
mod policies;
mod reference;
mod timers;
mod users;

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_cluster_file::{ClientTable, ClusterFile, Source};
use holdfast_models::leaderless::Leaderless;
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::multi_leader::locking::Locking;
use holdfast_models::settings::Deployed;
use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::ReplicaId;
use serde::Serialize;

pub use chosen::{Chosen, Policies, WrongPolicy};
pub use holdfast_cluster_file::ConfigError;
pub use keys::{Keys, Secret};
pub(crate) use keys::{read_secret, unreadable};
use members::Resolver;
pub(crate) use members::{HostNames, unreachable};
pub use members::{Named, Port};
pub(crate) use policies::warnings;
pub use reference::reference;
pub use timers::{Patience, Timers};
pub use users::{Rights, Users};

use crate::bounds::{LEAST_VALUE, MAX_KEY, MAX_VALUE};
use crate::digest::digest;

/// The configuration of a cluster, as read from its cluster file.
///
/// # Examples
/// ```
/// use std::path::Path;
///
/// use holdfast_node::config::Cluster;
///
/// let text = r#"
/// name = "shop"
/// protocol = "single-leader"
/// key = "shop.key"
///
/// [[replicas]]
/// id = 0
/// peers = "127.0.0.1:7000"
/// "#;
/// let cluster = Cluster::parse(Path::new("config/shop.toml"), text)?;
/// assert_eq!(cluster.members.len(), 1);
/// assert_eq!(cluster.key_file, Path::new("config/shop.key"));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Cluster<F = Family> {
    /// The cluster's name, from which its [id](Self::id) is derived.
    pub name: String,
    /// The replication protocol with its policies.
    pub family: F,
    /// The replicas' addresses, indexed by replica id. With appointed leaders, the last member is
    /// the controller.
    pub members: Vec<Member>,
    /// The host names among the members' addresses.
    pub names: Vec<Named>,
    /// The file with the secrets that encrypt and authenticate messages between replicas.
    pub key_file: PathBuf,
    /// The durations of timers.
    pub timers: Timers,
    /// Bounds on messages, queues and logs.
    pub limits: Limits,
    /// Access control for clients.
    pub clients: Clients,
    /// The files for TLS. Without them, connections of clients and operators are not encrypted.
    pub tls: Option<Tls>,
}

/// A protocol that nodes can run, with its policies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// Single-leader replication of a log.
    SingleLeader(SingleLeader),
    /// Leaderless replication: any replica coordinates reads and writes of quorums.
    Leaderless(Leaderless),
    /// Multi-leader replication of convergent data types.
    Convergent(Convergent),
    /// Multi-leader replication with transactions that are certified in log order.
    Certification(Certification),
    /// Multi-leader replication with a home region for each key.
    HomeRegion(HomeRegion),
    /// Multi-leader replication with distributed locks and two-phase commit.
    Locking(Locking),
}

impl Family {
    /// The names of all protocols in cluster files.
    pub const NAMES: &'static [&'static str] = &[
        SingleLeader::PROTOCOL,
        Leaderless::PROTOCOL,
        Convergent::PROTOCOL,
        Certification::PROTOCOL,
        HomeRegion::PROTOCOL,
        Locking::PROTOCOL,
    ];

    /// The name of this protocol in cluster files.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        Self::NAMES[match self {
            Self::SingleLeader(_) => 0,
            Self::Leaderless(_) => 1,
            Self::Convergent(_) => 2,
            Self::Certification(_) => 3,
            Self::HomeRegion(_) => 4,
            Self::Locking(_) => 5,
        }]
    }
}

/// Evaluates an expression with the protocol of a family.
macro_rules! with_protocol {
    ($family:expr, $protocol:ident => $done:expr) => {
        match $family {
            $crate::config::Family::SingleLeader($protocol) => $done,
            $crate::config::Family::Leaderless($protocol) => $done,
            $crate::config::Family::Convergent($protocol) => $done,
            $crate::config::Family::Certification($protocol) => $done,
            $crate::config::Family::HomeRegion($protocol) => $done,
            $crate::config::Family::Locking($protocol) => $done,
        }
    };
}

pub(crate) use with_protocol;

/// The addresses of one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// The UDP address for other replicas.
    pub peers: SocketAddr,
    /// The UDP address for native clients.
    pub client: Option<SocketAddr>,
    /// The TCP address for Redis clients.
    pub resp: Option<SocketAddr>,
    /// The HTTP address of the admin pages.
    pub admin: Option<SocketAddr>,
    /// The address to listen at, if it differs: in a container, or behind address translation.
    pub bind: Option<IpAddr>,
}

impl Member {
    /// The address at which the replica itself listens, given a public one.
    #[must_use]
    pub fn own(&self, address: SocketAddr) -> SocketAddr {
        SocketAddr::new(self.bind.unwrap_or(address.ip()), address.port())
    }
}

/// Access control for clients.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clients {
    /// The file with users, if there is one.
    pub users: Option<PathBuf>,
    /// The key file of native clients, if they need one.
    pub key: Option<PathBuf>,
    /// Whether all clients that reach a node have access.
    pub are_all_welcome: bool,
}

/// The files for encrypted connections of clients and operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tls {
    /// The certificate of this machine, with intermediate ones.
    pub certificate: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
    /// The authorities of clients' certificates, if clients need one.
    pub client_ca: Option<PathBuf>,
}

/// The addresses of one replica for clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Addresses {
    /// The native protocol, over UDP.
    pub client: Option<SocketAddr>,
    /// The Redis protocol, over TCP.
    pub resp: Option<SocketAddr>,
}

/// The maximum value of `datagram`, in bytes.
pub const LONGEST_DATAGRAM: usize = 65_000;

/// Bounds on a replica's work. Beyond them, clients get `busy` and datagrams are dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The longest datagram to send, without IP and UDP headers, in bytes.
    pub datagram: usize,
    /// The longest message between replicas, in bytes. It may take several datagrams.
    pub message: usize,
    /// The maximum number of requests in the driver's queue.
    pub queue: usize,
    /// The maximum number of requests that wait for their answer.
    pub waiting: usize,
    /// The maximum number of inputs before a sync.
    pub batch: usize,
    /// The length of the log on disk, in bytes, after which it is compacted.
    pub log: u64,
    /// The size of the store on disk, in bytes, from which only deletions are accepted.
    pub store: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            datagram: 1_200,
            message: 1 << 30,
            queue: 4_096,
            waiting: 65_536,
            batch: 1_024,
            log: 64 << 20,
            // A store that has to be sent whole still fits the maximum of `message`.
            store: 15 << 28,
        }
    }
}

/// All settings of a cluster file. [`Cluster`] is released and cannot grow, so a new setting
/// becomes a field here.
#[derive(Clone, Debug)]
pub(crate) struct Configuration<F = Family> {
    pub(crate) cluster: Cluster<F>,
    /// The time within which a node answers a Redis command.
    pub(crate) deadline: Duration,
}

impl Configuration {
    pub(crate) fn load(path: &Path, names: HostNames) -> Result<Self, ConfigError> {
        Self::parse(path, &Source::load(path)?, names)
    }

    pub(crate) fn parse(path: &Path, text: &str, names: HostNames) -> Result<Self, ConfigError> {
        policies::configuration(&Source::new(path, text), names)
    }
}

impl<F> Configuration<F> {
    /// The configuration in `file`. Its family depends on the number of replicas.
    fn of<P>(
        source: &Source<'_>,
        names: HostNames,
        file: &ClusterFile<P>,
        family: impl FnOnce(u8) -> Result<F, ConfigError>,
    ) -> Result<Self, ConfigError> {
        let name = members::name(source, &file.name)?;
        let nodes = file.nodes(source)?;
        let members = members::members(&Resolver::new(*source, names), &file.replicas)?;
        let folder = source.path.parent().unwrap_or(Path::new(""));
        let cluster = Cluster {
            name,
            family: family(nodes)?,
            names: members::names(&file.replicas, &members),
            members,
            key_file: folder.join(&file.key),
            timers: file::timers(&file.timers, source)?,
            limits: file::limits(&file.limits, source)?,
            clients: clients(source, &file.clients)?,
            tls: file.tls.as_ref().map(|table| Tls {
                certificate: folder.join(&table.certificate),
                key: folder.join(&table.key),
                client_ca: table.client_ca.as_ref().map(|file| folder.join(file)),
            }),
        };
        let deadline =
            deadline::of(&file.clients, source)?.unwrap_or(deadline::by_default(&cluster.timers));
        Ok(Self { cluster, deadline })
    }
}

impl<F> Cluster<F> {
    /// The identifier of the cluster, on the wire and on disk.
    #[must_use]
    pub fn id(&self) -> u64 {
        digest(b"holdfast cluster", self.name.as_bytes())
    }

    /// The identifier of the policies: replicas with different policies must not exchange messages.
    #[must_use]
    pub fn configuration(&self) -> u64
    where
        F: Chosen,
    {
        digest(b"holdfast configuration", self.family.canonical().as_bytes())
    }

    /// The longest value that clients may write. A batch of updates has to fit into one message,
    /// each with its causal context.
    #[must_use]
    pub fn longest_value(&self) -> usize
    where
        F: Chosen,
    {
        let Some(batch) = self.family.batch() else { return MAX_VALUE };
        let each = self.limits.message / usize::from(batch.max(1));
        (each.saturating_sub(MAX_KEY) / 2).clamp(LEAST_VALUE, MAX_VALUE)
    }

    /// The addresses of all replicas for clients.
    #[must_use]
    pub fn directory(&self) -> Vec<Addresses> {
        let addresses = |member: &Member| Addresses { client: member.client, resp: member.resp };
        self.members.iter().map(addresses).collect()
    }

    /// The addresses of `replica`, if it exists.
    #[must_use]
    pub fn member(&self, replica: ReplicaId) -> Option<&Member> {
        self.members.get(usize::from(replica.0))
    }
}

/// The value of `access` that gives all clients access.
pub const ANYBODY: &str = "anybody-without-a-password";

fn clients(source: &Source<'_>, table: &ClientTable) -> Result<Clients, ConfigError> {
    let folder = source.path.parent().unwrap_or(Path::new(""));
    if let Some(said) = table.access.as_ref().filter(|said| said.get_ref() != ANYBODY) {
        let problem = format!(
            "\"{}\" is not possible: write \"{ANYBODY}\", or remove the line",
            said.get_ref()
        );
        return Err(source.wrong(said.span(), "clients.access", problem));
    }
    if let (Some(said), Some(_)) = (&table.access, &table.users) {
        let problem = "the file also names users: remove one of the two";
        return Err(source.wrong(said.span(), "clients.access", problem));
    }
    let within = |file: &Option<PathBuf>| file.as_ref().map(|file| folder.join(file));
    let (users, key) = (within(&table.users), within(&table.key));
    Ok(Clients { users, key, are_all_welcome: table.access.is_some() })
}

#[cfg(test)]
mod tests;
