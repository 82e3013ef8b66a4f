//! Tests that the numbers which one run gives to the parts of states can be translated into those
//! of another run.

use std::collections::{HashSet, VecDeque};

use super::{DictionaryEntry, DictionarySender, Learner, ModelMismatch, Successors};
use crate::space::Space;
use crate::step::judge::Judges;
use crate::step::parts::Parts;
use crate::toy::Ring;

/// The reachable rows, each with its parent, in breadth-first or depth-first order.
fn reached(
    initial: &[u32],
    successors: &mut Successors<'_>,
    last_first: bool,
) -> Vec<(Vec<u32>, Vec<u32>)> {
    let mut open = VecDeque::from([initial.to_vec()]);
    let mut seen = HashSet::from([initial.to_vec()]);
    let mut reached = vec![(initial.to_vec(), initial.to_vec())];
    while let Some(row) = if last_first { open.pop_back() } else { open.pop_front() } {
        for next in successors.of(&row).rows() {
            if seen.insert(next.to_vec()) {
                reached.push((next.to_vec(), row.clone()));
                open.push_back(next.to_vec());
            }
        }
    }
    reached
}

#[test]
fn rows_are_translated_between_runs_with_different_numbers() {
    for counters in [2, 3] {
        let (one, other) = (Ring::new(counters, 4), Ring::new(counters, 4));
        let parts = [Parts::of(&one), Parts::of(&other)];
        let judges = parts.map(Judges::new);
        let mut successors =
            [Successors::new(parts[0], &judges[0]), Successors::new(parts[1], &judges[1])];
        let initial = [one.initial(), other.initial()];
        let told = reached(&initial[0], &mut successors[0], false);
        let own = reached(&initial[1], &mut successors[1], true);

        let mut teller = DictionarySender::new(&initial[0]);
        let mut learner = Learner::new(&initial[0], &initial[1]).expect("one model");
        let (mut entries, mut renumbered) = (0, 0);
        let mut understood = HashSet::new();
        for (row, parent) in &told {
            if !teller.has_told(row) {
                let entry = teller.tell(parent, &mut successors[0]);
                learner.learn(&entry, &mut successors[1], |_, _| {}).expect("one model");
                entries += 1;
            }
            let mut translated = row.clone();
            learner.translate(&mut translated).expect("all was told");
            assert_eq!(one.meaning(row), other.meaning(&translated));
            renumbered += usize::from(*row != translated);
            understood.insert(translated);
        }
        assert_eq!(understood, own.into_iter().map(|(row, _)| row).collect());
        assert!(renumbered > 20, "{counters} counters: the two runs number alike");
        assert!(entries < told.len() / 2, "{entries} lessons for {} states", told.len());
    }
}

#[test]
fn lessons_of_another_model_are_rejected() {
    let ring = Ring::new(2, 3);
    let parts = Parts::of(&ring);
    let judges = Judges::new(parts);
    let mut successors = Successors::new(parts, &judges);
    let initial = ring.initial();
    let entry = DictionarySender::new(&initial).tell(&initial, &mut successors);
    let (columns, count) = (initial.len(), entry.successors.len() / initial.len());
    assert!(count > 1);
    let mut learn = |change: fn(&mut DictionaryEntry, usize)| {
        let mut entry = entry.clone();
        change(&mut entry, columns);
        let mut learner = Learner::new(&initial, &initial)?;
        learner.learn(&entry, &mut successors, |_, _| {})
    };
    assert_eq!(learn(|_, _| {}), Ok(()));
    let fewer = learn(|entry, columns| entry.successors.truncate(columns));
    assert_eq!(fewer, Err(ModelMismatch::Successors { told: 1, own: count }));
    let torn = learn(|entry, _| entry.successors.truncate(entry.successors.len() - 1));
    assert_eq!(torn, Err(ModelMismatch::Columns { told: columns - 1, own: columns }));
    let broken = learn(|entry, columns| entry.successors[columns - 1] ^= 1);
    assert_eq!(broken, Err(ModelMismatch::Broken { told: 1, own: 0 }));
    let unheard_of = learn(|entry, _| entry.of[0] = 77);
    assert_eq!(unheard_of, Err(ModelMismatch::NeverTold { column: 0, id: 77 }));
    let merged = learn(|entry, columns| {
        let last = entry.successors.len() - columns;
        entry.successors.copy_within(..columns, last);
    });
    assert!(matches!(merged, Err(ModelMismatch::Parts { .. })), "{merged:?}");
    let longer = Learner::new(&[&initial[..], &[0]].concat(), &initial).err();
    assert_eq!(longer, Some(ModelMismatch::Columns { told: columns + 1, own: columns }));
}
