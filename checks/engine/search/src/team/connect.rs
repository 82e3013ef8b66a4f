//! Connects all processes of a distributed search. Each pair of processes has one connection for
//! data, and one for detecting that the other process has failed. The process with the higher
//! number opens the connections.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream, ToSocketAddrs};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use timely::communication::allocator::zero_copy::stream::Stream;

use super::hello::{Hello, Purpose};
use super::hosts::Hosts;
use crate::error::Failure;
use crate::supervisor::{Cause, SearchHandle};

/// Why a process cannot take part.
#[derive(Debug)]
pub(crate) enum JoinError {
    /// An error in this process.
    Failure(Failure),
    /// The search was stopped before all were connected: the handle has the cause. If another
    /// process did not connect, the text says why.
    Stopped(Option<String>),
}

impl From<Failure> for JoinError {
    fn from(failure: Failure) -> Self {
        Self::Failure(failure)
    }
}

/// The pause between two attempts to connect.
const PAUSE: Duration = Duration::from_millis(50);
/// The timeout of one attempt.
const CALL: Duration = Duration::from_secs(1);
/// The timeout for the greeting of the other side.
const GREETING: Duration = Duration::from_secs(5);

/// The connections of one process to each other one, by [`Purpose`].
pub(super) type Links = [Vec<Option<TcpStream>>; 2];

/// Connects to all other processes, within the time `within` and until the handle is stopped.
pub(super) fn connect(
    hello: &Hello,
    hosts: &Hosts,
    within: Duration,
    handle: &SearchHandle,
) -> Result<Links, JoinError> {
    let own = hosts.address(hello.process);
    let doing = format!("listening at {own}, the address of process {}", hello.process);
    let listener = TcpListener::bind(own).map_err(Failure::while_doing(&doing))?;
    listener.set_nonblocking(true).map_err(Failure::while_doing(doing))?;
    let links = std::array::from_fn(|_| (0..hosts.count()).map(|_| None).collect());
    let mut party =
        ConnectedPeers { hello, hosts, known: vec![None; hosts.count()], links, last_error: None };
    let begun = Instant::now();
    loop {
        party.answer(&listener)?;
        party.call()?;
        let Some(missing) = party.missing() else { return Ok(party.links) };
        if handle.is_stopped() {
            return Err(JoinError::Stopped(None));
        }
        if begun.elapsed() >= within {
            handle.stop(Cause::Absent(missing as u16));
            return Err(JoinError::Stopped(Some(party.absence(missing, within))));
        }
        thread::sleep(PAUSE);
    }
}

/// The processes that are connected so far.
struct ConnectedPeers<'a> {
    hello: &'a Hello,
    hosts: &'a Hosts,
    /// The instance number of each connected process.
    known: Vec<Option<u64>>,
    links: Links,
    /// The error of the last failed attempt.
    last_error: Option<io::Error>,
}

impl ConnectedPeers<'_> {
    fn missing(&self) -> Option<usize> {
        let mut others = (0..self.hosts.count()).filter(|process| *process != self.hello.process);
        others.find(|process| self.links.iter().any(|links| links[*process].is_none()))
    }

    fn absence(&self, process: usize, within: Duration) -> String {
        let address = self.hosts.address(process);
        let within = within.as_secs_f64();
        match &self.last_error {
            Some(why) if process < self.hello.process => {
                format!("process {process} could not be reached at {address} in {within} s: {why}")
            }
            Some(_) | None => {
                format!("process {process}, of {address}, did not come in {within} s")
            }
        }
    }

    /// Connects to missing processes with lower numbers.
    fn call(&mut self) -> Result<(), Failure> {
        for process in 0..self.hello.process {
            for purpose in [Purpose::Data, Purpose::Watch] {
                if self.links[purpose as usize][process].is_some() {
                    continue;
                }
                match self.call_one(process, purpose) {
                    Ok((stream, hello)) => self.admit(stream, &hello)?,
                    // The process may not have started yet.
                    Err(why) => self.last_error = Some(why),
                }
            }
        }
        Ok(())
    }

    fn call_one(&self, process: usize, purpose: Purpose) -> io::Result<(TcpStream, Hello)> {
        let mut refused = io::Error::new(ErrorKind::NotFound, "it has no address");
        for address in self.hosts.address(process).to_socket_addrs()? {
            match TcpStream::connect_timeout(&address, CALL) {
                Ok(mut stream) => {
                    stream.set_read_timeout(Some(GREETING))?;
                    self.hello.with(purpose).write(&mut stream)?;
                    let stranger = || io::Error::other("what listens there is something else");
                    let hello = Hello::read(&mut stream)?.ok_or_else(stranger)?;
                    if hello.process != process && hello.process != self.hello.process {
                        return Err(io::Error::other("another process listens there"));
                    }
                    return Ok((stream, hello));
                }
                Err(why) => refused = why,
            }
        }
        Err(refused)
    }

    /// Accepts connections of processes with higher numbers. A connection without a valid greeting
    /// is ignored.
    fn answer(&mut self, listener: &TcpListener) -> Result<(), Failure> {
        loop {
            let mut stream = match listener.accept() {
                Ok((stream, _)) => stream,
                Err(why) if why.kind() == ErrorKind::WouldBlock => return Ok(()),
                Err(why) => return Err(Failure::while_doing("answering a call")(why)),
            };
            let greeted = || -> io::Result<Option<Hello>> {
                stream.set_nonblocking(false)?;
                stream.set_read_timeout(Some(GREETING))?;
                let Some(theirs) = Hello::read(&mut stream)? else { return Ok(None) };
                self.hello.with(theirs.purpose).write(&mut stream)?;
                Ok(Some(theirs))
            }();
            if let Ok(Some(theirs)) = greeted {
                self.admit(stream, &theirs)?;
            }
        }
    }

    /// Accepts a connection if both processes match. Both greetings name the same purpose.
    fn admit(&mut self, stream: TcpStream, theirs: &Hello) -> Result<(), Failure> {
        if let Some(why) = self.hello.refusal(theirs) {
            let address = self.hosts.all().get(theirs.process).map_or("?", String::as_str);
            let who = format!("process {} of {address}", theirs.process);
            return Err(Failure::Usage(format!("{who} does not fit: {why}")));
        }
        let known = self.known[theirs.process].get_or_insert(theirs.instance);
        // A second instance with the same process number is left waiting.
        if *known == theirs.instance
            && stream.set_read_timeout(None).and_then(|()| stream.set_nodelay(true)).is_ok()
        {
            self.links[theirs.purpose as usize][theirs.process] = Some(stream);
        }
        Ok(())
    }
}

/// A connection that counts written bytes.
#[derive(Debug)]
pub(super) struct Metered {
    pub(super) stream: TcpStream,
    pub(super) written: Arc<AtomicU64>,
}

impl Read for Metered {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        self.stream.read(bytes)
    }
}

impl Write for Metered {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.stream.write(bytes)?;
        self.written.fetch_add(written as u64, Ordering::Relaxed);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.flush()
    }
}

impl Stream for Metered {
    fn try_clone(&self) -> io::Result<Self> {
        Ok(Self { stream: self.stream.try_clone()?, written: Arc::clone(&self.written) })
    }

    fn set_nonblocking(&self, nonblocking: bool) -> io::Result<()> {
        self.stream.set_nonblocking(nonblocking)
    }

    fn shutdown(&self, how: Shutdown) -> io::Result<()> {
        self.stream.shutdown(how)
    }
}
