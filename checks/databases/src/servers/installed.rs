//! Compares the defaults and valid values of an installed server's settings with those in
//! Holdfast's table of database products.

use crate::products::file::{Statement, statements};
use crate::products::{Setting, find};

use super::{engine, plain};
use holdfast_scenarios::error::Failure;

/// Products that do not report their defaults. NATS does not report its sync interval, which is
/// fixed in older releases. Patroni reports only explicit settings.
const SILENT: [&str; 2] = ["nats", "patroni"];

/// Client settings, and settings that a running server cannot report or change.
const UNTOLD: [&str; 6] =
    ["cluster-enabled", "relay-log-recovery", "pc-ignore-sb", "queue-type", "j", "read-preference"];

/// The version of the installed server called `name`, and each difference between it and the table.
/// `None` if none is installed, or if it cannot be asked for its settings.
///
/// # Errors
/// If no product is called so, or if the server does not start.
pub fn differences(name: &str) -> Result<Option<(String, Vec<String>)>, Failure> {
    let product = find(name).ok_or_else(|| Failure::Usage(format!("{name}: no product")))?;
    let engine = engine(name, product)?;
    if SILENT.contains(&engine.name) || (engine.look)().is_err() {
        return Ok(None);
    }
    let server = (engine.start)(&plain(product), &[String::new()])?;
    let mut differences = Vec::new();
    let is_told = |setting: &&Setting| !setting.line.is_empty() && !UNTOLD.contains(&setting.name);
    for setting in product.settings.iter().filter(is_told) {
        let end = setting.line.find([' ', '=', ':']).unwrap_or(setting.line.len());
        let name = &setting.line[..end];
        // MySQL has these variables only with its plugins.
        if engine.name == "mysql"
            && name.starts_with("rpl_semi_sync")
            && server.value(name).is_none()
        {
            continue;
        }
        let usual = server.value(name).and_then(|value| (setting.read)(setting, &value).ok());
        if usual.as_deref() != Some(setting.usual) {
            differences.push(format!("{name} is {usual:?} by default, not {}", setting.usual));
        }
        for line in setting.choices.iter().map(|choice| setting.written(choice)) {
            if !server.accepts(&line) {
                differences.push(format!("{line}: is refused"));
            }
        }
    }
    for statement in statements(product, &server.listing()).map_err(Failure::Usage)? {
        if let Statement::NotUnderstood(_, name) = statement {
            differences.push(format!("{name} is not classified"));
        }
    }
    Ok(Some((server.version(), differences)))
}
