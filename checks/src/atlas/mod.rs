//! Atlases: the guarantees of every configuration of a family. They are results, not claims.
//!
//! Each line or cell is a question of [`crate::ask`], and its command line is printed. [`leaderless`] varies n, w and
//! r, [`multi_leader`] conflict rules.

pub mod leaderless;
pub mod multi_leader;

use crate::ask::Workload;
use crate::catalog::Family;
use crate::error::Failure;

/// The workloads of `check ask` for `flags`: names and values in turn.
fn asked(family: &Family, flags: &[String]) -> Result<Vec<Workload>, Failure> {
    let settings = flags.chunks_exact(2).map(|flag| (flag[0].trim_start_matches('-'), &*flag[1]));
    Ok(family.configured(settings)?.small_worlds()?.explored)
}
