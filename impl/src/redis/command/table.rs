//! The table of all commands. It is used to look up commands, to answer `COMMAND`, and for the
//! manual.

use holdfast_models::vocabulary::decimal;

use super::collection::{By, Combination, OnHash, OnSortedSet, Order, Typed};
use super::deadline::TimeForm;
use crate::hosted::Need;
use crate::redis::codec::Response;

/// The kind of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Concerns the connection or the node.
    Connection,
    /// Reads keys.
    Read,
    /// Updates keys; all keys, if it has none among its arguments.
    Update,
}

/// Identifies a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    Append,
    Call,
    DbSize,
    Decr,
    DecrBy,
    Del,
    Discard,
    Eval(Eval),
    Exec,
    Exists,
    Expire(TimeForm),
    FlushAll,
    FlushDb,
    Get,
    GetDel,
    GetEx,
    GetSet,
    Incr,
    IncrBy,
    Local(Local),
    MGet,
    MSet,
    Multi,
    Persist,
    Resolve,
    SAdd,
    SCard,
    SIsMember,
    SMembers,
    SRem,
    Scan,
    Script,
    Set,
    SetEx(TimeForm),
    SetNx,
    Siblings,
    StrLen,
    Touch,
    Ttl(TimeForm),
    Type,
    Typed(Typed),
    Unlink,
    Unwatch,
    Wait,
    Watch,
}

/// A command about the connection or the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Local {
    Auth,
    Client,
    Command,
    Config,
    Echo,
    Hello,
    Info,
    Ping,
    Quit,
    Quorum,
    Reset,
    Role,
    Select,
    Sentinel,
    Time,
}

/// `EVAL` or one of its relatives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Eval {
    /// Whether the command names its script by the SHA-1.
    pub(super) is_cached: bool,
    pub(super) is_read_only: bool,
}

const fn eval(is_cached: bool, is_read_only: bool) -> Meaning {
    Meaning::Eval(Eval { is_cached, is_read_only })
}

const fn hash(command: OnHash) -> Meaning {
    Meaning::Typed(Typed::Hash(command))
}

const fn zset(command: OnSortedSet) -> Meaning {
    Meaning::Typed(Typed::SortedSet(command))
}

/// A row of the table.
#[derive(Clone, Copy, Debug)]
pub struct Command {
    /// The command's name, in lower case.
    pub name: &'static str,
    pub(crate) meaning: Meaning,
    /// The number of arguments, including the name. As in Redis, `-n` means at least `n`.
    pub(crate) arity: i64,
    /// Whether the command reads or updates keys.
    pub kind: Kind,
    /// The index of the first key, that of the last one (from the end if negative), and the step.
    /// All 0 without keys.
    pub keys: (i64, i64, i64),
    /// The syntax of the arguments, as the manual shows it.
    pub usage: &'static str,
    /// The command's description in the manual.
    pub summary: &'static str,
}

impl Command {
    /// What the command needs from the protocol, beside reads and writes of single keys. Some
    /// options of `SET` need more.
    #[must_use]
    pub const fn need(&self) -> Option<Need> {
        use Meaning as M;
        Some(match self.meaning {
            M::Incr | M::IncrBy | M::Decr | M::DecrBy => Need::Counters,
            M::Append | M::GetDel | M::GetSet | M::SetNx => Need::Agreement,
            M::SAdd | M::SCard | M::SIsMember | M::SMembers | M::SRem => Need::Sets,
            M::Multi | M::Exec | M::Discard | M::Watch | M::Unwatch | M::Eval(_) | M::Script => {
                Need::Log
            }
            M::Expire(_) | M::GetEx | M::Persist | M::SetEx(_) | M::Ttl(_) => Need::Log,
            M::Typed(_) | M::FlushDb => Need::Log,
            M::FlushAll => Need::Leader,
            M::Call => Need::Calls,
            M::Get
            | M::MGet
            | M::Exists
            | M::Touch
            | M::StrLen
            | M::Type
            | M::Siblings
            | M::Set
            | M::MSet
            | M::Resolve
            | M::Del
            | M::Unlink
            | M::DbSize
            | M::Scan
            | M::Wait
            | M::Local(_) => return None,
        })
    }

    /// Whether the command runs a script.
    pub(super) fn runs_script(&self) -> bool {
        matches!(self.meaning, Meaning::Eval(_))
    }

    /// The indices of the keys among its arguments, which have to be as many as it
    /// [takes](Self::takes).
    pub(super) fn key_indices(&self, words: &[Vec<u8>]) -> impl Iterator<Item = usize> + use<> {
        let (first, last, step) = self.keys;
        let last = usize::try_from(last).unwrap_or(words.len() - 1);
        let has_count = matches!(self.meaning, Meaning::Eval(_) | Meaning::Typed(Typed::Store(_)));
        let count = has_count.then(|| usize::try_from(decimal(&words[2])?).ok()).flatten();
        (first.max(1) as usize..=last)
            .step_by(step.max(1) as usize)
            .chain((3..words.len()).take(count.unwrap_or(0)))
    }

    /// Whether the command accepts this number of arguments, its name included.
    #[must_use]
    pub(crate) fn takes(&self, arguments: usize) -> bool {
        let arguments = i64::try_from(arguments).unwrap_or(i64::MAX);
        if self.arity < 0 { arguments >= -self.arity } else { arguments == self.arity }
    }
}

/// Looks a command up by its name, ignoring case.
#[must_use]
pub(crate) fn find(name: &[u8]) -> Option<&'static Command> {
    let name = || name.iter().map(u8::to_ascii_lowercase);
    COMMANDS
        .binary_search_by(|command| command.name.bytes().cmp(name()))
        .ok()
        .map(|at| &COMMANDS[at])
}

const ONE: (i64, i64, i64) = (1, 1, 1);
const TWO: (i64, i64, i64) = (1, 2, 1);
const ALL: (i64, i64, i64) = (1, -1, 1);
const EVERY_OTHER: (i64, i64, i64) = (1, -1, 2);
const NONE: (i64, i64, i64) = (0, 0, 0);

const fn command(
    name: &'static str,
    meaning: Meaning,
    (arity, kind, keys): (i64, Kind, (i64, i64, i64)),
    usage: &'static str,
    summary: &'static str,
) -> Command {
    Command { name, meaning, arity, kind, keys, usage, summary }
}

/// All commands, by name.
#[rustfmt::skip]
pub const COMMANDS: &[Command] = {
    use Kind::{Connection, Read, Update};
    use Meaning as M;
    use OnHash as H;
    use OnSortedSet as Z;
    use Order::{Ascending, Descending};
    use TimeForm::{AtMillisecond, AtSecond, Milliseconds, Seconds};
    &[
        command("append", M::Append, (3, Update, ONE), "key value",
            "Appends to the value, atomically, and returns its length."),
        command("auth", M::Local(Local::Auth), (-2, Connection, NONE), "[user] password",
            "Authenticates the connection."),
        command("call", M::Call, (2, Update, NONE), "request",
            "Sends a request to a protocol of your own. Request and answer are JSON."),
        command("client", M::Local(Local::Client), (-2, Connection, NONE), "ID | INFO | GETNAME | SETNAME name | SETINFO attribute value | NO-EVICT mode | NO-TOUCH mode",
            "Returns and sets the name and library of the connection."),
        command("command", M::Local(Local::Command), (-1, Connection, NONE), "[COUNT | LIST | INFO name ... | DOCS name ... | GETKEYS command ...]",
            "Describes the commands."),
        command("config", M::Local(Local::Config), (-2, Connection, NONE), "GET pattern ...",
            "Returns settings. Only the cluster file sets them."),
        command("dbsize", M::DbSize, (1, Connection, NONE), "",
            "Counts the keys."),
        command("decr", M::Decr, (2, Update, ONE), "key",
            "Subtracts one, atomically, and returns the number."),
        command("decrby", M::DecrBy, (3, Update, ONE), "key amount",
            "Subtracts, atomically, and returns the number."),
        command("del", M::Del, (-2, Update, ALL), "key ...",
            "Deletes keys, and counts those that existed."),
        command("discard", M::Discard, (1, Connection, NONE), "",
            "Drops the commands since `MULTI`, and all watched keys."),
        command("echo", M::Local(Local::Echo), (2, Connection, NONE), "text",
            "Returns the text."),
        command("eval", eval(false, false), (-3, Update, NONE), "script numkeys key ... argument ...",
            "Runs a Lua script as one transaction."),
        command("eval_ro", eval(false, true), (-3, Read, NONE), "script numkeys key ... argument ...",
            "Same as `EVAL`, but the script cannot write."),
        command("evalsha", eval(true, false), (-3, Update, NONE), "sha1 numkeys key ... argument ...",
            "Runs a script that this node has cached."),
        command("evalsha_ro", eval(true, true), (-3, Read, NONE), "sha1 numkeys key ... argument ...",
            "Same as `EVALSHA`, but the script cannot write."),
        command("exec", M::Exec, (1, Connection, NONE), "",
            "Executes the commands since `MULTI` as one transaction; nil if a watched key has changed."),
        command("exists", M::Exists, (-2, Read, ALL), "key ...",
            "Counts the keys that exist; repeated keys count repeatedly."),
        command("expire", M::Expire(Seconds), (-3, Update, ONE), "key seconds [NX | XX | GT | LT]",
            "Sets the time to live, also conditionally."),
        command("expireat", M::Expire(AtSecond), (-3, Update, ONE), "key time [condition]",
            "Sets when the key expires, in seconds since 1970."),
        command("expiretime", M::Ttl(AtSecond), (2, Read, ONE), "key",
            "Returns when the key expires, in seconds since 1970."),
        command("flushall", M::FlushAll, (-1, Update, NONE), "[ASYNC | SYNC]",
            "Deletes the keys of all databases, atomically."),
        command("flushdb", M::FlushDb, (-1, Update, NONE), "[ASYNC | SYNC]",
            "Deletes the keys of the selected database."),
        command("get", M::Get, (2, Read, ONE), "key",
            "Returns the value."),
        command("getdel", M::GetDel, (2, Update, ONE), "key",
            "Deletes the key, atomically, and returns its value."),
        command("getex", M::GetEx, (-2, Update, ONE), "key [expiry | PERSIST]",
            "Returns the value, and sets or removes the time to live."),
        command("getset", M::GetSet, (3, Update, ONE), "key value",
            "Writes a value, atomically, and returns the old one."),
        command("hdel", hash(H::Del), (-3, Update, ONE), "key field ...",
            "Removes fields from the hash, and counts those that it had."),
        command("hello", M::Local(Local::Hello), (-1, Connection, NONE), "[2 | 3 [AUTH user password] [SETNAME name]]",
            "Chooses the protocol version, and authenticates the connection."),
        command("hexists", hash(H::Exists), (3, Read, ONE), "key field",
            "Returns whether the hash has the field."),
        command("hget", hash(H::Get), (3, Read, ONE), "key field",
            "Returns the value of a field."),
        command("hgetall", hash(H::GetAll), (2, Read, ONE), "key",
            "Returns all fields and values."),
        command("hincrby", hash(H::IncrBy), (4, Update, ONE), "key field amount",
            "Adds an integer to a field, and returns the sum."),
        command("hincrbyfloat", hash(H::IncrByFloat), (4, Update, ONE), "key field amount",
            "Adds a decimal number to a field, and returns the sum."),
        command("hkeys", hash(H::Keys), (2, Read, ONE), "key",
            "Returns the names of all fields."),
        command("hlen", hash(H::Len), (2, Read, ONE), "key",
            "Counts the fields."),
        command("hmget", hash(H::MGet), (-3, Read, ONE), "key field ...",
            "Returns the values of fields."),
        command("hmset", hash(H::MSet), (-4, Update, ONE), "key field value ...",
            "Writes fields."),
        command("hscan", hash(H::Scan), (-3, Read, ONE), "key cursor [MATCH pattern] [COUNT count]",
            "Returns all matching fields and values at once."),
        command("hset", hash(H::Set), (-4, Update, ONE), "key field value ...",
            "Writes fields, and counts the new ones."),
        command("hsetnx", hash(H::SetNx), (4, Update, ONE), "key field value",
            "Writes a field if it does not exist."),
        command("hstrlen", hash(H::StrLen), (3, Read, ONE), "key field",
            "Returns the length of a field's value."),
        command("hvals", hash(H::Vals), (2, Read, ONE), "key",
            "Returns the values of all fields."),
        command("incr", M::Incr, (2, Update, ONE), "key",
            "Adds one, atomically, and returns the number."),
        command("incrby", M::IncrBy, (3, Update, ONE), "key amount",
            "Adds, atomically, and returns the number."),
        command("info", M::Local(Local::Info), (-1, Connection, NONE), "[section ...]",
            "Describes this node."),
        command("mget", M::MGet, (-2, Read, ALL), "key ...",
            "Returns the values of keys."),
        command("mset", M::MSet, (-3, Update, EVERY_OTHER), "key value ...",
            "Writes keys."),
        command("multi", M::Multi, (1, Connection, NONE), "",
            "Queues the following commands for `EXEC`."),
        command("persist", M::Persist, (2, Update, ONE), "key",
            "Removes the time to live."),
        command("pexpire", M::Expire(Milliseconds), (-3, Update, ONE), "key milliseconds [condition]",
            "`EXPIRE` in milliseconds."),
        command("pexpireat", M::Expire(AtMillisecond), (-3, Update, ONE), "key time [condition]",
            "`EXPIREAT` in milliseconds."),
        command("pexpiretime", M::Ttl(AtMillisecond), (2, Read, ONE), "key",
            "`EXPIRETIME` in milliseconds."),
        command("ping", M::Local(Local::Ping), (-1, Connection, NONE), "[text]",
            "Replies."),
        command("psetex", M::SetEx(Milliseconds), (4, Update, ONE), "key milliseconds value",
            "`SETEX` in milliseconds."),
        command("pttl", M::Ttl(Milliseconds), (2, Read, ONE), "key",
            "`TTL` in milliseconds."),
        command("quit", M::Local(Local::Quit), (-1, Connection, NONE), "",
            "Replies and closes the connection."),
        command("quorum", M::Local(Local::Quorum), (-1, Connection, NONE), "[w r]",
            "Sets the write and read quorum of this connection; 0 is the configured one. Without numbers, returns them."),
        command("rename", M::Typed(Typed::Rename), (3, Update, TWO), "key newkey",
            "Moves a value and its time to live to another key."),
        command("renamenx", M::Typed(Typed::RenameNx), (3, Update, TWO), "key newkey",
            "Same as `RENAME`, if the other key does not exist."),
        command("reset", M::Local(Local::Reset), (1, Connection, NONE), "",
            "Resets the state of the connection."),
        command("resolve", M::Resolve, (4, Update, ONE), "key value token",
            "Replaces the siblings that the token knows, and no others."),
        command("role", M::Local(Local::Role), (1, Connection, NONE), "",
            "Returns `master`, since every node takes updates, and its last log position."),
        command("sadd", M::SAdd, (-3, Update, ONE), "key member ...",
            "Adds members to the set, each separately, and counts the new ones."),
        command("scan", M::Scan, (-2, Connection, NONE), "cursor [MATCH pattern] [COUNT count] [TYPE type]",
            "Returns some of the keys, and a cursor for the next ones."),
        command("scard", M::SCard, (2, Read, ONE), "key",
            "Counts the members of the set."),
        command("script", M::Script, (-2, Connection, NONE), "LOAD script | EXISTS sha1 ... | FLUSH",
            "Manages this node's cache of scripts."),
        command("select", M::Local(Local::Select), (2, Connection, NONE), "database",
            "Selects one of the databases 0 to 15."),
        command("sentinel", M::Local(Local::Sentinel), (-2, Connection, NONE), "GET-MASTER-ADDR-BY-NAME name | MASTERS | MASTER name | REPLICAS name | SENTINELS name",
            "Tells client libraries which node to use, as Redis Sentinel does."),
        command("set", M::Set, (-3, Update, ONE), "key value [NX | XX] [GET] [expiry | KEEPTTL]",
            "Writes a value, atomically, also conditionally and with a time to live; with `GET`, returns the old one."),
        command("setex", M::SetEx(Seconds), (4, Update, ONE), "key seconds value",
            "Writes a value with a time to live."),
        command("setnx", M::SetNx, (3, Update, ONE), "key value",
            "Writes a value if the key does not exist, atomically."),
        command("siblings", M::Siblings, (2, Read, ONE), "key",
            "Returns a token for `RESOLVE`, and then all siblings (concurrent values)."),
        command("sismember", M::SIsMember, (3, Read, ONE), "key member",
            "Returns whether the set has the member."),
        command("smembers", M::SMembers, (2, Read, ONE), "key",
            "Returns the members of the set, in ascending order."),
        command("srem", M::SRem, (-3, Update, ONE), "key member ...",
            "Removes members from the set, each separately, and counts those that it had."),
        command("strlen", M::StrLen, (2, Read, ONE), "key",
            "Returns the length of the value."),
        command("time", M::Local(Local::Time), (1, Connection, NONE), "",
            "Returns the time of this node: seconds and microseconds."),
        command("touch", M::Touch, (-2, Read, ALL), "key ...",
            "Same as `EXISTS`: the time of last use has no effect."),
        command("ttl", M::Ttl(Seconds), (2, Read, ONE), "key",
            "Returns the time to live in seconds; -1 without one, -2 without the key."),
        command("type", M::Type, (2, Read, ONE), "key",
            "Returns `string`, `hash`, `zset`, `set`, `text` or `none`: there are no other types."),
        command("unlink", M::Unlink, (-2, Update, ALL), "key ...",
            "Same as `DEL`."),
        command("unwatch", M::Unwatch, (1, Connection, NONE), "",
            "Stops watching keys."),
        command("wait", M::Wait, (3, Connection, NONE), "followers milliseconds",
            "Waits until so many followers hold the updates of this connection, and returns how many do."),
        command("watch", M::Watch, (-2, Connection, ALL), "key ...",
            "Watches keys: the next `EXEC` does nothing if one of them changes before it."),
        command("zadd", zset(Z::Add), (-4, Update, ONE), "key [NX | XX] [GT | LT] [CH] [INCR] score member ...",
            "Adds members to the sorted set, or changes their scores."),
        command("zcard", zset(Z::Card), (2, Read, ONE), "key",
            "Counts the members."),
        command("zcount", zset(Z::Count(By::Score)), (4, Read, ONE), "key min max",
            "Counts the members in a range of scores."),
        command("zincrby", zset(Z::IncrBy), (4, Update, ONE), "key amount member",
            "Adds to a score, and returns the sum."),
        command("zinterstore", M::Typed(Typed::Store(Combination::Intersection)), (-4, Update, ONE), "destination numkeys key ... [WEIGHTS weight ...] [AGGREGATE SUM | MIN | MAX]",
            "Writes the intersection of sorted sets."),
        command("zlexcount", zset(Z::Count(By::Name)), (4, Read, ONE), "key min max",
            "Counts the members in a range of names."),
        command("zmscore", zset(Z::MScore), (-3, Read, ONE), "key member ...",
            "Returns the scores of members."),
        command("zpopmax", zset(Z::Pop(Descending)), (-2, Update, ONE), "key [count]",
            "Removes and returns the members with the highest scores."),
        command("zpopmin", zset(Z::Pop(Ascending)), (-2, Update, ONE), "key [count]",
            "Removes and returns the members with the lowest scores."),
        command("zrange", zset(Z::Range(None)), (-4, Read, ONE), "key start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]",
            "Returns the members in a range of ranks, scores or names."),
        command("zrangebylex", zset(Z::Range(Some((By::Name, Ascending)))), (-4, Read, ONE), "key min max [options]",
            "`ZRANGE` with `BYLEX`."),
        command("zrangebyscore", zset(Z::Range(Some((By::Score, Ascending)))), (-4, Read, ONE), "key min max [options]",
            "`ZRANGE` with `BYSCORE`."),
        command("zrank", zset(Z::Rank(Ascending)), (3, Read, ONE), "key member",
            "Returns the rank of a member, counted from the lowest score."),
        command("zrem", zset(Z::Rem), (-3, Update, ONE), "key member ...",
            "Removes members, and counts those that existed."),
        command("zremrangebylex", zset(Z::RemRange(By::Name)), (4, Update, ONE), "key min max",
            "Removes the members in a range of names."),
        command("zremrangebyrank", zset(Z::RemRange(By::Rank)), (4, Update, ONE), "key start stop",
            "Removes the members in a range of ranks."),
        command("zremrangebyscore", zset(Z::RemRange(By::Score)), (4, Update, ONE), "key min max",
            "Removes the members in a range of scores."),
        command("zrevrange", zset(Z::Range(Some((By::Rank, Descending)))), (-4, Read, ONE), "key start stop [WITHSCORES]",
            "`ZRANGE` with `REV`."),
        command("zrevrangebylex", zset(Z::Range(Some((By::Name, Descending)))), (-4, Read, ONE), "key max min [options]",
            "`ZRANGE` with `BYLEX` and `REV`."),
        command("zrevrangebyscore", zset(Z::Range(Some((By::Score, Descending)))), (-4, Read, ONE), "key max min [options]",
            "`ZRANGE` with `BYSCORE` and `REV`."),
        command("zrevrank", zset(Z::Rank(Descending)), (3, Read, ONE), "key member",
            "Returns the rank of a member, counted from the highest score."),
        command("zscan", zset(Z::Scan), (-3, Read, ONE), "key cursor [MATCH pattern] [COUNT count]",
            "Returns all matching members and scores at once."),
        command("zscore", zset(Z::Score), (3, Read, ONE), "key member",
            "Returns the score of a member."),
        command("zunionstore", M::Typed(Typed::Store(Combination::Union)), (-4, Update, ONE), "destination numkeys key ... [options]",
            "Writes the union of sorted sets, with the options of `ZINTERSTORE`."),
    ]
};

/// The Redis error for a wrong number of arguments.
pub(super) fn wrong_number(name: &str) -> Response {
    Response::error(format!("wrong number of arguments for '{name}' command"))
}
