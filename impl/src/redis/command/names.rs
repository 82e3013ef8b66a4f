//! The names of Redis commands that may appear in logs and metrics. Any other word from a client
//! may be a secret that was typed in the wrong place.

use super::table::find;
use super::unsupported;

/// The commands of Redis 7 and of its common modules that nodes lack, without those for which
/// [`unsupported`] has a reason. Then the subcommands, and what nodes lack in scripts.
const KNOWN: &str = "\
    asking bitcount bitfield bitfield_ro bitop bitpos blmove blmpop blpop brpop brpoplpush bzmpop \
    bzpopmax bzpopmin dump geoadd geodist geohash geopos georadius georadius_ro georadiusbymember \
    georadiusbymember_ro geosearch geosearchstore hexpire hexpireat hexpiretime hgetdel hgetex \
    hpersist hpexpire hpexpireat hpexpiretime hpttl hrandfield hsetex httl latency lindex linsert \
    llen lmove lmpop lolwut lpop lpos lpush lpushx lrange lrem lset ltrim memory migrate module \
    object pfadd pfcount pfmerge psync pubsub readonly readwrite replconf restore rpop rpoplpush \
    rpush rpushx sdiff sdiffstore sinter sintercard sinterstore slowlog smismember smove sort \
    sort_ro spop spublish srandmember sscan ssubscribe sunion sunionstore sunsubscribe swapdb sync \
    xack xadd xautoclaim xclaim xdel xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange \
    xsetid xtrim zdiff zdiffstore zinter zintercard zmpop zrandmember zrangestore zunion \
    bf.add bf.exists cl.throttle ft.create ft.search json.del json.get json.set ts.add \
    caching ckquorum getkeysandflags getredir help kill list maint_notifications monitor pause \
    remove reply resetstat rewrite slaves tracking trackinginfo unblock unpause \
    bit cmsgpack struct redis.acl_check_cmd large_collection";

fn is_known(word: &str) -> bool {
    find(word.as_bytes()).is_some()
        || unsupported::reason(word.as_bytes()).is_some()
        || KNOWN.split(' ').any(|it| it == word)
}

/// The label for an unsupported `name`, which has the form `command` or `command|subcommand`.
pub(crate) fn label(name: &str) -> String {
    let name = name.to_ascii_lowercase().replace(' ', "_");
    match name.split_once('|') {
        Some((command, subcommand)) if is_known(command) && is_known(subcommand) => name,
        Some((command, _)) if is_known(command) => format!("{command}|other"),
        None if is_known(&name) => name,
        Some(_) | None => "other".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_words_of_redis_become_labels() {
        for (name, expected) in [
            ("LPUSH", "lpush"),
            ("subscribe", "subscribe"),
            ("CONFIG|SET", "config|set"),
            ("CLIENT|hunter2", "client|other"),
            ("hunter2", "other"),
            ("hunter2|get", "other"),
            ("get\"}\n", "other"),
            ("", "other"),
        ] {
            assert_eq!(label(name), expected);
        }
    }
}
