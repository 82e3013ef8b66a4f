//! Splits a run into disjoint parts for `--partition`, so that several machines can share the work
//! without communicating.

use std::fmt;
use std::str::FromStr;

/// One of several disjoint parts of all scenarios, written `M/N`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Partition {
    /// From 1 to `of`.
    number: u32,
    of: u32,
}

impl Partition {
    /// Whether the scenario called `name` belongs to this part. The answer depends only on the
    /// name, so all builds agree.
    pub(crate) fn has(self, name: &str) -> bool {
        crc32fast::hash(name.as_bytes()) % self.of + 1 == self.number
    }
}

impl FromStr for Partition {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        // nextest writes `hash:M/N`.
        let numbers = text.strip_prefix("hash:").unwrap_or(text).split_once('/');
        match numbers.map(|(number, of)| (number.parse(), of.parse())) {
            Some((Ok(number), Ok(of))) if (1..=of).contains(&number) => Ok(Self { number, of }),
            Some(_) | None => Err("expected M/N with M from 1 to N, such as 1/4"),
        }
    }
}

impl fmt::Display for Partition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.number, self.of)
    }
}
