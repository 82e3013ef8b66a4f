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

    /// Asserts the exit code, and that standard output has `part`.
    #[track_caller]
    pub(crate) fn assert_prints(&self, code: i32, part: &str) {
        assert_eq!(self.code, code, "{}{}", self.out, self.err);
        assert_contains(&self.out, &[part]);
    }

    /// Asserts the exit code, and that standard error has `part`.
    #[track_caller]
    pub(crate) fn assert_complains(&self, code: i32, part: &str) {
        assert_eq!(self.code, code, "{}{}", self.out, self.err);
        assert_contains(&self.err, &[part]);
    }
}

/// Asserts that `text` has each of the `parts`.
#[track_caller]
pub(crate) fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part} is not in\n{text}");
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

/// Checks that a command is refused: exit code 2, an error on standard error, and no output.
pub(crate) fn assert_refused(arguments: &[&str], said: &[&str]) {
    let refused = check(arguments);
    assert_eq!(refused.code, 2, "{arguments:?}: {}{}", refused.out, refused.err);
    assert_eq!(refused.out, "", "{arguments:?}");
    for part in said {
        assert!(refused.err.contains(part), "{arguments:?} does not say {part}: {}", refused.err);
    }
}
