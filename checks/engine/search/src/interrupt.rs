//! Handles Ctrl-C. The first Ctrl-C stops all searches, and the second ends the process.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock, Once};

use signal_hook::consts::SIGINT;
use signal_hook::flag;

/// The exit code that shells report for a process ended by Ctrl-C.
const KILLED_BY_INTERRUPT: i32 = 130;

static RAISED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);

/// Whether Ctrl-C was pressed.
#[must_use]
pub fn is_raised() -> bool {
    RAISED.load(Ordering::Relaxed)
}

/// Makes the first Ctrl-C end searches instead of the process. Has no effect on systems without
/// that signal.
pub fn listen() {
    static LISTENS: Once = Once::new();
    // Handlers run in this order: the process ends only if the flag was raised before.
    LISTENS.call_once(|| {
        let _ =
            flag::register_conditional_shutdown(SIGINT, KILLED_BY_INTERRUPT, Arc::clone(&RAISED));
        let _ = flag::register(SIGINT, Arc::clone(&RAISED));
    });
}

/// Makes the next Ctrl-C end the process, as users expect of a server. New searches can start
/// again.
pub fn end_process() {
    let _ = flag::register_conditional_shutdown(SIGINT, KILLED_BY_INTERRUPT, Arc::new(true.into()));
    RAISED.store(false, Ordering::Relaxed);
}
