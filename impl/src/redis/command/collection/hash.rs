//! The commands of hashes.

use std::borrow::Cow;

use holdfast_models::vocabulary::decimal;

use super::entries::{decode, encode, locate, remove};
use crate::redis::codec::{Response, float};
use crate::redis::command::arguments::integer;
use crate::redis::command::edit::length;
use crate::redis::command::gather::{MAX_RESPONSE, too_long};
use crate::redis::command::look::Scan;

/// A command of hashes, named as in Redis without the `H`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OnHash {
    Del,
    Exists,
    Get,
    GetAll,
    IncrBy,
    IncrByFloat,
    Keys,
    Len,
    MGet,
    MSet,
    Scan,
    Set,
    SetNx,
    StrLen,
    Vals,
}

impl OnHash {
    /// The response, and the new entries if there are any to write. `words` are the arguments after
    /// the key.
    pub(super) fn run(
        self,
        entries: &[u8],
        words: &[Vec<u8>],
    ) -> Result<(Response, Option<Vec<u8>>), Response> {
        let fields = decode(entries).map(|(name, value)| (name, value.into())).collect();
        let mut hash = Hash { fields, is_changed: false };
        let response = hash.execute(self, words)?;
        Ok((response, hash.is_changed.then(|| encode(hash.fields.into_iter()))))
    }
}

struct Hash<'a> {
    fields: Vec<(&'a [u8], Cow<'a, [u8]>)>,
    is_changed: bool,
}

impl<'a> Hash<'a> {
    fn execute(&mut self, command: OnHash, words: &'a [Vec<u8>]) -> Result<Response, Response> {
        let count = |count| Response::Integer(length(count));
        let all = || {
            self.fields.iter().map(|(name, value)| (Response::bulk(name), Response::bulk(value)))
        };
        Ok(match command {
            OnHash::Get => self.get(&words[0]).map_or(Response::Nil, Response::bulk),
            OnHash::Exists => count(self.get(&words[0]).is_some().into()),
            OnHash::StrLen => count(self.get(&words[0]).map_or(0, <[u8]>::len)),
            OnHash::MGet => self.get_all(words)?,
            OnHash::Len => count(self.fields.len()),
            OnHash::GetAll => Response::Map(all().collect()),
            OnHash::Keys => Response::Array(all().map(|(name, _)| name).collect()),
            OnHash::Vals => Response::Array(all().map(|(_, value)| value).collect()),
            OnHash::Scan => Scan::of_collection(words, self.fields.iter().cloned())?,
            OnHash::SetNx if self.get(&words[0]).is_some() => count(0),
            OnHash::Set | OnHash::SetNx => count(self.set_all(words)),
            OnHash::MSet => {
                self.set_all(words);
                Response::OK
            }
            OnHash::Del => {
                let removed = remove(&mut self.fields, words);
                self.is_changed = removed > 0;
                count(removed)
            }
            OnHash::IncrBy => {
                let amount = integer(&words[1])?;
                let number = self.get(&words[0]).map_or(Some(0), decimal);
                let sum = number
                    .ok_or_else(|| Response::error("hash value is not an integer"))?
                    .checked_add(amount);
                let sum =
                    sum.ok_or_else(|| Response::error("increment or decrement would overflow"))?;
                self.set(&words[0], sum.to_string());
                Response::Integer(sum)
            }
            OnHash::IncrByFloat => {
                let sum = decimal_sum(self.get(&words[0]), &words[1]).map_err(Response::error)?;
                self.set(&words[0], sum.clone());
                Response::bulk(sum)
            }
        })
    }

    fn get(&self, field: &[u8]) -> Option<&[u8]> {
        self.fields.iter().find(|(name, _)| *name == field).map(|(_, value)| &**value)
    }

    fn get_all(&self, names: &'a [Vec<u8>]) -> Result<Response, Response> {
        let places = locate(&self.fields, names);
        let values = names.iter().map(|name| Some(&self.fields[*places.get(&**name)?].1));
        if values.clone().flatten().map(|value| value.len()).sum::<usize>() > MAX_RESPONSE {
            return Err(too_long());
        }
        Ok(Response::Array(values.map(|it| it.map_or(Response::Nil, Response::bulk)).collect()))
    }

    fn set(&mut self, field: &'a [u8], value: String) {
        let at = self.fields.iter().position(|(name, _)| *name == field);
        self.put(at.unwrap_or(self.fields.len()), field, value.into_bytes().into());
    }

    /// Returns the number of new fields.
    fn set_all(&mut self, pairs: &'a [Vec<u8>]) -> usize {
        let (before, mut places) =
            (self.fields.len(), locate(&self.fields, pairs.iter().step_by(2)));
        for [name, value] in pairs.as_chunks().0 {
            let at = *places.entry(name).or_insert(self.fields.len());
            self.put(at, name, value.into());
        }
        self.fields.len() - before
    }

    fn put(&mut self, at: usize, name: &'a [u8], value: Cow<'a, [u8]>) {
        self.is_changed = true;
        match self.fields.get_mut(at) {
            Some(field) => field.1 = value,
            None => self.fields.push((name, value)),
        }
    }
}

/// Redis adds with more precision than it prints, so 0.1 + 0.2 is 0.3. Rounding to the operands'
/// decimal places has that effect too.
fn decimal_sum(number: Option<&[u8]>, amount: &[u8]) -> Result<String, &'static str> {
    if let (Some(number), Some(amount)) = (number.map_or(Some(0), decimal), decimal(amount)) {
        return Ok((i128::from(number) + i128::from(amount)).to_string());
    }
    let amount = float(amount).ok_or("value is not a valid float")?;
    if amount.is_infinite() {
        return Err("value is NaN or Infinity");
    }
    let number = number.map_or(Some(0.0), float).ok_or("hash value is not a float")?;
    let places = |it: f64| it.to_string().split_once('.').map_or(0, |(_, rest)| rest.len());
    let rounded = format!("{:.*}", places(number).max(places(amount)).min(17), number + amount);
    let sum = float(rounded.as_bytes()).filter(|sum| sum.is_finite());
    // Adding zero turns -0 into 0.
    Ok((sum.ok_or("increment would produce NaN or Infinity")? + 0.0).to_string())
}
