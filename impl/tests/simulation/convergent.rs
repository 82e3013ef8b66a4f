//! Simulations of convergent replication: replicas converge, and acknowledged updates survive as
//! far as the policies guarantee it.

use std::collections::BTreeSet;

use holdfast_models::multi_leader::convergent::{
    Cell, Clock, Convergent, Propagation, RegisterRule, SetRule, TextRule, Ties, Topology,
};
use holdfast_models::vocabulary::{Edit, Key, Map, Operation, Outcome, Place, Value};
use holdfast_node::random::Random;
use holdfast_reference::consistency::{Guarantee, History, OperationId, Record};

use crate::simulation::judge::{self, Verdict};
use crate::simulation::plan::{Plan, of_registers};

/// Configurations with names and guarantees. All of them guarantee that no update takes effect
/// twice, that replicas converge, and that no acknowledged update is missing.
pub(crate) fn guaranteed() -> Vec<(&'static str, Convergent, &'static [Guarantee])> {
    const ONCE: &[Guarantee] = &[Guarantee::ExactlyOnce];
    let usual = Convergent::keeping_all(3);
    vec![
        ("all versions", usual, ONCE),
        (
            "small messages in a ring",
            Convergent { batch: 1, topology: Topology::Ring, ..usual },
            ONCE,
        ),
        (
            "a star of five",
            Convergent { topology: Topology::Star, ..Convergent::keeping_all(5) },
            ONCE,
        ),
        (
            "tombstones and RGA",
            Convergent { set: SetRule::Tombstones, text: TextRule::LaterFirst, ..usual },
            ONCE,
        ),
        ("whole states", Convergent { propagation: Propagation::States, ..usual }, ONCE),
        ("the nodes' own", super::deployed(3, &[]), ONCE),
    ]
}

pub(crate) fn assert_kept(seeds: std::ops::Range<u64>) {
    crate::simulation::assert_each(seeds, |seed| {
        let mut configurations = guaranteed().into_iter();
        configurations.find_map(|(name, policy, guaranteed)| {
            crate::simulation::broken(seed, name, policy, guaranteed)
        })
    });
}

/// A random update. Every value is unique.
pub(crate) fn operation(client: u64, index: u64, random: &mut Random) -> Operation {
    let own = format!("{client}.{index}");
    let value = || Value::from(own.as_str());
    let place = Place(random.below(8) as u32);
    let (key, edit) = match random.below(8) {
        0..3 => return of_registers(client, index, random),
        3 => ("s", Edit::Include(value())),
        4 => {
            let other = format!("{}.{}", random.below(3), random.below(index + 1));
            ("s", Edit::Exclude(Value::from(other.as_str())))
        }
        5..7 => ("t", Edit::Insert { place, element: value() }),
        _ => ("t", Edit::Erase { place }),
    };
    Operation::Edit { key: Key::from(key), edit }
}

/// An acknowledged update that is missing in `cells`, if there is one.
pub(crate) fn missing(history: &History, cells: &Map<Key, Cell>) -> Option<String> {
    let none = Cell::default();
    let at = |key: &str| cells.get(&Key::from(key)).unwrap_or(&none);
    let written = ["x", "y"].into_iter().find_map(|key| missing_write(history, key, at(key)));
    written
        .or_else(|| miscounted(history, at("n")))
        .or_else(|| missing_element(history, at("s")))
        .or_else(|| missing_typing(history, at("t")))
}

type Told<'a> = (OperationId, &'a Record);

fn outcome<'a>((_, record): &Told<'a>) -> Option<&'a Outcome> {
    record.outcome()
}

/// A missing write, if no later write could have known it.
fn missing_write(history: &History, key: &str, cell: &Cell) -> Option<String> {
    let written = |record: &Record| match &record.operation {
        Operation::Write { key: at, value } if *at == Key::from(key) => Some(value.clone()),
        _other => None,
    };
    let shown: Vec<_> =
        cell.register.versions().iter().filter_map(|version| version.value.clone()).collect();
    history.operations().find_map(|told| {
        let value = written(told.1).filter(|_| outcome(&told) == Some(&Outcome::Done))?;
        let may_know = |(id, record): Told<'_>| {
            let ended = record.returned.as_ref().map(|end| end.at);
            id != told.0
                && written(record).is_some()
                && ended.is_none_or(|ended| ended >= told.1.invoked)
        };
        let is_there = shown.contains(&value) || history.operations().any(may_know);
        (!is_there).then(|| format!("{value} was acknowledged, and {key} shows {shown:?}"))
    })
}

fn miscounted(history: &History, cell: &Cell) -> Option<String> {
    let (mut least, mut most) = (0, 0);
    for (_, record) in history.operations() {
        if let Operation::Add { amount, .. } = record.operation {
            match record.outcome() {
                Some(Outcome::Counted(_)) => (least, most) = (least + amount, most + amount),
                Some(_) => {}
                None => most += amount,
            }
        }
    }
    let found = cell.counter.value();
    (!(least..=most).contains(&found))
        .then(|| format!("{found} was counted, of {least} acknowledged and {most} asked"))
}

fn edits(history: &History) -> impl Iterator<Item = (&Edit, Option<&Outcome>)> {
    history.operations().filter_map(|(_, record)| match &record.operation {
        Operation::Edit { edit, .. } => Some((edit, record.outcome())),
        _other => None,
    })
}

fn missing_element(history: &History, cell: &Cell) -> Option<String> {
    let shown: BTreeSet<_> = cell.set.elements().cloned().collect();
    let excluding: BTreeSet<_> = edits(history)
        .filter_map(|(edit, _)| match edit {
            Edit::Exclude(element) => Some(element),
            Edit::Include(_) | Edit::Insert { .. } | Edit::Erase { .. } => None,
        })
        .collect();
    edits(history).find_map(|(edit, outcome)| match (edit, outcome) {
        (Edit::Include(element), Some(Outcome::Done))
            if !shown.contains(element) && !excluding.contains(element) =>
        {
            Some(format!("{element} was added and never removed, but is missing: {shown:?}"))
        }
        (Edit::Exclude(element), Some(Outcome::Found(Some(_)))) if shown.contains(element) => {
            Some(format!("{element} was excluded and is there: {shown:?}"))
        }
        (Edit::Include(_) | Edit::Exclude(_) | Edit::Insert { .. } | Edit::Erase { .. }, _) => None,
    })
}

fn missing_typing(history: &History, cell: &Cell) -> Option<String> {
    let shown: Vec<_> = cell.text.values().cloned().collect();
    let (mut gone, mut open) = (BTreeSet::new(), 0);
    for (edit, outcome) in edits(history) {
        match (edit, outcome) {
            (Edit::Erase { .. }, Some(Outcome::Found(Some(element)))) => {
                gone.insert(element.clone());
            }
            (Edit::Erase { .. }, None) => open += 1,
            (Edit::Include(_) | Edit::Exclude(_) | Edit::Insert { .. } | Edit::Erase { .. }, _) => {
            }
        }
    }
    let missing: Vec<_> = edits(history)
        .filter_map(|(edit, outcome)| match (edit, outcome) {
            (Edit::Insert { element, .. }, Some(Outcome::Done)) => Some(element),
            (Edit::Include(_) | Edit::Exclude(_) | Edit::Insert { .. } | Edit::Erase { .. }, _) => {
                None
            }
        })
        .filter(|element| !shown.contains(element) && !gone.contains(*element))
        .collect();
    let back: Vec<_> = shown.iter().filter(|element| gone.contains(*element)).collect();
    (missing.len() > open || !back.is_empty()).then(|| {
        format!("{missing:?} were typed, and {back:?} erased: {shown:?}; {open} erasures are open")
    })
}

#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn replicas_converge_and_keep_acknowledged_updates_through_crashes_and_partitions() {
    assert_kept(super::sample());
}

/// The models predict this loss (`clock-behind-loses`): a later write loses because of its slow
/// clock. The simulation finds it, too.
#[test]
fn clock_skew_loses_acknowledged_writes() {
    let latest = RegisterRule::LastWriter { clock: Clock::Wall, ties: Ties::HigherReplica };
    let policy = Convergent { register: latest, ..Convergent::keeping_all(3) };
    let lost = (0..90).filter(|seed| {
        let verdict = judge::run(&Plan::random(*seed, policy), &[]);
        matches!(verdict, Verdict::Broken(reason) if reason.contains("was acknowledged, and"))
    });
    let wanted = if cfg!(feature = "long-tests") { 4 } else { 1 };
    assert_eq!(lost.take(wanted).count(), wanted);
}

/// The models predict permanent divergence (`last-arrival-wins`) if the last arrival wins.
#[test]
#[cfg_attr(not(feature = "long-tests"), ignore = "long")]
fn last_arrival_wins_diverges() {
    let policy = Convergent { register: RegisterRule::LastArrived, ..Convergent::keeping_all(3) };
    let differs = |seed| {
        let verdict = judge::run(&Plan::random(seed, policy), &[]);
        matches!(verdict, Verdict::Broken(reason) if reason.contains("show different things"))
    };
    // About one plan in two hundred has writes that cross; 221 is one.
    assert!((220..600).any(differs));
}
