//! Replication lag without acknowledgements of others: how long only one node has an acknowledged
//! write, which is lost if that node fails.

use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::time::{Duration, Instant};

use clap::Args;
use hdrhistogram::Histogram;

use crate::report::{Table, machine};
use crate::systems::{Configuration, System};

/// Configurations where a node acknowledges alone, and reads are local.
const CONFIGURATIONS: [Configuration; 3] = [
    Configuration {
        title: "Single leader, asynchronous",
        protocol: "single-leader",
        policies: "ack = \"async\"\nread = \"token\"",
        replicas: 3,
    },
    Configuration {
        title: "Home regions",
        protocol: "multi-leader/home-region",
        policies: "",
        replicas: 3,
    },
    Configuration {
        title: "Convergent",
        protocol: "multi-leader/convergent",
        policies: "register = \"hybrid-clock\"",
        replicas: 3,
    },
];

/// The greatest lag that is measured, in microseconds.
const LONGEST: u64 = 60_000_000;

/// Writes keys one after another at three nodes, and measures when a second node has each.
#[derive(Args, Debug)]
pub(crate) struct Alone {
    /// The duration for each configuration.
    #[arg(long, value_name = "SECONDS", default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
}

impl Alone {
    pub(crate) fn run(&self, folder: &Path) -> Result<String, String> {
        let mut table = Table::new(["", "writes followed", "p50 ms", "p99 ms", "longest ms"]);
        for configuration in CONFIGURATIONS {
            eprintln!("{} ...", configuration.title);
            let running = System::Holdfast(configuration).start(&folder.join("system"))?;
            let until = Instant::now() + Duration::from_secs(self.seconds);
            let times = followed(running.addresses(), until)
                .map_err(|error| format!("following a write: {error}"))?;
            let at = |percentile| times.value_at_percentile(percentile) as f64 / 1_000.0;
            let [half, most, all] = [50.0, 99.0, 100.0].map(|share| format!("{:.1}", at(share)));
            let (title, count) = (configuration.title.to_owned(), times.len().to_string());
            table.row([title, count, half, most, all]);
        }
        Ok(format!(
            "Time from the acknowledgement of a write until reads show it at two of three nodes, \
             for {} s each, with one writer. All on one machine: {}.\n\n{table}",
            self.seconds,
            machine(),
        ))
    }
}

/// The lags until a second node shows each write, in microseconds.
fn followed(addresses: &[SocketAddr], until: Instant) -> std::io::Result<Histogram<u64>> {
    let mut times =
        Histogram::new_with_bounds(1, LONGEST, 3).expect("the bounds are those of a histogram");
    for number in 0_usize.. {
        if Instant::now() >= until {
            break;
        }
        // Without a session token, a node answers with the value that it has.
        let reached = addresses.iter().map(|address| Node::reach(*address));
        let mut nodes: Vec<_> = reached.collect::<Result<_, _>>()?;
        let key = format!("followed:{number}");
        let mut writer = Node::reach(addresses[number % addresses.len()])?;
        if writer.ask(&format!("SET {key} there"))? != "+OK" {
            continue;
        }
        let acknowledged = Instant::now();
        let mut shown = vec![false; nodes.len()];
        while shown.iter().filter(|is_shown| **is_shown).count() < 2 {
            for (node, is_shown) in nodes.iter_mut().zip(&mut shown) {
                *is_shown = *is_shown || node.ask(&format!("GET {key}"))? == "there";
            }
        }
        times.saturating_record(acknowledged.elapsed().as_micros() as u64);
    }
    Ok(times)
}

/// A connection with one request at a time.
struct Node(BufReader<TcpStream>);

impl Node {
    fn reach(address: SocketAddr) -> std::io::Result<Self> {
        let stream = TcpStream::connect(address)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(Duration::from_secs(20)))?;
        Ok(Self(BufReader::new(stream)))
    }

    /// The answer to a command: a line, or the value after it.
    fn ask(&mut self, command: &str) -> std::io::Result<String> {
        let words: Vec<_> = command.split(' ').collect();
        let named = words.iter().map(|word| format!("${}\r\n{word}\r\n", word.len()));
        let request = format!("*{}\r\n{}", words.len(), named.collect::<String>());
        self.0.get_mut().write_all(request.as_bytes())?;
        let line = self.line()?;
        if line.starts_with('$') && line != "$-1" { self.line() } else { Ok(line) }
    }

    fn line(&mut self) -> std::io::Result<String> {
        let mut line = String::new();
        self.0.read_line(&mut line)?;
        Ok(line.trim_end().to_owned())
    }
}
