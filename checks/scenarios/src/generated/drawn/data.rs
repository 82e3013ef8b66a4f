//! Draws the keys and values of a random run: mostly short ones, but also empty, long and reserved
//! ones, and numbers at their limits.

use holdfast_cluster::answers::is_special;
use holdfast_cluster::interned;
use holdfast_contract::vocabulary::{Key, Reserved};

use crate::explore::Random;

/// With few keys, requests conflict. With many, replicas hold different keys, and a lost update is
/// not soon overwritten.
const KEYS: &[&str] = &["x", "y", "z", "w", "k", "l", "m", "n", "p", "q", "r", "s"];

/// The lengths of long keys, up to the limit of nodes, and of long values. Every step hashes them,
/// so most are not very long.
const LONG_KEYS: [usize; 4] = [40, 300, 300, 4_096];
const LONG_VALUES: [usize; 8] = [40, 40, 300, 300, 300, 1_100, 5_000, 70_000];

/// Values that differ from all others in more than their text.
const UNUSUAL: [&str; 5] = ["", "", "0", "9223372036854775807", "-9223372036854775808"];

/// The keys of one run, and the values that it has written.
pub(super) struct Data {
    pub(super) keys: Vec<&'static str>,
    /// Whether the run has unusual values, sums that overflow, and extreme TTLs.
    has_edge_cases: bool,
    /// The keys and values written so far. Each value is different, so that a read shows which
    /// write it has seen.
    values: Vec<(&'static str, &'static str)>,
    has_long_value: bool,
}

/// A key as scripts spell it.
pub(super) fn name(key: &Key) -> &'static str {
    interned(&String::from_utf8_lossy(key.as_bytes()))
}

fn padded(text: &str, length: usize) -> &'static str {
    interned(&(text.to_owned() + &"~".repeat(length - text.len())))
}

impl Data {
    pub(super) fn new(random: &mut Random) -> Self {
        let mut keys = KEYS[..random.pick(&[1, 2, 2, 3, 4, KEYS.len()])].to_vec();
        // Replicas store the other reserved keys of the gateway like any key.
        let reserved = Reserved::examples(&"x".into())
            .map(Reserved::key)
            .filter(|it| !is_special(it))
            .collect::<Vec<_>>();
        let has_unusual_keys = random.one_in(2);
        for key in keys.iter_mut().filter(|_| has_unusual_keys) {
            *key = match random.below(8) {
                0 => "",
                1 => padded(key, random.pick(&LONG_KEYS)),
                2..6 => name(&reserved[random.below(reserved.len())]),
                _ => key,
            };
        }
        Self { keys, has_edge_cases: random.one_in(2), values: Vec::new(), has_long_value: false }
    }

    /// Keys for a counter, a set and a text, which no register uses.
    pub(super) fn typed_keys(&self, random: &mut Random) -> [&'static str; 3] {
        let mut keys = ["counter", "set", "text"];
        if !self.keys.contains(&"") && random.one_in(2) {
            keys[random.below(3)] = "";
        }
        keys
    }

    pub(super) fn is_edge_case(&self, random: &mut Random) -> bool {
        self.has_edge_cases && random.one_in(4)
    }

    /// A new value for `key`.
    pub(super) fn value(&mut self, key: &'static str, random: &mut Random) -> &'static str {
        let (number, unusual) = (format!("{}00", self.values.len() + 1), random.pick(&UNUSUAL));
        let value = match self.is_edge_case(random).then(|| random.below(6)) {
            None => interned(&number),
            Some(0..3) if self.values.iter().all(|(_, it)| *it != unusual) => unusual,
            Some(3) if !self.has_long_value => {
                self.has_long_value = true;
                padded(&number, random.pick(&LONG_VALUES))
            }
            Some(_) => interned(&format!("{}{number}", random.pick(&["v", "0", "-", "+"]))),
        };
        self.values.push((key, value));
        value
    }

    /// One of the last values of `key`, if it has any.
    pub(super) fn recent(&self, key: &str, random: &mut Random) -> Option<&'static str> {
        let mut of_key = self.values.iter().rev().filter(|(written, _)| *written == key);
        of_key.nth(random.pick(&[0, 0, 1, 2])).map(|(_, value)| *value)
    }

    /// An element of a set. There are few, so that additions and removals meet.
    pub(super) fn element(&self, random: &mut Random) -> &'static str {
        random.pick(if self.has_edge_cases { &["a", ""] } else { &["a", "b"] })
    }
}
