//! `check prove NAME --try`: evaluates a theorem's statements in the reachable states of small
//! clusters, before it tries to prove them.

use std::collections::BTreeSet;
use std::io::Write;

use crate::statements::{Fate, Trial};
use holdfast_prove::theorem::Theorem;

use super::protocol_of;
use crate::catalog::AnyProtocol;
use crate::error::Failure;
use crate::report::{Tone, steps_to, styled, width, wrap_whole};
use crate::verdict::Status;
use holdfast_text::thousands;

/// The number of states to visit in each scenario, which takes a few seconds for each theorem.
const MOST_STATES: usize = 5_000;

/// Tries the statements of `theorem`. Returns whether none is refuted.
pub(super) fn try_it(
    protocols: &[AnyProtocol],
    theorem: &Theorem,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let tried = protocol_of(protocols, theorem)
        .and_then(|of| crate::statements::tried(of, theorem, MOST_STATES));
    let Some(Trial { explored, statements }) = tried else {
        let said = format!(
            "the protocol's states are not mapped to the relations of {}: add the mapping to SHOWN",
            theorem.name
        );
        return Err(Failure::Usage(said));
    };
    for (scenario, states, is_complete) in explored {
        let all = if is_complete { "all" } else { "the first" };
        writeln!(out, "Tried in {all} {} states of {scenario}", thousands(states))?;
    }
    writeln!(out)?;
    let (mut status, mut untried, mut unseen) = (Status::Fine, 0, BTreeSet::new());
    for (statement, fate) in &statements {
        match fate {
            Fate::True => writeln!(out, "{} {statement}", styled(Tone::Good, "✓"))?,
            Fate::Unseen(names) => {
                untried += 1;
                unseen.extend(names.iter().copied());
            }
            Fate::Refuted { scenario, trace, broken_for } => {
                status = Status::Differs;
                let finding = format!("✗ False for {}: {statement}", broken_for.join(", "));
                writeln!(out, "{}\n", styled(Tone::Bad, &finding))?;
                writeln!(out, "  Scenario: {scenario}\n\n{}", steps_to(trace, &finding))?;
            }
        }
    }
    if untried > 0 {
        let names = unseen.into_iter().collect::<Vec<_>>().join(", ");
        let said = format!(
            "Not tried: {untried} other statements, which use relations that cannot be read from a state: {names}"
        );
        writeln!(out, "{}", wrap_whole(&said, width()).join("\n"))?;
    }
    writeln!(out)?;
    Ok(status)
}
