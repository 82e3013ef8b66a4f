//! Tests of the tables in the documents for clients and operators.

use holdfast_node::config::reference;
use holdfast_node::redis::COMMANDS;

#[test]
fn the_document_has_the_table_of_commands() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../spec-docs/nodes/clients.md");
    let document = std::fs::read_to_string(file).expect("there is a document for clients");
    let heading = "| Command | Arguments | Needs | What it does |\n|---|---|---|---|\n";
    let (_, rest) = document.split_once(heading).expect("it has a table of commands");
    let (table, _) = rest.split_once("\n\n").expect("the table ends");
    let mut expected = Vec::new();
    for command in COMMANDS {
        let name = command.name.to_ascii_uppercase();
        // An unescaped bar would end the cell.
        let usage = command.usage.replace('|', "\\|");
        let usage = if usage.is_empty() { usage } else { format!("`{usage}`") };
        let need = command.need().map_or("", |need| need.name());
        expected.push(format!("| `{name}` | {usage} | {need} | {} |", command.summary));
    }
    let expected = expected.join("\n");
    assert!(table == expected, "the table should be:\n{heading}{expected}");
}

#[test]
fn the_manual_has_the_reference_of_the_cluster_file() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../spec-docs/nodes/configuration.md");
    let document = std::fs::read_to_string(file).expect("there is a manual");
    let expected = reference();
    assert!(document.contains(&expected), "it should contain:\n{expected}");
}

/// Such a method could decide an outcome where the model checker does not see it.
#[test]
fn no_method_of_hosted_gets_both_a_replica_and_an_input() {
    let (_, hosted) =
        include_str!("../src/hosted/mod.rs").split_once("pub trait Hosted").expect("it is there");
    let methods: Vec<_> = hosted.split("\n    fn ").skip(1).collect();
    assert!(methods.len() > 30, "{methods:?}");
    for method in methods {
        let (name, rest) = method.split_once('(').expect("it has parameters");
        let (signature, _) = rest.split_once(')').expect("the parameters end");
        let has_input = ["Message", "Request", "Operation", "Reply", "Input", "Self::Timer"]
            .iter()
            .any(|input| signature.contains(input));
        assert!(!has_input || !signature.contains("Self::Replica"), "`{name}`");
    }
}
