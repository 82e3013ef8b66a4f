//! Translates SQL statements that access a single row into operations on that row's key.

use super::cells::cell;
use crate::value::Value;

/// A statement on the row of one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Statement {
    /// The canonical name of the operation.
    pub(crate) function: &'static str,
    pub(crate) table: Value,
    /// The read or written column, if it is named.
    pub(crate) column: Option<String>,
    key: Term,
    value: Option<Term>,
    /// The value that the row has to have.
    expected: Option<Term>,
}

/// A value in a statement.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Term {
    Known(Value),
    /// A parameter with its place.
    Parameter(usize),
}

/// The words, numbers, texts and signs of a statement.
struct Tokens<'t> {
    all: Vec<&'t str>,
    at: usize,
    /// The number of parameters without a number so far.
    parameters: usize,
}

fn tokens(text: &str) -> Vec<&str> {
    let mut all = Vec::new();
    let mut rest = text.trim();
    while let Some(first) = rest.chars().next() {
        let is_inner = |c: char| c.is_alphanumeric() || "_.$:@%".contains(c);
        let length = match first {
            '\'' | '"' | '`' => rest[1..].find(first).map_or(rest.len(), |end| end + 2),
            _ if is_inner(first) => rest.find(|c| !is_inner(c)).unwrap_or(rest.len()),
            _ => first.len_utf8(),
        };
        all.push(&rest[..length]);
        rest = rest[length..].trim_start();
    }
    all.retain(|token| *token != ";");
    all
}

fn name(token: &str) -> String {
    token.trim_matches(['"', '`', '[', ']']).to_lowercase()
}

impl<'t> Tokens<'t> {
    fn peek(&self) -> &'t str {
        self.all.get(self.at).copied().unwrap_or_default()
    }

    fn next(&mut self) -> Option<&'t str> {
        self.at += 1;
        self.all.get(self.at - 1).copied()
    }

    /// Takes these words if they come next.
    fn takes(&mut self, words: &str) -> bool {
        let words: Vec<&str> = words.split(' ').collect();
        let next = self.all.get(self.at..self.at + words.len()).unwrap_or_default();
        let found = !next.is_empty()
            && next.iter().zip(&words).all(|(token, word)| token.eq_ignore_ascii_case(word));
        self.at += if found { words.len() } else { 0 };
        found
    }

    fn term(&mut self) -> Option<Term> {
        let mut token = self.next()?;
        let is_negative = token == "-";
        if is_negative {
            token = self.next()?;
        }
        let numbered = token.strip_prefix(['$', '?']).and_then(|index| index.parse::<usize>().ok());
        if let Some(index) = numbered {
            return index.checked_sub(1).map(Term::Parameter);
        }
        if token == "?" || token.starts_with([':', '@', '%', '$']) {
            // `%(key)s`
            self.at += if token == "%" { 4 } else { 0 };
            self.parameters += 1;
            return Some(Term::Parameter(self.parameters - 1));
        }
        let is_value = token.starts_with(|c: char| c.is_ascii_digit() || c == '\'')
            || ["null", "true", "false"].iter().any(|word| token.eq_ignore_ascii_case(word));
        let text = if is_negative { format!("-{token}") } else { token.to_owned() };
        is_value.then(|| match text.strip_prefix('\'').and_then(|text| text.strip_suffix('\'')) {
            Some(text) => Term::Known(Value::text(text)),
            None => Term::Known(cell(&text)),
        })
    }

    /// `WHERE k = 1`, and perhaps `AND v = 2` with the column that is written.
    fn condition(&mut self, written: Option<&str>) -> Option<(Term, Option<Term>)> {
        self.takes("where").then_some(())?;
        self.next()?;
        self.takes("=").then_some(())?;
        let key = self.term()?;
        let mut expected = None;
        if self.takes("and") {
            (Some(name(self.next()?).as_str()) == written).then_some(())?;
            self.takes("=").then_some(())?;
            expected = Some(self.term()?);
        }
        self.ends(&["for", "limit", "returning", "lock"]).then_some((key, expected))
    }

    /// Whether nothing follows that changes the meaning.
    fn ends(&self, harmless: &[&str]) -> bool {
        let next = self.peek();
        next.is_empty() || harmless.iter().any(|word| next.eq_ignore_ascii_case(word))
    }
}

/// The statement in a text, if it reads or writes one row.
pub(crate) fn parse(text: &str) -> Option<Statement> {
    let mut tokens = Tokens { all: tokens(text), at: 0, parameters: 0 };
    match tokens.next()?.to_lowercase().as_str() {
        "select" => select(&mut tokens),
        "update" => update(&mut tokens),
        "insert" | "replace" | "upsert" => insert(&mut tokens),
        "delete" => from_where(&mut tokens, "delete"),
        _ => None,
    }
}

fn select(tokens: &mut Tokens<'_>) -> Option<Statement> {
    let column = Some(name(tokens.next()?)).filter(|column| column != "*");
    Some(Statement { column, ..from_where(tokens, "read")? })
}

/// The rest of a `SELECT` or a `DELETE`: `FROM kv WHERE k = 1`.
fn from_where(tokens: &mut Tokens<'_>, function: &'static str) -> Option<Statement> {
    tokens.takes("from").then_some(())?;
    let table = Value::text(&name(tokens.next()?));
    let (key, _) = tokens.condition(None)?;
    Some(Statement { function, table, column: None, key, value: None, expected: None })
}

fn update(tokens: &mut Tokens<'_>) -> Option<Statement> {
    let table = Value::text(&name(tokens.next()?));
    tokens.takes("set").then_some(())?;
    let column = name(tokens.next()?);
    tokens.takes("=").then_some(())?;
    let is_change = name(tokens.peek()) == column;
    let function = if is_change {
        tokens.next()?;
        match tokens.next()? {
            "+" => "increment",
            "-" => "decrement",
            _ => return None,
        }
    } else {
        "write"
    };
    let value = tokens.term();
    let (key, expected) = tokens.condition(Some(&column))?;
    let function = match (&expected, function) {
        (Some(_), "write") => "cas",
        (Some(_), _) => return None,
        (None, function) => function,
    };
    Some(Statement { function, table, column: Some(column), key, value: Some(value?), expected })
}

fn insert(tokens: &mut Tokens<'_>) -> Option<Statement> {
    let mut function = if tokens.takes("ignore") { "create" } else { "insert" };
    if tokens.takes("or replace") || name(tokens.all[0]) != "insert" {
        function = "write";
    }
    tokens.takes("into");
    let table = Value::text(&name(tokens.next()?));
    let mut column = None;
    if tokens.takes("(") {
        tokens.next()?;
        tokens.takes(",").then_some(())?;
        column = Some(name(tokens.next()?));
        tokens.takes(")").then_some(())?;
    }
    tokens.takes("values (").then_some(())?;
    let key = tokens.term()?;
    tokens.takes(",").then_some(())?;
    let value = Some(tokens.term()?);
    tokens.takes(")").then_some(())?;
    tokens.ends(&["on", "as", "returning"]).then_some(())?;
    let rest: Vec<String> =
        tokens.all[tokens.at..].iter().map(|token| token.to_lowercase()).collect();
    if rest.iter().any(|token| token == "+" || token == "where") {
        return None;
    }
    function = match () {
        () if rest.ends_with(&["do".to_owned(), "nothing".to_owned()]) => "create",
        () if rest.contains(&"update".to_owned()) => "write",
        () => function,
    };
    Some(Statement { function, table, column, key, value, expected: None })
}

impl Statement {
    /// The key and the value, given the parameters.
    pub(crate) fn arguments(&self, parameters: &[Value]) -> Option<(Value, Option<Value>)> {
        let known = |term: &Term| match term {
            Term::Known(value) => Some(value.clone()),
            Term::Parameter(index) => parameters.get(*index).cloned(),
        };
        let key = known(&self.key)?;
        let value = match &self.value {
            Some(value) => Some(known(value)?),
            None => None,
        };
        let Some(expected) = &self.expected else { return Some((key, value)) };
        Some((key, Some(Value::List(vec![known(expected)?, value?]))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<String> {
        let statement = parse(text)?;
        let parameters = [7, 8, 9].map(Value::Int);
        let (key, value) = statement.arguments(&parameters)?;
        Some(format!("{} {key} {}", statement.function, value.unwrap_or_default()))
    }

    #[test]
    fn statements_on_one_row_are_operations() {
        for (text, expected) in [
            ("SELECT v FROM kv WHERE k = 'x'", "read x nil"),
            ("select \"v\" from kv where k=$1 for update;", "read 7 nil"),
            ("UPDATE kv SET v=-1 WHERE k=1", "write 1 -1"),
            ("UPDATE kv SET v = ? WHERE k = ?", "write 8 7"),
            ("UPDATE kv SET v = v + 1 WHERE k = %s", "increment 7 1"),
            ("UPDATE kv SET v = 2 WHERE k = 1 AND v = 1", "cas 1 [1 2]"),
            ("INSERT INTO kv (k, v) VALUES (:k, :v)", "insert 7 8"),
            (
                "INSERT INTO kv VALUES (1, 2) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v",
                "write 1 2",
            ),
            ("INSERT INTO kv VALUES (1, 2) ON CONFLICT DO NOTHING", "create 1 2"),
            ("DELETE FROM kv WHERE k = 3", "delete 3 nil"),
        ] {
            assert_eq!(read(text).as_deref(), Some(expected), "{text}");
        }
    }

    #[test]
    fn statements_on_several_rows_are_not_guessed() {
        for text in [
            "SELECT v FROM kv",
            "SELECT sum(v) FROM kv WHERE k = 1",
            "SELECT v FROM kv WHERE k > 1",
            "SELECT v FROM kv WHERE k = 1 OR k = 2",
            "UPDATE kv SET v = 1 WHERE k = 1 AND version = 1",
            "UPDATE kv SET v = 1",
            "UPDATE kv SET v = 1, w = 2 WHERE k = 1",
            "INSERT INTO kv VALUES (1, 2), (3, 4)",
            "INSERT INTO kv VALUES (1, 2, 3)",
        ] {
            assert_eq!(read(text), None, "{text}");
        }
    }
}
