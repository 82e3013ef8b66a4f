//! Chooses which of the generated cases to publish as test vectors.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::vectors::case::Case;
use crate::vectors::cluster::Taken;
use crate::vectors::codec::kind;
use crate::vectors::random::Runs;
use crate::vectors::replay::run;
use crate::vectors::replica::{Event, Observed};
use crate::vectors::shrink::shrunk;
use crate::vectors::specification::Specification;
use holdfast_contract::protocol::Input;
use rustc_hash::FxHashSet;

/// The kind of an input, and the kind of a message that it causes, if any.
type Behaviour = (String, Option<String>);

/// The input of a step by itself, and with each message that it causes.
fn behaviours(event: &Event, observed: &Observed) -> impl Iterator<Item = Behaviour> {
    let input = match event {
        Event::Input(Input::Message { message, .. }) => format!("message {}", kind(message)),
        Event::Input(Input::Timeout(timer)) => format!("timer {}", kind(timer)),
        Event::Input(Input::Request { .. }) => "request".to_owned(),
        Event::Start | Event::Sync | Event::Crash | Event::Restore { .. } => kind(event),
    };
    let sent = observed.send.iter().map(|(_, message)| Some(kind(message)));
    sent.chain([None]).map(move |sent| (input.clone(), sent))
}

fn behaviours_in(specification: &Specification, case: &Case) -> Vec<Behaviour> {
    let mut all = Vec::new();
    // If the case ends early, the steps before that still count.
    let _ = run(specification, case, &mut |_, (event, _, observed)| {
        all.extend(behaviours(&event, &observed))
    });
    all
}

/// Finds short cases for behaviour that occurs in the runs of `seeds` but not in `known`: a kind of
/// input, or of message that it causes.
#[must_use]
pub fn for_new_behaviour(runs: &Runs<'_>, seeds: Range<u64>, known: &[Case]) -> Vec<Case> {
    let specification = runs.specification;
    let mut shown =
        FxHashSet::from_iter(known.iter().flat_map(|case| behaviours_in(specification, case)));
    let (mut seeds, mut cases) = (Vec::from_iter(seeds), Vec::new());
    seeds.sort_by_key(|seed| runs.section(*seed));
    let of_step = |it: &Taken| Vec::from_iter(behaviours(&it.event, &it.observed));
    for seed in seeds {
        for behaviour in runs.run(seed).cluster.steps.iter().flat_map(of_step) {
            if shown.insert(behaviour.clone()) {
                let case = shrunk(specification, runs.run(seed), &|cluster| {
                    cluster.steps.iter().position(|it| of_step(it).contains(&behaviour))
                });
                shown.extend(case.iter().flat_map(|case| behaviours_in(specification, case)));
                cases.extend(case);
            }
        }
    }
    cases
}

/// Selects a few `candidates` that together detect all the mutants that any of them detects. This
/// is a greedy set cover, which takes the most new mutants per byte. It goes section by section, so
/// that an implementer of the first page gets every check that applies there.
#[must_use]
pub fn for_mutants(
    specification: &Specification,
    mut candidates: Vec<(Case, BTreeSet<u32>)>,
) -> Vec<Case> {
    candidates.sort_by_cached_key(|(case, _)| specification.section(&case.header.section));
    let (mut detected, mut chosen) = (BTreeSet::new(), Vec::new());
    for section in candidates.chunk_by(|one, other| one.0.header.section == other.0.header.section)
    {
        let mut open = Vec::from_iter(
            section.iter().map(|(case, mutants)| (case, case.size(), mutants - &detected)),
        );
        let mut taken = Vec::new();
        let worth = |(_, size, new): &(&Case, usize, BTreeSet<u32>)| (new.len() << 32) / size;
        while let Some((case, size, new)) =
            open.iter().rev().max_by_key(|it| worth(it)).cloned().filter(|it| !it.2.is_empty())
        {
            open.iter_mut().for_each(|(_, _, others)| others.retain(|it| !new.contains(it)));
            detected.extend(new);
            taken.push((size, case.clone()));
        }
        taken.sort_by_key(|(size, _)| *size);
        chosen.extend(taken.into_iter().map(|(_, case)| case));
    }
    chosen
}

/// Appends `new` to `cases`, with numbers above all present ones.
pub fn append(cases: &mut Vec<Case>, new: Vec<Case>) {
    let first = cases.iter().map(|it| it.header.case + 1).max().unwrap_or(1);
    for (number, mut case) in (first..).zip(new) {
        case.header.case = number;
        cases.push(case);
    }
}
