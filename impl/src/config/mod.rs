//! Loads the cluster file, which configures a cluster's replicas, protocol settings, timers, limits
//! and access control.
//!
//! Every error is reported with file, line and field before any socket or disk is opened.

mod addresses;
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

pub(crate) use addresses::Listening;
pub use addresses::{Address, Addresses, Member};
pub use chosen::{Chosen, Policies, WrongPolicy};
pub use holdfast_cluster_file::ConfigError;
pub use keys::{Keys, Secret};
pub(crate) use keys::{read_secret, unreadable};
pub(crate) use members::unreachable;
use members::{HostNames, Resolver};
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
pub struct Cluster<F = ProtocolSettings> {
    /// The cluster's name, from which its [id](Self::id) is derived.
    pub name: String,
    /// The replication protocol with its policies.
    pub protocol: F,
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
    /// Access control and the deadline for clients.
    pub clients: Clients,
    /// The files for TLS. Without them, connections of clients and operators are not encrypted.
    pub tls: Option<Tls>,
}

/// A protocol that nodes can run, with its policies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProtocolSettings {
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

impl ProtocolSettings {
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

/// Evaluates an expression with the state machine that has these settings.
macro_rules! with_protocol {
    ($settings:expr, $protocol:ident => $done:expr) => {
        match $settings {
            $crate::config::ProtocolSettings::SingleLeader($protocol) => $done,
            $crate::config::ProtocolSettings::Leaderless($protocol) => $done,
            $crate::config::ProtocolSettings::Convergent($protocol) => $done,
            $crate::config::ProtocolSettings::Certification($protocol) => $done,
            $crate::config::ProtocolSettings::HomeRegion($protocol) => $done,
            $crate::config::ProtocolSettings::Locking($protocol) => $done,
        }
    };
}

pub(crate) use with_protocol;

/// The table `[clients]` of a cluster file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Clients {
    /// The file with users, if there is one.
    pub users: Option<PathBuf>,
    /// The key file of native clients, if they need one.
    pub key: Option<PathBuf>,
    /// Whether all clients that reach a node have access.
    pub are_all_welcome: bool,
    /// The time within which a node answers a Redis command, if the file sets it.
    pub deadline: Option<Duration>,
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

/// The maximum value of `datagram`, in bytes.
pub(crate) const LONGEST_DATAGRAM: usize = 65_000;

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

impl Cluster {
    /// Reads a cluster file. A host name without an address is not an error, because it may get
    /// one later.
    ///
    /// # Errors
    /// If it cannot be read, or is invalid.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        policies::configuration(&Source::new(path, &Source::load(path)?), HostNames::Awaited)
    }

    /// Reads a cluster file whose host names all have to have an address now.
    pub(crate) fn load_with_all_names(path: &Path) -> Result<Self, ConfigError> {
        policies::configuration(&Source::new(path, &Source::load(path)?), HostNames::Resolved)
    }

    /// Parses a cluster file without resolving host names. `path` is for errors, and for the path
    /// of the key file.
    ///
    /// # Errors
    /// If it is invalid.
    pub fn parse(path: &Path, text: &str) -> Result<Self, ConfigError> {
        policies::configuration(&Source::new(path, text), HostNames::Refused)
    }
}

impl<F> Cluster<F> {
    /// The configuration in `file`. Its settings depend on the number of replicas.
    fn of<P>(
        source: &Source<'_>,
        names: HostNames,
        file: &ClusterFile<P>,
        protocol: impl FnOnce(u8) -> Result<F, ConfigError>,
    ) -> Result<Self, ConfigError> {
        let name = members::name(source, &file.name)?;
        let nodes = file.nodes(source)?;
        let members = members::members(&Resolver::new(*source, names), &file.replicas)?;
        let folder = source.path.parent().unwrap_or(Path::new(""));
        Ok(Self {
            name,
            protocol: protocol(nodes)?,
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
        })
    }

    /// The time within which a node answers a Redis command.
    pub(crate) fn deadline(&self) -> Duration {
        self.clients.deadline.unwrap_or_else(|| deadline::by_default(&self.timers))
    }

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
        digest(b"holdfast configuration", self.protocol.canonical().as_bytes())
    }

    /// The longest value that clients may write. A batch of updates has to fit into one message,
    /// each with its causal context.
    #[must_use]
    pub fn longest_value(&self) -> usize
    where
        F: Chosen,
    {
        let Some(batch) = self.protocol.batch() else { return MAX_VALUE };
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
    pub(crate) fn member(&self, replica: ReplicaId) -> Option<&Member> {
        self.members.get(usize::from(replica.0))
    }
}

/// The value of `access` that gives all clients access.
pub(crate) const ANYBODY: &str = "anybody-without-a-password";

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
    let deadline = deadline::of(table, source)?;
    Ok(Clients { users, key, are_all_welcome: table.access.is_some(), deadline })
}

#[cfg(test)]
mod tests;
