//! A simulated client: one operation at a time, with retries and a deadline.

use std::collections::BTreeMap;
use std::time::Duration;

use holdfast_models::vocabulary::{
    ClientId, Context, Key, Operation, Outcome, Refusal, ReplicaId, Reply, Request, RequestId,
    RequestOptions, Token,
};
use holdfast_node::hosted::Coordination;
use holdfast_node::moment::Moment;
use holdfast_reference::consistency::OperationId;

use crate::simulation::plan::Asked;

/// The timeout after which a request is sent to another replica.
const ASKED_AGAIN_AFTER: Duration = Duration::from_millis(400);

/// The deadline after which an operation stays open in the history.
const GIVEN_UP_AFTER: Duration = Duration::from_secs(30);

/// The deadline of an update that only one replica coordinates.
const COORDINATOR_GIVEN_UP_AFTER: Duration = Duration::from_secs(3);

pub(crate) struct Client {
    pub(crate) id: ClientId,
    script: Vec<Asked>,
    next: usize,
    replicas: u8,
    target: ReplicaId,
    token: Token,
    /// The latest causal context of each register.
    contexts: BTreeMap<Key, Context>,
    asking: Option<Asking>,
    coordination: Coordination,
    /// The boot of the replica that has issued the request's number.
    pub(crate) numbered: Option<u64>,
}

struct Asking {
    request: Request,
    record: OperationId,
    since: Moment,
    asked_at: Moment,
    is_abandoned: bool,
}

/// The next step of a client.
pub(crate) enum Step {
    /// The client starts an operation, which has to be recorded.
    Invoke(Operation),
    /// The client sends a request to a replica, for the first time or again.
    Ask(ReplicaId, Request),
    /// The client waits until this time.
    Wait(Moment),
    /// All the client's operations are finished.
    Done,
}

impl Client {
    pub(crate) const fn new(
        id: ClientId,
        script: Vec<Asked>,
        (target, replicas): (ReplicaId, u8),
        coordination: Coordination,
    ) -> Self {
        let token = Token(holdfast_models::vocabulary::LogPosition::ZERO);
        Self {
            id,
            script,
            next: 0,
            replicas,
            target,
            token,
            contexts: BTreeMap::new(),
            asking: None,
            coordination,
            numbered: None,
        }
    }

    pub(crate) fn step(&mut self, now: Moment) -> Step {
        let Some(asking) = &mut self.asking else {
            let Some(asked) = self.script.get(self.next) else { return Step::Done };
            return Step::Invoke(asked.operation.clone());
        };
        let stays =
            self.coordination != Coordination::Leader && asking.request.operation.is_update();
        let given_up = if stays { COORDINATOR_GIVEN_UP_AFTER } else { GIVEN_UP_AFTER };
        if asking.is_abandoned || now >= asking.since + given_up {
            // The replica may be down.
            self.target = ReplicaId((self.target.0 + 1) % self.replicas);
            self.asking = None;
            return self.step(now);
        }
        if now >= asking.asked_at + ASKED_AGAIN_AFTER {
            asking.asked_at = now;
            if !stays {
                self.target = ReplicaId((self.target.0 + 1) % self.replicas);
            }
            return Step::Ask(self.target, asking.request.clone());
        }
        Step::Wait(asking.asked_at + ASKED_AGAIN_AFTER)
    }

    /// Starts the operation with the record `record`.
    pub(crate) fn ask(&mut self, record: OperationId, now: Moment) -> (ReplicaId, Request) {
        let Asked { operation, write_quorum, read_quorum, is_knowing } =
            self.script[self.next].clone();
        self.next += 1;
        let known = operation.key().filter(|_| is_knowing).and_then(|key| self.contexts.get(key));
        let context = Some(known.cloned().unwrap_or_default());
        let terms = RequestOptions { write_quorum, read_quorum, context, forced: false };
        let id = RequestId(self.next as u64);
        let request = Request { id, token: self.token, operation, terms };
        self.asking = Some(Asking {
            request: request.clone(),
            record,
            since: now,
            asked_at: now,
            is_abandoned: false,
        });
        (self.target, request)
    }

    /// Whether only the first replica may coordinate `request`, and only until its restart.
    pub(crate) fn is_coordinated(&self, request: &Request) -> bool {
        self.coordination == Coordination::Anyone && request.operation.is_update()
    }

    /// Handles a reply. Returns the finished operation and its outcome, if there is one.
    pub(crate) fn hear(
        &mut self,
        reply: Reply,
        may_be_duplicated: bool,
    ) -> Option<(OperationId, Outcome)> {
        let asking = self.asking.as_mut().filter(|asking| asking.request.id == reply.request)?;
        let is_full = reply.outcome == Outcome::Refused(Refusal::Full);
        if is_full && (may_be_duplicated || asking.asked_at != asking.since) {
            // Another copy may have taken effect: the operation stays open, and the next one
            // begins.
            asking.is_abandoned = true;
            return None;
        }
        if let Outcome::Refused(refusal) = &reply.outcome
            && !refusal.is_final()
            && !is_full
            && self.coordination == Coordination::Leader
        {
            // Another copy of the request may have taken effect, so it is repeated. After a pause,
            // since there may be no leader.
            if let Refusal::NotLeader { leader: Some(leader) } = refusal {
                self.target = ReplicaId((leader.0 + self.replicas - 1) % self.replicas);
            }
            return None;
        }
        self.token = self.token.max(reply.token);
        let record = asking.record;
        let has_shown =
            matches!(reply.outcome, Outcome::Done | Outcome::Found(_) | Outcome::Siblings(_));
        if let (true, Some(key), Some(context)) =
            (has_shown, asking.request.operation.key(), reply.context)
        {
            self.contexts.insert(key.clone(), context);
        }
        self.asking = None;
        Some((record, reply.outcome))
    }
}
