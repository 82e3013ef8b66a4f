//! Ranges of a sorted set, as `ZRANGE` and its relatives name them.

use std::ops::Range;

use crate::redis::codec::{Response, float};
use crate::redis::command::arguments::{integer, syntax_error};
use crate::redis::command::edit::length;

/// A name with its score.
pub(super) type Member<'a> = (&'a [u8], f64);

/// What the ends of a range are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum By {
    Rank,
    Score,
    Name,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Order {
    Ascending,
    Descending,
}

impl By {
    /// The indices of the members from `min` to `max`.
    pub(super) fn range(
        self,
        members: &[Member<'_>],
        min: &[u8],
        max: &[u8],
    ) -> Result<Range<usize>, Response> {
        let start = self.cut(members, min, false)?;
        Ok(start..self.cut(members, max, true)?.max(start))
    }

    /// The number of members before one end of a range.
    fn cut(self, members: &[Member<'_>], end: &[u8], is_max: bool) -> Result<usize, Response> {
        let exclusive = end.strip_prefix(b"(");
        let counts_equal = is_max == exclusive.is_none();
        Ok(match (self, end) {
            (Self::Rank, _) => {
                let rank = integer(end)?;
                let rank = if rank < 0 { rank + length(members.len()) } else { rank };
                usize::try_from(rank.saturating_add(is_max.into())).unwrap_or(0).min(members.len())
            }
            (Self::Score, _) => {
                let end = float(exclusive.unwrap_or(end));
                let end = end.ok_or_else(|| Response::error("min or max is not a float"))?;
                members.partition_point(|(_, score)| *score < end || counts_equal && *score == end)
            }
            (Self::Name, b"-") => 0,
            (Self::Name, b"+") => members.len(),
            (Self::Name, [b'(' | b'[', end @ ..]) => {
                members.partition_point(|(name, _)| *name < end || counts_equal && *name == end)
            }
            (Self::Name, _) => {
                return Err(Response::error("min or max not valid string range item"));
            }
        })
    }
}

/// `ZRANGE key from to [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]`. Its older
/// relatives have a fixed `form`.
pub(super) fn select(
    members: &[Member<'_>],
    form: Option<(By, Order)>,
    words: &[Vec<u8>],
) -> Result<Response, Response> {
    let ((mut by, mut order), mut options) = (form.unzip(), &words[2..]);
    let (mut has_scores, mut offset, mut count) = (false, 0, -1);
    while let Some(option) = options.split_off_first() {
        match (&*option.to_ascii_uppercase(), options) {
            (b"WITHSCORES", _) => has_scores = true,
            (b"LIMIT", [first, most, rest @ ..]) => {
                (offset, count, options) = (integer(first)?, integer(most)?, rest)
            }
            (b"REV", _) if order.is_none() => order = Some(Order::Descending),
            (b"BYSCORE", _) if by.is_none() => by = Some(By::Score),
            (b"BYLEX", _) if by.is_none() => by = Some(By::Name),
            (_, _) => return Err(syntax_error()),
        }
    }
    let (by, is_reversed) = (by.unwrap_or(By::Rank), order == Some(Order::Descending));
    let unsupported = |problem| Err(Response::error(format!("syntax error, {problem}")));
    let range = match by {
        By::Rank if count != -1 => {
            return unsupported(
                "LIMIT is only supported in combination with either BYSCORE or BYLEX",
            );
        }
        By::Name if has_scores => {
            return unsupported("WITHSCORES not supported in combination with BYLEX");
        }
        By::Rank => {
            offset = 0;
            let Range { start, end } = by.range(members, &words[0], &words[1])?;
            if is_reversed { members.len() - end..members.len() - start } else { start..end }
        }
        By::Score | By::Name if is_reversed => by.range(members, &words[1], &words[0])?,
        By::Score | By::Name => by.range(members, &words[0], &words[1])?,
    };
    let mut found = members[range].to_vec();
    if is_reversed {
        found.reverse();
    }
    let [offset, count] = [offset, count].map(|it| usize::try_from(it).unwrap_or(usize::MAX));
    let found = found.into_iter().skip(offset).take(count);
    Ok(if has_scores {
        Response::Pairs(found.map(scored).collect())
    } else {
        Response::Array(found.map(|(name, _)| Response::bulk(name)).collect())
    })
}

pub(super) fn scored((name, score): Member<'_>) -> (Response, Response) {
    (Response::bulk(name), Response::double(score))
}
