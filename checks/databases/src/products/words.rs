//! The terms that the manual of a database product uses for its replicas, for the data that clients
//! write, and for its guarantees.

use super::{Chosen, ClientGuarantee, Product};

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

impl Product {
    /// Whether the product keeps `guarantee`, as a sentence without a full stop.
    #[must_use]
    pub fn says(&self, guarantee: ClientGuarantee, is_kept: bool) -> String {
        let Words { name, update, .. } = self.words;
        match (guarantee, is_kept) {
            (ClientGuarantee::Kept, true) => format!("{name} keeps every acknowledged {update}"),
            (ClientGuarantee::Kept, false) => format!("{name} can lose acknowledged {update}s"),
            (ClientGuarantee::Own, true) => format!("{name} shows clients their own {update}s"),
            (ClientGuarantee::Own, false) => {
                format!("{name} can answer a client without its own {update}s")
            }
            (ClientGuarantee::Fresh, true) => format!("{name} answers no read with stale data"),
            (ClientGuarantee::Fresh, false) => format!("{name} can answer reads with stale data"),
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
