//! Reads configuration files that have one setting on each line.

use super::{Format, Item};
use crate::products::Product;

/// The headings in `my.cnf` below which every server looks.
const OF_EVERY_SERVER: &[&str] = &["mysqld", "server"];
/// The sections that MariaDB reads and MySQL skips.
const OF_MARIADB: &[&str] = &["mariadbd", "mariadb", "galera", "client-server"];

/// The words before a setting in a statement, such as `SET GLOBAL x = 1` or
/// `ALTER SYSTEM SET x TO 1`.
const VERBS: &[&str] =
    &["set", "global", "persist", "persist_only", "session", "local", "alter", "system", "config"];

/// The words before the options of a replica.
const CHANGE: &str = "CHANGE MASTER TO ";

/// The name and the value in one line that was pasted, if there is a value. A statement that sets
/// it counts, too.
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
        return Some((name, value(text.trim_start()).0));
    }
    let (name, value) = pair(statement)?;
    (name.len() < statement.len()).then_some((name, value))
}

/// Which servers read the lines below a heading.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Readers {
    All,
    /// Only servers of one release or with one suffix, as for `[mysqld-5.7]` and `[mysqld2]`.
    Some,
    /// Only MariaDB, while the product is MySQL.
    Relative,
    None,
}

/// The names and values in `text`.
pub(super) fn items(product: &Product, text: &str) -> Vec<Item> {
    let (format, mut items) = (product.file.1, Vec::new());
    let (mut heading, mut read_by) = ("", Readers::All);
    for (line, number) in text.lines().map(str::trim).zip(1..) {
        if let Some(rest) = line.strip_prefix('[') {
            heading = rest.split(']').next().unwrap_or(rest).trim();
            read_by =
                if format == Format::Sections { readers(product, heading) } else { Readers::All };
            continue;
        }
        if read_by == Readers::None && !line.starts_with('!') {
            continue;
        }
        for item in
            parts(product, line).into_iter().flat_map(|part| statements(product, number, part))
        {
            let Item::Pair(pair) = &item else {
                items.push(item);
                continue;
            };
            let (name, is_modelled) =
                (&pair.name, product.setting(without_loose(&pair.name)).is_some());
            let skipped = match read_by {
                Readers::Relative => {
                    Some(format!("Only MariaDB reads [{heading}]: move it below [mysqld]"))
                }
                Readers::All | Readers::Some | Readers::None => {
                    of_another_plugin(product, text, name)
                }
            };
            if let Some(why) = skipped.filter(|_| is_modelled) {
                items.push(Item::Skipped(number, name.clone(), why));
                continue;
            }
            if read_by == Readers::Some && is_modelled {
                items.push(Item::Unread(
                    number,
                    format!("whether the server reads {name} below [{heading}]"),
                ));
            }
            items.push(match &*pair.name {
                "resource" => Item::Scope(format!("resource {}", pair.value)),
                "common" => Item::Scope(String::new()),
                _ => item,
            });
        }
    }
    items
}

/// The name without the prefix that lets MySQL start although it does not know the name.
pub(super) fn without_loose(name: &str) -> &str {
    name.strip_prefix("loose_").or_else(|| name.strip_prefix("loose-")).unwrap_or(name)
}

/// Why MySQL does not know `name`, if `text` loads only the plugin that has the other names.
fn of_another_plugin(product: &Product, text: &str, name: &str) -> Option<String> {
    let loads = |word: &str| {
        let mut pairs = text.lines().filter_map(|line| pair(line.trim()));
        pairs.any(|(name, value)| {
            name.contains("plugin") && value.contains(&format!("semisync_{word}"))
        })
    };
    let pairs = [("master", "source"), ("source", "master")].into_iter();
    let mut pairs = pairs.filter(|(own, _)| product.name == "mysql" && name.contains(own));
    let (_, other) = pairs.find(|(own, other)| !loads(own) && loads(other))?;
    Some(format!("The settings of the loaded plugin begin with rpl_semi_sync_{other}"))
}

/// Whether a line is a statement of SQL.
pub(super) fn is_sql(line: &str) -> bool {
    let verb = line.split(' ').next().unwrap_or_default().to_lowercase();
    VERBS.contains(&verb.as_str()) || ["select", "change"].contains(&verb.as_str())
}

fn readers(product: &Product, heading: &str) -> Readers {
    let heading = heading.to_lowercase();
    let is_mysql = ["mysql", "group-replication"].contains(&product.name);
    let headings = || OF_EVERY_SERVER.iter().chain(OF_MARIADB);
    // These are of other programs: [mysqld_safe], [mysqldump], [mariadb-client].
    let is_suffix = |rest: &str| {
        rest.starts_with('.')
            || rest.trim_start_matches(['-', '_']).starts_with(|it: char| it.is_ascii_digit())
    };
    if OF_EVERY_SERVER.contains(&&*heading) || !is_mysql && OF_MARIADB.contains(&&*heading) {
        Readers::All
    } else if OF_MARIADB.iter().any(|it| is_mysql && heading.starts_with(it)) {
        Readers::Relative
    } else if headings()
        .filter_map(|known| heading.strip_prefix(known))
        .any(|rest| rest.is_empty() || is_suffix(rest))
    {
        Readers::Some
    } else {
        Readers::None
    }
}

/// The items of an assignment, or of the SQL statements in one line.
pub(super) fn statements(product: &Product, number: usize, line: &str) -> Vec<Item> {
    let is_sql = is_sql(line);
    let start =
        line.split_at_checked(CHANGE.len()).filter(|(start, _)| start.eq_ignore_ascii_case(CHANGE));
    let line = start.map_or(line, |(_, options)| options);
    let mut items = Vec::new();
    for part in if is_sql { clauses(line) } else { vec![line] } {
        let lower = part.to_lowercase();
        if part.starts_with("-- ") || part.starts_with('#') {
            break;
        }
        if lower.trim_end_matches(';') == "select pg_reload_conf()" {
            continue;
        }
        let Some((name, value)) = is_sql.then(|| pasted(part)).flatten().or_else(|| pair(part))
        else {
            continue;
        };
        if is_sql && lower.split([' ', '=']).next_back() == Some("default") {
            items.push(Item::Unread(number, format!("DEFAULT of {name}")));
            continue;
        }
        // Only `my.cnf` and flags switch on by a name alone.
        let is_empty =
            name == part && product.file.1 != Format::Sections && !name.starts_with("--");
        // SQL ignores the case of names, and MySQL may write their scope as in `@@global.name`.
        let own =
            name.strip_prefix("@@").map_or(name, |it| it.split_once('.').map_or(it, |it| it.1));
        let known = if is_sql { own.to_lowercase() } else { name.to_owned() };
        items.push(Item::pair(number, &known, if is_empty { "" } else { &value }));
        let quoted = part.find(['\'', '"']).map(|at| self::value(&part[at..]));
        let rest = quoted.filter(|(text, _)| *text == value).map_or("", |(_, rest)| rest);
        // Redis has values of several words, but none with an equals sign after a quoted one.
        if rest.split('#').next().is_some_and(|rest| rest.contains('=')) {
            items.push(Item::Unread(number, format!("what follows the value of {name}")));
        }
    }
    items
}

/// A line of SQL, split at commas and semicolons outside quotes.
fn clauses(line: &str) -> Vec<&str> {
    let mut quote = None;
    let is_end = |letter: char| {
        if quote == Some(letter) {
            quote = None;
        } else if quote.is_none() && matches!(letter, '\'' | '"') {
            quote = Some(letter);
        }
        quote.is_none() && matches!(letter, ',' | ';')
    };
    line.split(is_end).map(str::trim).collect()
}

/// The statements of a line.
fn parts<'a>(product: &Product, line: &'a str) -> Vec<&'a str> {
    // Redis has no blocks.
    if product.file.1 == Format::Words && product.name != "redis" && !line.starts_with('#') {
        // Braces in quotes and comments are text.
        let line = line.split(" #").next().unwrap_or(line);
        if line.contains("\"{") {
            return vec![line];
        }
        line.split(['{', '}', ';', ',']).map(str::trim).filter(|part| !is_route(part)).collect()
    } else {
        vec![line]
    }
}

/// Whether this is an address in a list of NATS servers, or the end of a list. The name before the
/// list is classified instead.
fn is_route(part: &str) -> bool {
    part.split(['[', ']', '"', '\'', ' ', '\t']).all(|word| {
        word.is_empty()
            || ["nats://", "nats-route://", "tls://"].iter().any(|it| word.starts_with(it))
    })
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
        if rest.is_empty() && end == statement.len() { "on".to_owned() } else { value(rest).0 };
    Some((name, value))
}

/// A value without its quotes and the comment after it, and what follows its closing quote.
fn value(text: &str) -> (String, &str) {
    let Some(quote) = text.chars().next().filter(|letter| matches!(letter, '\'' | '"')) else {
        let end = text.find('#').unwrap_or(text.len());
        return (text[..end].trim_end().to_owned(), "");
    };
    let mut value = String::new();
    let mut letters = text[1..].chars();
    while let Some(letter) = letters.next() {
        let is_escaped = letter == '\\' || letter == quote && letters.as_str().starts_with(quote);
        if letter == quote && !is_escaped {
            break;
        }
        value.push(if is_escaped { letters.next().unwrap_or(letter) } else { letter });
    }
    (value, letters.as_str())
}
