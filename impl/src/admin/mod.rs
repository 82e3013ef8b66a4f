//! Admin pages for operators: `/metrics`, `/healthz`, `/readyz` and `/state`.

mod http;
mod metrics;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::{Duration, Instant};

pub use http::serve;
pub(crate) use http::serve_encrypted;

use crate::driver::{Audience, Report};
use crate::gateway;
use crate::submission::Submitter;

/// The driver's last report, shared with the admin pages.
#[derive(Default)]
pub struct Board {
    report: Mutex<Option<Report>>,
    /// Signalled when there is a new report.
    told: Condvar,
    /// Whether a page waits for a new report.
    is_wanted: AtomicBool,
    gateway: OnceLock<Arc<gateway::Counters>>,
    /// Host names of other replicas that have had no address yet.
    awaited: Mutex<Vec<String>>,
}

/// After this long without a sign of life, a thread counts as hanging.
const SILENT_AFTER: Duration = Duration::from_secs(5);

/// How long a page waits for a busy driver. Then it shows the last report.
const REFRESHED_WITHIN: Duration = Duration::from_millis(500);

impl Board {
    /// Adds the gateway's counters to the pages.
    pub(crate) fn watch(&self, counters: &Arc<gateway::Counters>) {
        // A second call has no effect: there is one gateway.
        let _ = self.gateway.set(Arc::clone(counters));
    }

    /// Sets the host names of other replicas that have had no address yet.
    pub(crate) fn await_names(&self, names: Vec<String>) {
        *self.awaited.lock().unwrap_or_else(PoisonError::into_inner) = names;
    }

    /// A line for each host name that has had no address yet.
    fn awaited(&self) -> String {
        let names = self.awaited.lock().unwrap_or_else(PoisonError::into_inner);
        names.iter().map(|name| format!("no address yet for {name}\n")).collect()
    }

    /// Waits for a new report, so that a page includes every update that was acknowledged before
    /// the page was requested.
    fn refresh(&self, submitter: &Submitter) {
        let asked = Instant::now();
        self.is_wanted.store(true, Ordering::Release);
        submitter.wake();
        let is_old = |last: &mut Option<Report>| last.as_ref().is_none_or(|last| last.at < asked);
        drop(self.told.wait_timeout_while(self.report(), REFRESHED_WITHIN, is_old));
    }

    fn report(&self) -> MutexGuard<'_, Option<Report>> {
        self.report.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn last(&self) -> Option<Report> {
        self.report().clone()
    }

    /// The reason why a healthy node cannot serve clients, if there is one.
    fn hindrance(&self) -> Option<&'static str> {
        self.last().and_then(|report| report.hindrance)
    }

    /// The reason why the node is unhealthy, if it is.
    fn complaint(&self, submitter: &Submitter) -> Option<&'static str> {
        let silence = self.last().map(|report| report.at.elapsed());
        complaint(silence, submitter.is_stopping()).or_else(|| self.complaint_of_gateway())
    }

    fn complaint_of_gateway(&self) -> Option<&'static str> {
        let hangs = self.gateway.get()?.silence() > SILENT_AFTER;
        hangs.then_some("the thread that serves clients hangs")
    }
}

impl Audience for Board {
    fn is_wanted(&self) -> bool {
        self.is_wanted.swap(false, Ordering::AcqRel)
    }

    fn tell(&self, report: Report) {
        *self.report() = Some(report);
        self.told.notify_all();
    }
}

/// The reason why a node is unhealthy, given the age of its last report.
fn complaint(silence: Option<Duration>, is_stopping: bool) -> Option<&'static str> {
    match silence {
        None => Some("starting"),
        Some(_) if is_stopping => Some("stopping"),
        Some(silence) if silence > SILENT_AFTER => Some("the loop hangs"),
        Some(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_whose_gateway_has_stopped_polling_is_unhealthy() {
        let (board, counters) = (Board::default(), Arc::default());
        board.watch(&counters);
        assert_eq!(board.complaint_of_gateway(), None);
        counters.set_polled(Instant::now() - 2 * SILENT_AFTER);
        assert_eq!(board.complaint_of_gateway(), Some("the thread that serves clients hangs"));
    }

    #[test]
    fn a_node_without_recent_reports_is_unhealthy() {
        assert_eq!(complaint(None, false), Some("starting"));
        assert_eq!(complaint(Some(SILENT_AFTER), false), None);
        assert_eq!(complaint(Some(SILENT_AFTER), true), Some("stopping"));
        assert_eq!(complaint(Some(2 * SILENT_AFTER), false), Some("the loop hangs"));
    }
}
