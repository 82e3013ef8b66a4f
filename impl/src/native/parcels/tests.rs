//! Tests of long client messages.

use holdfast_models::vocabulary::{Operation, Request, RequestId};

use super::*;

fn whom(port: u16) -> Whom {
    (SocketAddr::from(([127, 0, 0, 1], port)), None)
}

fn body(length: usize) -> Body {
    ask(length as u64, 1, &vec![7; length])
}

fn ask(client: u64, request: u64, value: &[u8]) -> Body {
    let operation = Operation::Write { key: "x".into(), value: value.into() };
    Body::Ask { client: ClientId(client), request: Request::new(RequestId(request), operation) }
}

/// The datagrams for a message of `length` bytes.
fn sent(parcels: &mut Parcels, length: usize, now: Instant) -> Vec<Option<Body>> {
    let mut sent = Vec::new();
    parcels.send(
        whom(1),
        &body(length),
        || Some(vec![7; length]),
        now,
        |_, sending| {
            sent.push(match sending {
                Sending::Datagram(_) => None,
                Sending::Body(body) => Some(body.clone()),
            });
        },
    );
    sent
}

#[test]
fn a_long_message_is_sent_whole_first_and_then_in_pieces() {
    let (mut parcels, now) = (Parcels::new(), Instant::now());
    assert_eq!(sent(&mut parcels, 100, now), [None]);
    assert_eq!(sent(&mut parcels, 5_000, now), [Some(Body::UNDERSTOOD), None]);
    let pieces = sent(&mut parcels, 5_000, now);
    assert!(pieces.len() > 3 && pieces.iter().all(Option::is_some), "{}", pieces.len());
    assert_eq!(sent(&mut parcels, 5_000, now).len(), 2, "it may not understand pieces");
    assert_eq!(sent(&mut parcels, 5_000, now), [], "it is in transit");
}

#[test]
fn a_peer_that_understands_pieces_gets_no_long_datagram() {
    let (mut one, mut other, now) = (Parcels::new(), Parcels::new(), Instant::now());
    assert_eq!(one.take_in(whom(1), Body::UNDERSTOOD, now), []);
    let long = body(5_000);
    let mut pieces = Vec::new();
    one.send(
        whom(1),
        &long,
        || None,
        now,
        |_, sending| match sending {
            Sending::Datagram(_) => panic!("it is too long"),
            Sending::Body(body) => pieces.push(body.clone()),
        },
    );
    let told: Vec<_> =
        pieces.into_iter().flat_map(|piece| other.take_in(whom(2), piece, now)).collect();
    assert_eq!(told, [long]);
}

/// Sends an empty acknowledgement from a new peer. Returns whether there was room to track that
/// peer.
fn answered(parcels: &mut Parcels, whom: Whom, now: Instant) -> bool {
    parcels.take_in(whom, Body::UNDERSTOOD, now);
    parcels.peers.contains_key(&whom)
}

#[test]
fn replicas_have_room_however_many_clients_send_long_messages() {
    let (mut parcels, now) = (Parcels::new(), Instant::now());
    for port in 1..=400 {
        let has_room = usize::from(port) <= MOST_CLIENTS;
        assert_eq!(answered(&mut parcels, whom(port), now), has_room, "{port}");
    }
    let replica = (whom(1_000).0, Some(ReplicaId(1)));
    assert!(answered(&mut parcels, replica, now));
    let later = now + REMEMBERED;
    assert!(answered(&mut parcels, whom(400), later), "a silent client makes room");
    assert_eq!(parcels.peers.len(), MOST_CLIENTS + 1);
    assert!(parcels.peers.contains_key(&replica));
}

fn filled(byte: u8) -> Body {
    ask(1, 1, &[byte; 5_000])
}

/// The pieces that a process sends as its first long message.
fn first_pieces(body: &Body, now: Instant) -> Vec<Body> {
    let (mut started, mut pieces) = (Parcels::new(), Vec::new());
    started.take_in(whom(1), Body::UNDERSTOOD, now);
    started.send(
        whom(1),
        body,
        || None,
        now,
        |_, sending| {
            if let Sending::Body(piece @ Body::Piece { .. }) = sending {
                pieces.push(piece.clone());
            }
        },
    );
    pieces
}

fn received(parcels: &mut Parcels, pieces: &[Body], now: Instant) -> Vec<Body> {
    pieces.iter().flat_map(|piece| parcels.take_in(whom(2), piece.clone(), now)).collect()
}

#[test]
fn messages_of_two_starts_stay_apart_in_whichever_order_their_clocks_are() {
    let now = Instant::now();
    let earlier = first_pieces(&filled(b'A'), now);
    std::thread::sleep(Duration::from_millis(1));
    let later = first_pieces(&filled(b'B'), now);
    for (before, after, byte) in [(&earlier, &later, b'B'), (&later, &earlier, b'A')] {
        for arrived in [2, before.len()] {
            let mut leader = Parcels::new();
            received(&mut leader, &before[..arrived], now);
            assert_eq!(received(&mut leader, after, now), [filled(byte)], "{arrived} pieces");
        }
    }
}

#[test]
fn a_message_that_is_joined_from_two_is_dropped() {
    let (one, other) = (encode(&filled(b'A')), encode(&filled(b'B')));
    assert_eq!(decode(&one), Some(filled(b'A')));
    let piece = WHOLE - PIECE_HEADER;
    assert_eq!(decode(&[&one[..piece], &other[piece..]].concat()), None);
}

#[test]
fn a_message_without_its_checksum_is_dropped() {
    let body = filled(b'A');
    assert_eq!(decode(&postcard::to_stdvec(&body).expect("plain data")), None);
    assert_eq!(decode(&encode(&body)), Some(body));
}

#[test]
fn a_burst_with_losses_reaches_another_node() {
    let node = (whom(1).0, Some(ReplicaId(1)));
    let (mut sender, mut receiver, began) = (Parcels::new(), Parcels::new(), Instant::now());
    sender.take_in(node, Body::UNDERSTOOD, began);
    let body_of = |sending: Sending<'_>| match sending {
        Sending::Datagram(_) => panic!("it is too long"),
        Sending::Body(body) => body.clone(),
    };
    let (sent, mut pieces): (Vec<_>, _) = ((1_300..1_312).map(body).collect(), Vec::new());
    for body in &sent {
        sender.send(node, body, || None, began, |_, it| pieces.push(body_of(it)));
    }
    pieces.retain(|piece| matches!(piece, Body::Piece { index: 0, .. }));
    assert_eq!(pieces.len(), sent.len(), "all are in flight at once");
    let mut arrived = Vec::new();
    for now in (1..20).map(|round| began + Duration::from_millis(10) * round) {
        arrived.extend(pieces.drain(..).flat_map(|it| receiver.take_in(node, it, now)));
        receiver.flush(now, |_, it| drop(sender.take_in(node, body_of(it), now)));
        sender.flush(now, |_, it| pieces.push(body_of(it)));
    }
    assert!(sent.iter().all(|body| arrived.contains(body)), "{} arrived", arrived.len());
}

#[test]
fn only_the_latest_message_of_a_client_waits_and_not_for_long() {
    let (mut backlog, at) =
        (Backlog::default(), |millis| Moment(1) + Duration::from_millis(millis));
    for (client, request, length, since) in
        [(1, 1, 9, 0), (2, 1, 9, 0), (2, 2, 9, 500), (3, 1, 9, 500), (4, 1, 300_000, 400)]
    {
        backlog.add(&ask(client, request, b""), length, None, at(since));
    }
    backlog.forget(ClientId(3));
    let queue_number = crate::wire::QueueNumber(1);
    let taken = Vec::from_iter(std::iter::from_fn(|| backlog.take(queue_number, at(1_200))));
    assert_eq!(taken, [ask(2, 2, b""), ask(4, 1, b"")]);
    backlog.add(&taken[0], 9, Some(queue_number..=queue_number), at(1_300));
    assert!(backlog.is_empty(), "it is in transit");
    backlog.add(&taken[0], 9, None, at(1_400));
    assert!(!backlog.is_empty(), "it has arrived, but is still wanted");
}

#[test]
fn pieces_respect_a_lower_limit_on_datagrams() {
    let (mut parcels, now) = (Parcels::new().within(900), Instant::now());
    parcels.take_in(whom(1), Body::UNDERSTOOD, now);
    let pieces = sent(&mut parcels, 1_000, now);
    let key = crate::native::ClientKey::derive("cluster", None).encrypting(true);
    assert!(pieces.iter().any(|it| matches!(it, Some(Body::Piece { count: 2, .. }))));
    for piece in pieces {
        assert!(key.seal(&piece.expect("it is not sent whole")).len() <= 900);
    }
}
