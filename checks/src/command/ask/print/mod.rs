//! The output of `check ask`.

pub(super) mod answer;
mod answers;
mod json;
mod nearest;
mod scenarios;

use std::io::{IsTerminal, Write, stdout};
use std::time::{Duration, Instant};

use holdfast_cluster::consistency::Guarantee;
use holdfast_contract::settings::GivenUp;
use serde_json::Value;

use super::guarantee::{DURABILITY, says};
use super::options::{Format, Options};
use super::question::evidence;
use super::words::Words;
use crate::answer::{Answer as Verdict, Evidence};
use crate::ask::guarantee::{ClientGuarantee, is_about_lost_writes};
use crate::ask::{Answer, Subject, Subjects};
use crate::catalog::Setting;
use crate::catalog::{AnyProtocol, Configuration};
use crate::error::Failure;
use crate::explore::Resources;
use crate::report::{Fitted, Tone, styled};
use crate::verdict::{Kind, Statement, Status};
use holdfast_scenarios::decision::Decision;
use holdfast_scenarios::decision::advice::{Cure, Search};

/// The deployment of a database product that a question is about.
pub(super) trait Deployment {
    /// Whether the user has added flags of the protocol.
    fn has_added_flags(&self) -> bool;
    /// Whether the answer about the property `name` depends on facts that the input lacks.
    fn depends_on_gaps(&self, name: &str) -> bool;
    /// Whether `name` is not decided for the product, even if it holds in the model.
    fn withholds(&self, name: &str) -> bool;
    /// Finds a change of its settings that makes a violated property hold.
    fn cure(&self, search: &Search<'_>) -> Option<Cure>;
    /// Prints one part of the text.
    fn write(
        &self,
        part: Part<'_>,
        report: &Report<'_>,
        out: &mut dyn Write,
    ) -> Result<(), Failure>;
    /// Sets its fields in the JSON of an `answer`.
    fn fill_in(&self, answer: &mut Value, report: &Report<'_>);
}

/// The parts of an answer that only a product has, in their order.
#[derive(Clone, Copy)]
#[cfg_attr(not(feature = "databases"), expect(dead_code, reason = "only products read them"))]
pub(super) enum Part<'a> {
    /// The settings of files that the command line replaces.
    Replaced,
    /// The lines of files that lose writes.
    Causes,
    /// That the answer about a guarantee depends on missing facts.
    Depends(&'a Statement, Option<&'a Answer<'a>>),
    KnownBug,
    /// The settings on which a *yes* depends.
    Deciding,
    /// The exit code, what was not understood, and the steps of a cure.
    Grounds(Status, Option<&'a Cure>),
    /// The command that states the missing facts.
    AskAgain,
}

/// The results, with the options for their output.
pub(super) struct Report<'a> {
    pub(super) decision: &'a Decision,
    pub(super) words: &'a Words,
    pub(super) protocol: &'a AnyProtocol,
    pub(super) configuration: &'a Configuration,
    /// What was read from files, and what the model leaves out.
    pub(super) notes: &'a [String],
    /// The product's deployment, if the question is about one.
    pub(super) deployment: Option<&'a dyn Deployment>,
    /// The properties that the answer and the exit code are about, the most important first.
    pub(super) asked: &'a [&'static str],
    pub(super) time_for_a_cure: Duration,
    pub(super) resources: &'a Resources,
    /// The properties with their subjects, most important first.
    pub(super) subjects: Subjects,
    /// The settings that had no effect in any scenario, each with a scenario where it has one.
    pub(super) idle: Vec<(Setting, Option<String>)>,
    pub(super) options: &'a Options,
}

/// Whether the property follows from a theorem's statements by an argument that no machine checks.
/// Guarantees are about histories, and statements about states.
fn is_on_paper(property: &str) -> bool {
    Guarantee::called(property).is_some() || property == DURABILITY
}

impl Report<'_> {
    /// The properties that the text is about. A lemma about lost writes and the invariant get one
    /// answer, which is the worse one. A violated lemma comes first, because it names the cause.
    fn printed(&self) -> Vec<&'static str> {
        let is_implicit = self.options.properties.is_empty() || self.words.product.is_some();
        let (true, [lemma, others @ .., DURABILITY]) = (is_implicit, self.asked) else {
            return self.asked.to_vec();
        };
        if !self.subjects.contains(&(lemma, Subject::Updates)) {
            return self.asked.to_vec();
        }
        let is_worse =
            self.answer(lemma).status() > self.answer(DURABILITY).status() || self.is_broken(lemma);
        [&[if is_worse { *lemma } else { DURABILITY }], others].concat()
    }

    /// What the cited theorems leave out.
    fn left_out(&self) -> Vec<&'static str> {
        let is_cited = |name| self.asked.iter().any(|it| self.decision.theorem(it) == Some(name));
        let cited = self.protocol.theorems.iter().filter(|theorem| is_cited(theorem.name));
        let mut all = Vec::new();
        for left_out in cited.flat_map(|theorem| theorem.left_out()) {
            if !all.contains(left_out) {
                all.push(*left_out);
            }
        }
        all
    }

    /// Prints the answer. The status is about the asked properties alone.
    pub(super) fn write(&self, out: &mut dyn Write) -> Result<Status, Failure> {
        let answers = self.decision.answers();
        let status = self.status();
        let nearest = self.nearest();
        if let (Some(nearest), Some(file)) = (&nearest, &self.options.svg) {
            nearest.draw_to(file)?;
        }
        if let Some(name) = &self.options.save {
            self.save(name, out)?;
            return Ok(status);
        }
        match (&nearest, self.options.format) {
            (Some(nearest), _) if self.options.mermaid => nearest.mermaid(out)?,
            (_, Format::Json) => json::write(self, &answers, status, out)?,
            (_, Format::Text) => {
                answer::write(self, &answers, status, out)?;
                if self.options.all {
                    let out = &mut Fitted::new(out, stdout().is_terminal());
                    self.everything(&answers, out)?;
                }
                if self.options.traces {
                    self.traces(out)?;
                }
                if let Some(nearest) = nearest.filter(|_| self.options.explore) {
                    return Err(self.explore(&nearest, out));
                }
            }
        }
        Ok(status)
    }

    /// The answer about the property `name`.
    pub(super) fn answer(&self, name: &str) -> Verdict {
        let (found, is_open) = (evidence(self.decision, name), self.depends_on_gaps(name));
        Verdict::of(Evidence {
            violation: found.violation.filter(|_| !is_open),
            is_limited: found.is_limited || is_open || self.is_withheld(name),
            ..found
        })
    }

    /// The asked properties that count. A usual one does not if the flags leave no client to test
    /// it.
    fn counted(&self) -> impl Iterator<Item = &'static str> {
        let is_named = !self.options.properties.is_empty();
        self.asked.iter().copied().filter(move |name| is_named || self.decision.judges(name))
    }

    fn status(&self) -> Status {
        if self.decision.found().any(|(_, judgement)| judgement.status() == Status::Panicked) {
            return Status::Panicked;
        }
        self.counted().map(|name| self.answer(name).status()).max().unwrap_or(Status::Truncated)
    }

    /// Whether the answer about `name` depends on missing information. If the answer about writes
    /// does, the other answers wait for it.
    fn depends_on_gaps(&self, name: &str) -> bool {
        let is_open = |name| self.deployment.is_some_and(|it| it.depends_on_gaps(name));
        let kept = ClientGuarantee::Kept.property(self.protocol.name);
        is_open(name) || self.asked.contains(&kept) && is_open(kept)
    }

    /// Whether the answer about `name` is *no*.
    pub(super) fn is_broken(&self, name: &str) -> bool {
        matches!(self.answer(name), Verdict::Fails(_))
    }

    /// Whether a product's reads miss lost writes, in runs that the scenarios for `name` may be too
    /// small for.
    pub(super) fn misses_lost_writes(&self, name: &str) -> bool {
        let has_one_log = !["leaderless", "multi-leader"].contains(&self.protocol.name);
        let kept = ClientGuarantee::Kept.property(self.protocol.name);
        let is_lost = self.decision.is_violated(kept) && !self.depends_on_gaps(kept);
        self.words.product.is_some() && has_one_log && is_lost && Guarantee::called(name).is_some()
    }

    /// Whether `name` is not said to hold of the product, even if it holds in the explored
    /// scenarios.
    fn is_withheld(&self, name: &str) -> bool {
        self.deployment.is_some_and(|it| it.withholds(name)) || self.misses_lost_writes(name)
    }

    /// The limit that takes `name` away under other faults than those of the question. If it is the
    /// consequence of another limit of the same setting, that one is the cause. Answers about
    /// products state their own conditions.
    fn given_up(&self, name: &str) -> Option<GivenUp> {
        let is_of_writes = |it| it == DURABILITY || is_about_lost_writes(it);
        let is_it =
            |it: &&GivenUp| it.property == name || is_of_writes(it.property) && is_of_writes(name);
        let all = self.configuration.gives_up();
        let own = all.iter().find(is_it).filter(|_| self.words.product.is_none())?;
        all.iter()
            .find(|it| it.setting == own.setting)
            .copied()
            .filter(|_| self.answer(name).is_yes())
    }

    /// Prints a `part` of the answer about a product.
    fn of_product(&self, part: Part<'_>, out: &mut dyn Write) -> Result<(), Failure> {
        self.deployment.map_or(Ok(()), |it| it.write(part, self, out))
    }

    /// Prints every property and every scenario.
    fn everything(&self, answers: &[Answer<'_>], out: &mut dyn Write) -> Result<(), Failure> {
        writeln!(out)?;
        answers::table(self, answers, out)?;
        answers::vacuous(answers, out)?;
        answers::panics(self.decision, out)?;
        self.ways(out)?;
        writeln!(out)?;
        for (workload, judgement) in self.decision.found() {
            scenarios::describe(workload, judgement, out)?;
        }
        Ok(())
    }

    /// Prints the known ways that were tried: scenarios, each with its question.
    fn ways(&self, out: &mut dyn Write) -> Result<(), Failure> {
        let tried = self.decision.ways();
        let ways: Vec<_> =
            self.protocol.entries().filter(|entry| tried.contains(entry.name)).collect();
        if !ways.is_empty() {
            let heading = "Known ways to break a guarantee that were tried";
            writeln!(out, "\n{}", styled(Tone::Loud, heading))?;
        }
        for way in ways {
            writeln!(out, "  {}\n      {}", way.name, way.question)?;
        }
        Ok(())
    }

    /// Whether the guarantee that `statement` makes is kept, as a sentence without its full stop.
    pub(super) fn says(&self, statement: &Statement, is_kept: bool) -> String {
        says(self.words, self.protocol, statement, is_kept)
    }

    /// The statement of the property called `name`.
    fn statement(&self, name: &str) -> Option<Statement> {
        let own = self
            .protocol
            .properties
            .iter()
            .chain(&self.protocol.invariants)
            .find(|statement| statement.name == name);
        let guarantee = || {
            let guarantee = Guarantee::called(name)?;
            let (name, sentence) = (guarantee.name(), guarantee.sentence());
            Some(Statement { name, sentence, kind: Kind::Guarantee })
        };
        let mut claims = self.protocol.entries().flat_map(|it| &it.claims).map(|(it, _)| *it);
        own.copied().or_else(guarantee).or_else(|| claims.find(|it| it.name == name))
    }

    /// A change that makes the violated `property` hold, if advice is wanted and one is found.
    fn cure(&self, property: &'static str) -> Option<Cure> {
        let Self { protocol, resources, options, .. } = *self;
        let violated_in = self.decision.violated_in(property).filter(|_| !options.no_advice)?;
        let until = Instant::now() + self.time_for_a_cure;
        let search = Search::new(protocol, (property, violated_in), resources, until);
        match self.deployment {
            Some(deployment) => deployment.cure(&search),
            None => search.one_setting(self.configuration),
        }
    }

    /// The rank of a property; 0 is the most important.
    fn place(&self, statement: &Statement) -> Option<usize> {
        self.subjects.iter().position(|(name, _)| *name == statement.name)
    }

    /// The subject of `statement`.
    fn subject(&self, statement: &Statement) -> Subject {
        let usual = match statement.kind {
            Kind::Guarantee => Subject::Reads,
            Kind::Liveness => Subject::End,
            Kind::Invariant | Kind::Witness | Kind::Foundation => Subject::Replicas,
        };
        self.place(statement).map_or(usual, |place| self.subjects[place].1)
    }

    /// Whether a property was asked about. Witnesses are always included.
    fn is_asked(&self, statement: &Statement) -> bool {
        let Statement { name, kind, .. } = *statement;
        kind == Kind::Witness || self.options.is_about_everything() || self.asked.contains(&name)
    }
}
