//! The command `judge` as a program of its own.

use std::io::Write;
use std::process::ExitCode;

use clap::Parser;
use holdfast_judge::command::Judge;

/// Judge recorded histories.
#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    judge: Judge,
}

fn main() -> ExitCode {
    let mut out = std::io::BufWriter::new(holdfast_text::UntilClosed(std::io::stdout().lock()));
    let code = CommandLine::parse().judge.run(&mut out);
    match code.and_then(|code| out.flush().map(|()| code)) {
        Ok(code) => ExitCode::from(code),
        Err(error) => {
            eprintln!("{error}");
            ExitCode::from(2)
        }
    }
}
