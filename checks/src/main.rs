//! The program `check`, which explores which guarantees hold under which faults.

use std::process::ExitCode;

#[cfg(feature = "allocator")]
use holdfast_allocator as _;

fn main() -> ExitCode {
    holdfast_check::run(std::env::args_os())
}
