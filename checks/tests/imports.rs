//! Tests that modules of a package, and neighbouring files, do not import each other in cycles.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::support::files::{files, name, root, text};

/// The cycles that only a new indirection could break.
const CYCLES: &[(&str, &[&str])] = &[
    // A step evaluates properties, some properties take steps, and both see through type erasure.
    ("models/cluster/src", &["erased", "model", "properties"]),
];

/// For each module directly below `src`, its imports.
fn imports(src: &Path) -> BTreeMap<String, BTreeSet<String>> {
    let module = |file: &Path| {
        let first = file.strip_prefix(src).ok()?.components().next()?;
        Some(first.as_os_str().to_str()?.trim_end_matches(".rs").to_owned())
    };
    let is_part = |file: &PathBuf| {
        let module = module(file).unwrap_or_default();
        !["lib", "main", "bin", "tests"].contains(&&*module)
            && !file.components().any(|part| part.as_os_str() == "tests")
            && file.file_name().is_some_and(|name| name != "tests.rs")
    };
    let files: Vec<_> = files(src, "rs").into_iter().filter(is_part).collect();
    let modules: BTreeSet<_> = files.iter().filter_map(|file| module(file)).collect();
    let mut graph: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let homes = re_exported(&text(&src.join("lib.rs")));
    for file in &files {
        let Some(of) = module(file) else { continue };
        let is_top = file.parent() == Some(src);
        let text = text(file);
        let named = mentioned(&text, is_top)
            .into_iter()
            .map(|it| homes.get(&it).filter(|_| !modules.contains(&it)).cloned().unwrap_or(it));
        let named = named.filter(|it| modules.contains(it));
        graph.entry(of.clone()).or_default().extend(named.filter(|it| *it != of));
    }
    graph
}

/// For each name that a `lib.rs` re-exports, the module that defines it.
fn re_exported(lib: &str) -> BTreeMap<String, String> {
    let statements =
        lib.split("use ").skip(1).filter_map(|it| it.split_once(';')?.0.split_once("::"));
    let names = statements.flat_map(|(module, items)| {
        let names = items.split(',').filter_map(|it| {
            it.rsplit(|c: char| !c.is_alphanumeric() && c != '_').find(|it| !it.is_empty())
        });
        names.map(|it| (it.to_owned(), module.to_owned()))
    });
    names.collect()
}

/// The names after `crate::` in code, and in a top-level file also after `super::`.
fn mentioned(text: &str, is_top: bool) -> Vec<String> {
    let code = ["#[cfg(test)]", "#[cfg(all(test,"]
        .iter()
        .fold(text, |code, it| code.split(it).next().unwrap_or_default());
    let lines = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let code = lines.collect::<Vec<_>>().join("\n");
    let places: &[&str] = if is_top { &["crate::", "super::"] } else { &["crate::"] };
    let is_part = |c: char| c.is_alphanumeric() || c == '_';
    let behind = places.iter().flat_map(|place| code.split(place).skip(1));
    behind
        .flat_map(|rest| match rest.strip_prefix('{') {
            Some(list) => list.split('}').next().unwrap_or_default().split(',').collect(),
            None => vec![rest],
        })
        .map(|name| name.trim().split(|c| !is_part(c)).next().unwrap_or_default().to_owned())
        .collect()
}

/// For each module directly in `folder`, the neighbours that it names after `super::` or by their
/// whole paths.
fn neighbours(folder: &Path) -> BTreeMap<String, BTreeSet<String>> {
    let below_src = name(folder).split_once("/src/").map(|(_, it)| it.replace('/', "::"));
    let own_path = format!("crate::{}::", below_src.unwrap_or_default());
    let graph = files(folder, "rs").into_iter().filter_map(|file| {
        let module = file.to_str()?.trim_end_matches(".rs").trim_end_matches("/mod");
        let of = Path::new(module).strip_prefix(folder).ok()?.to_str()?.to_owned();
        (!of.contains('/') && !["", "lib", "main", "tests"].contains(&&*of)).then_some(())?;
        let code = text(&file).replace("super::super::", "").replace(&own_path, "super::");
        let code = code.replace("crate::", "");
        let named = mentioned(&code, true).into_iter().filter(|name| *name != of).collect();
        Some((of, named))
    });
    graph.collect()
}

/// The modules that are part of a cycle.
fn in_circles(graph: &BTreeMap<String, BTreeSet<String>>) -> Vec<&String> {
    let leads_back = |start: &&String| {
        let (mut open, mut seen) = (vec![*start], BTreeSet::new());
        while let Some(module) = open.pop() {
            for next in graph.get(module).into_iter().flatten() {
                if next == *start {
                    return true;
                }
                if seen.insert(next) {
                    open.push(next);
                }
            }
        }
        false
    };
    graph.keys().filter(leads_back).collect()
}

#[test]
fn modules_have_no_cyclic_imports() {
    let manifests = files(root(), "toml").into_iter().filter(|file| file.ends_with("Cargo.toml"));
    let sources = manifests.filter_map(|file| Some(file.parent()?.join("src")));
    let sources: Vec<_> = sources.filter(|src| src.join("lib.rs").is_file()).collect();
    assert!(sources.len() > 10, "only {} packages were found", sources.len());
    let mut problems = Vec::new();
    for src in sources {
        let graph = imports(&src);
        let circle = in_circles(&graph);
        let known = CYCLES.iter().find(|(package, _)| *package == name(&src));
        if circle != known.map_or(&[][..], |(_, modules)| modules) {
            problems.push(format!("{}: {circle:?}", name(&src)));
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

#[test]
fn neighbouring_files_have_no_cyclic_imports() {
    let sources = files(root(), "rs");
    let folders: BTreeSet<_> = sources.iter().filter_map(|file| file.parent()).collect();
    assert!(folders.len() > 50, "only {} folders were found", folders.len());
    let mut circles = Vec::new();
    for folder in folders {
        let graph = neighbours(folder);
        let circle = in_circles(&graph);
        if !circle.is_empty() {
            circles.push(format!("{}: {circle:?}", name(folder)));
        }
    }
    assert!(circles.is_empty(), "\n{}", circles.join("\n"));
}

#[test]
fn cyclic_imports_are_detected() {
    let graph = |edges: &[(&str, &str)]| {
        let mut graph: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for (from, to) in edges {
            graph.entry((*from).to_owned()).or_default().insert((*to).to_owned());
        }
        graph
    };
    assert!(in_circles(&graph(&[("a", "b"), ("b", "c"), ("a", "c")])).is_empty());
    assert_eq!(in_circles(&graph(&[("a", "b"), ("b", "c"), ("c", "b")])), ["b", "c"]);
    let homes = re_exported("pub use a::b::{C, D};\npub use e::f;");
    assert_eq!(["C", "D", "f"].map(|it| &homes[it]), ["a", "a", "e"]);
    let code = "use crate::{one, two::Two};\n// crate::three\nfn f() { super::four::g() }";
    assert_eq!(mentioned(code, true), ["one", "two", "four"]);
}
