//! The latency of a write between three sites, for each design. It confirms the last column of the
//! table of designs, which is computed from the models.

use std::path::Path;
use std::time::Duration;

use holdfast_models::cluster::latency::{NEAR_AND_FAR, SITES};

use crate::architectures::rows;
use crate::load::{Keys, Spoken, Writes, load};
use crate::relays::Relays;
use crate::report::{Table, machine};
use crate::resp::Command;
use crate::systems::System;

const LASTS: Duration = Duration::from_secs(3);

pub(crate) fn run(folder: &Path) -> Result<String, String> {
    let mut table = Table::new(["", "near, ms", "far, ms"]);
    for configuration in rows() {
        eprintln!("{} ...", configuration.title);
        let relays = Relays::new(|[from, to]| SITES[from][to]);
        let running = System::Holdfast(configuration).start_on(&folder.join("system"), &relays)?;
        let [near, far] = NEAR_AND_FAR.map(|site| {
            let (one, at) = (Writes { clients: 1, value: 1, keys: Keys::Any(100) }, site.into());
            let address = &running.addresses()[at..=at];
            let written = load(address, Spoken::Resp(Command::Set), one, LASTS / 3, LASTS)?;
            let [low, high] = [10.0, 90.0].map(|percentile| written.milliseconds_at(percentile));
            Ok::<_, String>(format!("{low:.0} to {high:.0}"))
        });
        table.row([configuration.title.to_owned(), near?, far?]);
    }
    Ok(format!(
        "One client writes for {} s at the first node, and then at the far one; the 10th to the 90th \
         percentile. Relays delay the datagrams between nodes. All on one machine: {}.\n\n{table}",
        LASTS.as_secs(),
        machine(),
    ))
}
