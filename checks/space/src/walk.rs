//! Random walks through a cluster with too many states to explore.
//!
//! Walks with a uniform choice of steps rarely get far, since most steps undo progress. So each walk prefers some
//! kinds of steps and avoids others (Groce, Zhang, Eide, Chen and Regehr, *Swarm Testing*, 2012). A seed always gives
//! the same walk.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use holdfast_cluster::{Action, Cluster, Kind, Narrate, State};
use holdfast_search::found::Then;
use holdfast_search::supervisor::Ticket;

use crate::action::possible;
use crate::trace::{Path, Trace, told};

/// The result of some walks.
#[derive(Clone, Debug, Default)]
pub struct Walked {
    /// The number of walks.
    pub walks: u64,
    /// The number of all steps.
    pub steps: u64,
    /// The kinds of these steps.
    pub kinds: BTreeSet<Kind>,
    /// For each violated property its index, the seed of the walk, and a minimal trace.
    pub violated: Vec<(usize, u64, Trace)>,
    /// The seed of a walk in which a handler panicked, and a minimal trace. No walk follows it.
    pub panicked: Option<(u64, Trace)>,
}

/// Takes a walk of up to `longest` steps for each of `seeds`. Violations of the properties `sought` are reported
/// once.
pub(crate) fn walk<P: Narrate>(
    cluster: &Cluster<P>,
    seeds: Range<u64>,
    longest: usize,
    sought: &[usize],
    ticket: &Arc<Ticket>,
) -> Walked {
    let mut open = sought.to_vec();
    let mut walked = Walked::default();
    for seed in seeds {
        if open.is_empty() || ticket.is_stopped() {
            break;
        }
        let taken = take(cluster, seed, longest, &open);
        walked.walks += 1;
        walked.steps += taken.steps.len() as u64;
        walked.kinds.extend(taken.steps.iter().map(Kind::of));
        let trace = |ends: Ends<'_, P>, property| {
            let path = replayed(cluster, &shortened(cluster, taken.steps.clone(), ends), ends)?;
            told(cluster, &path, Then::Found, property)
        };
        if taken.has_panicked {
            walked.panicked =
                trace(&|state| state.panicked.is_some(), None).map(|trace| (seed, trace));
            break;
        }
        for &property in &taken.violated {
            open.retain(|other| *other != property);
            let trace = trace(&|state| !cluster.judge(property, state), Some(property));
            walked.violated.extend(trace.map(|trace| (property, seed, trace)));
        }
    }
    walked
}

/// Whether a trace ends in a state.
type Ends<'a, P> = &'a dyn Fn(&State<P>) -> bool;

/// The result of one walk.
struct Taken<P: Narrate> {
    steps: Vec<Action<P>>,
    /// The properties that are violated at its end.
    violated: Vec<usize>,
    has_panicked: bool,
}

/// Walks until one of the properties `open` is violated.
fn take<P: Narrate>(cluster: &Cluster<P>, seed: u64, longest: usize, open: &[usize]) -> Taken<P> {
    let mut random = Random(seed);
    let tastes = Random(seed).next();
    let mut state = cluster.initial_state();
    let mut taken = Taken { steps: Vec::new(), violated: Vec::new(), has_panicked: false };
    while taken.steps.len() < longest && taken.violated.is_empty() {
        let Some((action, next)) = choose(cluster, &state, tastes, &mut random) else { break };
        taken.steps.push(action);
        state = next;
        let is_violated = |property: &&usize| !cluster.judge(**property, &state);
        taken.violated = open.iter().filter(is_violated).copied().collect();
    }
    Taken { has_panicked: state.panicked.is_some(), ..taken }
}

/// A random action that changes the state, weighted by the walk's preferences.
fn choose<P: Narrate>(
    cluster: &Cluster<P>,
    state: &State<P>,
    tastes: u64,
    random: &mut Random,
) -> Option<(Action<P>, State<P>)> {
    let mut actions = possible(cluster, state);
    while !actions.is_empty() {
        let weights: Vec<_> =
            actions.iter().map(|action| weight(Kind::of(action), tastes)).collect();
        let all: u64 = weights.iter().sum();
        let mut left = random.next() % all;
        let is_chosen = |weight: &u64| {
            let is_here = left < *weight;
            left = left.saturating_sub(*weight);
            is_here
        };
        let action = actions.swap_remove(weights.iter().position(is_chosen)?);
        if let Some(next) = cluster.next_state(state, &action) {
            return Some((action, next));
        }
    }
    None
}

/// The weight of a kind of step for a walk. Kinds with the least weight only happen if no other is possible.
fn weight(kind: Kind, tastes: u64) -> u64 {
    let name = kind.to_string();
    let digest = name.bytes().fold(tastes, |digest, byte| Random(digest ^ u64::from(byte)).next());
    [1, 64, 256, 1024][(digest % 4) as usize]
}

/// The steps without those that a trace to where it `ends` does not need.
fn shortened<P: Narrate>(
    cluster: &Cluster<P>,
    steps: Vec<Action<P>>,
    ends: Ends<'_, P>,
) -> Vec<Action<P>> {
    let mut shortest = steps;
    let mut size = shortest.len().div_ceil(2).max(1);
    loop {
        let mut at = 0;
        let mut is_shorter = false;
        while at < shortest.len() {
            let end = (at + size).min(shortest.len());
            let rest = [&shortest[..at], &shortest[end..]].concat();
            match replayed(cluster, &rest, ends) {
                Some(path) => {
                    shortest = path.into_iter().filter_map(|(_, action)| action).collect();
                    is_shorter = true;
                }
                None => at = end,
            }
        }
        if size == 1 && !is_shorter {
            return shortest;
        }
        size = size.div_ceil(2).max(1);
    }
}

/// The path to where a trace `ends`, if the possible ones among `steps` lead there.
fn replayed<P: Narrate>(
    cluster: &Cluster<P>,
    steps: &[Action<P>],
    ends: Ends<'_, P>,
) -> Option<Path<P>> {
    let mut state = cluster.initial_state();
    let mut path = Vec::new();
    let mut steps = steps.iter();
    while !ends(&state) {
        let action = steps.next()?;
        let is_possible = possible(cluster, &state).contains(action);
        if let Some(next) = is_possible.then(|| cluster.next_state(&state, action)).flatten() {
            path.push((std::mem::replace(&mut state, next), Some(action.clone())));
        }
    }
    path.push((state, None));
    Some(path)
}

/// A reproducible pseudo-random generator (SplitMix64: Steele, Lea and Flood, 2014).
#[derive(Clone, Debug)]
pub struct Random(pub u64);

impl Random {
    /// A number below `end`, which is not 0.
    pub fn below(&mut self, end: usize) -> usize {
        (self.next() % end as u64) as usize
    }

    /// The next number.
    #[inline]
    pub const fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }
}
