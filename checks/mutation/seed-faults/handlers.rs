//! Lists the source files from which mutants are derived.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use holdfast_check::mutation::written::about;

use crate::protocols::PROTOCOLS;

/// The shared code that handlers use: logs, causal contexts and the rounds of a recovery. Quorum
/// arithmetic is `const` and cannot have switches, so its mutants are written by hand.
const SHARED: [&str; 3] = [
    "models/contract/src/recovery.rs",
    "models/contract/src/vocabulary/log.rs",
    "models/contract/src/vocabulary/version.rs",
];

/// The source files below `machine/` in each protocol, and the code that they share.
///
/// # Errors
/// If a protocol has no such folder, or the file of a module is missing.
pub(crate) fn handlers(root: &Path) -> Result<BTreeSet<PathBuf>, String> {
    let mut found: BTreeSet<_> = SHARED.iter().map(PathBuf::from).collect();
    for (folder, ..) in PROTOCOLS {
        add_module(root, &Path::new(folder).join("src/machine"), &mut found)?;
    }
    Ok(found)
}

/// Adds the file of `module` and those of its submodules, except the ones that nodes do not
/// compile.
fn add_module(root: &Path, module: &Path, found: &mut BTreeSet<PathBuf>) -> Result<(), String> {
    let file = Some(module.with_extension("rs")).filter(|file| root.join(file).is_file());
    let file = file.unwrap_or_else(|| module.join("mod.rs"));
    let text = fs::read_to_string(root.join(&file)).map_err(about(&file))?;
    let syntax = syn::parse_file(&text).map_err(|error| format!("{}: {error}", file.display()))?;
    for item in syntax.items {
        if let syn::Item::Mod(below) = item
            && below.content.is_none()
            && !below.attrs.iter().any(|attribute| attribute.path().is_ident("cfg"))
        {
            add_module(root, &module.join(below.ident.to_string()), found)?;
        }
    }
    found.insert(file);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn handlers_are_the_modules_of_a_machine_and_a_missing_one_is_an_error() {
        let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."));
        let found = handlers(root).expect("all are there");
        let has = |file: &str| found.contains(&Path::new("models/single-leader/src").join(file));
        assert!(has("machine/replication/leader.rs") && has("machine/step.rs"));
        assert!(!has("machine/recovery/half_saved.rs") && !has("check/properties.rs"));
        let missing = handlers(&root.join("checks")).expect_err("no protocol is there");
        assert!(missing.contains("single-leader/src/machine/mod.rs"), "{missing}");
    }
}
