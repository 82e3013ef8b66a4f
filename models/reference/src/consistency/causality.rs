//! Checks causal consistency (causal memory, Ahamad et al. 1995), and a stronger variant that
//! includes *notifications*, which are messages that clients send each other outside the store.
//!
//! Operation A causally precedes operation B if A comes before B in the same session, if B read
//! what A wrote, or if a chain of such steps leads from A to B. In the stronger variant, the
//! operations that a session had completed before it notified another session also precede what
//! that other session does next.
//!
//! A read may have several *explanations*, which are sets of updates that could have produced its
//! value. A history is causally consistent if one explanation can be chosen for each read so that
//! two conditions hold. First, no operation causally precedes itself. Second, each session can put
//! all updates and its own operations into one order that respects causality. In that order, each
//! of the session's reads has to see the chosen updates. Different sessions may order causally
//! unrelated updates differently. An update that got no reply is included in the orders if some
//! session read its result.
//!
//! Once it is chosen which updates each read saw, a session can order the operations causally
//! unless the ordering constraints form a cycle. Reads add constraints. Suppose that an update U
//! must come before a read, but the read returned the value of another write W to the same key.
//! Then U must also come before W. Bouajjani et al. (2017) call this the happens-before relation of
//! causal memory.

use super::explanation::{Explanation, each_session, explanations_exist};
use super::facts::Fact;
use super::history::History;
use super::relation::Relation;
use super::sessions::observations;

/// Whether causes come before effects in every session's order.
pub(super) fn is_causal(facts: &[Fact<'_>]) -> bool {
    session_orders_exist(facts, &Relation::direct_session_order(facts))
}

/// The same, and what one session tells another outside the store is a cause too.
pub(super) fn is_causal_across_notification(facts: &[Fact<'_>], history: &History) -> bool {
    let mut order = Relation::direct_session_order(facts);
    add_notifications(facts, history, &mut order);
    session_orders_exist(facts, &order)
}

/// Only what had returned when the told session went on: the notice cannot vouch for more.
fn add_notifications(facts: &[Fact<'_>], history: &History, order: &mut Relation) {
    let of_session = |at| facts.iter().enumerate().filter(move |(_, fact)| fact.id.session == at);
    for (told_at, record) in history.operations() {
        for news in &record.told {
            let done = of_session(news.session).filter(|(_, fact)| fact.id.index <= news.index);
            for (cause, one) in done {
                for (effect, other) in of_session(told_at.session) {
                    if other.id.index >= told_at.index && one.precedes(other) {
                        order.add(cause, effect);
                    }
                }
            }
        }
    }
}

fn session_orders_exist(facts: &[Fact<'_>], order: &Relation) -> bool {
    explanations_exist(facts, observations(facts), |chosen| {
        let mut causes = order.clone();
        for explanation in chosen {
            for update in explanation.updates() {
                causes.add(update, explanation.observation);
            }
        }
        causes.close()
            && each_session(facts, chosen, |own| an_order_exists(facts, causes.clone(), own))
    })
}

/// Adds to `order` what the observations of one session demand, until nothing is missing.
fn an_order_exists(facts: &[Fact<'_>], mut order: Relation, own: &[&Explanation]) -> bool {
    for explanation in own {
        if let Some(base) = explanation.base
            && !explanation.additions.iter().all(|addition| order.add_closed(base, addition))
        {
            return false;
        }
    }
    loop {
        let mut is_complete = true;
        for explanation in own {
            for earlier in order.before(explanation.observation).clone().iter() {
                if !explanation.leaves_out(facts, earlier) {
                    continue;
                }
                let Some(base) = explanation.base else { return false };
                if !order.before(base).contains(earlier) {
                    is_complete = false;
                    if !order.add_closed(earlier, base) {
                        return false;
                    }
                }
            }
        }
        if is_complete {
            return true;
        }
    }
}
