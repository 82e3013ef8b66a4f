//! Tests of the search against an oracle that tries every order.

use holdfast_judge::budget::Budget;
use holdfast_judge::linear::{
    Call, Counter, Fifo, Found, Gauge, Member, Members, Mutex, Object, Register, State, Step, Text,
    TextValues, search,
};
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;

const CHANGES: [Member; 6] = [
    Member::Add,
    Member::AddNew,
    Member::Remove,
    Member::RemoveKnown,
    Member::Present,
    Member::Absent,
];

/// Whether there is an allowed order of all returned calls and some of the others.
fn has_order(object: &dyn Object, calls: &[Call]) -> bool {
    fn from(object: &dyn Object, calls: &[Call], state: State, done: &mut Vec<bool>) -> bool {
        let left = || (0..calls.len()).filter(|call| !done[*call]);
        if left().all(|call| calls[call].end.is_none()) {
            return true;
        }
        // A call cannot be next if another remaining one returned before it began.
        let first = left().filter_map(|call| calls[call].end).min().unwrap_or(u64::MAX);
        let next: Vec<usize> = left().filter(|call| calls[*call].begin <= first).collect();
        next.into_iter().any(|call| {
            let Some(state) = object.apply(state, calls[call].step) else { return false };
            done[call] = true;
            let found = from(object, calls, state, done);
            done[call] = false;
            found
        })
    }
    from(object, calls, object.initial(), &mut vec![false; calls.len()])
}

/// Whether an order is allowed, complete, and respects real time.
fn is_order(object: &dyn Object, calls: &[Call], order: &[usize]) -> bool {
    let mut state = object.initial();
    for (index, call) in order.iter().enumerate() {
        let later = &order[index + 1..];
        let precedes =
            |other: &usize| calls[*other].end.is_some_and(|end| end < calls[*call].begin);
        let Some(next) = object.apply(state, calls[*call].step) else { return false };
        if later.iter().any(precedes) {
            return false;
        }
        state = next;
    }
    (0..calls.len()).all(|call| calls[call].end.is_none() || order.contains(&call))
}

fn agree(object: &dyn Object, calls: &[Call]) -> Result<(), TestCaseError> {
    let found = search(object, calls, &Budget::default());
    match &found {
        Found::Order(order) => prop_assert!(is_order(object, calls, order), "{order:?}"),
        _ => prop_assert!(!has_order(object, calls), "{found:?}"),
    }
    Ok(())
}

fn calls(step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Call>> {
    some_return(0.8, step)
}

/// Random calls within ten time units, some of which never return.
fn some_return(share: f64, step: impl Strategy<Value = Step>) -> impl Strategy<Value = Vec<Call>> {
    let call =
        (step, 0_u64..10, option::weighted(share, 0_u64..6)).prop_map(|(step, begin, length)| {
            Call { step, begin, end: length.map(|length| begin + length) }
        });
    vec(call, 1..8)
}

#[test]
fn a_write_can_be_hidden_by_another_one_before_a_swap() {
    let call = |step, begin, end| Call { step, begin, end: Some(end) };
    let calls = [
        call(Step::Write(5), 1, 4),
        call(Step::Write(0), 1, 5),
        call(Step::Swap(0, 1), 1, 3),
        call(Step::Read(1), 6, 7),
    ];
    agree(&Register { initial: 0 }, &calls).expect("5, 0, the swap and the read fit in this order");
}

proptest! {
    #![proptest_config(crate::cases(4000))]

    #[test]
    fn registers_agree_with_every_order(
        calls in calls(prop_oneof![
            3 => (0_u32..3).prop_map(Step::Read),
            1 => (0_u32..3).prop_map(Step::ReadOther),
            2 => (0_u32..3).prop_map(Step::Write),
            2 => (0_u32..3, 0_u32..3).prop_map(|(from, to)| Step::Swap(from, to)),
        ])
    ) {
        agree(&Register { initial: 0 }, &calls)?;
    }

    #[test]
    fn unknown_outcomes_agree_with_every_order(
        calls in some_return(0.5, prop_oneof![
            3 => (0_u32..3).prop_map(Step::Read),
            3 => (1_u32..3).prop_map(Step::Write),
            1 => Just(Step::Swap(1, 2)),
            1 => Just(Step::Swap(2, 1)),
        ])
    ) {
        agree(&Register { initial: 0 }, &calls)?;
    }

    #[test]
    fn values_written_once_agree_with_every_order(
        mut calls in calls(prop_oneof![
            3 => (0_u32..4).prop_map(Step::Read),
            2 => Just(Step::Write(0)),
        ])
    ) {
        for (value, call) in (1..).zip(&mut calls) {
            if let Step::Write(written) = &mut call.step {
                *written = value;
            }
        }
        agree(&Register { initial: 0 }, &calls)?;
    }

    #[test]
    fn counters_agree_with_every_order(
        mut calls in calls(prop_oneof![
            (-1_i64..3).prop_map(Step::Add),
            (-1_i64..5).prop_map(Step::Sum),
            (-1_i32..3, -1_i64..5).prop_map(|(amount, sum)| Step::AddTo(amount, sum)),
        ])
    ) {
        // Without an answer, no sum is known.
        let unanswered = calls.iter_mut().filter(|call| call.end.is_none());
        unanswered.for_each(|call| call.step = call.step.unobserved());
        agree(&Counter { initial: 0 }, &calls)?;
    }

    #[test]
    fn counters_that_are_set_agree_with_every_order(
        mut calls in calls(prop_oneof![
            (-1_i64..3).prop_map(Step::Add),
            (-1_i64..5).prop_map(Step::Sum),
            (0_i64..3).prop_map(Step::Reset),
            (-1_i32..3, -1_i64..5).prop_map(|(amount, sum)| Step::AddTo(amount, sum)),
        ])
    ) {
        let unanswered = calls.iter_mut().filter(|call| call.end.is_none());
        unanswered.for_each(|call| call.step = call.step.unobserved());
        agree(&Gauge(Counter { initial: 0 }), &calls)?;
    }

    #[test]
    fn mutexes_agree_with_every_order(
        calls in calls(prop_oneof![Just(Step::Acquire), Just(Step::Release)])
    ) {
        agree(&Mutex, &calls)?;
    }

    #[test]
    fn queues_agree_with_every_order(
        calls in calls(prop_oneof![
            3 => (0_u32..3).prop_map(Step::Enqueue),
            3 => (0_u32..3).prop_map(Step::Dequeue),
            1 => Just(Step::Empty),
        ])
    ) {
        agree(&Fifo::default(), &calls)?;
    }

    #[test]
    fn sets_agree_with_every_order(
        calls in calls(prop_oneof![
            3 => (0_u32..2, 0_usize..CHANGES.len())
                .prop_map(|(element, change)| Step::Member(element, CHANGES[change])),
            1 => (0_u32..4).prop_map(Step::Get),
        ])
    ) {
        let read: [&[u32]; 4] = [&[], &[0], &[1], &[0, 1]];
        agree(&Members::new(read.map(Into::into).into()), &calls)?;
    }

    #[test]
    fn text_agrees_with_every_order(
        calls in calls(prop_oneof![
            1 => (0_u32..3).prop_map(Step::Put),
            3 => (0_u32..3).prop_map(Step::Append),
            3 => (0_u32..5).prop_map(Step::Get),
        ]),
        read in vec(vec(0_u32..2, 0..4), 5..8),
    ) {
        let parts = [vec![0], vec![1], vec![0, 1]];
        let values = TextValues::new(read);
        agree(&Text::new(&values, &parts, &[]), &calls)?;
    }
}
