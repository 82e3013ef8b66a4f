//! The entry point for a search that several threads or processes share. It works only if this
//! build includes support for such searches.

use std::sync::Arc;

use crate::error::Failure;
use crate::found::Found;
use crate::space::{NewSpace, Space};
use crate::supervisor::SearchHandle;
use crate::team::{Share, Team};

/// Explores all reachable states of a model together with the other peers of `team`. Liveness is
/// not checked. Results are in the numbers of `space`, a model like the others. Also returns this
/// process's share. `None` if the search did not begin: the handle has the cause.
///
/// # Errors
/// If the processes do not match, or this build does not support it.
#[cfg(feature = "scale-out")]
pub fn search_together(
    new: &NewSpace<'_>,
    space: &dyn Space,
    team: &Team<'_>,
    handle: &Arc<SearchHandle>,
) -> Result<(Option<Found>, Share), Failure> {
    use crate::team::{Group, JoinError};

    match Group::gather(team, handle) {
        Ok(group) => {
            let (found, share) = crate::scale_out::search(new, space, group, handle);
            Ok((Some(found), share))
        }
        Err(JoinError::Failure(failure)) => Err(failure),
        Err(JoinError::Stopped(loss)) => Ok((None, Share { loss, ..Share::default() })),
    }
}

/// Returns an error, because this build does not support shared searches.
///
/// # Errors
/// Always, with instructions for a build that does.
#[cfg(not(feature = "scale-out"))]
pub fn search_together(
    _: &NewSpace<'_>,
    _: &dyn Space,
    _: &Team<'_>,
    _: &Arc<SearchHandle>,
) -> Result<(Option<Found>, Share), Failure> {
    let said = "this build explores in one process only: build it with `--features scale-out`";
    Err(Failure::Usage(said.to_owned()))
}
