//! Finds the messages, timers and field values that a protocol can produce, but that were never
//! delivered to a replica in one stage of `check run`. The stages are the single-replica check and
//! the scenarios.
//!
//! A check passes trivially for an input that it never sees. For example, if a change adds a field
//! to heartbeats and the simulated peers always send 0 in it, the single-replica check says nothing
//! about the code that reads the field.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_cluster::traffic::{Form, Forms, Traffic};

use crate::catalog::AnyProtocol;
use crate::run::gaps::{Deliverer, Gap};

/// The traffic of each protocol in each stage.
#[derive(Debug, Default)]
pub(crate) struct Deliveries(BTreeMap<(&'static str, Deliverer), Traffic>);

impl Deliveries {
    /// Records the traffic of these `protocols`, and of no others.
    pub(crate) fn of(protocols: &[&AnyProtocol]) -> Self {
        let stages = |it: &&AnyProtocol| {
            [(it.name, Deliverer::SingleReplica), (it.name, Deliverer::Scenarios)]
        };
        Self(protocols.iter().flat_map(stages).map(|key| (key, Traffic::default())).collect())
    }

    pub(crate) fn traffic(&self, protocol: &'static str, stage: Deliverer) -> Option<&Traffic> {
        self.0.get(&(protocol, stage))
    }

    /// The gaps in the `complete` stages of `protocol`, except those that it lists with a reason.
    pub(crate) fn gaps(&self, protocol: &AnyProtocol, complete: &[Deliverer]) -> Vec<Gap> {
        let all = [Deliverer::SingleReplica, Deliverer::Scenarios]
            .map(|it| self.traffic(protocol.name, it));
        let produced: Forms = all.into_iter().flatten().flat_map(Traffic::produced).collect();
        let mut gaps = Vec::new();
        for &stage in complete {
            let delivered = self.traffic(protocol.name, stage).map(Traffic::delivered);
            let gap = |form: &Form, is_produced| Gap {
                protocol: protocol.name,
                stage,
                form: form.clone(),
                is_produced,
            };
            let is_excused = |form: &Form| {
                protocol
                    .omissions
                    .never_delivered
                    .iter()
                    .any(|(listed, _)| *listed == gap(form, true).to_string())
            };
            let missing = missing(&produced, &delivered.unwrap_or_default(), &is_excused);
            gaps.extend(missing.iter().map(|(form, is_produced)| gap(form, *is_produced)));
        }
        gaps
    }
}

/// The forms that were not delivered, each with whether it was produced. A form that is missing or
/// excused stands for all that lies inside it.
fn missing(
    produced: &Forms,
    delivered: &Forms,
    is_excused: &dyn Fn(&Form) -> bool,
) -> BTreeMap<Form, bool> {
    let arrived: BTreeSet<_> = delivered.iter().flatten().collect();
    let filled_in = |path: &Vec<Form>| {
        let (last, around) = path.split_last()?;
        Some(([around, &[last.filled_in()?]].concat(), false))
    };
    let expected =
        delivered.iter().filter_map(filled_in).chain(produced.iter().map(|it| (it.clone(), true)));
    let outermost = expected.filter_map(|(path, is_produced)| {
        let first = path.into_iter().find(|form| !arrived.contains(form) || is_excused(form))?;
        (!is_excused(&first)).then_some((first, is_produced))
    });
    // Of equal forms the last is kept, which is the produced one.
    outermost.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn forms(all: &[(&'static str, &str, &str)]) -> Forms {
        let each = all.iter().flat_map(|(kind, field, value)| {
            let field = Form::Field { field: (*field).to_owned(), value: (*value).to_owned() };
            [vec![Form::Message(kind)], vec![Form::Message(kind), field]]
        });
        each.collect()
    }

    #[test]
    fn a_new_message_a_value_that_peers_lack_and_a_constant_field_are_missing() {
        let beats = [("beat", "Beat.commit", "0"), ("beat", "Beat.quiet", "false")];
        let new = [("beat", "Beat.commit", "not 0"), ("quiesce", "Quiesce.last", "0")];
        let missing = missing(&forms(&[beats, new].concat()), &forms(&beats), &|_| false);
        let missing: Vec<_> =
            missing.iter().map(|(form, sent)| (form.to_string(), *sent)).collect();
        let expected = [
            ("message quiesce", true),
            ("Beat.commit is not 0", true),
            ("Beat.quiet is true", false),
        ];
        assert_eq!(missing, expected.map(|(form, sent)| (form.to_owned(), sent)));
    }
}
