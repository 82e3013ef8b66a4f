//! Results as JSON.

use std::io::{self, Write};

use holdfast_cluster::Verdict;
use serde_json::{Value, json};

use super::diagnosis::Diagnosed;
use super::stages::lines;
use super::{Findings, GeneratedResult, Outcome};
use crate::describe::configuration;
use crate::explore::{End, Trace};
use crate::outcome::differences::{Difference, Gravity};
use crate::outcome::locate::Locate;
use crate::run::stages::single_replica::SingleReplicaResult;
use crate::run::stages::theorems::TheoremResult;
use crate::run::stages::too_large::Fallback;
use crate::verdict::{Finding, Judged, Status};

/// The width of the text of a diagnosis.
const WIDTH: usize = 120;

pub(super) fn write(
    findings: &Findings<'_>,
    locator: &dyn Locate,
    out: &mut dyn Write,
) -> io::Result<()> {
    serde_json::to_writer_pretty(&mut *out, &report(findings, locator))?;
    writeln!(out)
}

pub(crate) fn report(findings: &Findings<'_>, locator: &dyn Locate) -> Value {
    let gaps = findings.gaps.iter().map(|gap| {
        json!({ "family": gap.protocol, "missing": gap.to_string(), "explanation": gap.explained(locator) })
    });
    let stages = lines(findings)
        .map(|it| json!({ "stage": it.name, "status": word(it.status), "summary": it.text }));
    let stateright = findings.stateright.iter().map(|it| {
        json!({
            "scenario": it.scenario,
            "status": word(it.status()),
            "confirmed": it.confirmed,
            "disagreements": it.disagreements,
        })
    });
    let backlogs = findings.backlogs.iter().map(
        |it| json!({ "family": it.protocol, "status": word(it.status()), "failure": it.sentences() }),
    );
    let mut report = json!({
        "status": word(findings.status()),
        "headline": findings.headline(),
        "scenarios": findings.outcomes().map(|it| scenario(it, locator)).collect::<Value>(),
        "theorems": findings.theorems.iter().map(|it| theorem(it, locator)).collect::<Value>(),
        "never_delivered": gaps.collect::<Value>(),
        "excused": findings.excused,
        "stages": stages.collect::<Value>(),
        "backlogs": backlogs.collect::<Value>(),
        "stateright": stateright.collect::<Value>(),
    });
    if !findings.vectors.is_empty() {
        report["vectors"] = findings.vectors.iter().map(|it| it.json(word(it.status()))).collect();
    }
    if let Some(designs) = findings.designs() {
        report["designs"] = super::designs::json(&designs);
    }
    if !findings.generated.is_empty() {
        report["generated"] = findings.generated.iter().map(survey).collect();
    }
    if !findings.fallbacks.is_empty() {
        report["too_large"] = findings.fallbacks.iter().map(Fallback::json).collect();
    }
    if !findings.random.is_empty() {
        report["random"] = findings.random.iter().map(|it| it.json(word(it.status()))).collect();
    }
    if !findings.single_replica.is_empty() {
        report["alone"] = findings.single_replica.iter().map(single_replica_check).collect();
    }
    report
}

fn theorem(attempt: &TheoremResult, locator: &dyn Locate) -> Value {
    let TheoremResult { protocol, theorem, time, .. } = attempt;
    json!({
        "theorem": theorem.name,
        "family": protocol,
        "status": word(attempt.status()),
        "verdict": attempt.verdict(),
        "reasons": attempt.reasons(locator),
        "seconds": time.as_secs_f64(),
        "statements": theorem.statement_formulas().into_iter().collect::<Value>(),
        "assumes": theorem.assumed_formulas(),
    })
}

/// Where and why a result differs from its claim.
fn diagnosis(difference: &Difference<'_>, locator: &dyn Locate) -> Value {
    let diagnosed = Diagnosed::of(difference, locator);
    let handlers = diagnosed.culprit_handlers().into_iter();
    let handlers = handlers
        .map(|it| json!({ "rule": it.rule, "function": it.function, "location": it.location }));
    json!({
        "gravity": difference.gravity.word(),
        "handlers": handlers.collect::<Value>(),
        "check": diagnosed.check(),
        "text": diagnosed.in_full(WIDTH),
    })
}

pub(crate) const fn word(status: Status) -> &'static str {
    match status {
        Status::Fine => "as-expected",
        Status::Truncated => "truncated",
        Status::Differs => "not-as-expected",
        Status::Panicked => "panicked",
    }
}

fn scenario(Outcome { entry, judgement }: &Outcome<'_>, locator: &dyn Locate) -> Value {
    let (exploration, differences) = (&judgement.exploration, Difference::all(entry, judgement));
    let diagnosis_of = |name| {
        let found = differences.iter().find(|it| it.judged.map(|it| it.statement.name) == name);
        found.map(|it| diagnosis(it, locator))
    };
    let properties = judgement.judged.iter().enumerate().filter(|(_, it)| it.is_worth_a_word());
    let properties = properties.map(|(index, judged)| {
        let mut property = property(judged);
        property["concern"] = Gravity::from(entry.cluster.concern(index, None)).word().into();
        property["diagnosis"] = diagnosis_of(Some(judged.statement.name)).into();
        property
    });
    let panicked = match &exploration.end {
        End::Exhausted | End::Satisfied | End::Truncated(_) => Value::Null,
        End::Panicked { message, trace } => {
            json!({ "message": message, "trace": told(trace.as_ref()), "diagnosis": diagnosis_of(None) })
        }
    };
    let coverage = exploration.coverage.iter().map(|(kind, steps)| (kind.to_string(), *steps));
    let costs = entry.cluster.costs().into_iter().map(|cost| {
        let round_trips = cost.delays as f64 / 2.0;
        let amounts =
            json!({ "messages": cost.messages, "round_trips": round_trips, "syncs": cost.syncs });
        (if cost.is_update { "write" } else { "read" }, amounts)
    });
    let mut scenario = json!({
        "family": entry.protocol,
        "section": entry.section,
        "scenario": entry.name,
        "rows": entry.rows,
        "question": entry.question,
        "status": word(judgement.status()),
        "states": exploration.states,
        "merged": exploration.is_merged,
        "orbits": exploration.orbits,
        "depth": exploration.depth,
        "steps": exploration.generated,
        "bytes_a_state": exploration.bytes_a_state(),
        "compressed": exploration.kept.compressed,
        "bytes_on_disk": exploration.kept.on_disk,
        "coverage": coverage.collect::<Value>(),
        "costs": costs.collect::<Value>(),
        "seconds": exploration.time.as_secs_f64(),
        "truncated": judgement.truncated().map(|cause| cause.to_string()),
        "growing": exploration.growing,
        "panicked": panicked,
        "environment": entry.environment,
        "requests": entry.clients.iter().map(|client| client.script.len()).sum::<usize>(),
        "settings": configuration(entry.settings()),
        "properties": properties.collect::<Value>(),
    });
    if let Some(merges) = judgement.merges_tested() {
        scenario["merges_tested"] = merges.into();
        scenario["coverage"][super::coverage::AUDIT] = merges.into();
    }
    scenario
}

fn property(judged: &Judged) -> Value {
    // An expected trace is given by its path, an unexpected one in full. `cycle` is the number of
    // last steps that repeat for ever.
    let path = judged.trace.as_ref().map(|trace| &trace.path);
    let trace = if judged.is_fine() { Value::Null } else { told(judged.trace.as_ref()) };
    json!({
        "property": judged.statement.name,
        "sentence": judged.statement.sentence,
        "expected": judged.claimed.map(Finding::Decided).map(finding),
        "found": finding(judged.finding),
        "as_expected": judged.is_fine(),
        "path": path,
        "cycle": judged.trace.as_ref().map(|trace| trace.story.cycle),
        "trace": trace,
    })
}

pub(crate) fn finding(finding: Finding) -> Value {
    match finding {
        Finding::Decided(Verdict::Holds) => json!({ "verdict": "holds" }),
        Finding::Decided(Verdict::Violated { steps }) => {
            json!({ "verdict": "violated", "steps": steps })
        }
        Finding::Decided(Verdict::Reached) => json!({ "verdict": "reached" }),
        Finding::Decided(Verdict::Unreachable) => json!({ "verdict": "unreachable" }),
        Finding::ReachedIn(steps) => json!({ "verdict": "reached", "steps": steps }),
        Finding::Undecided => json!({ "verdict": "undecided" }),
    }
}

pub(crate) fn told(trace: Option<&Trace>) -> Value {
    let Some(trace) = trace else { return Value::Null };
    let steps = trace.story.searched().iter().map(|moment| {
        json!({ "headline": moment.headline, "details": moment.details().collect::<Vec<_>>() })
    });
    steps.collect()
}

fn survey(survey: &GeneratedResult) -> Value {
    let GeneratedResult { protocol, coverage, scenarios, kept, states, time, .. } = survey;
    json!({
        "family": protocol,
        "combinations": survey.combinations(),
        "status": word(survey.status()),
        "worlds": scenarios,
        "as_promised": kept,
        "dropped": survey.dropped,
        "claims": survey.claims,
        "states": states,
        "seconds": time.as_secs_f64(),
        "features": coverage.features,
        "covered": coverage.covered,
        "impossible": coverage.impossible,
        "idle": coverage.idle,
        "too_large": coverage.too_large,
        "never_acting": coverage.never_acting,
        "losses": survey.losses,
    })
}

fn single_replica_check(isolated: &SingleReplicaResult) -> Value {
    let SingleReplicaResult { protocol, scenarios, passed, states, time, whole, .. } = isolated;
    let run = whole.as_ref().and_then(|it| it.found.as_ref());
    json!({
        "family": protocol,
        "status": word(isolated.status()),
        "worlds": scenarios,
        "right": passed.len(),
        "random_steps": isolated.random_steps,
        "states": states,
        "seconds": time.as_secs_f64(),
        "in_a_whole_cluster": run.map(|(name, run)| json!({ "world": name, "trace": told(Some(run)) })),
    })
}
