//! The assertion with which a user's test checks scenarios.

use holdfast_check::report::{Format, write};
use holdfast_check::scenarios::check_own;
use holdfast_cluster::Tier;
use holdfast_scenarios::catalog::AnyProtocol;
use holdfast_scenarios::verdict::Status;

/// Panics unless the quick scenarios and the random runs of `protocol` are as claimed.
#[track_caller]
pub(crate) fn assert_as_claimed(protocol: &AnyProtocol) {
    let entries: Vec<_> = protocol.entries().filter(|entry| entry.tier == Tier::Quick).collect();
    assert!(!entries.is_empty(), "{} has no quick scenario", protocol.name);
    for entry in &entries {
        if let Some(problem) = entry.problem() {
            panic!("scenario {}: {problem}", entry.name);
        }
    }
    let (outcomes, status) = check_own(protocol, &entries);
    let mut table = Vec::new();
    write(&outcomes, Format::Table, &mut table).expect("a vector takes everything");
    let mut told = anstream::adapter::strip_str(&String::from_utf8_lossy(&table)).to_string();
    for outcome in &outcomes {
        for judged in
            outcome.judgement.judged.iter().filter(|it| it.is_wrong() && it.trace.is_some())
        {
            told += &format!(
                "  cargo run -- explore {} {}\n",
                outcome.entry.name, judged.statement.name
            );
        }
    }
    assert!(status == Status::Fine, "{told}");
    println!("{told}");
}
