//! Chooses the scope that an answer is about: the one with the weakest guarantees.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Instant;

use crate::products::Product;

use super::arguments::Asked;
use super::gaps::{Gaps, causes};
use super::model::{Model, Outcome};
use super::scopes::Scope;
use super::turns::{Turn, share, take_turns};
use holdfast_scenarios::error::Failure;
use holdfast_scenarios::explore::interrupt;

/// The weakest scope.
pub(super) struct Weakest<'a> {
    pub(super) scope: &'a Scope,
    pub(super) gaps: Option<Gaps>,
    /// The lines of its files that lose writes.
    pub(super) causes: Option<Vec<String>>,
    /// Another scope that may be weaker, because its search did not finish.
    pub(super) unfinished: Option<&'a Scope>,
}

struct Candidate<'a> {
    scope: &'a Scope,
    gaps: Option<Gaps>,
    properties: Vec<&'static str>,
    /// The result for each property, with the usual value for each missing fact.
    explored: Vec<Outcome>,
}

impl Candidate<'_> {
    /// The answer for each property.
    fn answers(&self) -> Vec<Outcome> {
        let Some(gaps) = &self.gaps else { return self.explored.clone() };
        let answer =
            |name| if gaps.certain.contains(name) { Outcome::Violated } else { Outcome::Open };
        self.properties.iter().map(answer).collect()
    }

    fn may_get_a_yes(&self) -> bool {
        self.gaps.is_none() && self.explored.first() != Some(&Outcome::Violated)
    }
}

/// The weakest of the scopes that are asked about. The first of a scope's `properties` is about
/// keeping writes.
pub(super) fn weakest<'a>(
    model: &Model<'_>,
    (product, asked): (&Product, &'a Asked),
    properties: impl Fn(&Scope) -> Result<Vec<&'static str>, Failure>,
) -> Result<Weakest<'a>, Failure> {
    let (scopes, mut all) = (distinct(&asked.scopes), Vec::new());
    for (index, &scope) in scopes.iter().enumerate() {
        let properties = properties(scope)?;
        // Each remaining scope gets a share of the time, and so does their ranking.
        let shares = scopes.len() - index + usize::from(scopes.len() > 1);
        let until = Instant::now() + share(model.time_left(), shares);
        let gaps = Gaps::of((product, asked, scope), &properties, &Model { until, ..*model });
        all.push(Candidate {
            scope,
            gaps,
            explored: vec![Outcome::Open; properties.len()],
            properties,
        });
    }
    if all.len() > 1 {
        rank(model, &mut all);
    }
    let first = all.remove(0);
    let unfinished =
        all.iter().find(|it| first.may_get_a_yes() && it.answers().contains(&Outcome::Open));
    let Candidate { scope, gaps, properties, .. } = first;
    let (shown, kept) = (gaps.as_ref().map_or(&scope.chosen, |it| &it.shown), properties[0]);
    let may_lose =
        asked.said.has_files && gaps.as_ref().is_none_or(|it| it.certain.contains(&kept));
    let causes = may_lose.then(|| causes((product, scope), shown, kept, model));
    Ok(Weakest { scope, gaps, causes, unfinished: unfinished.map(|it| it.scope) })
}

/// The scopes with different settings, in an order that does not depend on the order of the files.
fn distinct(scopes: &[Scope]) -> Vec<&Scope> {
    let (mut all, mut seen) = (Vec::from_iter(scopes), BTreeSet::new());
    all.sort_by_key(|&scope| &scope.name);
    all.retain(|&scope| {
        let given = scope.given.iter().map(|it| {
            (&it.name, scope.chosen.get(&it.name), it.is_reported, it.unconfirmed.is_some())
        });
        seen.insert((BTreeSet::from_iter(given), scope.chosen.release()))
    });
    all
}

/// Searches the candidates in turns until one is known to lose writes, and puts the weakest first.
fn rank(model: &Model<'_>, all: &mut [Candidate<'_>]) {
    let mut searches: Vec<_> =
        all.iter().map(|it| model.search(&it.scope.chosen, &it.properties)).collect();
    let count = all.len();
    let turn = |index: usize, time| {
        let (candidate, search) = (&mut all[index], &mut searches[index]);
        search.run(model, time);
        candidate.explored = search.outcomes();
        if candidate.answers()[0] == Outcome::Violated {
            Turn::Decisive
        } else if search.needs_time() && !interrupt::is_raised() {
            Turn::NeedsTime
        } else {
            Turn::Finished
        }
    };
    take_turns(count, || model.time_left(), turn);
    all.sort_by_cached_key(|it| {
        let conditions = it.scope.chosen.conditions().map(|text| text.len());
        (it.answers(), it.explored.clone(), Reverse(conditions))
    });
}
