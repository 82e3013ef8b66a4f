//! Generates the table of what a write and a read cost in the model while nothing fails: message
//! delays, messages and disk syncs.

use crate::describe::configuration;
use crate::report::{Outcome, cell, markdown_table};

/// A table with the costs of the first write and the first read of each scenario.
pub(super) fn costs(outcomes: &[&Outcome<'_>]) -> String {
    let rows = outcomes.iter().map(|Outcome { entry, .. }| {
        let costs = entry.cluster.costs();
        let [write, read] = [true, false].map(|is_update| {
            let cost = costs.iter().find(|cost| cost.is_update == is_update);
            cost.map_or_else(String::new, |it| {
                format!("{} / {} / {}", it.delays, it.messages, it.syncs)
            })
        });
        let settings = cell(&configuration(entry.settings()));
        [entry.protocol.to_owned(), settings, write, read, format!("`{}`", entry.name)]
    });
    let heads = ["protocol", "configuration", "write", "read", "scenario"];
    let legend = "Each cost has three numbers: the message delays until the client has its answer / the messages between replicas / \
                  the disk syncs on all replicas.";
    format!("{legend}\n\n{}", markdown_table(&heads, 2..4, rows))
}
