//! Checks existing code that was not written for Holdfast, treating it as a black box.
//!
//! Implement [`Program`] to pass events to your code, and [`Checked`] to state the guarantees that
//! you expect. [`BlackBox`] then turns the program into a protocol that the model checker can
//! explore. Call [`assert_scenarios`] and [`assert_sweep`] from tests, or call [`main`] to get all
//! commands on the command line.

mod audit;
mod black_box;
mod checking;
mod interface;
mod live;
mod sweep;
mod table;
mod workload;

pub use black_box::{BlackBox, Checked, Packet, Replica};
pub use checking::{assert_scenarios, assert_sweep, main};
pub use interface::{Event, Message, Output, Program, Timer};
