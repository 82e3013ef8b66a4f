//! The list of databases whose servers this package can start.

use super::mysql::MySql;
use super::redis::{REDIS, Redis, VALKEY};
use super::variant::{MARIADB, MYSQL};
use super::{
    Start, consul, couchdb, etcd, galera, mongodb, nats, patroni, postgresql, rabbitmq, zookeeper,
};
use holdfast_scenarios::error::Failure;

/// How the servers of a product are found and started.
pub(crate) struct Engine {
    /// The name of the servers on the command line.
    pub(super) name: &'static str,
    /// The name of the product.
    pub(super) product: &'static str,
    /// Checks that the servers are installed. The error says what to install.
    pub(super) look: fn() -> Result<(), Failure>,
    pub(super) start: Start,
}

/// All products whose servers can be started.
pub(super) const ENGINES: &[Engine] = &[
    Engine {
        name: "postgresql",
        product: "postgresql",
        look: || postgresql::programs().map(drop),
        start: |chosen, names| Ok(Box::new(postgresql::PostgreSql::start(chosen, names)?)),
    },
    Engine {
        name: "patroni",
        product: "patroni",
        look: || patroni::programs().map(drop),
        start: |chosen, names| Ok(Box::new(patroni::Patroni::start(chosen, names.len())?)),
    },
    Engine {
        name: "mysql",
        product: "mysql",
        look: || MYSQL.program().map(drop),
        start: |chosen, names| Ok(Box::new(MySql::start(MYSQL, chosen, names.len() - 1)?)),
    },
    Engine {
        name: "mariadb",
        product: "mariadb",
        look: || MARIADB.program().map(drop),
        start: |chosen, names| Ok(Box::new(MySql::start(MARIADB, chosen, names.len() - 1)?)),
    },
    Engine {
        name: "redis",
        product: "redis",
        look: || REDIS.programs().map(drop),
        start: |chosen, names| Ok(Box::new(Redis::start(REDIS, chosen, names.len() - 1)?)),
    },
    Engine {
        name: "valkey",
        product: "redis",
        look: || VALKEY.programs().map(drop),
        start: |chosen, names| Ok(Box::new(Redis::start(VALKEY, chosen, names.len() - 1)?)),
    },
    Engine {
        name: "mongodb",
        product: "mongodb",
        look: || mongodb::programs().map(drop),
        start: |chosen, names| Ok(Box::new(mongodb::MongoDb::start(chosen, names.len())?)),
    },
    Engine {
        name: "etcd",
        product: "etcd",
        look: || etcd::programs().map(drop),
        start: |chosen, names| Ok(Box::new(etcd::Etcd::start(chosen, names.len())?)),
    },
    Engine {
        name: "consul",
        product: "consul",
        look: || consul::program().map(drop),
        start: |chosen, names| Ok(Box::new(consul::Consul::start(chosen, names.len())?)),
    },
    Engine {
        name: "couchdb",
        product: "couchdb",
        look: || couchdb::programs().map(drop),
        start: |chosen, names| Ok(Box::new(couchdb::CouchDb::start(chosen, names.len())?)),
    },
    Engine {
        name: "galera",
        product: "galera",
        look: || galera::programs().map(drop),
        start: |chosen, names| Ok(Box::new(galera::Galera::start(chosen, names.len())?)),
    },
    Engine {
        name: "nats",
        product: "jetstream",
        look: || nats::program().map(drop),
        start: |chosen, names| Ok(Box::new(nats::Nats::start(chosen, names.len())?)),
    },
    Engine {
        name: "rabbitmq",
        product: "rabbitmq",
        look: || rabbitmq::program().map(drop),
        start: |chosen, names| Ok(Box::new(rabbitmq::RabbitMq::start(chosen, names.len())?)),
    },
    Engine {
        name: "zookeeper",
        product: "zookeeper",
        look: || zookeeper::programs().map(drop),
        start: |chosen, names| Ok(Box::new(zookeeper::ZooKeeper::start(chosen, names.len())?)),
    },
];
