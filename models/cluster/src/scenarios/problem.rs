//! Detects scenarios that are not worth exploring, for example because their search could never
//! end.

use crate::{Ask, At, Cluster, Custom, Directive, FaultBudget, NetworkKind, Property, Stage, Step};
use holdfast_contract::protocol::Protocol;
use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_contract::vocabulary::{Request, RequestId};

impl<P: Protocol> Cluster<P> {
    /// Why it makes no sense to explore this cluster, as a sentence without its full stop. `None`
    /// if nothing is known.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        let replicas = self.protocol.replicas();
        if !(1..=ReplicaSet::CAPACITY).contains(&replicas) {
            let most = ReplicaSet::CAPACITY;
            return Some(format!("it has {replicas} replicas, and a cluster has 1 to {most}"));
        }
        if self.protocol.ignored_messages_stay()
            && let Some(Property { name, .. }) = self.properties.iter().find(|it| it.is_liveness())
        {
            return Some(format!(
                "{name} is about liveness, and IGNORED_MESSAGES_STAY could hide a stall"
            ));
        }
        self.repeats_copies().or_else(|| {
            let clients = self.clients.iter().enumerate();
            let mut steps =
                clients.flat_map(|(me, client)| client.script.iter().map(move |step| (me, step)));
            steps.find_map(|(me, step)| self.misled(me, step, replicas))
        })
    }

    /// Why the first state is not the one that the scenario describes. Unlike [`Self::problem`],
    /// this runs the protocol.
    #[must_use]
    pub fn problem_at_start(&self) -> Option<String> {
        let Some(first) = self.prepared_state() else {
            return Some("a request of its preparation does not succeed".to_owned());
        };
        let differs = "the protocol is not deterministic: two starts lead to different states";
        (first != self.initial_state()).then(|| differs.to_owned())
    }

    /// The reason why a network that delivers each copy of a message must not get copies without
    /// end.
    fn repeats_copies(&self) -> Option<String> {
        let FaultBudget { repeats, retries, .. } = self.environment.faults;
        let network = match self.environment.network {
            NetworkKind::Datagram => return None,
            NetworkKind::AtMostOnce => "at_most_once()",
            NetworkKind::Fifo => "NetworkKind::Fifo",
        };
        let (how, whose) = match (repeats, retries) {
            (FaultBudget::UNLIMITED, _) => ("repeating()", "messages"),
            (_, FaultBudget::UNLIMITED) => ("retrying()", "requests"),
            (_, _) => return None,
        };
        Some(format!(
            "{network} and {how} exclude each other: every copy of repeated {whose} stays on its way until it arrives, so \
             the search has no end. Leave out {network}, since copies make no difference to datagrams, or limit the \
             repetitions"
        ))
    }

    fn misled(&self, me: usize, step: &Step, replicas: u8) -> Option<String> {
        let has_client = |client: &u8| usize::from(*client) < self.clients.len();
        if let Some(Directive::Prepare(stages)) = step.directive() {
            if !std::ptr::eq(step, &self.clients[0].script[0]) {
                return Some(
                    "only the first step of the first client can be a preparation".to_owned(),
                );
            }
            if stages.iter().skip(1).any(|it| matches!(it, Stage::StartClocks(_))) {
                return Some(
                    "only the first stage of a preparation can start the clocks".to_owned(),
                );
            }
            let jumps = self.environment.faults.clock_jumps > 0
                || stages.iter().any(|it| matches!(it, Stage::SetClock(..)));
            let misfits =
                |it: &Stage| matches!(it, Stage::StepWallClock { tick, .. } if jumps || *tick == 0);
            if stages.iter().any(misfits) {
                return Some(
                    "a wall clock can step only from tick 1 on, and only where no clock jumps"
                        .to_owned(),
                );
            }
            let stranger = stages.iter().flat_map(Stage::replicas).find(|id| *id >= replicas)?;
            return Some(format!(
                "the preparation names replica {stranger}, and the last one is {}",
                replicas - 1
            ));
        }
        match step {
            Step::OneOf(asks, _) if asks.is_empty() || asks.len() > usize::from(u8::MAX) => {
                Some(format!("client {me} needs 1 to 255 requests to choose from"))
            }
            Step::OneOf(asks, _) if !asks.iter().all(is_plain) => Some(format!(
                "client {me} cannot choose a directive, or a request with terms of its own"
            )),
            Step::Ask(_, at) | Step::OneOf(_, at) | Step::Next(_, at) => match *at {
                At::Replica(at) if at >= replicas => Some(format!(
                    "client {me} asks replica {at}, and the last one is {}",
                    replicas - 1
                )),
                At::Replica(_) | At::Any => None,
            },
            Step::Tell(other) => (!has_client(other))
                .then(|| format!("client {me} tells client {other}, which does not exist")),
            Step::HearFrom(other) => {
                let tells =
                    |step: &Step| matches!(step, Step::Tell(told) if usize::from(*told) == me);
                let teller = self.clients.get(usize::from(*other));
                (!teller.is_some_and(|teller| teller.script.iter().any(tells))).then(|| {
                    format!("client {me} waits to hear from client {other}, which never tells it")
                })
            }
        }
    }
}

/// Whether the history says all about `ask`. A state does not remember a client's choice otherwise.
fn is_plain(ask: &Ask) -> bool {
    let Ask::Custom(Custom(custom)) = ask else { return true };
    let (token, terms) = Default::default();
    let plain = Request { id: RequestId(1), token, operation: custom.operation(), terms };
    let mut amended = plain.clone();
    custom.amend(&mut amended);
    custom.directive().is_none() && amended == plain
}
