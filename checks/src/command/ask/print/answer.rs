//! Prints the answer as text: yes, no or not decided for each guarantee, the settings to change,
//! and the shortest trace to a violation.

use std::collections::BTreeSet;
use std::io::Write;
use std::time::Duration;

use holdfast_cluster::Address;
use holdfast_cluster::invariants::INTERSECTION;
use holdfast_contract::consistency::Guarantee;
use holdfast_contract::settings::GivenUp;
use holdfast_products::Promise;

use super::{DURABILITY, Report, is_on_paper};
use crate::answer::Answer as Told;
use crate::ask::Answer;
use crate::catalog::program;
use crate::command::ask::judge::flags_of;
use crate::command::ask::names::printed;
use crate::command::ask::placeholders::quoted;
use crate::command::ask::product::ACCEPT;
use crate::command::ask::promise::KEPT;
use crate::command::ask::remarks;
use crate::command::ask::words::cause;
use crate::error::Failure;
use crate::family::Setting;
use crate::report::{Tone, happened, styled, terminal_width, wrap};
use crate::units::{seconds, thousands};
use crate::verdict::{Statement, Status};
use holdfast_ask::advice::Cure;
use holdfast_ask::safeguards::sizes_in;

/// The width of an answer: that of the narrowest usual terminal.
const WIDTH: usize = 80;

/// The most steps of a story on one screen.
const MOST_STEPS: usize = 14;

/// How many of them come from the end of a calm period.
const LAST_STEPS: usize = 4;

/// The number of settings that are named as not understood.
const MOST_UNKNOWN: usize = 12;

pub(super) fn write(
    report: &Report<'_>,
    answers: &[Answer<'_>],
    status: Status,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    if let Some(replaced) = report.unknown.basis.and_then(|basis| basis.replaced.as_ref()) {
        put(out, Tone::Open, replaced)?;
    }
    let find = |name: &str| {
        let mut about = answers.iter().filter(|answer| answer.judged.statement.name == name);
        about.find(|answer| !answer.is_of_modifying)
    };
    let (mut has_told_story, mut is_missed, mut has_yes) = (false, false, false);
    let (mut has_gaps, is_lost) =
        (false, report.is_broken(Promise::Kept.property(report.family.name)));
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
                        causes(report, out)?;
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
                    depends(report, &statement, answer, out)?;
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
        deciding(report, out)?;
    }
    exit_code(report, status, out)?;
    grounds(report, cured.as_ref(), out)?;
    if has_gaps { ask_again(report, out) } else { Ok(()) }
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
    let of_writes = [DURABILITY, Promise::Kept.property(report.family.name)];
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
    let mut kept = report.asked.iter().filter(|name| report.decision.holds(name));
    if let Some(bug) = kept.find_map(|name| report.known_bug(name)) {
        put(out, Tone::Open, &format!("{bug} To ask only about the design, add --{ACCEPT}."))?;
    }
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

/// Prints the deciding settings of a *yes* about a product, grouped by the query that confirms
/// them.
fn deciding(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    if report.words.product.is_none() {
        return Ok(());
    }
    let (all, mut queries) = (report.deciding(), BTreeSet::new());
    put(out, Tone::Loud, "The deciding settings, for which another value changes a yes:")?;
    for first in all.iter().filter(|it| queries.insert(it.query)) {
        for setting in all.iter().filter(|it| it.query == first.query) {
            let open = match (setting.is_shown, setting.is_out_of_time) {
                (true, _) => "",
                (false, true) => "; the search for other values ran out of time",
                (false, false) => "; other values are not decided",
            };
            writeln!(out, "  {} ({}{open})", setting.line, setting.source)?;
        }
        let how = first.command.map_or_else(
            || first.query.to_owned(),
            |[before, _, after]| format!("{before}the command below{after}"),
        );
        writeln!(
            out,
            "      {}",
            wrap(&format!("Confirm with {how}."), width() - 6).join("\n      ")
        )?;
        // A command is never wrapped, so that it can be pasted.
        if let Some([_, command, _]) = first.command {
            writeln!(out, "        {command}")?;
        }
    }
    put(out, Tone::Quiet, "This is about the design: defects of the product are not covered.")
}

/// Explains an exit code that differs from the one for a product's answer about writes.
fn exit_code(report: &Report<'_>, status: Status, out: &mut dyn Write) -> Result<(), Failure> {
    let kept = Promise::Kept.property(report.family.name);
    let is_yes = report.answer(kept).is_yes();
    let is_asked = report.words.product.is_some() && report.asked.contains(&kept);
    let differs = if is_yes {
        status != Status::Fine
    } else {
        !report.is_broken(kept) && report.asked.iter().any(|name| report.is_broken(name))
    };
    if !is_asked || !differs {
        return Ok(());
    }
    let code = if status == Status::Truncated { 3 } else { 1 };
    let said = format!(
        "The exit code is {code} because of reads. To ask only about lost writes, add --property {KEPT}."
    );
    put(out, Tone::Loud, &said)
}

/// Prints what follows the answers.
fn grounds(report: &Report<'_>, cured: Option<&Cure>, out: &mut dyn Write) -> Result<(), Failure> {
    not_understood(report, out)?;
    if let Some(gaps) = report.unknown.gaps().filter(|gaps| !gaps.skipped.is_empty()) {
        put(out, Tone::Open, &format!("Skipped: {}.", listed(report, &gaps.skipped)))?;
    }
    cured.iter().try_for_each(|cured| recipe(report, cured, out))?;
    evidence(report, out)?;
    for (setting, elsewhere) in &report.idle {
        let said = format!("--{} {} changes nothing here.", setting.flag, setting.value);
        let elsewhere = elsewhere.as_ref().map_or_else(String::new, |said| format!(" {said}"));
        put(out, Tone::Open, &format!("{said}{elsewhere}"))?;
    }
    Ok(())
}

/// A sentence, without its full stop, that says how a guarantee can be violated.
fn broken(report: &Report<'_>, answer: &Answer<'_>) -> String {
    let violation = answer.judged.trace.as_ref().and_then(|of| of.violation.as_ref());
    let why = violation.and_then(cause).map(|why| format!(": {}", report.words.told(why)));
    report.says(&answer.judged.statement, false) + &why.unwrap_or_default()
}

/// Prints the lines of files that lose writes.
fn causes(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    match report.unknown.basis.and_then(|basis| basis.causes.as_deref()) {
        None => Ok(()),
        Some([]) => {
            let scope =
                report.unknown.basis.and_then(|basis| Some(format!(" for {}", basis.weakest()?)));
            put(
                out,
                Tone::Bad,
                &format!("No line of the files prevents it{}.", scope.unwrap_or_default()),
            )
        }
        Some(lines) => put(out, Tone::Bad, &format!("Because of {}.", lines.join(" and "))),
    }
}

/// Prints what is known about a guarantee, and that the answer depends on what files leave open.
fn depends(
    report: &Report<'_>,
    statement: &Statement,
    answer: Option<&Answer<'_>>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let Some(gaps) = report.unknown.gaps() else { return Ok(()) };
    let known = known(report, statement, answer).filter(|_| gaps.may_be_usual);
    let first = match (&gaps.unconfirmed, known) {
        (Some(unconfirmed), _) => format!("Not decided: {unconfirmed}"),
        (None, Some(known)) => format!(
            "Not decided, but {known}. This assumes the usual value for everything that is not known"
        ),
        (None, None) => {
            let said = report.says(statement, true);
            format!("Not decided: whether {}", said.split(", ").next().unwrap_or_default())
        }
    };
    put(out, Tone::Open, &format!("{first}. The answer depends on {}.", gaps.depends_on.join("; ")))
}

/// The result for the explored deployment, as a clause.
fn known(
    report: &Report<'_>,
    statement: &Statement,
    answer: Option<&Answer<'_>>,
) -> Option<String> {
    let (words, update) = (report.words, report.words.product?.words.update);
    let is_violated = report.decision.is_violated(statement.name);
    let servers = match &*words.follower {
        _ if report.unknown.basis?.is_alone() => "on a single server".to_owned(),
        follower @ ("standby" | "replica" | "secondary") if is_violated => {
            format!("if there is a {follower}")
        }
        _ => "in a typical cluster".to_owned(),
    };
    let is_of_writes = statement.name == Promise::Kept.property(report.family.name);
    if let Some(answer) = answer.filter(|_| is_violated) {
        let said = broken(report, answer);
        let is_failover = is_of_writes && said.ends_with(&format!("becomes {}", words.leader));
        let said = if is_failover { said.replacen(&words.subject, "a failover", 1) } else { said };
        return Some(format!("{servers}, {said}"));
    }
    let proviso = words.proviso.as_ref().map_or_else(String::new, |it| format!(", {it}"));
    (is_of_writes && report.decision.holds(statement.name)).then(|| {
        format!(
            "{servers}, the settings that were understood lose no {update} in the model{proviso}"
        )
    })
}

/// Prints the command with placeholders, and how to fill in each.
fn ask_again(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let Some(gaps) = report.unknown.gaps() else { return Ok(()) };
    let facts = gaps.missing.iter().filter_map(|it| Some((it.name, it.help.clone()?)));
    let names = [
        "The names of the settings and files that were skipped or not understood.",
        "List only those that cannot affect the answer, separated by commas.",
    ];
    writeln!(out)?;
    put(out, Tone::Loud, "To decide it, look up these facts:")?;
    for (flag, [about, query]) in
        facts.chain(gaps.needs_acceptance.then(|| (ACCEPT, names.map(str::to_owned))))
    {
        let lines = [wrap(&format!("--{flag}: {about}"), width() - 6), wrap(&query, width() - 6)];
        writeln!(out, "  {}", lines.concat().join("\n      "))?;
    }
    let may_be_alone = gaps.missing.iter().any(|it| it.name == "replication" && it.help.is_some());
    let alone = if may_be_alone {
        " With --replication off, leave out the flags about other servers."
    } else {
        ""
    };
    put(out, Tone::Loud, &format!("Then replace the placeholders in this command.{alone}"))?;
    Ok(writeln!(out, "  {}", gaps.command)?)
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

/// Prints every step that a cure takes, and the command that tries these steps on servers.
fn recipe(report: &Report<'_>, cure: &Cure, out: &mut dyn Write) -> Result<(), Failure> {
    let Some((product, recipe)) = report.words.product.zip(cure.recipe.as_ref()) else {
        return Ok(());
    };
    // Names of standbys are the user's text.
    let settings: String = cure.settings.iter().map(|line| format!(" {}", quoted(line))).collect();
    writeln!(out, "\nThe recipe:\n{recipe}To try it on servers:")?;
    Ok(writeln!(out, "  {} reenact {}{settings} --rounds 50\n", program(), product.name)?)
}

/// Prints the shortest way to a violation.
fn story(report: &Report<'_>, answer: &Answer<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let Some(trace) = &answer.judged.trace else { return Ok(()) };
    writeln!(out)?;
    let steps = report.words.story(trace);
    let surplus = steps.len().saturating_sub(MOST_STEPS);
    // The faults explain more than the recovery between them and the failing request.
    let calm = steps.iter().position(|it| it == "Faults end").map(|it| it + 1);
    let first = calm.unwrap_or_default().min(MOST_STEPS.saturating_sub(LAST_STEPS));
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
    let world = report.decision.violated_in(answer.judged.statement.name);
    let has_row = report.words.product.is_none() && !report.family.designs.is_empty();
    let needs = world.filter(|_| has_row).and_then(|it| remarks::beyond_the_table(it, trace));
    for line in wrap(&needs.unwrap_or_default(), width() - 5).iter().filter(|it| !it.is_empty()) {
        writeln!(out, "     {line}")?;
    }
    let sizes = world.map(|world| sizes_in(report.family, report.configuration, world.name));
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
    if let Some((world, cause)) = missing.first() {
        let count = missing.len();
        let said = format!(
            "Missing: {count} of {} scenarios were not explored to the end ({cause}), for example {}. Run it \
             again with more --time.",
            report.decision.worlds(),
            world.name
        );
        put(out, Tone::Quiet, &said)?;
    }
    let cited = report.decision.cited(name);
    let Some(entry) = report.family.entries().find(|it| Some(it.name) == cited) else {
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

/// The first of `all` entries, or with `--all` every one.
fn listed(report: &Report<'_>, all: &[String]) -> String {
    let all = printed(all);
    let shown = if report.options.all { &all[..] } else { &all[..all.len().min(MOST_UNKNOWN)] };
    match all.len() - shown.len() {
        0 => shown.join(", "),
        more => format!("{}, and {more} more (--all)", shown.join(", ")),
    }
}

/// Names the settings that are not understood.
fn not_understood(report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let all = report.unknown.settings;
    if all.is_empty() {
        return Ok(());
    }
    let has_yes = report
        .asked
        .iter()
        .any(|name| report.decision.holds(name) && !report.misses_lost_writes(name));
    let then = match (report.unknown.is_accepted, has_yes) {
        (true, _) => "You have accepted that they do not matter",
        (false, true) => {
            "They may change the answer. If you know that they do not, add --accept-unknown"
        }
        (false, false) => "The answer is about the other settings",
    };
    put(out, Tone::Open, &format!("Not understood: {}. {then}.", listed(report, all)))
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
        let promises = proved.iter().filter_map(|name| report.statement(name));
        let promises: Vec<_> = promises.map(|one| lowered(&report.says(&one, true))).collect();
        format!("That {}", promises.join(" and that "))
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
    let cited = report.family.theorems.iter().filter(|it| theorems.contains(it.name));
    let needed = BTreeSet::from_iter(cited.flat_map(|it| it.safeguards()));
    let quorums = needed.iter().filter(|it| it.contains("-meet")).map(|it| it.replace('-', " "));
    let disks = needed.contains("disks-remember").then(|| "disks keep synced data".to_owned());
    let all = Vec::from_iter(quorums.chain(disks)).join(", and ");
    if all.is_empty() { all } else { format!(" The proof assumes that {all}.") }
}

fn put(out: &mut dyn Write, tone: Tone, words: &str) -> Result<(), Failure> {
    for line in wrap(words, width()) {
        writeln!(out, "{}", styled(tone, &line))?;
    }
    Ok(out.flush()?)
}

/// The width of the terminal, as far as lines are easy to read.
fn width() -> usize {
    terminal_width().map_or(WIDTH, |width| width.clamp(40, WIDTH))
}
