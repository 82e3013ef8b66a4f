//! Starts the part of a node that serves clients (the *gateway*), if the cluster file lists
//! addresses for clients.

use std::net::{TcpListener, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use holdfast_models::vocabulary::ReplicaId;

use super::StartError;
use crate::access::{Exposure, Guard};
use crate::config::{Chosen, Clients, Cluster, ConfigError, Keys, Listening, Secret, Users};

use crate::gateway::{Config, Gateway, Seals, Sockets};
use crate::hosted::Hosted;
use crate::native::ClientKey;
use crate::redis::command::Expiry;
use crate::socket_buffer::make_room;
use crate::submission::Submitter;
use crate::tls::{self, Certificates};

/// The number of files and sockets that a node may need besides connections of clients.
const RESERVED: usize = 96;

/// The credentials of a node's clients.
pub(super) struct Welcome {
    users: Option<Users>,
    /// The secret of native clients, if they need one.
    secret: Option<Secret>,
    certificates: Option<Arc<Certificates>>,
}

impl Welcome {
    /// Reads the access settings of the cluster file, and the files that it names.
    pub(super) fn load<F>(cluster: &Cluster<F>) -> Result<Self, ConfigError> {
        let Clients { users, key, .. } = &cluster.clients;
        let users = users.as_deref().map(Users::load).transpose()?;
        let secret = key.as_deref().map(Keys::load_one).transpose()?;
        let certificates = cluster.tls.as_ref();
        let certificates =
            certificates.map(|files| Certificates::load(files, tls::Clients::Identified));
        Ok(Self { users, secret, certificates: certificates.transpose()?.map(Arc::new) })
    }
}

/// The settings of a gateway that serves every client.
pub fn gateway_config<P: Hosted>(
    protocol: &P,
    cluster: &Cluster<impl Chosen>,
    keys: &Keys,
    me: ReplicaId,
) -> Config {
    let expiry = match (P::EXPIRES, cluster.timers.tick == Duration::from_millis(1)) {
        (true, true) => Expiry::Possible,
        (true, false) => Expiry::OtherTicks,
        (false, _) => Expiry::NoLog,
    };
    let usual = Config::new(seals(cluster, keys, me), protocol.service());
    let (longest_value, deadline) = (cluster.longest_value(), cluster.deadline());
    let (lacks, update_order) = (protocol.lacks(), P::UPDATE_ORDER);
    Config {
        transacts: P::TRANSACTS,
        lacks,
        update_order,
        versioning: protocol.versioning(),
        expiry,
        longest_value,
        deadline,
        ..usual
    }
}

pub(super) fn serve_clients(
    cluster: &Cluster<impl Chosen>,
    own: Listening,
    (mut config, welcome): (Config, Welcome),
    submitter: Submitter,
) -> Result<Option<Gateway>, StartError> {
    if own.resp.is_none() && own.client.is_none() {
        return Ok(None);
    }
    let bound = |what, address| move |error| StartError::Bind { what, address, error };

    let resp = own.resp.map(|at| TcpListener::bind(at).map_err(bound("resp", at)));
    let client = own.client.map(|at| UdpSocket::bind(at).map_err(bound("client", at)));
    client.iter().flatten().for_each(make_room);
    let sockets = Sockets { resp: resp.transpose()?, client: client.transpose()? };
    let Welcome { users, secret, certificates } = welcome;
    config.seals.clients = client_key(cluster, secret.as_ref());
    let Guard { is_guarded, takes_native_clients } = Exposure::of(cluster, own).guard();
    (config.is_guarded, config.takes_native_clients) = (is_guarded, takes_native_clients);
    config.certificates = certificates;
    config.users_file.clone_from(&cluster.clients.users);
    config.users = users;
    if let Some(room) = room_for_connections()
        && room < config.connections
    {
        tracing::info!(
            connections = room,
            "the limit on open files restricts the number of client connections: raise it \
             (ulimit -n) to allow more"
        );
        config.connections = room;
    }
    Gateway::start(sockets, config, submitter).map(Some).map_err(StartError::Clients)
}

/// The keys of the gateway. Without a secret, the cluster's name is enough for native clients, but
/// never for replicas.
fn seals<F>(cluster: &Cluster<F>, keys: &Keys, me: ReplicaId) -> Seals {
    let others = (0..cluster.members.len() as u8).map(ReplicaId).filter(|other| *other != me);
    let key = |other| {
        let secret = keys.shared_with(other)?;
        Some((other, ClientKey::between(&cluster.name, &secret.0, me, other)))
    };
    Seals { clients: client_key(cluster, None), replicas: others.filter_map(key).collect() }
}

fn client_key<F>(cluster: &Cluster<F>, secret: Option<&Secret>) -> ClientKey {
    ClientKey::derive(&cluster.name, secret.map(|secret| &secret.0[..]))
        .encrypting(cluster.tls.is_some())
}

/// The number of connections that leaves the node enough open files, if the limit is known: a node
/// that cannot open its log would stop.
fn room_for_connections() -> Option<usize> {
    let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
    let files = limits.lines().find_map(|line| line.strip_prefix("Max open files"))?;
    // A value that is not a number means that there is no limit.
    let most: usize = files.split_whitespace().next()?.parse().ok()?;
    Some(most.saturating_sub(RESERVED))
}
