//! Helper functions that inspect syntax trees for the mutation operators, for example to find out
//! what a function returns.

use syn::{Attribute, BinOp, Expr, ExprPath, Lit, ReturnType, Stmt, Type};

/// What a function returns, as far as its mutants depend on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Returned {
    Nothing,
    Bool,
    Option,
    Count,
    Other,
}

impl Returned {
    pub(super) fn of(output: &ReturnType) -> Self {
        let ReturnType::Type(_, output) = output else { return Self::Nothing };
        let Type::Path(path) = &**output else { return Self::Other };
        match path.path.segments.last().map(|last| last.ident.to_string()).as_deref() {
            Some("bool") => Self::Bool,
            Some("Option") => Self::Option,
            Some("usize") => Self::Count,
            _ => Self::Other,
        }
    }
}

/// Whether an item is compiled under a condition: for tests, or for the model checker only.
pub(super) fn is_conditional(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| {
        ["cfg", "cfg_attr", "test"].iter().any(|name| attribute.path().is_ident(name))
    })
}

/// A comparison operator with its mutations, which are off by one or reversed.
pub(super) const fn mistaken(op: &BinOp) -> Option<(&'static str, &'static [&'static str])> {
    match op {
        BinOp::Lt(_) => Some(("<", &["<=", ">"])),
        BinOp::Le(_) => Some(("<=", &["<", ">="])),
        BinOp::Gt(_) => Some((">", &[">=", "<"])),
        BinOp::Ge(_) => Some((">=", &[">", "<="])),
        BinOp::Eq(_) => Some(("==", &["!="])),
        BinOp::Ne(_) => Some(("!=", &["=="])),
        _ => None,
    }
}

/// Whether a condition binds names: `if let`, or a chain with one.
pub(super) fn binds(condition: &Expr) -> bool {
    match condition {
        Expr::Let(_) => true,
        Expr::Binary(chain) if matches!(chain.op, BinOp::And(_)) => {
            binds(&chain.left) || binds(&chain.right)
        }
        _ => false,
    }
}

/// Whether a value is written as its type's default, so that replacing it by the default would
/// change nothing.
pub(super) fn is_default(value: &Expr) -> bool {
    let ends_in = |it: &ExprPath, names: &[&str]| {
        it.path.segments.last().is_some_and(|last| names.iter().any(|name| last.ident == name))
    };
    match value {
        Expr::Lit(literal) => match &literal.lit {
            Lit::Bool(truth) => !truth.value,
            Lit::Int(number) => number.base10_digits() == "0",
            _ => false,
        },
        Expr::Path(path) => ends_in(path, &["None", "EMPTY", "ZERO"]),
        Expr::Call(call) if call.args.is_empty() => {
            matches!(&*call.func, Expr::Path(path) if ends_in(path, &["default", "new"]))
        }
        _ => false,
    }
}

/// Whether a statement has an effect that a mutant can leave out.
pub(super) fn is_action(statement: &Stmt) -> bool {
    match statement {
        Stmt::Expr(Expr::ForLoop(_) | Expr::While(_), _) => true,
        Stmt::Expr(Expr::Binary(binary), Some(_)) => {
            matches!(binary.op, BinOp::AddAssign(_) | BinOp::SubAssign(_))
        }
        Stmt::Expr(Expr::Assign(_) | Expr::Call(_) | Expr::MethodCall(_), Some(_)) => true,
        Stmt::Local(_) | Stmt::Item(_) | Stmt::Macro(_) | Stmt::Expr(..) => false,
    }
}

/// The methods that take a predicate.
pub(super) const ASKING: [&str; 13] = [
    "all",
    "any",
    "filter",
    "find",
    "is_none_or",
    "is_some_and",
    "partition",
    "partition_point",
    "position",
    "retain",
    "skip_while",
    "take_while",
    "rposition",
];
