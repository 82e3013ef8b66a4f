//! Draws the requests of a random run from the type [`Operation`].
//!
//! [`operations`] has an example of every variant, and [`Requests::redraw`] draws all fields of an
//! example anew. Both match on the type without a wildcard, so a new variant does not compile until
//! it can be drawn.

use std::mem::discriminant;
use std::sync::LazyLock;

use holdfast_cluster::requests::operations;
use holdfast_cluster::script::{Expiring, Transaction};
use holdfast_cluster::{Ask, Custom, interned};
use holdfast_contract::vocabulary::{
    Deadline, Edit, Key, Only, Operation, Request, RequestId, Reserved, Timed, Timestamp, Until,
    deadline_in,
};

use super::TIME_OF_DAY;
use super::data::{Data, name};
use crate::explore::Random;
use crate::generated::events::Event;
use holdfast_cluster::definition::Events;

/// All values of an enum without fields. It does not compile if one is missing.
macro_rules! all {
    ($($value:path),*) => {{
        let all = [$($value),*];
        let ($($value)|*) = all[0];
        all
    }};
}

static EXAMPLES: LazyLock<Vec<Operation>> = LazyLock::new(|| operations(0));

/// The source of one run's requests.
pub(super) struct Requests {
    random: Random,
    replicas: u8,
    /// For each variant that the run uses, its examples.
    variants: Vec<Vec<&'static Operation>>,
    /// The relative frequency of each variant.
    weights: Vec<usize>,
    data: Data,
    /// The keys of a counter, a set and a text, if these have keys of their own.
    typed_keys: Option<[&'static str; 3]>,
    /// The TTLs that the run uses, if any.
    ttls: Vec<u64>,
    /// Whether transactions ask for the leader's time of day, as scripts do.
    has_time_of_day: bool,
}

impl Requests {
    pub(super) fn new(
        mut random: Random,
        replicas: u8,
        (groups, events): (&[Events], &[Event]),
        supports: &dyn Fn(&Request) -> bool,
    ) -> Self {
        let has_collections = groups.contains(&Events::Collections);
        let mut variants = Vec::new();
        for examples in EXAMPLES.chunk_by(|one, next| discriminant(one) == discriminant(next)) {
            // A variant with many options is drawn more often.
            let options = usize::from(examples.len() > 6);
            let is_drawn = match examples[0] {
                Operation::Read { .. } => true,
                Operation::AddReplica(_) | Operation::RemoveReplica(_) => false,
                Operation::Clear => random.one_in(6),
                Operation::Edit { .. } if !has_collections => random.one_in(8),
                _ => random.below(2 + options) > 0,
            };
            let is_used = is_drawn || events.iter().any(|it| it.sends(&examples[0]));
            let examples = examples
                .iter()
                .filter(|it| is_used && supports(&Request::new(RequestId(1), (*it).clone())));
            let (examples, weight) = (Vec::from_iter(examples), random.pick(&[1, 3 + 5 * options]));
            if !examples.is_empty() {
                variants.push((examples, weight));
            }
        }
        if variants.len() < 2 {
            variants.push((
                EXAMPLES.iter().filter(|it| matches!(it, Operation::Write { .. })).collect(),
                2,
            ));
        }
        let (variants, weights): (Vec<_>, _) = variants.into_iter().unzip();
        let has_ttls = variants.iter().any(|it| Timed::of(it[0]).is_some());
        let data = Data::new(&mut random);
        let typed_keys =
            (has_collections && !random.one_in(6)).then(|| data.typed_keys(&mut random));
        Self {
            replicas,
            variants,
            weights,
            data,
            typed_keys,
            ttls: if has_ttls {
                vec![random.pick(&[1, 2, 3, 50]), random.pick(&[2, 8, 10_000])]
            } else {
                Vec::new()
            },
            has_time_of_day: has_ttls && random.one_in(2),
            random,
        }
    }

    /// Gives one variant at least two thirds of the requests.
    pub(super) fn favour_one_variant(&mut self) {
        let favoured = self.random.below(self.weights.len());
        self.weights[favoured] = 2 * self.weights.iter().sum::<usize>();
    }

    pub(super) fn on_data(&mut self) -> Ask {
        if self.has_time_of_day && self.random.one_in(4) {
            return Ask::Custom(Custom(Box::leak(Box::new(self.transaction()))));
        }
        let examples = &self.variants[self.random.weighted(&self.weights).unwrap_or_default()];
        let example = self.random.pick(examples);
        self.redraw(example)
    }

    pub(super) fn on_members(&mut self) -> Ask {
        let changes = EXAMPLES
            .iter()
            .filter(|it| matches!(it, Operation::AddReplica(_) | Operation::RemoveReplica(_)));
        let example = self.random.pick(&Vec::from_iter(changes));
        self.redraw(example)
    }

    fn redraw(&mut self, example: &Operation) -> Ask {
        let key = self.random.pick(&self.data.keys);
        let [counter, set, text] = self.typed_keys.unwrap_or([key; 3]);
        let element = self.data.element(&mut self.random);
        let place = if self.is_edge_case() { u32::MAX } else { self.random.below(4) as u32 };
        let replica = self.random.below(self.replicas.into()) as u8;
        match example {
            Operation::Read { key: _ } => {
                Ask::Read(self.random.pick(&[key, key, counter, set, text]))
            }
            Operation::Write { key: _, value: _ } => Ask::Write(key, self.value(key)),
            Operation::Delete { key: _ } => Ask::Delete(key),
            Operation::Take { key: _ } => Ask::Take(key),
            Operation::Clear => Ask::Clear,
            Operation::Add { key: _, amount: _ } if self.is_edge_case() => {
                Ask::Add(counter, self.random.pick(&[0, i64::MAX, i64::MIN]))
            }
            Operation::Add { key: _, amount: _ } => {
                Ask::Add(counter, self.random.pick(&[1, 1, 7, -3]))
            }
            Operation::CompareAndSet { key: _, expected: _, value: _ } => {
                // Expect a recent value, because a comparison that can never succeed tests nothing.
                let recent = self.data.recent(key, &mut self.random);
                Ask::CompareAndSet(key, recent.filter(|_| !self.random.one_in(4)), self.value(key))
            }
            Operation::Edit { key: _, edit } => match edit {
                Edit::Include(_) => Ask::Include(set, element),
                Edit::Exclude(_) => Ask::Exclude(set, element),
                Edit::Insert { place: _, element: _ } => Ask::Insert(text, place, self.value(text)),
                Edit::Erase { place: _ } => Ask::Erase(text, place),
            },
            Operation::AddReplica(_) => Ask::AddReplica(replica),
            Operation::RemoveReplica(_) => Ask::RemoveReplica(replica),
            // Only replicas send `Certify`, as the result of a transaction.
            Operation::Transact { reads: _, writes: _, unchanged: _ } | Operation::Certify(_) => {
                Ask::Custom(Custom(Box::leak(Box::new(self.transaction()))))
            }
            Operation::Timed(timed) => {
                Ask::Custom(Custom(Box::leak(Box::new(self.expiring(key, timed)))))
            }
            Operation::Custom(_) => Ask::Custom(Custom(&())),
        }
    }

    fn is_edge_case(&mut self) -> bool {
        self.data.is_edge_case(&mut self.random)
    }

    fn value(&mut self, key: &'static str) -> &'static str {
        self.data.value(key, &mut self.random)
    }

    fn some_keys(&mut self, counts: &[usize]) -> Vec<&'static str> {
        (0..self.random.pick(counts)).map(|_| self.random.pick(&self.data.keys)).collect()
    }

    /// Draws a transaction on any keys, possibly repeated. In a run with TTLs, it also uses the
    /// registers of TTLs, clocks and databases.
    fn transaction(&mut self) -> Transaction {
        // A larger transaction mostly reads or writes the keys that it watches, which could hide
        // that a watch is ignored.
        if self.random.one_in(3) {
            let (key, watched) =
                (self.random.pick(&["other", self.data.keys[0]]), self.some_keys(&[1, 2]));
            return Transaction::new(
                &[],
                vec![(key, Some(self.value(key)))].leak(),
                watched.leak(),
            );
        }
        let (mut reads, mut writes) = (self.some_keys(&[0, 1, 2]), Vec::new());
        for key in self.some_keys(&[0, 0, 1, 2, 2, 3]) {
            reads.extend(self.random.one_in(2).then_some(key));
            writes.push((key, (!self.random.one_in(3)).then(|| self.value(key))));
        }
        if !self.ttls.is_empty() {
            let ttl_of = |key| name(&Key::from(key).deadline());
            reads.extend(self.some_keys(&[0, 1, 2]).into_iter().map(ttl_of));
            if let Some(&(key, value)) = writes.last().filter(|_| self.random.one_in(2)) {
                writes.push((ttl_of(key), value.and_then(|_| self.written_ttl())));
            }
            let cluster_time = name(&Key::cluster_time());
            reads.extend((!self.random.one_in(3)).then_some(cluster_time));
            writes.extend(
                self.random.one_in(8).then(|| (cluster_time, self.random.pick(&[None, Some("0")]))),
            );
            let database = name(&Reserved::Flush(self.random.pick(&[0, 0, 1])).key());
            writes.extend(self.random.one_in(8).then_some((database, None)));
        }
        if self.has_time_of_day {
            let [time, request] =
                [Reserved::TimeOfDay, Reserved::TimeRequest].map(|it| name(&it.key()));
            reads.extend([time, request].into_iter().take(self.random.pick(&[0, 1, 1, 2])));
            if self.random.one_in(2) {
                writes.push((request, self.least_time()));
            } else if self.random.one_in(2) {
                writes.clear();
            }
        }
        Transaction::new(reads.leak(), writes.leak(), self.some_keys(&[0, 0, 0, 1, 1, 2]).leak())
    }

    /// What a transaction writes to a TTL register: a TTL, an absolute deadline, the cluster time
    /// of a TTL that it keeps, or nothing.
    fn written_ttl(&mut self) -> Option<&'static str> {
        let value = match self.random.below(8) {
            0 => return None,
            1 => Deadline::Wall(self.deadline()).value(),
            2 => Deadline::Cluster(self.deadline()).value(),
            _ => deadline_in(self.ttl()),
        };
        Some(interned(&value.to_string()))
    }

    /// The time of day that a transaction asks the leader to log at least, in microseconds.
    fn least_time(&mut self) -> Option<&'static str> {
        let soon = TIME_OF_DAY * 1_000 + self.random.below(600_000) as i64;
        let least = if self.is_edge_case() {
            self.random.pick(&[i64::MIN, i64::MAX])
        } else {
            self.random.pick(&[0, soon])
        };
        (!self.random.one_in(8)).then(|| interned(&least.to_string()))
    }

    fn ttl(&mut self) -> u64 {
        let is_extreme = self.is_edge_case();
        self.random.pick(if is_extreme {
            &[0, 1 << 32, i64::MAX as u64, u64::MAX]
        } else {
            &self.ttls
        })
    }

    fn deadline(&mut self) -> Timestamp {
        let soon = TIME_OF_DAY.unsigned_abs() + self.random.below(40) as u64;
        let times =
            if self.is_edge_case() { [0, 1, i64::MAX as u64] } else { [soon, soon, 2 * soon] };
        Timestamp(self.random.pick(&times))
    }

    fn expiring(&mut self, key: &'static str, example: &Timed) -> Expiring {
        let Timed { key: _, value: _, until, only: _, tells: _ } = example;
        let until = match until {
            Until::Never | Until::Kept => *until,
            Until::After(_) if !self.random.one_in(10) => Until::After(self.ttl()),
            Until::After(_) | Until::At(_) => Until::At(self.deadline()),
        };
        let conditions = all![
            Only::Always,
            Only::IfPresent,
            Only::IfAbsent,
            Only::IfEndless,
            Only::IfLimited,
            Only::IfLater,
            Only::IfEarlier,
            Only::IfShortened
        ];
        let only = if self.random.one_in(3) { Only::Always } else { self.random.pick(&conditions) };
        Expiring::new(
            key,
            (!self.random.one_in(3)).then(|| self.value(key)),
            until,
            only,
            self.random.one_in(4),
        )
    }
}
