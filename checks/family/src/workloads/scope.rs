//! Decides which workloads a design faces. The bounds are counts, so all machines explore the same.

use super::menu::{ANY, COUNTER, Menu, PLAIN, READ, SET, TEXT, TRANSACTION, UPDATE};
use super::{Faults, Script, Workloads};
use crate::family::Protocols;
use crate::repertoire::{Events, Repertoire};

/// How many requests the clients send together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// Three, in every run of `check`.
    Usual,
    /// Four, after a change to the protocol.
    Deeper,
}

/// For each client, the number of its requests and its replica.
type Split = &'static [(usize, u8)];

/// Above this [weight](Repertoire::weight), three requests and a failover take minutes.
const HEAVIEST: i8 = 5;

impl Workloads {
    /// The searches for the protocol `P`, the cheapest first.
    pub(crate) fn all<P: Protocols>(depth: Depth) -> Vec<Self> {
        P::repertoire().map_or_else(Vec::new, |repertoire| match depth {
            Depth::Usual => {
                [without_faults(&repertoire.events), with_a_fault(&repertoire)].concat()
            }
            Depth::Deeper => deeper(&repertoire.events),
        })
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

fn without_faults(events: &[Events]) -> Vec<Workloads> {
    let mut menus = vec![&ANY];
    if events.contains(&Events::Transactions) {
        menus.push(&TRANSACTION);
    }
    // A key that changes its data type is guaranteed less, so each type is also tried alone.
    if events.contains(&Events::Collections) {
        menus.extend([&COUNTER, &SET, &TEXT]);
    }
    let each = |menu| {
        let of = |split| Workloads::of(Faults::Calm, split, std::iter::repeat(menu));
        [
            of(&[(3, 0)]),
            of(&[(2, 0), (1, 0)]).with_only_answers(),
            of(&[(2, 0), (1, 1)]).with_only_answers(),
        ]
    };
    menus.into_iter().flat_map(each).collect()
}

fn with_a_fault<P>(Repertoire { events, weight, .. }: &Repertoire<P>) -> Vec<Workloads> {
    let fault = if events.contains(&Events::Log) { Faults::Failover } else { Faults::Crash };
    let splits: &[Split] = match *weight {
        ..=HEAVIEST => &[&[(2, 0), (1, 1)], &[(1, 0), (2, 1)]],
        _ => &[&[(1, 0), (1, 1)]],
    };
    splits.iter().map(|split| Workloads::of(fault, split, std::iter::repeat(&PLAIN))).collect()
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
