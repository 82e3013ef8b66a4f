//! Redis clients: one for loads of `SET` and `GET`, and one that waits for any commands.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use crate::speaker::{Heard, Speaker};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Command {
    Set,
    Get,
}

/// One connection.
pub(crate) struct Resp {
    command: Command,
    received: Vec<u8>,
}

impl Resp {
    pub(crate) const fn new(command: Command) -> Self {
        Self { command, received: Vec::new() }
    }
}

impl Speaker for Resp {
    fn ask(&mut self, key: &str, value: &[u8], out: &mut Vec<u8>) {
        let words: &[&[u8]] = match self.command {
            Command::Set => &[b"SET", key.as_bytes(), value],
            Command::Get => &[b"GET", key.as_bytes()],
        };
        encode(words, out);
    }

    fn hear(&mut self, bytes: &[u8], _: &mut Vec<u8>) -> Result<Heard, String> {
        self.received.extend_from_slice(bytes);
        let is_right = match self.command {
            Command::Set => self.received == b"+OK\r\n",
            Command::Get => self.received.starts_with(b"$"),
        };
        // Values of this load have no line breaks.
        let lines = self.received.iter().filter(|byte| **byte == b'\n').count();
        let has_value =
            is_right && self.command == Command::Get && !self.received.starts_with(b"$-1");
        if lines < 1 + usize::from(has_value) || !self.received.ends_with(b"\r\n") {
            return Ok(Heard::Part);
        }
        let answer = std::mem::take(&mut self.received);
        if is_right {
            return Ok(Heard::Answer);
        }
        if answer.starts_with(b"-INDETERMINATE") || answer.starts_with(b"-NOREPLICAS") {
            return Ok(Heard::Nothing);
        }
        Err(format!("{:?} was answered {:?}", self.command, String::from_utf8_lossy(&answer)))
    }
}

/// A connection that blocks.
pub(crate) struct Connection(BufReader<TcpStream>);

impl Connection {
    pub(crate) fn open(address: SocketAddr) -> io::Result<Self> {
        let stream = TcpStream::connect(address)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(Duration::from_secs(30)))?;
        Ok(Self(BufReader::new(stream)))
    }

    /// Sends a pipeline, and returns each answer as text.
    pub(crate) fn ask<S: AsRef<str>>(&mut self, commands: &[&[S]]) -> io::Result<Vec<String>> {
        let mut out = Vec::new();
        for words in commands {
            encode(&Vec::from_iter(words.iter().map(|it| it.as_ref().as_bytes())), &mut out);
        }
        self.0.get_mut().write_all(&out)?;
        commands.iter().map(|_| self.answer()).collect()
    }

    fn answer(&mut self) -> io::Result<String> {
        let mut text = String::new();
        if self.0.read_line(&mut text)? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        match (text.as_bytes()[0], text[1..].trim_end().parse::<u64>()) {
            (b'$', Ok(length)) => _ = self.0.by_ref().take(length + 2).read_to_string(&mut text)?,
            (b'*', Ok(count)) => {
                (0..count).try_for_each(|_| self.answer().map(|it| text += &it))?
            }
            _ => {}
        }
        Ok(text)
    }
}

/// Appends a command.
pub(crate) fn encode(words: &[&[u8]], out: &mut Vec<u8>) {
    let line = |out: &mut Vec<u8>, mark: u8, number: usize| {
        out.push(mark);
        out.extend_from_slice(number.to_string().as_bytes());
        out.extend_from_slice(b"\r\n");
    };
    line(out, b'*', words.len());
    for word in words {
        line(out, b'$', word.len());
        out.extend_from_slice(word);
        out.extend_from_slice(b"\r\n");
    }
}
