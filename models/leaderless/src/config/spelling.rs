//! Defines how users write each setting's values on the command line and in cluster files.

use crate::Versions;

/// Parses a value of the setting `versions`, such as `query` or `commit-wait=5`.
///
/// # Errors
/// If `text` is not a valid value. The message lists the valid values, or says why the number of
/// ticks is invalid.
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
            Err(error) => Err(format!("\"{ticks}\" is not a valid number of ticks: {error}")),
        },
        None | Some(_) => Err(choices.to_owned()),
    }
}

/// Formats a value of the setting `versions` as a user would write it.
#[must_use]
pub(crate) fn versions_spelt(versions: Versions) -> String {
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
