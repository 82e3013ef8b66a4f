//! Decides whether a line that is not understood could prevent a loss that the other lines cause.
//!
//! Any such line withholds a *yes*, because there are many ways to break a guarantee. To turn a
//! *no* into a *yes*, the line would have to set a modelled setting in an unusual way, load further
//! settings or code, or turn on another kind of replication. For example, `synchronus_mode: true`
//! may be meant to do that, but `use_pg_rewind: true` is not.
//!
//! This is judged by the line's words, which can miss a new mechanism. So a *no* names the line,
//! and says that it is about the other settings.

use crate::products::Product;

/// Parts of the words with which products name replication, durability, failover, and ways to load
/// further settings or code.
const STEMS: &str = "ack aof append bdr callback cluster command commit concern conf consisten durab elect engine exec failover \
                     fenc flush galera includ init isr journal keeper leader librar load majority module option paus \
                     paxos persist plugin promot protocol quorum raft repl script sentinel slave standby storage sync \
                     wait wal write wsrep";

/// Whether `line`, which is in lower case and sets `name`, is a plain setting that has nothing to
/// do with keeping writes.
pub(super) fn is_unrelated(product: &Product, name: &str, line: &str) -> bool {
    let line = line.split(" #").next().unwrap_or(line);
    let is_in_a_name = |it: char| it.is_ascii_alphanumeric() || "._-".contains(it);
    let is_plain = !name.is_empty() && name.chars().all(is_in_a_name);
    // A template, an alias, a nested structure or a path can stand for anything.
    let is_literal = !line.contains(['$', '{', '<', '%', '*', '&', '`', '/']);
    let text = format!("{} {line}", name.to_lowercase());
    let resembles_a_setting = |word: &str| {
        let spelt = word.replace(['_', '.'], "-");
        let is_near = |name| strsim::normalized_damerau_levenshtein(name, &spelt) > 0.7;
        product.setting(word).is_some() || product.settings.iter().any(|it| is_near(it.name))
    };
    let words = text.split(|it| !is_in_a_name(it));
    is_plain
        && is_literal
        && !words.flat_map(|it| it.split('.').chain([it])).any(resembles_a_setting)
        && !STEMS.split_whitespace().any(|stem| text.contains(stem))
}
