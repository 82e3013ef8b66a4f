//! Runs the Explorer's searches beside each other, each for as long as a page asks for its result.
//!
//! A request waits only briefly. If its search still runs, it gets the progress, and the page asks
//! again at once. So a page cancels a search simply by asking no more, also when it is closed.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use crate::explore::{Cause, SearchHandle};
use crate::schedule::Observer;
use holdfast_text::thousands;

/// How long a request waits for its search.
const WAIT: Duration = Duration::from_millis(500);

/// How long a search goes on after our own pages have last asked for it.
pub(super) const GRACE: Duration = Duration::from_secs(3);

/// Why a request gets no content.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Unanswered {
    /// The request is wrong, for this reason.
    Refused(String),
    /// Its search is running, with this progress.
    Running(String),
}

impl<T: ToString> From<T> for Unanswered {
    fn from(reason: T) -> Self {
        Self::Refused(reason.to_string())
    }
}

/// Searches by name, with the results of those that have ended.
pub(super) struct Searches<T>(Mutex<BTreeMap<String, Arc<Search<T>>>>);

struct Search<T> {
    watch: Watch,
    result: Mutex<Option<Result<T, String>>>,
    has_ended: Condvar,
}

/// Follows the progress of a search, and stops it when no page waits for it.
pub(super) struct Watch {
    begun: Instant,
    grace: Duration,
    asked: Mutex<Instant>,
    states: AtomicUsize,
    is_abandoned: AtomicBool,
}

impl<T> Default for Searches<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T: Clone + Send + 'static> Searches<T> {
    /// The result of the search `name`. The first request starts `work`, and so does the first one
    /// after none has come for the time `grace`.
    pub(super) fn result(
        &self,
        name: String,
        grace: Duration,
        work: impl FnOnce(&Watch) -> Result<T, String> + Send + 'static,
    ) -> Result<T, Unanswered> {
        let search = {
            let mut all = locked(&self.0);
            all.retain(|_, it| !it.watch.is_abandoned());
            Arc::clone(all.entry(name).or_insert_with(|| Search::start(grace, work)))
        };
        *locked(&search.watch.asked) = Instant::now();
        let waited =
            search.has_ended.wait_timeout_while(locked(&search.result), WAIT, |it| it.is_none());
        match &*waited.unwrap_or_else(PoisonError::into_inner).0 {
            Some(result) if !search.watch.is_abandoned() => Ok(result.clone()?),
            Some(_) | None => Err(Unanswered::Running(search.watch.progress())),
        }
    }
}

impl<T: Send + 'static> Search<T> {
    fn start(
        grace: Duration,
        work: impl FnOnce(&Watch) -> Result<T, String> + Send + 'static,
    ) -> Arc<Self> {
        let (begun, (states, is_abandoned)) = (Instant::now(), Default::default());
        let watch = Watch { begun, grace, asked: begun.into(), states, is_abandoned };
        let search = Arc::new(Self { watch, result: None.into(), has_ended: Condvar::new() });
        let own = Arc::clone(&search);
        thread::spawn(move || {
            let result = catch_unwind(AssertUnwindSafe(|| work(&own.watch)));
            let panicked = |_| Err("the search has panicked: see the terminal".to_owned());
            *locked(&own.result) = Some(result.unwrap_or_else(panicked));
            own.has_ended.notify_all();
        });
        search
    }
}

impl Watch {
    /// Runs `search`, which belongs to `handle`, under this watch.
    pub(super) fn over<T>(mut self: &Self, handle: &SearchHandle, search: impl FnOnce() -> T) -> T {
        let (running, ended) = std::sync::mpsc::channel::<()>();
        thread::scope(|scope| {
            scope.spawn(move || {
                while ended.recv_timeout(WAIT / 5)
                    == Err(std::sync::mpsc::RecvTimeoutError::Timeout)
                {
                    self.running(0, handle);
                }
            });
            let _running = running;
            search()
        })
    }

    fn is_abandoned(&self) -> bool {
        self.is_abandoned.load(Ordering::SeqCst)
    }

    fn progress(&self) -> String {
        let states = thousands(self.states.load(Ordering::Relaxed));
        format!("{states} states after {} s", self.begun.elapsed().as_secs())
    }
}

impl Observer for &Watch {
    fn running(&mut self, _: usize, handle: &SearchHandle) {
        self.states.store(handle.states(), Ordering::Relaxed);
        if self.is_abandoned() || locked(&self.asked).elapsed() > self.grace {
            self.is_abandoned.store(true, Ordering::SeqCst);
            handle.stop(Cause::Interrupted);
        }
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;

    use super::*;
    use crate::explore::Supervisor;

    const LONG: Duration = Duration::from_secs(600);

    fn awaited(searches: &Searches<u8>, name: &str, result: u8) -> Result<u8, Unanswered> {
        let asked =
            std::iter::repeat_with(|| searches.result(name.into(), LONG, move |_| Ok(result)));
        asked.take(120).find(|it| !matches!(it, Err(Unanswered::Running(_)))).expect("it ends")
    }

    #[test]
    fn a_running_search_delays_no_other_and_a_result_is_kept() {
        let (searches, (release, released)) = (Searches::default(), channel());
        let slow =
            searches.result("slow".into(), LONG, move |_| Ok(released.recv().expect("sent")));
        assert!(matches!(slow, Err(Unanswered::Running(_))));
        assert_eq!(awaited(&searches, "quick", 1), Ok(1));
        release.send(2).expect("it waits");
        assert_eq!([awaited(&searches, "slow", 3), awaited(&searches, "quick", 3)], [Ok(2), Ok(1)]);
    }

    #[test]
    fn a_search_that_no_page_asks_for_ends_and_leaves_no_result() {
        let (searches, (tell, told)) = (Searches::default(), channel());
        let first = searches.result("left".into(), Duration::ZERO, move |watch| {
            let supervisor = Supervisor::new(u64::MAX);
            let handle = supervisor.watch(LONG);
            watch.over(&handle, || {
                while !handle.is_stopped() {
                    thread::sleep(Duration::from_millis(5));
                }
            });
            tell.send(handle.cause()).map(|()| 1).map_err(|it| it.to_string())
        });
        assert!(matches!(first, Err(Unanswered::Running(_))));
        assert_eq!(told.recv(), Ok(Some(Cause::Interrupted)));
        assert_eq!(awaited(&searches, "left", 2), Ok(2));
    }
}
