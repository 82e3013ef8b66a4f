//! Compiles the sources that contain the mutants. If a mutant does not compile, it is removed and
//! the build is repeated.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use serde_json::Value;

use crate::sources::{Refused, Seeding, Sources};

/// The limit on rebuilds after the compiler has rejected switches.
const ROUNDS: usize = 40;

impl Seeding {
    /// Builds a copy of the sources. `write` puts it into the folder `copy`, and `cargo` builds it
    /// there with `--message-format json`. The folder remembers refused switches for the next time.
    ///
    /// # Errors
    /// If a file cannot be read or written, or the copy does not compile for another reason than a
    /// switch.
    pub fn build(
        &self,
        copy: &Path,
        write: impl Fn(&Sources) -> Result<(), String>,
        cargo: impl Fn() -> Command,
    ) -> Result<Sources, String> {
        let failed = |error| format!("{}: {error}", copy.display());
        fs::create_dir_all(copy).map_err(failed)?;
        let memory = copy.join("refused.json");
        let known = fs::read(&memory).ok().and_then(|text| serde_json::from_slice(&text).ok());
        let mut refused: Refused = known.unwrap_or_default();
        for _ in 0..ROUNDS {
            let sources = self.without(&refused)?;
            write(&sources)?;
            let built = cargo().output().map_err(|error| format!("cargo: {error}"))?;
            if built.status.success() {
                return Ok(sources);
            }
            let mut is_less = false;
            for error in errors(&built) {
                let mut sites = error.sites.iter();
                is_less |= sites.any(|(file, bytes)| sources.refuse(file, *bytes, &mut refused));
            }
            if !is_less {
                return Err(format!("the copy does not compile:\n{}", first_error(&built)));
            }
            let text = serde_json::to_vec(&refused).map_err(|error| error.to_string())?;
            fs::write(&memory, text).map_err(failed)?;
        }
        Err("the compiler refuses too many switches".to_owned())
    }
}

/// The first error of a build with `--message-format json`, as the compiler prints it.
#[must_use]
pub fn first_error(built: &Output) -> String {
    errors(built).next().map_or_else(|| String::from_utf8_lossy(&built.stderr).into(), |it| it.said)
}

/// An error of the compiler.
struct Error {
    /// The source spans of the error: first the primary span, then the secondary spans, nearest
    /// first.
    sites: Vec<(PathBuf, (usize, usize))>,
    said: String,
}

fn errors(built: &Output) -> impl Iterator<Item = Error> {
    let lines = built.stdout.split(|byte| *byte == b'\n');
    lines.filter_map(|line| error(&serde_json::from_slice::<Value>(line).ok()?["message"]))
}

/// Parses a compiler message. `None` unless it is an error with a source location.
fn error(message: &Value) -> Option<Error> {
    if message["level"] != "error" {
        return None;
    }
    let spans = message["spans"].as_array()?;
    let offset = |span: &Value, name: &str| usize::try_from(span[name].as_u64()?).ok();
    let site = |span: &Value| {
        let bytes = (offset(span, "byte_start")?, offset(span, "byte_end")?);
        Some((span["file_name"].as_str()?.into(), bytes))
    };
    let (wrong, reasons): (Vec<_>, Vec<_>) =
        spans.iter().partition(|span| span["is_primary"] == true);
    let sites: Vec<_> =
        wrong.into_iter().chain(reasons.into_iter().rev()).filter_map(site).collect();
    let said = message["rendered"].as_str().unwrap_or_default().to_owned();
    (!sites.is_empty()).then_some(Error { sites, said })
}
