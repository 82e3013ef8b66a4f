//! Transactions on thousands of keys, of which only one conflicts. A protocol that looks at only
//! some of a transaction's keys commits both.

use holdfast_contract::protocol::Purpose;
use holdfast_contract::vocabulary::{
    ClientId, Key, LogPosition, Operation, Outcome, Refusal, ReplicaId, Request, RequestId,
};

use super::replicas::Replicas;
use super::{PATIENCE, TIMER_ROUNDS};

pub(super) struct Transactions<'a> {
    pub(super) replicas: &'a mut Replicas,
    /// The last client id in use. Each transaction gets the next one.
    pub(super) last_client: u64,
}

impl Transactions<'_> {
    /// Whether the protocol commits a short transaction.
    pub(super) fn are_supported(&mut self) -> Result<bool, String> {
        let outcomes = self.race(vec![writing(keys("probe", 16, 0))])?;
        Ok(matches!(outcomes[..], [Outcome::Transacted(_)]))
    }

    /// Puts the conflict first, in the middle and last among `count` keys.
    pub(super) fn check(&mut self, count: usize) -> Result<(), String> {
        for at in [0, count / 2, count] {
            let among = format!("key {} of {}", at + 1, count + 1);
            let outcomes = self.race(["a", "b"].map(|it| writing(keys(it, count, at))).into())?;
            let misses_the_other =
                |it: &&Outcome| matches!(it, Outcome::Transacted(found) if found[at].is_none());
            let firsts = outcomes.iter().filter(misses_the_other).count();
            if firsts != 1 {
                return Err(format!(
                    "Wrong answer: two transactions write {among}, and {firsts} commit as its first writer"
                ));
            }
            let unchanged = keys("c", count, at).into_iter().map(|it| (it, LogPosition::ZERO));
            let (reads, writes) = (Vec::new(), vec![("watcher".into(), Some(1.into()))]);
            let watching = Operation::Transact { reads, writes, unchanged: unchanged.collect() };
            if self.race(vec![watching])? != [Outcome::Refused(Refusal::Conflict)] {
                return Err(format!(
                    "Wrong answer: a transaction watches {among}, and ignores its change"
                ));
            }
        }
        Ok(())
    }

    /// Sends the operations at once, each to another replica. Returns their outcomes.
    fn race(&mut self, operations: Vec<Operation>) -> Result<Vec<Outcome>, String> {
        let first = self.last_client + 1;
        self.last_client += operations.len() as u64;
        let mut asked = Vec::from_iter((1..).zip(&operations).map(|(id, _)| ReplicaId(id)));
        let mut outcomes = vec![None; operations.len()];
        for _ in 0..PATIENCE {
            for (at, operation) in operations.iter().enumerate() {
                if outcomes[at].is_none() {
                    let request = Request::new(RequestId(1), operation.clone());
                    self.replicas.ask(asked[at], ClientId(first + at as u64), request);
                }
            }
            for _ in 0..TIMER_ROUNDS {
                for (client, reply) in self.replicas.round()? {
                    let Some(at) = client.0.checked_sub(first) else { continue };
                    match reply.outcome {
                        Outcome::Refused(Refusal::NotLeader { leader: Some(leader) }) => {
                            asked[at as usize] = leader;
                        }
                        Outcome::Refused(it) if !it.is_final() && it != Refusal::Unsupported => {}
                        outcome => outcomes[at as usize] = Some(outcome),
                    }
                }
            }
            if outcomes.iter().all(Option::is_some) {
                return Ok(outcomes.into_iter().flatten().collect());
            }
            (0..3).for_each(|id| self.replicas.fire(ReplicaId(id), Purpose::Progress));
        }
        Err("No progress: a transaction is never answered".to_owned())
    }
}

/// The keys of `owner` in ascending order, with one that all owners share at the index `shared`.
fn keys(owner: &str, count: usize, shared: usize) -> Vec<Key> {
    let key = |at| format!("t{count}.{shared}.{at:06}{}", if at == shared { "" } else { owner });
    (0..=count).map(|at| key(at).as_str().into()).collect()
}

/// A transaction that reads the keys, and then writes them.
fn writing(reads: Vec<Key>) -> Operation {
    let writes = reads.iter().map(|key| (key.clone(), Some(1.into()))).collect();
    Operation::Transact { reads, writes, unchanged: Vec::new() }
}
