//! Reports how often each kind of step was taken, for example each kind of message, timer and
//! fault.

use std::io::{self, Write};

use holdfast_cluster::Kind;

use super::{Outcome, Tone, by_protocol, columns, styled};
use holdfast_text::thousands;

/// The name under which reports list the tests of a black box's audit, after the kinds of steps.
pub(super) const AUDIT: &str = "audit tests a merge";

/// The coverage of one kind of step, in several scenarios of a protocol.
#[derive(Debug)]
pub struct Covered<'a> {
    /// The kind of step.
    pub kind: Kind,
    /// The number of its steps.
    pub steps: usize,
    /// The scenarios with such steps.
    pub scenarios: Vec<&'a str>,
}

/// The coverage of all kinds of steps in the scenarios of one protocol.
#[must_use]
pub fn covered<'a: 'b, 'b>(
    outcomes: impl IntoIterator<Item = &'b Outcome<'a>>,
) -> Vec<Covered<'a>> {
    let mut all: Vec<Covered<'a>> = Vec::new();
    for Outcome { entry, judgement } in outcomes {
        for (kind, steps) in &judgement.exploration.coverage {
            let index = all.iter().position(|covered| covered.kind == *kind).unwrap_or_else(|| {
                all.push(Covered { kind: *kind, steps: 0, scenarios: Vec::new() });
                all.len() - 1
            });
            all[index].steps += steps;
            if *steps > 0 {
                all[index].scenarios.push(entry.name);
            }
        }
    }
    all
}

/// Writes the coverage by protocol.
///
/// # Errors
/// If `out` cannot be written.
pub fn coverage(outcomes: &[Outcome<'_>], out: &mut dyn Write) -> io::Result<()> {
    for (name, protocol) in by_protocol(outcomes) {
        let heading = format!("{name}: what was exercised");
        writeln!(out, "\n{}", styled(Tone::Loud, &heading))?;
        writeln!(out, "{}", table(&Vec::from_iter(protocol)))?;
    }
    Ok(())
}

fn table(outcomes: &[&Outcome<'_>]) -> String {
    let row = |name: String, steps: usize, scenarios: &[&str]| {
        let example = match scenarios.first() {
            Some(name) => (*name).to_owned(),
            None => styled(Tone::Open, "never"),
        };
        vec![name, thousands(steps), thousands(scenarios.len()), example]
    };
    let heads = ["kind of step", "steps", "scenarios", "for example"];
    let mut rows = vec![heads.map(|head| styled(Tone::Quiet, head)).to_vec()];
    for Covered { kind, steps, scenarios } in covered(outcomes.iter().copied()) {
        rows.push(row(kind.to_string(), steps, &scenarios));
    }
    let audits =
        outcomes.iter().filter_map(|it| Some((it.entry.name, it.judgement.merges_tested()?)));
    let audits = Vec::from_iter(audits);
    if !audits.is_empty() {
        let scenarios = Vec::from_iter(audits.iter().filter(|it| it.1 > 0).map(|it| it.0));
        rows.push(row(AUDIT.to_owned(), audits.iter().map(|it| it.1).sum(), &scenarios));
    }
    columns(&rows, |row, column| row > 0 && matches!(column, 1 | 2))
}
