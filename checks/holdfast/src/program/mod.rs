//! Programs that were not written for Holdfast, checked as black boxes.
//!
//! Implement [`Program`] around your code, and [`Checked`] for what you expect of it. [`BlackBox`] makes it a protocol.
//! Then [`assert_scenarios`] and [`assert_sweep`] are tests, and [`main`] has all commands.

mod audit;
mod black_box;
mod checking;
mod interface;
mod sweep;
mod table;
mod world;

pub use black_box::{BlackBox, Checked, Packet, Replica};
pub use checking::{assert_scenarios, assert_sweep, main};
pub use interface::{Event, Message, Output, Program, Timer};
