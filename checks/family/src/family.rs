//! Defines the interface through which the command line uses a protocol family, which is one
//! protocol with all its settings and scenarios.

mod by_hand;
mod command_line;

use std::fmt::Debug;

use clap::{ArgMatches, Command};
use holdfast_cluster::{
    Alone, Client, Designs, Environment, Narrate, Promise, Property, Section, interned,
};
use holdfast_contract::settings::{self, Deployment, Table};
use holdfast_prove::theorem::Theorem;

pub use crate::ask::Triggers;

use crate::ask::{Question, Witnesses, World};
use crate::error::Failure;
use crate::flags::said;
use crate::repertoire::Repertoire;
pub use crate::setting::Setting;
use crate::source::Source;
use crate::spelling::kebab_case;
use crate::trial::Shown;
pub use by_hand::{Settings, read, safeguards};
use command_line::flags;
pub(crate) use command_line::question;

/// The description of a protocol for the command line: its settings, scenarios, properties and
/// theorems.
pub trait Protocols: Narrate {
    /// A rule of the protocol that a scenario can switch off, to show why it is needed.
    type Safeguard: Copy + Debug + Send + Sync + 'static;

    /// All safeguards.
    const SAFEGUARDS: &'static [Self::Safeguard];
    /// The help text of each safeguard, in the order of [`Self::SAFEGUARDS`].
    const ABOUT_SAFEGUARDS: &'static [&'static str] = &[];
    /// The name of the family.
    const NAME: &'static str;
    /// Other names that the command line accepts.
    const ALIASES: &'static [&'static str];
    /// Properties that no scenario violates, with reasons.
    const NEVER_VIOLATED: &'static [(&'static str, &'static str)];
    /// Kinds of steps that no quick scenario has, with reasons.
    const NEVER_EXERCISED: &'static [(&'static str, &'static str)];
    /// Messages, timers and field values that a stage of `check` need not deliver, with reasons.
    /// Each is written as the report of a run names it, such as
    /// `single-replica: Confirm.asked_at is not 0`.
    const NEVER_DELIVERED: &'static [(&'static str, &'static str)] = &[];
    /// The names of the scenarios whose claims rely on their exact requests, or on their limits of
    /// timeouts and ticks. They get no long random runs.
    const BOUNDED: &'static [&'static str] = &[];
    /// The rows of a user's protocol in the table of designs.
    const DESIGNS: Designs<Self> = Designs::NONE;
    /// Whether it is a user's protocol. Its scenarios are then started before any search, so that a
    /// mistake in one is reported as such.
    const IS_OWN: bool = false;
    /// Known facts that no scenario shows, with reasons.
    const LEFT_OUT: &'static [(&'static str, &'static str)];

    /// The theorems about the protocol, which hold for any number of replicas.
    const THEOREMS: &'static [&'static Theorem] = &[];

    /// The mappings from cluster states to the theorems' relations, with which `prove --try` tests
    /// their statements.
    const SHOWN: &'static [Shown<Self>] = &[];

    /// The theorem by which the property called `name` holds with this configuration in
    /// `environment`, whatever its size and however often its faults happen. `None` if there is
    /// none.
    fn theorem(
        &self,
        _name: &str,
        _environment: &Environment,
        _clients: &[Client],
    ) -> Option<&'static Theorem> {
        None
    }

    /// The handwritten scenarios, by section.
    fn sections() -> &'static [Section<Self>];

    /// All invariants and liveness properties, without the guarantees of clients.
    fn properties() -> Vec<Property<Self>>;

    /// Whether `safeguard` is on.
    fn is_on(&self, safeguard: Self::Safeguard) -> bool;

    /// Switches all safeguards on.
    #[must_use]
    fn with_all_safeguards(self) -> Self;

    /// The names of all safeguards.
    fn safeguards() -> Vec<String> {
        Self::SAFEGUARDS.iter().map(|known| safeguard(*known)).collect()
    }

    /// The names of the safeguards that are off.
    fn without(&self) -> Vec<String> {
        let off = Self::SAFEGUARDS.iter().filter(|known| !self.is_on(**known));
        off.map(|known| safeguard(*known)).collect()
    }

    /// Switches `safeguard` off.
    #[must_use]
    fn without_safeguard(self, safeguard: Self::Safeguard) -> Self {
        let _ = safeguard;
        self
    }

    /// The protocol's settings, including safeguards. A protocol that returns `None` implements
    /// [`Self::flags`], [`Self::settings`] and [`Self::question`] itself.
    #[must_use]
    fn table() -> Option<Table<Self>> {
        None
    }

    /// The settings and defaults with which nodes run this protocol, if nodes have defaults of
    /// their own.
    #[must_use]
    fn deployment() -> Option<Deployment<Self>> {
        None
    }

    /// The events and values from which scenarios are generated. `None` disables generated
    /// scenarios.
    #[must_use]
    fn repertoire() -> Option<Repertoire<Self>> {
        None
    }

    /// The conditions on settings and faults under which each property is guaranteed.
    #[must_use]
    fn promises() -> &'static [Promise<Self>] {
        &[]
    }

    /// The scenarios of the single-replica check. Those most likely to find a bug come first.
    #[must_use]
    fn alone() -> Vec<Alone<Self>> {
        Vec::new()
    }

    /// Whether its reads rely on the tokens that clients send back.
    fn reads_by_token(&self) -> bool {
        false
    }

    /// The differences between this configuration and the default.
    fn settings(&self) -> Vec<Setting> {
        differences(Self::table().as_ref(), self)
    }

    /// The Rust expression that makes this configuration, for a scenario.
    fn source(&self) -> Source {
        Source::Text(format!("{self:?}"))
    }

    /// The events that must be possible for the policies of this configuration to have an effect.
    fn triggers(&self) -> Triggers {
        Triggers::default()
    }

    /// Whether a read-modify-write operation, such as an increment, runs as a separate read and
    /// write, so that other updates can come in between.
    fn modifies_in_steps(&self) -> bool {
        false
    }

    /// Whether requests are deduplicated across replicas. If not, a write that a client retries at
    /// another replica counts as two writes.
    fn recognises_requests(&self) -> bool {
        true
    }

    /// A smaller number of replicas with which this configuration has the same guarantees, if there
    /// is one.
    fn enough_replicas(&self) -> Option<u8> {
        None
    }

    /// Whether the protocol has registers. Without them `ask` only uses environments and clients of
    /// handwritten scenarios.
    #[must_use]
    fn has_registers() -> bool {
        true
    }

    /// The heading of the protocol's flags in `--help`.
    const HEADING: &'static str = "Policies";

    /// The setting behind which `--tokens` is listed, if clients may send the token of what they
    /// have seen.
    const TOKENS_AFTER: Option<&'static str> = None;

    /// Adds the flags of a configuration to a command.
    fn flags(command: Command) -> Command {
        flags::<Self>(command)
    }

    /// Selects the properties that `ask` checks for this configuration in `world`. By default it
    /// selects all.
    fn asked(self, world: &World) -> Question<Self> {
        let _ = world;
        let replicas = self.replicas();
        let (about_the_end, invariants) =
            Self::properties().into_iter().partition(Property::is_liveness);
        let witnesses =
            Witnesses::new(Property::A_READ_IS_ANSWERED, Property::EVERY_CLIENT_IS_DONE);
        Question { invariants, about_the_end, ..Question::new(self, replicas, witnesses) }
    }

    /// The question and the environment that the flags describe.
    ///
    /// # Errors
    /// If the flags contradict each other.
    fn question(flags: &ArgMatches) -> Result<(World, Question<Self>), Failure> {
        question(said(flags, &Self::flags(Command::new(Self::NAME))))
    }

    /// Whether the property called `name` applies to this configuration.
    fn can_be_judged_by(&self, name: &str) -> bool {
        let _ = name;
        true
    }
}

/// Returns the `properties` that apply to the configuration `protocol`.
pub fn applying<P: Protocols>(protocol: &P, properties: &[Property<P>]) -> Vec<Property<P>> {
    properties.iter().filter(|one| protocol.can_be_judged_by(one.name)).copied().collect()
}

/// The name of a safeguard on the command line. Only models can switch one off.
fn safeguard(safeguard: impl Debug) -> String {
    kebab_case(&format!("{safeguard:?}"))
}

/// The settings of `of` that differ from the usual ones. Without a table there are none.
pub(crate) fn differences<P: Protocols>(table: Option<&Table<P>>, of: &P) -> Vec<Setting> {
    let Some(table) = table else { return Vec::new() };
    let told = |(flag, value): (&'static str, String)| {
        let is_list = table.find(flag).is_some_and(|setting| setting.is_list);
        let values = if is_list { value.split(',').collect() } else { vec![value.as_str()] };
        let each = values.into_iter().map(|value| Setting { flag, value: value.to_owned() });
        each.collect::<Vec<_>>()
    };
    table.differences(of).into_iter().flat_map(told).collect()
}

/// Adapts `table` to model checking: limits the number of replicas, and adds the setting that
/// switches safeguards off.
#[must_use]
pub fn explored<P: Protocols>(mut table: Table<P>) -> Table<P> {
    for setting in &mut table.settings {
        if SIZES.contains(&setting.name) {
            *setting = setting.clone().within(1..=MOST_REPLICAS);
        }
    }
    table.with(without("without <SAFEGUARD>", "A safeguard to switch off. May be repeated"))
}

/// The settings that count replicas.
pub(crate) const SIZES: [&str; 4] = ["replicas", "n", "w", "r"];

/// The largest clusters that can be asked about. More than seven replicas are too many to explore,
/// but some guarantees are proved for any number.
const MOST_REPLICAS: i64 = 16;

/// Creates the setting that switches safeguards off. `usage` has its name and placeholder, as in
/// `without <SAFEGUARD>`.
#[must_use]
pub fn without<P: Protocols>(usage: &'static str, about: &'static str) -> settings::Setting<P> {
    let get = |of: &P| Some(of.without().join(",")).filter(|off| !off.is_empty());
    let set = |of: &mut P, text: &str| {
        let mut changed = of.clone().with_all_safeguards();
        for name in text.split(',').filter(|name| !["", "none"].contains(name)) {
            let known = P::SAFEGUARDS.iter().find(|known| safeguard(**known) == name);
            let known = known.ok_or_else(|| format!("one of {}", P::safeguards().join(", ")))?;
            changed = changed.without_safeguard(*known);
        }
        *of = changed;
        Ok(())
    };
    let names = P::SAFEGUARDS.iter().map(|known| interned(&safeguard(*known))).collect();
    let meanings = P::ABOUT_SAFEGUARDS.iter().map(|about| about.trim()).collect();
    settings::Setting::by(usage, about, get, set).listing(names).meaning(meanings)
}

/// The reason why no quick scenario has crashes within a step.
pub const CRASH_DURING_A_STEP: &str =
    "Where a message may stay undelivered it looks like a crash after the step.";
/// The reason why no scenario violates a property about message handlers.
pub const ONLY_FAULTS: &str =
    "It says what the handlers do in every configuration: only faults in them violate it.";

/// Expands, inside an `impl` of [`Protocols`], to the items that all built-in protocols share.
///
/// `Safeguard`, `Safeguards` and `scenarios` must be in scope. The argument names the constructor
/// of the default configuration, and the field with the number of replicas:
///
/// ```text
/// holdfast_family::layout!(Leaderless::majority(copies));
/// ```
///
/// If `over log` follows the argument, safeguards of the underlying log can be switched off, too.
#[macro_export]
macro_rules! layout {
    ($protocol:ident::$usual:ident($($replicas:ident).+) $(over $log:ident)?) => {
        type Safeguard = Safeguard;

        const SAFEGUARDS: &'static [Safeguard] = Safeguard::ALL;
        const ABOUT_SAFEGUARDS: &'static [&'static str] = Safeguard::ABOUT;
        const LEFT_OUT: &'static [(&'static str, &'static str)] = scenarios::LEFT_OUT;

        fn sections() -> &'static [::holdfast_cluster::Section<Self>] {
            scenarios::SECTIONS
        }

        fn is_on(&self, safeguard: Safeguard) -> bool {
            self.has(safeguard)
        }

        fn with_all_safeguards(self) -> Self {
            Self { safeguards: Safeguards::ALL, ..self }
        }

        fn without_safeguard(self, safeguard: Safeguard) -> Self {
            Self { safeguards: self.safeguards.without(safeguard), ..self }
        }

        fn table() -> Option<::holdfast_contract::settings::Table<Self>> {
            let table = $crate::family::explored(
                <Self as ::holdfast_contract::settings::Configured>::table(),
            );
            $(
                let about = "A mechanism of the log to switch off. May be repeated";
                let without = $crate::family::without("log-without <SAFEGUARD>", about);
                let table = table.with(without.of(|of: &Self| &of.$log, |of| &mut of.$log));
            )?
            Some(table)
        }

        fn source(&self) -> $crate::source::Source {
            let replicas = self.$($replicas).+;
            let usual = concat!(stringify!($protocol), "::", stringify!($usual));
            let spelt = format!("{usual}({replicas})");
            $crate::source::configuration(self, &Self::$usual(replicas), &spelt)
        }
    };
}
