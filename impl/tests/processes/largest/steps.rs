//! Every command on keys, at the largest size that the manual allows. A test requires that each
//! succeeds, and the benchmark `sizes` compares its time with that of a tenth of the size.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

/// One step on each line, to be taken in order. [`expanded`] defines the words in capitals.
pub(crate) const STEPS: &str = "\
set KEY VALUE ex 1000
get KEY
strlen KEY
type KEY
ttl KEY ; pttl KEY ; expiretime KEY ; pexpiretime KEY
persist KEY
expire KEY 1000 ; pexpire KEY 1000000 ; expireat KEY 4000000000 ; pexpireat KEY 4000000000000
getex KEY ex 1000
getset KEY VALUE
setex KEY 1000 VALUE
set KEY VALUE xx get keepttl
setex OTHER 1000 VALUE ; rename OTHER THIRD ; renamenx THIRD OTHER ; del OTHER
getdel KEY
setnx KEY VALUE
psetex KEY 1000000 SHORTER
append KEY v
eval SCRIPT 1 KEY VALUE
eval_ro return(redis.call('get',KEYS[1])) 1 KEY
set KEY 1 ex 1000 ; incr KEY ; incrby KEY 2 ; decr KEY ; decrby KEY 2 ; del KEY
TTLS
mget KEYS
exists KEYS
touch KEYS
mset PAIRS
TTLS
watch WATCHED ; multi ; QUEUE ; exec
del KEYS
TTLS
unlink KEYS
hset KEY FIELDS ; expire KEY 1000
hmset KEY FIELDS
hmget KEY NAMES
hgetall KEY ; hkeys KEY ; hvals KEY ; hscan KEY 0 ; hlen KEY
hget KEY 00000001 ; hexists KEY 00000001 ; hstrlen KEY 00000001
hincrby KEY 00000001 1 ; hincrbyfloat KEY 00000001 1 ; hsetnx KEY new 1
hdel KEY NAMES new
zadd KEY SCORES ; expire KEY 1000
zmscore KEY NAMES
zrange KEY 0 -1 withscores ; zrevrange KEY 0 -1 ; zscan KEY 0 ; zcard KEY
zrangebyscore KEY -inf inf ; zrevrangebyscore KEY inf -inf ; zcount KEY -inf inf
zrangebylex KEY - + ; zrevrangebylex KEY + - ; zlexcount KEY - +
zscore KEY 00000001 ; zrank KEY 00000001 ; zrevrank KEY 00000001 ; zincrby KEY 0 00000001
zunionstore OTHER 2 KEY KEY ; zremrangebyrank OTHER 0 -1
zinterstore OTHER 2 KEY KEY ; zremrangebyscore OTHER -inf inf
zunionstore OTHER 1 KEY ; zremrangebylex OTHER - +
zunionstore OTHER 1 KEY ; zpopmin OTHER 10000 ; zpopmax OTHER 20000
zrem KEY NAMES
TTLS
flushdb";

/// What a word of a step stands for, with `tenths` of the largest size. Words are separated by
/// spaces, and commands by semicolons.
fn expanded(word: &str, tenths: usize) -> String {
    let part = |most: usize| most * tenths / 10;
    let each =
        |most, item: &dyn Fn(usize) -> String| Vec::from_iter((0..part(most)).map(item)).join(" ");
    match word {
        "KEY" => "k".repeat(part(4_096)),
        // The longest keys between which `RENAME` moves any value.
        "OTHER" => "o".repeat(part(2_048)),
        "THIRD" => "t".repeat(part(2_048)),
        "VALUE" => "v".repeat(part(1 << 20)),
        "SHORTER" => "v".repeat(part(1 << 20) - 1),
        "SCRIPT" => {
            "redis.call('set',KEYS[1],ARGV[1])".to_owned() + &"-".repeat(part(128 << 10) - 33)
        }
        // One transaction names 1,064,960 bytes at most, and `DEL` names each key twice.
        "KEYS" => each(19_000, &|it| format!("{it:020}")),
        "PAIRS" => each(19_000, &|it| format!("{it:020} {it:020}")),
        "TTLS" => {
            let script = "for\t_,key\tin\tipairs(KEYS)do\tredis.call('set',key,1,'ex',1000)end";
            let keys = expanded("KEYS", tenths);
            let keys = Vec::from_iter(keys.split(' '));
            let one = |keys: &[&str]| format!("eval {script} {} {}", keys.len(), keys.join(" "));
            Vec::from_iter(keys.chunks(1_000).map(one)).join(" ; ")
        }
        "WATCHED" => each(1_024, &|it| format!("{it:020}")),
        "QUEUE" => {
            each(1_024, &|it| format!("; mset {it:020} {it:0470} {:020} {it:0470}", it + 1_024))
        }
        // A collection has 524,288 bytes at most, and each entry takes 22.
        "NAMES" => each(23_800, &|it| format!("{it:08}")),
        "FIELDS" => each(23_800, &|it| format!("{it:08} 10000000")),
        "SCORES" => each(23_800, &|it| format!("1 {it:08}")),
        other => other.to_owned(),
    }
}

/// The bytes of a step, followed by a `PING`.
pub(crate) fn encoded(step: &str, tenths: usize) -> Vec<u8> {
    let text = Vec::from_iter(step.split(' ').map(|it| expanded(it, tenths))).join(" ") + " ; ping";
    let (words, mut bytes) = (Vec::from_iter(text.split(' ')), Vec::new());
    for command in words.split(|it| *it == ";").filter(|it| !it.is_empty()) {
        bytes.extend(format!("*{}\r\n", command.len()).bytes());
        command.iter().for_each(|it| bytes.extend(format!("${}\r\n{it}\r\n", it.len()).bytes()));
    }
    bytes
}

/// Sends an [`encoded`] step, and reads its responses.
///
/// # Errors
/// With the first response that is an error or an aborted transaction.
pub(crate) fn take(mut stream: &TcpStream, step: &[u8]) -> Result<(), String> {
    stream.write_all(step).map_err(|error| error.to_string())?;
    let mut result = Ok(());
    for line in BufReader::new(stream).lines() {
        match line.map_err(|error| error.to_string())? {
            line if line == "+PONG" => return result,
            line if line.starts_with('-') || line == "*-1" => result = result.and(Err(line)),
            _ => {}
        }
    }
    result.and(Err("the node has closed the connection".to_owned()))
}
