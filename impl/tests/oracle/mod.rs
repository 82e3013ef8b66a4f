//! Comparison with Redis: the same commands get the same responses, byte by byte.

mod programs;
mod reference;

use std::io::Read;
use std::net::{Ipv4Addr, SocketAddr};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::support::cluster::Cluster;
use crate::support::ports::free_port;
use crate::support::{Wire, uninterrupted};
use holdfast_models::single_leader::SingleLeader;
use holdfast_node::redis::Expiry;

/// A Redis server without files, at a free port. Dropping it ends the process.
struct Redis(Child, SocketAddr);

impl Redis {
    fn is_installed() -> bool {
        Command::new("redis-server").arg("--version").output().is_ok()
    }

    fn start() -> Self {
        let ip = Ipv4Addr::LOCALHOST.into();
        let address = SocketAddr::new(ip, free_port(ip));
        let arguments = ["--save", "", "--appendonly", "no", "--bind", "127.0.0.1", "--port"];
        let child = Command::new("redis-server")
            .args(arguments)
            .arg(address.port().to_string())
            .stdout(Stdio::null())
            .spawn()
            .expect("redis-server is installed");
        let redis = Self(child, address);
        let until = Instant::now() + Duration::from_secs(10);
        while std::net::TcpStream::connect(address).is_err() {
            assert!(Instant::now() < until, "redis-server does not answer");
            std::thread::sleep(Duration::from_millis(20));
        }
        redis
    }
}

impl Drop for Redis {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        (self.0 % bound as u64) as usize
    }

    fn of<'a, T: ?Sized>(&mut self, choices: &[&'a T]) -> &'a T {
        choices[self.below(choices.len())]
    }
}

const NAMES: &[&str] = &[
    "GET",
    "SET",
    "DEL",
    "EXISTS",
    "MGET",
    "MSET",
    "APPEND",
    "STRLEN",
    "GETSET",
    "SETNX",
    "INCR",
    "DECR",
    "INCRBY",
    "DECRBY",
    "TYPE",
    "PING",
    "ECHO",
    "SELECT",
    "CLIENT",
    "get",
    "GETDEL",
    "FLUSHALL",
    "FLUSHDB",
    "DBSIZE",
    "BOGUS",
    "EXPIRE",
    "PEXPIRE",
    "EXPIREAT",
    "PERSIST",
    "SETEX",
    "GETEX",
    "EXPIRETIME",
    "PEXPIRETIME",
    "EXPIREAT",
    "EXPIRETIME",
];
const KEYS: &[&str] = &["a", "b", "c", "d", ""];
const VALUES: &[&[u8]] = &[
    b"",
    b"0",
    b"1",
    b"-7",
    b"41",
    b"text",
    b"two words",
    b"\x00\xff\r\n",
    b" 1",
    b"1.5",
    b"9999999999",
    b"9223372036854775807",
    b"-9223372036854775808",
    b"9223372036854775808",
    b"007",
    b"+7",
    b"-0",
];
const SUFFIXES: &[&[u8]] = &[b"", b"text", b" ", b"\x00\xff\r\n", b"1.5", b"0", b"1"];
const AMOUNTS: &[&str] = &[
    "1",
    "-3",
    "0",
    "100",
    "x",
    "1.5",
    "",
    "+1",
    "01",
    "9223372036854775807",
    "-9223372036854775808",
    "9223372036854775808",
];
const OPTIONS: &[&[&str]] = &[
    &[],
    &[],
    &["NX"],
    &["XX"],
    &["GET"],
    &["nx", "get"],
    &["GET", "XX"],
    &["NX", "XX"],
    &["NO"],
    &["EXAT", "4000000000"],
    &["NX", "pxat", "5000000000000"],
    &["XX", "KEEPTTL"],
    &["GET", "KEEPTTL"],
    &["EX", "0"],
    &["EX"],
];

/// Seconds since 1970: the moment of a command makes no difference.
const MOMENTS: &[&str] = &["4000000000", "5000000000", "4000000000", "1", "0", "-1", "x"];
/// Times that end a key at once, or are refused.
const TIMES: &[&str] = &["0", "-1", "x", "9223372036854775807"];
const CONDITIONS: &[&[&str]] = &[
    &[],
    &[],
    &[],
    &["NX"],
    &["XX"],
    &["GT"],
    &["lt"],
    &["XX", "GT"],
    &["LT", "XX"],
    &["GT", "LT"],
    &["NX", "XX"],
    &["NO"],
];
const LIMITS: &[&[&str]] = &[
    &[],
    &["EXAT", "5000000000"],
    &["EXAT", "4000000000"],
    &["PERSIST"],
    &["PERSIST", "EXAT", "4000000000"],
    &["KEEPTTL"],
];

/// The arguments after the key of a command about deadlines.
fn deadline(name: &str, random: &mut Random) -> Vec<Vec<u8>> {
    let (time, options) = match name {
        "EXPIREAT" => (Some(random.of(MOMENTS)), random.of(CONDITIONS)),
        "SETEX" => (Some(random.of(TIMES)), random.of(&[&["value"][..]])),
        "GETEX" => (None, random.of(LIMITS)),
        _ => (Some(random.of(TIMES)), random.of(CONDITIONS)),
    };
    time.into_iter().chain(options.iter().copied()).map(|word| word.as_bytes().to_vec()).collect()
}

/// A random command, mostly with sensible arguments.
fn command(random: &mut Random) -> Vec<Vec<u8>> {
    let name = random.of(NAMES);
    let mut words: Vec<Vec<u8>> = vec![name.into()];
    let key = |random: &mut Random| random.of(KEYS).as_bytes().to_vec();
    let value = |random: &mut Random| random.of(VALUES).to_vec();
    match name {
        "SET" => {
            words.extend([key(random), value(random)]);
            words.extend(random.of(OPTIONS).iter().map(|option| option.as_bytes().to_vec()));
        }
        "APPEND" => words.extend([key(random), random.of(SUFFIXES).to_vec()]),
        "EXPIRE" | "PEXPIRE" | "EXPIREAT" | "SETEX" | "GETEX" => {
            words.push(key(random));
            words.extend(deadline(name, random));
        }
        "GETSET" | "SETNX" => words.extend([key(random), value(random)]),
        "INCRBY" | "DECRBY" => words.extend([key(random), random.of(AMOUNTS).into()]),
        "DEL" | "EXISTS" | "MGET" => {
            (0..=random.below(3)).for_each(|_| words.push(key(random)));
        }
        "MSET" => (0..=random.below(3)).for_each(|_| words.extend([key(random), value(random)])),
        "ECHO" => words.push(value(random)),
        "FLUSHALL" | "FLUSHDB" => {
            let of: &[&[&str]] = &[&[], &[], &["SYNC"], &["async"], &["NOW"], &["SYNC", "SYNC"]];
            words.extend(random.of(of).iter().map(|word| word.as_bytes().to_vec()));
        }
        "DBSIZE" => {}
        "SELECT" => words.push(random.of(&["0", "0", "x"]).into()),
        "CLIENT" => {
            let of: &[&[&str]] = &[
                &["GETNAME"],
                &["SETNAME", "me"],
                &["SETNAME", "not me"],
                &["NO-EVICT", "ON"],
                &["NO-EVICT", "MAYBE"],
                &["GETNAME", "x"],
            ];
            words.extend(random.of(of).iter().map(|word| word.as_bytes().to_vec()));
        }
        "PING" if random.below(2) == 0 => words.push(value(random)),
        "PING" => {}
        _ => words.push(key(random)),
    }
    // Sometimes with an argument too few or too many.
    match random.below(40) {
        0 => drop(words.pop().filter(|_| words.len() > 1)),
        1 => words.push(key(random)),
        _ => {}
    }
    if words.is_empty() { vec![b"PING".to_vec()] } else { words }
}

fn encode(words: &[Vec<u8>]) -> Vec<u8> {
    let mut bytes = format!("*{}\r\n", words.len()).into_bytes();
    for word in words {
        bytes.extend(format!("${}\r\n", word.len()).bytes());
        bytes.extend(word);
        bytes.extend(b"\r\n");
    }
    bytes
}

/// Sends all commands, and reads responses up to that of a final marker.
fn answers(wire: &mut Wire, bytes: &[u8], round: usize) -> String {
    let marker = format!("the end of round {round}");
    wire.say([bytes, &encode(&[b"ECHO".to_vec(), marker.clone().into_bytes()])].concat());
    let end = format!("${}\r\n{marker}\r\n", marker.len()).into_bytes();
    let mut heard = Vec::new();
    let mut chunk = [0; 4096];
    while !heard.ends_with(&end) {
        let length = uninterrupted(|| wire.0.read(&mut chunk)).expect("it answers");
        assert!(length > 0, "it closed after {}", heard.escape_ascii());
        heard.extend(&chunk[..length]);
    }
    heard.escape_ascii().to_string().replace("\\r\\n", "\n")
}

#[test]
#[ignore = "needs redis-server in the path"]
fn responses_equal_those_of_redis() {
    let redis = Redis::start();
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| config.expiry = Expiry::Possible);
    let seed = std::env::var("SEED").ok().and_then(|seed| seed.parse().ok());
    let seed = seed.unwrap_or(0x0123_4567_89AB_CDEF);
    println!("SEED={seed}");
    let mut random = Random(seed);
    let (mut ours, mut theirs) = (Wire::to(gateway.resp()), Wire::to(Some(redis.1)));
    for round in 0..1000 {
        if round == 500 {
            for wire in [&mut ours, &mut theirs] {
                wire.say(b"HELLO 3\r\n");
                // A map of seven pairs, some of which differ.
                while wire.line() != "*0" {}
            }
        }
        let commands: Vec<_> = (0..30).map(|_| command(&mut random)).collect();
        let bytes: Vec<u8> = commands.iter().flat_map(|words| encode(words)).collect();
        let (ours, theirs) =
            (answers(&mut ours, &bytes, round), answers(&mut theirs, &bytes, round));
        let asked = bytes.escape_ascii();
        assert_eq!(ours, theirs, "round {round}, after {asked}");
    }
}

/// Scripts whose responses show Redis's conversions of values and errors. They run with the key `a`
/// and the argument `7`.
const SCRIPTS: &[&str] = &[
    "return {1, 2.9, -2.9, 'text', true, false, {}, {{3}}, nil, 'after nil'}",
    "return nil",
    "return {1/0, 0/0, 2^63, {double = 1.5}, {big_number = '123'}, {set = {a = true}}, {verbatim_string = {format = 'txt', string = 'a'}}}",
    "local all = {} for i = 1, 200 do all[i] = ('%.17g'):format(cjson.decode(('%.17g'):format(1798621866 + i / 997))) end return all",
    r#"return cjson.decode(' [ "\255\t", "\\ud83d\\ude00\\n", 007, -Infinity, [], [[1], true] ] ')"#,
    r#"local all = {} for i, it in ipairs{'', '[1,]', '[,1]', '[1 2]', '{1:2}', '{"a"}', '"a', '"\\ud83d"', '1 1', 'nul', '.5'} do all[i] = pcall(cjson.decode, it) end return all"#,
    "math.randomseed(7) return {math.random(1000000), math.random(5, 500)}",
    "return {xpcall(function() redis.call('incrby', 'a', 'x') end, function(it) return it.err end)}",
    "local sum = 0 table.foreach({3, 4}, function(_, it) sum = sum + it end) return {sum, string.gfind('a b', '%a')()}",
    "error(true)",
    "return {type(rawget(_G, 'redis')), type(rawget(_G, 'KEYS')), type(rawget(_G, 'server'))}",
    "return {ok = 'FINE'}",
    "return {err = 'MINE failed'}",
    "return {redis.status_reply('FINE'), redis.error_reply('no code'), redis.error_reply('MY code')}",
    "return {KEYS[1], ARGV[1], #KEYS, #ARGV, type(ARGV[1])}",
    "return {type(redis.call('get', 'none')), redis.call('set', KEYS[1], 1.5), redis.call('get', KEYS[1])}",
    "redis.call('set', KEYS[1], 10^15) return redis.call('mget', KEYS[1], 'none')",
    "redis.call('set', KEYS[1], 0.1) return redis.call('get', KEYS[1])",
    "redis.call('set', KEYS[1], 'text') return redis.pcall('incr', KEYS[1])",
    "redis.call('set', KEYS[1], 'text') redis.call('incr', KEYS[1]) return 1",
    "return redis.call('get', KEYS[1])",
    "local fine, failure = pcall(redis.call, 'incr', KEYS[1]) return {tostring(fine), failure}",
    "redis.call('set', KEYS[1], 1, 'ex', 100) return {redis.call('incrby', KEYS[1], ARGV[1]), redis.call('ttl', KEYS[1])}",
    "redis.call('persist', KEYS[1]) return {redis.call('pttl', KEYS[1]), redis.call('del', KEYS[1]), redis.call('pttl', KEYS[1])}",
    "redis.call()",
    "redis.call('get')",
    "redis.call('get', {})",
    "local many = {} for i = 1, 7999 do many[i] = 'none' end return redis.call('exists', unpack(many))",
    "return undefined",
    "defined = 1",
    "error('mine')",
    "error({err = 'MINE failed'})",
    "return (",
    "return redis.sha1hex('text')",
    r#"return cjson.encode({1, 2.5, 'a/b\n', {x = true}, {}, cjson.null, 2^53})"#,
    r#"local it = cjson.decode('{"a": [1, -2e3, "\\u00e4", null]}') return {it.a[1], it.a[2], it.a[3], it.a[4] == cjson.null}"#,
    "return {string.format('%5.2f %s', 1.5, 'x'), string.find('a.b', '.', 1, true), (string.gsub('abc', '(%w)', '%1%1'))}",
    "return {string.match('12:ab', '^(%d+):(%a+)$'), table.concat({unpack({1, 2})}, '-'), math.floor(7 / 2)}",
];

#[test]
#[ignore = "needs redis-server in the path"]
fn scripts_get_the_responses_of_redis() {
    let redis = Redis::start();
    let mut cluster = Cluster::start(SingleLeader::majority(1));
    let gateway = cluster.gateway(0, |config| {
        (config.expiry, config.transacts) = (Expiry::Possible, true);
    });
    let (mut ours, mut theirs) = (Wire::to(gateway.resp()), Wire::to(Some(redis.1)));
    let digest = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
    let others: [&[&str]; 8] = [
        &["EVALSHA", digest, "0"],
        &["SCRIPT", "LOAD", "return 1"],
        &["EVALSHA_RO", digest, "0"],
        &["SCRIPT", "EXISTS", digest, "other"],
        &["SCRIPT", "FLUSH"],
        &["EVAL_RO", "redis.call('del', 'a')", "0"],
        &["EVAL", "return 1", "2", "a"],
        &["EVAL", "return 1", "-1"],
    ];
    let scripts = SCRIPTS.iter().map(|script| vec!["EVAL", script, "1", "a", "7"]);
    let commands: Vec<_> = scripts.chain(others.map(<[_]>::to_vec)).collect();
    let mut differences = Vec::new();
    for version in [2, 3] {
        for wire in [&mut ours, &mut theirs] {
            answers(wire, format!("HELLO {version}\r\n").as_bytes(), 0);
        }
        for words in &commands {
            let bytes = encode(&words.iter().map(|it| it.as_bytes().to_vec()).collect::<Vec<_>>());
            let (ours, theirs) = (answers(&mut ours, &bytes, 0), answers(&mut theirs, &bytes, 0));
            differences.extend((ours != theirs).then(|| format!("{words:?}\n{ours}{theirs}")));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}
