//! A test bench for a whole cluster. It has one bench for each replica, and holds the messages that
//! are in flight between them.

use std::collections::VecDeque;

use super::{Bench, Invariants};
use crate::protocol::{Effects, Protocol};
use crate::vocabulary::{Operation, Outcome};

/// All replicas of a protocol. Their messages arrive in order, when a test delivers them.
#[derive(Clone, Debug)]
pub struct Network<P: Protocol> {
    /// The replicas, by id.
    pub replicas: Vec<Bench<P>>,
    /// Sender, receiver and message. A test loses messages by removing them.
    pub in_flight: VecDeque<(u8, u8, P::Message)>,
    replies: Vec<(u64, Outcome)>,
}

impl<P: Invariants> Network<P> {
    /// All replicas, started for the first time.
    #[must_use]
    pub fn start(protocol: P) -> Self {
        let mut network = Self { replicas: vec![], in_flight: VecDeque::new(), replies: vec![] };
        for me in 0..protocol.replicas() {
            let (replica, effects) = Bench::boot(protocol.clone(), me, None, 0);
            network.replicas.push(replica);
            network.carry_out(me, effects);
        }
        network
    }

    /// A client sends a request to replica `me`.
    pub fn ask(&mut self, me: u8, client: u64, request: u64, operation: Operation) {
        self.at(me, |replica| replica.ask(client, request, operation));
    }

    /// A timer of replica `me` fires.
    pub fn fire(&mut self, me: u8, timer: P::Timer) {
        self.at(me, |replica| replica.fire(timer));
    }

    /// Replica `me` starts again from `disk`, an older copy, and is told that it has forgotten
    /// something.
    ///
    /// # Panics
    /// If the protocol begins no recovery for such a disk.
    pub fn forget(&mut self, me: u8, disk: &P::Durable, nonce: u64) {
        self.at(me, |replica| {
            let doubted = replica.protocol.doubting(disk, true, nonce);
            replica.disk =
                Some(doubted.expect("the protocol begins recovery when a disk has lost data"));
            replica.restart()
        });
    }

    /// Replica `me` takes a step.
    pub fn at(&mut self, me: u8, step: impl FnOnce(&mut Bench<P>) -> Effects<P>) {
        let effects = step(&mut self.replicas[usize::from(me)]);
        self.carry_out(me, effects);
    }

    /// Delivers all messages, and those that follow from them.
    pub fn deliver(&mut self) {
        self.deliver_if(|_, _, _| true);
    }

    /// The same for the messages that `arrives` selects by sender, receiver and content. The others
    /// stay in flight.
    pub fn deliver_if(&mut self, arrives: impl Fn(u8, u8, &P::Message) -> bool) {
        let is_next = |(from, to, message): &(u8, u8, P::Message)| arrives(*from, *to, message);
        while let Some((from, to, message)) =
            self.in_flight.iter().position(is_next).and_then(|next| self.in_flight.remove(next))
        {
            self.at(to, |replica| replica.receive(from, message));
        }
    }

    /// The replies since the last call: client and outcome.
    pub fn heard(&mut self) -> Vec<(u64, Outcome)> {
        std::mem::take(&mut self.replies)
    }

    fn carry_out(&mut self, me: u8, effects: Effects<P>) {
        self.in_flight.extend(effects.send.into_iter().map(|(to, message)| (me, to.0, message)));
        self.replies.extend(effects.reply.into_iter().map(|(to, reply)| (to.0, reply.outcome)));
    }
}
