//! Extracts the rules of a protocol's specification from the doc comments of its handlers. Such a
//! comment looks like this:
//!
//! ```text
//! # Rule 2.5: On message `RequestVote`, unless it is recovering
//! 1. A step, which may *name* another rule, or give its number (1.3).
//!
//! # Other settings
//! - `election fenced`: how this setting changes the rules.
//! ```
//!
//! A heading that begins with `# Core rule` puts the rule on the specification's first page. In the
//! specification, each rule links to the shortest test vector that exercises it.
//! `seed-faults --rules` tests that the vectors reach every handler.

use std::collections::BTreeMap;

use crate::error::Failure;
use crate::syntax::{CORE_RULE, Function, Syntax, rule_heading};

/// Handlers that only dispatch an input to other handlers, and so need no rule.
const DISPATCHERS: [&str; 3] = ["on_message", "on_timeout", "on_request"];

/// The rules by section and number, and the differences that other settings make.
pub(super) struct Rules<'a> {
    rules: BTreeMap<(u8, u8), Rule<'a>>,
    differences: Vec<(String, &'a Function)>,
    /// The link to each rule's test vector, by rule number.
    examples: BTreeMap<String, String>,
}

struct Rule<'a> {
    title: &'a str,
    steps: Vec<String>,
    handler: &'a Function,
    is_on_first_page: bool,
}

impl<'a> Rules<'a> {
    /// Collects the rules. Each input and each handler has to have one, and each rule that is named
    /// has to exist.
    pub(super) fn of(sources: &'a Syntax) -> Result<Self, Failure> {
        let mut all =
            Self { rules: BTreeMap::new(), differences: Vec::new(), examples: BTreeMap::new() };
        for handler in &sources.functions {
            for section in handler.comment.split(String::is_empty) {
                let Some((heading, lines)) = section.split_first() else { continue };
                if heading == "# Other settings" {
                    all.differences.extend(items(lines).into_iter().map(|item| (item, handler)));
                } else if let Some((name, title)) = rule_heading(heading) {
                    let is_on_first_page = heading.starts_with(CORE_RULE);
                    let rule = Rule { title, steps: items(lines), handler, is_on_first_page };
                    let number =
                        number(name).filter(|_| !title.is_empty() && !rule.steps.is_empty());
                    if number.is_none_or(|number| all.rules.insert(number, rule).is_some()) {
                        let file = handler.file.display();
                        let said = format!(
                            "{file}: rule {name} needs a title, steps, and a number of its own"
                        );
                        return Err(Failure::Usage(said));
                    }
                }
            }
        }
        all.check_inputs(sources)?;
        all.check_references()?;
        check_handlers(sources)?;
        Ok(all)
    }

    /// Adds links to test vectors, by rule number.
    pub(super) fn with_examples(self, examples: BTreeMap<String, String>) -> Self {
        Self { examples, ..self }
    }

    fn check_inputs(&self, sources: &Syntax) -> Result<(), Failure> {
        let mut inputs = vec!["On start".to_owned(), "On request".to_owned()];
        for (of, kind) in [("Message", "message"), ("Timer", "timer")] {
            let variants = sources.find(of)?.members.iter();
            inputs.extend(variants.map(|variant| format!("On {kind} `{}`", variant.name)));
        }
        let has_rule = |input: &&String| self.rules.values().any(|of| of.title.starts_with(*input));
        match inputs.iter().find(|input| !has_rule(input)) {
            Some(input) => Err(Failure::Usage(format!(
                "an input has no rule: write \"# Rule N.M: {input}\" and its steps into the comment of its handler"
            ))),
            None => Ok(()),
        }
    }

    fn check_references(&self) -> Result<(), Failure> {
        let steps = self.rules.values().flat_map(|rule| &rule.steps);
        let texts = steps.chain(self.differences.iter().map(|(text, _)| text));
        let mut named = texts.flat_map(|text| numbers(text));
        match named.find(|named| !self.rules.contains_key(named)) {
            Some((section, rule)) => {
                Err(Failure::Usage(format!("there is no rule {section}.{rule}")))
            }
            None => Ok(()),
        }
    }

    /// Lists the rules of the first page. Fails if one of them refers to another rule by number
    /// instead of by name.
    pub(super) fn first_page(&self) -> Result<String, Failure> {
        let mut steps =
            self.rules.values().filter(|it| it.is_on_first_page).flat_map(|it| &it.steps);
        match steps.find(|step| numbers(step).next().is_some()) {
            Some(step) => {
                Err(Failure::Usage(format!("a rule of the first page has a number: {step}")))
            }
            None => Ok(self.list(|_, rule| rule.is_on_first_page)),
        }
    }

    /// Lists the rules whose number or section is in `wanted`, except those of the first page.
    pub(super) fn others(&self, wanted: &[String]) -> String {
        self.list(|(section, number), rule| {
            let names = [section.to_string(), format!("{section}.{number}")];
            !rule.is_on_first_page && names.iter().any(|name| wanted.contains(name))
        })
    }

    fn list(&self, is_wanted: impl Fn((u8, u8), &Rule<'_>) -> bool) -> String {
        let mut text = String::new();
        for ((section, number), rule) in self.rules.iter().filter(|(at, it)| is_wanted(**at, it)) {
            let example = self.examples.get(&format!("{section}.{number}"));
            let example = example.map(|link| format!(", {link}")).unwrap_or_default();
            let (title, handler) = (rule.title, rule.handler.link());
            text += &format!("- **{section}.{number}** {title} ({handler}{example})\n");
            text.extend(rule.steps.iter().map(|step| format!("  {step}\n")));
        }
        text
    }

    /// Lists how other settings change the rules. Fails if one of `settings` (a name, or a name and
    /// a value) is not described.
    pub(super) fn differences(&self, settings: &[String]) -> Result<String, Failure> {
        let is_described = |setting: &&String| {
            let heads = self.differences.iter().filter_map(|(text, _)| text.split_once("`: "));
            let mut named = heads.flat_map(|(head, _)| head.split('`').skip(1).step_by(2));
            named.any(|named| named == *setting || named.starts_with(&format!("{setting} ")))
        };
        if let Some(setting) = settings.iter().find(|setting| !is_described(setting)) {
            let said =
                format!("no comment of a handler has `{setting}` under \"# Other settings\"");
            return Err(Failure::Usage(said));
        }
        let lines = self.differences.iter().map(|(text, at)| format!("{text} ({})\n", at.link()));
        let mut lines: Vec<_> = lines.collect();
        lines.sort();
        Ok(lines.concat())
    }
}

/// Checks that each `on_*` function documents a rule, a part of a rule, or the effect of another
/// setting.
fn check_handlers(sources: &Syntax) -> Result<(), Failure> {
    let is_handler =
        |it: &&Function| it.name.starts_with("on_") && !DISPATCHERS.contains(&&*it.name);
    let has_rule = |it: &Function| {
        ["# Rule ", CORE_RULE, "Part of rule ", "# Other settings"]
            .iter()
            .any(|sign| it.comment.join(" ").contains(sign))
    };
    match sources.functions.iter().filter(is_handler).find(|it| !has_rule(it)) {
        Some(Function { name, file, .. }) => Err(Failure::Usage(format!(
            "{}: `{name}` has no rule: write \"# Rule N.M: …\" or \"Part of rule N.M.\" into its comment",
            file.display()
        ))),
        None => Ok(()),
    }
}

/// The rule numbers, such as 2.5, that `text` mentions.
fn numbers(text: &str) -> impl Iterator<Item = (u8, u8)> {
    let words = text.split(|c: char| !c.is_ascii_digit() && c != '.');
    words.filter_map(|word| number(word.trim_end_matches('.')))
}

fn number(name: &str) -> Option<(u8, u8)> {
    let (section, rule) = name.split_once('.')?;
    Some((section.parse().ok()?, rule.parse().ok()?))
}

/// Joins the wrapped lines of each item of a Markdown list.
fn items(lines: &[String]) -> Vec<String> {
    let items = lines.chunk_by(|_, next| next.starts_with(' '));
    items.map(|lines| lines.iter().map(|line| line.trim()).collect::<Vec<_>>().join(" ")).collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const MACHINE: &str = "enum Message { Ping }\nenum Timer {}\n\
        /// # Rule 1.1: On start\n/// 1. Persist.\n///\n/// # Rule 1.2: On request\n/// 1. As 1.10.\nfn start() {}\n\
        /// # Rule 1.10: On message `Ping`\n/// 1. Answer,\n///    twice.\n///\n\
        /// # Other settings\n/// - `echo off`: no answer.\nfn on_ping() {}";

    fn listed(text: &str, setting: &str) -> Result<String, String> {
        let mut sources = Syntax::default();
        sources.add(Path::new("a.rs"), text).expect("it is Rust");
        let rules = Rules::of(&sources).map_err(|failure| failure.to_string())?;
        rules.differences(&[setting.to_owned()]).map_err(|failure| failure.to_string())?;
        Ok(rules.first_page().map_err(|failure| failure.to_string())?
            + &rules.others(&["1".to_owned()]))
    }

    #[test]
    fn rules_are_listed_by_number_with_their_handlers() {
        let last = "- **1.10** On message `Ping` ([`on_ping`](../../a.rs))\n  1. Answer, twice.\n";
        assert!(listed(MACHINE, "echo").is_ok_and(|list| list.ends_with(last)));
    }

    #[test]
    fn an_input_without_a_rule_is_refused() {
        let wrong = [
            ("{ Ping }", "{ Ping, Pong }", "echo off", "On message `Pong`"),
            ("Timer {}", "Timer { Ping }", "echo off", "On timer `Ping`"),
            ("As 1.10", "As 1.3", "echo off", "there is no rule 1.3"),
            ("Rule 1.2", "Rule 1.1", "echo off", "a number of its own"),
            (
                "fn start() {}",
                "fn start() {}\nfn on_pong() {}",
                "echo off",
                "`on_pong` has no rule",
            ),
            ("Rule 1.2", "Core rule 1.2", "echo off", "has a number"),
            ("", "", "echo loud", "`echo loud`"),
        ];
        for (from, to, setting, said) in wrong {
            let refused = listed(&MACHINE.replace(from, to), setting).expect_err(said);
            assert!(refused.contains(said), "{refused}");
        }
    }
}
