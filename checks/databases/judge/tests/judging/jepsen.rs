//! Tests of Jepsen's conventions for keys and times, and of the length of explanations.

use super::reported;

/// An operation of `process` that is invoked with one value and answers another.
fn ok(process: usize, f: &str, asked: &str, answer: &str) -> String {
    let line =
        |kind, value| format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n");
    line("invoke", asked) + &line("ok", answer)
}

#[test]
fn a_read_that_is_invoked_with_nil_has_the_key_of_its_answer() {
    let writes = |second| ok(0, "write", "[1 10]", "[1 10]") + &ok(0, second, "[2 20]", "[2 20]");
    let swaps = ok(0, "write", "[1 10]", "[1 10]") + &ok(0, "cas", "[1 [10 11]]", "[1 [10 11]]");
    let signed = ok(1, "write", "[1 10]", "[1 10]") + &ok(2, "write", "[2 20]", "[2 20]");
    let unanswered = "{:process 5, :type :invoke, :f :read, :value nil}\n";
    for (before, answer, verdict) in [
        (writes("write"), "[1 10]", "kept"),
        (writes("write") + unanswered, "[1 10]", "kept"),
        (writes("write"), "[1 20]", "broken"),
        (swaps.clone(), "[1 11]", "kept"),
        (swaps, "[1 10]", "broken"),
        (signed, "[1 10]", "broken"),
    ] {
        let report = reported(&(before + &ok(3, "read", "nil", answer)));
        assert!(report.starts_with(verdict), "{answer}: {report}");
    }
}

#[test]
fn nanoseconds_since_the_start_are_no_times_of_day() {
    for first in [150_000_000_u64, 1_299_000_000, 1_300_000_000_000] {
        let history = ok(0, "write", "1", "1") + &ok(1, "read", "nil", "nil");
        let times = [
            first,
            first + 1_000,
            first.max(1_300_000_000) + 2_000,
            first.max(1_300_000_000) + 3_000,
        ];
        let timed =
            history.lines().zip(times).map(|(line, at)| format!("{{:time {at}, {}\n", &line[1..]));
        let report = reported(&timed.collect::<String>());
        let is_time_of_day = |word: &str| word.matches(':').count() == 2;
        assert!(report.starts_with("broken") && !report.split(' ').any(is_time_of_day), "{report}");
    }
}

/// Each transaction reads the write of the one before it, and the first reads that of the last. No
/// smaller part is a cycle.
#[test]
fn a_long_explanation_is_cut_in_the_middle() {
    let step = |at: usize| {
        let read = (at + 499) % 500;
        let steps = |found| format!("[[:r {read} {found}] [:append {at} 1]]");
        ok(at, "txn", &steps("nil"), &steps("[1]"))
    };
    let (invoked, answered): (String, String) = (0..500)
        .map(|at| {
            step(at)
                .split_once('\n')
                .map(|(a, b)| (format!("{a}\n"), b.to_owned()))
                .expect("two lines")
        })
        .unzip();
    let report = reported(&(invoked + &answered));
    assert!(report.lines().count() < 50 && report.contains("484 more operations"), "{report}");
}
