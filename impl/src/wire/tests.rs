mod binding;
mod greeting;
mod unsent;

use std::sync::{Arc, Mutex};

use proptest::prelude::*;

use super::*;

const DATAGRAM: usize = 1_200;
const MESSAGE: usize = 1 << 20;
const BOOT: Boot = Boot { count: 1, salt: 7 };

fn identity(me: u8, boot: Boot) -> Identity {
    Identity { me: ReplicaId(me), replicas: 3, cluster: 11, configuration: 22, boot }
}

fn wire_of(identity: Identity, secret: u8) -> Wire {
    Wire::new(identity, &Keys::Cluster(Secret([secret; 32])), DATAGRAM, MESSAGE)
}

fn wire(me: u8) -> Wire {
    wire_of(identity(me, BOOT), 1)
}

fn flush(wire: &mut Wire, now: u64) -> Vec<Vec<u8>> {
    let mut datagrams = Vec::new();
    wire.flush(Moment(now), |_, datagram| datagrams.push(datagram.to_vec()));
    datagrams
}

/// The datagram of `sender` with `message` for replica 1.
fn said(sender: &mut Wire, message: &[u8]) -> Vec<u8> {
    sender.send(ReplicaId(1), message.to_vec(), false, Moment(0));
    let mut datagrams = flush(sender, 0);
    assert_eq!(datagrams.len(), 1);
    datagrams.remove(0)
}

fn open(wire: &mut Wire, datagram: &[u8]) -> Result<Vec<Delivery>, Dropped> {
    let mut delivered = Vec::new();
    wire.open(&mut datagram.to_vec(), Moment(0), &mut delivered).map(|()| delivered)
}

fn message(length: usize) -> Vec<u8> {
    (0..length).map(|index| (index * 31 + index / 251) as u8).collect()
}

#[test]
fn a_message_arrives_once() {
    let (mut zero, mut one) = (wire(0), wire(1));
    let datagram = said(&mut zero, b"hello");
    assert_eq!(open(&mut one, &datagram), Ok(vec![(ReplicaId(0), b"hello".to_vec())]));
    assert_eq!(open(&mut one, &datagram), Err(Dropped::Replayed));
    assert_eq!(one.counters().dropped(Dropped::Replayed), 1);
}

#[test]
fn messages_for_one_peer_share_datagrams_within_the_limit() {
    let (mut zero, mut one) = (wire(0), wire(1));
    let messages: Vec<_> = (0..40).map(|length| message(length * 7)).collect();
    for message in &messages {
        zero.send(ReplicaId(1), message.clone(), false, Moment(0));
    }
    let datagrams = flush(&mut zero, 0);
    assert!(datagrams.len() < 9, "{}", datagrams.len());
    assert!(datagrams.iter().all(|datagram| datagram.len() <= DATAGRAM));
    let arrived: Vec<_> =
        datagrams.iter().flat_map(|d| open(&mut one, d).expect("it is authentic")).collect();
    assert_eq!(arrived.into_iter().map(|(_, message)| message).collect::<Vec<_>>(), messages);
}

#[test]
fn invalid_datagrams_are_dropped_and_counted_by_reason() {
    let datagram = said(&mut wire(0), b"hello");
    let altered = |at: usize| {
        let mut datagram = datagram.clone();
        datagram[at] ^= 1;
        datagram
    };
    let from = |identity: Identity, secret| said(&mut wire_of(identity, secret), b"hello");
    let table = [
        (datagram[..63].to_vec(), Dropped::TooShort),
        (vec![0; LONGEST_DATAGRAM + 1], Dropped::TooLong),
        (altered(0), Dropped::Foreign),
        (altered(7), Dropped::Foreign),
        ([&datagram[..4], &[VERSION + 1], &datagram[5..]].concat(), Dropped::Version),
        (from(Identity { cluster: 12, ..identity(0, BOOT) }, 1), Dropped::OtherCluster),
        (from(Identity { configuration: 1, ..identity(0, BOOT) }, 1), Dropped::OtherConfiguration),
        (altered(6), Dropped::NotForMe),
        ([&datagram[..5], &[9], &datagram[6..]].concat(), Dropped::UnknownSender),
        ([&datagram[..5], &[1], &datagram[6..]].concat(), Dropped::UnknownSender),
        ([&datagram[..5], &[2], &datagram[6..]].concat(), Dropped::Forged),
        (from(identity(0, BOOT), 2), Dropped::Forged),
        (altered(24), Dropped::Forged),
        (altered(40), Dropped::TooOld),
        (altered(41), Dropped::Forged),
        (altered(HEADER_LENGTH), Dropped::Forged),
        (altered(datagram.len() - 1), Dropped::Forged),
        (datagram[..datagram.len() - 1].to_vec(), Dropped::Forged),
        ([&datagram[..], &[0]].concat(), Dropped::Forged),
    ];
    let mut one = wire(1);
    for (bytes, reason) in table {
        assert_eq!(open(&mut one, &bytes), Err(reason));
    }
    assert!(open(&mut one, &datagram).is_ok(), "dropped datagrams change no state");
}

#[test]
fn datagrams_from_before_a_restart_are_dropped() {
    let (mut before, mut one) = (wire(0), wire(1));
    let early = said(&mut before, b"early");
    let late = said(&mut before, b"late");
    assert!(open(&mut one, &early).is_ok());
    let restarted = |boot| said(&mut wire_of(identity(0, boot), 1), b"again");
    assert!(open(&mut one, &restarted(Boot { count: 2, salt: 8 })).is_ok());
    assert_eq!(open(&mut one, &late), Err(Dropped::OldBoot));
    assert_eq!(open(&mut one, &restarted(Boot { count: 2, salt: 9 })), Err(Dropped::OldBoot));
}

#[test]
fn a_forged_sequence_number_does_not_block_the_real_sender() {
    let (mut zero, mut one) = (wire(0), wire(1));
    assert!(open(&mut one, &said(&mut zero, b"first")).is_ok());
    let second = said(&mut zero, b"second");
    // The sequence number is the last field of the header.
    let forged = [&second[..HEADER_LENGTH - 8], &[0xff; 8], &second[HEADER_LENGTH..]].concat();
    assert_eq!(open(&mut one, &forged), Err(Dropped::Forged));
    assert!(open(&mut one, &second).is_ok());
}

#[test]
fn datagrams_above_the_receivers_own_limit_are_accepted() {
    let keys = Keys::Cluster(Secret([1; 32]));
    let mut zero = Wire::new(identity(0, BOOT), &keys, 2 * DATAGRAM, MESSAGE);
    let datagram = said(&mut zero, &message(DATAGRAM + 100));
    assert!(datagram.len() > DATAGRAM);
    assert!(open(&mut wire(1), &datagram).is_ok());
}

/// The log output of `act`.
fn logged(act: impl FnOnce()) -> String {
    #[derive(Clone, Default)]
    struct Log(Arc<Mutex<Vec<u8>>>);
    impl std::io::Write for Log {
        fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
            self.0.lock().expect("no thread panics with it").write(bytes)
        }
        fn flush(&mut self) -> std::io::Result<()> {
            Ok(())
        }
    }
    let log = Log::default();
    let writer = log.clone();
    let subscriber = tracing_subscriber::fmt().with_writer(move || writer.clone()).finish();
    tracing::subscriber::with_default(subscriber, act);
    let bytes = log.0.lock().expect("no thread panics with it").clone();
    String::from_utf8(bytes).expect("it is text")
}

#[test]
fn drops_are_logged_with_a_probable_cause_and_decreasing_frequency() {
    let stranger = Identity { configuration: 1, ..identity(0, BOOT) };
    let datagram = said(&mut wire_of(stranger, 1), b"hello");
    let mut one = wire(1);
    let log = logged(|| (0..100).for_each(|_| assert!(open(&mut one, &datagram).is_err())));
    assert_eq!(log.lines().count(), 3, "the first, the tenth and the hundredth: {log}");
    assert!(log.contains("other_configuration") && log.contains("policies"), "{log}");
    let datagram = said(&mut wire(0), b"hello");
    let log = logged(|| (0..100).for_each(|_| drop(open(&mut one, &datagram))));
    assert_eq!(log, "", "duplicates are normal in networks");
}

/// Lets each replica send the other a message, twice.
fn converse(zero: &mut Wire, one: &mut Wire) {
    let say = |from: &mut Wire, to: &mut Wire| {
        from.send(to.identity.me, b"hello".to_vec(), false, Moment(0));
        let delivered = open(to, &flush(from, 0).remove(0)).expect("it is understood");
        assert_eq!(delivered, [(from.identity.me, b"hello".to_vec())]);
    };
    for _ in 0..2 {
        say(zero, one);
        say(one, zero);
    }
}

/// Release 0.7.0 writes 0 into the header until it has heard from the receiver.
#[test]
fn a_peer_is_heard_only_if_it_has_the_same_version() {
    let body = [0, 2, b'h', b'i'];
    let refused = [0, VERSION - 1, VERSION + 1].map(|version| (version, Err(Dropped::Version)));
    for (version, expected) in refused.into_iter().chain([(VERSION, Ok(1))]) {
        let header = Header { version, sequence: 1, ..identity(0, BOOT).header(ReplicaId(1)) };
        let (mut one, datagram) = (wire(1), seal_with(&header, &Secret([1; 32]), &body));
        assert_eq!(open(&mut one, &datagram).map(|all| all.len()), expected, "{version} {body:?}");
        assert_eq!(one.boot_of(ReplicaId(0)).is_some(), expected.is_ok());
    }
}

#[test]
fn a_replica_that_starts_hears_how_much_it_has_synced() {
    let (mut zero, mut one) = (wire(0), wire(1));
    zero.report_synced(17);
    converse(&mut zero, &mut one);
    let mut again = wire_of(identity(0, Boot { count: 2, salt: 8 }), 1);
    again.greet();
    flush(&mut again, 0).iter().for_each(|datagram| drop(open(&mut one, datagram)));
    flush(&mut one, 0).iter().for_each(|datagram| drop(open(&mut again, datagram)));
    assert_eq!(again.heard_synced(), 17);
}

#[test]
fn each_pair_of_replicas_has_its_own_key() {
    let secrets = |pairs: &[(u8, u8)]| {
        let pair = |(other, secret): &(u8, u8)| (ReplicaId(*other), Secret([*secret; 32]));
        Keys::Pairs(pairs.iter().map(pair).collect())
    };
    let zero_keys = secrets(&[(1, 10), (2, 20)]);
    let mut zero = Wire::new(identity(0, BOOT), &zero_keys, DATAGRAM, MESSAGE);
    let one_keys = secrets(&[(0, 10), (2, 12)]);
    let mut one = Wire::new(identity(1, BOOT), &one_keys, DATAGRAM, MESSAGE);
    // Replica 0 tries to impersonate replica 2.
    let mut liar = Wire::new(identity(2, BOOT), &secrets(&[(1, 10)]), DATAGRAM, MESSAGE);
    assert!(open(&mut one, &said(&mut zero, b"hello")).is_ok());
    assert_eq!(open(&mut one, &said(&mut liar, b"hello")), Err(Dropped::Forged));
}

/// Exchanges datagrams between two replicas for a number of milliseconds. Those that do not pass
/// `survives` are lost. Returns the messages that arrived at replica 1.
fn exchange(
    zero: &mut Wire,
    one: &mut Wire,
    milliseconds: u64,
    mut survives: impl FnMut() -> bool,
) -> Vec<Vec<u8>> {
    let mut arrived = Vec::new();
    for now in (0..milliseconds).map(|millisecond| Moment(millisecond * 1_000_000)) {
        let mut delivered = Vec::new();
        for (from, to) in [(0, 1), (1, 0)] {
            let (sender, receiver) =
                if from < to { (&mut *zero, &mut *one) } else { (&mut *one, &mut *zero) };
            let mut datagrams = Vec::new();
            sender.flush(now, |_, datagram| datagrams.push(datagram.to_vec()));
            for mut datagram in datagrams {
                assert!(datagram.len() <= DATAGRAM);
                if survives() {
                    receiver.open(&mut datagram, now, &mut delivered).expect("it is authentic");
                }
            }
        }
        arrived.extend(delivered.into_iter().map(|(_, message)| message));
    }
    arrived
}

#[test]
fn a_long_message_arrives_exactly_once_with_a_third_of_the_datagrams_lost() {
    let (mut zero, mut one) = (wire(0), wire(1));
    let long = message(300_000);
    zero.send(ReplicaId(1), long.clone(), true, Moment(0));
    assert!(zero.is_bulk_under_way(ReplicaId(1)));
    zero.send(ReplicaId(1), long.clone(), true, Moment(0));
    assert_eq!(zero.counters().dropped(Dropped::NotSent), 1, "one bulky message at a time");
    let mut dice = 12_345_u64;
    let survives = || {
        dice = dice.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        !(dice >> 33).is_multiple_of(3)
    };
    assert_eq!(exchange(&mut zero, &mut one, 2_000, survives), [long]);
    assert!(!zero.is_bulk_under_way(ReplicaId(1)));
    assert_eq!(zero.deadline(), None);
}

#[test]
fn many_long_messages_all_arrive_in_spite_of_lost_datagrams() {
    let (mut zero, mut one) = (wire(0), wire(1));
    let messages: Vec<_> = (0..2_000_u32)
        .map(|number| [&number.to_le_bytes()[..], &message(2_000)].concat())
        .collect();
    for message in &messages {
        zero.send(ReplicaId(1), message.clone(), false, Moment(0));
    }
    assert_eq!(zero.counters().dropped(Dropped::NotSent), 0);
    let mut count = 0;
    let survives = || {
        count += 1;
        count % 10 != 0
    };
    let mut arrived = exchange(&mut zero, &mut one, 4_000, survives);
    arrived.sort();
    let mut sent = messages;
    sent.sort();
    assert!(arrived == sent, "{} of {} arrived", arrived.len(), sent.len());
    assert_eq!(zero.deadline(), None);
}

#[test]
fn a_message_that_is_too_long_is_not_sent() {
    let mut zero = wire(0);
    zero.send(ReplicaId(1), message(MESSAGE + 1), false, Moment(0));
    assert_eq!(zero.counters().dropped(Dropped::NotSent), 1);
    assert_eq!(flush(&mut zero, 0), Vec::<Vec<u8>>::new());
}

#[test]
fn a_long_message_to_a_crashed_peer_times_out() {
    let mut zero = wire(0);
    zero.send(ReplicaId(1), message(100_000), true, Moment(0));
    assert!(!flush(&mut zero, 0).is_empty());
    assert!(flush(&mut zero, 6_000_000_000).is_empty());
    assert!(!zero.is_bulk_under_way(ReplicaId(1)));
}

#[test]
fn more_pieces_than_the_limit_allows_are_dropped_and_the_link_goes_on() {
    let mut zero = Wire::new(identity(0, BOOT), &Keys::Cluster(Secret([1; 32])), DATAGRAM, MESSAGE);
    let mut one = Wire::new(identity(1, BOOT), &Keys::Cluster(Secret([1; 32])), DATAGRAM, 65_536);
    zero.send(ReplicaId(1), message(200_000), false, Moment(0));
    let results: Vec<_> = flush(&mut zero, 0).iter().map(|d| open(&mut one, d)).collect();
    assert!(results.contains(&Err(Dropped::TooMuch)) || results.iter().all(Result::is_ok));
    assert_eq!(exchange(&mut zero, &mut one, 1, || false), Vec::<Vec<u8>>::new());
    assert!(open(&mut one, &said_only(&mut zero, b"short")).is_ok());
}

/// The last datagram of a flush after `message` was queued.
fn said_only(sender: &mut Wire, message: &[u8]) -> Vec<u8> {
    sender.send(ReplicaId(1), message.to_vec(), false, Moment(1));
    flush(sender, 1).remove(0)
}

proptest! {
    #[test]
    fn an_altered_datagram_is_counted_and_dropped(
        changes in prop::collection::vec((any::<prop::sample::Index>(), 1_u8..), 1..4),
        cut in any::<prop::sample::Index>(),
    ) {
        let original = said(&mut wire(0), b"hello");
        let mut changed = original.clone();
        changes.iter().for_each(|(at, bits)| changed[at.index(original.len())] ^= bits);
        changed.truncate(original.len() - cut.index(3));
        prop_assume!(changed != original);
        let mut one = wire(1);
        prop_assert!(open(&mut one, &changed).is_err());
        prop_assert_eq!(open(&mut one, &original).map(|delivered| delivered.len()), Ok(1));
    }
}
