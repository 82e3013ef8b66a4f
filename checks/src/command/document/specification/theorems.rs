//! Presents each theorem in a specification: what it guarantees, its assumptions, its actions, and
//! the central statements of its proof.

use std::collections::BTreeSet;

use holdfast_prove::theorem::Theorem;

use crate::catalog::AnyProtocol;
use crate::error::Failure;

/// Summarises all theorems of `protocol`, in the order of `chosen`. Each theorem needs an entry
/// `NAME:PART,PART` there. A `PART` selects a statement to show by a piece of its text, with dashes
/// for spaces.
pub(super) fn presented(protocol: &AnyProtocol, chosen: &[String]) -> Result<String, Failure> {
    let (mut text, mut told) = (Vec::new(), BTreeSet::new());
    let place = |name| chosen.iter().position(|word| word.split(':').next() == Some(name));
    let mut theorems = protocol.theorems.to_vec();
    theorems.sort_by_key(|theorem| place(theorem.name));
    for theorem in theorems {
        let (name, all) = (theorem.name, theorem.statements());
        let parts = place(name).and_then(|at| Some(chosen[at].split_once(':')?.1));
        let statement = |part: &str| {
            let found = all.iter().find(|statement| statement.replace(' ', "-").contains(part));
            found.map(|statement| format!("  - {statement};\n"))
        };
        let shown =
            parts.and_then(|parts| parts.split(',').map(statement).collect::<Option<String>>());
        let said = || Failure::Usage(format!("name statements of {name}, as {name}:PART,PART"));
        let shown = shown.ok_or_else(said)?;
        let needs = theorem.safeguards().join("; ").replace('-', " ");
        let lines = [
            ("The proof depends on these safeguards and assumptions", needs),
            ("The theorem does not cover", theorem.left_out().join("; ")),
        ];
        let lines = lines.iter().filter(|(_, said)| !said.is_empty());
        let lines: String = lines.map(|(what, said)| format!("- **{what}:** {said}.\n")).collect();
        text.push(format!(
            "### `{name}`\n\n{}\n\n{lines}\
             - **Actions:**\n{}\
             - **Invariant.** Every action preserves {} statements. The central ones are:\n{}.\n",
            theorem.sentence,
            actions(theorem, &mut told),
            all.len(),
            shown.trim_end_matches([';', '\n'])
        ));
    }
    Ok(text.join("\n"))
}

/// The actions as a nested list. An action that an earlier theorem has described (it is in `told`)
/// is only named.
fn actions(theorem: &Theorem, told: &mut BTreeSet<String>) -> String {
    let (notation, mut new, mut known) = (theorem.notation(), Vec::new(), Vec::new());
    let headings = notation.lines().map(|line| line.trim_start_matches("obliged "));
    for heading in headings.filter_map(|line| line.strip_prefix("action ")) {
        let name = heading.split('(').next().unwrap_or_default();
        match heading.split_once("-- ").filter(|_| told.insert(name.to_owned())) {
            Some((_, words)) => new.push(format!("  - *{name}*: {words}.\n")),
            None => known.push(name),
        }
    }
    if !known.is_empty() {
        let known = known.join(", ");
        new.push(format!("  - Described above, and adapted to this theorem: {known}.\n"));
    }
    new.concat()
}
