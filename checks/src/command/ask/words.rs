//! Adapts the wording of an answer of `check ask` to its reader. Replicas are named by their roles
//! instead of their numbers, and a database product's own terms replace Holdfast's terms, for
//! example "primary" for "leader".

use holdfast_cluster::{Address, Moment, Story, Violation};
use holdfast_contract::vocabulary::ReplicaSet;

use crate::ask::guarantee::ClientGuarantee;
use crate::explore::Trace;
use holdfast_text::capitalised;

/// The condition of every *yes* about a product.
const IN_FORCE: &str = "provided that the deciding settings are in force on every server";

/// The sentences in which a database product differs from a protocol.
pub(super) trait Product {
    /// Whether the product keeps `guarantee`, without a full stop.
    fn says(&self, guarantee: ClientGuarantee, is_kept: bool) -> String;
    /// The `steps` of a counterexample, with those that the model leaves out.
    fn completed(&self, steps: Vec<String>) -> Vec<String>;
}

/// The words for a configuration.
pub(super) struct Words {
    /// What was asked about, at the start of a sentence.
    pub(super) subject: String,
    /// The name of each replica, by id.
    pub(super) replicas: Vec<String>,
    /// The role that accepts updates. Empty where every replica does.
    pub(super) leader: String,
    /// Any other role.
    pub(super) follower: String,
    /// The product, if the question is about one.
    pub(super) product: Option<&'static dyn Product>,
    /// The role that promotes a follower, where followers do not elect.
    pub(super) promoter: Option<&'static str>,
    /// The condition under which the product keeps acknowledged writes.
    pub(super) proviso: Option<String>,
    /// The product's servers and settings as a subject, and whether that is a plural.
    pub(super) design: Option<(String, bool)>,
    /// Phrases of the model, each with the product's.
    pub(super) phrases: &'static [(&'static str, &'static str)],
}

/// The cause of a violation. A read that only contradicts an earlier read misses no acknowledged
/// write.
pub(super) fn cause(violation: &Violation) -> Option<&str> {
    let is_undone = violation.what.matches(" read ").count() > 1;
    let why = violation.why.as_deref()?;
    Some(if is_undone && why.ends_with("a write that was acknowledged") {
        "a failover undoes a write that was read"
    } else {
        why
    })
}

impl Words {
    /// The words for a configuration of the protocol called `protocol`.
    pub(super) fn of_protocol(protocol: &str) -> Self {
        let has_leader = protocol == "single-leader";
        let follower = if has_leader { "follower" } else { "replica" };
        let first = has_leader.then(|| "leader".to_owned());
        let others = ('a'..='z').map(|letter| format!("{follower} {letter}"));
        Self {
            subject: "This configuration".to_owned(),
            replicas: first
                .into_iter()
                .chain(others)
                .take(usize::from(ReplicaSet::CAPACITY))
                .collect(),
            leader: if has_leader { "leader".to_owned() } else { String::new() },
            follower: follower.to_owned(),
            product: None,
            promoter: None,
            proviso: None,
            design: None,
            phrases: &[],
        }
    }

    /// A `sentence` that begins with the subject and its verb, as one about the design and its
    /// condition.
    pub(super) fn of_design(&self, sentence: String) -> String {
        let rest =
            sentence.strip_prefix(&self.subject).and_then(|it| it.trim_start().split_once("s "));
        match (&self.design, rest) {
            (Some((design, true)), Some((verb, rest))) => {
                format!("{design} {verb} {rest}, {IN_FORCE}")
            }
            (Some((design, false)), Some((verb, rest))) => {
                format!("{design} {verb}s {rest}, {IN_FORCE}")
            }
            _ => sentence,
        }
    }

    /// `sentence` with the product's phrases.
    pub(super) fn rephrased(&self, sentence: &str) -> String {
        self.phrases.iter().fold(sentence.to_owned(), |told, (model, own)| told.replace(model, own))
    }

    /// Translates `sentence` into this terminology.
    pub(super) fn told(&self, sentence: &str) -> String {
        let mut told = self.rephrased(sentence);
        if !self.leader.is_empty() {
            told = told.replace("leader", &self.leader);
        }
        told = told.replace("a replica ", &format!("a {} ", self.follower));
        for (id, name) in self.replicas.iter().enumerate() {
            // "standby a" is a name, and "primary" is not.
            let name = if name.contains(' ') { name.clone() } else { format!("the {name}") };
            told = told.replace(&format!("replica {id}"), &name);
            told = told.replace(&format!("Replica {id}"), &capitalised(&name));
        }
        told
    }

    /// The steps to a violation that people need to follow it, each as a sentence.
    pub(super) fn story(&self, trace: &Trace) -> Vec<String> {
        let Trace { story, .. } = trace;
        let moments = story.moments.iter().enumerate();
        let told = moments.filter_map(|(step, moment)| self.moment(story, step, moment));
        let clients =
            story.participants.iter().filter(|(who, _)| matches!(who, Address::Client(_)));
        let is_alone = clients.count() == 1;
        let steps = told.map(|sentence| {
            let sentence = self.told(&sentence);
            if is_alone {
                sentence.replace("Client 0", "A client").replace("client 0", "the client")
            } else {
                sentence
            }
        });
        self.product.iter().fold(steps.collect(), |steps, product| product.completed(steps))
    }

    /// Describes one step. Returns `None` if another step's description covers it.
    fn moment(&self, story: &Story, step: usize, moment: &Moment) -> Option<String> {
        let title = |address: Address| {
            let mut participants = story.participants.iter();
            let found = participants.find(|(other, _)| *other == address);
            found.map_or_else(String::new, |(_, title)| title.clone())
        };
        let becomes = moment.changes.iter().find(|change| change.starts_with("is leader"));
        let becomes = becomes.map_or_else(String::new, |_| ", and becomes leader".to_owned());
        Some(match &moment.arrow {
            Some(arrow) => {
                let (from, to) = (title(arrow.from), title(arrow.to));
                match (arrow.from, arrow.to) {
                    (Address::Client(_), _) => {
                        format!("{from} asks {} to {}", to.to_lowercase(), arrow.label)
                    }
                    (Address::Replica(_), Address::Client(_)) => {
                        format!("{from} answers {}: {}", to.to_lowercase(), arrow.label)
                    }
                    (Address::Replica(_), Address::Replica(_)) => {
                        let (from, label) = (from.to_lowercase(), &arrow.label);
                        // The model compares logs by votes.
                        match self.promoter.map(capitalised) {
                            Some(promoter) if label.starts_with("vote for me") => {
                                format!("{promoter} compares {} with {from}", to.to_lowercase())
                            }
                            Some(_) if label.starts_with("yes, in epoch") => {
                                format!("{to} is not behind {from}{becomes}")
                            }
                            Some(_) | None => format!("{to} hears from {from}: {label}{becomes}"),
                        }
                    }
                }
            }
            None if matches!(moment.place, Some(Address::Client(_)))
                && story.is_drawn_on_arrival(step) =>
            {
                return None;
            }
            None => match (self.promoter, moment.headline.split_once(" suspects the leader")) {
                (Some(promoter), Some((follower, _))) if follower.starts_with("Replica") => {
                    let verb = if becomes.is_empty() { "prepares to promote" } else { "promotes" };
                    format!(
                        "{} takes the leader for failed, and {verb} {}",
                        capitalised(promoter),
                        follower.to_lowercase()
                    )
                }
                (Some(_) | None, _) => format!("{}{becomes}", moment.headline),
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replicas_are_called_by_their_roles() {
        let words = Words {
            subject: "PostgreSQL".to_owned(),
            replicas: vec!["primary".to_owned(), "standby a".to_owned()],
            leader: "primary".to_owned(),
            follower: "standby".to_owned(),
            ..Words::of_protocol("single-leader")
        };
        assert_eq!(
            words.told("Replica 0 hears from replica 1"),
            "The primary hears from standby a"
        );
        assert_eq!(
            words.told("a replica that lacks them becomes leader"),
            "a standby that lacks them becomes primary"
        );
        let protocol = Words::of_protocol("leaderless");
        assert_eq!(protocol.told("Replica 2 answers"), "Replica c answers");
    }
}
