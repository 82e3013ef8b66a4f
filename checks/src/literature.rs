//! Lists the published sources of known facts about replication. A scenario cites each fact that it
//! confirms or refutes by a number, such as `A37`.

/// Papers, manuals and reports, each with the facts that it shows.
const SOURCES: &[(&str, &[&str])] = &[
    (
        "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (Raft), 2014",
        RAFT,
    ),
    ("Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 4", &["C40"]),
    ("Liskov and Cowling, Viewstamped Replication Revisited, 2012", &["A34", "A62"]),
    ("Michael et al., Recovering Shared Objects Without Stable Storage, 2017", &["A42", "A43"]),
    ("KIP-101 (Kafka)", &["A46"]),
    ("KIP-279 (Kafka)", &["A47", "A49"]),
    ("KIP-320 (Kafka)", &["A47", "A63"]),
    ("KIP-966 (Kafka)", &["A28", "A30", "A31", "A32"]),
    ("Kafka manual, unclean.leader.election.enable", &["A29"]),
    ("GitHub, October 21 post-incident analysis, 2018", &["A01", "A11", "A59"]),
    ("Jepsen, Redis, 2013", &["A01", "A59"]),
    ("Redis manual, WAIT", &["A10"]),
    ("MySQL manual, Semisynchronous Replication", &["A09", "A16", "A18", "A19", "A20"]),
    ("MDEV-33465 (MariaDB)", &["A21"]),
    ("Patroni manual, Replication modes", &["A12"]),
    ("PostgreSQL manual, Synchronous Replication", &["A17", "A26", "A57", "D03"]),
    ("PostgreSQL manual, pg_rewind", &["A45"]),
    ("MongoDB manual, Read Concern", &["A54", "A55"]),
    ("Jepsen, MongoDB 3.6.4, 2018", &["A05"]),
    ("Jepsen, MongoDB 4.2.6, 2020", &["A61"]),
    ("Jepsen, etcd and Consul, 2014", &["A24", "A50"]),
    ("Jepsen, NATS 2.12.1, 2025", &["A03", "A41", "D05"]),
    ("Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994", SESSIONS),
    ("Cooper et al., PNUTS: Yahoo!'s Hosted Data Serving Platform, 2008", &["A07", "B14", "B17"]),
    ("Azure Cosmos DB manual, Consistency levels", &["A08", "D08"]),
    ("van Renesse and Schneider, Chain Replication, 2004", &["A65"]),
    ("Terrace and Freedman, Object Storage on CRAQ, 2009", &["A66"]),
    ("Gilbert and Lynch, Brewer's Conjecture (CAP), 2002", &["A67", "D05"]),
    ("Huang et al., Gray Failure: The Achilles' Heel of Cloud-Scale Systems, 2017", &["A68"]),
    ("Jepsen, Amazon RDS for PostgreSQL 17.4, 2025", &["A58"]),
    ("Gray and Lamport, Consensus on Transaction Commit, 2006", &["B02"]),
    ("Kleppmann, How to do distributed locking, 2016", &["B04"]),
    ("Kemme and Alonso, Postgres-R, 2000", &["B05"]),
    ("MariaDB manual, wsrep_sync_wait", &["B07", "B08"]),
    ("MySQL manual, group_replication_consistency", &["B07", "B08"]),
    ("Berenson et al., A Critique of ANSI SQL Isolation Levels, 1995", &["B09"]),
    ("Fekete et al., A Read-Only Transaction Anomaly Under Snapshot Isolation, 2004", &["B10"]),
    ("Kung and Robinson, On Optimistic Methods for Concurrency Control, 1981", &["B11"]),
    ("Elnikety et al., Database Replication Using Generalized Snapshot Isolation, 2005", &["B12"]),
    ("Jepsen, MariaDB Galera Cluster 12.1.2, 2026", &["B13"]),
    ("ScyllaDB documentation, Timestamp conflict resolution", &["B18", "C42"]),
    ("Kulkarni et al., Logical Physical Clocks, 2014", &["B21"]),
    ("Shapiro et al., Convergent and Commutative Replicated Data Types, 2011", CRDTS),
    ("Balegas et al., Enforcing Numeric Invariants (bounded counters), 2015", &["B32"]),
    ("DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, 2007", DYNAMO),
    ("Preguiça et al., Dotted Version Vectors, 2010", &["B40", "B41"]),
    ("CouchDB manual, Replication and conflict model", &["B24c", "B42"]),
    ("Roh et al., Replicated Abstract Data Types (RGA), 2011", &["B45"]),
    ("Weidner and Kleppmann, The Art of the Fugue, 2023", &["B50"]),
    ("Davis et al., eXtreme Modelling in Practice, 2020", &["B51"]),
    ("EDB Postgres Distributed manual, Conflicts", &["B52", "B57", "B59"]),
    ("MySQL WL#10963", &["B55"]),
    ("Bailis et al., Probabilistically Bounded Staleness, 2012", &["C01"]),
    ("Lamport, On Interprocess Communication, 1986", &["C02"]),
    ("Attiya et al., Sharing Memory Robustly in Message-Passing Systems (ABD), 1995", ABD),
    ("Lynch and Shvartsman, Robust Emulation of Shared Memory, 1997", &["C10"]),
    ("Cassandra manual, Read repair", &["C06", "C09", "C41"]),
    ("Cassandra manual, Hints", &["C22", "C24"]),
    ("Cassandra manual, Tombstones", &["C29"]),
    ("CASSANDRA-12126", &["C35"]),
    ("Jepsen, Cassandra, 2013", &["B20", "B58", "C12", "C16", "C36", "C43"]),
    ("Jepsen, Riak, 2013", &["B22", "C20", "C32", "C33"]),
    ("Riak manual, Object deletion", &["C28"]),
    ("Jepsen, Aerospike 3.99.0.3, 2018", &["C17", "C30"]),
    ("Jepsen, Scylla 4.2-rc3, 2020", &["C39", "C43"]),
    ("Rystsov, CASPaxos: Replicated State Machines without logs, 2018", &["C34"]),
    ("JAVA-819 (Cassandra driver)", &["A61", "C37"]),
];

const RAFT: &[&str] = &["A34", "A37", "A38", "A39", "A40", "A51"];
const SESSIONS: &[&str] = &["A04", "A06", "D06", "D07"];
const CRDTS: &[&str] = &["B19", "B26", "B27", "B33", "B37"];
const DYNAMO: &[&str] = &["B39", "B44", "C20"];
const ABD: &[&str] = &["C03", "C05", "C08", "C19"];

/// The sources of `facts`.
pub fn sources(facts: &[&str]) -> impl Iterator<Item = &'static str> {
    let shows = move |known: &[&str]| known.iter().any(|fact| facts.contains(fact));
    SOURCES.iter().filter(move |(_, known)| shows(known)).map(|(source, _)| *source)
}

/// All facts with a source.
pub fn facts() -> impl Iterator<Item = &'static str> {
    SOURCES.iter().flat_map(|(_, facts)| *facts).copied()
}
