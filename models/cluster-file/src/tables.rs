//! The structure of a cluster file. Unknown fields are refused.
#![expect(
    missing_docs,
    reason = "the fields are those of the file, which `spec-docs/nodes/configuration.md` describes"
)]

use std::path::PathBuf;

use serde::Deserialize;
use toml::Spanned;

/// A cluster file with the policies `P` of its protocol.
#[derive(Debug, Deserialize)]
#[non_exhaustive]
#[serde(deny_unknown_fields, bound(deserialize = "P: Default + Deserialize<'de>"))]
pub struct ClusterFile<P> {
    pub name: Spanned<String>,
    #[serde(rename = "protocol")]
    _protocol: Spanned<String>,
    pub key: PathBuf,
    #[serde(default)]
    pub policies: P,
    #[serde(default)]
    pub timers: TimerTable,
    #[serde(default)]
    pub limits: LimitTable,
    #[serde(default)]
    pub clients: ClientTable,
    pub tls: Option<TlsTable>,
    pub replicas: Spanned<Vec<ReplicaTable>>,
}

/// The table `[timers]`, whose durations are still text.
#[derive(Debug, Default, Deserialize)]
#[non_exhaustive]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TimerTable {
    pub tick: Option<Spanned<String>>,
    pub heartbeat: Option<Spanned<String>>,
    pub suspect: Option<Spanned<String>>,
    pub suspect_at_most: Option<Spanned<String>>,
    pub decide: Option<Spanned<String>>,
    pub ack_timeout: Option<Spanned<String>>,
    pub evict: Option<Spanned<String>>,
    pub appoint: Option<Spanned<String>>,
    pub lazy_sync: Option<Spanned<String>>,
    pub linger: Option<Spanned<String>>,
    pub fallback: Option<Spanned<String>>,
    pub deadline: Option<Spanned<String>>,
    pub handoff: Option<Spanned<String>>,
    pub expire_hints: Option<Spanned<String>>,
    pub compare: Option<Spanned<String>>,
    pub reap: Option<Spanned<String>>,
}

/// The table `[limits]`, with the sizes of messages, queues and files.
#[derive(Debug, Default, Deserialize)]
#[non_exhaustive]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct LimitTable {
    pub datagram: Option<Spanned<usize>>,
    pub message: Option<Spanned<usize>>,
    pub queue: Option<Spanned<usize>>,
    pub waiting: Option<Spanned<usize>>,
    pub batch: Option<Spanned<usize>>,
    pub log: Option<Spanned<u64>>,
    pub store: Option<Spanned<u64>>,
}

/// The table `[clients]`, with access control and the deadline of commands.
#[derive(Debug, Default, Deserialize)]
#[non_exhaustive]
#[serde(deny_unknown_fields)]
pub struct ClientTable {
    pub users: Option<PathBuf>,
    pub key: Option<PathBuf>,
    pub access: Option<Spanned<String>>,
    pub deadline: Option<Spanned<String>>,
}

/// The table `[tls]`, with the paths of certificates and the private key.
#[derive(Debug, Deserialize)]
#[non_exhaustive]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct TlsTable {
    pub certificate: PathBuf,
    pub key: PathBuf,
    pub client_ca: Option<PathBuf>,
}

/// The addresses of one replica.
#[derive(Debug, Deserialize)]
#[non_exhaustive]
#[serde(deny_unknown_fields)]
pub struct ReplicaTable {
    pub id: Spanned<u8>,
    pub peers: Spanned<String>,
    pub client: Option<Spanned<String>>,
    pub resp: Option<Spanned<String>>,
    pub admin: Option<Spanned<String>>,
    pub bind: Option<Spanned<String>>,
}
