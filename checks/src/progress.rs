//! Shows progress on standard error. A terminal gets one bar, and any other reader a line from time
//! to time. Errors are ignored, because a result does not depend on whether anyone watches.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::io::Write;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

use crate::explore::SearchHandle;
use holdfast_text::{seconds, thousands};

/// The interval between two lines.
const INTERVAL: Duration = Duration::from_secs(10);

/// The bar of the stage that is running. There is one for the process, as there is one terminal.
static STAGE: Mutex<Option<ProgressBar>> = Mutex::new(None);

/// Runs `work` under a bar with this `label`, which all its searches share.
pub(crate) fn labelled<T>(label: &'static str, work: impl FnOnce() -> T) -> T {
    let set = |bar| *STAGE.lock().unwrap_or_else(PoisonError::into_inner) = bar;
    let bar = new_bar(label);
    if !bar.is_hidden() {
        bar.enable_steady_tick(Duration::from_millis(250));
    }
    set(Some(bar.clone()));
    let result = work();
    set(None);
    bar.finish_and_clear();
    result
}

/// Lets the stage's bar count `count` pieces of work. Call the result after each.
pub(crate) fn counting(subject: &'static str, count: usize) -> impl Fn() + Sync {
    let bar =
        of_the_stage().unwrap_or_else(ProgressBar::hidden).with_message(subject).with_position(0);
    bar.set_length(count as u64);
    move || bar.inc(1)
}

/// Writes a line that stays above the bar.
pub(crate) fn announce(line: &str) {
    above(&of_the_stage().unwrap_or_else(ProgressBar::hidden), line);
}

fn above(bar: &ProgressBar, line: &str) {
    bar.suspend(|| _ = writeln!(std::io::stderr(), "{line}"));
}

fn of_the_stage() -> Option<ProgressBar> {
    STAGE.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

fn new_bar(label: &'static str) -> ProgressBar {
    let style = ProgressStyle::with_template("{prefix} {bar:20} {pos}/{len} {elapsed} {wide_msg}");
    let style = style.expect("the template is valid");
    ProgressBar::new(1).with_style(style).with_prefix(label).with_finish(ProgressFinish::AndClear)
}

/// A bar for several searches, which names the one that has run longest. It is erased at the end.
#[derive(Debug)]
pub struct Progress {
    bar: ProgressBar,
    running: BTreeMap<usize, (String, Arc<SearchHandle>)>,
    begun: Instant,
    told: Cell<Instant>,
}

impl Progress {
    /// The progress of `count` searches, before the first begins.
    #[must_use]
    pub fn new(count: usize) -> Self {
        let (bar, begun) = (of_the_stage().unwrap_or_else(|| new_bar("Searches")), Instant::now());
        bar.set_position(0);
        bar.set_length(count as u64);
        Self { bar, running: BTreeMap::new(), begun, told: Cell::new(begun) }
    }

    /// Adds the search with this index.
    pub fn start(&mut self, index: usize, name: &str, handle: Arc<SearchHandle>) {
        self.running.insert(index, (name.to_owned(), handle));
        self.refresh();
    }

    /// Removes the search with this index.
    pub fn finish(&mut self, index: usize) {
        self.running.remove(&index);
        self.bar.inc(1);
    }

    /// The running searches, with their indices.
    pub(crate) fn handles(&self) -> impl Iterator<Item = (usize, &SearchHandle)> {
        self.running.iter().map(|(index, (_, handle))| (*index, &**handle))
    }

    /// Writes a line that stays above the bar.
    pub(crate) fn say(&self, line: &str) {
        above(&self.bar, line);
    }

    /// Updates what is said about the running searches.
    pub fn refresh(&self) {
        let longest = self.running.values().max_by_key(|(_, handle)| handle.elapsed());
        let Some((name, handle)) = longest else { return };
        let longest = format!("{name}, {} states", thousands(handle.states()));
        if self.bar.is_hidden() && self.told.get().elapsed() >= INTERVAL {
            self.told.set(Instant::now());
            let (done, count) = (self.bar.position(), self.bar.length().unwrap_or_default());
            let time = seconds(self.begun.elapsed());
            self.say(&format!("{done} of {count} explored in {time}; exploring {longest}"));
        }
        self.bar.set_message(longest);
    }
}
