//! Parses a page of the manual into hand-written text and generated sections. A generated section
//! is enclosed by two markers.

use std::mem::take;
use std::path::PathBuf;

use crate::error::Failure;

const BEGIN: &str = "<!-- generated:";
const END: &str = "<!-- end generated -->";
const FENCE: &str = "```";

/// A page of the manual, in which hand-written text alternates with generated sections.
#[derive(Debug)]
pub(super) struct Page {
    pub(super) file: PathBuf,
    sections: Vec<Section>,
    /// The hand-written text after the last section.
    rest: String,
}

/// One generated section of a page.
#[derive(Debug)]
pub(super) struct Section {
    /// The hand-written text since the previous section, including the markers.
    before: String,
    /// The line number of the opening marker.
    pub(super) line: usize,
    /// The generator that the opening marker names.
    pub(super) name: String,
    /// The generator's arguments.
    pub(super) arguments: Vec<String>,
    /// The text that is currently between the markers.
    pub(super) body: String,
}

impl Section {
    pub(super) fn title(&self) -> String {
        self.arguments.iter().fold(self.name.clone(), |title, argument| title + " " + argument)
    }
}

impl Page {
    /// Parses a page. Markers in fenced blocks are examples and count as text.
    pub(super) fn parse(file: PathBuf, text: &str) -> Result<Self, Failure> {
        let mut page = Self { file, sections: Vec::new(), rest: String::new() };
        let (mut fenced, mut open) = (false, None);
        for (line, text) in (1..).zip(text.split_inclusive('\n')) {
            let marker = text.trim();
            let begins = marker.strip_prefix(BEGIN).and_then(|rest| rest.strip_suffix("-->"));
            match (&mut open, begins) {
                (None, Some(words)) if !fenced => {
                    let mut words = words.split_whitespace().map(str::to_owned);
                    let Some(name) = words.next() else {
                        return Err(page.complaint(line, "the marker names no generator"));
                    };
                    let (before, arguments) = (take(&mut page.rest) + text, words.collect());
                    open = Some(Section { before, line, name, arguments, body: String::new() });
                }
                (None, None) if !fenced && marker == END => {
                    return Err(page.complaint(line, "this end marker has no beginning"));
                }
                (None, _) => {
                    fenced ^= marker.starts_with(FENCE);
                    page.rest.push_str(text);
                }
                (Some(_), Some(_)) => {
                    let why = format!("a generated section begins in another: {END} is missing");
                    return Err(page.complaint(line, &why));
                }
                (Some(_), None) if marker == END => {
                    page.sections.extend(open.take());
                    page.rest.push_str(text);
                }
                (Some(section), None) => section.body.push_str(text),
            }
        }
        match open {
            Some(section) => Err(page.complaint(section.line, &format!("it has no end: {END}"))),
            None => Ok(page),
        }
    }

    pub(super) fn sections(&self) -> impl Iterator<Item = &Section> {
        self.sections.iter()
    }

    /// The text of the page, with the body of each section replaced by the corresponding element of
    /// `written`.
    pub(super) fn with(&self, written: &[String]) -> String {
        let parts = self.sections().zip(written).flat_map(|(section, new)| [&section.before, new]);
        parts.chain([&self.rest]).map(String::as_str).collect()
    }

    /// An error at a line of the page.
    pub(super) fn complaint(&self, line: usize, why: &str) -> Failure {
        Failure::Usage(format!("{}:{line}: {why}", self.file.display()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str =
        "a\n<!-- generated: verdicts Asynchronous -->\nold\n<!-- end generated -->\nb";

    fn parse(text: &str) -> Result<Page, Failure> {
        Page::parse(PathBuf::from("page.md"), text)
    }

    #[test]
    fn only_text_between_markers_is_replaced() {
        let page = parse(PAGE).expect("the markers are right");
        let titles: Vec<_> = page.sections().map(|section| section.title()).collect();
        assert_eq!(titles, ["verdicts Asynchronous"]);
        assert_eq!(page.with(&["new\n".to_owned()]), PAGE.replace("old", "new"));
    }

    #[test]
    fn an_invalid_marker_is_reported_with_its_line() {
        let wrong = [
            ("x\n<!-- generated: rows -->\n", ":2: it has no end"),
            ("<!-- end generated -->\n", ":1: this end marker has no beginning"),
            ("<!-- generated: -->\n", ":1: the marker names no generator"),
            ("<!-- generated: a -->\n<!-- generated: b -->\n", ":2: a generated section begins"),
        ];
        for (text, complaint) in wrong {
            let failure = parse(text).expect_err(text).to_string();
            assert!(failure.contains(complaint), "{failure}");
        }
    }

    #[test]
    fn markers_in_a_fenced_block_are_examples() {
        let page = parse(&format!("```text\n{PAGE}\n```\n")).expect("nothing is marked");
        assert_eq!(page.sections().count(), 0);
    }
}
