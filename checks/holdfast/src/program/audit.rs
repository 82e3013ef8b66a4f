//! The audit, which tests that the digest (hash) that a checked program computes of its state
//! includes everything that affects its behaviour.
//!
//! The search merges two histories of events into one state if they lead to the same digest. The
//! audit runs the same next steps after both histories, and checks that the results are the same.

use super::interface::Program;
use super::table::{
    Input, Local, Merge, Seen, Stepped, Table, guarded, handle, incomplete, locked,
    nondeterministic,
};

/// The number of merges that one audit tests, evenly spread. Each costs a replay for each step that
/// leaves its state.
const MOST_MERGES: usize = 1_000;

/// Tests merges of `table`. Returns how many have passed so far, or the report on a defect.
pub(super) fn audit<P: Program>(table: &Table<P>) -> Result<usize, String> {
    // The lock is held to the end, so that a search on another thread cannot pass while its merges
    // are being tested here.
    let mut audited = locked(&table.audited);
    audited.append(&mut locked(&table.merges));
    let is_due = |merge: &&mut Merge<P>| merge.tested < locked(&merge.into.steps).len();
    let due: Vec<_> = audited.iter_mut().filter(is_due).collect();
    let stride = due.len().div_ceil(MOST_MERGES).max(1);
    for merge in due.into_iter().step_by(stride).take_while(|_| table.defect.get().is_none()) {
        if let Err(defect) = test(table, merge) {
            table.defect.get_or_init(|| defect);
        }
    }
    match table.defect.get() {
        Some(defect) => Err(defect.clone()),
        None => Ok(audited.iter().filter(|merge| merge.tested > 0).count()),
    }
}

/// Takes each known step of the merged state after the second history.
fn test<P: Program>(table: &Table<P>, merge: &mut Merge<P>) -> Result<(), String> {
    let into = merge.into;
    let known = Vec::from_iter(locked(&into.steps).clone());
    // If a step leaves the state unchanged, the same program takes the next step too, which saves a
    // replay.
    let (mut staying, mut taken) = (None, Vec::new());
    for (input, expected) in &known {
        let mut program = match staying.take() {
            Some(program) => program,
            None => {
                taken.clear();
                table.revive(&merge.history, &into.seen)?
            }
        };
        if let Some(difference) = difference(&mut program, input, expected) {
            return Err(report(table, merge, &taken, (input, expected), &difference));
        }
        if expected.as_ref().is_ok_and(|(next, _)| std::ptr::eq::<Local<P>>(*next, into)) {
            taken.push(input);
            staying = Some(program);
        }
    }
    merge.tested = known.len();
    Ok(())
}

/// What was expected of a step, and what `program` does instead. `None` if they agree.
fn difference<P: Program>(
    program: &mut P,
    input: &Input,
    expected: &Stepped<P>,
) -> Option<[String; 2]> {
    let found = guarded(|| (handle(program, input), Seen::of(program)));
    let digest =
        |seen: &Seen<P>| format!("has the digest {}", seen.digest.as_deref().unwrap_or("none"));
    match (expected, found) {
        (Ok((_, effects)), Ok((other, _))) if **effects != other => {
            Some([effects.to_string(), other.to_string()])
        }
        (Ok((next, _)), Ok((_, seen))) if next.seen.digest != seen.digest => {
            Some([digest(&next.seen), digest(&seen)])
        }
        (Ok((next, _)), Ok((_, seen))) => (next.seen != seen).then(|| {
            [&next.seen, &seen].map(|it| format!("has {:?} in epoch {}", it.facts, it.epoch))
        }),
        (Ok((_, effects)), Err(panic)) => Some([effects.to_string(), format!("panics: {panic}")]),
        (Err(panic), Ok((effects, _))) => Some([format!("panics: {panic}"), effects.to_string()]),
        (Err(_), Err(_)) => None,
    }
}

/// Describes a difference. The digest is blamed only if the step is deterministic after the first
/// history.
fn report<P: Program>(
    table: &Table<P>,
    Merge { history, into, .. }: &Merge<P>,
    taken: &[&Input],
    (input, expected): (&Input, &Stepped<P>),
    [first, second]: &[String; 2],
) -> String {
    const REPETITIONS: usize = 8;
    let sentence = |(_, event): &Input| history.sentence(&event.to_string());
    for _ in 0..REPETITIONS {
        match table
            .revive(&into.history, &into.seen)
            .map(|mut it| difference(&mut it, input, expected))
        {
            Ok(None) => {}
            Ok(Some([once, again])) => {
                let steps = [into.history.told(), vec![sentence(input)]].concat();
                return nondeterministic(&steps, &once, &again);
            }
            Err(defect) => return defect,
        }
    }
    let steps: Vec<_> =
        history.told().into_iter().chain(taken.iter().map(|it| sentence(it))).collect();
    let what = format!(
        "They differ in the next step: {}\nAfter the first, it {first}\nAfter the second, it {second}",
        sentence(input)
    );
    incomplete(&into.history.told(), &steps, &what)
}
