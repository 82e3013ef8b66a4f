//! The HTTP server of the Explorer. Each connection has a thread and carries one request, so a
//! long search delays no other page.

use std::collections::VecDeque;
use std::io::{self, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Weak};
use std::thread;
use std::time::Duration;

pub(super) use holdfast_text::http::Request;
use holdfast_text::http::{read_head, response};

/// The number of connections that may wait for their client. For another one, the oldest is closed,
/// so that idle ones do not use up the open files.
const MOST_IDLE: usize = 128;

/// How long a client may be silent, or leave its response unread.
const PATIENCE: Duration = Duration::from_secs(60);

/// The most bytes of a request.
const LONGEST_REQUEST: u64 = 1 << 20;

/// The content type and the body of a response.
pub(super) type Content = (&'static str, String);

/// Computes the status and the content of the response to a request.
type Answer<'a> = dyn Fn(&Request<'_, '_>) -> (&'static str, Content) + Sync + 'a;

/// A connection whose request has not arrived yet.
struct Idle(Arc<TcpStream>);

/// Serves requests until the process ends.
pub(super) fn serve(listener: &TcpListener, answer: &Answer<'_>) -> ! {
    let mut idle: VecDeque<Weak<Idle>> = VecDeque::new();
    thread::scope(|scope| {
        loop {
            let Ok((stream, _)) = listener.accept() else {
                // The open files may have run out, until a connection ends.
                thread::sleep(Duration::from_millis(50));
                continue;
            };
            idle.retain(|it| it.strong_count() > 0);
            if idle.len() >= MOST_IDLE {
                // A request that has arrived is still read and answered.
                let oldest = idle.pop_front().and_then(|it| it.upgrade());
                let _ = oldest.map(|it| it.0.shutdown(Shutdown::Read));
            }
            let waiting = Arc::new(Idle(Arc::new(stream)));
            idle.push_back(Arc::downgrade(&waiting));
            // Errors are ignored: the browser may have left. Without a thread, it tries again.
            let _ = thread::Builder::new().spawn_scoped(scope, || drop(respond(waiting, answer)));
        }
    })
}

/// Answers the request of a connection. It counts as idle as long as `waiting` exists.
fn respond(waiting: Arc<Idle>, answer: &Answer<'_>) -> io::Result<()> {
    let stream = Arc::clone(&waiting.0);
    let mut stream = &*stream;
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.set_write_timeout(Some(PATIENCE))?;
    let head = read_head(stream, LONGEST_REQUEST)?;
    drop(waiting);
    let response = response(&head, |request| {
        let (status, (kind, body)) = answer(request);
        (status, kind, body)
    });
    stream.write_all(response.as_bytes())?;
    // Closing a socket with an unread body could cut the response off.
    stream.shutdown(Shutdown::Write)?;
    stream.set_read_timeout(Some(Duration::from_millis(200)))?;
    io::copy(&mut stream.take(LONGEST_REQUEST), &mut io::sink()).map(drop)
}

#[cfg(test)]
mod tests {
    use std::sync::Barrier;

    use super::*;

    /// Each answer waits until all requests are being answered.
    #[test]
    fn requests_are_answered_at_once_beside_idle_connections() {
        const BUSY: usize = 6;
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let address = listener.local_addr().expect("it is bound");
        let together = Barrier::new(BUSY);
        thread::spawn(move || {
            serve(&listener, &|request| {
                together.wait();
                ("200 OK", ("text/plain", request.path.unwrap_or_default().to_owned()))
            })
        });
        let connect = |_| {
            let stream = TcpStream::connect(address).expect("it listens");
            stream.set_read_timeout(Some(PATIENCE / 2)).expect("it is not zero");
            stream
        };
        let mut idle = Vec::from_iter((0..MOST_IDLE).map(connect));
        let mut busy = Vec::from_iter((0..BUSY).map(connect));
        for stream in &mut busy {
            stream.write_all(b"GET /page HTTP/1.1\r\n\r\n").expect("it is open");
        }
        let heard = |stream: &mut TcpStream| io::read_to_string(stream).expect("it ends");
        assert!(busy.iter_mut().all(|stream| heard(stream).ends_with("\r\n\r\n/page")));
        assert_eq!(heard(&mut idle[0]), "", "the oldest has made room");
    }
}
