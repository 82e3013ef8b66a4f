//! The glob patterns of `SCAN` and `CONFIG GET`: `*`, `?`, sets such as `[^a-f]`, and `\` to escape
//! the next character.

/// The steps after which a pattern gives up, about a tenth of a second. No key needs as many.
const MOST_STEPS: usize = 64 << 20;

/// A parsed pattern, with the work that it has done.
pub(super) struct Glob {
    items: Vec<Item>,
    steps: usize,
}

enum Item {
    Star,
    Any,
    Byte(u8),
    /// A bit for each byte.
    Set(Box<[u64; 4]>),
}

impl Glob {
    pub(super) fn new(mut pattern: &[u8]) -> Self {
        let mut items = Vec::new();
        loop {
            let (item, rest) = match pattern {
                [] => return Self { items, steps: 0 },
                [b'*', rest @ ..] => (Item::Star, rest),
                [b'?', rest @ ..] => (Item::Any, rest),
                [b'[', b'^', rest @ ..] => set(rest, u64::MAX),
                [b'[', rest @ ..] => set(rest, 0),
                [b'\\', single, rest @ ..] | [single, rest @ ..] => (Item::Byte(*single), rest),
            };
            if !matches!((items.last(), &item), (Some(Item::Star), Item::Star)) {
                items.push(item);
            }
            pattern = rest;
        }
    }

    /// Whether the pattern has worked so long that other clients should have their turn.
    pub(super) const fn has_worked_long(&self) -> bool {
        self.steps > MOST_STEPS / 8
    }

    /// Whether `name` matches, as in Redis, unless the pattern runs out of steps.
    pub(super) fn matches(&mut self, name: &[u8]) -> Option<bool> {
        // Where to resume if the text after the last star does not match here.
        let (mut rest, mut at, mut retry) = (&self.items[..], 0, None);
        while let Some(&byte) = name.get(at) {
            self.steps = Some(self.steps + 1).filter(|steps| *steps <= MOST_STEPS)?;
            match (rest, retry) {
                ([Item::Star], _) => return Some(true),
                ([Item::Star, after @ ..], _) => (rest, retry) = (after, Some((after, at + 1))),
                ([item, after @ ..], _) if item.takes(byte) => (rest, at) = (after, at + 1),
                (_, Some((after, next))) => {
                    (rest, at, retry) = (after, next, Some((after, next + 1)))
                }
                (_, None) => return Some(false),
            }
        }
        Some(matches!(rest, [] | [Item::Star]))
    }
}

impl Item {
    fn takes(&self, byte: u8) -> bool {
        match self {
            Self::Star | Self::Any => true,
            Self::Byte(single) => *single == byte,
            Self::Set(bits) => bits[usize::from(byte / 64)] >> (byte % 64) & 1 == 1,
        }
    }
}

/// The set at the start of `pattern`, with the bits of `inverted` flipped, and the rest of the
/// pattern. A set without `]` reaches to the end.
fn set(mut pattern: &[u8], inverted: u64) -> (Item, &[u8]) {
    let mut bits = [0; 4];
    loop {
        let (first, last, rest) = match pattern {
            [b']', rest @ ..] | rest @ [] => {
                return (Item::Set(Box::new(bits.map(|word| word ^ inverted))), rest);
            }
            [b'\\', single, rest @ ..] => (single, single, rest),
            [first, b'-', last, rest @ ..] => (first.min(last), first.max(last), rest),
            [single, rest @ ..] => (single, single, rest),
        };
        for (word, base) in bits.iter_mut().zip([0, 64, 128, 192]) {
            let from = |bit: u32| u64::MAX.checked_shl(bit.saturating_sub(base)).unwrap_or(0);
            *word |= from(u32::from(*first)) & !from(u32::from(*last) + 1);
        }
        pattern = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_set_costs_one_step_and_backtracking_ends() {
        let mut set = Glob::new(format!("*[{}]", "0,".repeat(100_000)).as_bytes());
        assert_eq!((set.matches(b"key"), set.steps), (Some(false), 4));
        let mut stubborn = Glob::new(format!("*{}b", "a".repeat(2_048)).as_bytes());
        assert_eq!(stubborn.matches(&[b'a'; 4_096]), Some(false));
        assert_eq!(stubborn.matches(&[b'a'; 100_000]), None);
    }

    #[test]
    fn patterns_match_as_in_redis() {
        for (pattern, name, expected) in [
            ("save", "save", true),
            ("save", "saved", false),
            ("*", "", true),
            ("s*e", "save", true),
            ("s*e", "saved", false),
            ("*a*a*", "appendonlyappend", true),
            ("?ave", "save", true),
            ("a*b*c", "aXbYbZ", false),
            ("", "x", false),
            ("job[0-9]", "job7", true),
            ("job[9-0]", "job7", true),
            ("job[0-9]", "jobs", false),
            ("*[^0-9]", "job7", false),
            ("h[ae]llo", "hallo", true),
            (r"a\*", "a*", true),
            (r"a\*", "ab", false),
            (r"[\]]", "]", true),
            ("[*]x", "*x", true),
            ("[ab", "b", true),
            ("[]", "]", false),
            ("[0-z][0-z][^0-z]**", "?@{", true),
            ("a\\", "a\\", true),
        ] {
            let found = Glob::new(pattern.as_bytes()).matches(name.as_bytes());
            assert_eq!(found, Some(expected), "{pattern} {name}");
        }
    }
}
