//! Collects the mutants of one source file, together with the text edits that put each mutant
//! behind a run-time switch.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use syn::Block;
use syn::spanned::Spanned;

use super::Switched;
use crate::fault::{Edit, Fault, Site};

/// The length of quoted code in descriptions.
const LONGEST: usize = 90;

/// Adds switches while a syntax tree is visited.
pub(super) struct Switches<'a> {
    file: &'a Path,
    text: &'a str,
    first: u32,
    refused: &'a BTreeSet<Site>,
    /// The function that is visited, and its lines.
    pub(super) function: String,
    pub(super) lines: RangeInclusive<usize>,
    pub(super) switched: Switched,
}

impl<'a> Switches<'a> {
    pub(super) fn new(
        file: &'a Path,
        text: &'a str,
        first: u32,
        refused: &'a BTreeSet<Site>,
    ) -> Self {
        let switched = Switched::default();
        let (function, lines) = (String::new(), 1..=1);
        Self { file, text, first, refused, function, lines, switched }
    }

    /// The code of `node` on one line.
    pub(super) fn code(&self, node: &impl Spanned) -> String {
        let code = &self.text[node.span().byte_range()];
        let code = code.split_whitespace().collect::<Vec<_>>().join(" ");
        match code.char_indices().nth(LONGEST) {
            Some((end, _)) => format!("{}…", &code[..end]),
            None => code,
        }
    }

    /// Adds mutants at `node`, described by `told`. Returns the number of the first, or nothing if
    /// the compiler refuses them.
    pub(super) fn add(
        &mut self,
        node: &impl Spanned,
        operator: &'static str,
        told: impl IntoIterator<Item = String>,
    ) -> Option<u32> {
        let range = node.span().byte_range();
        let site = Site { start: range.start, end: range.end, operator: operator.to_owned() };
        if self.refused.contains(&site) {
            return None;
        }
        let first = self.first + u32::try_from(self.switched.faults.len()).ok()?;
        let start = node.span().start();
        // `a && b` and its operand `a` begin at the same column. Results are looked up by name, so
        // their variants are numbered together.
        let is_namesake = |other: &&Site| other.start == site.start && other.operator == operator;
        let taken = self.switched.sites.iter().filter(is_namesake).count();
        for (variant, what) in (taken..).zip(told) {
            let stem = self.file.with_extension("");
            let name = stem.file_name().map(|name| name.display().to_string()).unwrap_or_default();
            let variant = if variant == 0 { String::new() } else { format!("-{}", variant + 1) };
            self.switched.faults.push(Fault {
                id: format!("{name}:{}:{}-{operator}{variant}", start.line, start.column + 1),
                what,
                file: PathBuf::from(self.file),
                function: self.function.clone(),
                lines: self.lines.clone(),
                is_derived: true,
            });
            self.switched.sites.push(site.clone());
        }
        Some(first)
    }

    /// Begins `block` with the statement `counter`, unless the compiler refuses it there, for
    /// example in a constant.
    pub(super) fn count(&mut self, block: &Block, counter: &str) {
        let brace = block.brace_token.span.open().byte_range();
        let site = Site { start: brace.start, end: brace.end, operator: "counter".to_owned() };
        if !self.refused.contains(&site) {
            self.insert(brace.end, counter);
            self.switched.counters.push(site);
        }
    }

    /// Inserts text before the byte `at`.
    pub(super) fn insert(&mut self, at: usize, text: impl Into<String>) {
        self.replace(at, at, text);
    }

    /// Replaces bytes.
    pub(super) fn replace(&mut self, start: usize, end: usize, text: impl Into<String>) {
        self.switched.edits.push(Edit { start, end, text: text.into(), listed: None });
    }
}
