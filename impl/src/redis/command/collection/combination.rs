//! `ZINTERSTORE` and `ZUNIONSTORE`. Semaphores use the first to drop the holders that have timed
//! out.

use std::collections::BTreeMap;

use super::range::Member;
use super::sorted_set::members;
use crate::redis::codec::{Response, float};
use crate::redis::command::arguments::syntax_error;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Combination {
    Intersection,
    Union,
}

impl Combination {
    /// Combines the entries of sorted sets. The options are
    /// `[WEIGHTS weight ...] [AGGREGATE SUM | MIN | MAX]`.
    pub(super) fn of<'a>(
        self,
        sets: &[&'a [u8]],
        mut options: &[Vec<u8>],
    ) -> Result<Vec<Member<'a>>, Response> {
        let sum: fn(f64, f64) -> f64 = |a, b| a + b;
        let (mut weights, mut aggregate) = (vec![1.0; sets.len()], sum);
        let next =
            |options: &mut &[Vec<u8>]| options.split_off_first().map(|it| it.to_ascii_uppercase());
        while let Some(option) = next(&mut options) {
            if option == b"WEIGHTS" {
                let given = options.split_off(..sets.len()).ok_or_else(syntax_error)?;
                let given: Option<_> = given.iter().map(|weight| float(weight)).collect();
                weights = given.ok_or_else(|| Response::error("weight value is not a float"))?;
                continue;
            }
            aggregate = match (&*option, next(&mut options).as_deref()) {
                (b"AGGREGATE", Some(b"SUM")) => sum,
                (b"AGGREGATE", Some(b"MIN")) => f64::min,
                (b"AGGREGATE", Some(b"MAX")) => f64::max,
                (_, _) => return Err(syntax_error()),
            };
        }
        // Redis begins with the smallest set, and the order matters for rounding and for infinite
        // scores.
        let mut sets: Vec<_> = sets.iter().map(|set| members(set)).zip(weights).collect();
        sets.sort_by_key(|(members, _)| members.len());
        let defined = |score: f64| if score.is_nan() { 0.0 } else { score };
        let mut found = BTreeMap::<_, (f64, usize)>::new();
        for (name, score) in
            sets.iter().flat_map(|(set, weight)| set.iter().map(move |it| (it.0, it.1 * weight)))
        {
            let score = if self == Self::Union { defined(score) } else { score };
            let again = |it: &mut (f64, usize)| *it = (defined(aggregate(it.0, score)), it.1 + 1);
            found.entry(name).and_modify(again).or_insert((defined(score), 1));
        }
        found.retain(|_, (_, times)| self == Self::Union || *times == sets.len());
        Ok(found.into_iter().map(|(name, (score, _))| (name, score)).collect())
    }
}
