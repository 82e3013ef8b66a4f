//! Determines which rules of a specification a step exercises.
//!
//! The model checker `check` can determine only the rule that handles a step's input. The mutation
//! tester `seed-faults` records all rules of a step, because its instrumented copy of the code can
//! see which functions run. Markers in the handlers could show the same, but would name each rule a
//! second time.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use holdfast_space::vectors::case::{Input, names, with_lines};
use holdfast_space::vectors::{Case, Section, Specification};

use super::protocols::Specified;
use crate::error::Failure;
use crate::files;
use crate::syntax::Syntax;

/// A numbered rule, and its handler.
#[derive(Clone, Debug)]
pub struct Rule {
    /// Its number, such as `2.5`.
    pub number: String,
    title: String,
    /// The index of its section.
    pub section: usize,
    /// The file of the handler, below the root.
    pub file: PathBuf,
    /// The line of the handler's name.
    pub line: usize,
}

impl Rule {
    /// Whether its heading names an input.
    #[must_use]
    pub fn has_input(&self) -> bool {
        self.title.starts_with("On ")
    }

    /// Whether its heading names `input`. `None` if it names no input, because other rules run it.
    #[must_use]
    pub fn is_for(&self, input: &Input) -> Option<bool> {
        let name = input.content().and_then(|it| names(it).next()).unwrap_or_default();
        let heading = match input {
            Input::Start | Input::Crash | Input::Restore { .. } => "On start".to_owned(),
            Input::Request { .. } => "On request".to_owned(),
            Input::Message { .. } => format!("On message `{name}`"),
            Input::Timeout { .. } => format!("On timer `{name}`"),
            // A sync arrives as a message from the replica itself.
            Input::Sync => "On message".to_owned(),
        };
        self.has_input().then(|| self.title.starts_with(&heading))
    }
}

impl Specified {
    /// Its rules, from the comments of the handlers. Their sections come from the page.
    ///
    /// # Errors
    /// If the sources or the page cannot be read.
    pub fn rules(&self, root: &Path, specification: &Specification) -> Result<Vec<Rule>, Failure> {
        let page = files::read(&root.join(format!("spec-docs/specification/{}.md", self.name())))?;
        let mut sections = BTreeMap::new();
        for part in page.split("\n## ") {
            let heading = part.lines().next().unwrap_or_default();
            let section = if heading == "Rules" { Some(0) } else { specification.section(heading) };
            let numbers =
                part.lines().filter_map(|line| line.strip_prefix("- **")?.split("**").next());
            sections.extend(numbers.filter_map(|number| Some((number, section?))));
        }
        let elsewhere = specification.section(Section::OTHER_SETTINGS.title).unwrap_or_default();
        let mut rules = Vec::new();
        for handler in Syntax::read(root, &format!("models/{}/src/machine", self.folder))?.functions
        {
            // A vector is a sequence of steps. A node applies the rules for saved writes between
            // steps, and scenarios check them.
            if handler.file.iter().any(|folder| folder == "saved") {
                continue;
            }
            rules.extend(handler.rules().map(|(number, title)| Rule {
                number: number.to_owned(),
                title: title.to_owned(),
                section: sections.get(number).copied().unwrap_or(elsewhere),
                file: handler.file.clone(),
                line: handler.line,
            }));
        }
        Ok(rules)
    }

    /// For each rule, a link from its page to its shortest case among those of the earliest
    /// section.
    #[cfg_attr(
        not(feature = "documents"),
        allow(dead_code, reason = "only specifications link to cases")
    )]
    pub(crate) fn examples(&self, root: &Path) -> Result<BTreeMap<String, String>, Failure> {
        let (cases, specification) = (self.cases(root)?, (self.specification)());
        let mut ordered: Vec<(usize, &Case)> = with_lines(&cases).collect();
        ordered.sort_by_key(|(_, it)| (specification.section(&it.header.section), it.steps.len()));
        let mut links = BTreeMap::new();
        for (line, Case { header, steps }) in ordered {
            let link = || {
                format!(
                    "[case {}](vectors/{}.jsonl#L{line}-L{})",
                    header.case,
                    self.name(),
                    line + steps.len()
                )
            };
            header.rules.iter().for_each(|rule| _ = links.entry(rule.clone()).or_insert_with(link));
        }
        Ok(links)
    }
}
