//! Ports for programs that bind their address themselves.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};

use socket2::{Domain, Socket, Type};

/// A TCP port on loopback that the system gives to no other socket.
///
/// Binding port 0 and closing the socket is not enough. Another test may get that port, and a child
/// process that is just being started still has the socket open. So this socket stays bound, but
/// does not listen, which lets a program listen at the same address.
pub(crate) struct Reserved(Socket);

impl Reserved {
    pub(crate) fn new() -> Self {
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
        socket.set_reuse_address(true).expect("TCP has this option");
        socket.bind(&SocketAddr::from((Ipv4Addr::LOCALHOST, 0)).into()).expect("a port is free");
        Self(socket)
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.0.local_addr().ok().and_then(|it| it.as_socket()).expect("it is bound")
    }
}

#[test]
fn a_reserved_port_refuses_calls_until_a_program_listens() {
    let port = Reserved::new();
    assert!(TcpStream::connect(port.address()).is_err());
    let _listener = TcpListener::bind(port.address()).expect("the port is not in use");
    assert!(TcpStream::connect(port.address()).is_ok());
}
