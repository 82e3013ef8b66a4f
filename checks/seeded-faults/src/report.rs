//! The results in words.

use std::collections::BTreeMap;
use std::io::{self, Write};

use holdfast_check::seeded::Tally;

use crate::fault::Fault;
use crate::harmless::Harmless;
use crate::protocols::protocol;
use crate::trial::Fate;
use crate::worker::By;

/// What is printed.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Told {
    /// Every fault.
    All,
    /// Those that survived, or were noticed by numbers of steps only.
    Survivors,
}

/// Prints the names of `faults`, and what is wrong. Returns the exit code.
///
/// # Errors
/// If that cannot be written.
pub(crate) fn list(faults: &[&Fault], out: &mut dyn Write) -> io::Result<u8> {
    for Fault { id, function, what, .. } in faults {
        writeln!(out, "{id} in {function}: {what}")?;
    }
    writeln!(out, "{} faults", faults.len())?;
    Ok(0)
}

/// The results of faults.
pub(crate) struct Results<'a> {
    pub(crate) tried: Vec<(&'a Fault, Fate)>,
    /// Listed faults that do not apply or do not compile, with the reason.
    pub(crate) unusable: Vec<(&'a Fault, String)>,
    pub(crate) harmless: &'a Harmless,
}

impl Results<'_> {
    /// The number of results by protocol.
    pub(crate) fn tallies(&self) -> BTreeMap<String, Tally> {
        let mut tallies: BTreeMap<String, Tally> = BTreeMap::new();
        for (fault, fate) in &self.tried {
            let tally = tallies.entry(protocol(&fault.file).to_owned()).or_default();
            tally.tried += 1;
            match fate {
                Fate::Noticed { .. } => tally.noticed += 1,
                Fate::Idle => tally.idle += 1,
                Fate::Unreached | Fate::Survived { .. } => {
                    tally.harmless += usize::from(self.harmless.why(fault).is_some());
                }
            }
        }
        tallies
    }

    /// Prints them. Returns the exit code.
    ///
    /// # Errors
    /// If that cannot be written.
    pub(crate) fn tell(&self, told: Told, out: &mut dyn Write) -> io::Result<u8> {
        for (fault, fate) in &self.tried {
            let is_told = match (told, fate) {
                (Told::All, _) | (Told::Survivors, Fate::Unreached | Fate::Survived { .. }) => true,
                (Told::Survivors, Fate::Noticed { noticed, .. }) => noticed.by > By::Panic,
                (Told::Survivors, Fate::Idle) => false,
            };
            if is_told {
                self.tell_one(fault, fate, out)?;
            }
        }
        for (fault, why) in &self.unusable {
            writeln!(out, "{:10} {}: {}\n{:11}{why}", "UNUSABLE", fault.id, fault.what, "")?;
        }
        writeln!(out)?;
        let tallies = self.tallies();
        for (name, Tally { tried, noticed, idle, harmless }) in &tallies {
            writeln!(
                out,
                "{name:15} {tried:5} faults: {noticed} noticed, {idle} without a difference in any state, \
                 {harmless} harmless, {} survived",
                tried - noticed - idle - harmless
            )?;
        }
        let has_survivors =
            tallies.values().any(|all| all.noticed + all.idle + all.harmless < all.tried);
        Ok(if !self.unusable.is_empty() { 2 } else { u8::from(has_survivors) })
    }

    fn tell_one(&self, fault: &Fault, fate: &Fate, out: &mut dyn Write) -> io::Result<()> {
        let (word, said) = match (fate, self.harmless.why(fault)) {
            (Fate::Noticed { scenario, noticed }, _) => {
                let word = match noticed.by {
                    By::Verdict | By::Panic => "noticed",
                    By::Steps => "steps",
                    By::Foundation => "search",
                };
                (word, format!("{scenario}: {}", noticed.because))
            }
            (Fate::Idle, _) => {
                ("idle", "it makes no difference in any state of any scenario".to_owned())
            }
            (Fate::Unreached | Fate::Survived { .. }, Some(why)) => ("harmless", why.to_owned()),
            (Fate::Unreached, None) => ("UNREACHED", "no scenario gets there".to_owned()),
            (Fate::Survived { tried, unfinished, left }, None) => {
                let tried = tried - unfinished;
                let unfinished = match unfinished {
                    0 => String::new(),
                    count => format!("; {count} grew too large"),
                };
                let left = match left {
                    0 => String::new(),
                    left => format!("; {left} larger ones were not tried"),
                };
                ("SURVIVED", format!("{tried} scenarios come out as claimed{unfinished}{left}"))
            }
        };
        let Fault { id, function, what, .. } = fault;
        let protocol = protocol(&fault.file);
        writeln!(out, "{word:10} {id} in {function} ({protocol}): {what}\n{:11}{said}", "")
    }
}
