//! Example histories with `Take`, which reads and deletes a key, and with `Clear`, which deletes
//! all keys.

use super::Guarantee::{Causal, ExactlyOnce, Linearizable, ReadYourWrites};
use super::{forbids, permits};

#[test]
fn a_value_that_was_written_once_is_taken_once() {
    permits(Linearizable, "A: x = 1 -> done\n A: take x -> 1\n B: take x -> nothing");
    forbids(Linearizable, "A: x = 1 -> done\n A: take x -> 1\n B: take x -> 1");
    forbids(Linearizable, "A: x = 1 -> done\n A: take x -> nothing");
}

#[test]
fn a_taken_value_is_not_read_again() {
    forbids(Linearizable, "A: x = 1 -> done\n B: take x -> 1\n A: x? -> 1");
    permits(Linearizable, "A: x = 1 -> done\n B: take x -> 1\n A: x? -> nothing");
    forbids(ReadYourWrites, "A: x = 1 -> done\n A: take x -> 1\n A: x? -> 1");
}

#[test]
fn a_take_that_finds_nothing_removes_nothing() {
    permits(Linearizable, "B: take x -> nothing\n A: x = 1 -> done\n A: x? -> 1");
    permits(Linearizable, "A: x = 1\n B: take x -> nothing\n A: -> done\n A: x? -> 1");
}

#[test]
fn an_unanswered_take_may_have_taken_any_value_that_was_there() {
    for found in ["1", "nothing"] {
        permits(Linearizable, &format!("A: x = 1 -> done\n B: take x\n A: x? -> {found}"));
    }
    forbids(Linearizable, "A: x = 1 -> done\n B: take x\n A: x? -> nothing\n A: x? -> 1");
}

#[test]
fn an_addition_that_counts_twice_is_noticed_when_the_sum_is_taken() {
    forbids(ExactlyOnce, "A: n + 1\n B: take n -> 2");
    permits(ExactlyOnce, "A: n + 1\n B: take n -> 1");
}

#[test]
fn a_cleared_store_has_nothing_at_any_key() {
    let written = "A: x = 1 -> done\n A: y = 1 -> done\n B: clear -> done";
    permits(Linearizable, &format!("{written}\n A: x? -> nothing\n A: y? -> nothing"));
    forbids(Linearizable, &format!("{written}\n A: x? -> 1"));
    forbids(Linearizable, &format!("{written}\n A: y? -> 1"));
    permits(Linearizable, &format!("{written}\n A: x = 2 -> done\n A: x? -> 2"));
}

#[test]
fn clearing_is_an_update_of_its_session() {
    forbids(ReadYourWrites, "A: x = 1 -> done\n A: clear -> done\n A: x? -> 1");
    permits(Causal, "A: x = 1 -> done\n B: clear -> done\n A: x? -> 1");
}

#[test]
fn an_unanswered_clear_may_have_taken_effect() {
    for found in ["1", "nothing"] {
        permits(Linearizable, &format!("A: x = 1 -> done\n B: clear\n A: x? -> {found}"));
    }
    forbids(Linearizable, "A: x = 1 -> done\n B: clear\n A: x? -> nothing\n A: x? -> 1");
}
