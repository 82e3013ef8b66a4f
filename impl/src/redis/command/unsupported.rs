//! Redis commands whose guarantees this store cannot give. A definite error is better than a weaker
//! guarantee under the same name.

/// Names, in lower case, with the reason.
const UNSUPPORTED: &[(&[&str], &str)] = &[
    (&["msetnx", "copy", "move"], "use a script instead"),
    (&["keys", "randomkey"], "no operation of the store enumerates keys; SCAN does, of one node"),
    (&["acl"], "users are those of the file that the cluster file names"),
    (&["function", "fcall", "fcall_ro"], "there are no libraries of functions; EVAL runs scripts"),
    (
        &["subscribe", "unsubscribe", "psubscribe", "punsubscribe", "publish", "monitor"],
        "there are no notifications",
    ),
    (
        &["setrange", "getrange", "substr", "lcs", "incrbyfloat", "setbit", "getbit"],
        "values are read and written whole, and counted in whole numbers",
    ),
    (&["waitaof"], "what an acknowledgement means is set in the cluster file; see WAIT"),
    (
        &[
            "save",
            "bgsave",
            "bgrewriteaof",
            "lastsave",
            "shutdown",
            "replicaof",
            "slaveof",
            "failover",
            "cluster",
            "debug",
        ],
        "the cluster is operated by its own tools",
    ),
];

/// The reason why a command is not supported, if it is left out on purpose.
pub(super) fn reason(name: &[u8]) -> Option<&'static str> {
    let is_named = |names: &&[&str]| names.iter().any(|n| n.as_bytes().eq_ignore_ascii_case(name));
    UNSUPPORTED.iter().find(|(names, _)| is_named(names)).map(|(_, reason)| *reason)
}
