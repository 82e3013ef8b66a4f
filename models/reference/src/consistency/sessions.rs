//! Checks the four session guarantees (Terry et al. 1994), to the extent that clients can observe
//! them.
//!
//! Each read sees some of the updates of its key, and the guarantees say which updates it has to
//! see. To compute the read's value, those updates are applied one after another. Their sequence
//! comes from an order of all updates, which must keep each session's updates in the order in which
//! they were issued.
//!
//! Viotti & Vukolić (2016) call the updates that a read sees *visibility*, and the order in which
//! it applies them *arbitration*. Each session may use a different order, because requiring one
//! order for all sessions would be a stronger guarantee.
//!
//! Terry et al. define monotonic writes and writes-follow-reads in terms of servers, which clients
//! cannot observe. This module defines them in terms of sessions: once a session has seen an
//! update, its later reads must also see the updates that this update depends on. A session that
//! moves to a lagging server can therefore violate these two guarantees, even if every server
//! applies updates in a correct order.
//!
//! An addition or a compare-and-set counts as a read followed by a write, and each part is checked
//! like any other read or write. The two parts need not be adjacent in the order: the read may be
//! placed wherever the key has the value that it saw.

use super::explanation::{Explanation, each_session, explanations_exist};
use super::facts::Fact;
use super::relation::Relation;
use super::set::OperationSet;

/// A session guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rule {
    /// Every session sees its own updates: those it made earlier, and was told of.
    ReadYourWrites,
    /// Every session keeps seeing what it has seen.
    MonotonicReads,
    /// Every session that has seen an update keeps seeing what the update's session did before.
    MonotonicWrites,
    /// Every session that has seen an update keeps seeing what the update's session had seen
    /// before, and so on from update to update.
    WritesFollowReads,
}

/// Whether all sessions keep `rule`.
pub(super) fn sessions_keep(facts: &[Fact<'_>], rule: Rule) -> bool {
    let previous = Relation::direct_session_order(facts);
    let mut earlier = previous.clone();
    let is_closed = earlier.close();
    debug_assert!(is_closed, "session order has no cycle");
    let judge = Judge { facts, rule, earlier, previous };
    if rule == Rule::WritesFollowReads {
        // Which updates another one follows depends on what other sessions read: all are judged at
        // once.
        return explanations_exist(facts, observations(facts), |chosen| {
            judge.writes_follow(chosen)
        });
    }
    let sessions = facts.iter().map(|fact| fact.id.session + 1).max().unwrap_or(0);
    (0..sessions).all(|session| {
        let own = observations(facts).filter(|index| facts[*index].id.session == session);
        explanations_exist(facts, own, |chosen| {
            let own: Vec<&Explanation> = chosen.iter().collect();
            judge.an_order_exists(&own, &judge.earlier)
        })
    })
}

/// The facts that tell what their register held, unless their session did not wait for the answer.
pub(super) fn observations(facts: &[Fact<'_>]) -> impl Iterator<Item = usize> {
    (0..facts.len()).filter(|index| facts[*index].is_observation() && !facts[*index].abandoned)
}

struct Judge<'f, 'h> {
    facts: &'f [Fact<'h>],
    rule: Rule,
    /// All that each session did before, and the last of it.
    earlier: Relation,
    previous: Relation,
}

impl Judge<'_, '_> {
    /// Whether writes follow reads, if these are the explanations.
    fn writes_follow(&self, chosen: &[Explanation]) -> bool {
        let mut causes = Relation::empty(self.facts.len());
        for explanation in chosen {
            for follower in self.followers(explanation.observation) {
                for update in explanation.updates() {
                    causes.add(update, follower);
                }
            }
        }
        causes.close() && each_session(self.facts, chosen, |own| self.an_order_exists(own, &causes))
    }

    /// The updates that a session made knowing what it observed.
    fn followers(&self, observation: usize) -> impl Iterator<Item = usize> {
        (0..self.facts.len()).filter(move |index| {
            self.facts[*index].is_update()
                && (*index == observation || self.earlier.before(*index).contains(observation))
        })
    }

    /// Whether one order of the updates explains a session's observations, of which `own` are the
    /// explanations, although none was shown too little.
    fn an_order_exists(&self, own: &[&Explanation], causes: &Relation) -> bool {
        if own.is_empty() {
            return true;
        }
        let mut order = self.previous.clone();
        if self.rule == Rule::WritesFollowReads {
            order.extend(causes);
        }
        for explanation in own {
            for required in self.required(explanation, own, causes).iter() {
                if !explanation.leaves_out(self.facts, required) {
                    continue;
                }
                // It was shown and does not determine the content: something replaced it. Its own
                // effect was not shown to an observation.
                let Some(base) = explanation.base else { return false };
                if required == explanation.observation {
                    return false;
                }
                order.add(required, base);
            }
            if let Some(base) = explanation.base {
                for addition in explanation.additions.iter() {
                    order.add(base, addition);
                }
            }
        }
        order.close()
    }

    /// What must have been shown to the observation that `explanation` explains, in any register.
    fn required(
        &self,
        explanation: &Explanation,
        own: &[&Explanation],
        causes: &Relation,
    ) -> OperationSet {
        let observation = explanation.observation;
        let earlier = self.earlier.before(observation);
        let mut required = OperationSet::empty(self.facts.len());
        match self.rule {
            Rule::ReadYourWrites => required.extend(earlier),
            Rule::MonotonicReads => {
                let known = own.iter().filter(|known| earlier.contains(known.observation));
                known.flat_map(|known| known.updates()).for_each(|update| required.insert(update));
            }
            Rule::MonotonicWrites | Rule::WritesFollowReads => {
                let known = own.iter().filter(|known| {
                    known.observation == observation || earlier.contains(known.observation)
                });
                for update in known.flat_map(|known| known.updates()) {
                    required.extend(causes.before(update));
                }
            }
        }
        required
    }
}
