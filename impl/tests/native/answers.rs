//! Tests of long answers in the native protocol.

use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{Key, Operation, Outcome, Value};
use holdfast_node::native::{Failure, MAX_OUTCOME, MAX_VALUE};

use super::{PATIENCE, Three, outcome, read};

#[test]
fn an_update_with_a_too_long_answer_is_indeterminate_and_takes_effect() {
    let three = Three::start(SingleLeader::majority(3));
    let mut client = three.cluster.client();
    let keys = ["a", "b", "c"].map(Key::from);
    for key in keys.clone() {
        let value = Value::from(&[b'v'; MAX_VALUE][..]);
        assert_eq!(outcome(&mut client, Operation::Write { key, value }), Ok(Outcome::Done));
    }
    let reading_all =
        |writes| Operation::Transact { reads: keys.to_vec(), writes, unchanged: Vec::new() };
    assert_eq!(outcome(&mut client, reading_all(Vec::new())), Err(Failure::AnswerTooLong));
    let written = Some(Value::from("1"));
    let update = reading_all(vec![(Key::from("x"), written.clone())]);
    assert_eq!(outcome(&mut client, update), Err(Failure::Indeterminate));
    assert_eq!(outcome(&mut client, read("x")), Ok(Outcome::Found(written)));
}

#[test]
fn the_limit_on_reads_of_a_transaction_is_the_same_at_all_nodes() {
    let three = Three::with(SingleLeader::majority(3), |config| {
        config.deadline = PATIENCE;
        config.transacts = true;
    });
    let value = "v".repeat(MAX_VALUE);
    for key in ["a", "b", "c"] {
        assert_eq!(three.connect(0).ask_long(&["SET", key, &value]), "+OK");
    }
    let too_long =
        format!("-ERR what is read has at most {MAX_OUTCOME} bytes together, nothing was changed");
    let bulk = format!("${MAX_VALUE}\r\n{value}\r\n");
    for replica in 0..3 {
        let mut wire = three.connect(replica);
        assert_eq!(wire.ask("WATCH a b c"), "+OK");
        assert_eq!(wire.ask("MULTI"), "+OK");
        assert_eq!(wire.ask("MGET a b c"), "+QUEUED");
        assert_eq!(wire.ask("EXEC"), too_long, "replica {replica}");
        wire.say("MULTI\r\nMGET a b\r\nEXEC\r\n");
        wire.hear(format!("+OK\r\n+QUEUED\r\n*1\r\n*2\r\n{bulk}{bulk}"));
    }
}
