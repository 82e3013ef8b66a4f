//! Checks the guarantees that limit how stale a read may be: regular registers, safe registers and
//! bounded staleness. It also checks that no update takes effect twice.
//!
//! Each read is checked on its own, against the values that updates have left in the key. A write
//! or a compare-and-set leaves the written value, a deletion leaves no value, and an addition (an
//! increment) leaves the sum that it returned.
//!
//! An addition that got no reply may or may not have taken effect. Its amount may therefore have
//! been added to any value that another update left in the key, or to a value that the addition
//! itself was allowed to read.

use std::collections::BTreeSet;

use super::explanation::Explanations;
use super::facts::{Fact, registers};
use super::register::{Content, Effect};
use super::sessions::observations;

/// Whether each observation found the result of a concurrent update, or of an update that was not
/// followed by more than `versions` acknowledged ones before the observation began; or nothing, if
/// at most that many were acknowledged before it began.
///
/// One update follows another if it was invoked after the other returned. With `versions` 0 this is
/// a regular register for several writers (MWR-weak, Shao et al. 2011; Lamport 1986 for one), else
/// (k+1)-regularity (Aiyer et al. 2005).
pub(super) fn misses_at_most(facts: &[Fact<'_>], versions: u8) -> bool {
    each_observation(facts, |register, index| is_fresh(register, index, versions))
}

/// Whether each observation with no concurrent update found what a regular register would show
/// (Lamport 1986).
///
/// An unanswered update is concurrent with all that comes after it.
pub(super) fn is_safe(facts: &[Fact<'_>]) -> bool {
    each_observation(facts, |register, index| {
        let observation = &register[index];
        let is_disturbed = register.iter().enumerate().any(|(other, fact)| {
            other != index
                && fact.is_update()
                && !fact.precedes(observation)
                && !observation.precedes(fact)
        });
        is_disturbed || is_fresh(register, index, 0)
    })
}

/// Whether each observation found what some of the updates lead to, each taking effect at most
/// once, in any order.
///
/// A repeated write cannot be told from the first, so this is about additions.
pub(super) fn shows_no_effect_twice(facts: &[Fact<'_>]) -> bool {
    observations(facts).all(|index| Explanations::of(facts, index).next().is_some())
}

/// Whether `holds` of each observation: it gets the facts of the register, and the index among
/// them.
fn each_observation(facts: &[Fact<'_>], holds: impl Fn(&[Fact<'_>], usize) -> bool) -> bool {
    registers(facts).all(|register| {
        (0..register.len()).all(|index| !register[index].is_observation() || holds(register, index))
    })
}

fn is_fresh(register: &[Fact<'_>], index: usize, versions: u8) -> bool {
    let observation = &register[index];
    let others = register.iter().enumerate().filter(|(other, _)| *other != index);
    let updates = others.filter(|(_, fact)| fact.is_update() && !observation.precedes(fact));
    let facts = || updates.clone().map(|(_, fact)| fact);
    let is_found_after = |content: Content<'_>, sum: i128| {
        content.plus(sum).is_some_and(|content| observation.found.allows(content))
    };
    let sums = unanswered_sums(facts());
    let is_found = |content| {
        observation.found.allows(content) || sums.iter().any(|sum| is_found_after(content, *sum))
    };
    // An unanswered addition is concurrent with the observation, and so is its result.
    let is_its_result = |(at, addition): (usize, &Fact<'_>)| {
        let (Effect::Add(amount), false) = (addition.effect, addition.is_settled()) else {
            return false;
        };
        let later = updates.clone().filter(|(other, _)| *other != at).map(|(_, fact)| fact);
        let mut sums = unanswered_sums(later);
        sums.insert(0);
        fresh_contents(addition, facts(), versions)
            .any(|content| sums.iter().any(|sum| is_found_after(content, sum + i128::from(amount))))
    };
    fresh_contents(observation, facts(), versions).any(is_found)
        || updates.clone().any(is_its_result)
}

/// The results of `updates` that at most `versions` acknowledged ones had followed when `reader`
/// began; and nothing, if at most that many were acknowledged by then.
fn fresh_contents<'f, 'h: 'f>(
    reader: &Fact<'_>,
    updates: impl Iterator<Item = &'f Fact<'h>> + Clone,
    versions: u8,
) -> impl Iterator<Item = Content<'h>> {
    let known = updates.clone().filter(|fact| fact.precedes(reader));
    let mut known: Vec<_> = known.map(|fact| fact.invoked).collect();
    known.sort_unstable_by(|one, other| other.cmp(one));
    // More than `versions` acknowledged updates began at this moment or later.
    let superseded = known.get(usize::from(versions)).copied();
    let is_fresh = move |update: &&Fact<'_>| {
        superseded.zip(update.returned).is_none_or(|(superseded, end)| end >= superseded)
    };
    let results = updates.filter(is_fresh).filter_map(Fact::result);
    superseded.is_none().then_some(Content::Nothing).into_iter().chain(results)
}

/// The possible sums of the unanswered additions.
fn unanswered_sums<'f, 'h: 'f>(updates: impl Iterator<Item = &'f Fact<'h>>) -> BTreeSet<i128> {
    let mut sums = BTreeSet::new();
    for update in updates.filter(|update| !update.is_settled()) {
        let Effect::Add(amount) = update.effect else { continue };
        let amount = i128::from(amount);
        let more: Vec<i128> = sums.iter().map(|sum| sum + amount).collect();
        sums.extend(more);
        sums.insert(amount);
    }
    sums
}
