//! The commands on one sorted set.

use holdfast_models::vocabulary::decimal;

use super::entries::{decode, encode, locate, remove};
use super::range::{By, Member, Order, scored, select};
use crate::redis::codec::{Response, float, printed};
use crate::redis::command::arguments::syntax_error;
use crate::redis::command::edit::length;
use crate::redis::command::look::Scan;

/// A command of sorted sets, named as in Redis without the `Z`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OnSortedSet {
    Add,
    Card,
    Count(By),
    IncrBy,
    MScore,
    Pop(Order),
    Range(Option<(By, Order)>),
    Rank(Order),
    Rem,
    RemRange(By),
    Scan,
    Score,
}

pub(super) fn members(entries: &[u8]) -> Vec<Member<'_>> {
    decode(entries)
        .filter_map(|(name, score)| Some((name, f64::from_le_bytes(score.try_into().ok()?))))
        .collect()
}

pub(super) fn entries(mut members: Vec<Member<'_>>) -> Vec<u8> {
    // Adding zero turns -0 into 0, as in a small sorted set of Redis.
    members.iter_mut().for_each(|(_, score)| *score += 0.0);
    members.sort_by(|a, b| a.1.total_cmp(&b.1).then_with(|| a.0.cmp(b.0)));
    encode(members.into_iter().map(|(name, score)| (name, score.to_le_bytes())))
}

impl OnSortedSet {
    /// The response, and the new entries if there are any to write. `words` are the arguments after
    /// the key.
    pub(super) fn run(
        self,
        stored: &[u8],
        words: &[Vec<u8>],
    ) -> Result<(Response, Option<Vec<u8>>), Response> {
        let mut set = SortedSet { members: members(stored), rescored: 0 };
        let before = set.members.len();
        let response = set.execute(self, words)?;
        let is_changed = set.rescored > 0 || set.members.len() != before;
        Ok((response, is_changed.then(|| entries(set.members))))
    }
}

struct SortedSet<'a> {
    members: Vec<Member<'a>>,
    /// The number of scores that the command has changed.
    rescored: usize,
}

fn count(count: usize) -> Response {
    Response::Integer(length(count))
}

impl<'a> SortedSet<'a> {
    fn execute(
        &mut self,
        command: OnSortedSet,
        words: &'a [Vec<u8>],
    ) -> Result<Response, Response> {
        let members = &mut self.members;
        Ok(match command {
            OnSortedSet::Add => self.add(Options::default(), words)?,
            OnSortedSet::IncrBy => {
                self.add(Options { increments: true, ..Options::default() }, words)?
            }
            OnSortedSet::Card => count(members.len()),
            OnSortedSet::Count(by) => count(by.range(members, &words[0], &words[1])?.len()),
            OnSortedSet::Range(form) => select(members, form, words)?,
            OnSortedSet::Score => self.scores(words).remove(0),
            OnSortedSet::MScore => Response::Array(self.scores(words)),
            OnSortedSet::Rank(order) => {
                match (members.iter().position(|it| it.0 == words[0]), order) {
                    (None, _) => Response::Nil,
                    (Some(rank), Order::Ascending) => count(rank),
                    (Some(rank), Order::Descending) => count(members.len() - 1 - rank),
                }
            }
            OnSortedSet::Scan => Scan::of_collection(
                words,
                members.iter().map(|(name, score)| (*name, printed(*score, 17))),
            )?,
            OnSortedSet::Rem => count(remove(members, words)),
            OnSortedSet::RemRange(by) => {
                count(members.drain(by.range(members, &words[0], &words[1])?).len())
            }
            OnSortedSet::Pop(order) => self.pop(order, words)?,
        })
    }

    fn scores(&self, names: &'a [Vec<u8>]) -> Vec<Response> {
        let indices = locate(&self.members, names);
        let score = |at: &usize| Response::double(self.members[*at].1);
        names.iter().map(|name| indices.get(&**name).map_or(Response::Nil, score)).collect()
    }

    /// `ZPOPMIN key [count]`
    fn pop(&mut self, order: Order, words: &[Vec<u8>]) -> Result<Response, Response> {
        let most = match words {
            [] => Some(1),
            [most] => decimal(most).and_then(|most| usize::try_from(most).ok()),
            [_, _, ..] => return Err(syntax_error()),
        };
        let most =
            most.ok_or_else(|| Response::error("value is out of range, must be positive"))?;
        if order == Order::Descending {
            self.members.reverse();
        }
        let popped = self.members.drain(..most.min(self.members.len())).map(scored);
        Ok(if words.is_empty() {
            Response::Array(popped.flat_map(<[_; 2]>::from).collect())
        } else {
            Response::Pairs(popped.collect())
        })
    }

    /// `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member ...`
    fn add(&mut self, mut options: Options, words: &'a [Vec<u8>]) -> Result<Response, Response> {
        let pairs = options.parse(words).map_err(Response::error)?;
        let mut indices = locate(&self.members, pairs.iter().map(|[_, name]| name));
        let (before, mut last) = (self.members.len(), None);
        for [score, name] in pairs {
            let mut score =
                float(score).ok_or_else(|| Response::error("value is not a valid float"))?;
            match indices.get(&**name) {
                None if options.only_existing => continue,
                Some(_) if options.only_new => continue,
                None => {
                    indices.insert(name, self.members.len());
                    self.members.push((name, score));
                }
                Some(at) => {
                    let old = &mut self.members[*at].1;
                    score += if options.increments { *old } else { 0.0 };
                    if score.is_nan() {
                        return Err(Response::error("resulting score is not a number (NaN)"));
                    }
                    if options.only_greater && score <= *old || options.only_less && score >= *old {
                        continue;
                    }
                    self.rescored += usize::from(std::mem::replace(old, score) != score);
                }
            }
            last = Some(score);
        }
        if options.increments {
            return Ok(last.map_or(Response::Nil, Response::double));
        }
        Ok(count(
            self.members.len() - before + if options.counts_changes { self.rescored } else { 0 },
        ))
    }
}

/// The options of `ZADD`.
#[derive(Default)]
struct Options {
    only_new: bool,
    only_existing: bool,
    only_greater: bool,
    only_less: bool,
    counts_changes: bool,
    increments: bool,
}

impl Options {
    /// Returns the scores and names after the options.
    fn parse<'a>(&mut self, mut words: &'a [Vec<u8>]) -> Result<&'a [[Vec<u8>; 2]], &'static str> {
        while let [option, rest @ ..] = words {
            match &*option.to_ascii_uppercase() {
                b"NX" => self.only_new = true,
                b"XX" => self.only_existing = true,
                b"GT" => self.only_greater = true,
                b"LT" => self.only_less = true,
                b"CH" => self.counts_changes = true,
                b"INCR" => self.increments = true,
                _ => break,
            }
            words = rest;
        }
        let (pairs @ [_, ..], []) = words.as_chunks() else { return Err("syntax error") };
        if self.only_new && self.only_existing {
            Err("XX and NX options at the same time are not compatible")
        } else if [self.only_new, self.only_greater, self.only_less]
            .into_iter()
            .filter(|it| *it)
            .count()
            > 1
        {
            Err("GT, LT, and/or NX options at the same time are not compatible")
        } else if self.increments && pairs.len() > 1 {
            Err("INCR option supports a single increment-element pair")
        } else {
            Ok(pairs)
        }
    }
}
