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
    let mut out = std::io::BufWriter::new(std::io::stdout().lock());
    let code = CommandLine::parse().judge.run(&mut out);
    match code.and_then(|code| out.flush().map(|()| code)) {
        Ok(code) => ExitCode::from(code),
        // The reader has closed the pipe.
        Err(error) if error.kind() == std::io::ErrorKind::BrokenPipe => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::from(2)
        }
    }
}
