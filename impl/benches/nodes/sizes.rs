//! How the time of a command grows with its size.

#[path = "../../tests/processes/largest/steps.rs"]
mod steps;

use std::net::TcpStream;
use std::path::Path;
use std::time::Instant;

use crate::report::{Table, machine};
use crate::systems::MAJORITY;
use steps::{STEPS, encoded, take};

const ROUNDS: usize = 5;

/// The table has this many steps: those that take longest.
const ROWS: usize = 8;

pub(crate) fn run(folder: &Path) -> Result<String, String> {
    let running = MAJORITY.start(&folder.join("system"))?;
    let follower = running.addresses().last().ok_or("there is no follower")?;
    let stream = TcpStream::connect(follower).map_err(|error| error.to_string())?;
    stream.set_nodelay(true).map_err(|error| error.to_string())?;
    let mut times = Vec::from_iter(STEPS.lines().map(|step| (step, [f64::MAX; 2])));
    for (size, tenths) in [1, 10].into_iter().enumerate().cycle().take(2 * ROUNDS) {
        for (step, least) in &mut times {
            let (bytes, began) = (encoded(step, tenths), Instant::now());
            take(&stream, &bytes).map_err(|error| format!("{step}: {error}"))?;
            least[size] = least[size].min(began.elapsed().as_secs_f64() * 1e3);
        }
    }
    times.retain(|(step, _)| *step != "TTLS");
    let worst = times.iter().map(|(_, [small, large])| large / small).fold(0.0, f64::max);
    times.sort_by(|(_, one), (_, other)| other[1].total_cmp(&one[1]));
    let mut table = Table::new(["commands", "ms at a tenth", "ms at the maximum", "ratio"]);
    for (step, [small, large]) in times.iter().take(ROWS) {
        let [small, large, ratio] = [*small, *large, large / small].map(|it| format!("{it:.1}"));
        table.row([format!("`{step}`"), small, large, ratio]);
    }
    Ok(format!(
        "The {ROWS} slowest of {} steps at a follower, each the best of {ROUNDS} rounds: {}. The \
         highest ratio of any step is {worst:.1}.\n\n{table}",
        times.len(),
        machine()
    ))
}
