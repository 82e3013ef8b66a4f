use super::super::canonical::canonical;
use super::{QUORUMS, USUAL, parse};

/// A cluster file of three replicas with default policies.
fn file(protocol: &str, policies: &str, replicas: u8) -> String {
    let replicas: String = (0..replicas)
        .map(|id| format!("[[replicas]]\nid = {id}\npeers = \"[::1]:{}\"\n", 7_000 + u16::from(id)))
        .collect();
    format!(
        "name = \"shop\"\nprotocol = \"{protocol}\"\nkey = \"key\"\n[policies]\n{policies}\n{replicas}"
    )
}

fn configuration(text: &str) -> u64 {
    parse(text).expect("it is right").configuration()
}

/// Replicas of different releases compare these digests. If one changes, rolling upgrades fail:
/// `canonical.rs` says how to avoid that.
#[test]
fn digests_of_configurations_never_change() {
    let usual = |protocol| file(protocol, "", 3);
    let files = [
        usual("single-leader"),
        USUAL.to_owned(),
        file("leaderless", "anti-entropy = \"off\"", 3),
        usual("leaderless"),
        QUORUMS.to_owned(),
        usual("multi-leader/convergent"),
        usual("multi-leader/certification"),
        usual("multi-leader/home-region"),
        usual("multi-leader/locking"),
    ];
    let digests = files.each_ref().map(|text| configuration(text));
    let written = files.map(|text| canonical(&parse(&text).expect("it is right").protocol));
    let expected = [
        0x3d7f_cc7b_97d8_255e,
        0xa01d_3f60_2026_46db,
        0xd210_b2a1_de51_da42,
        0x2bf8_5eda_c4f1_5eed,
        0x054d_c520_db3a_2410,
        0x1ff7_37c6_6939_e27f,
        0x33e8_b481_c4e3_2c25,
        0x4b45_6f75_3a29_9909,
        0x22c9_cbd3_f430_b890,
    ];
    assert_eq!(digests, expected, "{digests:#x?} of {written:#?}");
}

#[test]
fn the_digest_ignores_layout_and_explicit_defaults() {
    let usual = configuration(&file("single-leader", "", 3));
    let said = "ack = \"majority\"\n\nread   =   'read-index'  # as usual\nbatch = 1_0";
    assert_eq!(configuration(&file("single-leader", said, 3)), usual);
    assert_ne!(configuration(&file("single-leader", "ack = \"all\"", 3)), usual);
}

#[test]
fn a_pre_vote_may_be_introduced_in_one_file_after_another() {
    let usual = configuration(&file("single-leader", "", 3));
    assert_eq!(configuration(&file("single-leader", "election = \"pre-vote\"", 3)), usual);
}

#[test]
fn a_leader_may_sync_before_or_while_it_sends_in_one_file_after_another() {
    let usual = configuration(&file("single-leader", "", 3));
    for persistence in ["before-ack", "while-sending", "in-parallel"] {
        let said = format!("persistence = \"{persistence}\"");
        assert_eq!(configuration(&file("single-leader", &said, 3)), usual);
    }
    assert_ne!(configuration(&file("single-leader", "persistence = \"lazy\"", 3)), usual);
}

#[test]
fn adding_a_replica_that_is_no_member_keeps_the_digest() {
    let usual = configuration(&file("single-leader", "", 3));
    assert_eq!(configuration(&file("single-leader", "members = [0, 1, 2]", 4)), usual);
    assert_ne!(configuration(&file("single-leader", "", 4)), usual);
}
