//! Postconditions of the steps in which a replica handles a client's request, or a request for
//! escrow quota (permission to decrement a counter).

use holdfast_cluster::demand;
use holdfast_contract::vocabulary::{
    ClientId, Context, Dot, Edit, Key, Operation, Outcome, Refusal, ReplicaId, Request,
};

use super::{Postconditions, Verdict};
use crate::{Cell, Incarnation, Kind, Limit, Message, Propagation, Replica, Sum, Want};

fn cell(replica: &Replica, key: &Key) -> Cell {
    replica.durable.cells.get(key).cloned().unwrap_or_default()
}

impl Postconditions<'_> {
    pub(super) fn serves(&self, client: ClientId, request: &Request) -> Verdict {
        let Self { step, was, is, .. } = *self;
        let outcome = step.reply_to(client, request.id).map(|reply| &reply.outcome);
        let last = was
            .durable
            .answered
            .get(&client)
            .filter(|it| request.operation.is_update() && it.request >= request.id);
        if was.durable.recovering.is_some() {
            return demand(
                was == is && outcome == Some(&Outcome::Refused(Refusal::Behind)),
                "refuse requests while it is recovering",
            );
        } else if let Some(last) = last {
            return demand(
                was == is && outcome == (last.request == request.id).then_some(&last.outcome),
                "repeat its answer to a retried request",
            );
        }
        let Some(key) = request.operation.key() else {
            let is_remembered = outcome != Some(&Outcome::Refused(Refusal::Unsupported));
            let is_refused =
                matches!(outcome, Some(Outcome::Refused(_))) && is_remembered != (was == is);
            return demand(is_refused, "refuse a request that is not about exactly one key");
        };
        let right = self.outcome(request, &cell(was, key));
        demand(
            outcome == Some(&right),
            &format!("answer \"{right}\", which follows from its state"),
        )?;
        let noted = is.durable.answered.get(&client).map(|it| (it.request, &it.outcome));
        demand(
            !request.operation.is_update() || noted == Some((request.id, &right)),
            "remember its answer",
        )?;
        if let (Operation::Write { .. } | Operation::Delete { .. }, Outcome::Done) =
            (&request.operation, &right)
        {
            demand(
                cell(is, key).kind() != Some(Kind::Counter) || self.policy.limit == Limit::Escrow,
                "remove the counter of a key that it overwrites",
            )?;
        }
        if let (Operation::Add { amount, .. }, Outcome::Counted(total)) =
            (&request.operation, &right)
        {
            demand(cell(is, key).counter.total() == i128::from(*total), &format!("add {amount}"))?;
        }
        if let (Operation::Add { amount, .. }, Outcome::Refused(Refusal::Unavailable)) =
            (&request.operation, &right)
        {
            self.wants(key, *amount)?;
        }
        self.keeps_update()
    }

    /// Whether a client's context has an update that is not `held`, or an id that has been reused
    /// since a recovery which the context does not show.
    fn is_ahead(&self, known: &Context, held: &Context) -> bool {
        for &Incarnation { replica, generation, first } in &self.was.durable.incarnations {
            let has = |counter| known.contains(Dot { replica, counter });
            if !has((1 << 47) + generation) && (first..=held.latest(replica)).any(has) {
                return true;
            }
        }
        !known.split_at(1 << 47).0.is_subset(held)
    }

    /// What `request` gives on `cell`.
    fn outcome(&self, request: &Request, cell: &Cell) -> Outcome {
        let (durable, known) = (&self.was.durable, request.terms.context.as_ref());
        let net = |it: &Sum| i128::from(it.plus) - i128::from(it.minus);
        let [all, deleted] = [&cell.counter.sums, &cell.counter.cleared]
            .map(|it| it.values().map(net).sum::<i128>());
        let total = i64::try_from(all - deleted);
        let shown = match known {
            Some(_) if cell.is_mixed() => cell.shown_whole(self.policy, &durable.delivered).0,
            _ if cell.kind() == Some(Kind::Counter) && total.is_ok() => {
                Outcome::Found(total.ok().map(Into::into))
            }
            Some(_) => cell.shown_whole(self.policy, &durable.delivered).0,
            None if request.operation.is_update() => Outcome::Found(cell.value()),
            None => cell.shown(),
        };
        let as_kind = |kind, outcome| {
            if cell.kind().is_none_or(|it| it == kind) {
                outcome
            } else {
                Outcome::Refused(Refusal::AnotherKind)
            }
        };
        match &request.operation {
            Operation::Read { .. } => shown,
            _ if known.is_some_and(|known| self.is_ahead(known, &durable.seen)) => {
                Outcome::Refused(Refusal::Behind)
            }
            Operation::CompareAndSet { expected, .. }
                if shown != Outcome::Found(expected.clone()) =>
            {
                Outcome::Swapped(false)
            }
            Operation::CompareAndSet { .. } => as_kind(Kind::Register, Outcome::Swapped(true)),
            Operation::Take { .. } => as_kind(Kind::Register, shown),
            Operation::Add { amount, .. } => as_kind(Kind::Counter, self.added(cell, *amount)),
            Operation::Edit { edit, .. } => match edit {
                Edit::Include(_) => as_kind(Kind::Set, Outcome::Done),
                Edit::Exclude(element) => as_kind(
                    Kind::Set,
                    Outcome::Found(cell.set.elements().find(|it| *it == element).cloned()),
                ),
                _ if known.is_some_and(|known| self.is_ahead(known, &durable.delivered)) => {
                    as_kind(Kind::Text, Outcome::Refused(Refusal::Behind))
                }
                Edit::Insert { .. } => as_kind(Kind::Text, Outcome::Done),
                Edit::Erase { place } => as_kind(
                    Kind::Text,
                    Outcome::Found(
                        cell.text.shown_at(place.index(), known).and_then(|it| it.value.clone()),
                    ),
                ),
            },
            Operation::Write { .. } | Operation::Delete { .. } if self.may_clear(request, cell) => {
                Outcome::Done
            }
            _ => as_kind(Kind::Register, Outcome::Done),
        }
    }

    /// Whether the write or deletion in `request` may remove data of other types from `cell`.
    fn may_clear(&self, request: &Request, cell: &Cell) -> bool {
        let deletes = matches!(request.operation, Operation::Delete { .. });
        let has_quotas = self.policy.limit == Limit::Escrow && cell.kind() == Some(Kind::Counter);
        let has_changed_type = request.terms.context.as_ref().is_some_and(|known| {
            self.policy.register == crate::RegisterRule::KeepAll
                && matches!(cell.kind(), Some(Kind::Counter | Kind::Set))
                && !known.is_empty()
                && cell.register.versions().iter().any(|it| !known.contains(it.dot))
        });
        let may_lack_additions = cell.kind() == Some(Kind::Counter)
            && self.policy.register == crate::RegisterRule::KeepAll
            && (request.terms.context.as_ref())
                .is_some_and(|it| !self.was.durable.delivered.is_subset(it));
        match (deletes, cell.is_mixed()) {
            (true, true) => true,
            (true, false) => !has_quotas && !has_changed_type,
            (false, is_mixed) => is_mixed && !has_quotas && !may_lack_additions,
        }
    }

    fn added(&self, cell: &Cell, amount: i64) -> Outcome {
        let available = match self.policy.limit {
            Limit::None => None,
            Limit::Checked => Some(cell.counter.total()),
            Limit::Escrow => Some(cell.counter.rights(self.step.me)),
        };
        let own = cell.counter.of(self.step.me);
        match i64::try_from(cell.counter.total() + i128::from(amount)) {
            Err(_) => Outcome::Refused(Refusal::OutOfRange),
            Ok(_) if own.with(amount).total() != own.total() + i128::from(amount) => {
                Outcome::Refused(Refusal::OutOfRange)
            }
            Ok(_) if amount < 0 && available.is_some_and(|it| it + i128::from(amount) < 0) => {
                Outcome::Refused(Refusal::Unavailable)
            }
            Ok(total) => Outcome::Counted(total),
        }
    }

    /// A new update is kept, so that gossip can repeat it.
    fn keeps_update(&self) -> Verdict {
        let Self { step, policy, was, is } = *self;
        let is_needed = was.durable.taken != is.durable.taken
            && policy.propagation == Propagation::Events
            && !policy.neighbours(step.me).is_empty();
        demand(
            !is_needed || is.durable.events.get(&was.durable.delivered.next(step.me)).is_some(),
            "keep its update for other replicas",
        )
    }

    fn wants(&self, key: &Key, amount: i64) -> Verdict {
        let (Self { step, policy, .. }, counter) = (*self, cell(self.was, key).counter);
        let has_rights = |id: &ReplicaId| policy.limit == Limit::Escrow && counter.rights(*id) > 0;
        let is_asked = |id: ReplicaId| {
            let right = (-counter.rights(step.me) - i128::from(amount), counter.given(id, step.me));
            step.sent_to(id).any(|it| matches!(it, Message::Want(want) if (i128::from(want.lacking), want.given) == right))
        };
        demand(
            step.others().iter().filter(has_rights).all(is_asked),
            "ask for the escrow rights that it lacks",
        )
    }

    pub(super) fn gives(&self, to: ReplicaId, want: &Want) -> Verdict {
        let (me, [was, is]) =
            (self.step.me, [self.was, self.is].map(|it| cell(it, &want.key).counter));
        let is_due = self.was.durable.recovering.is_none() && was.given(me, to) <= want.given;
        let own = u64::try_from(was.rights(me)).unwrap_or(0);
        let room = u64::MAX - was.given(me, to);
        let gifts = if is_due { want.lacking.min(own).min(room)..=own } else { 0..=0 };
        demand(
            is.given(me, to).checked_sub(was.given(me, to)).is_some_and(|it| gifts.contains(&it)),
            "transfer the escrow rights that another replica lacks, once",
        )?;
        self.keeps_update()
    }
}
