//! Text form of the policies, on command lines and in cluster files.

use crate::{
    Agreement, AntiEntropy, Deletion, Fallback, HintExpiry, Membership, PartialWrite, TieBreak,
    Versions, WriteBack,
};
use holdfast_contract::protocol::Choices;

/// Which of two values wins if their versions differ in their authors alone.
pub const TIES: &[(&str, TieBreak)] = TieBreak::CHOICES;

/// Read repair: the treatment of stale homes.
pub const WRITE_BACKS: &[(&str, WriteBack)] = WriteBack::CHOICES;

/// Which replicas stand in for homes that do not answer.
pub const FALLBACKS: &[(&str, Fallback)] = Fallback::CHOICES;

/// Whether hints are kept until their owner has them.
pub const HINTS: &[(&str, HintExpiry)] = HintExpiry::CHOICES;

/// Whether replicas compare what they hold.
pub const ANTI_ENTROPIES: &[(&str, AntiEntropy)] = AntiEntropy::CHOICES;

/// Outcome of an update that too few homes have stored in time.
pub const PARTIAL_WRITES: &[(&str, PartialWrite)] = PartialWrite::CHOICES;

/// How a deletion is kept.
pub const DELETIONS: &[(&str, Deletion)] = Deletion::CHOICES;

/// Which operations replicas agree on.
pub const AGREEMENTS: &[(&str, Agreement)] = Agreement::CHOICES;

/// Whether the homes may change.
pub const MEMBERSHIPS: &[(&str, Membership)] = Membership::CHOICES;

/// The rule for versions written as `text`.
///
/// # Errors
/// With what could have been written, if nothing is written so.
pub fn versions(text: &str) -> Result<Versions, String> {
    let choices = "one of single-writer, query, wall-clock, commit-wait=TICKS, hybrid-clock, hybrid-clock-with-token, siblings";
    match text.split_once('=') {
        None if text == "single-writer" => Ok(Versions::SingleWriter),
        None if text == "query" => Ok(Versions::Query),
        None if text == "wall-clock" => Ok(Versions::WallClock),
        None if text == "hybrid-clock" => Ok(Versions::HybridClock),
        None if text == "hybrid-clock-with-token" => Ok(Versions::HybridClockWithToken),
        None if text == "siblings" => Ok(Versions::Siblings),
        Some(("commit-wait", ticks)) => match ticks.parse() {
            Ok(uncertainty) => Ok(Versions::CommitWait { uncertainty }),
            Err(error) => Err(format!("\"{ticks}\" is no number that fits: {error}")),
        },
        None | Some(_) => Err(choices.to_owned()),
    }
}

/// How `versions` is written.
#[must_use]
pub fn versions_spelt(versions: Versions) -> String {
    match versions {
        Versions::SingleWriter => "single-writer".to_owned(),
        Versions::Query => "query".to_owned(),
        Versions::WallClock => "wall-clock".to_owned(),
        Versions::CommitWait { uncertainty } => format!("commit-wait={uncertainty}"),
        Versions::HybridClock => "hybrid-clock".to_owned(),
        Versions::HybridClockWithToken => "hybrid-clock-with-token".to_owned(),
        Versions::Siblings => "siblings".to_owned(),
    }
}
