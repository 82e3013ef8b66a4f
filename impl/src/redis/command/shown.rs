//! Remembers the causal context of each key that a connection has read, in stores that keep
//! concurrent versions (siblings). A later write uses that context, so it replaces exactly the
//! siblings that the connection has seen.

use std::collections::{BTreeMap, VecDeque};

use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::vocabulary::{Context, Dot, Key};

/// The maximum number of keys whose context is kept. A write to a key whose context was dropped
/// creates a sibling.
const MOST_KEYS: usize = 256;

/// The maximum number of gaps in a context.
const MOST_GAPS: usize = 64;

/// The maximum number of consecutive dots behind the last gap.
const LONGEST_RUN: u64 = 32;

/// The causal contexts of the keys that a connection used last.
#[derive(Clone, Debug, Default)]
pub(crate) struct Shown {
    contexts: BTreeMap<Key, Context>,
    /// The keys, oldest first.
    order: VecDeque<Key>,
}

impl Shown {
    /// Notes that the connection has read `key` with `context`.
    pub(crate) fn note(&mut self, key: Key, context: Context) {
        if let Some(known) = self.contexts.get_mut(&key) {
            let recovered = Convergent::has_recovered_between;
            let is_ambiguous = recovered(known, &context) || recovered(&context, known);
            // Concurrent reads are answered in any order.
            known.merge(&context);
            // The latest context matters most, and memory is bounded.
            if is_ambiguous || is_long(known) {
                *known = context;
            }
            return;
        }
        if self.order.len() == MOST_KEYS
            && let Some(first) = self.order.pop_front()
        {
            self.contexts.remove(&first);
        }
        self.order.push_back(key.clone());
        self.contexts.insert(key, context);
    }

    /// What is worth keeping of the `context` of an acknowledged leaderless update. The update has
    /// replaced all else in it, and each write of another client would add a gap.
    pub(crate) fn shortened(context: Context) -> Context {
        if !is_long(&context) {
            return context;
        }
        context
            .replicas()
            .map(|replica| Dot { replica, counter: context.latest(replica) })
            .collect()
    }

    /// The bytes of the keys.
    pub(super) fn held(&self) -> usize {
        self.order.iter().map(|key| key.as_bytes().len()).sum()
    }

    /// The context of `key`.
    #[must_use]
    pub(crate) fn of(&self, key: &Key) -> Context {
        self.contexts.get(key).cloned().unwrap_or_default()
    }
}

/// Whether a context has many gaps, or a long run of dots behind one.
fn is_long(context: &Context) -> bool {
    let has_long_run = context.replicas().any(|replica| {
        let counter = context.latest(replica).saturating_sub(LONGEST_RUN);
        counter > context.counter(replica) && context.contains(Dot { replica, counter })
    });
    has_long_run || !context.is_within(u64::MAX, MOST_GAPS)
}

#[cfg(test)]
mod tests {
    use holdfast_models::vocabulary::ReplicaId;

    use super::*;

    fn context(counter: u64) -> Context {
        [Dot { replica: ReplicaId(0), counter }].into_iter().collect()
    }

    #[test]
    fn a_long_run_behind_a_gap_is_shortened_to_its_last_dot() {
        let run = |last| {
            Context::from_iter((2..=last).map(|counter| Dot { replica: ReplicaId(0), counter }))
        };
        assert_eq!(Shown::shortened(run(10)), run(10));
        assert_eq!(Shown::shortened(run(100)), context(100));
        let (mut shown, key) = (Shown::default(), Key::from("x"));
        shown.note(key.clone(), run(99));
        shown.note(key.clone(), context(100));
        assert_eq!(shown.of(&key), context(100));
    }

    #[test]
    fn a_context_from_before_a_recovery_is_replaced_by_the_next_one() {
        let (mut shown, key, mut recovered) = (Shown::default(), Key::from("x"), context(1));
        recovered.merge(&context((1 << 47) + 100));
        shown.note(key.clone(), context(2));
        shown.note(key.clone(), recovered.clone());
        assert_eq!(shown.of(&key), recovered);
    }

    #[test]
    fn recent_contexts_are_kept_and_old_ones_are_dropped() {
        let mut shown = Shown::default();
        let key = |of: usize| Key::from(of.to_string().as_str());
        (0..=MOST_KEYS).for_each(|of| shown.note(key(of), context(1)));
        assert_eq!(shown.of(&key(0)), Context::default());
        assert_eq!(shown.of(&key(1)), context(1));
        shown.note(key(1), context(2));
        assert_eq!(shown.of(&key(1)).counter(ReplicaId(0)), 2);
        assert_eq!(shown.contexts.len(), MOST_KEYS);
    }
}
