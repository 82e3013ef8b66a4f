//! Finds generated scenarios (`worlds` in the code) that answer the same question, so that only one
//! of them has to be explored completely. For example, one scenario may include all the runs of
//! another.

use holdfast_cluster::Environment;

use holdfast_family::ask::{Workload, is_within};
use holdfast_family::invariants::Invariant;
use holdfast_family::verdict::{Kind, Statement};

/// Records which generated scenarios of a question make others redundant.
#[derive(Debug)]
pub(super) struct Alike {
    /// For each scenario, the scenarios that can decide it, including itself. A complete search of
    /// any one is enough.
    pub(super) deciding: Vec<Vec<usize>>,
    /// For each scenario, whether another one includes all its runs. Such a scenario serves only as
    /// a quick first search.
    pub(super) is_part: Vec<bool>,
}

impl Alike {
    /// Compares the worlds from `first` on. Those before have other configurations.
    pub(super) fn of(worlds: &[Workload], first: usize) -> Self {
        let others =
            |one: usize| (first..worlds.len()).filter(move |other| one >= first && *other != one);
        let wholes: Vec<Vec<_>> = (0..worlds.len())
            .map(|one| others(one).filter(|other| is_decided_by(worlds, one, *other)).collect())
            .collect();
        let twin =
            |world: usize| others(world).find(|other| are_twins(&worlds[world], &worlds[*other]));
        let deciding = wholes.iter().enumerate().map(|(one, wholes)| {
            let these: Vec<_> = [one].into_iter().chain(wholes.iter().copied()).collect();
            let twins: Vec<_> = these.iter().filter_map(|world| twin(*world)).collect();
            [these, twins].concat()
        });
        Self {
            deciding: deciding.collect(),
            is_part: wholes.iter().map(|wholes| !wholes.is_empty()).collect(),
        }
    }

    /// Whether one of two worlds decides the other.
    pub(super) fn are(&self, one: usize, other: usize) -> bool {
        self.deciding[one].contains(&other) || self.deciding[other].contains(&one)
    }
}

/// Whether `statement` cannot be said to hold without `world`.
pub(super) fn decides(world: &Workload, statement: &Statement) -> bool {
    world.is_telling_of(statement.name) && can_violate(world, statement)
}

/// Whether a violation of `statement` in `world` counts. Clients that read, modify and write in
/// steps say nothing about those that only read and write.
pub(super) fn can_violate(world: &Workload, statement: &Statement) -> bool {
    let is_made_for_it = world.ways.is_empty();
    statement.kind.is_promise()
        && !world.is_apart(statement)
        && (is_made_for_it || world.is_telling_of(statement.name))
}

/// Whether the world `one` of `worlds` has only runs that `other` has, and `other` judges the same.
/// Of two that are equal in that, the first one decides.
fn is_decided_by(worlds: &[Workload], one: usize, other: usize) -> bool {
    let (small, large) = (&worlds[one], &worlds[other]);
    let is_part = |small: &Workload, large: &Workload| {
        small.clients == large.clients
            && is_within((&small.environment, small.clients), (&large.environment, large.clients))
    };
    let judges = |world: &Workload, name| {
        world.statements.iter().any(|judged| judged.name == name && decides(world, judged))
    };
    let mut judged = small.statements.iter().filter(|judged| decides(small, judged));
    is_part(small, large)
        && judged.all(|judged| judged.kind != Kind::Liveness && judges(large, judged.name))
        && (other < one || !is_part(large, small))
}

/// Whether two worlds differ in their network alone.
fn are_twins(one: &Workload, other: &Workload) -> bool {
    let Environment { network, forgets, symmetry, .. } = other.environment;
    let invariants = |world: &Workload| {
        Vec::from_iter(
            world.statements.iter().filter_map(|it| Some(Invariant::named(it.name)?.name)),
        )
    };
    one.environment.network != network
        && invariants(one) == invariants(other)
        && one.clients == other.clients
        && Environment { network, forgets, symmetry, ..one.environment } == other.environment
}
