//! `check prove`: proves the theorems, which hold for any number of replicas, and prints their
//! statements.

mod counterexample;
mod trial;

use std::io::{IsTerminal, Write, stdout};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::Args;
use holdfast_prove::induction::{Answer, Obligation, POSSIBLE};
use holdfast_prove::theorem::{Proof, Theorem};

use super::Limits;
use crate::catalog::{AnyProtocol, AnyScenario, program, protocols};
use crate::error::Failure;
use crate::files::{self, failed};
use crate::report::{Fitted, Tone, styled, width, wrap_whole};
use crate::run::stages::theorems::{not_tied, status_of};
use crate::verdict::Status;
use counterexample::{draw_it, print_counterexample};
use holdfast_text::seconds;
use holdfast_text::unknown;

/// Options of `check prove`.
#[derive(Args, Debug)]
pub struct Prove {
    /// The theorem to prove. Its statements and the safeguards that it needs are printed too
    /// [default: prove all theorems].
    theorem: Option<String>,
    /// Removes a safeguard or an assumption from the theorem, and shows a step that breaks the
    /// proof without it.
    #[arg(long, value_name = "SAFEGUARD", requires = "theorem")]
    without: Option<String>,
    /// Before the proof, evaluates the theorem's statements in the reachable states of small
    /// clusters. A false statement is refuted with a trace. If a statement is true there but cannot
    /// be proved, the invariant is too weak and needs a further statement.
    #[arg(long = "try", requires = "theorem", conflicts_with = "without")]
    tries: bool,
    /// Writes the proof obligations of each theorem to an SMT-LIB 2 file in this folder, so that
    /// another solver can confirm them.
    #[arg(long, value_name = "DIR", conflicts_with = "theorem")]
    smtlib: Option<PathBuf>,
    /// Prints the theorem's formulas, and every fact of a counterexample instead of only the
    /// relevant facts.
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    limits: Limits,
}

/// The result and duration of a proof attempt.
struct Tried {
    proof: Proof,
    took: Duration,
}

fn tried(theorem: &'static Theorem, threads: usize) -> Tried {
    let begun = Instant::now();
    let proof = theorem.prove(None, threads);
    Tried { proof, took: begun.elapsed() }
}

fn theorems(protocols: &[AnyProtocol]) -> Vec<&'static Theorem> {
    protocols.iter().flat_map(|protocol| protocol.theorems.iter().copied()).collect()
}

/// The protocol that a theorem is about.
fn protocol_of<'a>(protocols: &'a [AnyProtocol], theorem: &Theorem) -> Option<&'a AnyProtocol> {
    protocols.iter().find(|protocol| protocol.theorems.iter().any(|of| of.name == theorem.name))
}

impl Prove {
    pub(super) fn execute(self, out: &mut dyn Write) -> Result<Status, Failure> {
        let out = &mut Fitted::new(out, stdout().is_terminal());
        let protocols = protocols();
        let threads = self.limits.of_a_question().threads;
        let all = theorems(&protocols);
        if let Some(folder) = &self.smtlib {
            return write_smtlib(&all, folder, out);
        }
        let Some(name) = &self.theorem else {
            return prove_all(&protocols, self.all, threads, out);
        };
        let theorem = *all.iter().find(|theorem| theorem.name == name).ok_or_else(|| {
            Failure::Usage(unknown("theorem", name, all.iter().map(|theorem| theorem.name)))
        })?;
        let Some(safeguard) = &self.without else {
            let tried =
                if self.tries { trial::try_it(&protocols, theorem, out)? } else { Status::Fine };
            if self.all {
                writeln!(out, "{}", theorem.notation())?;
            }
            let proved = explain(theorem, self.all, threads, out)?;
            write_untied(&protocols, &[theorem], out)?;
            return Ok(if tried == Status::Fine { proved } else { tried });
        };
        if !theorem.safeguards().contains(&&**safeguard) {
            let known = theorem.safeguards().into_iter();
            return Err(Failure::Usage(unknown("safeguard", safeguard, known)));
        }
        let title = format!("{} without {safeguard}", theorem.name);
        writeln!(out, "{}", styled(Tone::Loud, &title))?;
        let Some(found) = theorem.refuted(safeguard, threads) else {
            writeln!(
                out,
                "No small counterexample was found, so the proof may not need this safeguard."
            )?;
            return Ok(Status::Differs);
        };
        broken([&found], self.all, out)?;
        self.reachable(&protocols, theorem, safeguard, out)
    }

    /// Prints the counterexample of a scenario without `safeguard`, which shows that the real code
    /// needs the safeguard too.
    fn reachable(
        &self,
        protocols: &[AnyProtocol],
        theorem: &Theorem,
        safeguard: &str,
        out: &mut dyn Write,
    ) -> Result<Status, Failure> {
        let mut entries =
            protocol_of(protocols, theorem).into_iter().flat_map(AnyProtocol::entries);
        // An assumption about the environment cannot be switched off in the protocol, so its
        // scenario is found by name.
        let lacks_it = |entry: &&AnyScenario| {
            entry.without() == [safeguard] || entry.name.strip_prefix("without-") == Some(safeguard)
        };
        let Some(entry) = entries.find(lacks_it) else { return Ok(Status::Fine) };
        writeln!(
            out,
            "Without the safeguard, the real protocol fails too. This trace begins in its initial state:\n"
        )?;
        counterexample::reached(entry, &self.limits, out)
    }
}

fn write_smtlib(all: &[&Theorem], folder: &Path, out: &mut dyn Write) -> Result<Status, Failure> {
    std::fs::create_dir_all(folder).map_err(failed("making", folder))?;
    for theorem in all {
        let file = folder.join(format!("{}.smt2", theorem.name));
        files::write(&file, &theorem.smtlib())?;
        writeln!(out, "{}: written", file.display())?;
    }
    writeln!(
        out,
        "A theorem is confirmed if a solver answers `unsat` to every query in its file."
    )?;
    Ok(Status::Fine)
}

fn prove_all(
    protocols: &[AnyProtocol],
    shows_all: bool,
    threads: usize,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let (begun, all) = (Instant::now(), &theorems(protocols));
    let mut status = Status::Fine;
    for theorem in all {
        let tried = tried(theorem, threads);
        let sign = if tried.proof.is_complete() {
            styled(Tone::Good, "✓")
        } else {
            status = status.max(status_of(&tried.proof));
            styled(Tone::Bad, "✗")
        };
        let name = styled(Tone::Loud, theorem.name);
        writeln!(out, "{sign} {name} ({}): {}", seconds(tried.took), theorem.sentence)?;
        if !tried.proof.is_complete() {
            broken(tried.proof.open(), shows_all, out)?;
        }
    }
    let said = match status {
        Status::Fine => {
            "Each theorem is proved for its abstract protocol with any number of replicas"
        }
        Status::Truncated | Status::Differs | Status::Panicked => "Not everything is proved",
    };
    writeln!(out, "\n{said} ({}).", seconds(begun.elapsed()))?;
    write_untied(protocols, all, out)?;
    writeln!(out)?;
    if let Some(theorem) = all.first() {
        let check = program();
        writeln!(out, "  {check} prove {}  list its statements and safeguards", theorem.name)?;
    }
    Ok(status)
}

fn write_untied(
    protocols: &[AnyProtocol],
    theorems: &[&Theorem],
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let untied = protocols
        .iter()
        .flat_map(|protocol| crate::run::stages::theorems::untied(protocol, theorems));
    if let Some(said) = not_tied(untied) {
        writeln!(out, "{}", styled(Tone::Open, &said))?;
    }
    Ok(())
}

/// Proves a theorem, and prints its statements and the safeguards that it needs.
fn explain(
    theorem: &'static Theorem,
    shows_all: bool,
    threads: usize,
    out: &mut dyn Write,
) -> Result<Status, Failure> {
    let tried = tried(theorem, threads);
    writeln!(out, "{}", styled(Tone::Loud, theorem.sentence))?;
    let statements = theorem.statements();
    write_statements(theorem, out)?;
    if !theorem.safeguards().is_empty() {
        writeln!(out, "\nThe proof needs these safeguards. To see how it fails without one, run:")?;
    }
    for safeguard in theorem.safeguards() {
        writeln!(out, "  {} prove {} --without {safeguard}", program(), theorem.name)?;
    }
    writeln!(out, "\nTo see the formulas, run:\n  {} prove {} --all", program(), theorem.name)?;
    if !theorem.left_out().is_empty() {
        writeln!(out, "\nThe theorem does not cover: {}.", theorem.left_out().join("; "))?;
    }
    writeln!(out)?;
    if tried.proof.is_complete() {
        let (steps, took) = (tried.proof.obligations.len() / statements.len(), seconds(tried.took));
        let said = format!(
            "Proved in {took}: each of the {steps} actions preserves all {} statements.",
            statements.len()
        );
        writeln!(out, "{}", styled(Tone::Good, &said))?;
        return Ok(Status::Fine);
    }
    broken(tried.proof.open(), shows_all, out)?;
    Ok(status_of(&tried.proof))
}

/// Prints the terms of a theorem with their definitions, and then its statements under their
/// headings.
fn write_statements(theorem: &Theorem, out: &mut dyn Write) -> Result<(), Failure> {
    let item = |text: &str| wrap_whole(text, width().saturating_sub(4)).join("\n    ");
    let terms = theorem.terms();
    if !terms.is_empty() {
        writeln!(out, "\nThe statements below use these terms:")?;
    }
    for (term, definition) in terms {
        writeln!(out, "  {}", item(&format!("{term}: {definition}")))?;
    }
    writeln!(
        out,
        "\nThe proof shows that these statements hold initially and after every action."
    )?;
    for (heading, statements) in theorem.sections() {
        writeln!(out, "\n{}", styled(Tone::Loud, &format!("{heading}:")))?;
        for statement in statements {
            writeln!(out, "  {}", item(statement))?;
        }
    }
    Ok(())
}

/// Prints the steps that break a statement, and a diagram of the first one.
fn broken<'a>(
    open: impl IntoIterator<Item = &'a Obligation>,
    all: bool,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let mut is_first = true;
    for Obligation { action, statement, answer } in open {
        let said = match *statement {
            POSSIBLE => {
                format!("✗ \"{action}\" is not shown to be possible, so the proof may be vacuous")
            }
            _ => format!("✗ After \"{action}\", this need not hold: {statement}"),
        };
        writeln!(out, "{}", styled(Tone::Bad, &said))?;
        match answer {
            Answer::Broken(found) => {
                print_counterexample(found, all, out)?;
                if is_first {
                    writeln!(out, "{}", draw_it(found, statement))?;
                }
                is_first = false;
            }
            Answer::Undecided(why) => writeln!(out, "  undecided: {why}")?,
            Answer::Proved => {}
        }
    }
    Ok(())
}
