//! The terms that the manual of a database product uses for its replicas, for the data that clients
//! write, and for its guarantees.

use super::{Chosen, Product};

/// The words that a product's users and manual use.
#[derive(Clone, Copy, Debug)]
pub struct Words {
    /// The product at the start of a sentence.
    pub name: &'static str,
    /// The replica that accepts updates at first. Empty where every replica does.
    pub leader: &'static str,
    /// Any other replica.
    pub follower: &'static str,
    /// The role that appoints leaders, if the product has one.
    pub controller: &'static str,
    /// The product's word for an update.
    pub update: &'static str,
}

/// A guarantee to clients that people ask every product for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Promise {
    /// Acknowledged updates are kept.
    Kept,
    /// A client reads its own updates.
    Own,
    /// Reads are linearizable.
    Fresh,
}

impl Promise {
    /// All guarantees, the most important first.
    pub const ALL: [Self; 3] = [Self::Kept, Self::Own, Self::Fresh];

    /// The title of a column.
    #[must_use]
    pub const fn title(self) -> &'static str {
        match self {
            Self::Kept => "Keeps every acknowledged write",
            Self::Own => "Clients read their own writes",
            Self::Fresh => "No read is stale, or undone later",
        }
    }

    /// The property that states the guarantee for a family of protocols.
    #[must_use]
    pub fn property(self, family: &str) -> &'static str {
        match (self, family) {
            (Self::Kept, "multi-leader") => "no-write-gives-way-unseen",
            (Self::Kept, "multi-leader-certification") => {
                "acknowledged-transactions-are-remembered"
            }
            (Self::Kept, _) => "no-acknowledged-update-is-lost",
            (Self::Own, _) => "read-your-writes",
            (Self::Fresh, _) => "linearizable",
        }
    }
}

impl Product {
    /// Whether the product keeps `promise`, as a sentence without a full stop.
    #[must_use]
    pub fn says(&self, promise: Promise, is_kept: bool) -> String {
        let Words { name, update, .. } = self.words;
        match (promise, is_kept) {
            (Promise::Kept, true) => format!("{name} keeps every acknowledged {update}"),
            (Promise::Kept, false) => format!("{name} can lose acknowledged {update}s"),
            (Promise::Own, true) => format!("{name} shows clients their own {update}s"),
            (Promise::Own, false) => {
                format!("{name} can answer a client without its own {update}s")
            }
            (Promise::Fresh, true) => format!("{name} answers no read with stale data"),
            (Promise::Fresh, false) => format!("{name} can answer reads with stale data"),
        }
    }

    /// A name for each of `count` replicas, by id. Followers are called as the user's settings call
    /// them, or a, b, c.
    #[must_use]
    pub fn replicas(&self, chosen: &Chosen<'_>, count: usize) -> Vec<String> {
        let Words { leader, follower, .. } = self.words;
        let followers = count.saturating_sub(usize::from(!leader.is_empty()));
        let given = (self.named)(chosen).into_iter().filter(|name| name != "*");
        let letters = ('a'..='z').map(String::from);
        let mut names: Vec<_> = given.collect();
        let rest: Vec<_> = letters.filter(|letter| !names.contains(letter)).collect();
        names.extend(rest);
        let followers = names.into_iter().take(followers).map(|name| format!("{follower} {name}"));
        let leader = (!leader.is_empty()).then(|| leader.to_owned());
        leader.into_iter().chain(followers).take(count).collect()
    }
}
