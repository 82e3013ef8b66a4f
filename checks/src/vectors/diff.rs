//! Replays a protocol's test vectors (recorded inputs and outputs of a replica) to find where its
//! behaviour has changed, and rewrites the vectors when the user accepts the change.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_space::vectors::case::{Input, names, with_lines};
use holdfast_space::vectors::encoding::{self, Change as Encoded, Encoding};
use holdfast_space::vectors::random::Runs;
use holdfast_space::vectors::replay::{Change, Halt, replay};
use holdfast_space::vectors::{Case, Specification, choose};

use super::protocols::Specified;
use super::rules::Rule;
use super::words;
use crate::error::Failure;
use crate::explore::silently;
use crate::outcome::differences::Gravity;
use crate::verdict::Status;

/// The number of kinds of changed steps that a summary lists for one protocol.
const MOST_LISTED: usize = 10;

/// The result of replaying the vectors of one protocol.
#[derive(Clone, Debug)]
pub(crate) struct BehaviourDiff {
    pub(crate) protocol: &'static str,
    /// The numbers of recorded cases and steps.
    pub(crate) cases: usize,
    pub(crate) steps: usize,
    /// One example for each kind of change.
    pub(crate) changed: Vec<ChangedStep>,
    /// A sentence for each changed encoding.
    pub(crate) encodings: Vec<String>,
    /// Whether this run has rewritten the vectors.
    pub(crate) is_accepted: bool,
}

/// The first step of a case that differs from its record.
#[derive(Clone, Debug)]
pub(crate) struct ChangedStep {
    pub(crate) sentence: String,
    /// The file and line of the step.
    pub(crate) location: String,
    /// The number of cases with a similar change.
    pub(crate) cases: usize,
    pub(crate) is_panic: bool,
}

impl BehaviourDiff {
    pub(crate) fn is_empty(&self) -> bool {
        self.changed.is_empty() && self.encodings.is_empty()
    }

    /// What the differences mean, unless there are none or they are accepted.
    pub(crate) fn gravity(&self) -> Option<Gravity> {
        let panics = self.changed.iter().any(|it| it.is_panic);
        (!self.is_empty() && !self.is_accepted).then_some(if panics {
            Gravity::Panic
        } else {
            Gravity::Behaviour
        })
    }

    pub(crate) fn status(&self) -> Status {
        self.gravity().map_or(Status::Fine, |it| {
            if it == Gravity::Panic { Status::Panicked } else { Status::Differs }
        })
    }

    /// The differences, a sentence or two for each.
    pub(crate) fn sentences(&self) -> Vec<String> {
        let step = |ChangedStep { sentence, location, cases, .. }: &ChangedStep| match cases
            .saturating_sub(1)
        {
            0 => format!("{sentence} See {location}."),
            1 => format!("{sentence} See {location}, and 1 more case."),
            more => format!("{sentence} See {location}, and {more} more cases."),
        };
        let mut ordered = Vec::from_iter(&self.changed);
        ordered.sort_by_key(|it| !it.is_panic);
        let mut sentences = Vec::from_iter(ordered.into_iter().take(MOST_LISTED).map(step));
        let others = self.changed.len() - sentences.len();
        sentences.extend(
            (others > 0)
                .then(|| format!("--format json lists {others} more kinds of changed steps.")),
        );
        sentences.extend(self.encodings.iter().cloned());
        let wire = "Nodes of earlier releases cannot read a new or changed encoding, so the wire version has to rise.";
        sentences.extend((!self.encodings.is_empty()).then(|| wire.to_owned()));
        sentences
    }
}

/// The number of random runs in which `--accept` looks for new behaviour. `seed-faults --vectors`
/// has looked in these and more.
const RUNS: u64 = 1_000;

impl Specified {
    /// Replays the vectors below `root`.
    pub(crate) fn diff(&self, root: &Path) -> Result<BehaviourDiff, Failure> {
        let (specification, cases) = ((self.specification)(), self.cases(root)?);
        let changed = with_lines(&cases).filter_map(|(line, case)| {
            Some((line, case, silently(|| replay(&specification, case)).change?))
        });
        let mut changed: Vec<_> = changed.collect();
        // The shortest example stands for each kind of change.
        changed.sort_by_key(|(_, case, change)| {
            (specification.section(&case.header.section), change.step)
        });
        let rules = if changed.is_empty() { Vec::new() } else { self.rules(root, &specification)? };
        let (mut steps, mut kinds) = (Vec::<ChangedStep>::new(), BTreeMap::new());
        for (line, case, change) in changed {
            let (step, kind) = self.changed_step(&rules, line, case, &change);
            let at = *kinds.entry(kind).or_insert_with(|| {
                steps.push(step);
                steps.len() - 1
            });
            steps[at].cases += 1;
        }
        if cases.is_empty() {
            let (sentence, location) =
                ("No case is recorded.".to_owned(), self.cases_file().display().to_string());
            steps.push(ChangedStep { sentence, location, cases: 0, is_panic: false });
        }
        Ok(BehaviourDiff {
            protocol: self.protocol,
            cases: cases.len(),
            steps: cases.iter().map(|case| case.steps.len()).sum(),
            changed: steps,
            encodings: self.changed_encodings(&specification, &self.encodings(root)?),
            is_accepted: false,
        })
    }

    /// Whether the code differs from the vectors below `root`, as far as there are any.
    ///
    /// # Errors
    /// If a file cannot be read or understood.
    pub fn differs(&self, root: &Path) -> Result<bool, Failure> {
        let diff = self.diff(root)?;
        Ok(diff.cases > 0 && !diff.changed.is_empty()
            || !diff.encodings.is_empty() && !self.encodings(root)?.is_empty())
    }

    /// A change in the case that begins at `line`. The text is the same for similar changes.
    fn changed_step(
        &self,
        rules: &[Rule],
        line: usize,
        case: &Case,
        change: &Change,
    ) -> (ChangedStep, String) {
        let location = format!("{}:{}", self.cases_file().display(), line + 1 + change.step);
        let is_panic = matches!(change.today, Err(Halt::Panicked(_)));
        let changed = |sentence| ChangedStep { sentence, location, cases: 0, is_panic };
        let Some(step) = case.steps.get(change.step) else {
            let sentence = format!("Case {} has no steps.", case.header.case);
            return (changed(sentence.clone()), sentence);
        };
        let (what, kind) = match &change.today {
            Ok(today) => words::difference(&step.output, today),
            Err(Halt::Impossible(why)) => {
                (format!("the step is no longer possible, because {why}"), why.clone())
            }
            Err(Halt::Panicked(message)) => {
                (format!("now panics with \"{message}\""), "panic".to_owned())
            }
        };
        let own =
            Vec::from_iter(rules.iter().filter(|rule| rule.is_for(&step.input) == Some(true)));
        // If several rules handle this input, use the recorded one.
        let rule = own
            .iter()
            .find(|rule| step.rules.contains(&rule.number))
            .or(own.first().filter(|_| own.len() == 1));
        let input = words::input(case, change.step);
        let heading = rule.map_or_else(
            || format!("On {input}"),
            |rule| format!("Rule {}, on {input}", rule.number),
        );
        let kind = if matches!(step.input, Input::Request { .. }) {
            kind
        } else {
            format!("{heading} {kind}")
        };
        (changed(format!("{heading}: {what}.")), kind)
    }

    /// A sentence for each message, request or reply whose encoding has changed.
    fn changed_encodings(
        &self,
        specification: &Specification,
        recorded: &[Encoding],
    ) -> Vec<String> {
        let mut sentences = BTreeMap::new();
        for change in encoding::changes(specification, recorded) {
            let (name, sentence) = match change {
                Encoded::NewMessage(name) => {
                    (name.to_owned(), format!("The message {name} is new."))
                }
                // Names are not part of the wire format. A changed name shows up in the cases.
                Encoded::Changed(at, Some(today)) if today.bytes == recorded[at].bytes => continue,
                Encoded::Changed(at, today) => {
                    let old = &recorded[at];
                    let name = Some(Vec::from_iter(names(&old.value)).join(" "))
                        .filter(|it| !it.is_empty());
                    let name = name.unwrap_or_else(|| format!("{:?}", old.r#type));
                    let before = words::shortened(old.bytes.clone());
                    let now = today.map_or("it no longer exists".to_owned(), |it| {
                        format!("it is now {}", words::shortened(it.bytes))
                    });
                    let location = format!("{}:{}", self.encodings_file().display(), at + 1);
                    (
                        name.clone(),
                        format!(
                            "The encoding of {name} changed: {location} was {before}, and {now}."
                        ),
                    )
                }
            };
            sentences.entry(name).or_insert(sentence);
        }
        sentences.into_values().collect()
    }

    /// Records what the code does today. Cases keep their inputs as far as these are still
    /// possible, and new kinds of inputs and messages get new cases. Returns a sentence about that.
    pub(crate) fn accept(&self, root: &Path) -> Result<String, Failure> {
        let (specification, recorded) = ((self.specification)(), self.cases(root)?);
        let mut cases = Vec::from_iter(
            recorded.iter().map(|case| silently(|| replay(&specification, case)).case),
        );
        let changed = cases.iter().zip(&recorded).filter(|(today, before)| today != before).count();
        let steps = |cases: &[Case]| cases.iter().map(|case| case.steps.len()).sum::<usize>();
        let lost = match steps(&recorded) - steps(&cases) {
            0 => String::new(),
            lost => format!(
                " {lost} steps are no longer possible, and were dropped. `seed-faults --vectors` looks for cases to replace them."
            ),
        };
        cases.retain(|case| !case.steps.is_empty());
        let mut new =
            silently(|| choose::for_new_behaviour(&Runs::new(&specification), 0..RUNS, &cases));
        let rules = self.rules(root, &specification)?;
        for case in &mut new {
            // Only `seed-faults --vectors` can see which further rules a step runs.
            for step in &mut case.steps {
                let own = Vec::from_iter(
                    rules.iter().filter(|rule| rule.is_for(&step.input) == Some(true)),
                );
                step.rules
                    .extend(own.first().filter(|_| own.len() == 1).map(|rule| rule.number.clone()));
            }
            case.update_header(&specification);
        }
        let added = new.len();
        choose::append(&mut cases, new);
        self.record(root, &specification, &cases)?;
        Ok(format!(
            "Accepted in {}: {changed} cases changed, and {added} are new.{lost}",
            self.cases_file().display()
        ))
    }
}
