//! Reports as JSON.

use serde_json::{Value, json};

use super::word;
use crate::history::History;
use crate::judgement::{Evidence, Judgement, Verdict};

/// The whole report as one object.
#[must_use]
pub fn json(file: &str, history: &History, judgement: &Judgement) -> Value {
    let answers = judgement.answers.iter().map(|answer| {
        let mut object = json!({
            "guarantee": answer.guarantee.name(),
            "verdict": word(&answer.verdict),
        });
        match &answer.verdict {
            Verdict::Kept => {}
            Verdict::Undecided(reason) => object["reason"] = json!(reason),
            Verdict::Broken(found) => object["evidence"] = evidence(history, found),
        }
        object
    });
    let asked: Vec<&str> = judgement.asked.iter().map(|asked| asked.name()).collect();
    json!({
        "file": file,
        "verdict": word(judgement.overall()),
        "asked": asked,
        "answers": answers.collect::<Vec<_>>(),
        "data": judgement.data.name(),
        "format": history.format,
        "operations": history.operations.len(),
        "faults": history.faults.len(),
        "clients": history.clients(),
        "keys": history.by_key().len(),
        "tested": judgement.tested,
        "measured": judgement.measured,
        "assumed": judgement.assumed,
    })
}

fn evidence(history: &History, evidence: &Evidence) -> Value {
    let operations = history.pick(&evidence.operations).map(|operation| {
        json!({
            "place": history.places(operation),
            "time": operation.time.and_then(|time| history.clock.show(time)),
            "line": operation.lines.0,
            "end_line": operation.lines.1,
            "client": &*operation.process,
            "operation": operation.about(&evidence.keys),
        })
    });
    json!({
        "anomaly": evidence.anomaly,
        "key": evidence.key.as_ref().map(ToString::to_string),
        "operations": operations.collect::<Vec<_>>(),
        "until": evidence.until,
        "reasons": evidence.reasons,
    })
}
