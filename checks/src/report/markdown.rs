//! Formats results as Markdown for the manual. The output does not depend on timing or on the
//! number of threads.

use std::io::{self, Write};

use super::diagnosis::Diagnosed;
use super::stages::lines;
use super::{Findings, Outcome, by_section};
use crate::describe::{configuration, faults};
use crate::explore::End;
use crate::markdown::{cell, table};
use crate::outcome::locate::Locate;
use crate::verdict::{Finding, Judgement, qualified};
use holdfast_text::thousands;

/// The number of differences that the list of findings has.
const MOST_FINDINGS: usize = 10;

pub(super) fn write(
    findings: &Findings<'_>,
    locator: &dyn Locate,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut parts = Vec::from_iter(self::findings(findings, locator));
    let outcomes: Vec<_> = findings.outcomes().cloned().collect();
    parts.extend(
        by_section(&outcomes).map(|(heading, all)| format!("### {heading}\n\n{}", verdicts(all))),
    );
    if !findings.theorems.is_empty() {
        let rows = findings
            .theorems
            .iter()
            .map(|it| [it.theorem.name, it.protocol, it.verdict()].map(cell));
        parts.push(format!(
            "### Theorems\n\n{}",
            table(&["theorem", "protocol", "verdict"], 0..0, rows)
        ));
    }
    let stages = lines(findings).filter(|it| !it.stage.explores_scenarios());
    let stages = String::from_iter(stages.map(|it| format!("- {}\n", it.text)));
    parts.extend((!stages.is_empty()).then(|| format!("### Stages\n\n{stages}")));
    write!(out, "{}", parts.join("\n"))
}

/// The headline with a list of what is not as claimed. `None` if everything is.
pub(crate) fn findings(findings: &Findings<'_>, locator: &dyn Locate) -> Option<String> {
    let (headline, differences) = (findings.headline()?, findings.differences());
    let mut items = Vec::new();
    for difference in differences.iter().take(MOST_FINDINGS) {
        let diagnosed = Diagnosed::of(difference, locator);
        let locations = diagnosed.in_short().map(|it| format!(" {it}")).unwrap_or_default();
        items.push(format!("`{}`: {}.{locations}", difference.entry.name, diagnosed.headline()));
    }
    let others = differences.len() - items.len();
    items.extend((others > 0).then(|| format!("{others} more verdicts differ from their claims.")));
    items.extend(findings.other_findings(locator));
    let list: String =
        items.iter().map(|item| format!("- {}\n", item.replace('\n', " "))).collect();
    Some(format!("**{headline}**\n{}{list}", if list.is_empty() { "" } else { "\n" }))
}

/// A table of verdicts: one row for each claim.
#[must_use]
pub fn verdicts<'a>(outcomes: impl IntoIterator<Item = &'a Outcome<'a>>) -> String {
    let mut rows = Vec::new();
    for Outcome { entry, judgement } in outcomes {
        for (index, judged) in judgement.told().enumerate() {
            let once = |words: String| if index == 0 { words } else { String::new() };
            let question = format!("{} `{}`", cell(entry.question), entry.name);
            rows.push([
                once(question),
                once(cell(&configuration(entry.settings()))),
                once(cell(&faults(&entry.environment))),
                judged.statement.name.to_owned(),
                verdict(judged.finding, judgement),
                once(states(judgement)),
            ]);
        }
    }
    table(&["question", "configuration", "faults", "property", "verdict", "states"], 5..6, rows)
}

/// The number of states. After a truncated search it is a lower bound.
#[must_use]
pub fn states(judgement: &Judgement) -> String {
    let known = thousands(judgement.exploration.states);
    if judgement.truncated().is_some() { format!("over {known}") } else { known }
}

/// The verdict of a finding. It says if the search was truncated.
#[must_use]
pub fn verdict(finding: Finding, judgement: &Judgement) -> String {
    match (finding, &judgement.exploration.end) {
        (Finding::Undecided, End::Truncated(cause)) => format!("truncated: {cause}"),
        (Finding::Decided(_) | Finding::ReachedIn(_) | Finding::Undecided, _) => {
            qualified(finding, &judgement.exploration)
        }
    }
}
