//! Finds the deciding settings of a *yes*: those for which another value changes the answer.
//!
//! No input proves what is in force on every server, so a *yes* lists these settings for the user
//! to confirm. A setting is left out only if the model keeps the *yes* for its other values. A
//! search that runs out of time therefore makes the list longer, not wrong.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::products::{Chosen, Product, Setting};
use serde_json::{Value, json};

use super::model::{Model, Outcome, relevant_flags};
use super::scopes::Scope;

/// The time limits for one variant. Most violations take milliseconds, so all variants get a short
/// search before any gets a long one.
const SHORT: Duration = Duration::from_millis(200);
const LONG: Duration = Duration::from_secs(2);

/// A setting on which a *yes* depends.
#[derive(Debug)]
pub struct Deciding {
    name: &'static str,
    value: String,
    /// The setting as the product writes it.
    pub line: String,
    /// A line of a file, the command line, or the default.
    pub source: String,
    /// How to confirm it on a running server.
    pub query: &'static str,
    /// The command in the query, between the words before and after it.
    pub command: Option<[&'static str; 3]>,
    /// Whether another value was shown to change the answer. Otherwise that was only not ruled out.
    pub is_shown: bool,
    /// Whether another value was not ruled out because the search ran out of time.
    pub is_out_of_time: bool,
}

impl Deciding {
    /// The setting as JSON.
    #[must_use]
    pub fn json(&self) -> Value {
        json!({
            "name": self.name,
            "value": self.value,
            "source": self.source,
            "confirm_with": self.query,
            "shown_to_decide": self.is_shown,
            "ran_out_of_time": self.is_out_of_time,
        })
    }
}

/// The deciding settings of `scope`, in which these `properties` hold.
pub(super) fn deciding(
    model: &Model<'_>,
    (product, scope): (&Product, &Scope),
    properties: &[&'static str],
) -> Vec<Deciding> {
    let chosen = &scope.chosen;
    let holds = |name: &&'static str| {
        ((relevant_flags(chosen, name), *name), (Outcome::Holds, LONG, false))
    };
    let mut trials = Trials {
        model,
        chosen,
        properties,
        known: properties.iter().map(holds).collect(),
        out_of_time: BTreeSet::new(),
    };
    // The number of servers stands for whether replication is on.
    let facts = product.common_facts().filter(|it| it.name != "replication");
    let mut all: Vec<_> = product
        .settings
        .iter()
        .chain(facts)
        .filter(|it| !chosen.lacks(it.name))
        .map(|it| (it, Outcome::Open))
        .collect();
    for time in [SHORT, LONG] {
        for (setting, outcome) in all.iter_mut().filter(|(_, it)| *it == Outcome::Open) {
            *outcome = trials.weakest(setting.name, &variants(chosen, setting), time);
        }
    }
    // If either of two settings is enough, neither decides alone, but one of them has to be in
    // force.
    let mut harmless = Vec::new();
    for (setting, outcome) in all.iter_mut().filter(|(_, it)| *it == Outcome::Holds) {
        let pairs: Vec<_> = harmless.iter().flat_map(|it| variants(it, setting)).collect();
        *outcome = trials.weakest(setting.name, &pairs, LONG);
        if *outcome == Outcome::Holds {
            harmless.extend(variants(chosen, setting));
        }
    }
    all.retain(|(_, outcome)| *outcome != Outcome::Holds);
    let describe = |(setting, outcome): (&Setting, Outcome)| {
        let is_fact = chosen.facts().iter().any(|it| it.name == setting.name);
        let unstated = if is_fact || setting.line.is_empty() { "assumed" } else { "default" };
        Deciding {
            name: setting.name,
            value: chosen.get(setting.name).to_owned(),
            line: chosen.line(setting),
            source: scope.source(setting.name).map_or(unstated, |it| &it.place).to_owned(),
            query: product.query(setting.name),
            command: product.command_in_query(setting.name),
            is_out_of_time: outcome == Outcome::Open && trials.out_of_time.contains(setting.name),
            is_shown: outcome == Outcome::Violated,
        }
    };
    all.into_iter().map(describe).collect()
}

fn variants(chosen: &Chosen<'static>, setting: &Setting) -> Vec<Chosen<'static>> {
    chosen.alternatives(setting).iter().map(|value| chosen.with_value(setting, value)).collect()
}

/// The searches for variants of `chosen` settings.
struct Trials<'a> {
    model: &'a Model<'a>,
    chosen: &'a Chosen<'static>,
    properties: &'a [&'static str],
    /// The result of each search, its time limit and whether it reached that limit, by the
    /// protocol's flags and the property.
    known: BTreeMap<(Option<String>, &'static str), (Outcome, Duration, bool)>,
    /// The settings for which the latest search ran out of time.
    out_of_time: BTreeSet<&'static str>,
}

impl Trials<'_> {
    /// The weakest result of any property in any of the `variants` of the setting `name`.
    fn weakest(
        &mut self,
        name: &'static str,
        variants: &[Chosen<'static>],
        time: Duration,
    ) -> Outcome {
        if variants.iter().any(|it| self.has_a_new_condition(it)) {
            return Outcome::Violated;
        }
        self.out_of_time.remove(name);
        let mut weakest = Outcome::Holds;
        for &property in self.properties {
            for variant in variants {
                let key = (relevant_flags(variant, property), property);
                let (outcome, tried, needs_time) =
                    self.known.entry(key).or_insert((Outcome::Open, Duration::ZERO, false));
                if *outcome == Outcome::Open && *tried < time {
                    let mut search = self.model.search(variant, &[property]);
                    search.run(self.model, time);
                    (*outcome, *tried, *needs_time) =
                        (search.outcomes()[0], time, search.needs_time());
                }
                self.out_of_time.extend(needs_time.then_some(name));
                weakest = weakest.min(*outcome);
                if weakest == Outcome::Violated {
                    return weakest;
                }
            }
        }
        weakest
    }

    /// Whether a *yes* about `variant` would be withheld, or have a further condition such as
    /// "while the only disk lasts".
    fn has_a_new_condition(&self, variant: &Chosen<'_>) -> bool {
        let own = self.chosen.conditions().unwrap_or_default();
        variant.uncertainties().len() > self.chosen.uncertainties().len()
            || variant.conditions().is_some_and(|all| all.split(", ").any(|it| !own.contains(it)))
    }
}
