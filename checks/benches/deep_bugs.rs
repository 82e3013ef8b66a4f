//! Measures how soon the guided search finds deep bugs:
//! `cargo bench -p holdfast-check --bench deep_bugs`.
//!
//! It prints the processor seconds of each of five seeds. Arguments such as `Walks` or
//! `Duels,RareStates` add a column with only these strategies, and any other argument selects a
//! scenario.

mod loosened;

use std::time::Duration;

use holdfast_allocator as _;
use holdfast_check::catalog::AnyScenario;
use holdfast_check::explore::{Guided, Strategy, Supervisor};
use rustix::time::{ClockId, clock_gettime};

const SECONDS: f64 = 10.0;
const SEEDS: usize = 5;

fn main() {
    let mut words: Vec<_> = std::env::args().skip(1).collect();
    // `cargo test --benches` only checks that it starts.
    if words.extract_if(.., |it| it == "--bench").count() == 0 {
        return;
    }
    let strategy = |name: &str| Strategy::ALL.iter().copied().find(|it| format!("{it:?}") == name);
    let column = |word: &String| word.split(',').map(strategy).collect::<Option<Vec<_>>>();
    let columns: Vec<_> =
        [Strategy::ALL.to_vec()].into_iter().chain(words.iter().filter_map(column)).collect();
    words.retain(|it| column(it).is_none());
    let mut scenarios = loosened::all();
    scenarios.retain(|it| words.is_empty() || words.iter().any(|name| name == it.name));
    assert!(
        scenarios.len() >= words.len(),
        "one of {words:?} is neither a deep scenario nor a list of strategies"
    );
    let mut found = vec![[0; SEEDS]; columns.len()];
    for scenario in &scenarios {
        print!("{:44}", scenario.name);
        for (strategies, found) in columns.iter().zip(&mut found) {
            print!(" |");
            for (seed, found) in (0..).zip(found) {
                let seconds = time_to_violation(scenario, strategies, seed);
                *found += usize::from(seconds.is_some());
                print!("{:>5}", seconds.map_or("-".to_owned(), |it| format!("{it:.1}")));
            }
        }
        println!();
    }
    for (strategies, found) in columns.iter().zip(found) {
        println!("{strategies:?} found {found:?} of {} within {SECONDS} s each", scenarios.len());
    }
}

fn time_to_violation(scenario: &AnyScenario, strategies: &[Strategy], seed: u64) -> Option<f64> {
    let now = || {
        Duration::try_from(clock_gettime(ClockId::ThreadCPUTime)).unwrap_or_default().as_secs_f64()
    };
    let (begun, handle) = (now(), Supervisor::new(u64::MAX).watch(Duration::MAX));
    let mut guided = Guided::new(&scenario.cluster, strategies, seed);
    while now() - begun < SECONDS {
        if !guided.advance(1, &[0], &handle).violated.is_empty() {
            return Some(now() - begun);
        }
    }
    None
}
