//! Asks questions of a worker process, one line of JSON at a time. Mutants run in a separate
//! process, because a mutated handler may loop forever or crash the whole process.

use std::io::{self, BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::written::about;

/// A process that gives answers of the type `A`. It is started when it is needed, and again after
/// it has died.
pub struct Worker<A> {
    command: Command,
    running: Option<Running<A>>,
}

struct Running<A> {
    child: Child,
    questions: ChildStdin,
    answers: Receiver<A>,
}

impl<A: DeserializeOwned + Send + 'static> Worker<A> {
    /// A worker that `command` starts. That program has to call [`serve`].
    #[must_use]
    pub const fn new(command: Command) -> Self {
        Self { command, running: None }
    }

    /// The answer to `question`. There is none if the worker dies, or takes longer than `time`. A
    /// busy machine can cause both, so neither says anything about a mutant.
    ///
    /// # Errors
    /// If the program cannot be started.
    pub fn ask(&mut self, question: &impl Serialize, time: Duration) -> Result<Option<A>, String> {
        let is_new = self.running.is_none();
        let mut running = self.running.take().map_or_else(|| self.start(), Ok)?;
        let line = serde_json::to_string(question).map_err(|error| error.to_string())?;
        let heard = match writeln!(running.questions, "{line}") {
            Ok(()) => running.answers.recv_timeout(time),
            Err(_) => Err(RecvTimeoutError::Disconnected),
        };
        self.running = heard.is_ok().then_some(running);
        match heard {
            Ok(answer) => Ok(Some(answer)),
            // Earlier questions may have used up the worker's memory.
            Err(RecvTimeoutError::Disconnected) if !is_new => self.ask(question, time),
            Err(RecvTimeoutError::Disconnected | RecvTimeoutError::Timeout) => Ok(None),
        }
    }

    fn start(&mut self) -> Result<Running<A>, String> {
        self.command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child =
            self.command.spawn().map_err(about(Path::new(self.command.get_program())))?;
        let pipes = child.stdin.take().zip(child.stdout.take());
        let (questions, output) = pipes.ok_or("a process without pipes")?;
        let (sender, answers) = channel();
        thread::spawn(move || {
            // A user's protocol may print lines of its own.
            let lines = BufReader::new(output).split(b'\n').map_while(Result::ok);
            let mut answers = lines.filter_map(|line| serde_json::from_slice(&line).ok());
            // The receiver is gone once the worker is given up.
            answers.try_for_each(|answer| sender.send(answer)).ok()
        });
        Ok(Running { child, questions, answers })
    }
}

impl<A> Drop for Running<A> {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Makes this process a worker, which answers questions and exits when its input ends.
///
/// # Errors
/// If a line is no question, if `answer` fails, or if its result cannot be written.
pub fn serve<Q: DeserializeOwned, A: Serialize>(
    out: &mut dyn Write,
    mut answer: impl FnMut(Q) -> Result<A, String>,
) -> Result<(), String> {
    let (sender, lines) = channel();
    thread::spawn(move || {
        let _ = io::stdin().lines().map_while(Result::ok).try_for_each(|line| sender.send(line));
        // The asking process has gone. A mutant may be looping, so this cannot wait for its answer.
        std::process::exit(0);
    });
    for line in lines {
        let question = serde_json::from_str(&line).map_err(|error| error.to_string())?;
        let answer =
            serde_json::to_string(&answer(question)?).map_err(|error| error.to_string())?;
        writeln!(out, "\n{answer}")
            .and_then(|()| out.flush())
            .map_err(|error| error.to_string())?;
    }
    Ok(())
}
