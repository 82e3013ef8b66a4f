//! Tests of isolation levels against an oracle that tries every order of starts and commits.

use holdfast_judge::guarantee::Guarantee;
use holdfast_judge::judgement::Question;
use holdfast_reference::consistency::Guarantee as Definition;
use proptest::collection::vec;
use proptest::prelude::*;

use super::{judged, verdict};

/// A transaction that reads a prefix of some keys, and then appends to some.
#[derive(Clone, Debug)]
struct Transaction {
    client: usize,
    reads: Vec<(usize, Vec<usize>)>,
    appends: Vec<usize>,
    /// Whether it reads its own appends.
    again: bool,
    call: usize,
    end: usize,
}

/// The constraints on an order.
#[derive(Clone, Copy)]
struct Frame {
    split: bool,
    session: bool,
    time: bool,
}

/// Whether an order of starts and commits explains all reads.
fn has_order(all: &[Transaction], frame: Frame) -> bool {
    let lists = vec![Vec::new(); 2];
    next(all, frame, &lists, &mut vec![0; all.len()])
}

/// `stage`: 0 before the beginning, 1 before the commit, 2 after it.
fn next(all: &[Transaction], frame: Frame, lists: &[Vec<usize>], stage: &mut Vec<u8>) -> bool {
    if stage.iter().all(|stage| *stage == 2) {
        return true;
    }
    (0..all.len()).any(|one| match stage[one] {
        0 if may_begin(all, frame, lists, stage, one) => {
            stage[one] = 1;
            let found = if frame.split {
                next(all, frame, lists, stage)
            } else {
                commit(all, frame, lists, stage, one)
            };
            stage[one] = 0;
            found
        }
        1 => commit(all, frame, lists, stage, one),
        _ => false,
    })
}

fn may_begin(
    all: &[Transaction],
    frame: Frame,
    lists: &[Vec<usize>],
    stage: &[u8],
    one: usize,
) -> bool {
    let this = &all[one];
    let fits = this.reads.iter().all(|(key, shown)| lists[*key] == *shown);
    let conflicts = (0..all.len()).any(|other| {
        stage[other] == 1 && all[other].appends.iter().any(|key| this.appends.contains(key))
    });
    let waits = (0..all.len()).any(|other| {
        let before = frame.session && all[other].client == this.client && other < one
            || frame.time && all[other].end < this.call;
        other != one && before && stage[other] != 2
    });
    fits && !conflicts && !waits
}

fn commit(
    all: &[Transaction],
    frame: Frame,
    lists: &[Vec<usize>],
    stage: &mut Vec<u8>,
    one: usize,
) -> bool {
    let mut lists = lists.to_vec();
    all[one].appends.iter().for_each(|key| lists[*key].push(one));
    let before = std::mem::replace(&mut stage[one], 2);
    let found = next(all, frame, &lists, stage);
    stage[one] = before;
    found
}

/// The history as a file. Each transaction appends its own number.
fn file(all: &[Transaction]) -> String {
    let mut lines = Vec::new();
    for (index, one) in all.iter().enumerate() {
        let reads = |answered: bool| -> String {
            let show = |(key, shown): &(usize, Vec<usize>)| {
                let shown = if answered { format!("{shown:?}") } else { "nil".to_owned() };
                format!("[:r {key} {shown}]")
            };
            one.reads.iter().map(show).collect()
        };
        let appends: String =
            one.appends.iter().map(|key| format!("[:append {key} {index}]")).collect();
        let again: String = one
            .reads
            .iter()
            .filter(|(key, _)| one.again && one.appends.contains(key))
            .map(|(key, shown)| format!("[:r {key} {:?}]", [shown.as_slice(), &[index]].concat()))
            .collect();
        let client = one.client;
        let entry = |kind: &str, reads: String| {
            format!(
                "{{:process {client}, :type :{kind}, :f :txn, :value [{reads}{appends}{again}]}}\n"
            )
        };
        lines.push((one.call, 0, entry("invoke", reads(false))));
        lines.push((one.end, 1, entry("ok", reads(true))));
    }
    lines.sort();
    lines.into_iter().map(|(.., line)| line).collect()
}

/// Serial transactions, some of which read an older version of a key.
fn transactions() -> impl Strategy<Value = Vec<Transaction>> {
    let accesses = [(); 2].map(|()| (any::<bool>(), 0_usize..3, any::<bool>()));
    vec((accesses, 0_usize..3, 0_usize..6, any::<bool>()), 2..5).prop_map(|steps| {
        let mut lists: [Vec<usize>; 2] = Default::default();
        let mut all: Vec<Transaction> = Vec::new();
        for (index, (accesses, client, length, again)) in steps.into_iter().enumerate() {
            let mut one =
                Transaction { client, reads: vec![], appends: vec![], again, call: 0, end: 0 };
            for (key, (reads, lag, appends)) in accesses.into_iter().enumerate() {
                let list = &lists[key];
                if reads {
                    one.reads.push((key, list[..list.len().saturating_sub(lag)].to_vec()));
                }
                if appends {
                    one.appends.push(key);
                }
            }
            one.appends.iter().for_each(|key| lists[*key].push(index));
            // Operations of a client do not overlap.
            let before = all.iter().filter(|other| other.client == client).map(|other| other.end);
            one.call = before.max().map_or(3 * index, |end| end.max(3 * index) + 1);
            one.end = one.call + length;
            all.push(one);
        }
        all
    })
}

proptest! {
    #![proptest_config(crate::cases(3000))]

    #[test]
    fn isolation_levels_of_lists_agree_with_the_oracle(all in transactions()) {
        let text = file(&all);
        prop_assume!(text.contains("[:r"));
        let judgement = judged(&text, &Question::default());
        let frame = |split, session, time| Frame { split, session, time };
        let levels = [
            (Guarantee::StrictSerializable, frame(false, true, true)),
            (Guarantee::StrongSessionSerializable, frame(false, true, false)),
            (Guarantee::Serializable, frame(false, false, false)),
            (Guarantee::StrongSessionSnapshotIsolation, frame(true, true, false)),
            (Guarantee::SnapshotIsolation, frame(true, false, false)),
        ];
        for (guarantee, frame) in levels {
            let expected = if has_order(&all, frame) { "kept" } else { "broken" };
            prop_assert_eq!(verdict(&judgement, guarantee), expected, "{} of\n{}", guarantee, text);
        }
    }
}

/// A guarantee that both the models and the judge know must have the same description in both.
#[test]
fn guarantees_mean_what_they_mean_in_the_models() {
    let of_models = |name: &str| {
        let all = Definition::ALL.iter().chain(Definition::OF_TRANSACTIONS);
        all.copied().find(|guarantee| guarantee.name() == name)
    };
    let shared = Guarantee::ALL.iter().filter_map(|one| Some((*one, of_models(one.name())?)));
    let shared: Vec<_> = shared.collect();
    assert_eq!(shared.len(), 11);
    for (guarantee, model) in &shared {
        assert_eq!(guarantee.sentence(), model.sentence());
        for (other, other_model) in &shared {
            let said = (guarantee.implies(*other), model.implies(*other_model));
            assert_eq!(said.0, said.1, "{guarantee} and {other}");
        }
    }
}
