//! The mutation operators. They are applied while a visitor walks the syntax tree of a source file.

use std::mem;

use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use syn::{
    AttrStyle, Attribute, BinOp, Block, Expr, ExprBinary, ExprIf, ExprLoop, ExprMethodCall,
    ExprStruct, ExprWhile, ImplItemFn, ItemFn, ItemImpl, ItemMod, Lit, Member, PatGuard, Signature,
    Stmt,
};

use super::switches::Switches;
use super::syntax::{ASKING, Returned, binds, is_action, is_conditional, is_default, mistaken};

/// Traits whose implementations are no part of the protocol.
const ASIDE: [&str; 5] = ["Debug", "Display", "Serialize", "Deserialize", "FromStr"];

impl<'a> Switches<'a> {
    /// Visits `node`, and wraps it in inserted text.
    fn within<T: Spanned>(
        &mut self,
        node: &'a T,
        before: impl Into<String>,
        visit: impl FnOnce(&mut Self, &'a T),
        after: &str,
    ) {
        let range = node.span().byte_range();
        self.insert(range.start, before);
        visit(self, node);
        self.insert(range.end, after);
    }

    /// Visits a condition, and adds mutants that replace it by the constants in `wrong`.
    fn decide(&mut self, condition: &'a Expr, wrong: &[(&str, &str)]) {
        if binds(condition) {
            return self.visit_expr(condition);
        }
        let code = self.code(condition);
        let wrong: Vec<_> = wrong.iter().filter(|(_, value)| code != *value).collect();
        let told = wrong.iter().map(|(when, _)| format!("the condition {when} holds: {code}"));
        let Some(first) = self.add(condition, "holds", told.collect::<Vec<_>>()) else {
            return self.visit_expr(condition);
        };
        let values: Vec<_> = wrong.iter().map(|(_, value)| *value).collect();
        let after = format!("), [{}])", values.join(", "));
        let before = format!("::holdfast_switch::among({first}, (");
        self.within(condition, before, Self::visit_expr, &after);
    }

    /// Visits a loop that a mutant may keep from ending, and counts its iterations.
    fn count_iterations<T: Spanned>(
        &mut self,
        item: &'a T,
        condition: Option<&'a Expr>,
        body: &'a Block,
    ) {
        let visit = |this: &mut Self, _| {
            if let Some(condition) = condition {
                this.decide(condition, &BOTH[1..]);
            }
            this.count(body, " ::holdfast_switch::counters::iterate(&mut _iterations); ");
            this.visit_block(body);
        };
        self.within(item, "{ let mut _iterations = 0; ", visit, " }");
    }

    fn function(&mut self, attributes: &[Attribute], signature: &Signature, block: &'a Block) {
        if signature.constness.is_some() {
            return;
        }
        let before = mem::replace(&mut self.function, signature.ident.to_string());
        let lines = signature.span().start().line..=block.span().end().line;
        let lines_before = mem::replace(&mut self.lines, lines);
        // Calls are counted per thread, and no statement may precede an inner attribute.
        if signature.asyncness.is_none()
            && attributes.iter().all(|it| matches!(it.style, AttrStyle::Outer))
        {
            self.count(block, " let _call = ::holdfast_switch::counters::call(); ");
        }
        let returned = Returned::of(&signature.output);
        if returned == Returned::Nothing && !block.stmts.is_empty() {
            let told = [format!("`{}` does nothing", self.function)];
            if let Some(fault) = self.add(&signature.ident, "returns", told) {
                let begin = block.brace_token.span.open().byte_range().end;
                self.insert(begin, format!(" if ::holdfast_switch::is({fault}) {{ return; }} "));
            }
        }
        let (last, others) = match block.stmts.split_last() {
            Some((Stmt::Expr(tail, None), others)) => (Some(tail), others),
            _ => (None, &*block.stmts),
        };
        others.iter().for_each(|statement| self.visit_stmt(statement));
        if let Some(tail) = last {
            self.result(returned, tail);
        }
        (self.function, self.lines) = (before, lines_before);
    }

    /// Visits the last expression of a function.
    fn result(&mut self, returned: Returned, tail: &'a Expr) {
        let (operator, what) = match returned {
            Returned::Bool => return self.decide(tail, &BOTH),
            Returned::Option => ("nothing", "finds nothing"),
            Returned::Count => ("fewer", "counts one fewer"),
            Returned::Nothing | Returned::Other => return self.visit_expr(tail),
        };
        let told = [format!("`{}` {what}: {}", self.function, self.code(tail))];
        match self.add(tail, operator, told) {
            Some(fault) => {
                let before = format!("::holdfast_switch::{operator}({fault}, ");
                self.within(tail, before, Self::visit_expr, ")");
            }
            None => self.visit_expr(tail),
        }
    }

    fn compare(&mut self, comparison: &'a ExprBinary, right: &str, wrong: &[&str]) {
        let code = self.code(comparison);
        let told = wrong.iter().map(|wrong| format!("`{wrong}` for `{right}`: {code}"));
        let Some(first) = self.add(comparison, "compares", told.collect::<Vec<_>>()) else {
            return visit::visit_expr_binary(self, comparison);
        };
        let range = comparison.span().byte_range();
        self.insert(range.start, "(match (&(");
        self.visit_expr(&comparison.left);
        let operator = comparison.op.span().byte_range();
        self.replace(operator.start, operator.end, "), &(");
        self.visit_expr(&comparison.right);
        let wrong: Vec<_> = wrong.iter().map(|wrong| format!("*one {wrong} *other")).collect();
        self.insert(
            range.end,
            format!(
                ")) {{ (one, other) => ::holdfast_switch::among({first}, *one {right} *other, [{}]) }})",
                wrong.join(", ")
            ),
        );
    }

    /// Visits the operands of `&&` or `||`, each of which may be left out.
    fn combine(&mut self, combination: &'a ExprBinary, neutral: (&str, &str)) {
        for operand in [&*combination.left, &*combination.right] {
            match operand {
                Expr::Binary(inner) if matches!(inner.op, BinOp::And(_) | BinOp::Or(_)) => {
                    self.visit_expr(operand);
                }
                _ => self.decide(operand, &[neutral]),
            }
        }
    }

    /// Visits `one.max(other)` or `one.min(other)`.
    fn choose(&mut self, call: &'a ExprMethodCall, other: &'a Expr, function: &str) {
        let told = [format!("the other one of both: {}", self.code(call))];
        let Some(fault) = self.add(call, "chooses", told) else {
            return visit::visit_expr_method_call(self, call);
        };
        self.insert(
            call.span().byte_range().start,
            format!("::holdfast_switch::{function}({fault}, "),
        );
        self.visit_expr(&call.receiver);
        let begin = call.paren_token.span.open().byte_range().end;
        self.replace(call.receiver.span().byte_range().end, begin, ", ");
        self.visit_expr(other);
    }
}

/// A condition that always holds, and one that never does.
const BOTH: [(&str, &str); 2] = [("always", "true"), ("never", "false")];

impl<'a> Visit<'a> for Switches<'a> {
    fn visit_item_mod(&mut self, item: &'a ItemMod) {
        if !is_conditional(&item.attrs) {
            visit::visit_item_mod(self, item);
        }
    }

    fn visit_item_impl(&mut self, item: &'a ItemImpl) {
        let of = item.trait_.as_ref().and_then(|of| of.0.segments.last());
        let is_aside = of.is_some_and(|of| ASIDE.iter().any(|name| of.ident == name));
        if !is_conditional(&item.attrs) && !is_aside {
            visit::visit_item_impl(self, item);
        }
    }

    fn visit_item_fn(&mut self, item: &'a ItemFn) {
        if !is_conditional(&item.attrs) {
            self.function(&item.attrs, &item.sig, &item.block);
        }
    }

    fn visit_impl_item_fn(&mut self, item: &'a ImplItemFn) {
        if !is_conditional(&item.attrs) {
            self.function(&item.attrs, &item.sig, &item.block);
        }
    }

    fn visit_item_const(&mut self, _: &'a syn::ItemConst) {}

    fn visit_impl_item_const(&mut self, _: &'a syn::ImplItemConst) {}

    fn visit_stmt(&mut self, statement: &'a Stmt) {
        if !is_action(statement) {
            return visit::visit_stmt(self, statement);
        }
        let told = [format!("left out: {}", self.code(statement))];
        match self.add(statement, "left-out", told) {
            Some(fault) => {
                let before = format!("if !::holdfast_switch::is({fault}) {{ ");
                self.within(statement, before, visit::visit_stmt, " }");
            }
            None => visit::visit_stmt(self, statement),
        }
    }

    fn visit_expr_if(&mut self, item: &'a ExprIf) {
        self.decide(&item.cond, &BOTH);
        self.visit_block(&item.then_branch);
        if let Some((_, other)) = &item.else_branch {
            self.visit_expr(other);
        }
    }

    fn visit_expr_while(&mut self, item: &'a ExprWhile) {
        self.count_iterations(item, Some(&item.cond), &item.body);
    }

    fn visit_expr_loop(&mut self, item: &'a ExprLoop) {
        self.count_iterations(item, None, &item.body);
    }

    fn visit_pat_guard(&mut self, item: &'a PatGuard) {
        self.decide(&item.guard, &BOTH);
    }

    fn visit_expr_binary(&mut self, item: &'a ExprBinary) {
        match (&item.op, mistaken(&item.op)) {
            (_, Some((right, wrong))) => self.compare(item, right, wrong),
            (BinOp::And(_), _) => self.combine(item, BOTH[0]),
            (BinOp::Or(_), _) => self.combine(item, BOTH[1]),
            (BinOp::Add(_) | BinOp::Sub(_), _) if is_one(&item.right) => {
                self.visit_expr(&item.left);
                let told = [format!("0 for 1: {}", self.code(item))];
                if let Some(fault) = self.add(&item.right, "counts", told) {
                    let one = item.right.span().byte_range();
                    let text = format!("(if ::holdfast_switch::is({fault}) {{ 0 }} else {{ 1 }})");
                    self.replace(one.start, one.end, text);
                }
            }
            _ => visit::visit_expr_binary(self, item),
        }
    }

    fn visit_expr_method_call(&mut self, call: &'a ExprMethodCall) {
        let method = call.method.to_string();
        match (&*method, call.args.first()) {
            ("max", Some(other)) => self.choose(call, other, "larger"),
            ("min", Some(other)) => self.choose(call, other, "smaller"),
            (asking, Some(Expr::Closure(closure))) if ASKING.contains(&asking) => {
                self.visit_expr(&call.receiver);
                self.decide(&closure.body, &BOTH);
            }
            _ => visit::visit_expr_method_call(self, call),
        }
    }

    fn visit_expr_struct(&mut self, item: &'a ExprStruct) {
        let kept =
            item.rest.as_deref().filter(|rest| matches!(rest, Expr::Path(_) | Expr::Field(_)));
        for field in &item.fields {
            let Member::Named(name) = &field.member else { continue };
            if kept.is_none() && is_default(&field.expr) {
                continue;
            }
            let (operator, what) = if kept.is_some() {
                ("kept", "keeps its old value")
            } else {
                ("forgotten", "is forgotten")
            };
            let is_short = field.colon_token.is_none();
            let label = if is_short { format!("{name}: ") } else { String::new() };
            let told = [format!("{name} {what}: {}", self.code(&item.path))];
            let Some(fault) = self.add(&field.expr, operator, told) else {
                self.visit_expr(&field.expr);
                continue;
            };
            let (before, after) = match kept {
                Some(kept) => {
                    let kept = self.code(kept);
                    let after = format!(", || ({kept}).{name}.clone())");
                    (format!("{label}::holdfast_switch::kept({fault}, "), after)
                }
                None => (format!("{label}::holdfast_switch::forgotten({fault}, "), ")".to_owned()),
            };
            self.within(&field.expr, before, Self::visit_expr, &after);
        }
        if let Some(rest) = &item.rest {
            self.visit_expr(rest);
        }
    }
}

/// Whether this is the number 1.
fn is_one(expression: &Expr) -> bool {
    match expression {
        Expr::Lit(literal) => {
            matches!(&literal.lit, Lit::Int(number) if number.base10_digits() == "1")
        }
        _ => false,
    }
}
