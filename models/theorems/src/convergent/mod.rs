//! The proof of convergence: replicas that have received the same updates hold the same data. This
//! holds for any number of replicas and updates, and for any order of arrival.
//!
//! The proof follows Shapiro and others (*Conflict-free replicated data types*, 2011). An update
//! stores at most one *item* at its key, for example a version of a register or an element of a
//! set. Items are merged in one of two ways:
//!
//! * Some items compete for a *slot*, which keeps only the greatest of them. Examples of slots are
//!   a register that keeps one version, and one replica's sum in a counter.
//! * All other items stay until an update replaces or removes them. These are siblings, and the
//!   elements of sets and texts.
//!
//! The theorem does not cover the order of a text or the total of a counter. `actions` defines the
//! theorem's abstract steps, `statements` has the invariants that those steps preserve, and the
//! protocol's `proof/refinement/` checks the steps of the real state machine against the actions.

mod actions;
pub mod recovery;
pub mod state;
mod statements;

use holdfast_prove::prelude::*;

use state::{Item, Name, Reply, Slot, Value};

sorts! {
    /// A replica.
    Replica,
    /// An update, as replicas exchange it.
    Update,
}

fixed! {
    /// The name is one of those that the replica gives.
    owns(replica: Replica, name: Name),
    named(update: Update, name: Name),
    /// The name is in the update's causal context.
    past(update: Update, name: Name),
    /// The update needs causal delivery.
    waits(update: Update),
    /// The update competes for a slot with the item.
    writes(update: Update, item: Item),
    at(item: Item, slot: Slot),
    /// The second item wins over the first, or is the same.
    loses(one: Item, other: Item),
    adds(update: Update, item: Item),
    /// The update takes away an item of its past, and leaves no tombstone.
    replaces(update: Update, item: Item),
    /// The update takes away the item that the named update adds, even if that arrives later.
    removes(update: Update, name: Name),
    /// The update does what the client asked for, and has this reply.
    serves(update: Update, reply: Reply),
    /// The request asks to take the item away.
    means(reply: Reply, item: Item),
    /// The item belongs to the data that the reply is about.
    about(reply: Reply, item: Item),
    /// The item has the value. A deletion has none.
    has(item: Item, value: Value),
    lists(reply: Reply, value: Value),
    /// The reply lists all values, not one of several siblings.
    whole(reply: Reply),
}

/// The name of the update that adds `item`.
fn origin(item: Item) -> Name {
    item.map("origin")
}

fn takes_away(update: Update, item: Item) -> Formula {
    replaces(update, item) | removes(update, origin(item))
}

const LEFT_OUT: &[&str] = &[
    "recovery, except as far as the theorem merging-recovery covers it",
    "whether updates ever arrive",
    "totals of counters",
    "the order of characters in texts",
];

/// The theorem.
pub const CONVERGENCE: Theorem = Theorem {
    name: "convergence",
    sentence: "Replicas that have received the same updates hold the same data, in whatever order the updates arrived. An acknowledged \
     sibling or element stays until an update that had seen it removes it.",
    system: |safeguards| {
        System::from(Protocol {
            axioms: axioms(safeguards),
            actions: actions::all(safeguards),
            statements: |s| [statements::guarantees(s), statements::reasons(s)].concat(),
        })
        .leaving_out(LEFT_OUT)
    },
};

fn axioms(safeguards: &Safeguards) -> Vec<Formula> {
    vec![
        // Without it, the latest arrival wins.
        safeguards.demand("conflicts-have-one-winner", total_order(loses)),
        forall(|(n, m, x)| implies(owns(n, x) & owns(m, x), n.is(m))),
        forall(|(u, x, y)| implies(named(u, x) & named(u, y), x.is(y))),
        forall(|(u, i, j)| implies(writes(u, i) & writes(u, j), i.is(j))),
        forall(|(i, s, t)| implies(at(i, s) & at(i, t), s.is(t))),
        forall(|(u, i)| implies(adds(u, i), named(u, origin(i)))),
        forall(|(u, i)| implies(replaces(u, i), waits(u) & past(u, origin(i)))),
    ]
}
