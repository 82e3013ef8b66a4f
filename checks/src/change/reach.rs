//! Finds the scenarios that reach edited functions, using what `seed-faults --record` has recorded.
//! This affects only the order in which `check run` explores the scenarios.

use std::collections::BTreeSet;
use std::path::Path;

use holdfast_mutants::Seeding;

use super::diff::Changed;
use crate::mutation::recorded::RareFunctions;

/// The scenarios that reach one of the rare functions among the `changed` lines below `root`.
pub(crate) fn reaching(root: &Path, changed: &Changed) -> BTreeSet<String> {
    let RareFunctions(mut scenarios) = RareFunctions::read(root);
    let edited = if scenarios.is_empty() { BTreeSet::new() } else { functions(root, changed) };
    scenarios.retain(|_, reached| !reached.is_disjoint(&edited));
    scenarios.into_keys().collect()
}

/// The edited functions of state machines, by the names that the record has.
fn functions(root: &Path, changed: &Changed) -> BTreeSet<String> {
    let handlers = changed.files().filter(|file| file.iter().any(|folder| folder == "machine"));
    let sources = handlers.filter_map(|file| {
        Seeding::new(root, BTreeSet::from([file.to_owned()]), Vec::new()).unbuilt().ok()
    });
    let faults = sources.flat_map(|sources| sources.faults.into_values());
    let edited = faults.filter(|fault| changed.meets(&fault.file, &fault.lines));
    edited.map(|fault| RareFunctions::name(&fault)).collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn an_edited_line_leads_to_the_scenarios_that_reach_its_function() {
        let folder = tempfile::tempdir().expect("there is room");
        let root = folder.path();
        for below in ["machine", "checks/mutation/recorded"] {
            fs::create_dir_all(root.join(below)).expect("there is room");
        }
        let text = "fn grant(&mut self) {\n    self.vote();\n}\n\nfn count(&mut self) {\n    self.lead();\n}\n";
        fs::write(root.join("machine/vote.rs"), text).expect("there is room");
        let rows = [("grants", "vote::grant"), ("counts", "vote::count"), ("other", "read::count")];
        let rows = rows.map(|(name, it)| (name.to_owned(), BTreeSet::from([it.to_owned()])));
        RareFunctions(rows.into()).record(root).expect("there is room");
        let at = |line: usize| {
            let changed =
                Changed::parse_diff(&format!("+++ b/machine/vote.rs\n@@ -{line} +{line} @@\n"));
            Vec::from_iter(reaching(root, &changed))
        };
        assert_eq!([at(2), at(4), at(6)], [vec!["grants"], vec![], vec!["counts"]]);
    }
}
