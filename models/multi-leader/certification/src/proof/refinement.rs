//! The refinement mapping. It translates each step of the real state machine into the abstract
//! actions of the protocol's safety theorem. To do so, it finds which transactions the step
//! certifies and which outcomes it sends to clients.
//!
//! A transaction is identified by its position in the log. The store records only the last
//! transaction that wrote each key. That is enough, because any transaction that conflicts with an
//! earlier write of the key also conflicts with the last one. If a replica starts from a snapshot,
//! the mapping treats it as a new replica that has already certified the entries in the snapshot.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use holdfast_cluster::{Handled, Place};
use holdfast_contract::vocabulary::{
    Author, ClientId, Command, Executed, Key, LogEntry, LogPosition, Operation, Outcome, Refusal,
    Reply, StateMachine,
};
use holdfast_prove::refinement::{Account, Refinement, Side, Thing};
use holdfast_single_leader as single_leader;

use super::{FIRST_COMMITTER_WINS, Replica, Transaction};
use crate::Certification;

static REFINEMENT: LazyLock<Result<Refinement, String>> =
    LazyLock::new(|| Refinement::of(&FIRST_COMMITTER_WINS, &["certified", "committed"]));

const BEATEN: Outcome = Outcome::Refused(Refusal::Conflict);

impl Certification {
    /// Whether the theorem allows `step`.
    pub(crate) fn proof_allows(step: &Handled<'_, Self>) -> Result<(), String> {
        let Some(is) = copy(step.after) else { return Ok(()) };
        let (snapshot, end) = (&is.durable.snapshot, is.exposed.applied.position);
        // What is compacted in the step that applies it is still in the earlier log, or else stands
        // for itself.
        let was = copy(step.before).filter(|was| was.exposed.applied.position <= end);
        // But a leader's snapshot may replace the entries that were not committed.
        let is_kept = |was: &single_leader::Replica, at| {
            at <= was.commit_position || was.durable.log.agrees_with(snapshot.applied) == Some(true)
        };
        let entry = |at| {
            is.durable
                .log
                .get(at)
                .or_else(|| was.filter(|was| is_kept(was, at))?.durable.log.get(at))
        };
        let since = |store: &StateMachine| (store.applied.position.0 + 1..=end.0).map(LogPosition);
        let known = was.map(|was| &was.exposed).filter(|it| {
            it.applied >= snapshot.applied || {
                let last = was.and_then(|was| was.durable.log.agrees_with(snapshot.applied));
                last == Some(true) && since(it).all(|at| entry(at).is_some())
            }
        });
        let mut store = known.unwrap_or(snapshot).clone();
        let mut account = REFINEMENT.as_ref()?.account(step.is_told);
        let (me, begin) = (account.thing::<Replica>(step.me), store.applied.position);
        let mut mapping = StepAccount { account, me, begin, end, named: BTreeMap::new() };
        for (position, applied) in since(&store).filter_map(|at| Some((at, entry(at)?))) {
            let before = store.clone();
            store.apply(applied);
            if let Command::Update { client, operation: Operation::Certify(executed), .. } =
                &applied.command
            {
                let between = (executed.snapshot.0 + 1..position.0).map(LogPosition);
                let between: Vec<_> = between.filter_map(entry).collect();
                mapping.certify(position, *client, (executed, &between), [&before, &store])?;
            }
        }
        if store != is.exposed {
            return Err("its store differs from the result of applying its log".to_owned());
        }
        let pending = step.before.process.as_ref().map(|it| &it.replica.pending);
        for (client, reply) in step.replies {
            let author = Author { client: *client, request: reply.request };
            let is_logged = |command: &Command| matches!(command, Command::Update { client: by, request, .. } if (by, *request) == (client, reply.request));
            let is_submitted = pending.is_some_and(|it| it.contains_key(&author));
            if is_submitted || entry(reply.token.0).is_some_and(|it| is_logged(&it.command)) {
                mapping.reply(&store, *client, reply);
            }
        }
        if step.is_obliged {
            let waiting = [step.before, step.after].into_iter().flat_map(|it| &it.process);
            let waiting =
                waiting.flat_map(|it| it.replica.pending.keys().chain(it.replica.asked.keys()));
            for author in waiting.filter(|it| step.reply_to(it.client, it.request).is_none()) {
                mapping.omit_reply(is, *author);
            }
        }
        mapping.account.judge(me)
    }
}

fn copy(place: &Place<Certification>) -> Option<&single_leader::Replica> {
    place.process.as_ref()?.replica.copy()
}

fn may_write(entry: &LogEntry, key: &Key) -> bool {
    match &entry.command {
        Command::Update { operation: Operation::Certify(executed), .. } => {
            executed.writes.iter().any(|(written, _)| written == key)
        }
        Command::Update { operation: Operation::Transact { writes, .. }, .. } => {
            writes.iter().any(|(written, _)| written == key)
        }
        Command::Update { operation, .. } => operation.concerns_data(),
        Command::NewEpoch => false,
    }
}

/// The account of a step that applies the log after `begin`, up to `end`.
struct StepAccount<'a> {
    account: Account<'a>,
    me: Thing,
    begin: LogPosition,
    end: LogPosition,
    named: BTreeMap<LogPosition, Thing>,
}

impl StepAccount<'_> {
    /// The transaction at `position` meets the last writers of its keys in the store `before`.
    /// `between` are the entries since its snapshot, as far as the log has them.
    fn certify(
        &mut self,
        position: LogPosition,
        client: ClientId,
        (executed, between): (&Executed, &[&LogEntry]),
        [before, after]: [&StateMachine; 2],
    ) -> Result<(), String> {
        let written = || executed.writes.iter().map(|(key, _)| key);
        let decision = after.answered(client).filter(|it| it.token.0 == position);
        let commits = decision.is_some_and(|it| it.outcome != BEATEN);
        // The theorem knows a transaction's effect only as its decision.
        if written().any(|key| (after.written(key) == position) != commits) {
            return Err(format!("its stored writes do not match the decision at {}", position.0));
        }
        if decision.is_none() {
            // A repeated request is not certified again.
            return Ok(());
        }
        let thing = self.transaction(position, commits);
        // For an absent key, the store knows only the last deletion of any key. The log shows
        // whether that was this key.
        let has_writer = |key: &&Key| {
            before.read(key).is_some() || between.iter().any(|entry| may_write(entry, key))
        };
        let compared = written()
            .filter(has_writer)
            .chain(&executed.compared)
            .map(|key| (key, executed.snapshot));
        let mut writers = BTreeMap::new();
        for (key, seen) in compared.chain(executed.unchanged.iter().map(|(key, at)| (key, *at))) {
            *writers.entry(before.written(key)).or_insert(true) &= before.written(key) <= seen;
        }
        if executed.outcome == BEATEN {
            // Its replica has found the conflict, perhaps with an expiry that no entry records. The
            // start of the log stands for that write.
            writers.insert(LogPosition::ZERO, false);
        }
        for (at, is_seen) in writers {
            let writer = self.writer(at);
            self.account.show(Side::Before, "conflict", &[writer, thing]);
            if is_seen {
                self.account.show(Side::Before, "seen", &[writer, thing]);
            }
        }
        self.account.take("certify", &[self.me, thing]);
        Ok(())
    }

    /// The transaction that has written a key at `position`.
    fn writer(&mut self, position: LogPosition) -> Thing {
        self.transaction(position, true)
    }

    fn reply(&mut self, store: &StateMachine, client: ClientId, reply: &Reply) {
        let action = match reply.outcome {
            Outcome::Refused(Refusal::Conflict) => "refuse",
            Outcome::Refused(_) | Outcome::Indeterminate => return,
            _ => "answer",
        };
        let decision = store.answered(client).filter(|it| it.request == reply.request);
        let position = decision.map_or(self.end.next(), |it| it.token.0);
        let thing = self.transaction(position, decision.is_some_and(|it| it.outcome != BEATEN));
        self.account.take(action, &[self.me, thing]);
    }

    /// A client that waits is told a decision once that is committed.
    fn omit_reply(&mut self, is: &single_leader::Replica, author: Author) {
        let decision = is.exposed.answered(author.client).filter(|it| it.request == author.request);
        if let Some(decision) = decision.filter(|it| it.token.0 <= is.commit_position) {
            let thing = self.transaction(decision.token.0, decision.outcome != BEATEN);
            ["answer", "refuse"]
                .iter()
                .for_each(|action| self.account.omit(action, &[self.me, thing]));
        }
    }

    /// Names a transaction, and shows what the stores before and after the step say of it.
    fn transaction(&mut self, position: LogPosition, commits: bool) -> Thing {
        if let Some(known) = self.named.get(&position) {
            return *known;
        }
        let thing = self.account.thing::<Transaction>(format!("the transaction at {}", position.0));
        self.named.insert(position, thing);
        for (at, other) in &self.named {
            let pair = if *at <= position { [*other, thing] } else { [thing, *other] };
            self.account.show(Side::Before, "until", &pair);
        }
        for (side, applied) in [(Side::Before, self.begin), (Side::After, self.end)] {
            let relations = ["certified", "committed"].into_iter().take(1 + usize::from(commits));
            for relation in relations.filter(|_| position <= applied) {
                self.account.show(side, relation, &[self.me, thing]);
            }
        }
        thing
    }
}
