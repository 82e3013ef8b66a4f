//! Faults derived from the sources of a protocol: small edits of single lines, as in mutation testing.

use std::fs;
use std::path::{Path, PathBuf};

use crate::faults::{Fault, about};

/// Text in a line, and its replacement.
const SWAPS: [(&str, &str); 10] = [
    ("SyncPolicy::BeforeRelease", "SyncPolicy::Lazy"),
    (" == ", " != "),
    (" != ", " == "),
    (" < ", " <= "),
    (" <= ", " < "),
    (" > ", " >= "),
    (" >= ", " > "),
    (" && ", " || "),
    (" || ", " && "),
    (" + 1", ""),
];

/// Statements with one of these are left out.
const ACTIONS: [&str; 7] =
    [".push(", ".extend(", ".insert(", ".remove(", ".retain(", ".clear(", " += "];

/// Lines before an edited one that may be needed to name its place.
const MOST_CONTEXT: usize = 12;

/// The faults for the sources in `package`, without its scenarios and its `main`.
///
/// # Errors
/// If a file cannot be read.
#[deprecated = "`holdfast_mutants::Seeding` derives more mistakes, for one build"]
pub fn derived(package: &Path) -> Result<Vec<Fault>, String> {
    of_package(package)
}

/// The faults that sync later. The operators of `holdfast-mutants` know no values of particular types.
pub(crate) fn delayed_syncs(package: &Path) -> Result<Vec<Fault>, String> {
    let delays = |fault: &Fault| fault.find.replacen(SWAPS[0].0, SWAPS[0].1, 1) == fault.replace;
    Ok(of_package(package)?.into_iter().filter(delays).collect())
}

fn of_package(package: &Path) -> Result<Vec<Fault>, String> {
    let mut faults = Vec::new();
    for file in sources(&package.join("src"))? {
        let text = fs::read_to_string(&file).map_err(about(&file))?;
        let name = file.strip_prefix(package).unwrap_or(&file);
        faults.extend(of_text(name, &text));
    }
    Ok(faults)
}

/// The sources in `folder`, without scenarios, tests and `main`.
pub(crate) fn sources(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).map_err(about(folder))? {
        let path = entry.map_err(about(folder))?.path();
        let name = path.file_stem().map(|name| name.display().to_string()).unwrap_or_default();
        if matches!(&*name, "main" | "scenarios" | "tests") {
            continue;
        }
        if path.is_dir() {
            found.extend(sources(&path)?);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

fn of_text(file: &Path, text: &str) -> Vec<Fault> {
    let code = text.split("#[cfg(test)]").next().unwrap_or_default();
    let lines: Vec<_> = code.split_inclusive('\n').collect();
    let name = file.file_name().unwrap_or_default().display();
    let mut faults = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        for (earlier, (what, edited)) in edits(line).into_iter().enumerate() {
            // So much before it that the place is the only one.
            let before = (0..=MOST_CONTEXT.min(at))
                .map(|context| lines[at - context..at].concat())
                .find(|before| text.matches(&format!("{before}{line}")).count() == 1);
            let Some(before) = before else { continue };
            let variant = if earlier > 0 { format!("-{}", faults.len()) } else { String::new() };
            let id = format!("{name}:{}{variant}", at + 1);
            let (find, replace) = (format!("{before}{line}"), format!("{before}{edited}"));
            faults.push(Fault { id, what, file: file.to_owned(), find, replace });
        }
    }
    faults
}

/// What may be wrong with a line, in words, and the line then.
fn edits(line: &str) -> Vec<(String, String)> {
    let code = line.trim();
    if code.starts_with("//") || code.starts_with("#[") || code.starts_with("use ") {
        return Vec::new();
    }
    let swaps = SWAPS.iter().filter(|(from, _)| line.contains(from)).map(|(from, to)| {
        let what = match to.trim() {
            "" => format!("without `{}`: {code}", from.trim()),
            to => format!("`{to}` for `{}`: {code}", from.trim()),
        };
        (what, line.replacen(from, to, 1))
    });
    let is_statement =
        code.ends_with(';') && !code.starts_with("let ") && !code.starts_with("return");
    let is_whole = code.matches('(').count() == code.matches(')').count() && !code.starts_with('.');
    let is_action = is_statement && is_whole && ACTIONS.iter().any(|action| line.contains(action));
    let left_out = is_action.then(|| (format!("left out: {code}"), "\n".to_owned()));
    swaps.chain(left_out).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_line_that_decides_or_acts_is_a_place_for_a_mistake() {
        let text = "use a == b;\nif known < new {\n    store.insert(key, new);\n}\n\
            if known < new {\n    let x = 1;\n}\n// a == b\n#[cfg(test)]\nmod tests { if a == b {} }\n";
        let faults = of_text(Path::new("src/protocol.rs"), text);
        let ids: Vec<_> = faults.iter().map(|fault| &*fault.id).collect();
        assert_eq!(ids, ["protocol.rs:2", "protocol.rs:3", "protocol.rs:5"]);
        for fault in &faults {
            assert_eq!(text.matches(&fault.find).count(), 1, "{fault:?}");
        }
        let edited = text.replace(&faults[2].find, &faults[2].replace);
        assert!(edited.contains("}\nif known <= new {\n    let x"), "{edited}");
        assert!(faults[1].replace.ends_with("{\n\n") || faults[1].replace == "\n", "{faults:?}");
    }
}
