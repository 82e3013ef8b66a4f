//! Random formulas that are decidable: over sorts `a` and `b`, with a function from `a` to `b`.

use std::sync::Arc;

use crate::formula::{Formula, Name, Term, Variable, fresh};

/// Xorshift: the same numbers everywhere.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 >> 33) as usize % limit
    }
}

/// Generates a set of formulas from `seed`.
pub(super) fn formulas(seed: u64) -> Vec<Formula> {
    let mut random = Random(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) ^ 0x5DEE_CE66);
    (0..9).for_each(|_| _ = random.below(2));
    let constant = |sort, name| Variable { sort, name: Name::Constant(name) };
    let mut scope = vec![constant("a", "c"), constant("b", "d")];
    let (count, depth) = (2 + random.below(6), 3 + random.below(2));
    (0..count).map(|_| formula(&mut random, depth, &mut scope, Exists::Anything)).collect()
}

/// What may exist here, so that no function and no "exists" leads from `b` to `a`, or from a sort
/// to itself.
#[derive(Clone, Copy, PartialEq)]
enum Exists {
    /// Outside of any "for all".
    Anything,
    /// Below "for all" of `a` only.
    B,
    /// Below "for all" of `b`.
    Nothing,
}

fn formula(random: &mut Random, depth: usize, scope: &mut Vec<Variable>, may: Exists) -> Formula {
    if depth == 0 || random.below(6) == 0 {
        let relations: [(_, &[_]); 5] = [
            ("p", &["a"]),
            ("r", &["a", "b"]),
            ("t", &["b", "b"]),
            ("=", &["a", "a"]),
            ("=", &["b", "b"]),
        ];
        let (name, sorts) = relations[random.below(5)];
        let terms = sorts.iter().map(|sort| term(random, sort, scope)).collect();
        let atom = Formula::Holds(name, terms);
        return if random.below(2) == 0 { atom } else { !atom };
    }
    if random.below(2) == 0 {
        let all = random.below(2) == 0;
        let parts = (0..2 + random.below(2)).map(|_| formula(random, depth - 1, scope, may));
        return Formula::Join { all, parts: parts.collect() };
    }
    let all = random.below(3) > 0;
    let sort = match (all, may) {
        (true, _) | (false, Exists::Anything) => ["a", "b"][random.below(2)],
        (false, Exists::B) => "b",
        (false, Exists::Nothing) => return formula(random, depth - 1, scope, may),
    };
    let below = match (all, sort, may) {
        (false, _, _) => may,
        (true, "a", Exists::Anything | Exists::B) => Exists::B,
        (true, _, _) => Exists::Nothing,
    };
    let variables: Vec<_> =
        (0..1 + random.below(2)).map(|_| Variable { sort, name: fresh() }).collect();
    scope.extend(&variables);
    let body = Arc::new(formula(random, depth - 1, scope, below));
    scope.truncate(scope.len() - variables.len());
    Formula::Quantified { all, variables, body }
}

fn term(random: &mut Random, sort: &str, scope: &[Variable]) -> Term {
    let fitting = scope.iter().filter_map(|variable| {
        let function = match (variable.sort, sort) {
            (one, other) if one == other => None,
            (_, "b") => Some(("f", "b")),
            (_, _) => return None,
        };
        Some(Term { variable: *variable, function })
    });
    let fitting: Vec<_> = fitting.collect();
    fitting[random.below(fitting.len())]
}
