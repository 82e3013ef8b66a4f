//! Prints a failed step of a proof (a counterexample to induction), in words and as a diagram.

use std::io::Write;

use holdfast_cluster::{Address, Moment, Story};
use holdfast_contract::vocabulary::ReplicaId;
use holdfast_prove::counterexample::{Counterexample, Fact};

use crate::catalog::AnyScenario;
use crate::command::Limits;
use crate::error::Failure;
use crate::report::{draw, known_for, marked, steps_to, width};
use crate::scenarios::nearest;
use crate::verdict::Status;

/// A counterexample with at most this many facts is always printed whole.
const FEW_FACTS: usize = 24;

/// Prints the state before the step, the step, and its changes. With `all`, irrelevant facts are
/// printed too.
pub(super) fn print_counterexample(
    found: &Counterexample,
    all: bool,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let told = |fact: &&Fact| all || found.facts.len() <= FEW_FACTS || fact.matters;
    writeln!(out, "  Before:")?;
    found.setting.iter().try_for_each(|line| writeln!(out, "    {line}"))?;
    for fact in found.facts.iter().filter(|fact| fact.before).filter(told) {
        writeln!(out, "    {}", fact.words)?;
    }
    let hidden = found.facts.iter().filter(|it| !told(it)).count();
    if hidden > 0 {
        writeln!(out, "    ({hidden} more facts are printed with --all)")?;
    }
    writeln!(out, "  Step: {}", found.step)?;
    for fact in found.facts.iter().filter(|fact| fact.before != fact.after) {
        let sign = if fact.after { "from then on" } else { "no longer" };
        writeln!(out, "    {sign}: {}", fact.words)?;
    }
    writeln!(out, "  The statement is now false for {}.\n", found.broken_for.join(", "))?;
    Ok(())
}

/// Draws the counterexample as a diagram, with each replica's facts followed by the step.
pub(super) fn draw_it(found: &Counterexample, statement: &str) -> String {
    let mut replicas: Vec<&str> = found.facts.iter().filter_map(replica).collect();
    replicas.sort_unstable();
    replicas.dedup();
    let address = |name: &str| {
        let place = replicas.iter().position(|known| *known == name)?;
        Some(Address::Replica(ReplicaId(u8::try_from(place).ok()?)))
    };
    let participants =
        replicas.iter().filter_map(|name| Some((address(name)?, (*name).to_owned())));
    let matters = || found.facts.iter().filter(|fact| fact.matters);
    let words = |facts: &mut dyn Iterator<Item = &Fact>| -> Vec<String> {
        facts.map(|fact| fact.words.clone()).collect()
    };
    let moment = |place, headline: &str, changes| Moment {
        arrow: None,
        place,
        headline: headline.to_owned(),
        changes,
        sends: Vec::new(),
    };
    let before = replicas.iter().filter_map(|name| {
        let mut own = matters().filter(|fact| fact.before && replica(fact) == Some(name));
        let mut words = words(&mut own);
        (!words.is_empty()).then(|| moment(address(name), &words.remove(0), words))
    });
    let new = words(&mut matters().filter(|fact| fact.after && !fact.before));
    let acting = replicas.iter().find(|name| found.step.starts_with(**name));
    let step = moment(acting.and_then(|name| address(name)), &found.step, new);
    let moments = before.chain([step]).collect();
    let story = Story { participants: participants.collect(), moments, cycle: 0 };
    let finding = format!("✗ {statement}: false for {}", found.broken_for.join(", "));
    draw(&story, width(), &finding)
}

/// The replica that a fact is about, if it is about one.
fn replica(fact: &Fact) -> Option<&str> {
    fact.about.as_deref().filter(|name| name.starts_with("replica "))
}

/// Prints the shortest counterexample of `entry`. The status says whether the search found it.
pub(super) fn reached(
    entry: &AnyScenario,
    limits: &Limits,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let property = known_for(entry);
    let judgement = nearest(entry, property, limits);
    let judged = &judgement.judged[property];
    if let Some(trace) = &judged.trace {
        let finding = marked(&judged.statement, Some(trace));
        writeln!(out, "{}", steps_to(trace, &finding))?;
    } else {
        writeln!(out, "No trace was found: {} is {}.\n", judged.statement.name, judged.finding)?;
    }
    writeln!(
        out,
        "  {} explain {}  show this trace as a diagram",
        crate::catalog::program(),
        entry.name
    )?;
    Ok(if judged.is_fine() && judgement.status() != Status::Panicked {
        Status::Fine
    } else {
        judgement.status()
    })
}
