//! Decides which clients a node lets in, at each of its ports.
//!
//! | Port | With credentials | Without |
//! |---|---|---|
//! | `resp` | clients with a password or a certificate | clients on this machine |
//! | `client` | clients with the key | none if Redis clients need credentials, and otherwise as `resp` |
//! | `admin` | clients with a certificate, and probes | all |
//! | `peers` | replicas with the cluster's key | |
//!
//! The protocol of each port checks the credentials themselves.

use std::net::{IpAddr, SocketAddr};

use crate::config::{Cluster, Listening};

/// What the cluster file says about the clients of one node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Exposure {
    /// Whether Redis clients need a password or a certificate.
    has_accounts: bool,
    /// Whether native clients need a key.
    has_key: bool,
    are_all_welcome: bool,
    resp: Option<SocketAddr>,
    client: Option<SocketAddr>,
}

impl Exposure {
    pub(crate) fn of<F>(cluster: &Cluster<F>, own: Listening) -> Self {
        let are_certified = cluster.tls.as_ref().is_some_and(|tls| tls.client_ca.is_some());
        Self {
            has_accounts: cluster.clients.users.is_some() || are_certified,
            has_key: cluster.clients.key.is_some(),
            are_all_welcome: cluster.clients.are_all_welcome,
            resp: own.resp,
            client: own.client,
        }
    }

    /// The guard of the node. Only the cluster file admits other machines, and never the contents
    /// of the data folder.
    pub(crate) fn guard(self) -> Guard {
        let is_said = self.has_accounts || self.are_all_welcome;
        let unprotected = [self.resp, self.client.filter(|_| !self.has_key)].into_iter().flatten();
        let reached = Vec::from_iter(unprotected.filter(|it| !is_said && !it.ip().is_loopback()));
        for address in &reached {
            tracing::warn!(
                %address,
                "only clients on this machine are served: name a file of users under [clients] of the cluster file"
            );
        }
        Guard {
            is_guarded: !reached.is_empty(),
            // Otherwise a client could avoid its password or certificate by the native protocol.
            takes_native_clients: self.has_key || !self.has_accounts,
        }
    }
}

/// The clients that a node refuses, whatever credentials they show.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Guard {
    /// Whether only clients on this machine are served.
    pub(crate) is_guarded: bool,
    pub(crate) takes_native_clients: bool,
}

impl Guard {
    /// Why a Redis client is refused, with the line of the cluster file that would admit it.
    pub(crate) fn refuses_redis(self, is_near: bool) -> Option<&'static str> {
        (self.is_guarded && !is_near).then_some(
            "a Redis client on another machine is refused: add users = \"users.toml\" under [clients] of the cluster \
             file, or on an isolated network access = \"anybody-without-a-password\"",
        )
    }

    /// The same for a native client.
    pub(crate) fn refuses_native(self, is_near: impl FnOnce() -> bool) -> Option<&'static str> {
        if !self.takes_native_clients {
            return Some(
                "a native client is ignored: add key = \"clients.key\" under [clients] of the cluster file",
            );
        }
        (self.is_guarded && !is_near()).then_some(
            "a native client on another machine is ignored: add users = \"users.toml\" and key = \"clients.key\" under \
             [clients] of the cluster file, or on an isolated network access = \"anybody-without-a-password\"",
        )
    }
}

/// Whether an admin page needs a client certificate, if the cluster file names authorities. Probes
/// have no certificates.
pub(crate) fn needs_certificate(page: &str) -> bool {
    !["/healthz", "/readyz"].contains(&page)
}

/// Whether a client at `peer` is on this machine: it comes from a loopback address, or from the
/// address to which it has connected.
pub(crate) fn is_near(peer: IpAddr, asked: Option<IpAddr>) -> bool {
    let (peer, asked) = (peer.to_canonical(), asked.map(|asked| asked.to_canonical()));
    peer.is_loopback() || asked == Some(peer)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOOPBACK: Option<&str> = Some("127.0.0.1:1");
    const NETWORK: [Option<&str>; 2] = [Some("10.0.0.1:1"), Some("0.0.0.0:1")];

    /// Every combination of addresses and credentials.
    fn exposures() -> impl Iterator<Item = Exposure> {
        let places = [None, LOOPBACK, NETWORK[0], NETWORK[1]];
        let place = move |at: usize| places[at % 4].map(|it| it.parse().expect("it is an address"));
        (0..128).map(move |bits| Exposure {
            resp: place(bits),
            client: place(bits >> 2),
            has_accounts: bits & 16 != 0,
            has_key: bits & 32 != 0,
            are_all_welcome: bits & 64 != 0,
        })
    }

    fn is_reached(at: Option<SocketAddr>) -> bool {
        at.is_some_and(|at| !at.ip().is_loopback())
    }

    /// Whether another machine gets in without credentials: at `resp`, and at `client`.
    fn is_open(exposure: Exposure) -> [bool; 2] {
        let guard = exposure.guard();

        let redis = guard.refuses_redis(false).is_none() && !exposure.has_accounts;
        let native = guard.refuses_native(|| false).is_none() && !exposure.has_key;
        [is_reached(exposure.resp) && redis, is_reached(exposure.client) && native]
    }

    #[test]
    fn no_port_is_open_to_other_machines_unless_the_cluster_file_says_so() {
        for exposure in exposures() {
            let is_said = exposure.are_all_welcome && !exposure.has_accounts;
            let expected =
                [is_reached(exposure.resp), is_reached(exposure.client) && !exposure.has_key];
            assert_eq!(is_open(exposure), expected.map(|it| it && is_said), "{exposure:?}");
        }
    }

    #[test]
    fn credentials_and_this_machine_keep_their_access() {
        for exposure in exposures() {
            let (guard, Exposure { has_accounts, has_key, .. }) = (exposure.guard(), exposure);
            let has_native = has_key || !has_accounts;
            assert_eq!(guard.refuses_redis(true), None);
            assert_eq!(guard.refuses_native(|| true).is_none(), has_native, "{exposure:?}");
            if has_key && (has_accounts || exposure.resp.is_none()) {
                assert_eq!(guard.refuses_native(|| false), None, "{exposure:?}");
            }
        }
    }

    #[test]
    fn clients_on_the_machine_of_the_node_are_near_at_each_of_its_addresses() {
        let ip = |text: &str| text.parse::<IpAddr>().expect("it is an address");
        for (peer, asked, expected) in [
            ("127.0.0.1", Some("127.0.0.1"), true),
            ("::ffff:127.0.0.1", None, true),
            ("10.0.0.1", Some("10.0.0.1"), true),
            ("::ffff:10.0.0.1", Some("10.0.0.1"), true),
            ("10.0.0.2", Some("10.0.0.1"), false),
            ("10.0.0.2", None, false),
        ] {
            assert_eq!(is_near(ip(peer), asked.map(ip)), expected, "{peer} {asked:?}");
        }
    }
}
