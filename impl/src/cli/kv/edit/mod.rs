//! `kv edit`: an editor for a shared text. It runs either full-screen or from a list of commands.
//!
//! The editor shows each edit immediately, and queues it in memory. A background thread sends the
//! queued edits to one node, one at a time. That node recognises retries, even after it restarts.
//! So typing never waits for the network, and no edit takes effect twice.

mod commands;
mod desk;
mod page;
mod screen;
mod view;

use std::fs::File;
use std::io::{BufReader, IsTerminal};
use std::path::PathBuf;
use std::time::Duration;

use crate::native::{Client, Document};
use clap::Args;
use holdfast_models::vocabulary::Key;

use super::Problem;
use desk::Desk;

/// Options of `kv edit`.
#[derive(Args, Debug)]
#[command(after_help = commands::HELP)]
pub(crate) struct Edit {
    /// The key of the text.
    key: String,
    /// Reads editing commands from this file, instead of opening the full-screen editor.
    #[arg(long, value_name = "FILE")]
    script: Option<PathBuf>,
}

impl Edit {
    /// Runs the editor, and then waits up to `patience` for acknowledgements. Prints any edits that
    /// remain unacknowledged.
    pub(crate) fn execute(self, client: Client, patience: Duration) -> Result<(), Problem> {
        let desk = Desk::new(Document::new(Key::from(self.key.as_str())));
        let edited = match &self.script {
            Some(file) => {
                let input = File::open(file).map_err(|error| {
                    Problem::Usage(format!("--script: {}: {error}", file.display()))
                })?;
                desk.serve(client);
                commands::carry_out(&desk, BufReader::new(input), patience)
            }
            None => {
                desk.serve(client);
                if std::io::stdin().is_terminal() && std::io::stdout().is_terminal() {
                    screen::edit(&desk, &self.key)
                } else {
                    commands::carry_out(&desk, std::io::stdin().lock(), patience)
                }
            }
        };
        // Also after an error, earlier edits are sent, or printed if they cannot be.
        desk.finish(patience).and(edited)
    }
}
