//! Reports which theorems a run has proved, refuted or left undecided.

use std::io::{self, Write};

use super::prose::paragraph;
use super::{Tone, wrap_whole};
use crate::catalog::program;
use crate::outcome::locate::Locate;
use crate::run::stages::theorems::TheoremResult;
use crate::verdict::Status;

impl TheoremResult {
    /// Prints the verdict, the reasons, and the command that shows more.
    pub(super) fn write(
        &self,
        locator: &dyn Locate,
        width: usize,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let name = self.theorem.name;
        writeln!(out, "  The theorem {name} ({}) is {}.", self.protocol, self.verdict())?;
        for reason in self.reasons(locator) {
            writeln!(out, "    {}", wrap_whole(&reason, width.saturating_sub(4)).join("\n    "))?;
        }
        writeln!(out, "  {} prove {name}\n", program())
    }
}

/// Names the theorems by their verdicts. Unless `covers_the_code`, the checks that connect theorems
/// and code have not all passed.
pub(super) fn write(
    attempts: &[TheoremResult],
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
            paragraph(Tone::of(status), &format!("{heading}: {}", names.join(", ")), width, out)?;
        }
    }
    Ok(())
}
