//! `kv`: a client for the command line. See `kv --help`.

use std::process::ExitCode;

use clap::Parser;
use holdfast_node::cli::kv::CommandLine;

fn main() -> ExitCode {
    CommandLine::parse().run()
}
