//! Whether the machine that runs takes the steps of the [`proof`](crate::proof), and no others.
//!
//! A home's answer is compared with what it holds by then, which is never older. The last answer that a coordinator waits
//! for is used at once and not remembered, so it counts as if it was there.

use super::predicates::{cells, homes, registers};
use crate::machine::read::shown;
use crate::{Cell, Durable, Leaderless, Pending, Register, Replica, Stage};
use holdfast_cluster::judging::durable_of;
use holdfast_cluster::{View, properties};
use holdfast_contract::vocabulary::{Author, Key, Operation, Outcome, ReplicaId, Reply};

properties! { for Leaderless;

    /// Every step of a replica is a step of the proved protocol, or changes nothing that the proof speaks of.
    pub const STEPS_ARE_PROVED = transition("steps-are-proved", |before, after| {
        before.ids().all(|id| {
            let nothing = Durable::default();
            let was = durable_of(before, id).unwrap_or(&nothing);
            let is = durable_of(after, id).unwrap_or(&nothing);
            let (ran, runs) = (before.replica(id), after.replica(id));
            Step { before, id, was, is, ran, runs }.is_proved()
        })
    });
}

/// A step of one replica.
struct Step<'a, 'b> {
    before: &'a View<'b, Leaderless>,
    id: ReplicaId,
    was: &'a Durable,
    is: &'a Durable,
    /// The replica before the step, and after it, if it runs.
    ran: Option<&'a Replica>,
    runs: Option<&'a Replica>,
}

impl Step<'_, '_> {
    fn is_proved(&self) -> bool {
        let is_new = |author: &Author, reply: &Reply| {
            let last = self.ran.and_then(|ran| ran.answered.get(&author.client));
            last.is_none_or(|last| last.request < reply.request)
        };
        self.is_storing()
            && self.runs.is_none_or(|runs| {
                let mut pending = runs.pending.iter();
                let mut answered = runs.answered.iter();
                pending.all(|(author, pending)| self.is_under_way(*author, pending))
                    && answered.all(|(client, reply)| {
                        let author = Author { client: *client, request: reply.request };
                        !is_new(&author, reply) || self.is_returned(author, reply)
                    })
            })
    }

    /// "store": a home holds a newer version than before, with the value that others have for it.
    fn is_storing(&self) -> bool {
        let keeps = |(key, held): (&Key, &Register)| {
            let next = self.is.registers.get(key);
            next.is_some_and(|next| next == held || newest(next) > newest(held))
        };
        let is_issued = |(key, held): (&Key, &Register)| {
            let agrees = |cell: &Cell| {
                let mut others = cells(self.before).filter(|(at, _)| *at == key);
                others.all(|(_, other)| other.version != cell.version || other.value == cell.value)
            };
            self.was.registers.get(key) == Some(held) || held.cells.iter().all(agrees)
        };
        self.was.registers.iter().all(keeps) && self.is.registers.iter().all(is_issued)
    }

    /// "ask", "answer", "find", "issue" and "complete": what the coordinator of a request has heard.
    fn is_under_way(&self, author: Author, pending: &Pending) -> bool {
        let known = self.stage(author);
        let Some(key) = pending.operation.key() else { return false };
        match &pending.stage {
            Stage::Asking { answers } => answers.iter().all(|(home, answer)| {
                let is_known = matches!(known, Some(Stage::Asking { answers })
                    if answers.get(home) == Some(answer));
                is_known || self.holds(*home, key, answer)
            }),
            Stage::Storing { register, holders, .. } => {
                let is_known = matches!(known, Some(Stage::Storing { register: same, .. })
                    if same == register);
                let is_found = || {
                    self.has_heard_enough(author, key)
                        && self.is_found_or_issued(author, pending, key, register)
                };
                holders.iter().all(|home| self.holds(home, key, register))
                    && (is_known || is_found())
            }
            // These are steps of other protocols: agreement, and changes of homes.
            Stage::Preparing { .. }
            | Stage::Accepting { .. }
            | Stage::Gathering { .. }
            | Stage::Settling { .. } => false,
        }
    }

    /// An update gets a new version, later than all answers. What a read found was held by some home.
    fn is_found_or_issued(
        &self,
        author: Author,
        pending: &Pending,
        key: &Key,
        register: &Register,
    ) -> bool {
        let found = self.found(author);
        let is_held =
            |cell: &Cell| cells(self.before).any(|(at, other)| at == key && other == cell);
        let is_own = |cell: &Cell| cell.version.author == author;
        if !pending.operation.is_update()
            || register.cells.iter().any(|of| is_own(of) && is_held(of))
        {
            // A repeated update finds itself.
            let mut homes = homes(self.before, key).iter();
            return newest(register) >= newest(&found)
                && homes.any(|home| self.holds(home, key, register));
        }
        newest(register) > newest(&found)
            && register.cells.iter().all(|of| is_own(of) && !is_held(of))
    }

    /// "return": what a write quorum stores; or what a read quorum answered, if reads do not write back.
    fn is_returned(&self, author: Author, reply: &Reply) -> bool {
        let Some(pending) = self.ran.and_then(|ran| ran.pending.get(&author)) else {
            return matches!(reply.outcome, Outcome::Refused(_)) || self.is_alone();
        };
        if matches!(reply.outcome, Outcome::Refused(_) | Outcome::Indeterminate) {
            return true;
        }
        let Some(key) = pending.operation.key() else { return false };
        let policy = self.before.protocol();
        match &pending.stage {
            Stage::Storing { register, outcome, .. } => {
                let homes = homes(self.before, key).iter();
                let holders = homes.filter(|home| self.holds(*home, key, register)).count();
                reply.outcome == *outcome && holders >= usize::from(policy.write_quorum)
            }
            Stage::Asking { .. } => {
                let found = self.found(author);
                let is_newer = |(_, at, held): (_, &Key, &Register)| {
                    at == key && newest(held) > newest(&found)
                };
                self.has_heard_enough(author, key)
                    && matches!(pending.operation, Operation::Read { .. })
                    && (reply.outcome == shown(&found) || registers(self.before).any(is_newer))
            }
            Stage::Preparing { .. }
            | Stage::Accepting { .. }
            | Stage::Gathering { .. }
            | Stage::Settling { .. } => false,
        }
    }

    /// Whether a coordinator decides without others.
    fn is_alone(&self) -> bool {
        self.before.protocol().read_quorum == 1
    }

    /// Whether a read quorum has answered, with the answer that arrives in this step.
    fn has_heard_enough(&self, author: Author, key: &Key) -> bool {
        let heard = match self.stage(author) {
            Some(Stage::Asking { answers }) => answers.len() + 1,
            Some(_) | None => usize::from(homes(self.before, key).contains(self.id)),
        };
        heard >= usize::from(self.before.protocol().read_quorum)
    }

    /// The latest version among the answers so far.
    fn found(&self, author: Author) -> Register {
        let Some(Stage::Asking { answers }) = self.stage(author) else {
            return Register::default();
        };
        answers.values().max_by_key(|answer| newest(answer)).cloned().unwrap_or_default()
    }

    fn stage(&self, author: Author) -> Option<&Stage> {
        Some(&self.ran?.pending.get(&author)?.stage)
    }

    /// Whether `home` holds `register` or a newer one.
    fn holds(&self, home: ReplicaId, key: &Key, register: &Register) -> bool {
        let durable = if home == self.id { Some(self.is) } else { durable_of(self.before, home) };
        let held = durable.and_then(|durable| durable.registers.get(key));
        held.map_or(register.is_empty(), |held| newest(held) >= newest(register))
    }
}

/// The latest version of a register, if it was ever written.
fn newest(register: &Register) -> Option<holdfast_contract::vocabulary::Version> {
    register.latest().map(|cell| cell.version)
}
