//! Triggers log compaction by size. The state machines count only entries, but a few large entries
//! take as much memory as many small ones, and a compaction is written to disk all at once. So the
//! node also counts bytes.

use crate::hosted::Pace;

/// Decides by size when to compact the log. Compaction has two phases: the state machine first
/// chooses the position up to which it will compact (the compaction point, `mark` in the code), and
/// later compacts the log to that position.
pub(super) struct Pacing {
    /// The bytes of log that are written before a compaction point is chosen, and again before the
    /// log is compacted to that point.
    limit: u64,
    /// Bytes written when the present log began.
    base: u64,
    /// The total of bytes written when the state machine chose its compaction point.
    mark: Option<u64>,
}

impl Pacing {
    pub(super) const fn new(limit: u64) -> Self {
        Self { limit, base: 0, mark: None }
    }

    /// The length of the present log, after `written` bytes since the start.
    pub(super) const fn kept(&self, written: u64) -> u64 {
        written - self.base
    }

    /// Whether the next step should choose a compaction point or compact the log. `written` is the
    /// total of bytes written since the boot, and `has_mark` is whether the state machine has
    /// chosen a compaction point.
    pub(super) fn pace(&mut self, written: u64, has_mark: bool) -> Pace {
        match (self.mark, has_mark) {
            (None, true) => self.mark = Some(written),
            (Some(mark), false) => (self.base, self.mark) = (mark, None),
            (None, false) | (Some(_), true) => {}
        }
        match self.mark {
            None if self.kept(written) >= self.limit => Pace::Mark,
            Some(mark) if written - mark >= self.limit => Pace::Compact,
            None | Some(_) => Pace::Usual,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_is_compacted_to_its_mark_once_enough_bytes_follow() {
        let mut pacing = Pacing::new(10);
        for (written, has_mark, expected) in [
            (9, false, Pace::Usual),
            (10, false, Pace::Mark),
            (11, true, Pace::Usual),
            (20, true, Pace::Usual),
            (21, true, Pace::Compact),
            // The log now begins at the compaction point, which was chosen at byte 11.
            (22, false, Pace::Mark),
            (23, true, Pace::Usual),
        ] {
            assert_eq!(pacing.pace(written, has_mark), expected, "{written}");
        }
    }
}
