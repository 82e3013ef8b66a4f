//! Files with a setting a line.

use super::{Format, Item};

/// The headings in `my.cnf` below which a server looks, with or without a version.
const OF_A_SERVER: &[&str] =
    &["mysqld", "mariadbd", "mariadb", "server", "galera", "client-server"];

/// The words before a setting in a statement, such as `SET GLOBAL x = 1` or `ALTER SYSTEM SET x TO 1`.
const VERBS: &[&str] =
    &["set", "global", "persist", "persist_only", "session", "local", "alter", "system", "config"];

/// The name and the value in one line that was pasted, if there is a value. A statement that sets it counts, too.
#[must_use]
pub fn pasted(line: &str) -> Option<(&str, String)> {
    let line = line.trim().trim_end_matches([';', ',']);
    let mut statement = line;
    while let Some((verb, rest)) = statement.split_once(char::is_whitespace)
        && VERBS.contains(&verb.to_lowercase().as_str())
    {
        statement = rest.trim_start();
    }
    if statement.len() < line.len()
        && let Some((name, rest)) = statement.split_once(char::is_whitespace)
        && let Some((to, text)) = rest.trim_start().split_once(char::is_whitespace)
        && to.eq_ignore_ascii_case("to")
    {
        return Some((name, value(text.trim_start())));
    }
    let (name, value) = pair(statement)?;
    (name.len() < statement.len()).then_some((name, value))
}

/// The names and values in `text`.
pub(super) fn items(text: &str, format: Format) -> Vec<Item> {
    let mut items = Vec::new();
    let mut is_read = true;
    for (index, line) in text.lines().enumerate() {
        let line = line.trim();
        if let Some(heading) = line.strip_prefix('[') {
            is_read = format != Format::Sections
                || is_of_a_server(heading.split(']').next().unwrap_or(heading));
            continue;
        }
        for part in parts(line, format) {
            let verb = part.split(' ').next().unwrap_or_default().to_lowercase();
            let is_sql = ["alter", "set", "config"].contains(&verb.as_str());
            if part.starts_with("--") && part[2..].starts_with(' ')
                || part.to_lowercase().starts_with("select pg_reload_conf()")
            {
                continue;
            }
            let pair = is_sql.then(|| pasted(part)).flatten().or_else(|| pair(part));
            items.extend(pair.filter(|(name, _)| is_read || name.starts_with('!')).map(
                |(name, value)| match name {
                    "resource" => Item::Scope(format!("resource {value}")),
                    "common" => Item::Scope(String::new()),
                    _ => Item::pair(index + 1, name, &value),
                },
            ));
        }
    }
    items
}

fn is_of_a_server(heading: &str) -> bool {
    let heading = heading.trim().to_lowercase();
    OF_A_SERVER.iter().any(|known| {
        let version = heading.strip_prefix(known);
        version.is_some_and(|rest| {
            rest.trim_start_matches(['-', '.'])
                .chars()
                .all(|letter| letter.is_ascii_digit() || letter == '.')
        })
    })
}

/// The statements of a line.
fn parts(line: &str, format: Format) -> Vec<&str> {
    if format == Format::Words && !line.starts_with('#') {
        // Braces in quotes and comments, as in Redis's proc-title-template, are text.
        let line = line.split(" #").next().unwrap_or(line);
        if line.contains("\"{") {
            return vec![line];
        }
        line.split(['{', '}', ';', ',']).map(str::trim).collect()
    } else {
        vec![line]
    }
}

/// The name and the value of a statement, unless it is a comment. A name alone is switched on.
fn pair(statement: &str) -> Option<(&str, String)> {
    let is_comment = statement.starts_with(['#', ';']) || statement.starts_with("//");
    if statement.is_empty() || is_comment {
        return None;
    }
    let is_end = |letter: char| letter.is_whitespace() || matches!(letter, '=' | ':');
    let end = statement.find(is_end).unwrap_or(statement.len());
    let (name, rest) = statement.split_at(end);
    let rest = rest.trim_start();
    let rest = rest.strip_prefix(['=', ':']).unwrap_or(rest).trim_start();
    let value =
        if rest.is_empty() && end == statement.len() { "on".to_owned() } else { value(rest) };
    Some((name, value))
}

/// A value without its quotes and the comment after it.
fn value(text: &str) -> String {
    let Some(quote) = text.chars().next().filter(|letter| matches!(letter, '\'' | '"')) else {
        let end = text.find('#').unwrap_or(text.len());
        return text[..end].trim_end().to_owned();
    };
    let mut value = String::new();
    let mut letters = text[1..].chars().peekable();
    while let Some(letter) = letters.next() {
        let is_escaped = letter == '\\' || letter == quote && letters.peek() == Some(&quote);
        if letter == quote && !is_escaped {
            break;
        }
        value.push(if is_escaped { letters.next().unwrap_or(letter) } else { letter });
    }
    value
}
