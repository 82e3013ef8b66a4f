//! Shows the progress of searches. On a terminal it draws progress bars, and otherwise it prints a
//! line from time to time.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use indicatif::{MultiProgress, ProgressBar, ProgressStyle};

use crate::explore::Ticket;
use crate::units::{seconds, thousands};

/// The interval between two lines.
const INTERVAL: Duration = Duration::from_secs(10);

/// A bar for all searches, and a line for each running one. They are erased at the end.
#[derive(Debug)]
pub struct Progress {
    // Drawn on standard error, and only on a terminal.
    lines: MultiProgress,
    overall: ProgressBar,
    running: BTreeMap<usize, (ProgressBar, Arc<Ticket>)>,
    begun: Instant,
    told: Cell<Instant>,
}

impl Progress {
    /// The progress of `count` searches, before the first begins.
    #[must_use]
    pub fn new(count: usize) -> Self {
        let lines = MultiProgress::new();
        let overall = ProgressBar::new(count as u64).with_style(style("{bar:40} {pos}/{len}"));
        let (overall, begun) = (lines.add(overall), Instant::now());
        Self { overall, lines, running: BTreeMap::new(), begun, told: Cell::new(begun) }
    }

    /// Adds the search with this index.
    pub fn start(&mut self, index: usize, name: &str, ticket: Arc<Ticket>) {
        let line = ProgressBar::new_spinner().with_style(style("  {prefix}: {msg}"));
        let line = self.lines.add(line).with_prefix(name.to_owned());
        self.running.insert(index, (line, ticket));
        self.refresh();
    }

    /// Removes the search with this index.
    pub fn finish(&mut self, index: usize) {
        if let Some((line, _)) = self.running.remove(&index) {
            line.finish_and_clear();
        }
        self.overall.inc(1);
    }

    /// The running searches, with their indices.
    pub(crate) fn tickets(&self) -> impl Iterator<Item = (usize, &Ticket)> {
        self.running.iter().map(|(index, (_, ticket))| (*index, &**ticket))
    }

    /// Writes a line that stays, above the bars.
    pub(crate) fn say(&self, line: &str) {
        self.lines.suspend(|| eprintln!("{line}"));
    }

    /// Updates the lines of running searches.
    pub fn refresh(&self) {
        for (line, ticket) in self.running.values() {
            let (states, time) = (thousands(ticket.states()), seconds(ticket.elapsed()));
            line.set_message(format!("{states} states, {time}"));
        }
        self.overall.tick();
        if self.lines.is_hidden() && self.told.get().elapsed() >= INTERVAL {
            self.told.set(Instant::now());
            self.tell();
        }
    }

    /// Writes a line to standard error.
    fn tell(&self) {
        let (done, count) = (self.overall.position(), self.overall.length().unwrap_or_default());
        let longest = self.running.values().max_by_key(|(_, ticket)| ticket.elapsed());
        let longest = longest.map_or_else(String::new, |(line, ticket)| {
            format!("; exploring {}, {} states", line.prefix(), thousands(ticket.states()))
        });
        eprintln!("{done} of {count} explored in {}{longest}", seconds(self.begun.elapsed()));
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.overall.finish_and_clear();
    }
}

fn style(template: &str) -> ProgressStyle {
    // An invalid template would be a mistake in this file; the default is good enough.
    ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_spinner())
}
