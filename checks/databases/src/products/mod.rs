//! Database products and their settings, and the translation of those settings to the settings of
//! one of Holdfast's protocols. Settings are spelt as in the products' manuals.
//!
//! [`PRODUCTS`] is the single table of products, which the command line, the tests and the page
//! "Your database" all use. [`answers`] lists configurations for which the correct answer is known
//! from manuals and incident reports.

mod alternatives;
pub mod answers;
mod basis;
mod change;
mod drbd;
mod elasticsearch;
mod facts;
pub mod file;
mod kafka;
mod leaderless;
mod majorities;
mod mongodb;
mod mysql;
mod observed;
mod postgresql;
mod queries;
mod recipe;
mod redis;
mod setting;
mod story;
mod translation;
mod words;

pub use change::Change;
pub use holdfast_scenarios::ask::guarantee::ClientGuarantee;
pub use holdfast_text::is_same;
pub use observed::{Observation, Outcome};
pub use recipe::{Part, Recipe};
pub use setting::Setting;
pub(crate) use setting::{SWITCH, TEXT};
pub use translation::{Chosen, Translation, is_switch};
pub use words::Words;

/// A database or a store.
#[derive(Debug)]
pub struct Product {
    /// Its name on the command line.
    pub name: &'static str,
    /// Its other names on the command line.
    pub aliases: &'static [&'static str],
    /// Its name as a heading.
    pub title: &'static str,
    /// The product's terminology, such as "primary" and "standby".
    pub words: Words,
    /// The usual name of its configuration file, and how that is written.
    pub file: (&'static str, file::Format),
    /// The settings that Holdfast models for this product.
    pub settings: &'static [Setting],
    /// The settings with the strongest guarantees, where they differ from the defaults.
    pub safest: &'static [(&'static str, &'static str)],
    /// The behaviour that the protocol here does not model.
    pub not_covered: &'static str,
    /// The names that chosen settings give to followers.
    pub named: fn(&Chosen<'_>) -> Vec<String>,
    /// All single changes that may strengthen chosen settings, the cheapest first.
    pub stronger: fn(&Chosen<'_>) -> Vec<Change>,
    /// The translation of chosen settings to a protocol with its settings.
    pub translate: fn(&Chosen<'_>) -> Result<Translation, String>,
}

/// All products.
pub const PRODUCTS: &[Product] = &[
    postgresql::POSTGRESQL,
    postgresql::PATRONI,
    mysql::MYSQL,
    mysql::MARIADB,
    mysql::GROUP_REPLICATION,
    mysql::GALERA,
    redis::REDIS,
    mongodb::MONGODB,
    kafka::KAFKA,
    majorities::RABBITMQ,
    majorities::JETSTREAM,
    majorities::ETCD,
    majorities::CONSUL,
    majorities::ZOOKEEPER,
    majorities::COCKROACHDB,
    majorities::TIKV,
    leaderless::CASSANDRA,
    leaderless::DYNAMODB,
    leaderless::RIAK,
    leaderless::COUCHDB,
    elasticsearch::ELASTICSEARCH,
    drbd::DRBD,
];

/// The product with this name or alias, in any letter case, also with a release behind it:
/// `mongodb-4.4`.
#[must_use]
pub fn find(name: &str) -> Option<&'static Product> {
    let name = &name[..name.len() - release(name).len()];
    PRODUCTS.iter().find(|product| {
        is_same(product.name, name) || product.aliases.iter().any(|alias| is_same(alias, name))
    })
}

/// The release at the end of a product's name, or nothing.
#[must_use]
pub fn release(name: &str) -> &str {
    let is_of_release = |letter: char| letter.is_ascii_digit() || letter == '.';
    &name[name.trim_end_matches(is_of_release).len()..]
}

impl Product {
    /// The setting called `name`, as the manual or a flag spells it.
    #[must_use]
    pub fn setting(&self, name: &str) -> Option<&'static Setting> {
        self.called(name).next()
    }

    /// All settings called `name`: `CONSISTENCY` is one for writes and one for reads.
    pub fn called(&self, name: &str) -> impl Iterator<Item = &'static Setting> {
        self.settings.iter().filter(move |setting| setting.is_called(name))
    }
}
