//! Helpers for a protocol that defines its command-line flags by hand, instead of deriving them
//! from a table of settings.

use std::fmt::Debug;

use clap::{ArgMatches, FromArgMatches};

use super::{Protocols, Setting, safeguard};
use crate::error::Failure;
use crate::spelling::spelt;

/// The differences between a configuration and the default.
pub struct Settings(Vec<Setting>);

impl Settings {
    /// A list that begins with `settings`, which are always shown.
    #[must_use]
    pub const fn always(settings: Vec<Setting>) -> Self {
        Self(settings)
    }

    /// A list with the number of replicas, which is always shown.
    #[must_use]
    pub fn replicas(count: u8) -> Self {
        Self(vec![Setting { flag: "replicas", value: count.to_string() }])
    }

    /// Adds a policy if it `differs` from the default.
    pub(crate) fn tell(&mut self, differs: bool, flag: &'static str, value: String) {
        if differs {
            self.0.push(Setting { flag, value });
        }
    }

    /// Adds one of `choices`, unless it is the default.
    pub fn choice<T: PartialEq + Debug>(
        &mut self,
        flag: &'static str,
        choices: &[(&str, T)],
        [chosen, usual]: [&T; 2],
    ) {
        self.tell(chosen != usual, flag, spelt(choices, chosen));
    }

    /// All settings, and then the safeguards that are off.
    pub fn without<P: Protocols>(self, protocol: &P) -> Vec<Setting> {
        let off = protocol.without().into_iter().map(|value| Setting { flag: "without", value });
        self.0.into_iter().chain(off).collect()
    }
}

/// All safeguards by name, as values of a flag.
#[must_use]
pub fn safeguards<P: Protocols>() -> &'static [(&'static str, P::Safeguard)] {
    let named = |known: &P::Safeguard| (&*safeguard(*known).leak(), *known);
    // The leak is bounded, because a command is built only a few times in a process.
    P::SAFEGUARDS.iter().map(named).collect::<Vec<_>>().leak()
}

/// Parses the flags of a family into its own type.
///
/// # Errors
/// If they contradict each other.
pub fn read<F: FromArgMatches>(flags: &ArgMatches) -> Result<F, Failure> {
    F::from_arg_matches(flags).map_err(|error| Failure::Usage(error.to_string()))
}
