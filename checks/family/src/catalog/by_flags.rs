//! The older API for checking a configuration of a protocol, in which each call parses the
//! command-line flags again. [`Configuration`] gives the same answers, and parses the flags only
//! once.

use std::ops::Deref;
use std::sync::Arc;

use clap::ArgMatches;
use holdfast_cluster::{Client, Environment};
use holdfast_contract::consistency::Guarantee;

use super::{Configuration, Family, Worlds};
use crate::ask::{Subjects, Workload};
use crate::error::Failure;
use crate::explore::Explorable;
use crate::family::{Protocols, Setting};
use crate::source::Source;

type Asked<T> = fn(&ArgMatches) -> Result<T, Failure>;

/// A function that puts a configuration into an environment with clients.
pub type Surrounded =
    fn(&ArgMatches, Environment, &'static [Client]) -> Result<Arc<dyn Explorable>, Failure>;

/// Functions that each parse the flags and then call one method of [`Configuration`].
#[derive(Debug)]
pub struct ByFlags {
    /// See [`Configuration::small_worlds`].
    pub ask: Asked<Vec<Workload>>,
    /// The `Debug` text of the protocol's type.
    pub configuration: Asked<String>,
    /// See [`Configuration::source`].
    pub source: Asked<Source>,
    /// See [`Configuration::subjects`].
    pub subjects: Asked<Subjects>,
    /// See [`Configuration::settings`].
    pub settings: Asked<Vec<Setting>>,
    /// See [`Configuration::surrounded`].
    pub surrounded: Surrounded,
    /// The workloads of [`Configuration::worlds`] that come from handwritten scenarios.
    pub situations: fn(&ArgMatches, Option<&str>) -> Result<Vec<Workload>, Failure>,
    /// The workloads of [`Configuration::worlds`] that get random walks.
    pub mixtures: Asked<Vec<Workload>>,
    /// See [`Configuration::recorded`].
    pub recorded: fn(&ArgMatches, Guarantee, &[Client]) -> Result<Workload, Failure>,
}

impl ByFlags {
    pub(super) fn of<P: Protocols>() -> Self {
        Self {
            ask: |flags| Ok(Configuration::read::<P>(flags)?.small_worlds()?.explored),
            configuration: |flags| Ok(format!("{:?}", Configuration::read::<P>(flags)?)),
            source: |flags| Ok(Configuration::read::<P>(flags)?.source()),
            subjects: |flags| Ok(Configuration::read::<P>(flags)?.subjects()),
            settings: |flags| Ok(Configuration::read::<P>(flags)?.settings()),
            surrounded: |flags, environment, clients| {
                Ok(Configuration::read::<P>(flags)?.surrounded(environment, clients))
            },
            situations: |flags, except| {
                let Worlds { mut explored, small, .. } =
                    Configuration::read::<P>(flags)?.worlds(except)?;
                Ok(explored.split_off(small))
            },
            mixtures: |flags| Ok(Configuration::read::<P>(flags)?.worlds(None)?.walked),
            recorded: |flags, guarantee, clients| {
                Configuration::read::<P>(flags)?.recorded(guarantee, clients)
            },
        }
    }
}

impl Deref for Family {
    type Target = ByFlags;

    fn deref(&self) -> &ByFlags {
        &self.by_flags
    }
}

impl Family {
    /// See [`Configuration::worlds`].
    ///
    /// # Errors
    /// If the flags contradict each other.
    pub fn worlds(&self, flags: &ArgMatches, except: Option<&str>) -> Result<Worlds, Failure> {
        (self.read)(flags)?.worlds(except)
    }

    /// See [`Configuration::small_worlds`].
    ///
    /// # Errors
    /// If the flags contradict each other.
    pub fn small_worlds(&self, flags: &ArgMatches) -> Result<Worlds, Failure> {
        (self.read)(flags)?.small_worlds()
    }
}
