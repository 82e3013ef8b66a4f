//! Compares the reading of configuration files with the servers' own reports of their settings.

use std::process::Command;

use holdfast_databases::products::file::{Statement, statements};
use holdfast_databases::products::{Product, Setting, find};

/// Values that servers accept, refuse or take for something else.
const VALUES: &str = "on OFF True false yes no y t of tr o enabled 0 1 2 3 4G 10m 2d never";

/// What a server reports for the setting `name` if it starts with the file `text`. `None` if it
/// does not start.
fn reported(product: &Product, program: &str, text: &str, name: &str) -> Option<String> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join(product.file.0);
    std::fs::write(&file, text).expect("a new file");
    let mut command = Command::new(program);
    if product.name == "postgresql" {
        command.args(["-C", name, "-D"]).arg(folder.path());
    } else {
        command
            .arg(format!("--defaults-file={}", file.display()))
            .arg("--datadir")
            .arg(folder.path());
        command.args(["--user=root", "--verbose", "--help"]);
    }
    let output = command.output().unwrap_or_else(|error| panic!("{program}: {error}"));
    let out = String::from_utf8_lossy(&output.stdout);
    let row = |line: &str| Some(line.strip_prefix(&(name.replace('_', "-") + " "))?.to_owned());
    let value = if product.name == "postgresql" {
        Some(out.to_string())
    } else {
        out.lines().rev().find_map(row)
    };
    value.filter(|_| output.status.success()).map(|it| it.trim().to_owned())
}

/// Files that set `setting` in right and in wrong ways. Each begins with `head`.
fn files(setting: &Setting, name: &str, head: &str) -> Vec<String> {
    let near = setting.choices.iter().flat_map(|it| [it.to_lowercase(), it.replace('_', "-")]);
    let values = VALUES.split(' ').map(str::to_owned).chain(near);
    let mut files = Vec::from_iter(values.map(|value| format!("{head}{name} = {value}\n")));
    let other = setting.choices.iter().find(|it| **it != setting.usual).unwrap_or(&"7");
    let names = [
        name.to_uppercase(),
        name.replace('_', "-"),
        name.replace('_', ""),
        name.replace('_', "."),
    ];
    for name in names.into_iter().chain([format!("other.{name}"), format!("loose_{name}")]) {
        files.push(format!("{head}{name} = {other}\n"));
    }
    for section in ["server", "MYSQLD", "client", "client-server", "mariadb", "galera"] {
        files.extend((!head.is_empty()).then(|| format!("{head}[{section}]\n{name} = {other}\n")));
    }
    files
}

/// The files that `program` reads in another way than Holdfast does.
fn differences(product: &str, program: &str, head: &str) -> Vec<String> {
    let product = find(product).expect("it is known");
    let mut differences = Vec::new();
    // A standby may have any name.
    let is_compared = |it: &&Setting| !it.line.is_empty() && it.name != "synchronous-standby-names";
    for setting in product.settings.iter().filter(is_compared) {
        let name = setting.line.split(' ').next().expect("a line has a name");
        assert!(reported(product, program, head, name).is_some(), "{program} reports no {name}");
        for text in files(setting, name, head) {
            let read = statements(product, &text).ok().map(|all| {
                let value = all.into_iter().rev().find_map(|it| match it {
                    Statement::Modelled(found) => Some(found.value),
                    _ => None,
                });
                value.unwrap_or_else(|| setting.usual.to_owned())
            });
            // A server that does not start loses nothing.
            let Some(told) = reported(product, program, &text, name) else { continue };
            let own = statements(product, &format!("{name} = {told}\n")).into_iter().flatten();
            let told = own
                .filter_map(
                    |it| if let Statement::Modelled(it) = it { Some(it.value) } else { None },
                )
                .next_back();
            // These servers take nonsense for 0 or for the default. Holdfast refuses it instead.
            let is_nonsense =
                read.is_none() && [Some("0"), Some(setting.usual)].contains(&told.as_deref());
            // Both are more than any replica waits or counts.
            let is_large =
                |it: &Option<String>| it.as_ref().is_some_and(|it| it.len() > 9 || it == "255");
            if read != told && !is_nonsense && !(is_large(&read) && is_large(&told)) {
                differences.push(format!("{program}: {text:?} is {told:?}, not {read:?}"));
            }
        }
    }
    differences
}

#[test]
#[ignore = "needs the servers: `.ci/weekly servers`"]
fn files_are_read_as_their_servers_read_them() {
    let mysql = std::env::var("MYSQLD").expect("MYSQLD names the server of MySQL");
    let plugin = "[mysqld]\nplugin_load_add = semisync_source.so\n";
    let all = [
        differences("postgresql", "postgres", ""),
        differences("mariadb", "mariadbd", "[mysqld]\n"),
        differences("mysql", &mysql, plugin),
    ];
    assert!(all.concat().is_empty(), "{}", all.concat().join("\n"));
}
