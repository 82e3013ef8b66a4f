//! Atlases: the guarantees of every configuration of a family. They are results, not claims.
//!
//! Each line or cell is a question of [`crate::ask`], and its command line is printed. [`leaderless`] varies n, w and
//! r, [`multi_leader`] conflict rules.

pub mod leaderless;
pub mod multi_leader;

use std::time::Duration;

use crate::ask::{Answer, Workload, answers_of};
use crate::catalog::Family;
use crate::error::Failure;
use crate::schedule::{self, Allowance, Resources};

/// The workloads of `check ask` for `flags`: each name with its value, unless it is a switch.
fn asked(family: &Family, flags: &[String]) -> Result<Vec<Workload>, Failure> {
    let settings = flags
        .chunk_by(|_, next| !next.starts_with("--"))
        .map(|flag| (flag[0].trim_start_matches('-'), flag.get(1).map_or("true", String::as_str)));
    Ok(family.configured(settings)?.small_worlds()?.explored)
}

/// Explores the workloads of all `questions`, with the time limit `time` for each, and grades the answers to each question.
fn graded<T>(
    questions: &[Vec<Workload>],
    time: Duration,
    resources: Resources,
    grade: fn(&[Answer<'_>]) -> T,
) -> Vec<T> {
    let workloads = questions.iter().flatten();
    let jobs: Vec<_> = workloads.map(|workload| workload.job(Allowance::Own(time))).collect();
    let judgements = schedule::run(&jobs, resources);
    let mut rest = judgements.iter();
    questions.iter().map(|own| grade(&answers_of(own.iter().zip(&mut rest)))).collect()
}
