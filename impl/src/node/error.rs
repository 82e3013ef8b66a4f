//! Errors that prevent a node from starting.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::{fmt, io};

use holdfast_models::vocabulary::ReplicaId;

use crate::config::ConfigError;
use crate::disk::DiskError;
use crate::gateway::GatewayError;

/// Why a node does not start. It has sent no message of its protocol.
#[derive(Debug)]
pub enum StartError {
    /// The cluster file or the key file is invalid.
    Config(ConfigError),
    /// The cluster has no such replica.
    NoSuchReplica {
        /// The replica's id.
        me: ReplicaId,
        /// The number of replicas.
        count: usize,
    },
    /// The disk cannot be used.
    Disk {
        /// The data folder.
        folder: PathBuf,
        /// Why the folder cannot be used.
        error: DiskError,
    },
    /// An address cannot be bound.
    Bind {
        /// The name of the address in the cluster file.
        what: &'static str,
        /// The local address at which the node tried to listen.
        address: SocketAddr,
        /// The operating system's error.
        error: io::Error,
    },
    /// The step trace cannot be written.
    Trace {
        /// The folder for traces.
        folder: PathBuf,
        /// The operating system's error.
        error: io::Error,
    },
    /// The gateway for clients cannot start.
    Clients(GatewayError),
    /// The operating system has no random numbers.
    Random(io::Error),
    /// The replica is new, and another one has a different configuration.
    Disagreement {
        /// The peer whose configuration differs.
        with: ReplicaId,
    },
    /// The replica was started as new, but its peers know an earlier boot of it.
    NotNew {
        /// The replica's id.
        me: ReplicaId,
    },
    /// The replica's own host name has no address, so it does not know where to listen.
    Unfound {
        /// The replica's id.
        me: ReplicaId,
        /// The name of the address in the cluster file.
        what: &'static str,
    },
}

impl fmt::Display for StartError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Config(error) => write!(f, "{error}"),
            Self::NoSuchReplica { me, count } => {
                write!(
                    f,
                    "there is no {me}; the cluster file has {count} replicas, numbered from 0"
                )
            }
            Self::Disk { folder, error } => write!(f, "{}: {error}", folder.display()),
            Self::Bind { what, address, error } => {
                write!(f, "{address} ({what}) cannot be bound: {error}")
            }
            Self::Trace { folder, error } => {
                write!(f, "no step trace can be written to {}: {error}", folder.display())
            }
            Self::Clients(error) => write!(f, "{error}"),
            Self::Random(error) => write!(f, "{error}"),
            Self::Disagreement { with: ReplicaId(with) } => write!(
                f,
                "replica {with} runs with other policies, or its cluster began with other members. This new replica would \
                 start a separate cluster, so it does not start. Correct the cluster file: the log messages of replica {with} \
                 name the members"
            ),
            Self::NotNew { me } => write!(
                f,
                "{me} is not --new: other replicas have exchanged messages with it before. If its data folder is lost, so are \
                 its votes and acknowledged writes, and it must not come back as a new replica: see \
                 spec-docs/nodes/runbook.md#a-disk-is-lost. To start the whole cluster again without data, remove the folders of \
                 all replicas"
            ),
            Self::Unfound { me: ReplicaId(me), what } => write!(
                f,
                "replicas[{me}].{what}: this replica's own host name cannot be found: correct it in the cluster file, \
                 or add the address to listen at, such as bind = \"0.0.0.0\""
            ),
        }
    }
}

impl std::error::Error for StartError {}

impl From<ConfigError> for StartError {
    fn from(error: ConfigError) -> Self {
        Self::Config(error)
    }
}
