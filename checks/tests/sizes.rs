//! The random runs of `check` exceed every size limit of the state machines.

use std::collections::BTreeSet;

use holdfast_check::catalog::{find_protocol, protocols};
use holdfast_cluster::erased::typed_input;
use holdfast_contract::protocol::{Effects, Input, Readings};
use holdfast_contract::vocabulary::{Outcome, Refusal, ReplicaId};
use holdfast_models::leaderless::{Leaderless, Message, Piece};
use holdfast_models::multi_leader::certification::Certification;
use holdfast_models::multi_leader::convergent::Convergent;
use holdfast_models::multi_leader::home_region::HomeRegion;
use holdfast_models::single_leader::SingleLeader;
use holdfast_scenarios::catalog::runs::RandomRuns;
use holdfast_scenarios::generated::random::Options;

use crate::support::defined::Defined;
use crate::support::files::{files, name, root, text};

/// A step that a random run is about to take.
struct Step<'a, P: Defined> {
    protocol: &'a P,
    me: ReplicaId,
    replica: &'a P::Replica,
    readings: Readings,
    input: Input<P>,
}

impl<P: Defined> Step<'_, P> {
    fn taken_by(&self, protocol: &P) -> (P::Replica, Effects<P>) {
        let (mut replica, mut effects) = (self.replica.clone(), Effects::none());
        protocol.step_at(self.me, &mut replica, self.readings, self.input.clone(), &mut effects);
        (replica, effects)
    }

    /// Whether the step has another result with a higher limit.
    fn differs(&self, raise: fn(&mut P)) -> bool {
        let mut raised = self.protocol.clone();
        raise(&mut raised);
        let [usual, other] = [self.protocol, &raised].map(|it| self.taken_by(it));
        (usual.0, usual.1.send) != (other.0, other.1.send)
    }

    fn handles(&self, kind: &str) -> bool {
        match &self.input {
            Input::Message { message, .. } => P::message_kind(message) == kind,
            Input::Timeout(timer) => P::timer_kind(*timer) == kind,
            Input::Request { .. } => false,
        }
    }
}

type Limit<P> = (&'static str, fn(&Step<'_, P>) -> bool);

fn assert_exceeded<P: Defined>(limits: &[Limit<P>]) {
    let generated = find_protocol(&protocols(), P::definition().name)
        .ok()
        .and_then(|it| it.generated())
        .expect("nodes run it");
    let mut left = limits.to_vec();
    for seed in 0..RandomRuns::Drawn(generated.clone()).usual_count() {
        let drawn = generated.scenario(&format!("seed={seed}")).expect("every seed has a scenario");
        let cluster = drawn.cluster;
        cluster.inputs(seed, Options::USUAL.steps, &mut |input, readings, (view, me)| {
            view.typed::<P, _>(|view| {
                let (protocol, replica) = (view.protocol(), view.replica(me).expect("it runs"));
                let step = Step { protocol, me, replica, readings, input: typed_input(input) };
                left.retain(|(_, is_exceeded)| !is_exceeded(&step));
            });
        });
        if left.is_empty() {
            return;
        }
    }
    panic!(
        "{} never exceeds {:?}",
        P::definition().name,
        Vec::from_iter(left.iter().map(|it| it.0))
    );
}

#[test]
fn every_limit_is_exceeded() {
    assert_exceeded::<SingleLeader>(&[
        ("batch", |step| step.differs(|it| it.batch += 1)),
        ("lag-limit", |step| step.differs(|it| it.lag_limit = None)),
        ("compact-after", |step| step.differs(|it| it.compact_after = None)),
        ("compact-keeping", |step| step.differs(|it| it.compact_keeping *= 2)),
    ]);
    assert_exceeded::<Certification>(&[("batch", |step| {
        step.handles("repeat") && step.differs(|it| it.log.batch += 1)
    })]);
    assert_exceeded::<Convergent>(&[
        ("batch", |step| step.handles("have") && step.differs(|it| it.batch += 1)),
        ("MOST_WAITING", |step| {
            let raised = Convergent { batch: 64, ..*step.protocol };
            step.taken_by(step.protocol).0.waiting.len() < step.taken_by(&raised).0.waiting.len()
        }),
    ]);
    assert_exceeded::<HomeRegion>(&[
        ("batch", |step| step.handles("have") && step.differs(|it| it.batch += 1)),
        ("MOST_AHEAD", |step| {
            let replies = step.taken_by(step.protocol).1.reply;
            matches!(&step.input, Input::Request { request, .. } if request.operation.is_update())
                && replies.iter().any(|(_, it)| it.outcome == Outcome::Refused(Refusal::Behind))
        }),
    ]);
    assert_exceeded::<Leaderless>(&[
        ("batch of a comparison", |step| {
            step.handles("compare") && step.differs(|it| it.batch += 1)
        }),
        ("batch of a transfer", |step| {
            !step.handles("compare") && step.differs(|it| it.batch += 1)
        }),
        ("BYTES_PER_KEY", |step| {
            let is_short =
                |it: &Piece| it.last.is_some() && it.registers.len() < step.protocol.batch.into();
            step.taken_by(step.protocol).1.send.iter().any(|(_, message)| {
                matches!(message, Message::Recovered { piece, .. } if is_short(piece))
            })
        }),
        ("PARTS", |step| step.replica.compared.is_some()),
    ]);
}

#[test]
fn every_constant_of_a_state_machine_is_classified() {
    let limits = ["BYTES_PER_KEY", "MOST_WAITING", "MOST_AHEAD", "PARTS"];
    let values_of_settings = ["KEPT_FOR_FOLLOWERS", "REWRITE_BATCH"];
    let estimates_of_bytes = ["DOT", "ENTRY", "EVENT", "MESSAGE", "NAMED"];
    let encodings = ["BLOCK", "INCARNATIONS", "MARKERS", "ROUND", "SKIPPED_DOTS", "TICKS"];
    let mut sources = files(&root().join("models"), "rs");
    sources.retain(|it| name(it).contains("/src/machine/"));
    let code: String = sources.iter().map(|it| text(it)).collect();
    let found = code.lines().filter_map(|line| {
        let (name, kind) = line.split_once("const ")?.1.split_once(": ")?;
        (!name.starts_with("fn ") && kind.starts_with(['u', 'i'])).then_some(name)
    });
    let known = [&limits[..], &values_of_settings, &estimates_of_bytes, &encodings].concat();
    assert_eq!(
        BTreeSet::from_iter(found),
        BTreeSet::from_iter(known),
        "a new limit has to scale down, and needs a line in `every_limit_is_exceeded`"
    );
}
