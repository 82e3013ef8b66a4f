//! Searches the states of one scenario. The search can be paused when its time is up, and resumed
//! later with a longer time limit.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::{Duration, Instant};

use crate::explore::{
    AnyCluster, Cause, Exploration, Reductions, SearchHandle, SearchOptions, Sought,
};

/// A search on a thread of its own.
pub(super) struct Search {
    /// The indices of the properties that it seeks violations of.
    pub(super) sought: Vec<usize>,
    pub(super) handle: Arc<SearchHandle>,
    result: Receiver<Exploration>,
    /// The time of its turns so far.
    time: Duration,
}

impl Search {
    /// Begins to explore `cluster`, without symmetry reduction if `is_whole`.
    pub(super) fn begin(
        cluster: AnyCluster,
        sought: Vec<usize>,
        is_whole: bool,
        handle: Arc<SearchHandle>,
    ) -> Self {
        let (tell, result) = channel();
        let (nearest, own) = (Sought::Nearest(sought.clone()), Arc::clone(&handle));
        thread::spawn(move || {
            let options = if is_whole {
                SearchOptions::with(Reductions::None)
            } else {
                SearchOptions::default()
            };
            // Ignored: the question no longer waits for it.
            let _ = tell.send(cluster.explore(&nearest, options, &own));
        });
        Self { sought, handle, result, time: Duration::ZERO }
    }

    /// Lets it run for `time`. If it has not ended by then, it is paused and returned as the error.
    /// One with a violation ends instead: only its result has the trace, and the violation spares
    /// other scenarios.
    pub(super) fn turn(mut self, time: Duration) -> Result<Exploration, Self> {
        let begun = Instant::now();
        self.handle.set_paused(false);
        let result = self.result.recv_timeout(time);
        self.time += begun.elapsed();
        match result {
            Ok(exploration) => Ok(Exploration { time: self.time, ..exploration }),
            Err(_) if self.sought.iter().any(|it| self.handle.has_violated(*it)) => Ok(self.end()),
            Err(_) => {
                self.handle.set_paused(true);
                Err(self)
            }
        }
    }

    /// Ends it, and returns what it has found.
    pub(super) fn end(self) -> Exploration {
        self.handle.stop(Cause::Time);
        let exploration = self.result.recv().expect("a panic of a search is its result");
        Exploration { time: self.time, ..exploration }
    }
}
