//! Finds the entries (rows) of the macro `scenarios!` and the expected verdicts in the macro
//! `claims!` in Rust source code, and writes new verdicts into them.

use std::ops::Range;

use holdfast_cluster::Verdict;
use proc_macro2::{TokenStream, TokenTree};

/// The row of a scenario.
#[derive(Debug)]
pub(crate) struct Row {
    /// The line of its name, from 1.
    pub(crate) line: usize,
    pub(crate) claims: Claims,
}

/// Claims as they are written. All ranges are bytes of the file.
#[derive(Debug)]
pub(crate) struct Claims {
    /// The bytes from the first keyword to the last semicolon.
    pub(crate) range: Range<usize>,
    each: Vec<Claim>,
}

#[derive(Debug)]
struct Claim {
    /// The keyword of the claim, such as `holds`.
    word: String,
    property: Range<usize>,
    steps: Option<u16>,
    /// The offset after the property and its number of steps, if any.
    end: usize,
}

impl Row {
    /// The row in `text` whose name is `quoted`.
    pub(crate) fn find(text: &str, quoted: &str) -> Option<Self> {
        invocations(text.parse().ok()?, "scenarios").iter().find_map(|(_, body)| {
            Self::after(body, |head| head[0].to_string() == quoted && head.len() > 2)
        })
    }

    /// The trial in the macro `designs!` of `text` from which the scenario `name` is derived.
    pub(crate) fn of_design(text: &str, name: &str) -> Option<Self> {
        let all = invocations(text.parse().ok()?, "designs");
        all.iter().flat_map(|(_, body)| body.chunks(3)).find_map(|design| {
            let [constant, _, TokenTree::Group(trials)] = design else { return None };
            let row = constant.to_string().to_lowercase().replace('_', "-");
            let trial = format!("{:?}", name.strip_prefix(&format!("design-{row}-"))?);
            Self::after(&Vec::from_iter(trials.stream()), |head| head[0].to_string() == trial)
        })
    }

    /// The claims among `tokens` that follow the statement which `is_head`.
    fn after(tokens: &[TokenTree], is_head: impl Fn(&[TokenTree]) -> bool) -> Option<Self> {
        let mut statements = statements(tokens);
        let head = statements.find(|it| is_head(it))?;
        let claims = statements.take_while(|it| matches!(it[0], TokenTree::Ident(_)));
        Some(Self { line: head[0].span().start().line, claims: Claims::of(claims)? })
    }
}

impl Claims {
    /// The list in `text` that the constant `name` stands for.
    pub(crate) fn constant(text: &str, name: &str) -> Option<Self> {
        let all = invocations(text.parse().ok()?, "claims");
        Self::of(statements(&all.iter().find(|(constant, _)| constant == name)?.1))
    }

    fn of<'a>(statements: impl Iterator<Item = &'a [TokenTree]>) -> Option<Self> {
        let (mut range, mut each) = (None::<Range<usize>>, Vec::new());
        for statement in statements {
            let [word, listed @ .., end] = statement else { return None };
            range.get_or_insert(word.span().byte_range()).end = end.span().byte_range().end;
            for claim in listed.split(|token| is(token, ',')) {
                let steps = claim.last()?.to_string().parse().ok();
                let property = &claim[..claim.len() - usize::from(steps.is_some())];
                let (first, last) = (property.first()?.span(), property.last()?.span());
                let property = first.byte_range().start..last.byte_range().end;
                let end = claim.last()?.span().byte_range().end;
                each.push(Claim { word: word.to_string(), property, steps, end });
            }
        }
        Some(Self { range: range?, each })
    }

    /// The name of the constant, without its path, if the claims have the form `claims CONSTANT;`.
    pub(crate) fn shared<'a>(&self, text: &'a str) -> Option<&'a str> {
        let only = self.each.first().filter(|claim| claim.word == "claims")?;
        text[only.property.clone()].rsplit("::").next()
    }

    /// Whether the written claims equal `verdicts`.
    pub(crate) fn are(&self, verdicts: &[Verdict]) -> bool {
        let written = self.each.iter().map(|claim| (claim.word.as_str(), claim.steps));
        written.eq(verdicts.iter().map(|verdict| spelt(*verdict)))
    }

    /// Rewrites the claims with new `verdicts`. Keeps comments, and keeps line breaks where no
    /// keyword changes.
    pub(crate) fn with(&self, text: &str, verdicts: &[Verdict]) -> String {
        let margin = margin(text, self.range.start);
        let mut written = String::new();
        for (index, (claim, verdict)) in self.each.iter().zip(verdicts).enumerate() {
            let (word, steps) = spelt(*verdict);
            match index.checked_sub(1).map(|at| (&self.each[at], spelt(verdicts[at]).0)) {
                None => written += &format!("{word} "),
                Some((last, last_word)) => {
                    let gap = &text[last.end..claim.property.start];
                    let comments = gap.lines().filter_map(|line| Some(&line[line.find("//")?..]));
                    let comments: String = comments.map(|it| format!("{it}\n{margin}")).collect();
                    if (last.word.as_str(), claim.word.as_str()) == (last_word, word) {
                        written += gap;
                    } else if last_word == word && comments.is_empty() {
                        written += ", ";
                    } else {
                        written += &format!(";\n{margin}{comments}{word} ");
                    }
                }
            }
            written += &text[claim.property.clone()];
            written += &steps.map_or_else(String::new, |steps| format!(" {steps}"));
        }
        written + ";"
    }
}

/// The white space with which the line of the byte `at` begins.
pub(crate) fn margin(text: &str, at: usize) -> &str {
    let line = &text[text[..at].rfind('\n').map_or(0, |end| end + 1)..at];
    &line[..line.len() - line.trim_start().len()]
}

const fn spelt(verdict: Verdict) -> (&'static str, Option<u16>) {
    match verdict {
        Verdict::Holds => ("holds", None),
        Verdict::Violated { steps } => ("violated", Some(steps)),
        Verdict::Reached => ("reached", None),
        Verdict::Unreachable => ("unreachable", None),
    }
}

/// The tokens inside each use of the macro `name`, paired with the name of the last constant
/// declared before it.
fn invocations(tokens: TokenStream, name: &str) -> Vec<(String, Vec<TokenTree>)> {
    let tokens: Vec<_> = tokens.into_iter().collect();
    let (mut found, mut constant) = (Vec::new(), String::new());
    for (at, token) in tokens.iter().enumerate() {
        match (&tokens[..at], token) {
            ([.., TokenTree::Ident(word)], TokenTree::Ident(called)) if word == "const" => {
                constant = called.to_string();
            }
            ([.., TokenTree::Ident(word), bang], TokenTree::Group(body))
                if word == name && is(bang, '!') =>
            {
                found.push((constant.clone(), body.stream().into_iter().collect()));
            }
            (_, TokenTree::Group(inner)) => found.extend(invocations(inner.stream(), name)),
            (_, TokenTree::Ident(_) | TokenTree::Punct(_) | TokenTree::Literal(_)) => {}
        }
    }
    found
}

/// Splits `tokens` after each semicolon.
fn statements(tokens: &[TokenTree]) -> impl Iterator<Item = &[TokenTree]> {
    tokens.split_inclusive(|token| is(token, ';'))
}

fn is(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

#[cfg(test)]
mod tests {
    use Verdict::{Holds, Reached, Unreachable, Violated};

    use super::*;

    const TABLE: &str = r#"// Not a row: "first" ✓
const SHARED: &[(Property<P>, Verdict)] = claims! { violated A 3; };
const ROWS: Section<P> = scenarios! { "first";
    "first" [A1] thorough "Is it so; or not?"
        P { list: [0; 2] }, WORLD, &[];
        reached Property::DONE;
        holds A, // Why.
            B, Property::guarantee(Guarantee::Regular);
        violated C 7,
            D 8;
    "second" "And this?" P, WORLD, &[];
        claims other::SHARED;
};"#;

    const fn steps(steps: u16) -> Verdict {
        Violated { steps }
    }

    #[test]
    fn other_lengths_change_nothing_else() {
        let Row { line, claims } = Row::find(TABLE, "\"first\"").expect("it is there");
        assert_eq!(line, 4);
        assert!(claims.are(&[Reached, Holds, Holds, Holds, steps(7), steps(8)]));
        let verdicts = [Reached, Holds, Holds, Holds, steps(7), steps(12)];
        assert!(!claims.are(&verdicts));
        assert_eq!(
            claims.with(TABLE, &verdicts),
            TABLE[claims.range.clone()].replace("D 8", "D 12")
        );
    }

    #[test]
    fn other_verdicts_keep_the_order_and_the_comments() {
        let claims = Row::find(TABLE, "\"first\"").expect("it is there").claims;
        assert_eq!(
            claims.with(TABLE, &[Unreachable, Holds, steps(2), Holds, Holds, steps(8)]),
            "unreachable Property::DONE;
        holds A;
        // Why.
        violated B 2;
        holds Property::guarantee(Guarantee::Regular), C;
        violated D 8;"
        );
    }

    #[test]
    fn a_shared_list_is_found_by_its_constant() {
        let claims = Row::find(TABLE, "\"second\"").expect("it is there").claims;
        assert_eq!(claims.shared(TABLE), Some("SHARED"));
        assert!(Claims::constant(TABLE, "SHARED").is_some_and(|it| it.are(&[steps(3)])));
        assert!(
            Claims::constant(TABLE, "ROWS").is_none() && Row::find(TABLE, "\"third\"").is_none()
        );
    }
}
