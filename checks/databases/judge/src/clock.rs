//! Describes how a file writes its times, for example as dates or as numbers in some unit, and
//! formats those times for reports.

/// How the file writes times.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Clock {
    /// The file has no times.
    #[default]
    None,
    /// Dates, in nanoseconds since 1970, with a time zone or without.
    Dates {
        /// How all the dates name their time zone.
        zone: Zone,
    },
    /// Plain numbers, stored in fixed-point form.
    Numbers {
        /// The number of decimal places that are kept.
        digits: u32,
        /// The unit, as decimal places of a second: 3 means milliseconds.
        unit: u32,
        /// Whether the numbers count from 1970.
        is_wall: bool,
    },
}

/// How a date names its time zone. Two dates can be compared only if this is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Zone {
    /// It names none.
    Unnamed,
    /// It has an offset from UTC.
    Offset,
    /// It has these letters, padded with zeros. They give no offset: CST is in America and in
    /// China.
    Abbreviated([u8; 5]),
}

impl Clock {
    /// Formats `at` as a time of day if possible, and otherwise as a number.
    pub(crate) fn written(self, at: i64) -> String {
        self.show(at).unwrap_or_else(|| at.to_string())
    }

    /// Formats `at` as a time of day: in UTC, or as written if the file names no zone. `None` if
    /// this is not a wall clock.
    #[must_use]
    pub fn show(self, at: i64) -> Option<String> {
        let nanos = match self {
            Self::Dates { .. } => i128::from(at),
            Self::Numbers { digits, unit, is_wall: true } => {
                i128::from(at) * 1_000_000_000 / 10_i128.pow(digits + unit)
            }
            _ => return None,
        };
        let (seconds, nanos) = (nanos.div_euclid(1_000_000_000), nanos.rem_euclid(1_000_000_000));
        let (hour, minute, second) = (seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
        let fraction = format!("{nanos:09}");
        let fraction = fraction.trim_end_matches('0');
        let fraction = if fraction.is_empty() { String::new() } else { format!(".{fraction}") };
        Some(format!("{hour:02}:{minute:02}:{second:02}{fraction}"))
    }
}

/// Formats a duration that is given in nanoseconds.
pub(crate) fn length(nanos: i128) -> String {
    let (unit, name) = match nanos {
        0..1_000 => return format!("{nanos} ns"),
        1_000..1_000_000 => (1_000, "µs"),
        1_000_000..1_000_000_000 => (1_000_000, "ms"),
        _ => (1_000_000_000, "s"),
    };
    let (whole, tenth) = (nanos / unit, nanos % unit * 10 / unit);
    if whole < 10 && tenth > 0 {
        format!("{whole}.{tenth} {name}")
    } else {
        format!("{whole} {name}")
    }
}
