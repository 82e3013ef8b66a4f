//! Derives mutants (deliberately inserted bugs) from a protocol's source code. Each mutation
//! operator imitates one common kind of bug, such as an off-by-one comparison.

mod operators;
mod switches;
mod syntax;

use std::collections::BTreeSet;
use std::path::Path;

use syn::File;
use syn::visit::Visit;

use crate::fault::{Edit, Fault, Site};
use switches::Switches;

/// A source with switches for its mutants.
#[derive(Default)]
pub(crate) struct Switched {
    pub(crate) edits: Vec<Edit>,
    /// The mutants, numbered consecutively.
    pub(crate) faults: Vec<Fault>,
    /// The site of each mutant.
    pub(crate) sites: Vec<Site>,
    /// The sites at which calls and loop iterations are counted.
    pub(crate) counters: Vec<Site>,
}

/// Derives the mutants of `file`, numbered from `first`. Sites that the compiler has `refused` are
/// left out.
pub(crate) fn derive(
    file: &Path,
    text: &str,
    syntax: &File,
    first: u32,
    refused: &BTreeSet<Site>,
) -> Switched {
    let mut switches = Switches::new(file, text, first, refused);
    switches.visit_file(syntax);
    switches.switched
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fault::edited;

    fn derived(text: &str) -> (Vec<String>, String) {
        let syntax = syn::parse_file(text).expect("the text is Rust");
        let switched = derive(Path::new("a.rs"), text, &syntax, 1, &BTreeSet::new());
        let told = switched.faults.iter().map(|fault| fault.what.clone()).collect();
        (told, edited(text, &switched.edits))
    }

    #[test]
    fn a_handler_has_the_mistakes_that_people_make() {
        let (told, text) = derived(
            "fn on(&mut self, n: u8) {\n    if n < self.last + 1 {\n        self.persist();\n    }\n}\n",
        );
        let expected = [
            "`on` does nothing",
            "the condition always holds: n < self.last + 1",
            "the condition never holds: n < self.last + 1",
            "`<=` for `<`: n < self.last + 1",
            "`>` for `<`: n < self.last + 1",
            "0 for 1: self.last + 1",
            "left out: self.persist();",
        ];
        assert_eq!(told, expected);
        syn::parse_file(&text).expect("the edited text is Rust");
    }

    #[test]
    fn mutants_that_begin_at_the_same_column_have_different_names() {
        let text = "fn a() -> bool { b && c.min(d).max(e) }";
        let syntax = syn::parse_file(text).expect("the text is Rust");
        let faults = derive(Path::new("a.rs"), text, &syntax, 1, &BTreeSet::new()).faults;
        let names = BTreeSet::from_iter(faults.iter().map(|fault| &fault.id));
        assert_eq!((faults.len(), names.len()), (6, 6));
    }

    #[test]
    fn calls_and_loops_that_may_never_end_are_counted() {
        let (_, text) = derived("fn a() -> u8 { while b() {c();} 'd: loop {break 'd 1} }");
        let count = |counter: &str| text.matches(counter).count();
        assert_eq!((count("counters::call("), count("counters::iterate(")), (1, 2));
        syn::parse_file(&text).expect("the edited text is Rust");
    }

    #[test]
    fn constants_tests_and_macros_have_no_switches() {
        let (told, _) = derived(
            "const fn a(n: u8) -> bool { n < 1 }\n#[cfg(test)]\nmod tests { fn b() { c(); } }\n\
             fn d() -> u8 { assert!(1 < 2); 3 }\n",
        );
        assert_eq!(told, Vec::<String>::new());
    }
}
