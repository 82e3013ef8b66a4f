//! Describes the settings of DRBD, which replicates a block device to a peer.

use super::file::Format;
use super::setting::setting;
use super::words::Words;
use super::{Product, Translation};

pub(crate) const DRBD: Product = Product {
    name: "drbd",
    aliases: &[],
    title: "DRBD",
    words: Words {
        name: "DRBD",
        leader: "primary",
        follower: "secondary",
        controller: "the fencing handler",
        update: "write",
    },
    file: ("drbd.conf", Format::Words),
    settings: &[
        setting(
            "protocol",
            "protocol {};",
            "C",
            &["A", "B", "C"],
            "What a write waits for at the peer",
        ),
        setting(
            "fencing",
            "fencing {};",
            "dont-care",
            &["dont-care", "resource-only", "resource-and-stonith"],
            "What a primary does when it loses its peer: only with fencing, that peer cannot be promoted",
        ),
        setting(
            "quorum",
            "quorum {};",
            "off",
            &["off", "majority", "all"],
            "Whether a primary stops without most of three nodes",
        ),
    ],
    safest: &[("fencing", "resource-and-stonith")],
    not_covered: "Both disks sync what they acknowledge.",
    named: |_| Vec::new(),
    stronger: |chosen| {
        vec![
            chosen.change("protocol", "C", "each write waits for the disk of the peer"),
            chosen.change(
                "fencing",
                "resource-and-stonith",
                "writes pause until a lost peer is fenced, and that peer cannot take over",
            ),
        ]
    },
    translate: |chosen| {
        if chosen.get("quorum") != "off" && chosen.get("protocol") == "C" {
            let quorum = [
                ("replicas", "3"),
                ("ack", "majority"),
                ("election", "majority"),
                ("read", "leader"),
            ];
            return Ok(Translation::to("single-leader").with(chosen, "quorum", &quorum));
        }
        // With resource-only, the primary goes on writing while the handler tries to fence its
        // peer.
        let is_fenced = chosen.get("fencing") == "resource-and-stonith";
        let ack = match (chosen.get("protocol"), is_fenced) {
            ("A", _) => "async",
            (_, true) => "in-sync=1",
            _ => "k=1",
        };
        let means = if chosen.get("protocol") == "B" { "received" } else { "flushed" };
        let fencing: &[_] = if is_fenced {
            &[("election", "appointed"), ("eviction", "registered")]
        } else if ack == "async" {
            &[("election", "anyone")]
        } else {
            &[("election", "anyone"), ("ack-timeout", "degrade")]
        };
        // A primary that is switched off before its peer takes over answers no read, like one that
        // has to be confirmed.
        let read = if is_fenced { "read-index" } else { "leader" };
        let protocol = [("replicas", "2"), ("ack", ack), ("ack-means", means)];
        Ok(Translation::to("single-leader").with(chosen, "protocol", &protocol).with(
            chosen,
            "fencing",
            &[fencing, &[("read", read)]].concat(),
        ))
    },
};
