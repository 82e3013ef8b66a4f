//! Running the built program.

use std::process::{Command, Output, Stdio};

/// The result of a command.
pub(crate) struct Ran {
    /// Its exit code.
    pub(crate) code: i32,
    /// Its standard output.
    pub(crate) out: String,
    /// Its standard error.
    pub(crate) err: String,
}

impl Ran {
    /// Leaves out the lines that report progress, whose number depends on the machine's load.
    pub(crate) fn new(code: i32, out: String, err: &str) -> Self {
        let is_progress = |it: &&str| it.contains(" explored in ") && it.contains("; exploring ");
        Self { code, out, err: err.split_inclusive('\n').filter(|it| !is_progress(it)).collect() }
    }
}

/// The command `check`, without a terminal and without requested colours.
pub(crate) fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_check"));
    command.args(arguments).stdin(Stdio::null());
    for name in ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE"] {
        command.env_remove(name);
    }
    command
}

/// Runs `check`.
pub(crate) fn check(arguments: &[&str]) -> Ran {
    ran(&mut command(arguments))
}

/// Runs `command` and waits for its end.
pub(crate) fn ran(command: &mut Command) -> Ran {
    let Output { status, stdout, stderr } = command.output().expect("the command was built");
    let text = |bytes| String::from_utf8(bytes).expect("reports are UTF-8");
    let code = status.code().expect("no signal ends it");
    Ran::new(code, text(stdout), &text(stderr))
}
