//! Reads the table `[policies]` of a cluster file, and checks it against the settings that the
//! protocol declares.

use std::collections::BTreeMap;
use std::fmt;

use holdfast_contract::settings::{Misfit, Setting};
use holdfast_contract::vocabulary::ReplicaSet;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use toml::{Spanned, Value};

use crate::source::{ConfigError, Source};
use crate::tables::ClusterFile;

/// The name of the table that configures the log on which a protocol is built.
const LOG: &str = "log";

/// The tables `[policies]` and `[policies.log]`, with their values as text.
#[derive(Debug, Default)]
pub struct Policies {
    own: BTreeMap<String, Spanned<String>>,
    log: Option<Box<Spanned<Self>>>,
}

impl<'de> Deserialize<'de> for Policies {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Table;

        impl<'de> Visitor<'de> for Table {
            type Value = Policies;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a table of policies")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Policies, A::Error> {
                let mut said = Policies::default();
                while let Some(name) = map.next_key::<String>()? {
                    if name == LOG {
                        said.log = Some(Box::new(map.next_value()?));
                    } else {
                        let value: Spanned<Value> = map.next_value()?;
                        let text = Spanned::new(value.span(), text(value.get_ref()));
                        said.own.insert(name, text);
                    }
                }
                Ok(said)
            }
        }

        deserializer.deserialize_map(Table)
    }
}

/// A value as the text of a setting: lists have commas between their parts.
fn text(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(values) => values.iter().map(text).collect::<Vec<_>>().join(","),
        other => other.to_string(),
    }
}

/// A setting that a file can name.
#[derive(Clone, Copy, Debug)]
pub struct Policy {
    name: &'static str,
    /// Whether the policy belongs in `[policies.log]`, which configures the log that the protocol
    /// is built on.
    is_of_log: bool,
}

impl Policy {
    /// The policies for these settings.
    #[must_use]
    pub fn all<C>(settings: &[Setting<C>]) -> Vec<Self> {
        let policy =
            |setting: &Setting<C>| Self { name: setting.name, is_of_log: setting.is_of_part };
        settings.iter().map(policy).collect()
    }
}

impl ClusterFile<Policies> {
    /// Parses `source`. Unlike [`Source::parse`], this is compiled once, and not in each protocol's
    /// package.
    ///
    /// # Errors
    /// If the text is not valid TOML, or does not have the structure of a cluster file.
    pub fn read(source: &Source<'_>) -> Result<Self, ConfigError> {
        source.parse()
    }

    /// Checks that the file names only `known` policies, and calls `configure` with the number of
    /// replicas and those policies.
    ///
    /// # Errors
    /// With the line of a policy that is unknown, or that `configure` refuses.
    pub fn configured<C>(
        &self,
        source: &Source<'_>,
        known: &[Policy],
        configure: impl FnOnce(u8, &[(&str, &str)]) -> Result<C, Misfit>,
    ) -> Result<C, ConfigError> {
        let nodes = self.nodes(source)?;
        let log = self.policies.log.as_ref().map(|log| log.get_ref());
        self.policies.check_names(source, known, false)?;
        log.map_or(Ok(()), |log| log.check_names(source, known, true))?;
        let named = self.policies.own.iter().chain(log.into_iter().flat_map(|log| &log.own));
        let chosen: Vec<_> = named.map(|(name, value)| (&**name, &**value.get_ref())).collect();
        configure(nodes, &chosen).map_err(|Misfit { setting, value, problem }| {
            self.wrong_policy(source, known, &setting, format!("\"{value}\" {problem}"))
        })
    }

    /// Creates an error about the policy `name`. If the file omits that policy, the error points to
    /// the replicas, whose number determines its value.
    #[must_use]
    pub fn wrong_policy(
        &self,
        source: &Source<'_>,
        known: &[Policy],
        name: &str,
        problem: String,
    ) -> ConfigError {
        let (table, said) = if known.iter().any(|policy| policy.name == name && policy.is_of_log) {
            ("policies.log", self.policies.log.as_ref().map(|log| log.get_ref()))
        } else {
            ("policies", Some(&self.policies))
        };
        let value = said.and_then(|said| said.own.get(name));
        let span = value.map_or_else(|| self.replicas.span(), Spanned::span);
        source.wrong(span, &format!("{table}.{name}"), problem)
    }
}

impl<P> ClusterFile<P> {
    /// The number of replicas that the file lists.
    ///
    /// # Errors
    /// If there are none, or more than a cluster can have.
    pub fn nodes(&self, source: &Source<'_>) -> Result<u8, ConfigError> {
        let (count, most) = (self.replicas.get_ref().len(), ReplicaSet::CAPACITY - 1);
        u8::try_from(count).ok().filter(|count| (1..=most).contains(count)).ok_or_else(|| {
            source.wrong(
                self.replicas.span(),
                "replicas",
                format!("the file lists {count} replicas, but a cluster has 1 to {most}"),
            )
        })
    }
}

impl Policies {
    /// Rejects unknown names in `[policies]` or `[policies.log]`.
    fn check_names(
        &self,
        source: &Source<'_>,
        known: &[Policy],
        is_of_log: bool,
    ) -> Result<(), ConfigError> {
        let here = || known.iter().filter(|policy| policy.is_of_log == is_of_log);
        let has_log = !is_of_log && known.iter().any(|policy| policy.is_of_log);
        let log = self.log.as_ref().filter(|_| !has_log).map(|log| (LOG, log.span()));
        let own = self.own.iter().map(|(name, value)| (name.as_str(), value.span()));
        let mut unknown =
            own.filter(|(name, _)| here().all(|policy| policy.name != *name)).chain(log);
        let Some((name, span)) = unknown.next() else { return Ok(()) };
        let names: Vec<_> = here().map(|policy| format!("`{}`", policy.name)).collect();
        let problem = format!("unknown field `{name}`, expected one of {}", names.join(", "));
        Err(source.wrong(span, "", problem))
    }
}
