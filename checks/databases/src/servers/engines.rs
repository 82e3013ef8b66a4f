//! The list of databases whose servers this package can start.

use super::{
    Start, consul, couchdb, etcd, galera, mongodb, mysql, nats, patroni, postgresql, rabbitmq,
    redis, variant, zookeeper,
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
        start: |chosen, followers| Ok(Box::new(postgresql::PostgreSql::start(chosen, followers)?)),
    },
    Engine {
        name: "patroni",
        product: "patroni",
        look: || patroni::programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(patroni::Patroni::start(chosen, 1 + followers.len())?))
        },
    },
    Engine {
        name: "mysql",
        product: "mysql",
        look: || variant::MYSQL.program().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(mysql::MySql::start(variant::MYSQL, chosen, followers.len())?))
        },
    },
    Engine {
        name: "mariadb",
        product: "mariadb",
        look: || variant::MARIADB.program().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(mysql::MySql::start(variant::MARIADB, chosen, followers.len())?))
        },
    },
    Engine {
        name: "redis",
        product: "redis",
        look: || redis::REDIS.programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(redis::Redis::start(redis::REDIS, chosen, followers.len())?))
        },
    },
    Engine {
        name: "valkey",
        product: "redis",
        look: || redis::VALKEY.programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(redis::Redis::start(redis::VALKEY, chosen, followers.len())?))
        },
    },
    Engine {
        name: "mongodb",
        product: "mongodb",
        look: || mongodb::programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(mongodb::MongoDb::start(chosen, 1 + followers.len())?))
        },
    },
    Engine {
        name: "etcd",
        product: "etcd",
        look: || etcd::programs().map(drop),
        start: |chosen, followers| Ok(Box::new(etcd::Etcd::start(chosen, 1 + followers.len())?)),
    },
    Engine {
        name: "consul",
        product: "consul",
        look: || consul::program().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(consul::Consul::start(chosen, 1 + followers.len())?))
        },
    },
    Engine {
        name: "couchdb",
        product: "couchdb",
        look: || couchdb::programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(couchdb::CouchDb::start(chosen, 1 + followers.len())?))
        },
    },
    Engine {
        name: "galera",
        product: "galera",
        look: || galera::programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(galera::Galera::start(chosen, 1 + followers.len())?))
        },
    },
    Engine {
        name: "nats",
        product: "jetstream",
        look: || nats::program().map(drop),
        start: |chosen, followers| Ok(Box::new(nats::Nats::start(chosen, 1 + followers.len())?)),
    },
    Engine {
        name: "rabbitmq",
        product: "rabbitmq",
        look: || rabbitmq::program().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(rabbitmq::RabbitMq::start(chosen, 1 + followers.len())?))
        },
    },
    Engine {
        name: "zookeeper",
        product: "zookeeper",
        look: || zookeeper::programs().map(drop),
        start: |chosen, followers| {
            Ok(Box::new(zookeeper::ZooKeeper::start(chosen, 1 + followers.len())?))
        },
    },
];
