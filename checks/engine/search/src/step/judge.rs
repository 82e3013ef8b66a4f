//! Evaluates properties of states and steps. Each property is evaluated once for each combination
//! of the parts of a state that it depends on, such as the clients' history.
//!
//! A property does not declare which parts of a state it depends on. The search observes that
//! during the evaluation. For example, if a property has read only the clients' history, its result
//! is valid for every state with that history. So consistency guarantees are evaluated once for
//! each history, and invariants of replicas once for each combination of replica states.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicU32, Ordering};

use super::parts::Parts;
use super::taken::{Moved, Taken};
use crate::silence::message;
use crate::space::{Judged, Property, PropertyKind, Seen};
use crate::store::batch::Expanded;
use crate::store::cache::{Cache, Question};
use crate::store::intern::{Answers, Interner, Memo};

/// Violations are bits in a `u32`, in which one bit is reserved for obsolete messages.
const MOST_PROPERTIES: usize = 31;

/// Evaluates the properties of one cluster, and caches the results.
pub(crate) struct Judges<'a> {
    parts: Parts<'a>,
    properties: &'a [Property],
    /// Combinations of places, interned pair by pair.
    combinations: Interner<(u32, u32)>,
    /// Property results for each set of dependencies.
    projections: Vec<Projection>,
    /// Properties that steps violate, by the places before and after.
    steps: Answers,
    judges_steps: bool,
}

/// Property results with the same dependencies.
struct Projection {
    at: Seen,
    /// The properties with at least one result in this projection, as bits.
    properties: AtomicU32,
    judged: Memo<Key, Decided>,
}

/// The parts that a property result depends on; 0 for others.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Key {
    places: u32,
    history: u32,
    front: u32,
    broken: u32,
    is_quiescent: bool,
}

/// The properties whose results are known, as bits.
#[derive(Clone, Copy, Default)]
struct Decided {
    known: u32,
    /// The known properties that are violated or reached.
    found: u32,
}

/// The result of checking a state.
#[derive(Default)]
pub(crate) struct Findings {
    /// Properties that are violated or reached, as bits.
    pub(crate) found: u32,
    /// Whether that depends on the state of clients, not only on their history.
    rests_on_clients: bool,
    /// A property that panicked, with its message.
    pub(crate) misjudged: Option<(usize, String)>,
}

impl<'a> Judges<'a> {
    pub(crate) fn new(parts: Parts<'a>) -> Self {
        let properties = parts.space.properties();
        assert!(properties.len() <= MOST_PROPERTIES, "each property needs a bit of its own");
        let projections = (0..32).map(|bits| Projection {
            at: seen(bits),
            properties: AtomicU32::new(0),
            judged: Memo::default(),
        });
        let is_step = |property: &Property| property.kind == PropertyKind::Transition;
        Self {
            parts,
            properties,
            combinations: Interner::new(),
            projections: projections.collect(),
            steps: Answers::new(),
            judges_steps: properties.iter().any(is_step),
        }
    }

    /// All properties, as bits.
    pub(crate) fn all(&self) -> u32 {
        (0..self.properties.len()).fold(0, |bits, index| bits | 1 << index)
    }

    /// The properties that have asked of some state whether it is quiescent, as bits.
    pub(crate) fn reading_quiescence(&self) -> u32 {
        let reading = self.projections.iter().filter(|projection| projection.at.quiescence);
        reading.fold(0, |bits, projection| bits | projection.properties.load(Ordering::Relaxed))
    }

    /// The name of property `index`.
    pub(crate) const fn name(&self, index: u32) -> &'static str {
        self.properties[index as usize].name
    }

    /// Checks the properties `still_open`, with the `cache` of a thread. It caches the result if
    /// these are all of `open`: a property that was decided at a state is not needed at later ones.
    pub(crate) fn judge_cached(
        &self,
        row: &[u32],
        state: Expanded,
        open: u32,
        still_open: u32,
        cache: &mut Cache<u32>,
    ) -> Findings {
        let front = self.parts.replicas();
        if row[front + 1] != 0 {
            return self.judge(row, state, still_open);
        }
        let by_history = [state.combination, state.history, u32::from(state.is_quiescent)];
        let by_front = [state.combination, row[front], 2 + u32::from(state.is_quiescent)];
        if let Some(found) = cache.get(by_history).or_else(|| cache.get(by_front)) {
            return Findings { found: found & still_open, ..Findings::default() };
        }
        let judged = self.judge(row, state, still_open);
        if open == still_open && judged.misjudged.is_none() {
            cache.put(if judged.rests_on_clients { by_front } else { by_history }, judged.found);
        }
        judged
    }

    /// Checks the properties `open` of an expanded state.
    pub(crate) fn judge(&self, row: &[u32], state: Expanded, mut open: u32) -> Findings {
        let mut findings = Findings::default();
        // After a panic there is no state to check.
        if state.has_panicked {
            return findings;
        }
        let Expanded { combination: places, history, is_quiescent, .. } = state;
        let front = self.parts.replicas();
        let all = Key { places, history, front: row[front], broken: row[front + 1], is_quiescent };
        for projection in &self.projections {
            if projection.properties.load(Ordering::Relaxed) & open != 0
                && let Some(judged) = projection.judged.get(all.only(projection.at))
            {
                findings.found |= judged.found & open;
                findings.rests_on_clients |= projection.at.clients;
                open &= !judged.known;
            }
        }
        if open != 0 {
            self.judge_anew(row, all, open, &mut findings);
        }
        findings
    }

    fn judge_anew(&self, row: &[u32], all: Key, open: u32, findings: &mut Findings) {
        for Judged { property, found, seen } in self.parts.space.judge(row, all.is_quiescent, open)
        {
            match found {
                Ok(is_found) => {
                    let bit = 1 << property;
                    let found = if is_found { bit } else { 0 };
                    findings.found |= found;
                    findings.rests_on_clients |= seen.clients;
                    self.remember(seen, all, Decided { known: bit, found });
                }
                Err(said) => {
                    let said =
                        format!("{} cannot be judged: {said}", self.properties[property].name);
                    findings.misjudged.get_or_insert((property, said));
                }
            }
        }
    }

    fn remember(&self, seen: Seen, all: Key, judged: Decided) {
        let projection = self.projections.iter().find(|projection| projection.at == seen);
        let projection = projection.expect("each set of dependencies has one");
        projection.judged.update(all.only(seen), judged, |before| {
            before.known |= judged.known;
            before.found |= judged.found;
        });
        projection.properties.fetch_or(judged.known, Ordering::Relaxed);
    }

    /// Checks the step from `before`, with the places `combination`, to `after`, and stores
    /// violations there. After a panic, `after` becomes the state of the panic.
    #[inline(always)]
    pub(crate) fn judge_step(
        &self,
        before: &[u32],
        combination: u32,
        after: &mut [u32],
        taken: Taken,
        cache: &mut Cache<u32>,
        combinations: &mut Cache<u32>,
    ) {
        let violations = self.parts.replicas() + 1;
        if taken.panicked {
            after[violations] = 0;
        } else if self.judges_steps {
            let question = question(combination, taken.moved);
            match question.and_then(|question| cache.get(question)) {
                Some(broken) => after[violations] |= broken,
                None => {
                    let broken = self.ask_about_step(before, combination, after, combinations);
                    if let (Some(question), Some(broken)) = (question, broken) {
                        cache.put(question, broken);
                    }
                }
            }
        }
    }

    /// Checks a step that is not in the thread's cache. Returns the violations if they only depend
    /// on these places.
    #[inline(never)]
    fn ask_about_step(
        &self,
        before: &[u32],
        combination: u32,
        after: &mut [u32],
        combinations: &mut Cache<u32>,
    ) -> Option<u32> {
        let violations = self.parts.replicas() + 1;
        let question = [combination, self.combination(self.places(after), combinations), 0];
        if let Some([broken, _]) = self.steps.get(question) {
            after[violations] |= broken;
            return Some(broken);
        }
        let judge = || self.parts.space.judge_step(before, after);
        match catch_unwind(AssertUnwindSafe(judge)) {
            Ok((broken, rests_on_places)) => {
                after[violations] |= broken;
                if rests_on_places {
                    self.steps.put(question, [broken, 0]);
                }
                rests_on_places.then_some(broken)
            }
            Err(payload) => {
                after.copy_from_slice(before);
                self.parts.panic(after, &message(&*payload));
                None
            }
        }
    }

    fn places(&self, row: &[u32]) -> impl Iterator<Item = u32> {
        let nodes = row[..self.parts.replicas()].iter().enumerate();
        nodes.map(|(me, id)| self.parts.tables.node(me, *id).place)
    }

    /// The id of a combination of places.
    #[inline]
    pub(crate) fn combination(
        &self,
        mut places: impl Iterator<Item = u32>,
        cache: &mut Cache<u32>,
    ) -> u32 {
        let first = places.next().unwrap_or_default();
        places.fold(first, |combination, place| {
            let intern = || self.combinations.intern((combination, place));
            cache.get_or([combination, place, 0], intern)
        })
    }

    pub(crate) fn bytes(&self) -> usize {
        let judged = self.projections.iter().map(|projection| projection.judged.bytes());
        self.combinations.bytes() + self.steps.bytes() + judged.sum::<usize>()
    }
}

impl Key {
    /// The key without the parts that the property result does not depend on.
    fn only(self, seen: Seen) -> Self {
        let Seen { places, history, clients, quiescence, broken } = seen;
        let if_seen = |seen: bool, id: u32| if seen { id } else { 0 };
        Self {
            places: if_seen(places, self.places),
            history: if_seen(history, self.history),
            front: if_seen(clients, self.front),
            broken: if_seen(broken, self.broken),
            is_quiescent: quiescence && self.is_quiescent,
        }
    }
}

/// The key of a step in a thread's cache. `None` if the step changed several replicas.
const fn question(combination: u32, moved: Moved) -> Option<Question> {
    match moved {
        Moved::Nothing => Some([combination, u32::MAX, 0]),
        Moved::One { replica, place } => Some([combination, replica as u32, place]),
        Moved::Several => None,
    }
}

/// The dependencies for a set of bits.
fn seen(bits: usize) -> Seen {
    let is_set = |bit: usize| bits & (1 << bit) != 0;
    Seen {
        places: is_set(0),
        history: is_set(1),
        clients: is_set(2),
        quiescence: is_set(3),
        broken: is_set(4),
    }
}
