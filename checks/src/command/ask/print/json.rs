//! Prints the answer of `check ask` as JSON.

use std::collections::BTreeMap;
use std::io::Write;

use holdfast_cluster::Verdict;
use serde_json::{Value, json};

use super::{Report, is_on_paper};
use crate::answer::Answer as Told;
use crate::ask::Answer;
use crate::error::Failure;
use crate::explore::End;
use crate::report::happened;
use crate::report::json::{finding, told, word};
use crate::verdict::{Finding, Kind, Status};

pub(super) fn write(
    report: &Report<'_>,
    answers: &[Answer<'_>],
    status: Status,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let is_told = |answer: &&Answer<'_>| {
        answer.judged.statement.kind != Kind::Foundation
            && report.is_asked(&answer.judged.statement)
    };
    let properties = answers.iter().filter(is_told).map(|answer| property(report, answer));
    let is_explored = |name: &str| answers.iter().any(|one| one.judged.statement.name == name);
    let unexplored = report.asked.iter().filter(|name| !is_explored(name));
    let properties = properties.chain(unexplored.filter_map(|name| proved(report, name)));
    let scenarios = report.decision.found().map(|(workload, judgement)| {
        json!({
            "world": workload.name,
            "states": judgement.exploration.states,
            "exhausted": matches!(judgement.exploration.end, End::Exhausted | End::Satisfied),
        })
    });
    let untested = report.idle.iter().map(|(setting, _)| setting.words().join(" "));
    let broken = report.asked.iter().find(|name| report.is_broken(name));
    let cure = broken.and_then(|name| report.cure(name));
    let cure = cure
        .map(|cure| json!({ "change": cure.written, "costs": cure.costs, "recipe": cure.recipe }));
    let is_proved = |name: &&&str| report.answer(name) == Told::Proved;
    let on_paper = report.asked.iter().filter(is_proved).filter(|name| is_on_paper(name));
    let given_up = report.asked.iter().filter_map(|name| {
        let it = report.given_up(name)?;
        Some(json!({ "property": name, "setting": it.setting, "if": it.when, "scenario": it.scenario }))
    });
    let unchecked = report.configuration.unchecked().filter(|_| report.words.product.is_none());
    let unchecked = unchecked.map(|it| {
        json!({ "nearest": it.nearest, "changes": BTreeMap::from_iter(it.changes), "preset": it.preset })
    });
    let mut answer = json!({
        "status": word(status),
        "asked": report.asked,
        "properties": properties.collect::<Vec<_>>(),
        "modelled": [],
        "rests_on": null,
        "deciding_settings": [],
        "not_understood": [],
        "known_bug": null,
        "given_up": given_up.collect::<Vec<_>>(),
        "not_a_checked_design": unchecked,
        "proved_on_paper": on_paper.collect::<Vec<_>>(),
        "left_out_of_proofs": report.left_out(),
        "to_prevent_it": cure,
        "known_ways_tried": report.decision.ways(),
        "settings_without_effect": untested.collect::<Vec<_>>(),
        "worlds": scenarios.collect::<Vec<_>>(),
        "random_walks": 0,
    });
    report.deployment.inspect(|it| it.fill_in(&mut answer, report));
    serde_json::to_writer_pretty(&mut *out, &answer).map_err(std::io::Error::from)?;
    Ok(writeln!(out)?)
}

fn found(answer: Told) -> Value {
    finding(match answer {
        Told::Proved | Told::Holds => Finding::Decided(Verdict::Holds),
        Told::Fails(steps) => Finding::Decided(Verdict::Violated { steps }),
        Told::Undecided => Finding::Undecided,
    })
}

/// The property called `name`, if a theorem decides it. It has the fields of an explored one.
fn proved(report: &Report<'_>, name: &str) -> Option<Value> {
    let (theorem, statement) = (report.decision.theorem(name)?, report.statement(name)?);
    let is_decided = report.answer(name).is_yes();
    Some(json!({
        "property": statement.name,
        "sentence": statement.sentence,
        "answer": is_decided.then(|| report.words.of_design(report.says(&statement, true))),
        "what_happened": null,
        "only_read_modify_write": false,
        "about": report.subject(&statement).name(),
        "found": found(report.answer(name)),
        "proved_by": is_decided.then_some(theorem),
        "worlds": [],
        "trace": null,
    }))
}

fn property(report: &Report<'_>, answer: &Answer<'_>) -> Value {
    let judged = answer.judged;
    let statement = &judged.statement;
    let told_of = report.answer(statement.name);
    // Witnesses and read-modify-write operations have findings, but no answers.
    let is_finding = statement.kind == Kind::Witness
        || answer.is_of_modifying && !report.depends_on_gaps(statement.name);
    let is_untested = (answer.is_vacuous() || answer.is_not_asked())
        && !report.decision.is_open(statement.name)
        && !report.is_withheld(statement.name);
    let found = match told_of {
        _ if is_finding => finding(judged.finding),
        Told::Undecided if is_untested => json!({ "verdict": "not-tested" }),
        Told::Proved | Told::Holds | Told::Fails(_) | Told::Undecided => found(told_of),
    };
    let is_violated =
        if is_finding { judged.finding.is_violation() } else { matches!(told_of, Told::Fails(_)) };
    let is_decided = statement.kind.is_guarantee() && (is_violated || told_of.is_yes());
    let what = is_violated.then(|| happened(statement, judged.trace.as_ref()));
    let said = report.says(statement, !is_violated);
    json!({
        "property": statement.name,
        "sentence": statement.sentence,
        "answer": is_decided.then(|| if is_violated { said } else { report.words.of_design(said) }),
        "what_happened": what,
        "only_read_modify_write": answer.is_of_modifying,
        "about": report.subject(statement).name(),
        "found": found,
        "proved_by": report.decision.theorem(statement.name).filter(|_| !is_violated && told_of == Told::Proved),
        "worlds": answer.found_in,
        "trace": told(judged.trace.as_ref().filter(|_| is_finding || is_violated)),
    })
}
