//! A cache of the steps that replicas take. A step is a pure function of its arguments, and the
//! same steps recur many times: in searches, in the fault-free runs that check progress, and when a
//! property tries an input on a copy of a replica.
//!
//! A cache lasts for only one search, or for the trial runs that are made while one set of
//! scenarios is generated. Within one scenario, seven of ten steps are repetitions, and sharing the
//! cache between searches would save only one more in ten. A longer-lived cache would also be wrong
//! under mutation testing, where switching on a mutant changes the result of a step at run time.

use std::sync::{Mutex, MutexGuard, PoisonError};

use hashbrown::{HashMap, HashSet};
use rustc_hash::FxBuildHasher;

use super::machine::Machine;
use super::{AnyValue, Erased, Stepped};
use crate::Room;
use holdfast_contract::protocol::{Input, Readings};
use holdfast_contract::vocabulary::ReplicaId;

/// The number of steps after which a memo starts anew. Each takes about a kilobyte.
const MOST_STEPS: usize = 1 << 18;

/// The steps of one configuration. The tables are only looked up, so their order has no effect.
pub(super) struct Memo {
    tables: Mutex<Tables>,
    room: Room,
}

#[derive(Default)]
struct Tables {
    steps: HashMap<(ReplicaId, AnyValue, Readings, Input<Erased>), Stepped, FxBuildHasher>,
    replicas: Values,
    durables: Values,
    messages: Values,
}

/// One copy of each value, so that comparing equal values compares two pointers.
type Values = HashSet<AnyValue, FxBuildHasher>;

impl Memo {
    pub(super) fn new(room: Room) -> Self {
        Self { tables: Mutex::default(), room }
    }

    /// The step of `machine`. One that panics is not remembered.
    pub(super) fn step(
        &self,
        machine: &dyn Machine,
        me: ReplicaId,
        replica: &AnyValue,
        now: Readings,
        input: Input<Erased>,
    ) -> Stepped {
        let question = (me, replica.clone(), now, input);
        if let Some(known) = self.tables().steps.get(&question) {
            return known.clone();
        }
        let mut stepped = machine.step(me, replica, now, &question.3);
        let mut tables = self.tables();
        if self.room.is_used_up(tables.steps.len(), MOST_STEPS) {
            *tables = Tables::default();
        }
        tables.intern(&mut stepped);
        tables.steps.insert(question, stepped.clone());
        stepped
    }

    /// Replaces the values of `stepped` by known equal ones.
    pub(super) fn intern(&self, stepped: &mut Stepped) {
        self.tables().intern(stepped);
    }

    fn tables(&self) -> MutexGuard<'_, Tables> {
        // Handlers run outside the lock.
        self.tables.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Tables {
    fn intern(&mut self, Stepped { replica, effects }: &mut Stepped) {
        let intern = |values: &mut Values, value: &mut AnyValue| {
            *value = values.get_or_insert(value.clone()).clone();
        };
        intern(&mut self.replicas, replica);
        if let Some(persist) = &mut effects.persist {
            intern(&mut self.durables, &mut persist.durable);
        }
        for (_, message) in &mut effects.send {
            intern(&mut self.messages, &mut message.value);
        }
    }
}
