//! Lets the different kinds of large messages take turns on a link. Otherwise a steady stream of
//! updates could block the messages of a recovery forever.

use crate::config::Timers;
use crate::moment::Moment;

/// The queue of kinds for one link.
#[derive(Default)]
pub(super) struct Turns {
    /// The kind that has had the link last.
    last: Option<usize>,
    /// The kinds whose messages were dropped since, oldest first, each with the time at which it
    /// loses its place.
    waiting: Vec<(usize, Moment)>,
}

impl Turns {
    /// Whether a message of `kind` may take the link, if that `is_free`. Otherwise its kind keeps a
    /// place in the queue until the protocol has had time to repeat the message.
    pub(super) fn take(
        &mut self,
        kind: usize,
        is_free: bool,
        timers: &Timers,
        now: Moment,
    ) -> bool {
        let (Self { last, waiting }, until) =
            (self, now + timers.heartbeat.max(timers.compare) * 2);
        waiting.retain(|(_, until)| now < *until);
        if is_free && waiting.first().is_none_or(|(first, _)| *first == kind) {
            waiting.retain(|(other, _)| *other != kind);
            *last = Some(kind);
            return true;
        }
        match waiting.iter_mut().find(|(other, _)| *other == kind) {
            Some(place) => place.1 = until,
            None if *last == Some(kind) => {}
            None => waiting.push((kind, until)),
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_take_turns_and_one_that_asks_no_more_loses_its_place() {
        let (mut turns, timers) = (Turns::default(), Timers::default());
        let mut asks = |kind, is_free, seconds: u64| {
            turns.take(kind, is_free, &timers, Moment(seconds * 1_000_000_000))
        };
        assert!(asks(0, true, 0) && !asks(0, false, 0) && !asks(1, false, 0) && !asks(2, false, 0));
        assert_eq!([0, 2, 1].map(|kind| asks(kind, true, 1)), [false, false, true]);
        assert_eq!([0, 1, 2].map(|kind| asks(kind, true, 2)), [false, false, true]);
        assert!(!asks(1, true, 3), "the first kind waits");
        assert!(asks(1, true, 4));
    }
}
