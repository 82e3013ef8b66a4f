//! Reports which theorems a run has proved, refuted or left undecided.

use std::io::{self, Write};
use std::time::Duration;

use holdfast_prove::induction::{Answer, Obligation, POSSIBLE};
use holdfast_prove::theorem::{Proof, Theorem};

use super::locate::Locate;
use super::{Tone, styled, wrap_whole};
use crate::catalog::program;
use crate::verdict::Status;

/// The number of open obligations of one theorem that are listed.
const MOST_LISTED: usize = 3;

/// An attempt to prove a theorem.
#[derive(Debug)]
pub(crate) struct Attempt {
    pub(crate) family: &'static str,
    pub(crate) theorem: &'static Theorem,
    /// The result, or `None` if the run ended before the proof began.
    pub(crate) proof: Option<Proof>,
    pub(crate) time: Duration,
}

/// A refuted theorem is a difference from a claim. An undecided one counts as a search that ended
/// early.
pub(crate) fn status_of(proof: &Proof) -> Status {
    if proof.is_complete() {
        Status::Fine
    } else if proof.is_refuted() {
        Status::Differs
    } else {
        Status::Truncated
    }
}

/// A sentence about the theorems with these `names`, which have no refinement mapping.
pub(crate) fn not_tied<'a>(names: impl Iterator<Item = &'a str>) -> Option<String> {
    let names = Vec::from_iter(names).join(", ");
    (!names.is_empty()).then(|| format!("Not tied to the code by a refinement mapping: {names}."))
}

impl Attempt {
    pub(crate) fn status(&self) -> Status {
        self.proof.as_ref().map_or(Status::Truncated, status_of)
    }

    pub(crate) fn verdict(&self) -> &'static str {
        match self.status() {
            Status::Fine => "proved",
            Status::Truncated => "undecided",
            Status::Differs | Status::Panicked => "refuted",
        }
    }

    /// Why it is not proved, with a sentence for each of the first open obligations. Refuted
    /// obligations come first.
    pub(crate) fn reasons(&self, locator: &dyn Locate) -> Vec<String> {
        let Some(proof) = &self.proof else {
            return vec!["The run ended before this proof.".to_owned()];
        };
        let mut open: Vec<_> = proof.open().collect();
        open.sort_by_key(|it| !matches!(it.answer, Answer::Broken(_)));
        let mut reasons: Vec<_> =
            open.iter().take(MOST_LISTED).map(|it| self.reason(it, locator)).collect();
        let others = open.len() - reasons.len();
        reasons.extend((others > 0).then(|| format!("{others} more obligations are open.")));
        reasons
    }

    fn reason(
        &self,
        Obligation { action, statement, answer }: &Obligation,
        locator: &dyn Locate,
    ) -> String {
        let guard = self.theorem.action_location(action);
        let guard = guard.map(|at| format!(" (guard at {}:{})", at.file(), at.line()));
        let action = format!("action \"{action}\"{}", guard.unwrap_or_default());
        let stated = locator.definition(self.family, statement).map(|at| format!(" ({at})"));
        let stated = format!("\"{statement}\"{}", stated.unwrap_or_default());
        match answer {
            Answer::Undecided(why) if *statement == POSSIBLE => {
                format!("The {action} is not shown to be possible: {why}.")
            }
            Answer::Undecided(why) => {
                format!("It is not decided whether the {action} keeps {stated}: {why}.")
            }
            Answer::Broken(_) | Answer::Proved => format!("The {action} can break {stated}."),
        }
    }

    /// Prints the verdict, the reasons, and the command that shows more.
    pub(super) fn write(
        &self,
        locator: &dyn Locate,
        width: usize,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let name = self.theorem.name;
        writeln!(out, "  The theorem {name} ({}) is {}.", self.family, self.verdict())?;
        for reason in self.reasons(locator) {
            writeln!(out, "    {}", wrap_whole(&reason, width.saturating_sub(4)).join("\n    "))?;
        }
        writeln!(out, "  {} prove {name}\n", program())
    }
}

/// Names the theorems by their verdicts. Unless `covers_the_code`, the checks that connect theorems
/// and code have not all passed.
pub(super) fn write(
    attempts: &[Attempt],
    covers_the_code: bool,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let proved = if covers_the_code {
        format!("Proved for any number of replicas ({} prove)", program())
    } else {
        "Proved for the abstract protocol only, which the code may not refine".to_owned()
    };
    for (status, heading) in [
        (Status::Fine, &*proved),
        (Status::Truncated, "Theorems that are not decided"),
        (Status::Differs, "✗ Refuted"),
    ] {
        let names = attempts.iter().filter(|it| it.status() == status).map(|it| it.theorem.name);
        let names: Vec<_> = names.collect();
        if !names.is_empty() {
            writeln!(out)?;
            for line in wrap_whole(&format!("{heading}: {}", names.join(", ")), width) {
                writeln!(out, "{}", styled(Tone::of(status), &line))?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undecided_theorem_exits_with_3_and_an_empty_one_with_1() {
        let code = |statement, answer| {
            status_of(&Proof { obligations: vec![Obligation { action: "a", statement, answer }] })
                .exit_code()
        };
        let undecided = || Answer::Undecided("too large".to_owned());
        assert_eq!(
            [code("s", Answer::Proved), code("s", undecided()), code(POSSIBLE, undecided())],
            [0, 3, 1]
        );
    }
}
