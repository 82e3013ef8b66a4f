//! Handles the names, ids and addresses of the replicas that a cluster file lists.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};

use holdfast_cluster_file::{ConfigError, ReplicaTable, Source};
use holdfast_models::vocabulary::ReplicaId;
use toml::Spanned;

use super::{Address, Member};

/// How a cluster file's host names are resolved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HostNames {
    /// Only IP addresses are allowed.
    Refused,
    /// Every name has to resolve now.
    Resolved,
    /// A name may fail to resolve now, and get an address later.
    Awaited,
}

/// The resolver of the host names in one file.
pub(super) struct Resolver<'a> {
    source: Source<'a>,
    names: HostNames,
    /// The cached result for each host, so that an unresponsive name server causes only one timeout
    /// per host.
    hosts: RefCell<BTreeMap<String, Result<IpAddr, String>>>,
}

impl<'a> Resolver<'a> {
    pub(super) const fn new(source: Source<'a>, names: HostNames) -> Self {
        Self { source, names, hosts: RefCell::new(BTreeMap::new()) }
    }
}

pub(super) fn name(source: &Source<'_>, name: &Spanned<String>) -> Result<String, ConfigError> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let text = name.get_ref();
    if text.is_empty() || text.len() > 64 || !text.chars().all(allowed) {
        let problem = "1 to 64 letters, digits, - or _ are expected";
        return Err(source.wrong(name.span(), "name", problem));
    }
    Ok(text.clone())
}

/// The replicas in the order of their ids, which must be 0, 1, 2 and so on.
pub(super) fn members(
    resolver: &Resolver<'_>,
    replicas: &Spanned<Vec<ReplicaTable>>,
) -> Result<Vec<Member>, ConfigError> {
    let source = &resolver.source;
    let listed = replicas.get_ref();
    let mut members: Vec<Option<Member>> = vec![None; listed.len()];
    let mut seen = BTreeMap::new();
    let mut kinds = BTreeMap::new();
    for table in listed {
        let id = usize::from(*table.id.get_ref());
        let field = format!("replicas[{id}]");
        let Some(place) = members.get_mut(id) else {
            let problem =
                format!("with {} replicas, ids are 0 to {}", listed.len(), listed.len() - 1);
            return Err(source.wrong(table.id.span(), &format!("{field}.id"), problem));
        };
        if place.is_some() {
            let problem = format!("replica {id} is there twice");
            return Err(source.wrong(table.id.span(), &format!("{field}.id"), problem));
        }
        let mut address = |said: &Spanned<String>, name: &str, transport: &'static str| {
            let field = format!("{field}.{name}");
            let parsed = parse(resolver, said, &field)?;
            let wrong = |problem| Err(source.wrong(said.span(), &field, problem));
            if parsed.port == 0
                || transport == "udp" && parsed.ip.is_some_and(|it| it.is_unspecified())
            {
                return wrong(format!(
                    "{} cannot be reached: give the address and port that peers and clients send to. To listen at all \
                     interfaces, use `bind`",
                    said.get_ref()
                ));
            }
            let Some(address) = parsed.resolved() else { return Ok(parsed) };
            // One socket sends to all peers, so they need the same IP version.
            let is_ipv6 = address.is_ipv6();
            if transport == "udp" && *kinds.entry(name.to_owned()).or_insert(is_ipv6) != is_ipv6 {
                return wrong(format!(
                    "{address} is not reached from the other replicas: use either IPv4 or IPv6 for all of them"
                ));
            }
            match seen.insert((transport, address), field.clone()) {
                Some(other) => wrong(format!("{address} is also that of {other}")),
                None => Ok(parsed),
            }
        };
        *place = Some(Member {
            peers: address(&table.peers, "peers", "udp")?,
            client: table.client.as_ref().map(|a| address(a, "client", "udp")).transpose()?,
            resp: table.resp.as_ref().map(|a| address(a, "resp", "tcp")).transpose()?,
            admin: table.admin.as_ref().map(|a| address(a, "admin", "tcp")).transpose()?,
            bind: table
                .bind
                .as_ref()
                .map(|said| bind(resolver, said, &table.peers, &field))
                .transpose()?,
        });
    }
    let speaks_resp = listed.len() > 1 && listed.iter().any(|table| table.resp.is_some());
    if let Some(table) = listed.iter().find(|table| speaks_resp && table.client.is_none()) {
        let field = format!("replicas[{}].client", table.id.get_ref());
        let problem = "missing; nodes with a resp address forward requests to the client addresses of the other replicas, so \
             every replica needs one";
        return Err(source.wrong(table.id.span(), &field, problem));
    }
    Ok(members.into_iter().flatten().collect())
}

/// A warning for each replica that listens at a loopback address, although others do not.
pub(crate) fn unreachable(members: &[Member]) -> impl Iterator<Item = String> {
    let is_spread = members.iter().filter_map(|it| it.peers.ip).any(|ip| !ip.is_loopback());
    let is_local = |it: &Member| it.bind.or(it.peers.ip).is_some_and(|ip| ip.is_loopback());
    let local = members.iter().enumerate().filter(move |(_, it)| is_spread && is_local(it));
    local.filter_map(|(id, it)| Some((id, it.peers.resolved()?))).map(|(id, peers)| {
format!("replica {id} has the loopback address {peers}, which other machines cannot reach. If /etc/hosts maps its \
             name to that address, correct that file, or add bind = \"0.0.0.0\" to the replica's entry")
    })
}

/// A host name in the cluster file, whose address may change while nodes run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named {
    /// The replica that runs on this host.
    pub replica: ReplicaId,
    /// Which of the replica's addresses uses the name.
    pub port: Port,
    /// The address that the name had last, if it ever had one.
    pub address: Option<SocketAddr>,
    host: String,
}

/// A port that nodes send to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Port {
    /// The port for messages between replicas.
    Peers,
    /// The port for native clients, and for requests that other nodes forward.
    Client,
}

impl Named {
    /// The name with its port, as in the cluster file.
    #[must_use]
    pub(crate) fn host(&self) -> &str {
        &self.host
    }

    /// Whether the name ever had an address since the file was read. Until then nothing is sent to
    /// it.
    #[must_use]
    pub(crate) const fn is_found(&self) -> bool {
        self.address.is_some()
    }

    /// Looks the name up for a node that sends from `own`. Returns the address if it has changed.
    /// A name without any address keeps the last one, because its replica may be starting.
    pub(crate) fn look_up_from(&mut self, own: SocketAddr) -> Result<Option<SocketAddr>, String> {
        addresses(&self.host).map_or(Ok(None), |found| self.take(&found, own))
    }

    /// Takes the first of the `found` addresses that has the IP version of `like`.
    fn take(
        &mut self,
        found: &[SocketAddr],
        like: SocketAddr,
    ) -> Result<Option<SocketAddr>, String> {
        let Some(&address) = found.iter().find(|it| it.is_ipv4() == like.is_ipv4()) else {
            return Err(format!(
                "{} resolves only to {found:?}, but {like} is in use: IPv4 and IPv6 cannot be mixed",
                self.host
            ));
        };
        Ok((self.address.replace(address) != Some(address)).then_some(address))
    }
}

/// The host names that nodes send to.
pub(super) fn names(replicas: &Spanned<Vec<ReplicaTable>>, members: &[Member]) -> Vec<Named> {
    let mut names = Vec::new();
    for table in replicas.get_ref() {
        let replica = ReplicaId(*table.id.get_ref());
        let Some(member) = members.get(usize::from(replica.0)) else { continue };
        for (port, said, address) in [
            (Port::Peers, Some(&table.peers), Some(member.peers)),
            (Port::Client, table.client.as_ref(), member.client),
        ] {
            if let (Some(said), Some(address)) = (said, address)
                && said.get_ref().parse::<SocketAddr>().is_err()
            {
                names.push(Named {
                    replica,
                    port,
                    address: address.resolved(),
                    host: said.get_ref().clone(),
                });
            }
        }
    }
    names
}

/// Parses or resolves the address `said`.
fn parse(
    resolver: &Resolver<'_>,
    said: &Spanned<String>,
    field: &str,
) -> Result<Address, ConfigError> {
    let source = &resolver.source;
    let text = said.get_ref();
    let problem = match (text.parse::<SocketAddr>(), host_and_port(text)) {
        (Ok(address), _) => return Ok(address.into()),
        (Err(_), Some((host, port))) if resolver.names != HostNames::Refused => {
            let mut hosts = resolver.hosts.borrow_mut();
            let found = hosts
                .entry(host.to_owned())
                .or_insert_with(|| look_up(text).map(|address| address.ip()));
            match found {
                Ok(ip) => return Ok(Address { ip: Some(*ip), port }),
                Err(_) if resolver.names == HostNames::Awaited => {
                    return Ok(Address { ip: None, port });
                }
                Err(problem) => format!("\"{text}\" cannot be found: {problem}"),
            }
        }
        (Err(_), _) => format!(
            "\"{text}\" is not an address with a port, such as 10.0.0.1:7000, [::1]:7000 or node-0.example:7000"
        ),
    };
    Err(source.wrong(said.span(), field, problem))
}

/// The parts of a host name with a port.
fn host_and_port(text: &str) -> Option<(&str, u16)> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.' || c == '_';
    let (host, port) = text.rsplit_once(':')?;
    let port = port.parse().ok()?;
    // A host without any letter is a mistyped IP address, not a name.
    let is_name = host.chars().any(|c| c.is_ascii_alphabetic());
    (is_name && host.chars().all(allowed)).then_some((host, port))
}

/// Resolves a host name. Of several addresses, an IPv4 one is chosen, the same on all replicas.
fn look_up(text: &str) -> Result<SocketAddr, String> {
    addresses(text)?.first().copied().ok_or_else(|| "it has no address".to_owned())
}

/// All addresses of a host name, in order.
fn addresses(text: &str) -> Result<Vec<SocketAddr>, String> {
    let mut found: Vec<_> = text.to_socket_addrs().map_err(|error| error.to_string())?.collect();
    found.sort_unstable();
    Ok(found)
}

/// The address to listen at, if it differs from the public ones.
fn bind(
    resolver: &Resolver<'_>,
    said: &Spanned<String>,
    peers: &Spanned<String>,
    field: &str,
) -> Result<IpAddr, ConfigError> {
    let source = &resolver.source;
    let field = format!("{field}.bind");
    let wrong = |problem: String| source.wrong(said.span(), &field, problem);
    let ip: IpAddr = said.get_ref().parse().map_err(|_| {
        wrong(format!(
            "\"{}\" is not an IP address without a port, such as 0.0.0.0",
            said.get_ref()
        ))
    })?;
    let public = parse(resolver, peers, &field)?;
    if public.ip.is_some_and(|public| ip.is_ipv4() != public.is_ipv4()) {
        return Err(wrong(format!(
            "{ip} does not match the other addresses of this replica: use either IPv4 or IPv6 for all of them"
        )));
    }
    Ok(ip)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::config::Cluster;
    use crate::folder::Folder;

    const FILE: &str = "name = \"a\"\nprotocol = \"single-leader\"\nkey = \"k\"\n[[replicas]]\nid = 0\n\
                        peers = \"localhost:7000\"\nclient = \"127.0.0.1:7001\"\n";

    fn with_file<T>(peers: &str, load: impl FnOnce(&Path) -> T) -> T {
        let folder = Folder::new(&peers.replace(['.', ':'], "-"));
        let file = folder.0.join("cluster.toml");
        std::fs::write(&file, FILE.replace("localhost:7000", peers)).expect("the folder is there");
        load(&file)
    }

    #[test]
    fn a_changed_address_of_a_host_name_is_reported_once() {
        let cluster = with_file("localhost:7000", Cluster::load).expect("it is right");
        let [named] = &cluster.names[..] else { panic!("{:?}", cluster.names) };
        assert_eq!((named.replica, named.port), (ReplicaId(0), Port::Peers));
        let here = cluster.members[0].peers.resolved().expect("it is this machine");
        let mut moved = Named { address: Some(SocketAddr::new(here.ip(), 1)), ..named.clone() };
        assert_eq!(moved.look_up_from(here), Ok(Some(here)));
        assert_eq!(moved.look_up_from(here), Ok(None));
    }

    #[test]
    fn a_host_name_gets_only_an_address_that_the_node_can_reach() {
        let cluster = with_file("no..such:7000", Cluster::load).expect("it may come");
        let [own, four, six] = ["10.0.0.1:7000", "10.0.0.3:7000", "[fd00::3]:7000"]
            .map(|it| it.parse::<SocketAddr>().expect("it is an address"));
        let mut named = cluster.names[0].clone();
        assert!(named.take(&[six], own).is_err() && !named.is_found());
        assert_eq!(named.take(&[four, six], own), Ok(Some(four)));
        assert_eq!(named.take(&[four, six], six), Ok(Some(six)));
    }

    #[test]
    fn a_host_name_may_have_no_address_yet_but_a_mistyped_address_is_refused() {
        // Resolvers reject this name without asking a server.
        let cluster = with_file("no..where:7000", Cluster::load).expect("it may come");
        assert!(!cluster.names[0].is_found());
        assert_eq!(cluster.members[0].listening(), Err("peers"));
        let refused = with_file("no..where:7000", Cluster::load_with_all_names).expect_err("now");
        assert!(refused.to_string().contains("line 6, replicas[0].peers"), "{refused}");
        let refused = with_file("10.0.0.256:7000", Cluster::load).expect_err("it is no name");
        assert!(refused.to_string().contains("is not an address with a port"), "{refused}");
    }
}
