//! Sequence diagrams for the terminal.

use holdfast_cluster::{Address, Arrow, Moment, Story};

use super::wrap;

/// The minimum width, so that text fits between two lifelines.
const NARROWEST: usize = 60;
/// The maximum width that is easy to read.
const WIDEST: usize = 160;
/// The width of step numbers.
const GUTTER: usize = 5;
/// The minimum width for text beside a lifeline.
const LEAST_WORDS: usize = 16;

/// A diagram of `story` with lines of at most `width` characters. `finding` is printed at the step
/// that it concerns, between two rules.
#[must_use]
pub(crate) fn draw(story: &Story, width: usize, finding: &str) -> String {
    let mut canvas = Canvas::new(story, width.clamp(NARROWEST, WIDEST));
    canvas.titles(story);
    for (step, moment) in story.moments.iter().enumerate() {
        if story.begins_cycle(step) {
            canvas.across("for ever:");
        }
        match (&moment.arrow, moment.place) {
            (Some(arrow), _) => canvas.arrival(story, step, moment, arrow),
            (None, Some(_)) if story.is_drawn_on_arrival(step) && moment.changes.is_empty() => {}
            (None, Some(place)) => canvas.event(story, step, moment, place),
            (None, None) if story.fault_free_period() == Some(step) => canvas.divider(step, moment),
            (None, None) => canvas.everywhere(step, &moment.headline),
        }
    }
    canvas.finding(finding);
    canvas.finish()
}

struct Canvas {
    width: usize,
    lifelines: Vec<usize>,
    rows: Vec<Vec<char>>,
}

impl Canvas {
    fn new(story: &Story, width: usize) -> Self {
        let column = (width - GUTTER) / story.participants.len().max(1);
        let lifelines = (0..story.participants.len()).map(|at| GUTTER + at * column + column / 2);
        Self { width, lifelines: lifelines.collect(), rows: Vec::new() }
    }

    fn x(&self, story: &Story, address: Address) -> usize {
        self.lifelines.get(story.column(address)).copied().unwrap_or(GUTTER)
    }

    /// Begins a row with only the lifelines.
    fn row(&mut self) {
        let mut row = vec![' '; self.width];
        for at in &self.lifelines {
            row[*at] = '│';
        }
        self.rows.push(row);
    }

    /// Writes into the last row, as far as there is space.
    fn write(&mut self, at: usize, words: &str) {
        if let Some(row) = self.rows.last_mut() {
            for (cell, letter) in row.iter_mut().skip(at).zip(words.chars()) {
                *cell = letter;
            }
        }
    }

    fn number(&mut self, step: usize) {
        self.write(0, &format!("{:>3}", step + 1));
    }

    fn titles(&mut self, story: &Story) {
        self.rows.push(vec![' '; self.width]);
        for (address, title) in &story.participants {
            let at = self.x(story, *address).saturating_sub(title.chars().count() / 2);
            self.write(at, title);
        }
        self.row();
    }

    fn arrival(&mut self, story: &Story, step: usize, moment: &Moment, arrow: &Arrow) {
        let (from, to) = (self.x(story, arrow.from), self.x(story, arrow.to));
        let (left, right) = (from.min(to), from.max(to));
        let label = match arrow.sent_after {
            before if before == step => arrow.label.clone(),
            0 => format!("{} (sent at the start)", arrow.label),
            before => format!("{} (sent in step {before})", arrow.label),
        };
        for line in wrap(&label, (right - left).saturating_sub(3)) {
            self.row();
            self.write(left + 1, &" ".repeat(right - left - 1));
            self.write(left + 2, &line);
        }
        self.row();
        self.number(step);
        for at in left + 1..right {
            let crosses = self.lifelines.contains(&at);
            self.write(at, if crosses { "┼" } else { "─" });
        }
        if from < to {
            self.write(from, "├");
            self.write(to - 1, "▶");
        } else {
            self.write(from, "┤");
            self.write(to + 1, "◀");
        }
        for change in &moment.changes {
            self.beside(to, change);
        }
        self.row();
    }

    fn event(&mut self, story: &Story, step: usize, moment: &Moment, place: Address) {
        let at = self.x(story, place);
        let first = self.rows.len();
        self.beside(at, &moment.headline);
        for change in &moment.changes {
            self.beside(at, change);
        }
        if let Some(row) = self.rows.get_mut(first) {
            row[at] = '●';
            for (cell, letter) in row.iter_mut().zip(format!("{:>3}", step + 1).chars()) {
                *cell = letter;
            }
        }
        self.row();
    }

    /// Writes text to the right of a lifeline, or to its left if there is more space.
    fn beside(&mut self, lifeline: usize, words: &str) {
        let (right, left) = (self.width - lifeline - 2, lifeline.saturating_sub(GUTTER + 2));
        let space = if right >= LEAST_WORDS.max(left / 2) { right } else { left };
        for line in wrap(words, space) {
            self.row();
            let at =
                if space == right { lifeline + 1 } else { lifeline - line.chars().count() - 2 };
            self.write(at, &format!(" {line} "));
        }
    }

    fn everywhere(&mut self, step: usize, words: &str) {
        self.across(words);
        self.number(step);
        self.row();
    }

    fn divider(&mut self, step: usize, moment: &Moment) {
        let (words, width) = (format!(" {} ", moment.headline), self.width - GUTTER);
        self.across(&format!("{words:─^width$}"));
        self.number(step);
        moment.changes.iter().for_each(|it| self.across(it));
        self.row();
    }

    fn across(&mut self, words: &str) {
        for line in wrap(words, self.width - GUTTER) {
            self.rows.push(vec![' '; self.width]);
            self.write(GUTTER, &line);
        }
    }

    fn finding(&mut self, words: &str) {
        let rule = "═".repeat(self.width - GUTTER);
        self.across(&rule);
        self.across(words);
        self.across(&rule);
    }

    fn finish(self) -> String {
        let line = |row| String::from_iter(row).trim_end().to_owned() + "\n";
        self.rows.into_iter().map(line).collect()
    }
}
