//! Searches with generous limits: one that exceeds them fails its test.

use std::sync::Arc;
use std::time::Duration;

use holdfast_check::explore::{Supervisor, Ticket};

const MEMORY: u64 = 8 << 30;
const TIME: Duration = Duration::from_mins(5);

/// The result of `explore` under a supervisor that lives until it ends.
pub(crate) fn supervised<T>(explore: impl FnOnce(&Arc<Ticket>) -> T) -> T {
    let supervisor = Supervisor::new(MEMORY);
    explore(&supervisor.watch(TIME))
}
