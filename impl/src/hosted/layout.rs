//! A test that pins the encoding of single-leader messages, so that the encoding cannot change
//! without a new wire version.

use holdfast_models::single_leader::{Message, Registry, SingleLeader};
use holdfast_models::vocabulary::{
    ClientId, Command, Epoch, Key, LogEntry, LogId, LogPosition, Operation, ReplicaId, ReplicaSet,
    RequestId, StateMachine, Timestamp, Value,
};

use super::Hosted;
use crate::digest::digest;

fn entries() -> Vec<LogEntry> {
    let (key, value) = (|| Key::from("key"), || Value::from("value"));
    let update = |operation| Command::Update {
        client: ClientId(300),
        request: RequestId(1 << 40),
        operation,
    };
    let commands = [
        Command::NewEpoch,
        update(Operation::Write { key: key(), value: value() }),
        update(Operation::Delete { key: key() }),
        update(Operation::Add { key: key(), amount: -2 }),
        update(Operation::CompareAndSet { key: key(), expected: Some(value()), value: value() }),
        update(Operation::AddReplica(ReplicaId(3))),
        update(Operation::RemoveReplica(ReplicaId(2))),
        update(Operation::Take { key: key() }),
        update(Operation::Clear),
        update(Operation::Write { key: key(), value: value() }),
    ];
    commands.into_iter().map(|command| LogEntry { epoch: Epoch(2), command }).collect()
}

fn messages() -> Vec<Message> {
    let (epoch, position, incarnation) = (Epoch(2), LogPosition(300), 1);
    let previous = LogId { epoch, position };
    let (round, asked_at, members) = (7, Timestamp(1 << 40), ReplicaSet::first(3));
    let mut snapshot = StateMachine::new(members);
    entries().iter().for_each(|entry| snapshot.apply(entry));
    let registry = Registry {
        epoch,
        version: 5,
        leader: Some(ReplicaId(1)),
        in_sync: members,
        eligible: ReplicaSet::EMPTY,
        incarnations: [(ReplicaId(1), 4)].into(),
    };
    vec![
        Message::Append { epoch, previous, entries: entries(), commit: position, incarnation },
        Message::Appended { epoch, position, incarnation },
        Message::NotAppended { epoch, resume: Some(position), incarnation },
        Message::Snapshot {
            epoch,
            snapshot,
            entries: entries().into_iter().collect(),
            commit: position,
            incarnation,
        },
        Message::RequestVote { epoch, last: previous, incarnation },
        Message::Vote { epoch, granted: true, incarnation },
        Message::Confirm { epoch, round, asked_at },
        Message::Confirmed { epoch, round, asked_at },
        Message::Propose { version: 5, in_sync: members },
        Message::Register { incarnation, unclean: true },
        Message::Announce(registry),
        Message::AppendedInDoubt { epoch, position, incarnation, nonce: 1 << 40 },
        Message::PreVote { epoch, last: previous },
        Message::PreVoted { epoch },
        Message::TakeOver { epoch, last: previous },
        Message::NewerEpoch { epoch },
        Message::Remind { epoch, position, incarnation },
        Message::Readmit { epoch, position, incarnation },
    ]
}

/// If a digest changes, replicas of the previous release cannot read these messages: raise
/// `VERSION`.
#[test]
fn messages_are_laid_out_as_the_version_says() {
    let written = |message: &Message| {
        let bytes = postcard::to_stdvec(message).expect("it is plain data");
        (SingleLeader::KINDS[SingleLeader::kind(message)], digest(b"layout", &bytes))
    };
    let found: Vec<_> = messages().iter().map(written).collect();
    let expected = [
        ("append", 0x09ce_54f0_0eb2_bcd4),
        ("appended", 0xc98c_6ee0_2df0_652d),
        ("not_appended", 0xbd4d_8188_b8c9_3c5c),
        ("snapshot", 0x9782_a8fe_154d_f7e5),
        ("request_vote", 0xa1a7_7d70_3ecf_09da),
        ("vote", 0x7efa_d187_9de0_c53e),
        ("confirm", 0xc89e_7f74_ea53_1262),
        ("confirmed", 0x3904_59a1_0b8d_e3d7),
        ("propose", 0x0631_a7b0_feb2_651b),
        ("register", 0x1099_d36e_e27f_7baa),
        ("announce", 0x2ecf_b5de_84a3_4f83),
        ("appended_in_doubt", 0x21c0_d18b_2db5_0b74),
        ("pre_vote", 0x3a21_8edd_b645_c7c7),
        ("pre_voted", 0xbb2c_dd68_bcf7_5281),
        ("take_over", 0xe618_3984_f850_627e),
        ("newer_epoch", 0x167f_6385_6e58_ec76),
        ("remind", 0x5676_9759_385b_1336),
        ("readmit", 0x554d_a7d9_c0d5_4cbc),
    ];
    assert_eq!(found, expected, "{found:#x?}");
}
