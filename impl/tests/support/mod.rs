//! Utilities for tests of the gateway.

#![allow(dead_code, reason = "each test uses what it needs")]

pub(crate) mod cluster;
pub(crate) mod encryption;
pub(crate) mod ports;
pub(crate) mod threads;
#[path = "../../src/uninterrupted.rs"]
mod uninterrupted;

use std::io::{self, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::time::Duration;

pub(crate) use uninterrupted::uninterrupted;

/// Says that a part of a test is left out, also if the output of tests is captured.
pub(crate) fn skipped(what: &str, reason: &str) {
    // Ignored: standard error may be closed.
    let _ = writeln!(io::stderr(), "SKIPPED {what}: {reason}");
}

/// A Redis connection that sends exactly the given bytes.
pub(crate) struct Wire(pub(crate) TcpStream);

impl Wire {
    pub(crate) fn to(address: Option<SocketAddr>) -> Self {
        let stream = TcpStream::connect(address.expect("it listens")).expect("it accepts");
        // A timeout, so that a test fails instead of waiting for ever.
        stream.set_read_timeout(Some(Duration::from_secs(60))).expect("a timeout");
        stream.set_nodelay(true).expect("an option");
        Self(stream)
    }

    pub(crate) fn say(&mut self, bytes: impl AsRef<[u8]>) {
        self.0.write_all(bytes.as_ref()).expect("it takes that");
    }

    /// Reads as many bytes as expected, and compares them.
    #[track_caller]
    pub(crate) fn hear(&mut self, expected: impl AsRef<[u8]>) {
        let expected = expected.as_ref();
        let mut heard = vec![0; expected.len()];
        let mut length = 0;
        while length < heard.len() {
            match uninterrupted(|| self.0.read(&mut heard[length..])) {
                Ok(0) => break,
                Ok(more) => length += more,
                Err(error) => {
                    let heard = heard[..length].escape_ascii();
                    panic!("heard {heard}, then {error}, not {}", expected.escape_ascii());
                }
            }
        }
        let heard = heard[..length].escape_ascii().to_string();
        assert_eq!(heard, expected.escape_ascii().to_string());
    }

    /// Reads one line.
    pub(crate) fn line(&mut self) -> String {
        let mut line = Vec::new();
        let mut byte = [0];
        while !line.ends_with(b"\r\n")
            && uninterrupted(|| self.0.read(&mut byte)).expect("it answers") == 1
        {
            line.extend(byte);
        }
        String::from_utf8_lossy(&line).trim_end().to_owned()
    }

    /// Sends an inline command and reads one line.
    pub(crate) fn ask(&mut self, command: &str) -> String {
        self.say(format!("{command}\r\n"));
        self.line()
    }

    /// Sends a command of any length and reads one line.
    pub(crate) fn ask_long(&mut self, words: &[&str]) -> String {
        let mut command = format!("*{}\r\n", words.len());
        words.iter().for_each(|word| command += &format!("${}\r\n{word}\r\n", word.len()));
        self.say(command);
        self.line()
    }

    /// Reads until the other side closes the connection.
    pub(crate) fn rest(&mut self) -> String {
        let mut rest = Vec::new();
        self.0.read_to_end(&mut rest).expect("it closes");
        rest.escape_ascii().to_string()
    }
}

/// The length of a file without the zeros at its end, which nodes reserve in their logs.
pub(crate) fn used(file: &Path) -> u64 {
    let content = std::fs::read(file).expect("it is there");
    content.iter().rposition(|byte| *byte != 0).map_or(0, |last| last as u64 + 1)
}
