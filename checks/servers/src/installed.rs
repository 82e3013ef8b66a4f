//! The defaults and valid values of an installed server, beside those in the table of products.

use holdfast_products::{Chosen, find};

use super::{engine, start};
use holdfast_family::error::Failure;

/// NATS does not tell how often it syncs, and older releases cannot be told. Patroni tells only what was set.
const SILENT: [&str; 2] = ["nats", "patroni"];

/// The version of the installed server called `name`, and each difference between it and the table. `None` if none is
/// installed, or if it cannot be asked for its settings.
///
/// # Errors
/// If no product is called so, or if the server does not start.
pub fn differences(name: &str) -> Result<Option<(String, Vec<String>)>, Failure> {
    let product = find(name).ok_or_else(|| Failure::Usage(format!("{name}: no product")))?;
    let engine = engine(name, product)?;
    if SILENT.contains(&engine.name) || (engine.look)().is_err() {
        return Ok(None);
    }
    let server = start(engine, &Chosen::new(product, []), &[String::new()])?;
    let mut differences = Vec::new();
    for setting in product.settings.iter().filter(|setting| !setting.line.is_empty()) {
        let end = setting.line.find([' ', '=', ':']).unwrap_or(setting.line.len());
        let name = &setting.line[..end];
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
    Ok(Some((server.version(), differences)))
}
