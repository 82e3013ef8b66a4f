//! A `mongosh` process that stays connected between commands, because starting a new one takes a
//! second.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;

use super::machine::PATIENCE;
use holdfast_scenarios::error::Failure;

/// The mark before and after an answer, among the prompts of the shell.
const MARK: char = '\u{1e}';

/// The shell of a server.
#[derive(Debug)]
pub(super) struct Shell {
    process: Child,
    input: ChildStdin,
    /// The shell's output, split at each marker.
    output: Receiver<String>,
}

impl Shell {
    /// Starts `client`, which connects to a server.
    pub(super) fn start(client: &mut Command) -> Result<Self, Failure> {
        let doing = Failure::while_doing("starting mongosh");
        let client = client.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut process = client.spawn().map_err(doing)?;
        let ends = process.stdin.take().zip(process.stdout.take());
        let Some((input, output)) = ends else {
            return Err(Failure::Usage("mongosh: no pipes".to_owned()));
        };
        let (sender, receiver) = channel();
        thread::spawn(move || {
            let mut parts = BufReader::new(output).split(MARK as u8).map_while(Result::ok);
            parts.try_for_each(|said| sender.send(String::from_utf8_lossy(&said).into_owned()))
        });
        Ok(Self { process, input, output: receiver })
    }

    /// The value of an expression.
    ///
    /// # Errors
    /// With what the server says, or if the connection ended.
    pub(super) fn evaluate(&mut self, expression: &str) -> Result<String, Failure> {
        let line = format!(
            "try {{ print('\\x1eok ' + ({expression}) + '\\x1e') }} catch (e) {{ print('\\x1eno ' + e.message + '\\x1e') }}"
        );
        let asked = writeln!(self.input, "{line}").and_then(|()| self.input.flush());
        asked.map_err(Failure::while_doing("asking mongosh"))?;
        self.read_to_mark()?;
        let said = self.read_to_mark()?;
        match said.split_once(' ') {
            Some(("ok", value)) => Ok(value.to_owned()),
            _ => Err(Failure::Usage(format!("mongosh: {}", said.trim_start_matches("no ")))),
        }
    }

    /// Whether the shell's process is still alive.
    pub(super) fn is_running(&mut self) -> bool {
        matches!(self.process.try_wait(), Ok(None))
    }

    fn read_to_mark(&self) -> Result<String, Failure> {
        let said = self.output.recv_timeout(PATIENCE);
        said.map_err(|_| Failure::Usage("mongosh: no answer, or the connection ended".to_owned()))
    }
}

impl Drop for Shell {
    fn drop(&mut self) {
        // ignored: it may have ended by itself.
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}
