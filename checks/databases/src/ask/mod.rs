//! Turns a user's files and flags for a product into one question about a protocol.
//!
//! `arguments` and `said` read the input, and `scopes` divides it into servers, topics or
//! resources. `weakest` picks the one that the answer is about. `gaps` finds the facts that the
//! input does not state, and `deciding` the settings on which a *yes* depends.

mod advice;
pub mod arguments;
mod basis;
mod conflicts;
mod deciding;
mod gaps;
mod inputs;
mod lines;
mod model;
mod names;
mod placeholders;
mod said;
mod scopes;
mod turns;
mod unrelated;
mod weakest;

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use holdfast_scenarios::catalog::{AnyProtocol, Configuration};
use holdfast_scenarios::decision::advice::{Cure, Search};
use holdfast_scenarios::error::Failure;

use crate::products::{Chosen, ClientGuarantee, Product, Translation};
use arguments::Asked;
pub use basis::Basis;
pub use deciding::Deciding;
pub use gaps::Gaps;
pub use model::Model;
pub use names::printed;
pub use placeholders::{Missing, quoted};
use scopes::Scope;
use weakest::{Weakest, weakest};

/// The time limit for finding the deciding settings of a *yes*.
const TIME_FOR_DECIDING: Duration = Duration::from_secs(6);

/// The properties that a user asks about in a configuration.
pub type Wanted<'a> =
    &'a dyn Fn(&AnyProtocol, &Configuration) -> Result<Vec<&'static str>, Failure>;

/// The weakest server, topic or resource in a user's input, and the protocol that behaves like it.
pub struct Deployment<'a> {
    /// The product.
    pub product: &'static Product,
    /// Its settings.
    pub chosen: Chosen<'static>,
    /// How they translate to the protocol's.
    pub translation: Translation,
    /// The protocol.
    pub protocol: &'a AnyProtocol,
    /// The protocol's settings.
    pub configuration: Configuration,
    /// What the answer assumes.
    pub basis: Basis,
    /// What was read from files, and what the model leaves out.
    pub notes: Vec<String>,
    /// The settings and files that were not understood, each with its place.
    pub not_understood: Vec<String>,
    /// Whether the user says that they do not matter.
    pub is_accepted: bool,
    /// Whether the search for another server, topic or client did not finish.
    pub is_unfinished: bool,
    /// A known bug of the release that can make reads stale.
    pub bug_in_reads: Option<&'static str>,
    model: Model<'a>,
    scope: &'a Scope,
}

impl<'a> Deployment<'a> {
    /// Finds the weakest part of the input. Keeping writes counts first, even if it is not among
    /// the `wanted` properties.
    ///
    /// # Errors
    /// If the input contradicts itself, or its settings do not fit together.
    pub fn of(
        product: &'static Product,
        asked: &'a Asked,
        model: Model<'a>,
        wanted: Wanted<'_>,
    ) -> Result<Self, Failure> {
        conflicts::refuse_contradictions(product, asked)?;
        let compared = |scope: &Scope| {
            let (protocol, configuration, _) = model.configured(&scope.chosen)?;
            let kept = ClientGuarantee::Kept.property(protocol.name);
            let others = wanted(protocol, &configuration)?.into_iter().filter(|it| *it != kept);
            Ok([kept].into_iter().chain(others).collect())
        };
        let Weakest { scope, gaps, causes, unfinished } =
            weakest(&model, (product, asked), compared)?;
        let chosen = gaps.as_ref().map_or(&scope.chosen, |gaps| &gaps.shown).clone();
        let (protocol, configuration, translation) = model.configured(&chosen)?;
        let basis = Basis::of(asked, scope, &chosen, &translation, (gaps, causes));
        let late = unfinished.map(|it| {
            format!("The search for {} did not finish. Run it again with more --time.", it.name)
        });
        let mut notes = Vec::from_iter(late.into_iter().chain(asked.said.read.iter().cloned()));
        notes.extend(basis.sentences());
        if !basis.is_undecided() {
            notes.extend(translation.notes.iter().map(|note| (*note).to_owned()));
        }
        notes.push(format!("Not covered: {}", product.not_covered));
        let uncertainties =
            BTreeSet::from_iter(asked.scopes.iter().flat_map(|it| it.chosen.uncertainties()));
        Ok(Self {
            not_understood: uncertainties
                .into_iter()
                .chain(asked.said.not_understood.clone())
                .collect(),
            is_accepted: asked.is_accepted,
            is_unfinished: unfinished.is_some(),
            bug_in_reads: asked.scopes.iter().find_map(|scope| scope.chosen.bug_in_reads()),
            product,
            chosen,
            translation,
            protocol,
            configuration,
            basis,
            notes,
            model,
            scope,
        })
    }

    /// Whether the user has added flags of the protocol.
    #[must_use]
    pub const fn has_added_flags(&self) -> bool {
        !self.model.more.is_empty()
    }

    /// The cheapest changes of its settings that make the guarantee of `search` hold.
    #[must_use]
    pub fn cure(&self, search: &Search<'_>) -> Option<Cure> {
        advice::cure(search, self.product, &self.chosen, |it| Ok(self.model.configured(it)?.1))
    }

    /// The settings on which these `properties` depend, which all hold.
    #[must_use]
    pub fn deciding(&self, properties: &[&'static str]) -> Vec<Deciding> {
        let until = self.model.until.min(Instant::now() + TIME_FOR_DECIDING);
        deciding::deciding(&Model { until, ..self.model }, (self.product, self.scope), properties)
    }
}
