//! Earlier releases exported [`holdfast_ask::Decision`] from this module, so the module remains for
//! compatibility.
//!
//! The type here is a wrapper and not a re-export, because cargo-semver-checks cannot follow a
//! re-export from another package.
#![allow(deprecated, missing_docs, reason = "each method is documented where it leads")]

use std::collections::BTreeSet;
use std::time::Duration;

use crate::ask::{Answer, Workload};
use crate::catalog::{Configuration, Family};
use crate::error::Failure;
use crate::explore::Cause;
use crate::schedule::Resources;
use crate::verdict::Judgement;

#[deprecated = "use `holdfast_ask::Decision`"]
#[derive(Debug)]
pub struct Decision(holdfast_ask::Decision);

impl Decision {
    pub fn about(
        family: &Family,
        configuration: &Configuration,
        properties: &[&'static str],
    ) -> Result<Self, Failure> {
        holdfast_ask::Decision::about(family, configuration, properties).map(Self)
    }

    pub fn of(worlds: Vec<Workload>, properties: &[&'static str]) -> Self {
        Self(holdfast_ask::Decision::of(worlds, properties))
    }

    pub fn run(&mut self, time: Duration, resources: &Resources) {
        self.0.run(time, resources);
    }

    pub fn ended_early(&self) -> bool {
        self.0.ended_early()
    }

    pub fn theorem(&self, property: &str) -> Option<&'static str> {
        self.0.theorem(property)
    }

    pub const fn fewer(&self) -> Option<u8> {
        self.0.fewer()
    }

    pub fn found(&self) -> impl Iterator<Item = (&Workload, &Judgement)> {
        self.0.found()
    }

    pub fn answers(&self) -> Vec<Answer<'_>> {
        self.0.answers()
    }

    pub fn wanted(&self) -> &[&'static str] {
        self.0.wanted()
    }

    pub const fn worlds(&self) -> usize {
        self.0.worlds()
    }

    pub fn judges(&self, property: &str) -> bool {
        self.0.judges(property)
    }

    pub fn violated_in(&self, property: &str) -> Option<&Workload> {
        self.0.violated_in(property)
    }

    pub fn is_violated(&self, property: &str) -> bool {
        self.0.is_violated(property)
    }

    pub fn holds(&self, property: &str) -> bool {
        self.0.holds(property)
    }

    pub fn missing(&self, property: &str) -> impl Iterator<Item = (&Workload, Cause)> {
        self.0.missing(property)
    }

    pub fn ways(&self) -> BTreeSet<&'static str> {
        self.0.ways()
    }
}
