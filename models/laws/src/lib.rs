//! Property tests for the laws of the [contract](holdfast_contract::protocol) that every protocol
//! must follow.
//!
//! The laws are that a replica accepts every input in every state, that its steps are
//! deterministic, and that a message stays irrelevant to a replica once the protocol has declared
//! it obsolete.
//!
//! To test these laws, a protocol's tests build [`Laws`], mostly from the strategies in
//! [`generate`], and have one test that calls each law. Every step runs on a [`Bench`], which
//! checks the protocol's invariants.

pub mod generate;
pub mod shape;

use std::cell::Cell;
use std::fmt::Debug;
use std::iter::once;

use holdfast_contract::bench::{Bench, Invariants};
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::vocabulary::{ReplicaId, Timestamp};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::{TestError, TestRunner};

/// An event at one replica.
#[derive(Clone, Debug)]
pub enum Event<P: Protocol> {
    /// An input arrives.
    Input(Input<P>),
    /// Its clock shows another time, earlier or later.
    Clock(Timestamp),
    /// Its process crashes and starts again.
    Restart,
}

/// A replica, and everything that happens to it.
#[derive(Clone, Debug)]
pub struct Life<P: Protocol> {
    /// The configuration.
    pub protocol: P,
    /// The id of the replica.
    pub me: u8,
    /// The events, in order.
    pub events: Vec<Event<P>>,
}

/// The laws, with the strategies that draw a protocol's configurations and inputs.
pub struct Laws<P: Protocol> {
    configurations: BoxedStrategy<P>,
    messages: BoxedStrategy<P::Message>,
    timers: BoxedStrategy<P::Timer>,
}

impl<P: Invariants> Laws<P> {
    /// The strategies should draw messages of every kind, and all timers.
    pub fn new(
        configurations: impl Strategy<Value = P> + 'static,
        messages: impl Strategy<Value = P::Message> + 'static,
        timers: impl Strategy<Value = P::Timer> + 'static,
    ) -> Self {
        Self {
            configurations: configurations.boxed(),
            messages: messages.boxed(),
            timers: timers.boxed(),
        }
    }

    /// Lives of replicas. None receives messages of its own.
    pub fn lives(&self) -> impl Strategy<Value = Life<P>> + use<P> {
        let message = (generate::replicas(), self.messages.clone())
            .prop_map(|(from, message)| Event::Input(Input::Message { from, message }));
        let request = (generate::clients(), generate::requests())
            .prop_map(|(from, request)| Event::Input(Input::Request { from, request }));
        let event = prop_oneof![
            8 => message,
            5 => request,
            4 => self.timers.clone().prop_map(|timer| Event::Input(Input::Timeout(timer))),
            1 => generate::numbers().prop_map(|reading| Event::Clock(Timestamp(reading))),
            1 => Just(Event::Restart),
        ];
        (self.configurations.clone(), any::<u8>(), vec(event, 0..40)).prop_map(
            |(protocol, me, mut events)| {
                let me = me % protocol.replicas();
                events.retain(|event| match event {
                    Event::Input(Input::Message { from, .. }) => *from != ReplicaId(me),
                    Event::Input(_) | Event::Clock(_) | Event::Restart => true,
                });
                Life { protocol, me, events }
            },
        )
    }

    /// Every input is legal in every state: none causes a panic or violates an invariant, and the
    /// replica can start again from what it has persisted.
    ///
    /// # Panics
    /// With the shortest life that was found, if the law is broken.
    pub fn every_input_is_legal(&self) {
        check(&self.lives(), |life| {
            let mut bench = Bench::start(life.protocol, life.me);
            for event in life.events.into_iter().chain(once(Event::Restart)) {
                happen(&mut bench, event);
            }
        });
    }

    /// The same events have the same effects and lead to the same state.
    ///
    /// # Panics
    /// With the shortest life that was found, if the law is broken.
    pub fn steps_are_deterministic(&self) {
        check(&self.lives(), |life| {
            let mut one = Bench::start(life.protocol.clone(), life.me);
            let mut other = Bench::start(life.protocol, life.me);
            for event in life.events {
                assert_eq!(happen(&mut one, event.clone()), happen(&mut other, event));
                assert_eq!(one.replica, other.replica);
            }
        });
    }

    /// A message does nothing if its sender is one of `strangers`, which are named for a replica:
    /// those that cannot have sent it.
    ///
    /// # Panics
    /// With the shortest life that was found, if the law is broken.
    pub fn strangers_are_ignored(&self, strangers: impl Fn(&Bench<P>) -> Vec<u8>) {
        check(&(self.lives(), vec(self.messages.clone(), 1..20)), |(life, messages)| {
            let mut bench = Bench::start(life.protocol, life.me);
            for event in life.events {
                happen(&mut bench, event);
            }
            let known = bench.replica.clone();
            for from in strangers(&bench) {
                for message in &messages {
                    assert_eq!(
                        bench.receive(from, message.clone()),
                        Effects::none(),
                        "{message:?}"
                    );
                    assert_eq!(bench.replica, known, "{message:?}");
                }
            }
        });
    }

    /// The only replica of a cluster begins no recovery: only other replicas can end a recovery.
    ///
    /// # Panics
    /// With the shortest life that was found, if the law is broken; and if no replica was the only
    /// one.
    pub fn an_only_replica_never_recovers(&self) {
        let found = Cell::new(false);
        check(&self.lives(), |life| {
            let mut bench = Bench::start(life.protocol, life.me);
            for event in life.events {
                happen(&mut bench, event);
            }
            if let Some(disk) = bench.disk.as_ref().filter(|_| bench.protocol.replicas() == 1) {
                found.set(true);
                assert_eq!(bench.protocol.doubting(disk, true, 1), None);
            }
        });
        assert!(found.get(), "no replica was the only one");
    }

    /// A message that its receiver calls obsolete does nothing, neither at once nor after any later
    /// events. At most it restarts a timer that is armed.
    ///
    /// Only messages count that `may_arrive` at a replica in this state: a protocol may rely on
    /// what its other replicas never send.
    ///
    /// # Panics
    /// With the shortest life that was found, if the law is broken; and if no message was obsolete.
    pub fn obsolete_messages_stay_obsolete(
        &self,
        lives: impl Strategy<Value = Life<P>>,
        may_arrive: impl Fn(&P::Message, &Bench<P>) -> bool,
    ) {
        let found = Cell::new(false);
        let messages = vec((generate::replicas(), self.messages.clone()), 1..40);
        check(&(lives, messages, 0..40_usize), |(life, messages, now)| {
            let (mut before, mut bench) = (life.events, Bench::start(life.protocol, life.me));
            let after = before.split_off(now.min(before.len()));
            for event in before {
                happen(&mut bench, event);
            }
            let is_obsolete = |(from, message): &(ReplicaId, P::Message)| {
                *from != bench.me
                    && may_arrive(message, &bench)
                    && bench.protocol.is_obsolete(message, *from, &bench.replica)
            };
            let obsolete: Vec<_> = messages.into_iter().filter(is_obsolete).collect();
            found.set(found.get() || !obsolete.is_empty());
            for event in once(None).chain(after.into_iter().map(Some)) {
                if let Some(event) = event {
                    happen(&mut bench, event);
                }
                for (from, message) in &obsolete {
                    let (known, armed) = (bench.replica.clone(), bench.armed.clone());
                    let effects = bench.receive(from.0, message.clone());
                    assert_eq!(effects.outward_count(), 0, "{message:?}: {effects:?}");
                    assert_eq!((&bench.replica, &bench.armed), (&known, &armed), "{message:?}");
                }
            }
        });
        assert!(found.get(), "no message was obsolete");
    }
}

/// Lets an event happen.
pub fn happen<P: Invariants>(bench: &mut Bench<P>, event: Event<P>) -> Effects<P> {
    match event {
        Event::Input(input) => bench.step(input),
        Event::Clock(reading) => {
            bench.now = reading;
            Effects::none()
        }
        Event::Restart => bench.restart(),
    }
}

/// Tries a law with many values.
fn check<S: Strategy>(values: &S, law: impl Fn(S::Value)) {
    let usual = ProptestConfig::default();
    let cases = if cfg!(feature = "long-tests") { usual.cases } else { usual.cases.div_ceil(4) };
    let mut runner = TestRunner::new(ProptestConfig { cases, failure_persistence: None, ..usual });
    let tried = runner.run(values, |value| {
        law(value);
        Ok(())
    });
    match tried {
        Ok(()) => {}
        Err(TestError::Abort(why)) => panic!("{why}"),
        Err(TestError::Fail(why, shortest)) => panic!("{why}\nwith {shortest:?}"),
    }
}
