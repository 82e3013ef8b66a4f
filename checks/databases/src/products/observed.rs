//! The behaviour that was observed on real database servers. `check reenact databases` generates
//! the table of these observations.

use std::fmt::{self, Display, Formatter};
use std::str::FromStr;

use super::Chosen;

/// One row for each observation: product, settings, server with its version, outcome.
const TABLE: &str = include_str!("observed.tsv");

/// What clients of real servers saw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// An acknowledged write was lost.
    Lost,
    /// A value that was read did not survive a failover.
    Undone,
    /// A read missed an acknowledged write that the servers still had.
    Stale,
    /// This number of failovers lost no acknowledged write.
    Kept(usize),
}

/// The behaviour of a product's servers with certain settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// The name of the product.
    pub product: String,
    /// The settings that differ from the defaults, as the product's own configuration writes them.
    pub settings: String,
    /// The name of the server and its version.
    pub server: String,
    /// The result that clients observed.
    pub outcome: Outcome,
}

impl Observation {
    /// All observations in the table.
    pub fn all() -> impl Iterator<Item = Self> {
        TABLE.lines().filter_map(|line| line.parse().ok())
    }
}

impl Chosen<'_> {
    /// The settings as a row of the table of observations has them.
    #[must_use]
    pub fn summary(&self) -> String {
        self.written().join("; ")
    }

    /// The recorded runs of real servers that match these settings, this cluster size and this
    /// release.
    pub fn observations(&self) -> impl Iterator<Item = Observation> {
        let (product, settings) = (self.product.name, self.summary());
        let is_as_tried = self.translation() == (self.product.translate)(self);
        let release = format!(" {}", self.release.rsplit('-').next().unwrap_or_default());
        Observation::all().filter(move |seen| {
            seen.product == product
                && seen.settings == settings
                && is_as_tried
                && seen.server.contains(&release)
        })
    }
}

impl Display for Outcome {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lost => f.write_str("lost"),
            Self::Undone => f.write_str("undone"),
            Self::Stale => f.write_str("stale"),
            Self::Kept(rounds) => write!(f, "kept {rounds}"),
        }
    }
}

impl FromStr for Outcome {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "lost" => Ok(Self::Lost),
            "undone" => Ok(Self::Undone),
            "stale" => Ok(Self::Stale),
            _ => {
                let rounds = text.strip_prefix("kept ").and_then(|rounds| rounds.parse().ok());
                rounds.map(Self::Kept).ok_or_else(|| format!("{text}: no outcome"))
            }
        }
    }
}

/// A row of the table.
impl FromStr for Observation {
    type Err = String;

    fn from_str(line: &str) -> Result<Self, String> {
        let fields: Vec<_> = line.split('\t').collect();
        let [product, settings, server, outcome] = fields[..] else {
            return Err(format!("{line}: not four fields"));
        };
        let (product, settings) = (product.to_owned(), settings.to_owned());
        Ok(Self { product, settings, server: server.to_owned(), outcome: outcome.parse()? })
    }
}

impl Observation {
    /// Raises the count of survived failovers to the highest that `earlier` records for the same
    /// server.
    #[must_use]
    pub fn with_earlier(mut self, earlier: impl Iterator<Item = Self>) -> Self {
        let about = |seen: &Self| [&seen.product, &seen.settings, &seen.server].map(Clone::clone);
        let own = about(&self);
        for seen in earlier.filter(|seen| about(seen) == own) {
            if let (Outcome::Kept(most), Outcome::Kept(rounds)) = (&mut self.outcome, seen.outcome)
            {
                *most = rounds.max(*most);
            }
        }
        self
    }

    /// The observation as a row of the table.
    #[must_use]
    pub fn row(&self) -> String {
        let Self { product, settings, server, outcome } = self;
        format!("{product}\t{settings}\t{server}\t{outcome}")
    }
}

/// The observation as a sentence without a full stop.
impl Display for Observation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { server, outcome, .. } = self;
        match outcome {
            Outcome::Lost => write!(f, "Seen on {server}: an acknowledged write was lost"),
            Outcome::Undone => write!(f, "Seen on {server}: a failover took back what was read"),
            Outcome::Stale => write!(f, "Seen on {server}: a read missed an acknowledged write"),
            Outcome::Kept(rounds) => {
                write!(f, "Tried on {server}: {rounds} failovers lost no acknowledged write")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::products::{Chosen, find};

    #[test]
    fn each_row_is_an_observation_of_a_known_product() {
        let rows: Vec<Observation> = TABLE
            .lines()
            .map(|line| line.parse().unwrap_or_else(|wrong| panic!("{wrong}")))
            .collect();
        assert!(!rows.is_empty());
        for (row, line) in rows.iter().zip(TABLE.lines()) {
            assert_eq!(row.row(), line);
            assert!(
                find(&row.product).is_some_and(|product| product.name == row.product),
                "{line}"
            );
        }
    }

    #[test]
    fn a_shorter_run_does_not_replace_a_longer_one() {
        let row = |text: &str| text.parse::<Observation>().expect("a row");
        let earlier =
            || ["etcd\t\tetcd 3.4\tkept 100", "etcd\t\tetcd 3.5\tkept 200"].map(row).into_iter();
        let tried = |text| row(text).with_earlier(earlier()).outcome;
        assert_eq!(tried("etcd\t\tetcd 3.4\tkept 10"), Outcome::Kept(100));
        assert_eq!(tried("etcd\t\tetcd 3.4\tkept 300"), Outcome::Kept(300));
        assert_eq!(tried("etcd\t\tetcd 3.4\tlost"), Outcome::Lost);
    }

    #[test]
    fn settings_have_their_own_observations() {
        let product = find("postgresql").expect("it is in the table");
        let usual = Chosen::new(product, []);
        assert!(usual.observations().any(|seen| seen.outcome == Outcome::Lost));
        let safe = [("synchronous-standby-names".to_owned(), "FIRST 1 (a)".to_owned())];
        let safe = Chosen::new(product, safe);
        assert!(safe.observations().all(|seen| seen.outcome != Outcome::Lost));
    }
}
