//! A small read-only HTTP server for the admin pages.

use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant, SystemTime};

use holdfast_text::http::{Page, TEXT, read_head, response};

use super::{Board, metrics};
use crate::access::needs_certificate;
use crate::refusals;
use crate::submission::Submitter;
use crate::tls::{Certificates, Stream};

/// The time limit for a request and its answer together.
const PATIENCE: Duration = Duration::from_secs(5);

/// The number of open connections. Each takes one of the files that the node keeps for itself.
const AT_ONCE: usize = 64;

/// The longest request, in bytes.
const LONGEST_REQUEST: u64 = 8_192;

/// Serves requests on threads of its own, as long as the process lives.
///
/// # Errors
/// If the threads cannot be started.
pub fn serve(listener: TcpListener, board: Arc<Board>, submitter: Submitter) -> io::Result<()> {
    serve_encrypted(listener, board, submitter, None)
}

/// Like [`serve`], but uses TLS if there are certificates.
///
/// # Errors
/// If the threads cannot be started.
pub(crate) fn serve_encrypted(
    listener: TcpListener,
    board: Arc<Board>,
    submitter: Submitter,
    certificates: Option<Certificates>,
) -> io::Result<()> {
    let certificates = Arc::new(certificates);
    let accept_all = move || {
        let mut open: VecDeque<Weak<TcpStream>> = VecDeque::new();
        for stream in listener.incoming() {
            let Ok(stream) = stream.map(Arc::new) else {
                // Pause, because an immediate retry would fail again in a busy loop.
                std::thread::sleep(Duration::from_millis(100));
                continue;
            };
            make_room(&mut open);
            open.push_back(Arc::downgrade(&stream));
            let (board, submitter) = (Arc::clone(&board), submitter.clone());
            let (certificates, accepting) = (Arc::clone(&certificates), std::thread::current());
            let serve_one = move || {
                let certificates = certificates.as_ref().as_ref();
                if let Err(error) = answer(&stream, certificates, &board, &submitter)
                    && error.kind() == ErrorKind::InvalidData
                {
                    refusals::warn("operators", stream.peer_addr().ok(), &error);
                }
                // Other errors are ignored: the client has closed its connection early.
                drop(stream);
                accepting.unpark();
            };
            // Without a thread, the connection is closed.
            let _ = std::thread::Builder::new().name("admin".to_owned()).spawn(serve_one);
        }
    };
    std::thread::Builder::new().name("admin".to_owned()).spawn(accept_all).map(drop)
}

/// Waits until there is room for another connection. The oldest ones get no more time to send their
/// requests, because idle clients must not keep out a probe.
fn make_room(open: &mut VecDeque<Weak<TcpStream>>) {
    for oldest in 0.. {
        open.retain(|earlier| earlier.strong_count() > 0);
        if open.len() < AT_ONCE {
            return;
        }
        // Ignored: it may be closed already.
        let _ = open.get(oldest).and_then(Weak::upgrade).map(|it| it.shutdown(Shutdown::Read));
        std::thread::park_timeout(Duration::from_millis(50));
    }
}

/// A connection with a time limit, however often bytes arrive.
struct Timed<'a> {
    stream: &'a TcpStream,
    until: Instant,
}

impl Timed<'_> {
    /// The time that is left. A socket rejects a timeout of zero.
    fn left(&self) -> Option<Duration> {
        Some(self.until.saturating_duration_since(Instant::now()))
    }
}

impl Read for Timed<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.stream.set_read_timeout(self.left())?;
        self.stream.read(buffer)
    }
}

impl Write for Timed<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.set_write_timeout(self.left())?;
        self.stream.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.flush()
    }
}

fn answer(
    stream: &TcpStream,
    certificates: Option<&Certificates>,
    board: &Board,
    submitter: &Submitter,
) -> io::Result<()> {
    let timed = Timed { stream, until: Instant::now() + PATIENCE };
    let mut stream = Stream::accept(timed, certificates)?;
    let head = read_head(&mut stream, LONGEST_REQUEST)?;
    let response = response(&head, |request| {
        // Pages have no queries.
        let path = request.path.and_then(|it| it.split('?').next()).unwrap_or_default();
        let is_open = !needs_certificate(path) || stream.is_identified();
        if !matches!(request.method, Some("GET" | "HEAD")) {
            ("405 Method Not Allowed", TEXT, "only GET and HEAD\n".to_owned())
        } else if !is_open && certificates.is_some_and(Certificates::name_clients) {
            ("403 Forbidden", TEXT, "this page needs a client certificate\n".to_owned())
        } else {
            page(path, board, submitter, certificates.and_then(Certificates::expiry))
        }
    });
    stream.write_all(response.as_bytes())?;
    stream.flush()?;
    stream.finish();
    Ok(())
}

fn page(path: &str, board: &Board, submitter: &Submitter, expiry: Option<SystemTime>) -> Page {
    match path {
        "/metrics" => {
            board.refresh(submitter);
            let gateway = board.gateway.get().map(Arc::as_ref);
            let text = board
                .last()
                .map(|report| metrics::text(&report, gateway, expiry))
                .unwrap_or_default();
            ("200 OK", "text/plain; version=0.0.4", text)
        }
        "/healthz" => told(board.complaint(submitter)),
        "/readyz" => {
            let (status, kind, said) =
                told(board.complaint(submitter).or_else(|| board.hindrance()));
            // A replica that has not started yet does not keep the others from serving.
            (status, kind, said + &board.awaited())
        }
        "/state" => {
            board.refresh(submitter);
            let state = serde_json::to_string_pretty(&submitter.status());
            ("200 OK", "application/json", state.unwrap_or_default() + "\n")
        }
        _ => {
            ("404 Not Found", TEXT, "there are /metrics, /healthz, /readyz and /state\n".to_owned())
        }
    }
}

fn told(complaint: Option<&'static str>) -> Page {
    match complaint {
        None => ("200 OK", TEXT, "ok\n".to_owned()),
        Some(complaint) => ("503 Service Unavailable", TEXT, format!("{complaint}\n")),
    }
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::ReplicaId;

    use super::*;
    use crate::submission::Status;

    #[test]
    #[cfg_attr(not(feature = "long-tests"), ignore = "long")]
    fn a_slow_client_blocks_no_other_and_is_disconnected() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let address = listener.local_addr().expect("it is bound");
        let status = Status::new("test".to_owned(), ReplicaId(0), 1);
        let (submitter, _submitted) = Submitter::new(1, Vec::new(), status, || ());
        serve(listener, Arc::default(), submitter).expect("there are threads");
        let mut slow = TcpStream::connect(address).expect("it listens");
        slow.write_all(b"GET /").expect("it is open");
        let slow = std::thread::spawn(move || {
            // A tenth of the longest request.
            for _ in 0..LONGEST_REQUEST / 10 {
                if slow.write_all(b"x").is_err() {
                    return true;
                }
                std::thread::sleep(Duration::from_millis(50));
            }
            false
        });
        let mut other = TcpStream::connect(address).expect("it listens");
        other.set_read_timeout(Some(Duration::from_secs(20))).expect("a timeout");
        other.write_all(b"GET /healthz HTTP/1.1\r\n\r\n").expect("it is open");
        let mut answer = String::new();
        other.read_to_string(&mut answer).expect("it is answered");
        assert!(answer.ends_with("starting\n"), "{answer}");
        assert!(slow.join().expect("it ends"), "it was never disconnected");
    }

    #[test]
    fn idle_connections_keep_out_no_probe() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let address = listener.local_addr().expect("it is bound");
        let status = Status::new("test".to_owned(), ReplicaId(0), 1);
        let (submitter, _submitted) = Submitter::new(1, Vec::new(), status, || ());
        serve(listener, Arc::default(), submitter).expect("there are threads");
        // Served one at a time, these connections would take minutes to time out.
        let idle: Vec<_> = (0..3 * AT_ONCE).map(|_| TcpStream::connect(address)).collect();
        let mut probe = TcpStream::connect(address).expect("it listens");
        probe.set_read_timeout(Some(Duration::from_secs(60))).expect("a timeout");
        probe.write_all(b"GET /healthz HTTP/1.1\r\n\r\n").expect("it is open");
        let mut answer = String::new();
        probe.read_to_string(&mut answer).expect("it is answered");
        assert!(answer.ends_with("starting\n"), "{answer}");
        drop(idle);
    }

    #[test]
    fn head_requests_get_no_body_and_queries_are_ignored() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let address = listener.local_addr().expect("it is bound");
        let status = Status::new("test".to_owned(), ReplicaId(0), 1);
        let (submitter, _submitted) = Submitter::new(1, Vec::new(), status, || ());
        serve(listener, Arc::default(), submitter).expect("there are threads");
        let ask = |request: &str| {
            let mut stream = TcpStream::connect(address).expect("it listens");
            write!(stream, "{request} HTTP/1.1\r\n\r\n").expect("it is open");
            let mut answer = String::new();
            stream.read_to_string(&mut answer).expect("it is answered");
            answer
        };
        let page = ask("GET /healthz?verbose=1");
        assert!(page.starts_with("HTTP/1.1 503") && page.ends_with("\r\n\r\nstarting\n"), "{page}");
        assert_eq!(ask("HEAD /healthz"), page.trim_end_matches("starting\n"));
        assert!(ask("POST /healthz").starts_with("HTTP/1.1 405"));
    }
}
