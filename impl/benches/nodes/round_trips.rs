//! The round trips between nodes that commands take in each design. A single `GET` and `SET` show
//! the least that the design needs, and everything else is compared with them.

use std::io;
use std::path::Path;
use std::process::Command;
use std::time::Instant;

use holdfast_node::redis::{COMMANDS, Kind};

use crate::architectures::all_rows;
use crate::relays::Relays;
use crate::report::{Table, machine};
use crate::resp::Connection;
use crate::systems::{Running, System};

/// The round trip between any two nodes, in milliseconds.
const ROUND_TRIP: u64 = 10;

/// Each time is the least of so many.
const TRIES: usize = 3;

const READS: usize = 500;
const WRITES: usize = 20;
const LONG: usize = 20_000;

pub(crate) fn run(folder: &Path) -> Result<String, String> {
    let (reads, writes) = (format!("{READS} GETs"), format!("{WRITES} SETs"));
    let mut table =
        Table::new(["", "GET", "SET", "long SET", &reads, &writes, "kv get", "kv put", "slowest"]);
    for configuration in all_rows() {
        eprintln!("{} ...", configuration.title);
        let relays = Relays::new(|_| ROUND_TRIP);
        let running = System::Holdfast(configuration).start_on(&folder.join("system"), &relays)?;
        let row = measure(configuration.title, &running);
        table.row(row.map_err(|error| format!("{}: {error}", configuration.title))?);
    }
    Ok(format!(
        "Times in round trips of {ROUND_TRIP} ms between any two nodes, for one client at the first \
         node; the least of {TRIES} tries. A long value has {LONG} bytes. Pipelines name different \
         keys. The times of `kv` include its start. The last column has the slowest command on a \
         key of its own, which is absent for reads. All on one machine: {}.\n\n{table}",
        machine(),
    ))
}

fn measure(title: &str, running: &Running) -> io::Result<[String; 9]> {
    let mut connection = Connection::open(running.addresses()[0])?;
    let key = |index| format!("key:{index}");
    let pairs = (0..READS).flat_map(|index| [key(index), "1".to_owned()]);
    connection.ask(&[&Vec::from_iter(["MSET".to_owned()].into_iter().chain(pairs))])?;
    let mut pipeline = |name: &str, value: &[&str], count: usize| {
        let keys = Vec::from_iter((0..count).map(key));
        let commands = Vec::from_iter(keys.iter().map(|key| [&[name, key], value].concat()));
        least(|| {
            let answers = connection.ask(&Vec::from_iter(commands.iter().map(Vec::as_slice)))?;
            let error = answers.into_iter().find(|it| it.starts_with('-'));
            error.map_or(Ok(()), |it| Err(io::Error::other(it)))
        })
    };
    let kv = |words: &[&str]| {
        let mut kv = Command::new(env!("CARGO_BIN_EXE_kv"));
        kv.arg("--cluster").arg(running.cluster_file(0)).args(["--replica", "0"]).args(words);
        least(|| match kv.output()? {
            output if output.status.success() => Ok(()),
            output => Err(io::Error::other(String::from_utf8_lossy(&output.stderr))),
        })
    };
    let [get, reads, writes, long, set, kv_get, kv_put] = [
        pipeline("GET", &[], 1)?,
        pipeline("GET", &[], READS)?,
        pipeline("SET", &["1"], WRITES)?,
        pipeline("SET", &[&"v".repeat(LONG)], 1)?,
        pipeline("SET", &["1"], 1)?,
        kv(&["get", "key:0"])?,
        kv(&["put", "key:0", "1"])?,
    ]
    .map(|it| format!("{it:.1}"));
    let slowest = slowest(&mut connection)?;
    Ok([title.to_owned(), get, set, long, reads, writes, kv_get, kv_put, slowest])
}

/// Tries each command on a key of its own, with as many arguments `1` as it takes. Commands that
/// accept no such arguments, or that the design refuses, are left out.
fn slowest(connection: &mut Connection) -> io::Result<String> {
    let mut slowest = (0.0, "");
    for command in COMMANDS.iter().filter(|it| it.kind != Kind::Connection) {
        // The first would queue the later commands, and the second waits as long as it is told.
        if ["multi", "wait"].contains(&command.name) {
            continue;
        }
        let words = [command.name, command.name, "1", "1", "1"];
        for count in 1..=words.len() {
            if !connection.ask(&[&words[..count]])?[0].starts_with('-') {
                let time = least(|| connection.ask(&[&words[..count]]).map(drop))?;
                slowest = if time > slowest.0 { (time, command.name) } else { slowest };
                break;
            }
        }
    }
    Ok(format!("{} {:.1}", slowest.1.to_uppercase(), slowest.0))
}

/// The least time of `work`, in round trips.
fn least(mut work: impl FnMut() -> io::Result<()>) -> io::Result<f64> {
    (0..TRIES).try_fold(f64::MAX, |least, _| {
        let began = Instant::now();
        work()?;
        Ok(least.min(began.elapsed().as_secs_f64() * 1e3 / ROUND_TRIP as f64))
    })
}
