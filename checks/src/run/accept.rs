//! `--accept`: records an intended change, as far as the findings allow it.

use super::findings::Findings;
use super::plan::{Owner, Plan};
use crate::catalog::entries;
use crate::change;
use crate::error::Failure;
use crate::vectors::SPECIFIED;

/// Writes test vectors, claims and counts, which `findings` then treat as expected. Returns what
/// was written or why nothing was, as lines.
pub(crate) fn accept(plan: &Plan<'_>, findings: &mut Findings<'_>) -> Result<Vec<String>, Failure> {
    let Some((named, sources)) = plan.options.accept.zip(plan.sources) else {
        return Ok(Vec::new());
    };
    if let Some(why) = findings.why_nothing_is_acceptable(named) {
        return Ok(vec![format!("Nothing was written, because {why}.")]);
    }
    let (mut written, refusal) = (Vec::new(), findings.why_behaviour_is_unacceptable());
    for diff in findings.vectors.iter_mut().filter(|it| !it.is_empty()) {
        if let Some(why) = refusal {
            written.push(format!("The test vectors were not rewritten, because {why}."));
            break;
        }
        let specified = SPECIFIED.iter().find(|it| it.protocol == diff.protocol);
        written.extend(specified.map(|it| it.accept(&sources.root)).transpose()?);
        diff.is_accepted = true;
    }
    written.extend(change::accept(sources, &mut findings.scenarios, named)?);
    // This project can be built without some of its protocols.
    let is_whole = plan.owner == Owner::User || cfg!(feature = "documents");
    let all = Vec::from_iter(entries(plan.protocols));
    // After Ctrl-C, the plan of the generated scenarios is incomplete.
    let generated = if findings.is_interrupted { &mut [][..] } else { &mut findings.generated };
    written.extend(std::mem::take(&mut findings.counts).record(
        sources,
        &findings.scenarios,
        generated,
        is_whole.then_some(&all),
    )?);
    written
        .extend(findings.vanished.extract_if(.., |_| !named.is_empty()).map(|it| it.to_string()));
    let nothing = "Nothing was written. Without a name, only test vectors, lengths and coverage are accepted.";
    written.extend(written.is_empty().then(|| nothing.to_owned()));
    Ok(written)
}
