//! Statistics about a replica's keys and values. They are updated incrementally, from the changes
//! since they were last computed.

use std::collections::hash_map::DefaultHasher;
use std::hash::{Hash, Hasher};

use holdfast_models::leaderless::Register;
use holdfast_models::vocabulary::{Key, Map};

use super::facts::holds_something;

/// Cached statistics of a leaderless replica, with the registers from which they were computed.
#[derive(Default)]
pub struct Observer {
    registers: Map<Key, Register>,
    /// The sum of all registers' digests, independent of their order.
    pub(super) digest: u64,
    /// The number of registers that hold only tombstones.
    pub(super) tombstones: usize,
}

impl Observer {
    pub(super) fn look_at(&mut self, registers: &Map<Key, Register>) {
        for (key, after) in self.registers.differences(registers) {
            if let Some(before) = self.registers.get(key) {
                self.digest = self.digest.wrapping_sub(digest(key, before));
                self.tombstones -= usize::from(!holds_something(before));
            }
            if let Some(after) = after {
                self.digest = self.digest.wrapping_add(digest(key, after));
                self.tombstones += usize::from(!holds_something(after));
            }
        }
        self.registers = registers.clone();
    }
}

/// A digest that is the same in every process of one build. The register's causal context does not
/// count.
fn digest(key: &Key, register: &Register) -> u64 {
    let mut hasher = DefaultHasher::new();
    (key, &register.cells).hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use holdfast_models::leaderless::Cell;
    use holdfast_models::vocabulary::{Author, ClientId, ReplicaId, RequestId, Value, Version};

    use super::*;

    fn register(time: u64, value: Option<&str>) -> Register {
        let author = Author { client: ClientId(1), request: RequestId(time) };
        let version = Version { time, tick: 0, author, origin: ReplicaId(0) };
        Register::of(Cell { version, value: value.map(Value::from) })
    }

    #[test]
    fn a_digest_depends_on_contents_and_not_on_their_order_of_arrival() {
        let (x, y) = (Key::from("x"), Key::from("y"));
        let (mut one, mut other) = (Observer::default(), Observer::default());
        let mut registers = Map::default();
        registers.insert(x.clone(), register(1, Some("1")));
        one.look_at(&registers);
        let before = one.digest;
        registers.insert(y.clone(), register(2, None));
        one.look_at(&registers);
        assert_ne!(one.digest, before);
        assert_eq!(one.tombstones, 1);
        other.look_at(&registers);
        assert_eq!((one.digest, one.tombstones), (other.digest, other.tombstones));
        registers.remove(&y);
        one.look_at(&registers);
        assert_eq!((one.digest, one.tombstones), (before, 0));
        registers.insert(x, register(3, Some("1")));
        one.look_at(&registers);
        assert_ne!(one.digest, before, "a newer version of the same value");
    }
}
