//! Decides which workloads a design faces. The bounds are counts, so all machines explore the same.

use std::iter::repeat;

use super::menu::{ANY, COUNTER, Menu, PLAIN, READ, SET, TEXT, TRANSACTION, UPDATE};
use super::{Faults, Script, Workloads, own};
use holdfast_cluster::definition::{AnyDefinition, Events, Repertoire};

/// How far the workloads go.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// Three requests, in every run of `check`.
    Usual,
    /// The workloads of three requests in which the invariants take minutes.
    Thorough,
    /// Four requests, after a change to the protocol.
    Deeper,
}

/// For each client, the number of its requests and its replica.
type Split = &'static [(usize, u8)];

/// Three requests of two clients, which ask the same replica or two replicas.
const CONCURRENT: [Split; 2] = [&[(2, 0), (1, 0)], &[(2, 0), (1, 1)]];

/// Three requests, on both sides of a failover or a crash.
const AROUND_A_FAULT: &[Split] = &[&[(2, 0), (1, 1)], &[(1, 0), (2, 1)]];

/// Above this [weight](Repertoire::weight), three requests and a failover take minutes.
const HEAVIEST: i8 = 5;

impl Workloads {
    /// The searches for a protocol, the cheapest first.
    pub(crate) fn all(definition: &AnyDefinition, depth: Depth) -> Vec<Self> {
        let Some(Repertoire { events, weight, .. }) = &definition.repertoire else {
            return of_own_protocol(definition, depth);
        };
        let fault = if events.contains(&Events::Log) { Faults::Failover } else { Faults::Crash };
        let (menus, is_heavy) = (menus(events).into_iter(), *weight > HEAVIEST);
        match depth {
            Depth::Usual => {
                let splits: &[Split] = if is_heavy { &[&[(1, 0), (1, 1)]] } else { AROUND_A_FAULT };
                menus.flat_map(without_faults).chain(with_a_fault(fault, splits)).collect()
            }
            Depth::Thorough => {
                let splits = if is_heavy { AROUND_A_FAULT } else { &[] };
                menus.flat_map(concurrent).chain(with_a_fault(fault, splits)).collect()
            }
            Depth::Deeper => deeper(events),
        }
    }

    /// Hands out `requests` to the clients of `split`.
    fn of(faults: Faults, split: Split, requests: impl IntoIterator<Item = &'static Menu>) -> Self {
        let mut requests = requests.into_iter();
        let script = |&(count, replica): &(usize, u8)| Script {
            requests: requests.by_ref().take(count).collect(),
            replica,
        };
        Self { faults, scripts: split.iter().map(script).collect(), has_invariants: true }
    }

    fn with_only_answers(self) -> Self {
        Self { has_invariants: false, ..self }
    }
}

fn menus(events: &[Events]) -> Vec<&'static Menu> {
    let mut menus = vec![&ANY];
    if events.contains(&Events::Transactions) {
        menus.push(&TRANSACTION);
    }
    // A key that changes its data type is guaranteed less, so each type is also tried alone.
    if events.contains(&Events::Collections) {
        menus.extend([&COUNTER, &SET, &TEXT]);
    }
    menus
}

fn without_faults(menu: &'static Menu) -> impl Iterator<Item = Workloads> {
    let splits: [Split; 3] = [&[(1, 0), (1, 0)], &[(1, 0), (1, 1)], &[(3, 0)]];
    let with_invariants = splits.map(|it| Workloads::of(Faults::None, it, repeat(menu)));
    with_invariants.into_iter().chain(concurrent(menu).map(Workloads::with_only_answers))
}

fn concurrent(menu: &'static Menu) -> [Workloads; 2] {
    CONCURRENT.map(|split| Workloads::of(Faults::None, split, repeat(menu)))
}

fn with_a_fault(fault: Faults, splits: &[Split]) -> impl Iterator<Item = Workloads> {
    splits.iter().map(move |split| Workloads::of(fault, split, repeat(&PLAIN)))
}

/// A user's protocol gets a crash, and also a failover if it has a failure detector.
fn of_own_protocol(definition: &AnyDefinition, depth: Depth) -> Vec<Workloads> {
    match depth {
        Depth::Usual => {
            let fails_over =
                definition.designs.iter().any(|it| own::detects_failures(&it.settings));
            let faults = [Faults::Crash].into_iter().chain(fails_over.then_some(Faults::Failover));
            let alone = Workloads::of(Faults::None, &[(3, 0)], repeat(&ANY));
            let fault_free = [alone].into_iter().chain(concurrent(&ANY));
            fault_free.chain(faults.flat_map(|it| with_a_fault(it, AROUND_A_FAULT))).collect()
        }
        Depth::Thorough => Vec::new(),
        Depth::Deeper => deeper(&[]),
    }
}

fn deeper(events: &[Events]) -> Vec<Workloads> {
    const APART: [Split; 3] = [&[(3, 0), (1, 1)], &[(2, 0), (2, 1)], &[(1, 0), (3, 1)]];
    const TOGETHER: [Split; 2] = [&[(3, 0), (1, 0)], &[(2, 0), (2, 0)]];
    // Replica 1 of a log gets far only after a failover.
    let searches: &[(Faults, &[Split])] = match events.contains(&Events::Log) {
        true => &[(Faults::Unordered, &TOGETHER), (Faults::Failover, &APART)],
        false => &[(Faults::Unordered, &APART)],
    };
    // Each bit says whether one of the four requests is an update.
    let mut patterns = Vec::from_iter(1..16_u8);
    patterns.sort_by_key(|it| it.count_ones());
    let mut all = Vec::new();
    for bits in patterns {
        let requests = [0, 1, 2, 3].map(|at| if bits >> at & 1 == 1 { &UPDATE } else { &READ });
        for &(faults, splits) in searches {
            all.extend(
                splits.iter().map(|it| Workloads::of(faults, it, requests).with_only_answers()),
            );
        }
    }
    all
}
