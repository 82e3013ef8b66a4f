//! Prints the diagnosis of a failure: the step that went wrong, the handler that took it, and the
//! check that failed.

use holdfast_cluster::diagnosis::{Diagnosis, FirstWrong, StepReport, StuckReplica, Trigger};
use holdfast_contract::protocol::SyncPolicy;

use super::wrap_whole;
use crate::outcome::differences::{Difference, Gravity};
use crate::outcome::locate::{Handler, Locate};
use crate::verdict::Kind;

/// The length at which a message, such as a snapshot, is truncated.
const LONGEST_MESSAGE: usize = 240;
/// The number of steps of a round that are shown.
const LONGEST_ROUND: usize = 14;
/// The indentation of a value after its label.
const LABEL: usize = 13;

/// A difference with its diagnosis.
pub(crate) struct Diagnosed<'a> {
    difference: &'a Difference<'a>,
    diagnosis: Diagnosis,
    locator: &'a dyn Locate,
}

impl<'a> Diagnosed<'a> {
    pub(crate) fn of(difference: &'a Difference<'a>, locator: &'a dyn Locate) -> Self {
        Self { difference, diagnosis: difference.diagnosis(), locator }
    }

    /// What was found, and what was claimed.
    pub(crate) fn headline(&self) -> String {
        self.difference.headline(&self.diagnosis)
    }

    /// Whether the check failed on a step that it tried itself, and not on one of the trace.
    pub(crate) const fn is_of_a_probe(&self) -> bool {
        !self.diagnosis.probes.is_empty()
    }

    /// The step that the check objected to: the last probe, or else the first wrong step, or else
    /// the last step of the trace.
    fn culprit(&self) -> Option<&StepReport> {
        let first_wrong = self.diagnosis.first_wrong.as_ref().map(|it| &it.step);
        self.diagnosis.probes.last().or(first_wrong).or(self.diagnosis.step.as_ref())
    }

    fn handlers(&self, step: &StepReport) -> Vec<Handler> {
        self.locator.handlers(self.difference.entry.protocol, &step.trigger)
    }

    /// The handlers of the step that the check objected to.
    pub(crate) fn culprit_handlers(&self) -> Vec<Handler> {
        self.culprit().map(|step| self.handlers(step)).unwrap_or_default()
    }

    /// The file and line of the check that objected, or of the panic.
    pub(crate) fn check(&self) -> Option<String> {
        let (protocol, Diagnosis { objection, panic, .. }) =
            (self.difference.entry.protocol, &self.diagnosis);
        let Some(judged) = self.difference.judged else { return panic.clone() };
        if !self.difference.gravity.is_violation() {
            None
        } else if judged.statement.kind == Kind::Foundation {
            self.locator.function(protocol, "machine", "is_obsolete")
        } else if let Some(objection) = objection {
            Some(objection.location.clone())
        } else if self.difference.gravity == Gravity::Proof {
            self.locator.path(protocol, "proof/refinement")
        } else {
            self.locator.definition(protocol, judged.statement.name)
        }
    }

    /// The handler and the check in one sentence, if either is known.
    pub(crate) fn in_short(&self) -> Option<String> {
        let handler =
            self.culprit_handlers().first().map(|it| format!("Handler: {}.", described(it)));
        let expected =
            self.diagnosis.objection.as_ref().map(|it| format!(". Expected: {}", it.expected));
        let what = if self.difference.judged.is_some() { "Check" } else { "Panic" };
        let check = self.check().map(|at| format!("{what}: {at}{}.", expected.unwrap_or_default()));
        let parts: Vec<_> = handler.into_iter().chain(check).collect();
        (!parts.is_empty()).then(|| parts.join(" "))
    }

    /// The whole diagnosis, in lines of `width` characters. It is empty, or ends with a line break.
    pub(crate) fn in_full(&self, width: usize) -> String {
        let Diagnosis { step, first_wrong, probes, round, stuck, objection, panic, advice } =
            &self.diagnosis;
        let mut text = Text { lines: String::new(), width };
        if let Some(FirstWrong { number, property, reason, step }) = first_wrong {
            text.line(2, &format!("The first wrong step is step {number}, at {}:", step.replica));
            self.describe(step, &mut text);
            let reason = reason.as_ref().map(|it| format!(" ({it})")).unwrap_or_default();
            text.labelled("Violates", &format!("{property}{reason}"));
        } else if let Some(step) = step.as_ref().filter(|_| probes.is_empty()) {
            text.line(2, &format!("The last step of a handler, at {}:", step.replica));
            self.describe(step, &mut text);
        }
        for probe in probes {
            text.line(2, &format!("The check tried this step on a copy of {}:", probe.replica));
            self.describe(probe, &mut text);
        }
        self.describe_round(round, stuck, &mut text);
        let check = self.check().filter(|_| self.difference.judged.is_some());
        if let Some(check) = check.filter(|_| advice.is_empty()) {
            text.labelled("Check", &check);
        }
        if let Some(objection) = objection {
            text.labelled("Expected", &objection.expected);
        }
        if let Some(panic) = panic {
            text.labelled("Panic", panic);
        }
        for sentence in advice.iter().cloned().chain(self.mapping_of_the_input()) {
            text.item(&sentence);
        }
        text.lines
    }

    /// For a step that leaves the proof, where the refinement mapping reads its message.
    fn mapping_of_the_input(&self) -> Option<String> {
        let step = self.culprit().filter(|_| self.difference.gravity == Gravity::Proof)?;
        let variant = step.trigger.variants().into_iter().next()?;
        let locations =
            self.locator.naming(self.difference.entry.protocol, "proof/refinement", &variant);
        let locations = Some(locations.join("; ")).filter(|it| !it.is_empty())?;
        Some(format!("The refinement mapping reads `{variant}` in {locations}."))
    }

    fn describe(&self, step: &StepReport, text: &mut Text) {
        for handler in self.handlers(step) {
            text.labelled("Handler", &described(&handler));
        }
        text.labelled("Input", &input(&step.trigger));
        if self.difference.judged.is_none() && effects(step).iter().all(|(_, it)| it.is_empty()) {
            return;
        }
        for (label, values) in effects(step) {
            if values.is_empty() {
                text.labelled(label, "nothing");
            }
            for (at, value) in values.iter().enumerate() {
                text.labelled(if at == 0 { label } else { "" }, value);
            }
        }
    }

    fn describe_round(&self, round: &[StepReport], stuck: &[StuckReplica], text: &mut Text) {
        let is_new = |(at, step): &(usize, &StepReport)| !round[..*at].contains(step);
        let steps: Vec<_> = round.iter().enumerate().filter(is_new).map(|(_, it)| it).collect();
        if !steps.is_empty() {
            text.line(2, "One round that brings no progress, without repeated steps:");
        } else if !stuck.is_empty()
            && self.difference.trace.is_none_or(|it| it.story.fault_free_period().is_none())
        {
            text.line(2, "No replica has a step left that could bring progress.");
        }
        for step in steps.iter().take(LONGEST_ROUND) {
            let handler = self.handlers(step).first().map(|it| format!(" ({})", described(it)));
            let done = effects(step).into_iter().filter(|(_, values)| !values.is_empty());
            let done =
                done.map(|(label, it)| format!("{} {}", label.to_lowercase(), it.join(", ")));
            let done = Some(done.collect::<Vec<_>>().join("; ")).filter(|it| !it.is_empty());
            let (handler, done) =
                (handler.unwrap_or_default(), done.as_deref().unwrap_or("ignored"));
            text.item(&format!("At {}, {}{handler}: {done}.", step.replica, input(&step.trigger)));
        }
        if steps.len() > LONGEST_ROUND {
            text.item(&format!("{} more steps follow.", steps.len() - LONGEST_ROUND));
        }
        if !stuck.is_empty() {
            text.line(2, "The running replicas at the end:");
        }
        for StuckReplica { title, fields, timers } in stuck {
            let timers = match &timers[..] {
                [] => "It has no timer armed".to_owned(),
                armed => format!("It waits for the timers {}", armed.join(", ")),
            };
            text.item(&format!("{title}: {}. {timers}.", fields.join("; ")));
        }
    }
}

fn described(Handler { rule, function, location }: &Handler) -> String {
    let rule = rule.as_ref().map(|rule| format!("rule {rule}, ")).unwrap_or_default();
    format!("{rule}`{function}` at {location}")
}

fn input(trigger: &Trigger) -> String {
    match trigger {
        Trigger::Start => "the start".to_owned(),
        Trigger::Request { from, operation, .. } => format!("the request of {from} to {operation}"),
        Trigger::Message { from, text } => format!("{} from {from}", shortened(text)),
        Trigger::Timer(timer) => format!("the timer {timer}"),
    }
}

/// Each kind of effect with its label. A kind that the step lacks has no values.
fn effects(step: &StepReport) -> [(&'static str, Vec<String>); 4] {
    let joined = |all: &[String]| Vec::from_iter((!all.is_empty()).then(|| all.join(", ")));
    let saved = step.saved.iter().map(|(sync, fields)| {
        let fields =
            if fields.is_empty() { "its durable state".to_owned() } else { fields.join(", ") };
        match sync {
            SyncPolicy::BeforeRelease => format!("{fields} (synced)"),
            SyncPolicy::Lazy => format!("{fields} (not synced)"),
        }
    });
    let sent = step.sent.iter().map(|(to, message)| format!("{} to {to}", shortened(message)));
    let replied = step.replied.iter().map(|(to, outcome)| format!("\"{outcome}\" to {to}"));
    [
        ("Changed", joined(&step.changed)),
        ("Saved", saved.collect()),
        ("Sent", sent.chain(replied).collect()),
        ("Armed", joined(&step.armed)),
    ]
}

fn shortened(message: &str) -> String {
    match message.char_indices().nth(LONGEST_MESSAGE) {
        Some((end, _)) => format!("{}…", &message[..end]),
        None => message.to_owned(),
    }
}

/// Wrapped and indented lines.
struct Text {
    lines: String,
    width: usize,
}

impl Text {
    fn hanging(&mut self, first: &str, words: &str) {
        let indent = first.chars().count();
        let lines = wrap_whole(words, self.width.saturating_sub(indent));
        self.lines += &format!("{first}{}\n", lines.join(&format!("\n{:indent$}", "")));
    }

    fn line(&mut self, indent: usize, words: &str) {
        self.hanging(&" ".repeat(indent), words);
    }

    fn item(&mut self, words: &str) {
        self.hanging("  - ", words);
    }

    fn labelled(&mut self, label: &str, value: &str) {
        let colon = if label.is_empty() { "" } else { ":" };
        self.hanging(&format!("{:LABEL$} ", format!("    {label}{colon}")), value);
    }
}
