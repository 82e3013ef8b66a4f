//! Finds the cluster that the command-line client `kv` talks to, either from a cluster file or from
//! addresses on the command line.

use std::net::{SocketAddr, ToSocketAddrs};
use std::path::PathBuf;

use crate::config::{Address, Cluster, Keys, Named, Port};
use crate::native::{Client, ClientError, ClientKey};
use clap::Args;

/// Options that name the cluster.
#[derive(Args, Debug)]
pub(crate) struct Whom {
    /// The cluster file, from which the cluster's name and the replicas' client addresses are read.
    #[arg(long, value_name = "FILE", env = "HOLDFAST_CLUSTER", global = true)]
    cluster: Option<PathBuf>,
    /// The replicas' client addresses in the order of their ids. Use this with --name if you have
    /// no cluster file.
    #[arg(
        long,
        value_name = "HOST:PORT,...",
        value_delimiter = ',',
        requires = "name",
        global = true
    )]
    nodes: Vec<String>,
    /// Sends requests to this replica only.
    #[arg(long, value_name = "ID", global = true)]
    replica: Option<usize>,
    /// The name of the cluster, for --nodes.
    #[arg(long, value_name = "NAME", requires = "nodes", global = true)]
    name: Option<String>,
}

/// The addresses and the client key of a cluster.
#[derive(Clone, Debug)]
pub(crate) struct Replicas {
    addresses: Vec<Option<SocketAddr>>,
    key: ClientKey,
    /// The cluster file, unless the addresses are from the command line.
    pub(super) file: Option<Cluster>,
}

impl Whom {
    /// The replicas to talk to: all, or the one that was named.
    pub(crate) fn resolve(&self) -> Result<Replicas, String> {
        let mut found = self.find()?;
        if let Some(replica) = self.replica {
            let address = found.addresses.get(replica);
            let missing =
                || format!("--replica: there is no replica {replica} with a client address");
            found.addresses = vec![*address.ok_or_else(missing)?];
        }
        Ok(found)
    }

    fn find(&self) -> Result<Replicas, String> {
        match (&self.name, &self.cluster) {
            (Some(name), _) => {
                let addresses: Result<_, _> =
                    self.nodes.iter().map(|node| address(node).map(Some)).collect();
                Ok(Replicas {
                    addresses: addresses?,
                    key: ClientKey::derive(name, None),
                    file: None,
                })
            }
            (None, Some(file)) => {
                let cluster = Cluster::load(file).map_err(|error| error.to_string())?;
                // A controller has no clients, and is the last.
                let members = cluster.members.iter().map(|member| member.client);
                let addresses: Vec<_> =
                    members.map_while(|address| address).map(Address::resolved).collect();
                if addresses.is_empty() {
                    let file = file.display();
                    return Err(format!(
                        "{file}: replica 0 has no `client` address, which kv needs"
                    ));
                }
                let unfound = |name: &&Named| name.port == Port::Client && !name.is_found();
                let unfound: Vec<_> =
                    cluster.names.iter().filter(unfound).map(Named::host).collect();
                if unfound.len() == addresses.len() {
                    return Err(format!(
                        "none of the host names can be resolved: {}",
                        unfound.join(", ")
                    ));
                }
                let secret = cluster.clients.key.as_deref().map(Keys::load_one).transpose();
                let secret = secret.map_err(|error| error.to_string())?;
                let key = ClientKey::derive(&cluster.name, secret.as_ref().map(|of| &of.0[..]));
                let key = key.encrypting(cluster.tls.is_some());
                Ok(Replicas { addresses, key, file: Some(cluster) })
            }
            (None, None) => {
                Err("which cluster? Give --cluster FILE, or --nodes HOST:PORT,... with --name NAME"
                    .to_owned())
            }
        }
    }
}

impl Replicas {
    /// The likely reason why the nodes do not answer.
    pub(super) fn advice(&self) -> String {
        let is_remote = self.addresses.iter().flatten().any(|it| !it.ip().is_loopback());
        let access = self.file.as_ref().and_then(|Cluster { clients, tls, .. }| {
            let has_accounts = clients.users.is_some() || tls.as_ref().is_some_and(|it| it.client_ca.is_some());
            if has_accounts {
                clients.key.is_none().then_some("the nodes ignore kv until [clients] of the cluster file names a `key`")
            } else {
                (is_remote && !clients.are_all_welcome).then_some("a node ignores clients on other machines until access is configured under [clients] of the cluster file")
            }
        });
        let shown = |it: &Option<SocketAddr>| {
            it.map_or_else(|| "a name that does not resolve".to_owned(), |it| it.to_string())
        };
        let addresses = Vec::from_iter(self.addresses.iter().map(shown)).join(", ");
        access.map_or(format!("check that the nodes are ready, and that UDP reaches their `client` ports: {addresses}"), str::to_owned)
    }

    pub(crate) fn client(&self) -> Result<Client, ClientError> {
        Client::new(self.addresses.clone(), self.key.clone())
    }
}

fn address(node: &str) -> Result<SocketAddr, String> {
    let mut found = node
        .to_socket_addrs()
        .map_err(|error| format!("--nodes: {node} is no HOST:PORT: {error}"))?;
    found.next().ok_or_else(|| format!("--nodes: {node} has no address"))
}
