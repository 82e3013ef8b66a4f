//! Checks parallel snapshot isolation, which requires an order of the commits for each register,
//! but no single order of all commits.
//!
//! A history satisfies parallel snapshot isolation if there is an acyclic and transitive relation
//! "sees" between its transactions, with two properties. Of any two transactions that write the
//! same register, one sees the other. And each read returns the value of the register's last writer
//! among the transactions that the reader sees (Sovran et al. 2011; Cerone, Bernardi & Gotsman
//! 2015).
//!
//! The check tries each order of every register's writers, and each choice of the writer that a
//! read saw. These choices determine the smallest possible relation "sees" between the
//! transactions. It then suffices to check that this relation has no cycle, and that it does not
//! make a reader see a later writer than the chosen one.

use super::{Transaction, registers, transactions};
use crate::consistency::facts::Fact;
use crate::consistency::register::Content;
use crate::consistency::relation::Relation;

/// Whether some visibility relation explains what was found.
pub(in crate::consistency) fn is_parallel_snapshot_isolated(facts: &[Fact<'_>]) -> bool {
    let all = transactions(facts);
    let (settled, open): (Vec<_>, Vec<_>) = all.iter().partition(|one| one.is_settled());
    // An unanswered transaction may have taken effect, or not.
    (0..1_u64 << open.len()).any(|chosen| {
        let took_effect = open.iter().enumerate().filter(|(index, _)| chosen >> index & 1 == 1);
        let taking_part = settled.iter().copied().chain(took_effect.map(|(_, one)| *one));
        let first = Order { writers: Vec::new(), contents: vec![Content::Nothing] };
        orders_exist(&taking_part.collect::<Vec<_>>(), &mut vec![first; registers(&all)], 0)
    })
}

/// The writers of a register, in order.
#[derive(Clone)]
struct Order<'h> {
    writers: Vec<usize>,
    /// The content before the first of them, and after each.
    contents: Vec<Content<'h>>,
}

/// A transaction that tells what a register held to which it does not write, and of how many
/// writers it may have seen the last.
struct Reader {
    transaction: usize,
    register: usize,
    choices: Vec<usize>,
}

/// Tries every order of the writers that are not in `orders` yet, from `register` on. Each writer
/// saw all earlier writers of the register, and found what they left.
fn orders_exist<'h>(
    transactions: &[&Transaction<'h>],
    orders: &mut [Order<'h>],
    register: usize,
) -> bool {
    if register == orders.len() {
        return readers_fit(transactions, orders);
    }
    let mut is_complete = true;
    for (writer, transaction) in transactions.iter().enumerate() {
        let Order { writers, contents } = &mut orders[register];
        let part = transaction.updates().find(|part| part.register == register);
        let Some(part) = part.filter(|_| !writers.contains(&writer)) else { continue };
        is_complete = false;
        let Some(next) = part.on(contents[writers.len()]) else { continue };
        writers.push(writer);
        contents.push(next);
        if orders_exist(transactions, orders, register) {
            return true;
        }
        orders[register].writers.pop();
        orders[register].contents.pop();
    }
    is_complete && orders_exist(transactions, orders, register + 1)
}

/// Whether every reader can have seen some of the writers, given their orders.
fn readers_fit(transactions: &[&Transaction<'_>], orders: &[Order<'_>]) -> bool {
    let mut readers = Vec::new();
    for (transaction, Transaction { parts }) in transactions.iter().enumerate() {
        for part in parts.iter().filter(|part| !part.is_update()) {
            let contents = orders[part.register].contents.iter().enumerate();
            let fitting = contents.filter(|(_, content)| part.found.allows(**content));
            let choices = fitting.map(|(seen, _)| seen).collect();
            readers.push(Reader { transaction, register: part.register, choices });
        }
    }
    let mut sees = Relation::empty(transactions.len());
    for pair in orders.iter().flat_map(|order| order.writers.windows(2)) {
        sees.add(pair[0], pair[1]);
    }
    choices_exist(orders, &readers, &mut Vec::new(), sees)
}

/// Whether the readers after those that have chosen can choose how many writers they saw.
fn choices_exist(
    orders: &[Order<'_>],
    readers: &[Reader],
    chosen: &mut Vec<usize>,
    mut sees: Relation,
) -> bool {
    let Some(Reader { transaction, register, choices }) = readers.get(chosen.len()) else {
        let sees_more = |sees: &Relation, reader: &Reader, seen: usize| {
            let next = orders[reader.register].writers.get(seen);
            next.is_some_and(|next| sees.before(reader.transaction).contains(*next))
        };
        return sees.close()
            && !readers.iter().zip(chosen).any(|(it, seen)| sees_more(&sees, it, *seen));
    };
    for seen in choices {
        let mut sees = sees.clone();
        if let Some(last) = seen.checked_sub(1) {
            sees.add(orders[*register].writers[last], *transaction);
        }
        chosen.push(*seen);
        if choices_exist(orders, readers, chosen, sees) {
            return true;
        }
        chosen.pop();
    }
    false
}
