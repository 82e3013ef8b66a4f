//! Random walks through a cluster that has too many states for an exhaustive search.
//!
//! [`holdfast_search::walk`] takes the walks, on states that are encoded as rows of numbers. When a
//! walk finds a violation, this module hands it to the shrinker. If the cluster has properties
//! about progress, each walk ends with a fault-free period, which is a run without faults.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use holdfast_cluster::{Judge, Kind};
use holdfast_search::silence::caught;
use holdfast_search::supervisor::SearchHandle;
pub use holdfast_search::walk::Random;
use holdfast_search::walk::{Properties, Walk, Walker};

use crate::model::Cluster;
use crate::parts::Parts;
use crate::shrinker::shortened;
use crate::trace::{Trace, path_of};

/// The result of some walks.
#[derive(Clone, Debug, Default)]
pub struct Walked {
    /// The number of walks.
    pub walks: u64,
    /// The total number of steps in all walks.
    pub steps: u64,
    /// The kinds of steps that occurred.
    pub kinds: BTreeSet<Kind>,
    /// For each violated property its index, the seed of the walk, and a minimal trace.
    pub violated: Vec<(usize, u64, Trace)>,
    /// The seed of a walk in which a handler panicked, and a minimal trace. No walk follows it.
    pub panicked: Option<(u64, Trace)>,
}

/// A function that takes one walk of limited length for each seed, and reports each violated
/// property once. It caches results between calls, so later walks are faster.
pub type Walking<'a> =
    Box<dyn FnMut(Range<u64>, usize, &[usize], &Arc<SearchHandle>) -> Walked + Send + 'a>;

/// The walks of one cluster.
pub(crate) struct Walks {
    pub(crate) cluster: Cluster,
    /// The number of cached results at which the cache is cleared. Each takes about a kilobyte.
    most_remembered: usize,
    /// Makes the parts, with all losses or without some.
    parts: fn(&Cluster) -> Parts,
    tables: Option<(Arc<Parts>, Walker<'static>)>,
}

impl Walks {
    /// See [`Walking`].
    pub(crate) fn take(
        &mut self,
        seeds: Range<u64>,
        longest: usize,
        sought: &[usize],
        handle: &SearchHandle,
    ) -> Walked {
        let (mut open, mut walked) = (sought.to_vec(), Walked::default());
        for seed in seeds {
            if open.is_empty() || walked.panicked.is_some() || handle.is_stopped() {
                break;
            }
            // A panic in a handler ends a trace. Any other panic is raised again, with the seed.
            let taken = caught(|| {
                let bits = self.on_the_way(&open);
                let walk = self.walker().walk(seed, longest, bits);
                self.record(walk, seed, &mut open, &mut walked);
            });
            taken.unwrap_or_else(|why| panic!("the walk with seed {seed} failed: {why}"));
            self.make_room();
        }
        walked
    }

    pub(crate) const fn new(
        cluster: Cluster,
        most_remembered: usize,
        parts: fn(&Cluster) -> Parts,
    ) -> Self {
        Self { cluster, most_remembered, parts, tables: None }
    }

    pub(crate) fn walker(&mut self) -> &mut Walker<'static> {
        let tables = self.tables.get_or_insert_with(|| {
            // Walks keep obsolete messages, because delivering one just changes nothing.
            let mut whole = self.cluster.clone();
            whole.environment.forgets = false;
            let parts = Arc::new((self.parts)(&whole));
            (Arc::clone(&parts), Walker::new(parts))
        });
        &mut tables.1
    }

    /// Drops the walker if its cache is too large. Returns whether it did.
    pub(crate) fn make_room(&mut self) -> bool {
        self.tables.take_if(|(_, walker)| walker.remembered() > self.most_remembered).is_some()
    }

    /// The `open` properties that are checked in every state, as bits.
    pub(crate) fn on_the_way(&self, open: &[usize]) -> Properties {
        let checked =
            open.iter().filter(|index| !self.cluster.properties[**index].needs_calm_period());
        checked.fold(0, |bits, index| bits | 1 << index)
    }

    /// Adds a `walk` of the walker to `walked`, and removes what it has violated from the `open`
    /// properties.
    pub(crate) fn record(&self, walk: Walk, seed: u64, open: &mut Vec<usize>, walked: &mut Walked) {
        let (cluster, Some((parts, _))) = (&self.cluster, &self.tables) else { return };
        let Walk { steps, last, violated, has_panicked } = walk;
        walked.walks += 1;
        walked.steps += steps.len() as u64;
        let mut kinds = [false; 256];
        for (_, kind) in &steps {
            if !std::mem::replace(&mut kinds[usize::from(*kind)], true) {
                walked.kinds.extend(parts.kinds.get(*kind));
            }
        }
        let actions = || steps.iter().map(|(action, _)| parts.action(*action).clone()).collect();
        let trace = |property| {
            shortened(cluster, actions(), property)
                .expect("the cluster itself ends where the tables do")
        };
        // A row has no messages in flight. Fault-free periods depend on those, and so does the
        // quiescence of a step. So the whole state has to confirm such a violation.
        let is_real = |index: usize| {
            let property = &cluster.properties[index];
            let needs_messages = property.needs_calm_period()
                || matches!(property.judge, Judge::Transition(_))
                    && parts.steps_read_quiescence.load(Ordering::Relaxed);
            let end = || path_of(&parts.judged, actions())?.pop();
            !needs_messages || end().is_none_or(|(end, _)| !cluster.judge_end(index, &end))
        };
        if has_panicked {
            walked.panicked = Some((seed, trace(None)));
            return;
        }
        open.retain(|&index| {
            let is_violated = match cluster.properties[index].needs_calm_period() {
                true => !cluster.judge_end(index, &parts.join_without_messages(&last)),
                false => violated >> index & 1 == 1,
            } && is_real(index);
            walked.violated.extend(is_violated.then(|| (index, seed, trace(Some(index)))));
            !is_violated
        });
    }
}
