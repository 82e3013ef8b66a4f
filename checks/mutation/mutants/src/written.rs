//! Puts handwritten mutants behind run-time switches. Such a mutant is a text edit. The edited
//! function is compiled in both its original and its mutated form, and the switch selects one of
//! them.
//!
//! A handwritten mutant replaces a piece of text that must occur exactly once in its file, so a
//! refactoring may have to update it. Add a handwritten mutant only for a realistic bug that no
//! mutation operator produces.

use std::ops::Range;
use std::path::PathBuf;

use serde::Deserialize;
use syn::visit::Visit;
use syn::{Block, File, ImplItemFn, ItemFn, Signature};

use crate::fault::{Edit, Fault, Site};

/// A handwritten mutant, which replaces one piece of text in a source file.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "struct Fault")]
pub struct Written {
    /// The name by which users select the mutant.
    pub id: String,
    /// What is wrong, in words.
    pub what: String,
    /// The source file.
    pub file: PathBuf,
    /// The text to replace. It must occur exactly once in the file.
    pub find: String,
    /// The replacement, which contains the bug.
    pub replace: String,
}

/// Why a handwritten mutant cannot become a switch.
pub(crate) type Unswitchable = String;

/// The functions of a source, which is parsed once for all of its mutants.
pub(crate) struct Functions<'a> {
    text: &'a str,
    bodies: Vec<Body>,
}

/// A function's body.
struct Body {
    name: String,
    is_const: bool,
    range: Range<usize>,
}

#[derive(Default)]
struct Bodies(Vec<Body>);

impl Bodies {
    fn of(syntax: &File) -> Vec<Body> {
        let mut bodies = Self::default();
        bodies.visit_file(syntax);
        bodies.0
    }

    fn add(&mut self, signature: &Signature, block: &Block) {
        let begin = block.brace_token.span.open().byte_range().end;
        let end = block.brace_token.span.close().byte_range().start;
        self.0.push(Body {
            name: signature.ident.to_string(),
            is_const: signature.constness.is_some(),
            range: begin..end,
        });
    }
}

/// Functions within others are part of them.
impl Visit<'_> for Bodies {
    fn visit_item_fn(&mut self, item: &ItemFn) {
        self.add(&item.sig, &item.block);
    }

    fn visit_impl_item_fn(&mut self, item: &ImplItemFn) {
        self.add(&item.sig, &item.block);
    }
}

impl<'a> Functions<'a> {
    pub(crate) fn of(text: &'a str, syntax: &File) -> Self {
        Self { text, bodies: Bodies::of(syntax) }
    }

    /// A handwritten mutant, with the function that it changes first. Outside functions it has the
    /// name of its file.
    pub(crate) fn fault(&self, listed: &Written) -> Fault {
        let (site, _) = difference(self.text, listed).unwrap_or((0..self.text.len(), ""));
        let around = self.bodies.iter().find(|body| body.range.contains(&site.start));
        let stem = || listed.file.file_stem().unwrap_or_default().display().to_string();
        let Range { start, end } = around.map_or(site, |body| body.range.clone());
        let line = |at: usize| self.text[..at].matches('\n').count() + 1;
        Fault {
            id: listed.id.clone(),
            what: listed.what.clone(),
            file: listed.file.clone(),
            function: around.map_or_else(stem, |body| body.name.clone()),
            lines: line(start)..=line(end),
            is_derived: false,
        }
    }

    /// The switch `number` for a handwritten mutant.
    ///
    /// # Errors
    /// If it changes more than the bodies of functions, or nothing.
    pub(crate) fn switched(
        &self,
        listed: &Written,
        number: u32,
    ) -> Result<(Vec<Edit>, Site), Unswitchable> {
        let changed = self.changed(listed)?;
        let Range { start, end } = changed.first().ok_or("it changes nothing")?.0.range.clone();
        let mut edits = Vec::new();
        for (right, wrong) in changed {
            if right.is_const {
                return Err(format!("`{}` is constant", right.name));
            }
            let at = right.range.start;
            let text = format!(" if ::holdfast_switch::is({number}) {{ return {{ {wrong} }}; }} ");
            edits.push(Edit { start: at, end: at, text, listed: Some(listed.id.clone()) });
        }
        // A name of its own, since several mutants may change one function.
        Ok((edits, Site { start, end, operator: listed.id.clone() }))
    }

    /// The function bodies that the mutant changes, each with its new text.
    fn changed(&self, listed: &Written) -> Result<Vec<(&Body, String)>, Unswitchable> {
        let (Range { start, end }, new) = difference(self.text, listed)?;
        let is_around = |body: &&Body| body.range.start <= start && end <= body.range.end;
        if let Some(body) = self.bodies.iter().find(is_around) {
            let wrong = [&self.text[body.range.start..start], new, &self.text[end..body.range.end]]
                .concat();
            if wrong == self.text[body.range.clone()] {
                return Ok(Vec::new());
            }
            if syn::parse_str::<Block>(&format!("{{{wrong}}}")).is_ok() {
                return Ok(vec![(body, wrong)]);
            }
        }
        let wrong = [&self.text[..start], new, &self.text[end..]].concat();
        let syntax = syn::parse_file(&wrong).map_err(|error| format!("it is no Rust: {error}"))?;
        let bodies = Bodies::of(&syntax);
        if outside(self.text, &self.bodies) != outside(&wrong, &bodies) {
            return Err("it changes more than the bodies of functions".to_owned());
        }
        let pairs = self.bodies.iter().zip(bodies);
        let pairs = pairs.map(|(right, body)| (right, wrong[body.range].to_owned()));
        Ok(pairs.filter(|(right, wrong)| self.text[right.range.clone()] != **wrong).collect())
    }
}

/// The bytes of `text` that a handwritten mutant changes, and what it puts there.
fn difference<'a>(
    text: &str,
    listed: &'a Written,
) -> Result<(Range<usize>, &'a str), Unswitchable> {
    let count = text.matches(&listed.find).count();
    let at = text.find(&listed.find).filter(|_| count == 1);
    let at = at.ok_or_else(|| format!("what it replaces occurs {count} times"))?;
    let (old, new) = (&*listed.find, &*listed.replace);
    let before = common(old.chars(), new.chars());
    let (old, new) = (&old[before..], &new[before..]);
    let after = common(old.chars().rev(), new.chars().rev());
    let start = at + before;
    Ok((start..start + old.len() - after, &new[..new.len() - after]))
}

/// The length of the common prefix, in bytes.
fn common(one: impl Iterator<Item = char>, other: impl Iterator<Item = char>) -> usize {
    one.zip(other).take_while(|(one, other)| one == other).map(|(one, _)| one.len_utf8()).sum()
}

/// Everything but the bodies.
fn outside<'a>(text: &'a str, bodies: &[Body]) -> Vec<&'a str> {
    let ends = bodies.iter().map(|body| body.range.start).chain([text.len()]);
    let begins = [0].into_iter().chain(bodies.iter().map(|body| body.range.end));
    begins.zip(ends).map(|(begin, end)| &text[begin..end]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fault::edited;

    fn listed(find: &str, replace: &str) -> Written {
        Written {
            id: "m1".to_owned(),
            what: "it counts one fewer".to_owned(),
            file: "a.rs".into(),
            find: find.to_owned(),
            replace: replace.to_owned(),
        }
    }

    const SOURCE: &str = "struct A;\nimpl A {\n    fn a(n: u8) -> u8 {\n        n + 1\n    }\n    \
                          const fn b() -> u8 {\n        2\n    }\n}\n";

    fn in_source<T>(ask: impl FnOnce(&Functions<'_>) -> T) -> T {
        let syntax = syn::parse_file(SOURCE).expect("it is Rust");
        ask(&Functions::of(SOURCE, &syntax))
    }

    #[test]
    fn a_changed_function_has_both_bodies() {
        for (find, replace) in [("n + 1", "n"), ("u8 {\n        n + 1", "u8 {\n        n")] {
            let listed = listed(find, replace);
            let fault = in_source(|functions| functions.fault(&listed));
            assert_eq!((&*fault.function, fault.lines), ("a", 3..=5));
            let switched = in_source(|functions| functions.switched(&listed, 7));
            let (edits, _) = switched.expect("it changes a body");
            let text = edited(SOURCE, &edits);
            assert!(text.contains("is(7)") && text.contains("n + 1"), "{text}");
            syn::parse_file(&text).expect("it is Rust");
        }
    }

    #[test]
    fn other_edits_are_no_switches() {
        for (find, replace, why) in [
            ("struct A", "struct B", "more than the bodies"),
            ("n: u8", "n: u16", "more than the bodies"),
            ("n + 1\n    }", "n\n    }\n    fn c() {}", "more than the bodies"),
            ("2", "3", "constant"),
            ("zebra", "", "0 times"),
            ("n + 1", "n + 1", "nothing"),
        ] {
            let listed = listed(find, replace);
            let said = in_source(|functions| functions.switched(&listed, 7)).expect_err(find);
            assert!(said.contains(why), "{find}: {said}");
        }
    }

    #[test]
    fn an_edit_outside_functions_has_the_name_of_its_file() {
        let fault = in_source(|functions| functions.fault(&listed("struct A", "struct B")));
        assert_eq!((&*fault.function, fault.lines), ("a", 1..=1));
    }
}
