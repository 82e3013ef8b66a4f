//! Defines the postconditions for a replica that stores a key, and for a fallback replica that
//! keeps hints.

use std::mem::discriminant;

use holdfast_cluster::demand;
use holdfast_contract::protocol::Input;
use holdfast_contract::vocabulary::{Key, ReplicaId, ReplicaSet, Version};

use super::{Postconditions, Verdict, held};
use crate::machine::anti_entropy::part_of;
use crate::{Agreement, Cell, Deletion, Hint, Message, Part, Register, Tag, TieBreak, Timer};

impl Postconditions<'_> {
    pub(super) fn serves(&self) -> Verdict {
        if matches!(self.step.input, Some(Input::Timeout(Timer::Handoff))) {
            let mut hints = self.was.durable.hints.iter();
            let is_offered = hints.all(|(hint, register)| {
                let offer = Message::HandOver { key: hint.key.clone(), register: register.clone() };
                self.step.tells([hint.owner], &offer)
            });
            return demand(
                is_offered && self.is.durable == self.was.durable,
                "offer every hint, and keep it",
            );
        }
        let Some((from, message)) = self.step.message() else { return Ok(()) };
        match message {
            Message::Ask { .. }
            | Message::Prepare { .. }
            | Message::Propose { .. }
            | Message::Compare { .. }
            | Message::Summary { .. }
            | Message::Fetch { .. }
                if self.was.durable.recovering.is_some() =>
            {
                demand(
                    self.step.sent.is_empty() && self.was == self.is,
                    "stay silent while recovering",
                )
            }
            Message::Ask { tag, key } if self.policy.homes(key).contains(self.step.me) => self
                .answers(
                    from,
                    &Message::Answer { tag: *tag, register: held(self.was, key) },
                    "answer with its register",
                ),
            Message::Store { tag, key, register } => {
                self.holds(key, register)?;
                self.answers(
                    from,
                    &Message::Stored { tag: *tag, versions: register.versions() },
                    "acknowledge a register",
                )
            }
            Message::Repair { key, register } => self.holds(key, register),
            Message::HandOver { .. } | Message::Keep { .. } | Message::HandedOver { .. } => {
                self.hands_off(from, message)
            }
            Message::Reap { key, version } => {
                let left = held(self.was, key)
                    .cells
                    .into_iter()
                    .filter(|cell| cell.version != *version || cell.value.is_some());
                demand(
                    left.eq(held(self.is, key).cells),
                    "drop exactly the tombstone that all replicas of the key hold",
                )
            }
            Message::Prepare { tag, key, ballot } => self.accepts((from, *tag), key, *ballot, None),
            Message::Propose { tag, key, register } => {
                self.accepts((from, *tag), key, register.cells[0].version, Some(register))
            }
            Message::Compare { after, parts } => self.compares(from, after.as_ref(), parts),
            Message::Summary { after, last, versions } => {
                self.reconciles(from, (after.as_ref(), last.as_ref()), versions)
            }
            Message::Fetch { keys } => {
                demand(keys.iter().all(|key| self.repairs(from, key)), "send what is fetched")
            }
            _ => Ok(()),
        }
    }

    /// `to` is sent `answer`, and no other message of that kind.
    fn answers(&self, to: ReplicaId, answer: &Message, rule: &str) -> Verdict {
        let alike = self.step.sent_to(to).filter(|it| discriminant(*it) == discriminant(answer));
        demand(alike.eq([answer]), rule)
    }

    fn hands_off(&self, from: ReplicaId, message: &Message) -> Verdict {
        match message {
            Message::HandOver { key, register } => {
                self.holds(key, register)?;
                self.answers(
                    from,
                    &Message::HandedOver { key: key.clone(), versions: register.versions() },
                    "acknowledge a hint",
                )
            }
            Message::Keep { tag, owner, key, register } => {
                let hint = Hint { owner: *owner, key: key.clone() };
                let [was, is] = [self.was, self.is]
                    .map(|it| it.durable.hints.get(&hint).cloned().unwrap_or_default());
                demand(is == self.policy.merge(&was, register), "keep a hint")?;
                self.answers(
                    from,
                    &Message::Kept { tag: *tag, owner: *owner, versions: register.versions() },
                    "acknowledge a hint",
                )
            }
            Message::HandedOver { key, versions } => {
                let is_handed = |hint: &Hint, register: &Register| {
                    (hint.owner, &hint.key) == (from, key) && register.versions() == *versions
                };
                let left = self.was.durable.hints.iter().filter(|(hint, it)| !is_handed(hint, it));
                demand(
                    left.eq(self.is.durable.hints.iter()),
                    "drop exactly the hint that its intended replica holds",
                )
            }
            _ => Ok(()),
        }
    }

    /// Whether it has the cells of its register and of `heard` that the other does not replace, and
    /// no others.
    pub(super) fn holds(&self, key: &Key, heard: &Register) -> Verdict {
        let (was, policy) = (held(self.was, key), self.policy);
        let mut cells: Vec<&Cell> = was.cells.iter().chain(&heard.cells).collect();
        cells.sort();
        cells.dedup();
        if policy.keeps_siblings() {
            let replaces = |there: &Register, cell: &Cell| {
                let dot = cell.version.dot();
                there.seen.contains(dot) && there.cells.iter().all(|it| it.version.dot() != dot)
            };
            cells.retain(|cell| !replaces(&was, cell) && !replaces(heard, cell));
        } else if let [older, newer] = cells[..] {
            let is_tie = (older.version.time, older.version.tick)
                == (newer.version.time, newer.version.tick);
            cells = vec![match policy.ties {
                _ if !is_tie => newer,
                _ if policy.agreement != Agreement::Nothing => {
                    std::cmp::max_by_key(older, newer, |it| it.version.origin)
                }
                TieBreak::Author => newer,
                TieBreak::Value => std::cmp::max_by_key(older, newer, |it| &it.value),
                TieBreak::Arrival => &heard.cells[0],
            }];
        }
        cells.retain(|cell| cell.value.is_some() || policy.deletion != Deletion::Erased);
        demand(held(self.is, key).cells.iter().eq(cells), "hold the versions that win")
    }

    /// An acceptor of Paxos, at a ballot that is prepared or `proposed`.
    fn accepts(
        &self,
        (from, tag): (ReplicaId, Tag),
        key: &Key,
        ballot: Version,
        proposed: Option<&Register>,
    ) -> Verdict {
        let rank = |it: &Version| (it.time, it.tick, it.origin);
        let higher =
            self.was.durable.promised.get(key).copied().filter(|it| rank(it) > rank(&ballot));
        let answer = match (higher, proposed) {
            (Some(promised), _) => Message::Preempted { tag, ballot, promised },
            (None, None) => Message::Promise { tag, ballot, register: held(self.was, key) },
            (None, Some(_)) => Message::Accepted { tag, ballot },
        };
        self.holds(key, proposed.filter(|_| higher.is_none()).unwrap_or(&Register::default()))?;
        let is_promised = self.is.durable.promised.get(key) == Some(&higher.unwrap_or(ballot));
        let votes = self.step.sent_to(from).filter(|it| {
            matches!(
                it,
                Message::Preempted { .. } | Message::Promise { .. } | Message::Accepted { .. }
            )
        });
        demand(
            is_promised && votes.eq([&answer]),
            "take exactly the ballots that it has not ruled out",
        )
    }

    /// Its versions in a range, at the keys of which `peer` is a home.
    fn shared(
        &self,
        peer: ReplicaId,
        (after, last): (Option<&Key>, Option<&Key>),
    ) -> Vec<(Key, Vec<Version>)> {
        let is_shared = |key: &Key| {
            Some(key) > after
                && last.is_none_or(|last| key <= last)
                && self.policy.homes(key).contains(peer)
        };
        let registers = self.was.durable.registers.iter().filter(|(key, _)| is_shared(key));
        registers.map(|(key, it)| (key.clone(), it.versions())).collect()
    }

    fn compares(&self, from: ReplicaId, first: Option<&Key>, parts: &[Part]) -> Verdict {
        let afters = [first].into_iter().chain(parts.iter().map(|part| part.last.as_ref()));
        let differing = afters.zip(parts).filter(|(after, part)| {
            part_of(&self.shared(from, (*after, part.last.as_ref()))).digest != part.digest
        });
        let answered = self.step.sent_to(from).filter_map(|answer| match answer {
            Message::Summary { after, last, versions } => {
                let range = (after.as_ref(), last.as_ref());
                (*versions == self.shared(from, range)).then_some(range)
            }
            Message::Compare { after, parts } => {
                Some((after.as_ref(), parts.last()?.last.as_ref()))
            }
            _ => None,
        });
        demand(
            answered.eq(differing.map(|(after, part)| (after, part.last.as_ref()))),
            "answer exactly the ranges that differ",
        )
    }

    fn reconciles(
        &self,
        from: ReplicaId,
        range: (Option<&Key>, Option<&Key>),
        theirs: &[(Key, Vec<Version>)],
    ) -> Verdict {
        let own = self.shared(from, range);
        let is_sent =
            own.iter().filter(|it| !theirs.contains(it)).all(|(key, _)| self.repairs(from, key));
        let is_fetched = theirs.iter().filter(|it| !own.contains(it)).all(|(key, _)| {
            self.step
                .sent_to(from)
                .any(|it| matches!(it, Message::Fetch { keys } if keys.contains(key)))
        });
        demand(is_sent && is_fetched, "exchange the registers that differ")
    }

    /// Whether `to` is sent its register at `key`, if it has one and `to` is a home.
    fn repairs(&self, to: ReplicaId, key: &Key) -> bool {
        let receivers = self.policy.homes(key).intersection(ReplicaSet::EMPTY.with(to));
        let register = self.was.durable.registers.get(key).cloned();
        register.is_none_or(|register| {
            self.step.tells(receivers.iter(), &Message::Repair { key: key.clone(), register })
        })
    }
}
