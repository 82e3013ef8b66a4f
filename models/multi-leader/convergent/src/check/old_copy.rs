//! Checks the rules that save and repeat the updates of an old copy.
//!
//! In a state in which a disk has a copy, the replica returns to that copy, executes a few updates
//! alone, recovers and repeats them. The result has to be the same as if a further replica had
//! started on the copy. That replica has ids of its own, so ordinary merging is right for it.
//! A client that has read on the copy must not replace values of the lost disk afterwards.
//!
//! If the copy may have reached a peer, an update may also be set aside for the operator, but it
//! must not be lost or applied twice. That is checked only where the copy reuses no id, because its
//! updates can otherwise displace those of the lost disk.

use std::collections::BTreeSet;

use super::predicates::Moment;
use crate::{Baseline, Convergent, Durable, Fork, Message, RegisterRule, Replica};
use holdfast_cluster::expect_that;
use holdfast_contract::protocol::{Effects, Input, Protocol};
use holdfast_contract::recovery::{Attempt, RecoveryMessage, Round};
use holdfast_contract::vocabulary::{
    ClientId, Context, Key, Operation, Outcome, ReplicaId, Request, RequestId, RequestOptions,
    Timestamp, Value,
};

/// Tries each update that clients have sent so far on each copy, and each pair of them.
pub(super) fn keeps_its_updates(view: &Moment<'_>) -> bool {
    let sent = view.history().operations().map(|(_, it)| &it.operation);
    let updates: BTreeSet<_> = sent.filter(|it| it.is_update()).collect();
    let pairs = updates.iter().flat_map(|one| updates.iter().map(move |two| vec![*one, *two]));
    let scripts: Vec<_> = updates.iter().map(|one| vec![*one]).chain(pairs).collect();
    view.ids().all(|me| {
        // A copy that was taken during a recovery executes no updates.
        let copy = view.disk(me).copied.as_deref().filter(|it| it.recovering.is_none());
        let Some(copy) = copy else { return true };
        let peers = view
            .ids()
            .filter(|id| *id != me)
            .filter_map(|id| Some((id, view.disk(id).synced.as_deref()?)));
        let trial = Trial { policy: view.protocol(), me, copy, peers: peers.collect() };
        scripts.iter().all(|script| {
            let expected = trial.merged(script);
            let is_right = |state: Durable| {
                shown(&state) == shown(&expected) && trial.spares_unseen(script, &state)
            };
            let may_have_sent = |contact| trial.repeated(script, contact).is_none_or(is_right);
            let is_kept = trial.repeated(script, Contact::None).is_some_and(is_right)
                && (trial.reuses_an_id()
                    || may_have_sent(Contact::Unheard) && may_have_sent(Contact::Heard));
            expect_that(
                is_kept,
                format_args!("{me} keeps {script:?} if it executes that on its old copy"),
            )
        })
    })
}

/// Whether a peer has an update whose id a replica would use again on its copy.
pub(super) fn would_reuse_an_id(view: &Moment<'_>) -> bool {
    view.ids().any(|me| {
        let next = view.disk(me).copied.as_ref().map(|copy| copy.delivered.next(me));
        next.is_some_and(|dot| {
            view.running().any(|(id, it)| id != me && it.durable.delivered.contains(dot))
        })
    })
}

/// What the peers have received from the old copy.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Contact {
    /// Nothing, and the node knows that.
    None,
    /// Nothing, but the node has sent its updates.
    Unheard,
    /// All its updates.
    Heard,
}

struct Trial<'a> {
    policy: &'a Convergent,
    me: ReplicaId,
    copy: &'a Durable,
    peers: Vec<(ReplicaId, &'a Durable)>,
}

impl Trial<'_> {
    /// The state after the recovery and the repetitions, unless an update is set aside.
    fn repeated(&self, script: &[&Operation], contact: Contact) -> Option<Durable> {
        let Self { policy, me, copy, .. } = *self;
        let (fork, baseline) =
            (Fork::new(copy.taken, copy.taken, contact == Contact::None), Baseline::of(copy, me));
        let on_copy = self.executing(me, copy, script).durable;
        let saved = policy.save(me, &on_copy, fork, Some(&baseline));
        let state_of = |id, peer: &Durable| {
            let mut peer = self.executing(id, peer, &[]);
            if contact == Contact::Heard {
                let message = Message::Relay(on_copy.told());
                self.step(id, &mut peer, Input::Message { from: me, message });
            }
            peer.durable.told()
        };
        let mut blank = Durable { recovering: Some(Attempt::first(1)), ..Durable::default() };
        fork.mark(me, &mut blank);
        let mut replica = self.executing(me, &blank, &[]);
        for _ in 0..3 {
            let (attempt, round) = (replica.durable.recovering?, replica.recovery.round);
            for &(from, peer) in &self.peers {
                let message = Message::Recovery(if round == Round::Announce {
                    RecoveryMessage::Offer(attempt, state_of(from, peer))
                } else {
                    RecoveryMessage::Stored(attempt, round)
                });
                self.step(me, &mut replica, Input::Message { from, message });
            }
        }
        let plan = policy.repeat(me, &replica, saved);
        for (from, request) in plan.requests {
            self.step(me, &mut replica, Input::Request { from, request });
        }
        plan.set_aside.is_empty().then_some(replica.durable)
    }

    /// Whether a client that has read a key on the copy, and deletes it in the `recovered` state,
    /// leaves the values that it has not read.
    fn spares_unseen(&self, script: &[&Operation], recovered: &Durable) -> bool {
        let has_siblings = self.policy.register == RegisterRule::KeepAll;
        recovered.cells.iter().filter(|_| has_siblings).all(|(key, _)| {
            let mut on_copy = self.executing(self.me, self.copy, script);
            let mut after = self.executing(self.me, recovered, &[]);
            let read = Operation::Read { key: key.clone() };
            let context = self.ask(&mut on_copy, read, Context::default());
            self.ask(&mut after, Operation::Delete { key: key.clone() }, context);
            let unseen = &values(recovered, key) - &values(&on_copy.durable, key);
            unseen.is_subset(&values(&after.durable, key))
        })
    }

    /// Sends the first request of a new client, and returns the context of the reply.
    fn ask(&self, replica: &mut Replica, operation: Operation, context: Context) -> Context {
        let (from, mut effects) = (ClientId(u8::MAX.into()), Effects::none());
        let request = Request {
            terms: RequestOptions::knowing(context),
            ..Request::new(RequestId(1), operation)
        };
        let input = Input::Request { from, request };
        self.policy.step(self.me, replica, Timestamp(0), input, &mut effects);
        effects.reply.into_iter().find_map(|(_, reply)| reply.context).unwrap_or_default()
    }

    fn reuses_an_id(&self) -> bool {
        self.peers.iter().any(|(_, peer)| peer.seen.latest(self.me) > self.copy.taken)
    }

    fn merged(&self, script: &[&Operation]) -> Durable {
        let further = ReplicaId(self.policy.replicas);
        let mut replica =
            self.executing(further, &Durable { taken: 0, ..self.copy.clone() }, script);
        for &(from, peer) in &self.peers {
            let message = Message::Relay(peer.told());
            self.step(further, &mut replica, Input::Message { from, message });
        }
        replica.durable
    }

    /// The requests continue the numbers of the copy, so the lost disk may have used these, too.
    fn executing(&self, id: ReplicaId, durable: &Durable, script: &[&Operation]) -> Replica {
        let mut replica = self.policy.start(id, Some(durable), Timestamp(0), &mut Effects::none());
        let from = ClientId(0);
        let first = durable.answered.get(&from).map_or(1, |last| last.request.0 + 1);
        for (operation, number) in script.iter().zip(first..) {
            let request = Request::new(RequestId(number), (*operation).clone());
            self.step(id, &mut replica, Input::Request { from, request });
        }
        replica
    }

    fn step(&self, id: ReplicaId, replica: &mut Replica, input: Input<Convergent>) {
        self.policy.step(id, replica, Timestamp(0), input, &mut Effects::none());
    }
}

fn values<'a>(durable: &'a Durable, key: &Key) -> BTreeSet<&'a Value> {
    let versions = durable.cells.get(key).into_iter().flat_map(|cell| cell.register.versions());
    versions.filter_map(|version| version.value.as_ref()).collect()
}

/// What clients can read. Texts are sorted, because the order of concurrent insertions depends on
/// the ids of replicas.
fn shown(durable: &Durable) -> Vec<(&Key, Outcome, i128, Vec<&Value>)> {
    let cells = durable.cells.iter().map(|(key, cell)| {
        let mut elements: Vec<_> = cell.set.elements().chain(cell.text.values()).collect();
        elements.sort();
        (key, cell.register.shown(), cell.counter.total(), elements)
    });
    cells
        .filter(|(_, register, total, elements)| {
            *register != Outcome::Found(None) || *total != 0 || !elements.is_empty()
        })
        .collect()
}
