//! Describes the settings of Elasticsearch and OpenSearch.

use super::file::Format;
use super::mysql::MYSQL;
use super::postgresql::FORGETFUL;
use super::setting::{count, fact, setting};
use super::words::Words;
use super::{Product, SWITCH, TEXT, Translation};

pub(crate) const ELASTICSEARCH: Product = Product {
    name: "elasticsearch",
    aliases: &["elastic", "opensearch"],
    title: "Elasticsearch and OpenSearch",
    words: Words {
        name: "Elasticsearch",
        leader: "primary",
        follower: "replica",
        controller: "master",
        update: "write",
    },
    file: ("elasticsearch.yml", Format::Yaml),
    settings: &[
        setting(
            "number-of-replicas",
            "index.number_of_replicas: {}",
            "1",
            TEXT,
            "How many copies there are beside the primary",
        )
        .also(&["index-number-of-replicas"])
        .read_as(count),
        setting(
            "translog-durability",
            "index.translog.durability: {}",
            "request",
            &["request", "async"],
            "Whether copies sync their log before they answer",
        )
        .also(&["index-translog-durability", "durability"]),
        fact(
            "allocate-stale-primary",
            "false",
            SWITCH,
            "Whether an operator makes a stale copy the primary, with accept_data_loss",
        ),
    ],
    safest: &[],
    not_covered: "Reads are by id. A search shows a write after the next refresh only.",
    stronger: |chosen| {
        vec![
            chosen.habit(
                "allocate-stale-primary",
                "false",
                "wait for a copy that is in sync",
                "the shard is not available until then",
            ),
            chosen.change("translog-durability", "request", "each write waits for the disks"),
        ]
    },
    translate: |chosen| {
        let replicas = chosen.count("number-of-replicas")?.saturating_add(1).to_string();
        let is_stale = chosen.is_on("allocate-stale-primary");
        let is_synced = chosen.get("translog-durability") == "request";
        // A single copy is the primary, which has recovered its log before it answers.
        let read = if replicas == "1" { "leader" } else { "follower" };
        let copies = [
            ("replicas", replicas.as_str()),
            ("ack", "in-sync=1"),
            ("ack-means", "applied"),
            ("eviction", "registered"),
            ("visibility", "appended"),
            ("read", read),
        ];
        let election = if is_stale { "appointed-unclean" } else { "appointed" };
        Ok(Translation::to("single-leader")
            .with(chosen, "number-of-replicas", &copies)
            .with(chosen, "translog-durability", if is_synced { &[] } else { FORGETFUL })
            .with(chosen, "allocate-stale-primary", &[("election", election)]))
    },
    ..MYSQL
};
