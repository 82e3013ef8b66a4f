//! Starts a worker process and communicates with it. Mutants run in a separate process, because a mutated handler may loop forever or
//! crash the whole process.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use holdfast_check::faults::about;

use crate::worker::{Answer, Question};

/// The argument that makes this program a worker.
pub(crate) const WORK: &str = "work";

/// How much longer than its limit a search may take to answer. On a busy machine it waits for its turn.
const PATIENCE: Duration = Duration::from_secs(4);

/// Progress is told after so many results.
const EACH: usize = 100;

/// What comes back.
#[derive(Debug)]
pub(crate) enum Heard {
    Answer(Answer),
    /// A handler does not end.
    Silence,
    /// The process ended: a handler used up the memory or the stack.
    End,
}

/// A worker, started when it is needed.
pub(crate) struct Worker {
    program: PathBuf,
    running: Option<Running>,
}

struct Running {
    child: Child,
    questions: ChildStdin,
    answers: Receiver<String>,
}

impl Worker {
    pub(crate) fn new(program: &Path) -> Self {
        Self { program: program.to_owned(), running: None }
    }

    /// # Errors
    /// If the program cannot be started, or answers something else.
    pub(crate) fn ask(&mut self, question: &Question, time: Duration) -> Result<Heard, String> {
        if self.running.is_none() {
            self.running = Some(Running::start(&self.program)?);
        }
        let Some(running) = &mut self.running else { return Ok(Heard::End) };
        let line = serde_json::to_string(question).map_err(|error| error.to_string())?;
        let heard = match writeln!(running.questions, "{line}") {
            Ok(()) => running.answers.recv_timeout(time + PATIENCE),
            Err(_) => Err(RecvTimeoutError::Disconnected),
        };
        match heard {
            Ok(answer) => {
                let answer = serde_json::from_str(&answer).map_err(|error| error.to_string())?;
                Ok(Heard::Answer(answer))
            }
            Err(why) => {
                self.running = None;
                let is_silent = why == RecvTimeoutError::Timeout;
                Ok(if is_silent { Heard::Silence } else { Heard::End })
            }
        }
    }
}

impl Running {
    fn start(program: &Path) -> Result<Self, String> {
        let mut command = Command::new(program);
        command.arg(WORK).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.spawn().map_err(about(program))?;
        let pipes = child.stdin.take().zip(child.stdout.take());
        let (questions, told) = pipes.ok_or("a process without pipes")?;
        let (tell, answers) = channel();
        thread::spawn(move || {
            let lines = BufReader::new(told).lines().map_while(Result::ok);
            // The receiver is gone once the worker is given up.
            lines.map(|line| tell.send(line)).take_while(Result::is_ok).for_each(drop);
        });
        Ok(Self { child, questions, answers })
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Does `work` on each item with several threads, each with a `worker` of its own. The results are in the order of the
/// items.
pub(crate) fn in_parallel<T: Sync, W, R: Send>(
    threads: usize,
    items: &[T],
    worker: impl Fn() -> W + Sync,
    work: impl Fn(&mut W, &T) -> Result<R, String> + Sync,
) -> Result<Vec<R>, String> {
    let next = AtomicUsize::new(0);
    let results: Mutex<BTreeMap<usize, Result<R, String>>> = Mutex::default();
    thread::scope(|scope| {
        for _ in 0..threads.min(items.len()) {
            scope.spawn(|| {
                let mut worker = worker();
                loop {
                    let at = next.fetch_add(1, Ordering::Relaxed);
                    let Some(item) = items.get(at) else { return };
                    let result = work(&mut worker, item);
                    let mut results = results.lock().unwrap_or_else(PoisonError::into_inner);
                    results.insert(at, result);
                    if results.len().is_multiple_of(EACH) {
                        eprintln!("{} of {}", results.len(), items.len());
                    }
                }
            });
        }
    });
    results.into_inner().unwrap_or_else(PoisonError::into_inner).into_values().collect()
}
