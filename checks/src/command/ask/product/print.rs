//! Prints the parts of an answer that only a database product has.

use std::collections::BTreeSet;
use std::io::Write;

use holdfast_cluster::consistency::Guarantee;
use holdfast_databases::ask::arguments::ACCEPT;
use holdfast_databases::ask::{Deciding, Deployment, printed, quoted};
use holdfast_scenarios::decision::advice::{Cure, Search};
use serde_json::{Value, json};

use crate::ask::Answer;
use crate::ask::guarantee::{ClientGuarantee, in_protocol};
use crate::catalog::program;
use crate::command::ask::guarantee::KEPT;
use crate::command::ask::print::answer::{broken, put, width};
use crate::command::ask::print::{self, Part, Report};
use crate::error::Failure;
use crate::report::{Tone, wrap};
use crate::verdict::{Statement, Status};

/// The number of settings that are named as not understood.
const MOST_UNKNOWN: usize = 12;

impl print::Deployment for Deployment<'_> {
    fn has_added_flags(&self) -> bool {
        Self::has_added_flags(self)
    }

    fn depends_on_gaps(&self, name: &str) -> bool {
        let gaps = self.basis.gaps.as_ref();
        gaps.is_some_and(|it| {
            it.certain.iter().all(|it| in_protocol(it, self.protocol.name) != name)
        })
    }

    fn withholds(&self, name: &str) -> bool {
        !self.not_understood.is_empty() && !self.is_accepted
            || self.basis.gaps.is_some()
            || self.is_unfinished
            || known_bug(self, name).is_some()
    }

    fn cure(&self, search: &Search<'_>) -> Option<Cure> {
        Self::cure(self, search)
    }

    fn write(
        &self,
        part: Part<'_>,
        report: &Report<'_>,
        out: &mut dyn Write,
    ) -> Result<(), Failure> {
        match part {
            Part::Replaced => {
                self.basis.replaced.iter().try_for_each(|it| put(out, Tone::Open, it))
            }
            Part::Causes => causes(self, out),
            Part::Depends(statement, answer) => depends(self, report, statement, answer, out),
            Part::KnownBug => {
                let mut kept = report.asked.iter().filter(|name| report.decision.holds(name));
                let Some(bug) = kept.find_map(|name| known_bug(self, name)) else { return Ok(()) };
                put(
                    out,
                    Tone::Open,
                    &format!("{bug} To ask only about the design, add --{ACCEPT}."),
                )
            }
            Part::Deciding => deciding(self, report, out),
            Part::Grounds(status, cured) => {
                exit_code(report, status, out)?;
                not_understood(self, report, out)?;
                if let Some(gaps) = self.basis.gaps.as_ref().filter(|it| !it.skipped.is_empty()) {
                    put(out, Tone::Open, &format!("Skipped: {}.", listed(report, &gaps.skipped)))?;
                }
                cured.map_or(Ok(()), |cured| recipe(self, cured, out))
            }
            Part::AskAgain => ask_again(self, out),
        }
    }

    fn fill_in(&self, answer: &mut Value, report: &Report<'_>) {
        answer["modelled"] = json!(self.basis.modelled());
        answer["rests_on"] = self.basis.json();
        answer["deciding_settings"] =
            deciding_settings(self, report).iter().map(Deciding::json).collect();
        answer["not_understood"] = json!(self.not_understood);
        answer["known_bug"] = json!(report.asked.iter().find_map(|name| known_bug(self, name)));
    }
}

/// A known bug of the release that can violate `name`, unless the user has accepted the release.
fn known_bug(of: &Deployment<'_>, name: &str) -> Option<&'static str> {
    of.bug_in_reads.filter(|_| Guarantee::called(name).is_some() && !of.is_accepted)
}

/// The settings on which the guarantees depend that are answered with *yes*.
fn deciding_settings(of: &Deployment<'_>, report: &Report<'_>) -> Vec<Deciding> {
    let kept = Vec::from_iter(report.asked.iter().copied().filter(|it| report.answer(it).is_yes()));
    if kept.is_empty() { Vec::new() } else { of.deciding(&kept) }
}

/// Prints the deciding settings of a *yes* about a product, grouped by the query that confirms
/// them.
fn deciding(of: &Deployment<'_>, report: &Report<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let (all, mut queries) = (deciding_settings(of, report), BTreeSet::new());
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
    let kept = ClientGuarantee::Kept.property(report.protocol.name);
    let is_yes = report.answer(kept).is_yes();
    let is_asked = report.asked.contains(&kept);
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

/// Prints the lines of files that lose writes.
fn causes(of: &Deployment<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    match of.basis.causes.as_deref() {
        None => Ok(()),
        Some([]) => {
            let scope = of.basis.weakest().map(|it| format!(" for {it}"));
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
    of: &Deployment<'_>,
    report: &Report<'_>,
    statement: &Statement,
    answer: Option<&Answer<'_>>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let Some(gaps) = &of.basis.gaps else { return Ok(()) };
    let known = known(of, report, statement, answer).filter(|_| gaps.may_be_usual);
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
    of: &Deployment<'_>,
    report: &Report<'_>,
    statement: &Statement,
    answer: Option<&Answer<'_>>,
) -> Option<String> {
    let (words, update) = (report.words, of.product.words.update);
    let is_violated = report.decision.is_violated(statement.name);
    let servers = match &*words.follower {
        _ if of.basis.is_alone() => "on a single server".to_owned(),
        follower @ ("standby" | "replica" | "secondary") if is_violated => {
            format!("if there is a {follower}")
        }
        _ => "in a typical cluster".to_owned(),
    };
    let is_of_writes = statement.name == ClientGuarantee::Kept.property(report.protocol.name);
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
fn ask_again(of: &Deployment<'_>, out: &mut dyn Write) -> Result<(), Failure> {
    let Some(gaps) = &of.basis.gaps else { return Ok(()) };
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

/// Prints every step that a cure takes, and the command that tries these steps on servers.
fn recipe(of: &Deployment<'_>, cure: &Cure, out: &mut dyn Write) -> Result<(), Failure> {
    let Some(recipe) = &cure.recipe else { return Ok(()) };
    // Names of standbys are the user's text.
    let settings: String = cure.settings.iter().map(|line| format!(" {}", quoted(line))).collect();
    writeln!(out, "\nThe recipe:\n{recipe}To try it on servers:")?;
    Ok(writeln!(out, "  {} reenact {}{settings} --rounds 50\n", program(), of.product.name)?)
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
fn not_understood(
    of: &Deployment<'_>,
    report: &Report<'_>,
    out: &mut dyn Write,
) -> Result<(), Failure> {
    let all = &of.not_understood;
    if all.is_empty() {
        return Ok(());
    }
    let has_yes = report
        .asked
        .iter()
        .any(|name| report.decision.holds(name) && !report.misses_lost_writes(name));
    let then = match (of.is_accepted, has_yes) {
        (true, _) => "You have accepted that they do not matter",
        (false, true) => {
            "They may change the answer. If you know that they do not, add --accept-unknown"
        }
        (false, false) => "The answer is about the other settings",
    };
    put(out, Tone::Open, &format!("Not understood: {}. {then}.", listed(report, all)))
}
