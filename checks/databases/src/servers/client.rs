//! Runs a database's client program with a time limit. The limit is needed because another process
//! may accept the connection and never answer.

use std::io::{self, Read};
use std::process::{Command, Output, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Duration;

/// Runs a command to completion, and returns its output.
///
/// # Errors
/// If it cannot be started, or takes longer than `limit`: then it is killed.
pub(super) fn output(command: &mut Command, limit: Duration) -> io::Result<Output> {
    let streams = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = streams.spawn()?;
    let said = [child.stdout.take().map(hear), child.stderr.take().map(hear)];
    let said = said.map(|said| said.and_then(|said| said.recv_timeout(limit).ok()));
    let [Some(stdout), Some(stderr)] = said else {
        child.kill().and_then(|()| child.wait())?;
        let late = format!("no answer in {} seconds", limit.as_secs());
        return Err(io::Error::new(io::ErrorKind::TimedOut, late));
    };
    Ok(Output { status: child.wait()?, stdout, stderr })
}

/// Reads `stream` to its end in the background, and delivers the bytes through a channel.
fn hear(mut stream: impl Read + Send + 'static) -> Receiver<Vec<u8>> {
    let (sender, receiver) = channel();
    thread::spawn(move || {
        let mut said = Vec::new();
        // ignored: what broke off was no answer, and nobody may listen any more.
        let _ = stream.read_to_end(&mut said).map(|_| sender.send(said));
    });
    receiver
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;
    use std::time::Instant;

    use super::*;

    #[test]
    fn what_a_client_says_is_heard_whole() -> io::Result<()> {
        let mut client = Command::new("sh");
        client.args(["-c", "head -c 100000 /dev/zero; echo no >&2; exit 3"]);
        let said = output(&mut client, Duration::from_mins(1))?;
        assert_eq!((said.stdout.len(), &*said.stderr), (100_000, &b"no\n"[..]));
        assert_eq!(said.status.code(), Some(3));
        Ok(())
    }

    #[test]
    fn a_client_without_an_answer_ends() -> io::Result<()> {
        let silent = TcpListener::bind("127.0.0.1:0")?;
        let ask =
            format!("exec 3<>/dev/tcp/127.0.0.1/{}; read -r <&3", silent.local_addr()?.port());
        let begun = Instant::now();
        let said = output(Command::new("bash").args(["-c", &ask]), Duration::from_secs(1));
        assert_eq!(said.map_err(|error| error.kind()).err(), Some(io::ErrorKind::TimedOut));
        assert!(begun.elapsed() < Duration::from_mins(1));
        Ok(())
    }
}
