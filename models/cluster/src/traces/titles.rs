//! Replaces the ids of participants with their titles, so that a trace says "the lock server"
//! instead of "replica 0".

use crate::{Cluster, Narrate};

/// `text` with the titles of participants in place of their ids, and with long keys and values
/// abbreviated.
pub(crate) fn with_titles<P: Narrate>(cluster: &Cluster<P>, text: &str) -> String {
    let mut named = holdfast_text::abbreviated(text);
    for id in cluster.replicas() {
        let (title, number) = (cluster.protocol.title(id), id.0);
        let printed = format!("ReplicaId({number})");
        if named.contains(&printed) {
            named = named.replace(&printed, &title.to_lowercase());
        }
        let (usual, known) = (format!("replica {number}"), title.to_lowercase());
        if known != usual {
            let parts: Vec<_> = named.split(&usual).collect();
            // The id may be the beginning of a longer one.
            let is_longer = |part: &&str| part.starts_with(|next: char| next.is_ascii_digit());
            let mut text = parts[0].to_owned();
            for part in &parts[1..] {
                text.push_str(if is_longer(part) { &usual } else { &known });
                text.push_str(part);
            }
            named = text;
        }
    }
    named
}
