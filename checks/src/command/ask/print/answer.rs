//! Prints the answer as text: yes, no or not decided for each guarantee, the settings to change,
//! and the shortest trace to a violation.

use std::collections::BTreeSet;
use std::io::Write;
use std::time::Duration;

use holdfast_cluster::Address;
use holdfast_cluster::consistency::Guarantee;
use holdfast_cluster::invariants::INTERSECTION;
use holdfast_contract::settings::GivenUp;

use super::{DURABILITY, Part, Report, is_on_paper};
use crate::answer::Answer as Told;
use crate::ask::Answer;
use crate::ask::guarantee::ClientGuarantee;
use crate::catalog::Setting;
use crate::catalog::program;
use crate::command::ask::judge::flags_of;
use crate::command::ask::remarks;
use crate::command::ask::words::cause;
use crate::error::Failure;
use crate::report::{Tone, happened, styled, terminal_width, wrap};
use crate::verdict::{Statement, Status};
use holdfast_scenarios::decision::advice::Cure;
use holdfast_scenarios::decision::safeguards::sizes_in;
use holdfast_text::{seconds, thousands};

/// The width of an answer: that of the narrowest usual terminal.
const WIDTH: usize = 80;

/// The most steps of a story on one screen.
const MOST_STEPS: usize = 14;

/// How many of them come from the end of a fault-free period.
const LAST_STEPS: usize = 4;

pub(super) fn write(
    report: &Report<'_>,
    answers: &[Answer<'_>],
    status: Status,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    report.of_product(Part::Replaced, out)?;
    let find = |name: &str| {
        let mut about = answers.iter().filter(|answer| answer.judged.statement.name == name);
        about.find(|answer| !answer.is_of_modifying)
    };
    let (mut has_told_story, mut is_missed, mut has_yes) = (false, false, false);
    let (mut has_gaps, is_lost) =
        (false, report.is_broken(ClientGuarantee::Kept.property(report.protocol.name)));
    let mut cured = None;
    for name in report.printed().iter().filter(|name| report.decision.judges(name)) {
        let Some(statement) = report.statement(name) else { continue };
        match (report.answer(name), find(name)) {
            (Told::Proved | Told::Holds, _) => {
                let said = report.says(&statement, true);
                let is_first = !std::mem::replace(&mut has_yes, true);
                let said = if is_first { report.words.of_design(said) } else { said };
                yes(report, name, &said, out)?;
            }
            (Told::Fails(_), answer) => {
                let answer = answer.expect("a violation is one of the answers");
                put(out, Tone::Bad, &format!("{}.", broken(report, answer)))?;
                if !std::mem::replace(&mut has_told_story, true) {
                    if is_lost {
                        report.of_product(Part::Causes, out)?;
                    }
                    cured = report.cure(name);
                    cured.iter().try_for_each(|cured| cure(cured, out))?;
                    story(report, answer, out)?;
                }
            }
            (Told::Undecided, _)
                if report.decision.holds(name) && report.misses_lost_writes(name) =>
            {
                is_missed = true;
            }
            (Told::Undecided, answer) if report.depends_on_gaps(name) => {
                if !is_lost && !std::mem::replace(&mut has_gaps, true) {
                    report.of_product(Part::Depends(&statement, answer), out)?;
                }
            }
            (Told::Undecided, _)
                if report.decision.ended_early()
                    && (report.decision.is_open(name) || report.decision.cited(name).is_some()) =>
            {
                is_missed = true;
            }
            (Told::Undecided, answer) => open(report, &statement, answer, out)?,
        }
    }
    other_faults(report, out)?;
    unchecked(report, out)?;
    if is_missed {
        put(out, Tone::Bad, "Later reads miss what was lost.")?;
    }
    if report.words.product.is_none() {
        remarks::of(report.configuration).try_for_each(|it| put(out, Tone::Open, &it))?;
    }
    if has_yes {
        report.of_product(Part::Deciding, out)?;
    }
    report.of_product(Part::Grounds(status, cured.as_ref()), out)?;
    grounds(report, out)?;
    if has_gaps { report.of_product(Part::AskAgain, out) } else { Ok(()) }
}

/// Prints each limit once that takes a *yes* away under other faults.
fn other_faults(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let mut settings = BTreeSet::new();
    let limits = report.printed().into_iter().filter_map(|name| report.given_up(name));
    for GivenUp { setting, scenario, when, .. } in limits.filter(|it| settings.insert(it.setting)) {
        let risk = if when.is_empty() { String::new() } else { format!(": {when}") };
        let said = format!(
            "Under other faults, the setting {setting} is a risk{risk}. See `{} explain {scenario}`.",
            program()
        );
        put(out, Tone::Open, &said)?;
    }
    Ok(())
}

/// Prints that the guarantee `name` holds, and what that assumes.
fn yes(report: &Report<'_>, name: &str, said: &str, out: &mut dyn Write) -> Result<(), Failure> {
    put(out, Tone::Good, &format!("{said}."))?;
    let of_writes = [DURABILITY, ClientGuarantee::Kept.property(report.protocol.name)];
    let is_of_writes = of_writes.contains(&name);
    let machines = remarks::lasting_machines(report.configuration);
    let machines = machines.filter(|_| is_of_writes && !report.options.whole_row);
    let copies = remarks::single_deliveries(report.configuration);
    // It is said once, beside the answer about writes if there is one.
    let is_of_reads =
        Guarantee::called(name).is_some() && !report.asked.iter().any(|it| of_writes.contains(it));
    let copies = copies.filter(|_| is_of_writes || is_of_reads || name == INTERSECTION.0);
    let all = [machines, copies].into_iter().flatten();
    let mut all = all.filter(|_| report.words.product.is_none());
    all.try_for_each(|it| put(out, Tone::Open, it))
}

/// Prints what the search cannot show: a known bug of the release, or that no scenario checks what
/// was asked.
fn unchecked(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    report.of_product(Part::KnownBug, out)?;
    let is_unchecked = |name: &&str| !report.decision.judges(name);
    let mut unchecked = Vec::from_iter(report.counted().filter(is_unchecked));
    if report.counted().next().is_none() {
        unchecked = report.asked.to_vec();
    }
    if !unchecked.is_empty() {
        let said =
            format!("Not decided: none of the explored scenarios checks {}.", unchecked.join(", "));
        put(out, Tone::Open, &said)?;
    }
    Ok(())
}

/// Prints what follows the answers.
fn grounds(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    evidence(report, out)?;
    for (setting, elsewhere) in &report.idle {
        let said = format!("--{} {} changes nothing here.", setting.flag, setting.value);
        let elsewhere = elsewhere.as_ref().map_or_else(String::new, |said| format!(" {said}"));
        put(out, Tone::Open, &format!("{said}{elsewhere}"))?;
    }
    Ok(())
}

/// A sentence, without its full stop, that says how a guarantee can be violated.
pub(in crate::command::ask) fn broken(report: &Report<'_>, answer: &Answer<'_>) -> String {
    let violation = answer.judged.trace.as_ref().and_then(|of| of.violation.as_ref());
    let why = violation.and_then(cause).map(|why| format!(": {}", report.words.told(why)));
    report.says(&answer.judged.statement, false) + &why.unwrap_or_default()
}

/// Why no search has exercised a property, if that is so.
fn untested(answer: &Answer<'_>) -> Option<&'static str> {
    match answer.needs.first() {
        _ if answer.is_not_asked() => Some("no client sends a request that could violate it"),
        _ if !answer.is_vacuous() => None,
        Some(&"an-update-is-acknowledged") => Some("no write is ever acknowledged"),
        Some(_) | None => Some("no read is ever answered"),
    }
}

/// Prints what to change, and what it costs.
fn cure(cure: &Cure, out: &mut dyn Write) -> Result<(), Failure> {
    let costs = if cure.costs.is_empty() {
        String::new()
    } else {
        format!(" Cost: {}.", cure.costs.join("; "))
    };
    put(out, Tone::Loud, &format!("To prevent it: {}.{costs}", cure.written.join("; ")))
}

/// Prints the shortest way to a violation.
fn story(report: &Report<'_>, answer: &Answer<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let Some(trace) = &answer.judged.trace else { return Ok(()) };
    writeln!(out)?;
    let steps = report.words.story(trace);
    let surplus = steps.len().saturating_sub(MOST_STEPS);
    // The faults explain more than the recovery between them and the failing request.
    let fault_free = steps.iter().position(|it| it == "Faults end").map(|it| it + 1);
    let first = fault_free.unwrap_or_default().min(MOST_STEPS.saturating_sub(LAST_STEPS));
    let left_out = first..first + surplus;
    for (index, step) in steps.iter().enumerate() {
        if left_out.contains(&index) {
            if index == first {
                writeln!(out, "     ({surplus} steps are left out: --traces shows them)")?;
            }
            continue;
        }
        let lines = wrap(&format!("{step}."), width() - 5);
        for (line, words) in lines.iter().enumerate() {
            let number = if line == 0 { format!("{:>3}.", index + 1) } else { "    ".to_owned() };
            writeln!(out, "{number} {words}")?;
        }
    }
    let what = happened(&answer.judged.statement, Some(trace));
    for line in wrap(&format!("{}.", report.words.told(what.trim_end_matches('.'))), width() - 5) {
        writeln!(out, "     {}", styled(Tone::Bad, &line))?;
    }
    let scenario = report.decision.violated_in(answer.judged.statement.name);
    let has_row = report.words.product.is_none() && !report.protocol.designs.is_empty();
    let needs = scenario.filter(|_| has_row).and_then(|it| remarks::beyond_the_table(it, trace));
    for line in wrap(&needs.unwrap_or_default(), width() - 5).iter().filter(|it| !it.is_empty()) {
        writeln!(out, "     {line}")?;
    }
    let sizes =
        scenario.map(|scenario| sizes_in(report.protocol, report.configuration, scenario.name));
    let sizes = sizes.unwrap_or_default();
    // The same requests and faults are also tried with the sizes that were asked about.
    let participants = trace.story.participants.iter();
    let count = participants.filter(|(who, _)| matches!(who, Address::Replica(_))).count();
    let is_as_asked = |size: &Setting| size.flag == "replicas" && size.value != count.to_string();
    if !sizes.is_empty() && !sizes.iter().any(is_as_asked) {
        let sizes: Vec<_> = sizes.iter().flat_map(Setting::words).collect();
        writeln!(out, "     This was found with {}.", sizes.join(" "))?;
    }
    Ok(writeln!(out)?)
}

/// Prints that a guarantee is not decided, and what is missing.
fn open(
    report: &Report<'_>,
    statement: &Statement,
    answer: Option<&Answer<'_>>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let name = statement.name;
    let missing: Vec<_> = report.decision.missing(name).collect();
    let is_tested = report.decision.holds(name) || !missing.is_empty();
    if let Some(why) = answer.filter(|_| !is_tested).and_then(untested) {
        let said = format!("Nothing is known about the guarantee \"{name}\", because {why}.");
        return put(out, Tone::Open, &said);
    }
    let whether = report.says(statement, true);
    put(out, Tone::Open, &format!("Not decided: whether {}.", lowered(&whether)))?;
    if let Some((scenario, cause)) = missing.first() {
        let count = missing.len();
        let said = format!(
            "Missing: {count} of {} scenarios were not explored to the end ({cause}), for example {}. Run it \
             again with more --time.",
            report.decision.scenarios(),
            scenario.name
        );
        put(out, Tone::Quiet, &said)?;
    }
    let cited = report.decision.cited(name);
    let Some(entry) = report.protocol.entries().find(|it| Some(it.name) == cited) else {
        return Ok(());
    };
    let flags =
        flags_of(entry).into_iter().filter(|it| !report.configuration.settings().contains(it));
    let flags = Vec::from_iter(flags.flat_map(|it| it.words())).join(" ");
    let differences = if flags.is_empty() { String::new() } else { format!(" It has {flags}.") };
    let said = format!(
        "Such settings can violate it, but these searches were too small to show that. See `{} explain {}`.{differences}",
        program(),
        entry.name
    );
    put(out, Tone::Open, &said)
}

/// Turns a sentence into a clause. Product names keep their capitals.
fn lowered(sentence: &str) -> String {
    sentence.replace("This ", "this ")
}

/// Prints what the answer rests on.
fn evidence(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let decision = report.decision;
    proofs(report, out)?;
    let is_kept = report.asked.iter().all(|name| report.answer(name).is_yes());
    let ways = decision.ways().len();
    let (states, time) = decision.found().fold((0, Duration::ZERO), |(states, time), (_, of)| {
        (states + of.exploration.states, time + of.exploration.time)
    });
    if states > 0 {
        let explored = format!("{} states in {}", thousands(states), seconds(time));
        let said = match (is_kept, ways) {
            (true, 0) => format!("Every run of small clusters was explored: {explored}"),
            (true, 1) => format!("1 known way to break this was tried, and fails here: {explored}"),
            (true, _) => {
                format!(
                    "{ways} known ways to break this were tried, and none works here: {explored}"
                )
            }
            (false, _) => format!("Explored: {explored}"),
        };
        let hint = if report.options.all { "" } else { " Add --all for details." };
        put(out, Tone::Quiet, &format!("{said}.{hint}"))?;
        if let Some(count) = decision.fewer() {
            let said = format!(
                "Explored with {count} replicas, because more replicas would not change the answer."
            );
            put(out, Tone::Quiet, &said)?;
        }
    }
    for note in report.notes {
        put(out, Tone::Quiet, note)?;
    }
    Ok(())
}

/// Prints which of the kept guarantees are proved, and by which theorems.
fn proofs(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let decision = report.decision;
    let printed = report.printed();
    let kept: Vec<_> = printed.iter().filter(|name| report.answer(name).is_yes()).collect();
    let proved: Vec<_> = kept.iter().filter(|name| report.answer(name) == Told::Proved).collect();
    let theorems: BTreeSet<_> = proved.iter().filter_map(|name| decision.theorem(name)).collect();
    if theorems.is_empty() {
        return Ok(());
    }
    let what = if proved.len() == printed.len() {
        "This".to_owned()
    } else if proved.len() == kept.len() {
        "Each guarantee that holds here".to_owned()
    } else {
        let guarantees = proved.iter().filter_map(|name| report.statement(name));
        let guarantees: Vec<_> = guarantees.map(|one| lowered(&report.says(&one, true))).collect();
        format!("That {}", guarantees.join(" and that "))
    };
    let commands: Vec<_> =
        theorems.iter().map(|theorem| format!("{} prove {theorem}", program())).collect();
    let mut said =
        format!("{what} is proved for a model of these settings: {}.", commands.join(", "));
    said += &conditions(report, &theorems);
    let unproved = proved.iter().find_map(|it| remarks::unproved_size(report.configuration, it));
    if let Some(size) = unproved.filter(|_| report.words.product.is_none()) {
        said += &format!(" With {size}, these settings do not meet its conditions.");
    }
    if report.words.product.is_some() {
        said += " The proof is about a model of the product, not about its code.";
    }
    if proved.iter().any(|name| is_on_paper(name)) {
        said += " For reads, the last step of the proof is an argument on paper, which no machine has checked.";
    }
    let left_out = report.left_out();
    if !left_out.is_empty() {
        said += &format!(
            " The proof does not cover the following, which only scenarios explore: {}.",
            left_out.join("; ")
        );
    }
    put(out, Tone::Quiet, &said)
}

/// The assumptions of these `theorems` about quorums and disks, as a sentence.
fn conditions(report: &Report<'_>, theorems: &BTreeSet<&str>) -> String {
    let cited = report.protocol.theorems.iter().filter(|it| theorems.contains(it.name));
    let needed = BTreeSet::from_iter(cited.flat_map(|it| it.safeguards()));
    let quorums = needed.iter().filter(|it| it.contains("-meet")).map(|it| it.replace('-', " "));
    let disks = needed.contains("disks-remember").then(|| "disks keep synced data".to_owned());
    let all = Vec::from_iter(quorums.chain(disks)).join(", and ");
    if all.is_empty() { all } else { format!(" The proof assumes that {all}.") }
}

pub(in crate::command::ask) fn put(
    out: &mut dyn Write,
    tone: Tone,
    words: &str,
) -> Result<(), Failure> {
    for line in wrap(words, width()) {
        writeln!(out, "{}", styled(tone, &line))?;
    }
    Ok(out.flush()?)
}

/// The width of the terminal, as far as lines are easy to read.
pub(in crate::command::ask) fn width() -> usize {
    terminal_width().map_or(WIDTH, |width| width.clamp(40, WIDTH))
}
