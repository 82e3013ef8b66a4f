//! Prints a scenario as Rust source code, in the form of one entry (row) of the macro `scenarios!`.

use holdfast_cluster::Verdict;

use super::{Source, WIDTH};

/// The indentation of the parts of a row.
const INDENT: usize = 8;

/// Formats the row of the scenario `name`. `scenario` has its configuration, environment and
/// clients, and `claims` has the expression for each property with its verdict.
#[must_use]
pub fn row(
    name: &str,
    question: &str,
    scenario: [Source; 3],
    claims: &[(String, Verdict)],
) -> String {
    let margin = " ".repeat(INDENT);
    let mut text = format!("    {name:?}\n{margin}{question:?}\n{margin}");
    let scenario = Source::Parts(String::new(), scenario.into(), ";");
    let short = scenario.short();
    text += &match scenario {
        Source::Parts(_, parts, _) if INDENT + short.len() > WIDTH => {
            let parts: Vec<_> = parts.iter().map(|part| part.lines(INDENT, 1)).collect();
            parts.join(&format!(",\n{margin}")) + ";"
        }
        Source::Parts(..) | Source::Text(_) | Source::Fields(..) => short,
    };
    let kinds = claims.chunk_by(|(_, one), (_, next)| word(*one) == word(*next));
    text + &kinds.map(|claims| format!("\n{margin}{}", statement(claims))).collect::<String>()
}

/// Claims of one kind, broken into lines where they are too long.
fn statement(claims: &[(String, Verdict)]) -> String {
    let mut text = claims.first().map_or("", |(_, verdict)| word(*verdict)).to_owned();
    let mut width = INDENT + text.len();
    for (index, (property, verdict)) in claims.iter().enumerate() {
        let end = if index + 1 == claims.len() { ";" } else { "," };
        let claim = match verdict {
            Verdict::Violated { steps } => format!("{property} {steps}{end}"),
            Verdict::Holds | Verdict::Reached | Verdict::Unreachable => format!("{property}{end}"),
        };
        let is_long = width + 1 + claim.len() > WIDTH;
        let margin = if is_long { format!("\n{}", " ".repeat(INDENT + 4)) } else { " ".to_owned() };
        width = claim.len() + if is_long { INDENT + 4 } else { width + 1 };
        text += &margin;
        text += &claim;
    }
    text
}

/// The word for `verdict` in `claims!`.
const fn word(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Holds => "holds",
        Verdict::Violated { .. } => "violated",
        Verdict::Reached => "reached",
        Verdict::Unreachable => "unreachable",
    }
}
