//! The addresses of a replica, whose host names may not have resolved yet.

use std::net::{IpAddr, SocketAddr};

/// A host and a port in the cluster file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Address {
    /// The host's address, unless its name has not resolved yet.
    pub ip: Option<IpAddr>,
    /// The port.
    pub port: u16,
}

impl Address {
    /// Where to send, once the host has an address.
    #[must_use]
    pub fn resolved(self) -> Option<SocketAddr> {
        Some(SocketAddr::new(self.ip?, self.port))
    }
}

impl From<SocketAddr> for Address {
    fn from(address: SocketAddr) -> Self {
        Self { ip: Some(address.ip()), port: address.port() }
    }
}

/// The addresses of one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// The UDP address for other replicas.
    pub peers: Address,
    /// The UDP address for native clients.
    pub client: Option<Address>,
    /// The TCP address for Redis clients.
    pub resp: Option<Address>,
    /// The HTTP address of the admin pages.
    pub admin: Option<Address>,
    /// The address to listen at, if it differs: in a container, or behind address translation.
    pub bind: Option<IpAddr>,
}

impl Member {
    /// The address for Redis clients, if there is one and it has resolved.
    #[must_use]
    pub fn resp(&self) -> Option<SocketAddr> {
        self.resp?.resolved()
    }

    /// The same for native clients.
    #[must_use]
    pub fn client(&self) -> Option<SocketAddr> {
        self.client?.resolved()
    }

    /// The same for the admin pages.
    #[must_use]
    pub fn admin(&self) -> Option<SocketAddr> {
        self.admin?.resolved()
    }

    /// The addresses at which the replica itself listens.
    ///
    /// # Errors
    /// With the name of a field whose host has no address.
    pub(crate) fn listening(&self) -> Result<Listening, &'static str> {
        let own = |field, address: Address| {
            Address { ip: self.bind.or(address.ip), ..address }.resolved().ok_or(field)
        };
        let optional = |field, address: Option<_>| address.map(|it| own(field, it)).transpose();
        Ok(Listening {
            peers: own("peers", self.peers)?,
            client: optional("client", self.client)?,
            resp: optional("resp", self.resp)?,
            admin: optional("admin", self.admin)?,
        })
    }
}

/// The addresses at which a node listens, with the fields of [`Member`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Listening {
    pub(crate) peers: SocketAddr,
    pub(crate) client: Option<SocketAddr>,
    pub(crate) resp: Option<SocketAddr>,
    pub(crate) admin: Option<SocketAddr>,
}

/// The addresses of one replica for clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Addresses {
    /// The native protocol, over UDP.
    pub client: Option<Address>,
    /// The Redis protocol, over TCP.
    pub resp: Option<Address>,
}

impl Addresses {
    /// The address of the native protocol, if there is one and it has resolved.
    #[must_use]
    pub fn client(&self) -> Option<SocketAddr> {
        self.client?.resolved()
    }

    /// The same for the Redis protocol.
    #[must_use]
    pub fn resp(&self) -> Option<SocketAddr> {
        self.resp?.resolved()
    }
}
