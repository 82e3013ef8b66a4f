//! Tests of single datagrams of the native protocol.

use std::net::UdpSocket;
use std::time::Duration;

use holdfast_models::single_leader::SingleLeader;
use holdfast_models::vocabulary::{
    ClientId, Operation, Outcome, ReplicaId, Reply, Request, RequestId, RequestOptions, Token,
};
use holdfast_node::gateway::Counter;
use holdfast_node::hosted::Coordination;
use holdfast_node::native::{Body, Client, ClientKey, Numbers};

use super::{PATIENCE, Three, add, outcome};
use crate::support::cluster::key;
use crate::support::uninterrupted;

/// A socket for hand-made datagrams.
struct Raw(UdpSocket, ClientKey);

impl Raw {
    fn new(three: &Three, key: ClientKey) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a port is free");
        socket.connect(three.gateways[0].client().expect("it listens")).expect("a peer");
        socket.set_read_timeout(Some(PATIENCE)).expect("a timeout");
        Self(socket, key)
    }

    fn say(&self, bytes: &[u8]) {
        self.0.send(bytes).expect("it is sent");
    }

    fn hear(&self) -> Body {
        let mut buffer = [0; 65_536];
        let length = uninterrupted(|| self.0.recv(&mut buffer)).expect("it is answered");
        self.1.open(&buffer[..length]).expect("it is sealed")
    }

    fn ask(&self, body: &Body) -> Body {
        self.say(&self.1.seal(body));
        self.hear()
    }
}

/// A request of a client that has just received its id.
fn request(raw: &Raw, operation: Operation) -> (ClientId, Request) {
    let Body::Opened { nonce: 7, mut numbers, .. } = raw.ask(&Body::Open { nonce: 7 }) else {
        panic!("no client")
    };
    let id = numbers.take().expect("there are numbers");
    let request =
        Request { id, token: Token::default(), operation, terms: RequestOptions::default() };
    (numbers.client(), request)
}

#[test]
fn a_stopping_node_answers_submitted_requests() {
    let three = Three::with(SingleLeader::majority(3), |config| config.drain = PATIENCE);
    let raw = Raw::new(&three, key());
    let (client, request) = request(&raw, add("n"));
    three.cluster.silence(1);
    three.cluster.silence(2);
    raw.say(&key().seal(&Body::Ask { client, request }));
    let submitter = &three.cluster.submitters[0];
    // The answer shows that the earlier request was submitted.
    raw.ask(&Body::Open { nonce: 8 });
    submitter.stop();
    // Time for the gateway to notice that the node stops.
    std::thread::sleep(Duration::from_millis(1_200));
    three.cluster.restore(1);
    three.cluster.restore(2);
    let Body::Answer { reply, .. } = raw.hear() else { panic!("not answered") };
    assert_eq!(reply.outcome, Outcome::Counted(1));
}

#[test]
fn a_client_id_that_was_not_issued_is_refused() {
    let three = Three::start(SingleLeader::majority(3));
    let raw = Raw::new(&three, key());
    let (client, request) = request(&raw, add("n"));
    for stranger in [ClientId(10_000), ClientId(3 << 32), ClientId(u64::MAX)] {
        let answer = raw.ask(&Body::Ask { client: stranger, request: request.clone() });
        assert!(matches!(answer, Body::Stranger { .. }), "{answer:?}");
    }
    let answer = raw.ask(&Body::Ask { client, request });
    let Body::Answer { reply, .. } = &answer else { panic!("not answered: {answer:?}") };
    assert_eq!(reply.outcome, Outcome::Counted(1));
}

#[test]
fn clients_cannot_use_up_request_numbers_of_a_gateway() {
    let three = Three::start(SingleLeader::majority(3));
    let raw = Raw::new(&three, key());
    let (_, request) = request(&raw, add("n"));
    let last = Request { id: RequestId(u64::MAX), ..request };
    for replica in 0..3 {
        let first = ClientId(replica << 32);
        let answer = raw.ask(&Body::Ask { client: first, request: last.clone() });
        assert!(matches!(answer, Body::Stranger { .. }), "{answer:?}");
    }
    for replica in 0..3 {
        assert_eq!(three.connect(replica).ask("INCR n"), format!(":{}", replica + 1));
    }
}

#[test]
fn a_repeated_request_takes_effect_once() {
    let three = Three::start(SingleLeader::majority(3));
    let raw = Raw::new(&three, key());
    let (client, request) = request(&raw, add("n"));
    let ask = Body::Ask { client, request };
    let first = raw.ask(&ask);
    let Body::Answer { reply, .. } = &first else { panic!("not answered: {first:?}") };
    assert_eq!(reply.outcome, Outcome::Counted(1));
    for _ in 0..20 {
        assert_eq!(raw.ask(&ask), first);
    }
    assert_eq!(outcome(&mut three.cluster.client(), add("n")), Ok(Outcome::Counted(2)));
}

#[test]
fn a_repeated_answer_is_not_taken_for_the_next_one() {
    let replica = UdpSocket::bind("127.0.0.1:0").expect("a port is free");
    let address = replica.local_addr().expect("it is bound");
    let answering = std::thread::spawn(move || {
        let (mut buffer, mut last) = ([0; 65_536], 0);
        while last < 2 {
            let (length, client) =
                uninterrupted(|| replica.recv_from(&mut buffer)).expect("it is asked");
            let from = ReplicaId(0);
            let answer = match key().open(&buffer[..length]).expect("it is sealed") {
                Body::Open { nonce } => {
                    let numbers = Numbers::new(ClientId(1), RequestId(1), 10);
                    Body::Opened { nonce, from, numbers, coordination: Coordination::Leader }
                }
                Body::Ask { client, request } => {
                    last = request.id.0;
                    let outcome = Outcome::Counted(last.cast_signed());
                    let token = Token::default();
                    let reply = Reply { request: request.id, outcome, token, context: None };
                    Body::Answer { from, client, reply }
                }
                other => panic!("unexpected datagram: {other:?}"),
            };
            for _ in 0..2 {
                replica.send_to(&key().seal(&answer), client).expect("it is sent");
            }
        }
    });
    let mut client = Client::new(vec![Some(address)], key()).expect("a client");
    for count in 1..=2 {
        assert_eq!(outcome(&mut client, add("n")), Ok(Outcome::Counted(count)));
    }
    answering.join().expect("it was asked twice");
}

#[test]
fn invalid_datagrams_are_counted_and_dropped() {
    let three = Three::start(SingleLeader::majority(3));
    let right = key().seal(&Body::Open { nonce: 1 });
    let mut altered = right.clone();
    *altered.last_mut().expect("it is not empty") ^= 1;
    let mut version = right.clone();
    version[4] = 2;
    let foreign = ClientKey::derive("elsewhere", Some(b"secret")).seal(&Body::Open { nonce: 1 });
    let stray = key().seal(&Body::Opened {
        nonce: 1,
        from: ReplicaId(0),
        coordination: Coordination::Leader,
        numbers: match Raw::new(&three, key()).ask(&Body::Open { nonce: 2 }) {
            Body::Opened { numbers, .. } => numbers,
            other => panic!("no client: {other:?}"),
        },
    });
    // An answer of a gateway is only valid with the key of its replica.
    let reply = Reply {
        request: RequestId(1),
        outcome: Outcome::Done,
        token: Token::default(),
        context: None,
    };
    let forged = Body::Answer { from: ReplicaId(1), client: ClientId(0), reply };
    let forged = key().seal(&forged);
    let raw = Raw::new(&three, key());
    let bad: [&[u8]; 8] = [b"", b"HFkv", &[0; 1500], &altered, &version, &foreign, &stray, &forged];
    bad.into_iter().for_each(|bytes| raw.say(bytes));
    // The answer shows that all of them were handled.
    raw.ask(&Body::Open { nonce: 3 });
    assert_eq!(three.counted(0, Counter::DatagramsDropped), bad.len() as u64);
}
