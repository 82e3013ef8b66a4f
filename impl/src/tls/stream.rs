//! A connection of a client, encrypted or not. It works with blocking and non-blocking sockets.

use std::io::{self, ErrorKind, Read, Write};

use rustls::ServerConnection;

use super::Certificates;

/// The first byte of every TLS connection, and of no Redis command and no HTTP request.
const HANDSHAKE: u8 = 0x16;

/// A socket, with TLS if the node has a certificate.
///
/// A client that speaks TLS to a node without it, or the reverse, gets no answer: the first read
/// fails with [`ErrorKind::InvalidData`], as after every error of TLS.
#[derive(Debug)]
pub struct Stream<S> {
    socket: S,
    tls: Option<Box<ServerConnection>>,
    /// Whether the first byte has arrived.
    has_begun: bool,
}

impl<S: Read + Write> Stream<S> {
    /// A new connection, encrypted if there are `certificates`.
    ///
    /// # Errors
    /// If TLS cannot start.
    pub fn accept(socket: S, certificates: Option<&Certificates>) -> io::Result<Self> {
        let accept = |certificates: &Certificates| ServerConnection::new(certificates.config());
        let tls = certificates.map(accept).transpose().map_err(invalid)?.map(Box::new);
        Ok(Self { socket, tls, has_begun: false })
    }

    /// Whether the connection uses TLS. If so, one read of the socket may supply several reads of
    /// this stream.
    pub(crate) const fn is_encrypted(&self) -> bool {
        self.tls.is_some()
    }

    /// Whether output is still buffered, either from [`Write::write`] or from TLS itself.
    pub(crate) fn is_pending(&self) -> bool {
        self.tls.as_ref().is_some_and(|tls| tls.wants_write())
    }

    /// Whether requests can arrive: the TLS handshake is over, if there is one.
    pub(crate) fn is_open(&self) -> bool {
        self.tls.as_ref().is_none_or(|tls| !tls.is_handshaking())
    }

    /// Whether the client has shown a valid certificate.
    pub fn is_identified(&self) -> bool {
        self.tls.as_ref().is_some_and(|tls| tls.peer_certificates().is_some())
    }

    /// Signals to the client that no more data follows. Errors are ignored, because the socket is
    /// closed in any case.
    pub fn finish(&mut self) {
        if let Some(tls) = &mut self.tls
            && !tls.is_handshaking()
        {
            tls.send_close_notify();
            let _ = self.flush();
        }
    }

    /// Reads the first bytes into `buffer`, and compares them with what this node speaks. Returns
    /// their number.
    fn begin(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.socket.read(buffer)?;
        self.has_begun = true;
        match (length > 0 && buffer[0] == HANDSHAKE, self.tls.is_some()) {
            (true, false) => Err(invalid("it speaks TLS, and this node has no certificate")),
            (false, true) if length > 0 => {
                Err(invalid("it does not speak TLS, which this node requires"))
            }
            (_, _) => Ok(length),
        }
    }
}

impl<S: Read + Write> Read for Stream<S> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if !self.has_begun {
            if self.tls.is_none() {
                return self.begin(buffer);
            }
            let mut first = [0];
            let length = self.begin(&mut first)?;
            self.tls.as_mut().map(|tls| tls.read_tls(&mut &first[..length])).transpose()?;
        }
        let Some(tls) = &mut self.tls else { return self.socket.read(buffer) };
        loop {
            match tls.reader().read(buffer) {
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                // Many clients close the socket only. Requests have lengths, so none is cut off
                // unnoticed.
                Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(0),
                done => return done,
            }
            tls.read_tls(&mut self.socket)?;
            let processed = tls.process_new_packets();
            // An answer of the handshake, or the reason for its failure. What the socket does not
            // take now is pending.
            let _ = send(tls, &mut self.socket);
            processed.map_err(invalid)?;
        }
    }
}

impl<S: Read + Write> Write for Stream<S> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let Some(tls) = &mut self.tls else { return self.socket.write(bytes) };
        // Earlier bytes first, so that few of them wait in memory.
        send(tls, &mut self.socket)?;
        let length = tls.writer().write(bytes)?;
        match send(tls, &mut self.socket) {
            Err(error) if error.kind() != ErrorKind::WouldBlock => Err(error),
            Ok(()) | Err(_) => Ok(length),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        if let Some(tls) = &mut self.tls {
            send(tls, &mut self.socket)?;
        }
        self.socket.flush()
    }
}

/// Sends all encrypted bytes.
fn send(tls: &mut ServerConnection, socket: &mut impl Write) -> io::Result<()> {
    while tls.wants_write() {
        match tls.write_tls(socket) {
            Ok(0) => return Err(ErrorKind::WriteZero.into()),
            Ok(_) => {}
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

fn invalid(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, error)
}
