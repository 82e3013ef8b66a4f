//! Describes the machine and the program with which a measurement was taken.

use serde::{Deserialize, Serialize};

use crate::files::{field, size_field};

/// Properties of the machine that affect measurements.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machine {
    /// The model of the processor.
    pub processor: String,
    /// The number of hardware threads.
    pub cores: usize,
    /// The size of memory in bytes, if the system reports it.
    pub memory: Option<u64>,
    /// The version of the program.
    pub version: String,
    /// Whether debug assertions are enabled.
    pub debug_assertions: bool,
}

impl Machine {
    /// Describes the machine on which this process runs.
    #[must_use]
    pub fn this() -> Self {
        let unknown = || format!("{} processor of unknown model", std::env::consts::ARCH);
        Self {
            processor: field("/proc/cpuinfo", "model name").unwrap_or_else(unknown),
            cores: crate::explore::cores(),
            memory: size_field("/proc/meminfo", "MemTotal"),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            debug_assertions: cfg!(debug_assertions),
        }
    }

    /// A description in one sentence.
    #[must_use]
    pub fn told(&self) -> String {
        let Self { processor, cores, memory, version, debug_assertions } = self;
        let noun = if *cores == 1 { "core" } else { "cores" };
        let memory = memory.map_or_else(
            || "memory of unknown size".to_owned(),
            |bytes| format!("{:.0} GiB of memory", bytes as f64 / f64::from(1 << 30)),
        );
        let with = if *debug_assertions { "with" } else { "without" };
        format!("{processor}, {cores} {noun}, {memory}; version {version}, {with} debug assertions")
    }
}
