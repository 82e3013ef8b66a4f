//! Sorting functions that all callers share, so that the sorting code is compiled only once.

/// Sorts indices stably by a key of two numbers.
pub(crate) fn by_key(indices: &mut [usize], key: &dyn Fn(usize) -> (u64, u64)) {
    let mut keyed: Vec<((u64, u64), usize, usize)> =
        indices.iter().enumerate().map(|(at, index)| (key(*index), at, *index)).collect();
    keyed.sort_unstable();
    for (index, (.., sorted)) in indices.iter_mut().zip(keyed) {
        *index = sorted;
    }
}

/// The start or the end of an operation. Moments sort by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    pub(crate) at: u64,
    /// At equal times, starts come before ends: intervals are closed.
    pub(crate) ends: bool,
    /// The position of the operation in an order that is compared with time.
    pub(crate) rank: u64,
    pub(crate) operation: usize,
}

impl Moment {
    /// The beginning and, if it has one, the end of an operation.
    pub(crate) fn both(
        (begin, end): (u64, Option<u64>),
        rank: u64,
        operation: usize,
    ) -> impl Iterator<Item = Self> {
        let moment = move |at, ends| Self { at, ends, rank, operation };
        [Some(moment(begin, false)), end.map(|end| moment(end.max(begin), true))]
            .into_iter()
            .flatten()
    }
}

/// Two operations whose positions contradict real time: the first returned before the second was
/// called, but has a higher position.
pub(crate) fn contradiction(mut moments: Vec<Moment>) -> Option<(Moment, Moment)> {
    moments.sort_unstable();
    let mut highest: Option<Moment> = None;
    for moment in moments {
        match highest {
            Some(before) if !moment.ends && moment.rank < before.rank => {
                return Some((before, moment));
            }
            Some(before) if moment.rank <= before.rank => {}
            _ if moment.ends => highest = Some(moment),
            _ => {}
        }
    }
    None
}
