//! The operations that are in progress for Redis connections. Each operation has a client id to
//! itself until it is answered or times out.
//!
//! Replicas keep each client's last result in order to answer retries, and a long result wastes
//! memory there. To replace such a result with a short one, an idle client id sends a deletion of
//! an unused key. A deletion is used because all protocols already support it, and it has the same
//! effect on replicas of every release. Each id has its own unused key, because deletions of one
//! shared key would wait for each other's locks.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use holdfast_models::vocabulary::{
    Author, Context, Epoch, Operation, Refusal, ReplicaId, Reply, Request, RequestId, Reserved,
    Token,
};

use super::Config;
use super::admission::Admission;
use super::chains::Chains;
use super::clients::ClientIds;
use super::counters::{Counter, Counters};
use super::mailbox::{Mailbox, Notification};
use super::native::Native;
use super::shared_reads::SharedReads;
use super::wanted::{Finished, Owner, Wanted, changes};
use crate::bounds::OWN_CLIENTS;
use crate::hosted::{Coordination, Found, Versioning};
use crate::native::{Attempts, Body, Failure, Next, Numbers, Way, fits_within};
use crate::redis::command::{Answered, Updated, longest_in};
use crate::submission::{Submission, Submitter};
use crate::{refusals, time};

/// The maximum number of operations that wait for a client id.
const MOST_WAITING: usize = 65_536;

/// An operation starts only if a twentieth of its command's time is left. A later update would
/// often end with an unknown outcome.
const LEAST_SHARE: u32 = 20;

/// An operation that has to wait for others gives up when only a third of its command's time is
/// left.
const LEAST_SHARE_OF_HELD: u32 = 3;

/// The longest outcome that may stay in the replicas' table of clients, in bytes.
const KEPT: usize = 64;

/// The data that comes with an outcome.
struct Heard {
    from: ReplicaId,
    token: Token,
    context: Option<Context>,
    found: Option<Found>,
}

pub(super) struct Requests {
    me: ReplicaId,
    deadline: Duration,
    coordination: Coordination,
    versioning: Option<Versioning>,
    /// See [`Attempts::retrying_aborts`].
    retries_aborts: bool,
    /// The longest value that may be written.
    longest_value: usize,
    submitter: Submitter,
    mailbox: Arc<Mailbox>,
    counters: Arc<Counters>,
    slots: Vec<Slot>,
    free: BinaryHeap<Reverse<usize>>,
    /// Idle slots that wait for the release of their outcomes.
    overdue: Vec<usize>,
    waiting: VecDeque<(Wanted, Instant)>,
    shared_reads: SharedReads,
    admission: Admission,
    chains: Chains,
    due: BTreeSet<(Instant, usize)>,
    finished: Vec<Finished>,
    /// Operations for the driver since it was last woken.
    submitted: usize,
    /// The present epoch of this replica.
    epoch: Epoch,
    /// The number of followers that the present members guarantee to hold an update.
    pub(super) guaranteed_followers: usize,
    /// The first time in this epoch at which a request was forwarded since the last answer.
    unanswered_since: Option<Instant>,
}

/// A client id, with its unfinished operation.
struct Slot {
    turn: u64,
    numbers: Numbers,
    pending: Option<Pending>,
    /// Whether replicas may remember a long outcome for this id.
    holds_value: bool,
    /// Whether the slot was busy when its long outcome should have been released. The slot is not
    /// reused until that release.
    is_overdue: bool,
}

impl Slot {
    const fn may_release(&self) -> bool {
        self.holds_value && !self.numbers.are_used_up()
    }
}

struct Pending {
    owner: Owner,
    request: Request,
    attempts: Attempts,
    since: Instant,
    epoch: Epoch,
    /// The time of its entry in `due`, if it has one.
    noted: Option<Instant>,
    /// Whether it repeats a refused request under a new number.
    is_second: bool,
    /// The slots of later updates of its chain that have failed. They stay unused until this one
    /// ends, because a replica would take a new request of theirs for the end of the wait.
    withheld: Vec<usize>,
}

impl Requests {
    pub(super) fn new(
        me: ReplicaId,
        config: &Config,
        submitter: Submitter,
        mailbox: Arc<Mailbox>,
        counters: Arc<Counters>,
    ) -> Self {
        let coordination = config.service.coordination;
        Self {
            me,
            deadline: config.deadline,
            coordination,
            versioning: config.versioning,
            retries_aborts: config.service.reports_aborts,
            longest_value: config.longest_value,
            submitter,
            mailbox,
            counters,
            slots: Vec::new(),
            free: BinaryHeap::new(),
            overdue: Vec::new(),
            waiting: VecDeque::new(),
            shared_reads: SharedReads::new(config.service),
            admission: Admission::default(),
            chains: Chains::default(),
            guaranteed_followers: config.service.guaranteed_followers,
            due: BTreeSet::new(),
            finished: Vec::new(),
            submitted: 0,
            epoch: Epoch::default(),
            unanswered_since: None,
        }
    }

    /// Sets the epoch of this replica, which is stored with new updates.
    pub(super) fn set_epoch(&mut self, epoch: Epoch) {
        self.unanswered_since.take_if(|_| epoch != self.epoch);
        self.epoch = epoch;
    }

    /// Drops the remaining request numbers of all ids. Each id gets new ones before its next
    /// operation.
    pub(super) fn drop_numbers(&mut self) {
        for slot in &mut self.slots {
            slot.numbers = Numbers::new(slot.numbers.client(), RequestId(0), 0);
        }
    }

    /// Whether a quarter of the client ids are in use.
    pub(super) fn is_crowded(&self) -> bool {
        self.slots.len() - self.free.len() >= OWN_CLIENTS as usize / 4
    }

    /// Wakes the driver if at least `enough` operations wait for it.
    pub(super) fn wake_for(&mut self, enough: usize) {
        if self.submitted >= enough {
            self.submitted = 0;
            self.submitter.wake();
        }
    }

    /// Operations that have finished since the last call. Starts those that have waited for them.
    pub(super) fn finished(
        &mut self,
        ids: &ClientIds,
        native: &Native,
        now: Instant,
    ) -> Vec<Finished> {
        let mut all = Vec::new();
        for finished in std::mem::take(&mut self.finished) {
            self.admission.finish(&finished, now);
            // The next update may wait at its replica for this one, which will never be accepted.
            if let Some((next, at)) = self.chains.on_ended(finished.owner)
                && finished.answered.is_err()
                && self.slots[at].pending.as_ref().is_some_and(|it| it.owner == next)
            {
                self.send(at, native, now);
            }
            if let Some(next) = self.shared_reads.finish(finished, &mut all, now) {
                self.start(next, ids, native, now);
            }
        }
        if !all.is_empty() {
            self.start_admitted(ids, native, now);
        }
        all
    }

    /// When the next operation is due.
    pub(super) fn next_due(&self) -> Option<Instant> {
        let waiting = self.waiting.front().map(|(_, deadline)| *deadline);
        let due = self.due.first().map(|(due, _)| *due);
        let late = self
            .admission
            .first_deadline()
            .and_then(|it| it.checked_sub(self.deadline / LEAST_SHARE_OF_HELD));
        due.into_iter().chain(waiting).chain(late).min()
    }

    /// Executes an update after the earlier ones that its connection has given to this method.
    pub(super) fn ask_in_order(
        &mut self,
        wanted: Wanted,
        ids: &ClientIds,
        native: &Native,
        now: Instant,
    ) {
        self.chains.add(wanted);
        self.start_admitted(ids, native, now);
    }

    /// Executes an operation.
    pub(super) fn ask(&mut self, wanted: Wanted, ids: &ClientIds, native: &Native, now: Instant) {
        if self.admit(wanted, ids, native, now) {
            self.start_admitted(ids, native, now);
        }
    }

    /// Starts an operation, unless it has to wait. Returns whether it does.
    fn admit(&mut self, wanted: Wanted, ids: &ClientIds, native: &Native, now: Instant) -> bool {
        if !fits_within(&wanted.operation, self.longest_value) {
            self.fail(wanted.owner, Failure::TooLong);
            return false;
        }
        let homes = wanted.operation.key().and_then(|key| self.submitter.homes(key));
        let admitted =
            self.shared_reads.admit(wanted).and_then(|it| self.admission.admit(it, homes));
        admitted.map(|wanted| self.start(wanted, ids, native, now)).is_none()
    }

    fn start_admitted(&mut self, ids: &ClientIds, native: &Native, now: Instant) {
        loop {
            if let Some(wanted) = self.chains.take_released() {
                self.admit(wanted, ids, native, now);
            } else if let Some(wanted) = self.admission.take_next(now) {
                self.start(wanted, ids, native, now);
            } else {
                break;
            }
        }
        while let Some(late) = self.admission.take_late(now + self.deadline / LEAST_SHARE_OF_HELD) {
            self.fail(late.owner, Failure::Busy);
        }
    }

    /// Starts an operation, as soon as a client id is free.
    fn start(&mut self, wanted: Wanted, ids: &ClientIds, native: &Native, now: Instant) {
        let deadline = wanted.deadline.unwrap_or(now + self.deadline);
        if deadline < now + self.deadline / LEAST_SHARE {
            self.fail(wanted.owner, Failure::Unanswered);
        } else if let Some(at) = self.free_slot(ids) {
            self.begin(at, wanted, deadline, native, now);
        } else if self.waiting.len() < MOST_WAITING {
            self.waiting.push_back((wanted, deadline));
        } else {
            self.fail(wanted.owner, Failure::Busy);
        }
    }

    /// The lowest free slot with a request number left.
    fn free_slot(&mut self, ids: &ClientIds) -> Option<usize> {
        while let Some(Reverse(at)) = self.free.pop() {
            let slot = &mut self.slots[at];
            if !slot.numbers.are_used_up() {
                return Some(at);
            }
            // A slot without further turns stays unused until the next boot.
            if let Some(numbers) = ids.own(at, slot.turn + 1) {
                *slot = Slot { turn: slot.turn + 1, numbers, pending: None, ..*slot };
                return Some(at);
            }
        }
        let at = self.slots.len();
        self.slots.push(Slot {
            turn: 0,
            numbers: ids.own(at, 0)?,
            pending: None,
            holds_value: false,
            is_overdue: false,
        });
        Some(at)
    }

    fn begin(
        &mut self,
        at: usize,
        wanted: Wanted,
        deadline: Instant,
        native: &Native,
        now: Instant,
    ) {
        let Wanted { owner, operation, seen, terms, .. } = wanted;
        let id = self.slots[at].numbers.take().expect("a free place has a number left");
        let is_update = operation.is_update();
        let attempts = Attempts::new(is_update, self.coordination, self.me, now, deadline)
            .retrying_aborts(self.retries_aborts);
        let request = Request { id, token: seen, operation, terms };
        let epoch = self.epoch;
        // The operation may have waited for a client id.
        let since = deadline.checked_sub(self.deadline).unwrap_or(now);
        self.slots[at].pending = Some(Pending {
            owner,
            request,
            attempts,
            since,
            epoch,
            noted: None,
            is_second: false,
            withheld: Vec::new(),
        });
        self.chains.on_begun(owner, at);
        self.send(at, native, now);
    }

    /// The unanswered update that has to take effect before that of `owner`, with its slot.
    fn predecessor(&self, mut owner: Owner) -> Option<(usize, Author)> {
        loop {
            let (earlier, at) = self.chains.predecessor(owner)?;
            let Slot { numbers, pending, .. } = &self.slots[at];
            // The chain learns only later that an update has ended.
            if let Some(pending) = pending.as_ref().filter(|it| it.owner == earlier) {
                return Some((
                    at,
                    Author { client: numbers.client(), request: pending.request.id },
                ));
            }
            owner = earlier;
        }
    }

    /// Sends an operation to its replica.
    fn send(&mut self, at: usize, native: &Native, now: Instant) {
        let owner = self.slots[at].pending.as_ref().map(|it| it.owner);
        let after = owner.and_then(|it| self.predecessor(it)).map(|(_, author)| author);
        let slot = &mut self.slots[at];
        let client = slot.numbers.client();
        let Some(pending) = &mut slot.pending else { return };
        let whom = pending.attempts.whom();
        let address = (whom != self.me).then(|| self.submitter.redirect(whom)).flatten();
        if let Some(address) = address.and_then(|addresses| addresses.client()) {
            self.counters.count(Counter::AskedElsewhere);
            pending.attempts.on_asked(Way::Network, now);
            let request = pending.request.clone();
            let ask = match after {
                Some(after) => Body::AskAfter { client, request, after },
                None => Body::Ask { client, request },
            };
            native.send(address, Some(whom), &ask);
            if now > *self.unanswered_since.get_or_insert(now) + self.deadline / 2
                && self.submitter.is_ready()
            {
                refusals::warn_rarely(
                    Some(address),
                    "the leader answers no forwarded request: check that the firewalls of both machines pass UDP to the `client` ports",
                );
            }
            return self.note(at);
        }
        // A leader that cannot be reached may soon be replaced, perhaps by this replica.
        pending.attempts.turn_to(self.me);
        self.counters.count(Counter::AskedHere);
        let mailbox = Arc::clone(&self.mailbox);
        let answer =
            Box::new(move |reply, found| mailbox.put(Notification::Answer(client, reply, found)));
        let submission = Submission { client, request: pending.request.clone(), after, answer };
        match self.submitter.submit_one_of_several(submission) {
            Ok(()) => {
                self.submitted += 1;
                pending.attempts.on_asked(Way::Within, now);
                self.note(at);
            }
            Err(_) if !self.submitter.is_stopping() => {
                pending.attempts.on_full(now);
                self.note(at);
            }
            Err(_) => {
                let next = pending.attempts.on_busy(now);
                self.go_on(at, next, None, native, now);
            }
        }
    }

    /// Whether the operation at `place` waits for other nodes only: its request is not at this
    /// node's replica.
    pub(super) fn is_asked_elsewhere(&self, place: Option<usize>) -> bool {
        let slot = place.and_then(|at| self.slots.get(at));
        slot.is_some_and(|slot| {
            slot.pending.as_ref().is_none_or(|pending| !pending.attempts.waits_within())
        })
    }

    /// Handles the answer of replica `from`, if it belongs to an unfinished operation.
    pub(super) fn on_answer(
        &mut self,
        place: Option<usize>,
        from: ReplicaId,
        (reply, found): (Reply, Option<Found>),
        native: &Native,
        now: Instant,
    ) {
        self.unanswered_since.take_if(|_| from != self.me);
        let Some((at, pending)) = self.pending(place, reply.request) else { return };
        let next = pending.attempts.on_answer(from, reply.outcome, now);
        let found = match self.versioning {
            Some(Versioning::Context) => reply.context.as_ref().map(Found::of),
            Some(Versioning::OwnCopy) | None => found,
        };
        let heard = Heard { from, token: reply.token, context: reply.context, found };
        self.go_on(at, next, Some(heard), native, now);
    }

    /// Handles a node's reason for not answering. `next` computes the next step.
    pub(super) fn on_no_answer(
        &mut self,
        place: Option<usize>,
        request: RequestId,
        next: impl FnOnce(&mut Attempts) -> Next,
        native: &Native,
        now: Instant,
    ) {
        self.unanswered_since = None;
        let Some((at, pending)) = self.pending(place, request) else { return };
        let next = next(&mut pending.attempts);
        self.go_on(at, next, None, native, now);
    }

    fn pending(
        &mut self,
        place: Option<usize>,
        request: RequestId,
    ) -> Option<(usize, &mut Pending)> {
        let at = place?;
        let pending = self.slots.get_mut(at)?.pending.as_mut()?;
        (pending.request.id == request).then_some((at, pending))
    }

    fn go_on(
        &mut self,
        at: usize,
        next: Next,
        answer: Option<Heard>,
        native: &Native,
        now: Instant,
    ) {
        match next {
            Next::Ask => self.send(at, native, now),
            Next::Wait => self.note(at),
            Next::Finish(Err(Failure::Refused(Refusal::Unavailable))) if self.renew(at, now) => {
                self.send(at, native, now);
            }
            Next::Finish(answered) => {
                native.forget(self.slots[at].numbers.client());
                self.finish(at, answered, answer);
            }
        }
    }

    /// Turns a quickly refused request into a new one, once, if this node coordinates it without
    /// storing its key. Such a coordinator learns the key's Paxos ballot only from that refusal.
    fn renew(&mut self, at: usize, now: Instant) -> bool {
        let Slot { numbers, pending: Some(pending), .. } = &mut self.slots[at] else {
            return false;
        };
        let homes = pending.request.operation.key().and_then(|key| self.submitter.homes(key));
        if self.coordination == Coordination::Anyone
            && homes.is_some_and(|homes| !homes.contains(self.me))
            && now < pending.since + self.deadline / 4
            && !std::mem::replace(&mut pending.is_second, true)
            && let Some(id) = numbers.take()
        {
            let (is_update, deadline) =
                (pending.request.operation.is_update(), pending.since + self.deadline);
            pending.attempts = Attempts::new(is_update, self.coordination, self.me, now, deadline);
            pending.request.id = id;
            return true;
        }
        false
    }

    /// Updates the time at which an operation is due.
    fn note(&mut self, at: usize) {
        let Some(pending) = &mut self.slots[at].pending else { return };
        let due = pending.attempts.due();
        if pending.noted != Some(due) {
            if let Some(noted) = pending.noted.replace(due) {
                self.due.remove(&(noted, at));
            }
            self.due.insert((due, at));
        }
    }

    fn finish(&mut self, at: usize, answered: Answered, answer: Option<Heard>) {
        let Some(mut pending) = self.slots[at].pending.take() else { return };
        if let Some(noted) = pending.noted {
            self.due.remove(&(noted, at));
        }
        let is_update = pending.request.operation.is_update();
        let holds_value = &mut self.slots[at].holds_value;
        match &answered {
            Ok(outcome) if is_update => *holds_value = longest_in(outcome) > KEPT,
            // A deletion may still take effect.
            Err(Failure::Indeterminate) if !pending.request.operation.may_grow() => {
                *holds_value = true
            }
            Ok(_) | Err(_) => {}
        }
        let earlier = answered.is_err().then(|| self.predecessor(pending.owner)).flatten();
        let idle = std::mem::take(&mut pending.withheld).into_iter().chain([at]);
        match earlier.and_then(|(at, _)| self.slots[at].pending.as_mut()) {
            Some(earlier) => earlier.withheld.extend(idle),
            None => idle.for_each(|at| self.free_up(at)),
        }
        let seen = answer.as_ref().map_or(Token::default(), |heard| heard.token);
        let found = answer.as_ref().and_then(|heard| heard.found);
        let context = answer.as_ref().and_then(|heard| heard.context.clone());
        let context = context.filter(|context| !context.is_empty());
        let shown = pending.request.operation.key().cloned().zip(context);
        let updated = match (&answered, answer) {
            (Ok(outcome), Some(Heard { from, token, .. })) if is_update && changes(outcome) => {
                let epoch = (from == self.me).then_some(pending.epoch);
                Some(Updated { position: token.0, epoch, guaranteed: self.guaranteed_followers })
            }
            (Ok(_) | Err(_), _) => None,
        };
        if answered.is_err() {
            self.counters.count(Counter::Failures);
        }
        self.counters.latencies().add(time::now().saturating_duration_since(pending.since));
        let written = updated.and(pending.request.operation.key()).cloned();
        self.finished.push(Finished {
            owner: pending.owner,
            answered,
            seen,
            shown,
            found,
            updated,
            written,
        });
    }

    fn free_up(&mut self, at: usize) {
        let slot = &mut self.slots[at];
        if std::mem::take(&mut slot.is_overdue) && slot.may_release() {
            self.overdue.push(at);
        } else {
            self.free.push(Reverse(at));
        }
    }

    fn fail(&mut self, owner: Owner, failure: Failure) {
        self.counters.count(Counter::Failures);
        self.finished.push(Finished::failed(owner, failure));
    }

    /// Retries operations, lets others time out, and gives free client ids to waiting ones.
    pub(super) fn on_time(&mut self, ids: &ClientIds, native: &Native, now: Instant) {
        while let Some((_, at)) = self.due.first().copied().filter(|(due, _)| *due <= now) {
            let pending = self.slots[at].pending.as_mut();
            let pending = pending.expect("what is due is under way");
            let next = pending.attempts.on_time(now);
            if next == Next::Ask {
                // A silent replica may be down. The local replica learns of the next leader.
                pending.attempts.turn_to(self.me);
            }
            self.go_on(at, next, None, native, now);
        }
        while let Some((_, deadline)) = self.waiting.front() {
            let is_late = *deadline <= now;
            let slot = if is_late { None } else { self.free_slot(ids) };
            if !is_late && slot.is_none() {
                break;
            }
            let Some((wanted, deadline)) = self.waiting.pop_front() else { break };
            match slot {
                Some(at) => self.begin(at, wanted, deadline, native, now),
                None => self.fail(wanted.owner, Failure::Busy),
            }
        }
        self.start_admitted(ids, native, now);
    }

    /// Replaces long outcomes that replicas remember for idle ids, by one more update each.
    /// Replicas keep the last outcome of every id for repetitions, and that of `DEL` is the deleted
    /// value: it would take its room until the id is used again.
    pub(super) fn release_values(&mut self, native: &Native, now: Instant) {
        let mut idle = std::mem::take(&mut self.overdue);
        self.free.retain(|&Reverse(at)| {
            let may_release = self.slots[at].may_release();
            idle.extend(may_release.then_some(at));
            !may_release
        });
        // Reads and refused updates can keep an id busy for good.
        for slot in &mut self.slots {
            slot.is_overdue = slot.pending.is_some() && slot.holds_value;
        }
        for at in idle {
            // A deletion is an update that every protocol records, also in a full store. Each
            // client id has its own key, so that these deletions never conflict.
            let key = Reserved::Release(self.me, at).key();
            let wanted = Wanted::by_no_client(Operation::Delete { key });
            self.begin(at, wanted, now + self.deadline, native, now);
        }
    }

    /// Ends all operations without an answer.
    pub(super) fn give_up(&mut self) {
        for (_, at) in std::mem::take(&mut self.due) {
            if let Some(pending) = &self.slots[at].pending {
                let failure = pending.attempts.failure();
                self.finish(at, Err(failure), None);
            }
        }
        while let Some((wanted, _)) = self.waiting.pop_front() {
            self.fail(wanted.owner, Failure::Busy);
        }
        let waiting = self.shared_reads.take_waiting().chain(self.admission.take_waiting());
        for wanted in Vec::from_iter(waiting.chain(self.chains.take_waiting())) {
            self.fail(wanted.owner, Failure::Busy);
        }
    }
}
