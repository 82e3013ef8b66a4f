//! Finds where a protocol's source code defines a handler, a property, or the mapping from its
//! steps to a theorem's actions.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use holdfast_cluster::diagnosis::Trigger;
use holdfast_text::kebab_case;

use super::Sources;
use crate::catalog::{AnyProtocol, AnyScenario};
use crate::outcome::locate::{Handler, Locate};
use crate::syntax::{Function, Syntax, files_below};

/// The folder of a protocol's handlers.
const MACHINE: &str = "machine";

/// The folders with the properties that protocols share.
const SHARED: [&str; 2] = ["models/cluster/src", "models/reference/src/consistency"];

/// The functions that pass an input on to its handler.
const DISPATCHERS: [&str; 4] = ["on_message", "on_timeout", "on_request", "step"];

/// Reads the sources of a protocol when a report first asks for them.
pub(crate) struct Locator<'a> {
    sources: &'a Sources,
    protocols: &'a [AnyProtocol],
    parsed: RefCell<BTreeMap<PathBuf, Rc<Syntax>>>,
}

impl<'a> Locator<'a> {
    pub(crate) fn new(sources: &'a Sources, protocols: &'a [AnyProtocol]) -> Self {
        Self { sources, protocols, parsed: RefCell::default() }
    }

    fn package(&self, protocol: &str) -> Option<&'a Path> {
        self.sources.package_of(self.protocols.iter().find(|it| it.name == protocol)?)
    }

    /// A folder in the protocol's `src`, below the root. A small package has no folders, and then
    /// all of `src` is used.
    fn folder(&self, protocol: &str, folder: &str) -> Option<PathBuf> {
        let src = self.package(protocol)?.join("src");
        let candidates = [src.join(folder), src.join(folder).with_extension("rs"), src];
        candidates.into_iter().find(|it| self.sources.root.join(it).exists())
    }

    /// Parses a folder once. Sources that cannot be read or parsed count as empty. The report then
    /// lacks their locations.
    fn syntax(&self, protocol: &str, folder: &str) -> Rc<Syntax> {
        let Some(folder) = self.folder(protocol, folder) else { return Rc::default() };
        let read = |folder: &PathBuf| {
            Syntax::read(&self.sources.root, &folder.to_string_lossy()).unwrap_or_default().into()
        };
        Rc::clone(self.parsed.borrow_mut().entry(folder).or_insert_with_key(read))
    }

    /// The handlers with a rule whose title is accepted by `is_meant`.
    fn by_rule(&self, protocol: &str, is_meant: impl Fn(&str) -> bool) -> Vec<Handler> {
        let mut found = Vec::new();
        for function in &self.syntax(protocol, MACHINE).functions {
            let rules = function.rules().filter(|(_, title)| is_meant(title));
            found.extend(rules.map(|(rule, _)| handler(function, Some(rule), function.line)));
        }
        found
    }

    /// A handler without a rule: the function that is named after `variant`, or else the arm that
    /// dispatches it.
    fn by_name(
        &self,
        protocol: &str,
        variant: Option<&str>,
        otherwise: &[&str],
    ) -> Option<Handler> {
        let syntax = self.syntax(protocol, MACHINE);
        let called = |name: &str| {
            let functions = syntax.functions.iter().filter(|it| it.name == name);
            functions.collect::<Vec<_>>()
        };
        let own = variant
            .and_then(|it| called(&format!("on_{}", kebab_case(it).replace('-', "_"))).pop());
        let dispatchers: Vec<_> = otherwise.iter().flat_map(|name| called(name)).collect();
        let arm = || dispatchers.iter().find_map(|it| Some((*it, it.line_naming(variant?)?)));
        let found = own.map(|it| (it, it.line)).or_else(arm);
        let (function, line) = found.or_else(|| dispatchers.first().map(|it| (*it, it.line)))?;
        Some(handler(function, None, line))
    }

    /// The protocols whose state machines `protocol` embeds, as certification embeds the single
    /// leader's log.
    fn embedded(&self, protocol: &str) -> Vec<&'static str> {
        let manifest =
            self.package(protocol).map(|it| self.sources.root.join(it).join("Cargo.toml"));
        let manifest = manifest.and_then(|it| fs::read_to_string(it).ok()).unwrap_or_default();
        let others = self.protocols.iter().map(|it| it.name).filter(|name| *name != protocol);
        others.filter(|name| manifest.contains(&format!("\nholdfast-{name}"))).collect()
    }
}

impl Locate for Locator<'_> {
    fn row(&self, entry: &AnyScenario) -> Option<String> {
        self.sources.place(entry)
    }

    fn handlers(&self, protocol: &str, trigger: &Trigger) -> Vec<Handler> {
        let variants = trigger.variants();
        let of_variant = |protocol: &str, variant: &String| {
            let kind = if matches!(trigger, Trigger::Timer(_)) { "timer" } else { "message" };
            self.by_rule(protocol, |title| title.starts_with(&format!("On {kind} `{variant}`")))
        };
        let (mut found, dispatchers): (_, &[_]) = match trigger {
            Trigger::Start => (self.by_rule(protocol, |it| it.starts_with("On start")), &["start"]),
            Trigger::Request { is_update, .. } => {
                let other = if *is_update { "to read" } else { "to update" };
                let is_meant =
                    |title: &str| title.starts_with("On request") && !title.contains(other);
                (self.by_rule(protocol, is_meant), &DISPATCHERS[2..])
            }
            Trigger::Message { .. } | Trigger::Timer(_) => (
                variants.iter().take(1).flat_map(|it| of_variant(protocol, it)).collect(),
                &DISPATCHERS,
            ),
        };
        if found.is_empty() {
            found.extend(self.by_name(protocol, variants.first().map(String::as_str), dispatchers));
        }
        if let Some(inner) = variants.get(1) {
            found.extend(self.embedded(protocol).into_iter().flat_map(|of| of_variant(of, inner)));
        }
        found
    }

    fn definition(&self, protocol: &str, name: &str) -> Option<String> {
        let root = &self.sources.root;
        let theorems = self.package(protocol).map(|it| it.join("theorems"));
        let own = self.folder(protocol, "").into_iter().chain(theorems);
        let folders = own.chain(SHARED.map(PathBuf::from));
        let files = folders.flat_map(|it| files_below(&root.join(it), "rs").unwrap_or_default());
        let is_a_test = |file: &Path| file.iter().any(|it| it == "tests" || it == "tests.rs");
        let quoted = format!("{name:?}");
        let mut found = files.filter_map(|file| {
            let below = file.strip_prefix(root).ok().filter(|it| !is_a_test(it))?;
            let text = fs::read_to_string(&file).ok()?;
            let defines =
                |line: &str| line.contains(&quoted) && !line.trim_start().starts_with("//");
            let line = text.lines().position(defines)? + 1;
            Some(format!("{}:{line}", below.display()))
        });
        found.next()
    }

    fn naming(&self, protocol: &str, folder: &str, variant: &str) -> Vec<String> {
        let syntax = self.syntax(protocol, folder);
        let located = |it: &Function| {
            Some(format!("`{}` at {}:{}", it.name, it.file.display(), it.line_naming(variant)?))
        };
        // Postconditions match on messages, too, but neither send nor map them.
        let is_postcondition = |it: &&Function| {
            it.file
                .iter()
                .any(|part| Path::new(part).file_stem().is_some_and(|it| it == "postconditions"))
        };
        syntax.functions.iter().filter(|it| !is_postcondition(it)).filter_map(located).collect()
    }

    fn function(&self, protocol: &str, folder: &str, name: &str) -> Option<String> {
        let syntax = self.syntax(protocol, folder);
        // If several functions have the name, assume that the longest does the work and the others
        // delegate to it.
        let found =
            syntax.functions.iter().filter(|it| it.name == name).max_by_key(|it| it.body.len())?;
        Some(format!("{}:{}", found.file.display(), found.line))
    }

    fn path(&self, protocol: &str, folder: &str) -> Option<String> {
        Some(self.folder(protocol, folder)?.display().to_string())
    }
}

fn handler(function: &Function, rule: Option<&str>, line: usize) -> Handler {
    Handler {
        rule: rule.map(str::to_owned),
        function: function.name.clone(),
        location: format!("{}:{line}", function.file.display()),
    }
}

#[cfg(all(test, feature = "single-leader", feature = "certification"))]
mod tests {
    use holdfast_contract::vocabulary::ReplicaId;

    use super::*;
    use crate::catalog::protocols;

    /// The text of the line at `location`.
    fn line_at(sources: &Sources, location: &str) -> String {
        let (file, line) = location.rsplit_once(':').expect("it has a line");
        let text = fs::read_to_string(sources.root.join(file)).expect("the file exists");
        let line: usize = line.parse().expect("it is a number");
        text.lines().nth(line - 1).expect("the line exists").to_owned()
    }

    #[test]
    fn an_input_leads_to_its_rule_and_a_property_to_its_definition() {
        let (sources, protocols) =
            (Sources::nearest().expect("tests run in the checkout"), protocols());
        let locator = Locator::new(&sources, &protocols);
        let handlers = |protocol, text: &str| {
            locator
                .handlers(protocol, &Trigger::Message { from: ReplicaId(0), text: text.to_owned() })
        };
        let found = handlers("single-leader", "Vote { granted: true }");
        assert_eq!(found[0].rule.as_deref(), Some("2.6"));
        assert!(line_at(&sources, &found[0].location).contains("fn on_vote("), "{found:?}");
        let wrapped = handlers("multi-leader-certification", "Log(Vote { granted: true })");
        assert_eq!(Vec::from_iter(wrapped.iter().flat_map(|it| &it.rule)), ["1.2", "2.6"]);
        for property in ["logs-match", "makes-progress", "linearizable"] {
            let location = locator.definition("single-leader", property).expect(property);
            assert!(line_at(&sources, &location).contains(property), "{location}");
        }
    }
}
