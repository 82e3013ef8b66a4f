//! Exports formulas as SMT-LIB 2, so that another solver can confirm a proof.

use std::collections::BTreeSet;

use crate::formula::{Formula, Name, Term, Variable};

/// Builds a script that checks each set of formulas for satisfiability, with the set's name as a
/// comment. Each query stands alone, because z3 simplifies less between `push` and `pop`, and then
/// leaves the hardest queries open.
pub(crate) fn script(sets: impl Iterator<Item = (String, Vec<Formula>)>) -> String {
    let questions = sets.map(|(name, formulas)| {
        let mut names = Names::default();
        let asserted: String =
            formulas.iter().map(|it| format!("(assert {})\n", names.formula(it))).collect();
        let sorts = names.sorts.iter().map(|sort| format!("(declare-sort |{sort}.| 0)\n"));
        let (name, declared) =
            (name.replace('\n', " "), sorts.chain(names.functions).collect::<String>());
        format!("; {name}\n(set-logic UF)\n{declared}{asserted}(check-sat)\n(reset)\n\n")
    });
    questions.collect()
}

/// The names that the script must declare. Each contains a dot, so that it cannot clash with a name
/// of SMT-LIB.
#[derive(Default)]
struct Names {
    sorts: BTreeSet<&'static str>,
    /// Declarations of relations, functions and constants.
    functions: BTreeSet<String>,
}

impl Names {
    fn formula(&mut self, formula: &Formula) -> String {
        match formula {
            Formula::Holds(relation, terms) => {
                let sort = |term: &Term| term.function.map_or(term.variable.sort, |(_, sort)| sort);
                let sorts: Vec<_> = terms.iter().map(sort).collect();
                let name = if *relation == "=" {
                    "=".to_owned()
                } else {
                    self.declared(relation, &sorts, None)
                };
                let terms: String = terms.iter().map(|it| format!(" {}", self.term(it))).collect();
                if terms.is_empty() { name } else { format!("({name}{terms})") }
            }
            Formula::Not(inner) => format!("(not {})", self.formula(inner)),
            Formula::Join { all, parts } => {
                let (join, neutral) = if *all { ("and", "true") } else { ("or", "false") };
                let parts: String =
                    parts.iter().map(|it| format!(" {}", self.formula(it))).collect();
                if parts.is_empty() {
                    neutral.to_owned()
                } else {
                    format!("({join} {neutral}{parts})")
                }
            }
            Formula::Quantified { variables, body, .. } if variables.is_empty() => {
                self.formula(body)
            }
            Formula::Quantified { all, variables, body } => {
                let bound: String = variables
                    .iter()
                    .map(|it| format!("({} |{}.|)", self.variable(it), it.sort))
                    .collect();
                format!(
                    "({} ({bound}) {})",
                    if *all { "forall" } else { "exists" },
                    self.formula(body)
                )
            }
        }
    }

    fn term(&mut self, Term { variable, function }: &Term) -> String {
        let argument = self.variable(variable);
        match function {
            Some((name, sort)) => {
                format!("({} {argument})", self.declared(name, &[variable.sort], Some(sort)))
            }
            None => argument,
        }
    }

    /// Declares `variable` as a constant, because the arguments of an action are free. A quantifier
    /// shadows the constant.
    fn variable(&mut self, variable: &Variable) -> String {
        let name = match variable.name {
            Name::Constant(name) => name.to_owned(),
            Name::Variable(number) => format!("{}{number}", variable.sort),
        };
        self.declared(&name, &[], Some(variable.sort))
    }

    /// The name of a function, or without a `result` that of a relation.
    fn declared(
        &mut self,
        name: &str,
        arguments: &[&'static str],
        result: Option<&'static str>,
    ) -> String {
        self.sorts.extend(arguments.iter().chain(&result));
        let name = format!("|{}.{}|", name.replace(['|', '\\'], " "), arguments.join("."));
        let arguments: Vec<_> = arguments.iter().map(|sort| format!("|{sort}.|")).collect();
        let result = result.map_or_else(|| "Bool".to_owned(), |sort| format!("|{sort}.|"));
        self.functions.insert(format!("(declare-fun {name} ({}) {result})\n", arguments.join(" ")));
        name
    }
}
