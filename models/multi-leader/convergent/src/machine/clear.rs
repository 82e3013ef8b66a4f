//! Deletes a key of any type, and overwrites a key that holds several types.

use std::collections::{BTreeMap, BTreeSet};

use super::event::Change;
use super::step::StepContext;
use super::update::Decision;
use crate::{Kind, Limit, RegisterRule};
use holdfast_contract::vocabulary::{Context, Key, Outcome, Refusal, Value};

impl StepContext<'_> {
    /// Decides a `Write` of `value`, or a `Delete`. `known` is the client's causal context.
    ///
    /// # Rule 3.5: Keys of other types
    /// 1. A `Delete` of a counter, a set or a text creates the change `Clear`, and so does a
    ///    `Write` or `Delete` of a key that holds several types. The change has the counter's sums.
    /// 2. If the request has a context, the change spares what its client has not seen. For that,
    ///    `beside` lists the versions of the register that the context lacks. It also lists the
    ///    elements that the context lacks, if the key holds several types, or holds a text and the
    ///    context is not empty. A read of a counter or a set alone returns no context.
    /// 3. Refuse with `AnotherKind` if the key is only a counter or a set, and a context that is
    ///    not empty lacks a version of the register. The key has then changed its type since the
    ///    client's read.
    /// 4. A counter does not record which updates its sums include. So refuse a `Write` of a key
    ///    with a counter with `AnotherKind`, unless it has no context or one with all of
    ///    `delivered`. A `Delete` removes the counter in any case.
    /// 5. To apply `Clear`, raise `cleared` to its sums. Remove the additions to the set that are
    ///    in the event's past, and erase the elements of the text that were visible in that past,
    ///    except those in `beside`. Then apply it like `Replace`.
    ///
    /// # Other settings
    /// - `limit escrow`: a counter is never cleared (rule 3.5), because other replicas may be
    ///   spending their quotas. A `Delete` of its key removes only the other types. It gets
    ///   `AnotherKind` if there are none, and a `Write` always does.
    pub(crate) fn decide_overwrite(
        &self,
        key: &Key,
        value: Option<Value>,
        known: Option<&Context>,
    ) -> Decision {
        let cell = self.cell(key);
        let is_register = cell.kind().is_none_or(|kind| kind == Kind::Register);
        if is_register || value.is_some() && !cell.is_mixed() {
            return self.decide_write(key, value, Outcome::Done, known);
        }
        let known = known.filter(|_| self.policy.register == RegisterRule::KeepAll);
        let has_seen_all = known.is_none_or(|it| self.replica.durable.delivered.is_subset(it));
        let has_quotas = self.policy.limit == Limit::Escrow && cell.counter.is_used();
        let is_refused = match value {
            Some(_) => has_quotas || cell.counter.is_used() && !has_seen_all,
            None => has_quotas && !cell.is_mixed(),
        };
        if is_refused {
            return Err(Outcome::Refused(Refusal::AnotherKind));
        }
        let mut beside = known.map_or_else(BTreeSet::new, |it| cell.register.unknown_to(it));
        let is_text = cell.kind() == Some(Kind::Text);
        let is_outdated = !beside.is_empty() && known.is_some_and(|it| !it.is_empty());
        if is_outdated && !is_text && !cell.is_mixed() {
            return Err(Outcome::Refused(Refusal::AnotherKind));
        }
        let known = known.filter(|it| cell.is_mixed() || is_text && !it.is_empty());
        if let Some(known) = known {
            let visible = cell.text.elements().filter(|it| it.value.is_some());
            let elements = cell.set.additions().chain(visible.map(|it| it.dot));
            beside.extend(elements.filter(|dot| !known.contains(*dot)));
        }
        let sums = if has_quotas { BTreeMap::new() } else { cell.counter.sums };
        Ok((key.clone(), Change::Clear { value, sums, beside }, Outcome::Done))
    }
}
