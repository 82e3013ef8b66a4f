//! The rules of a protocol, from the comments of its handlers:
//!
//! ```text
//! # Rule 2.5: On message `RequestVote`, unless it is in doubt
//! 1. A step, which may name another rule (1.3).
//!
//! # Other settings
//! - `election fenced`: the difference to the rules.
//! ```

use std::collections::BTreeMap;

use super::sources::{Function, Sources};
use crate::error::Failure;

/// The rules by section and number, and the differences that other settings make.
pub(super) struct Rules<'a> {
    rules: BTreeMap<(u8, u8), Rule<'a>>,
    differences: Vec<(String, &'a Function)>,
}

struct Rule<'a> {
    title: &'a str,
    steps: Vec<String>,
    handler: &'a Function,
}

impl<'a> Rules<'a> {
    /// Collects the rules. Each input has to have one, and each rule that is named has to exist.
    pub(super) fn of(sources: &'a Sources) -> Result<Self, Failure> {
        let mut all = Self { rules: BTreeMap::new(), differences: Vec::new() };
        for handler in &sources.functions {
            for section in handler.comment.split(String::is_empty) {
                let Some((heading, lines)) = section.split_first() else { continue };
                if heading == "# Other settings" {
                    all.differences.extend(items(lines).into_iter().map(|item| (item, handler)));
                } else if let Some(heading) = heading.strip_prefix("# Rule ") {
                    let (name, title) = heading.split_once(": ").unwrap_or_default();
                    let rule = Rule { title, steps: items(lines), handler };
                    let number = number(name).filter(|_| !rule.steps.is_empty());
                    if number.is_none_or(|number| all.rules.insert(number, rule).is_some()) {
                        let file = handler.file.display();
                        let said =
                            format!("{file}: rule {heading} needs steps, and a number of its own");
                        return Err(Failure::Usage(said));
                    }
                }
            }
        }
        all.check_inputs(sources)?;
        all.check_references()?;
        Ok(all)
    }

    fn check_inputs(&self, sources: &Sources) -> Result<(), Failure> {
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
        let words = texts.flat_map(|text| text.split(|c: char| !c.is_ascii_digit() && c != '.'));
        let mut named = words.filter_map(|word| number(word.trim_end_matches('.')));
        match named.find(|named| !self.rules.contains_key(named)) {
            Some((section, rule)) => {
                Err(Failure::Usage(format!("there is no rule {section}.{rule}")))
            }
            None => Ok(()),
        }
    }

    /// The rules of these sections, as a list.
    pub(super) fn list(&self, sections: &[String]) -> String {
        let mut text = String::new();
        for ((section, number), Rule { title, steps, handler }) in &self.rules {
            if sections.contains(&section.to_string()) {
                text += &format!("- **{section}.{number}** {title} ({})\n", handler.link());
                text.extend(steps.iter().map(|step| format!("  {step}\n")));
            }
        }
        text
    }

    /// The differences, as a list. Each of `settings` has to be among them: a name, or a name with a value.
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

fn number(name: &str) -> Option<(u8, u8)> {
    let (section, rule) = name.split_once('.')?;
    Some((section.parse().ok()?, rule.parse().ok()?))
}

/// The items of a list, each in one line.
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
        let mut sources = Sources::default();
        sources.add(Path::new("a.rs"), text).expect("it is Rust");
        let rules = Rules::of(&sources).map_err(|failure| failure.to_string())?;
        rules.differences(&[setting.to_owned()]).map_err(|failure| failure.to_string())?;
        Ok(rules.list(&["1".to_owned()]))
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
            ("", "", "echo loud", "`echo loud`"),
        ];
        for (from, to, setting, said) in wrong {
            let refused = listed(&MACHINE.replace(from, to), setting).expect_err(said);
            assert!(refused.contains(said), "{refused}");
        }
    }
}
