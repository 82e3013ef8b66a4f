//! Prints a theorem in ordinary logical notation, for the manual and for `check prove NAME --all`.

use std::collections::BTreeSet;

use crate::formula::{Formula, Name, Term, Variable};
use crate::protocol::{Described, Effect, Safeguards};
use crate::theorem::Theorem;
use crate::vocabulary::Vocabulary;

/// The width beyond which a formula is broken at its operators.
const WIDTH: usize = 110;

impl Theorem {
    /// The theorem's sorts, relations, axioms, actions and statements, as plain text. A primed
    /// relation is the one after an action.
    #[must_use]
    pub fn notation(&self) -> String {
        let system = (self.system)(&Safeguards::all()).without_unread();
        let mut known = Vocabulary::default();
        let of_state = system.relations.iter().map(|relation| &relation.holds);
        let guards = system.actions.iter().flat_map(|it| it.assumption.iter().chain([&it.guard]));
        let effects = system.actions.iter().flat_map(|of| &of.relations).map(|of| &of.holds);
        let statements = system.statements.iter().map(|(_, statement)| statement);
        for formula in of_state.chain(&system.axioms).chain(guards).chain(effects).chain(statements)
        {
            known.read(formula, true);
        }
        let outer = Scope::of(&known.sorts);
        let mut lines = vec![format!("sorts {}", known.sorts.join(", "))];
        lines.extend(fixed(&known, &system.relations).map(|name| format!("fixed {name}")));
        lines.extend(system.relations.iter().map(|relation| declaration(relation, outer.clone())));
        let closed = |formula| outer.formula(formula, 0).broken(4);
        lines.extend(system.axioms.iter().map(|axiom| format!("axiom\n    {}", closed(axiom))));
        lines.extend(system.actions.iter().map(|of| action(of, outer.clone())));
        let statement = |(name, formula): &(_, _)| {
            format!("statement {name}\n    {}", outer.formula(formula, 0).broken(4))
        };
        lines.push(String::new());
        lines.extend(system.statements.iter().map(statement));
        lines.join("\n") + "\n"
    }

    /// The theorem's statements by name, each as a formula in one line.
    #[must_use]
    pub fn statement_formulas(&self) -> Vec<(&'static str, String)> {
        let system = (self.system)(&Safeguards::all());
        system.statements.iter().map(|(name, formula)| (*name, in_one_line(formula))).collect()
    }

    /// Everything that the proof assumes: the axioms and the assumptions of actions, each as a
    /// formula in one line.
    #[must_use]
    pub fn assumed_formulas(&self) -> Vec<String> {
        let system = (self.system)(&Safeguards::all());
        let of_actions = system.actions.iter().filter_map(|it| {
            let assumption = it.assumption.as_ref()?;
            let mut scope = Scope::of_formula(assumption, &it.arguments);
            scope.bind(&it.arguments);
            Some(unbroken(&scope.formula(assumption, 0)))
        });
        system.axioms.iter().map(in_one_line).chain(of_actions).collect()
    }
}

fn in_one_line(closed: &Formula) -> String {
    unbroken(&Scope::of_formula(closed, &[]).formula(closed, 0))
}

fn unbroken(formula: &Printed) -> String {
    formula.broken(0).split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The constants, functions and relations that no action changes, with their sorts.
fn fixed(known: &Vocabulary, state: &[Described]) -> impl Iterator<Item = String> {
    let constants = known.variables.iter().filter_map(|(variable, _)| match variable.name {
        Name::Constant(name) => Some(format!("{name}: {}", variable.sort)),
        Name::Variable(_) => None,
    });
    let sort = |id: &usize| known.sorts[*id];
    let functions = known
        .functions
        .iter()
        .map(|(name, from, to)| format!("{name}({}): {}", sort(from), sort(to)));
    let is_fixed = |name: &str| name != "=" && state.iter().all(|of| of.name != name);
    let relations =
        known.relations.iter().filter(|(name, _)| is_fixed(name)).map(|(name, sorts)| {
            format!("{name}({})", sorts.iter().map(sort).collect::<Vec<_>>().join(", "))
        });
    constants.chain(functions).chain(relations).collect::<BTreeSet<_>>().into_iter()
}

fn declaration(relation: &Described, mut scope: Scope) -> String {
    let arguments = scope.bind(&relation.variables);
    let names = relation.arguments.iter().zip(&scope.bound);
    let words = names.fold(relation.words.to_owned(), |words, (argument, (_, name))| {
        words.replace(&format!("{{{argument}}}"), name)
    });
    format!("state {}({arguments})  -- {words}", relation.name)
}

fn action(action: &Effect, mut scope: Scope) -> String {
    let arguments = scope.bind(&action.arguments);
    let (name, words) = action.name.split_once(": ").unwrap_or((action.name, ""));
    let words =
        scope.bound.iter().enumerate().fold(words.to_owned(), |words, (number, (_, name))| {
            words.replace(&format!("{{{number}}}"), name)
        });
    let when = scope.formula(&action.guard, 0).broken(9);
    let obliged = if action.is_obliged { "obliged " } else { "" };
    let mut text = format!("\n{obliged}action {name}({arguments})  -- {words}\n    when {when}");
    if let Some(assumption) = &action.assumption {
        text += &format!("\n    assuming {}", scope.formula(assumption, 0).broken(13));
    }
    for relation in action.relations.iter().filter(|relation| !relation.is_unchanged()) {
        let mut scope = scope.clone();
        scope.bind(&relation.variables);
        let names = scope.bound[action.arguments.len()..].iter().map(|(_, name)| name.as_str());
        let names = names.collect::<Vec<_>>().join(", ");
        let holds = scope.formula(&relation.holds, 0).broken(8);
        text += &format!("\n    {}′({names}) ≡ {holds}", relation.name);
    }
    text
}

/// The variables that are bound, with their names.
#[derive(Clone)]
struct Scope {
    bound: Vec<(Variable, String)>,
    /// The letter of each sort's variables.
    letters: Vec<(&'static str, char)>,
}

/// A formatted formula: either plain text, or operands with a prefix, a separator and a suffix.
enum Printed {
    Text(String),
    Parts { open: String, operator: &'static str, parts: Vec<Self>, close: &'static str },
}

impl Scope {
    /// A scope whose letters depend only on `formula` and `arguments`, so that an edit to another
    /// formula does not rename them.
    fn of_formula(formula: &Formula, arguments: &[Variable]) -> Self {
        let mut known = Vocabulary::default();
        arguments.iter().for_each(|it| _ = known.slot(*it));
        known.read(formula, true);
        Self::of(&known.sorts)
    }

    /// Gives each of `sorts` the first letter of its name that no earlier one has.
    fn of(sorts: &[&'static str]) -> Self {
        let mut letters: Vec<(_, char)> = Vec::new();
        for sort in sorts {
            let is_free = |letter: &char| letters.iter().all(|(_, taken)| taken != letter);
            let free = sort.to_lowercase().chars().chain('a'..='z').find(is_free);
            letters.extend(free.map(|letter| (*sort, letter)));
        }
        Self { bound: Vec::new(), letters }
    }

    /// Names `variables` by the letters of their sorts. Returns them with their sorts.
    fn bind(&mut self, variables: &[Variable]) -> String {
        let mut declared = Vec::new();
        for variable in variables {
            let letter = self.letters.iter().find(|(sort, _)| *sort == variable.sort);
            let initial = letter.map_or('x', |(_, letter)| *letter).to_string();
            let count = self.bound.iter().filter(|(_, name)| name.starts_with(&initial)).count();
            let name = if count == 0 { initial } else { format!("{initial}{}", count + 1) };
            declared.push(format!("{name}: {}", variable.sort));
            self.bound.push((*variable, name));
        }
        declared.join(", ")
    }

    fn term(&self, term: &Term) -> String {
        let bound = self.bound.iter().rfind(|(variable, _)| *variable == term.variable);
        let name = match (bound, term.variable.name) {
            (Some((_, name)), _) => name.clone(),
            (None, Name::Constant(name)) => name.to_owned(),
            (None, Name::Variable(_)) => "?".to_owned(),
        };
        term.function.map_or_else(|| name.clone(), |(function, _)| format!("{function}({name})"))
    }

    /// `formula` as an operand of `→` (`around` is 1), `∨` (2), `∧` (3) or `¬` (4); 0 at the top.
    fn formula(&self, formula: &Formula, around: u8) -> Printed {
        let parts = |binds: u8, before: String, operator, parts| {
            let (open, close) = if around > binds { ("(", ")") } else { ("", "") };
            Printed::Parts { open: format!("{open}{before}"), operator, parts, close }
        };
        match formula {
            Formula::Holds(name, terms) => Printed::Text(self.atom(name, terms, "=")),
            Formula::Not(inner) => match &**inner {
                Formula::Holds("=", terms) => Printed::Text(self.atom("=", terms, "≠")),
                inner => parts(4, "¬".to_owned(), "", vec![self.formula(inner, 4)]),
            },
            Formula::Quantified { all, variables, body } => {
                let mut inner = self.clone();
                let bound = format!("{} {}. ", if *all { "∀" } else { "∃" }, inner.bind(variables));
                parts(0, bound, "", vec![inner.formula(body, 0)])
            }
            Formula::Join { all: false, parts: two } if is_implication(two) => {
                let [Formula::Not(when), then] = &two[..] else { unreachable!("it was matched") };
                parts(0, String::new(), "→", vec![self.formula(when, 1), self.formula(then, 1)])
            }
            Formula::Join { all, parts: operands } => {
                let (binds, operator) = if *all { (3, "∧") } else { (2, "∨") };
                match flattened(*all, operands)[..] {
                    [] => Printed::Text(if *all { "true" } else { "false" }.to_owned()),
                    [only] => self.formula(only, around),
                    ref all => {
                        let printed = all.iter().map(|part| self.formula(part, binds));
                        parts(binds, String::new(), operator, printed.collect())
                    }
                }
            }
        }
    }

    fn atom(&self, name: &str, terms: &[Term], equals: &str) -> String {
        let terms: Vec<_> = terms.iter().map(|term| self.term(term)).collect();
        if name == "=" {
            terms.join(&format!(" {equals} "))
        } else {
            format!("{name}({})", terms.join(", "))
        }
    }
}

const fn is_implication(parts: &[Formula]) -> bool {
    matches!(parts, [Formula::Not(_), _])
}

/// The operands of a conjunction or disjunction, without nesting, and so without those that change
/// nothing.
fn flattened(all: bool, parts: &[Formula]) -> Vec<&Formula> {
    let mut flat = Vec::new();
    for part in parts {
        match part {
            Formula::Join { all: same, parts } if *same == all => {
                flat.extend(flattened(all, parts))
            }
            other => flat.push(other),
        }
    }
    flat
}

impl Printed {
    fn line(&self) -> String {
        match self {
            Self::Text(text) => text.clone(),
            Self::Parts { open, operator, parts, close } => {
                let parts: Vec<_> = parts.iter().map(Self::line).collect();
                format!("{open}{}{close}", parts.join(&format!(" {operator} ")))
            }
        }
    }

    /// Formats the formula on one line if it fits, and otherwise with one line for each operand.
    fn broken(&self, indent: usize) -> String {
        let line = self.line();
        match self {
            Self::Parts { open, operator, parts, close }
                if indent + line.chars().count() > WIDTH =>
            {
                let inner = if operator.is_empty() { indent } else { indent + 2 };
                let parts: Vec<_> = parts.iter().map(|part| part.broken(inner)).collect();
                format!("{open}{}{close}", parts.join(&format!("\n{:indent$}{operator} ", "")))
            }
            Self::Parts { .. } | Self::Text(_) => line,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formula::{Sort, TRUE, exists, forall, implies};

    #[derive(Clone, Copy)]
    struct Node(Term);

    impl Sort for Node {
        const NAME: &'static str = "Node";

        fn new(term: Term) -> Self {
            Self(term)
        }

        fn term(self) -> Term {
            self.0
        }
    }

    #[test]
    fn parentheses_keep_the_meaning() {
        let p = |node: Node| Formula::Holds("p", vec![node.0]);
        let printed = |formula| Scope::of(&["Node"]).formula(&formula, 0).line();
        let nested = forall(|n| implies(p(n) & TRUE, exists(|m: Node| !m.is(n) & (p(m) | p(n)))));
        assert_eq!(printed(nested), "∀ n: Node. p(n) → (∃ n2: Node. n2 ≠ n ∧ (p(n2) ∨ p(n)))");
        let left = forall(|n| implies(implies(p(n), p(n)), !(p(n) & p(n))));
        assert_eq!(printed(left), "∀ n: Node. (p(n) → p(n)) → ¬(p(n) ∧ p(n))");
    }
}
