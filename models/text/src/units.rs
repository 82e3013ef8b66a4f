//! Sizes and durations as people write them on command lines and in files, such as `4G` and `60s`.

use std::time::Duration;

const SIZES: &[(&str, u64)] = &[
    ("KiB", 1 << 10),
    ("MiB", 1 << 20),
    ("GiB", 1 << 30),
    ("K", 1 << 10),
    ("M", 1 << 20),
    ("G", 1 << 30),
];

const SECOND: u64 = 1_000_000;

/// In microseconds.
const DURATIONS: &[(&str, u64)] = &[
    ("us", 1),
    ("ms", 1_000),
    ("s", SECOND),
    ("m", 60 * SECOND),
    ("min", 60 * SECOND),
    ("h", 3_600 * SECOND),
];

/// Parses a size in bytes, such as `512M` or `8G`.
///
/// # Errors
/// If it is no whole number with a unit.
pub fn size(text: &str) -> Result<u64, String> {
    measure(text, SIZES).ok_or_else(|| format!("\"{text}\" is no size, like 512M or 8G"))
}

/// Parses a duration, such as `90s` or `10m`.
///
/// # Errors
/// If it is no whole number with a unit.
pub fn duration(text: &str) -> Result<Duration, String> {
    measure(text, DURATIONS)
        .map(Duration::from_micros)
        .ok_or_else(|| format!("\"{text}\" is no duration, like 90s, 10m or 1h"))
}

fn measure(text: &str, units: &[(&str, u64)]) -> Option<u64> {
    let end = text.find(|letter: char| !letter.is_ascii_digit())?;
    let (number, unit) = text.split_at(end);
    let (_, factor) = units.iter().find(|(name, _)| *name == unit.trim())?;
    number.parse::<u64>().ok()?.checked_mul(*factor)
}

/// Formats a duration as in `1.5 s`.
#[must_use]
pub fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

/// Formats a number as in `12,345`.
#[must_use]
pub fn thousands(count: usize) -> String {
    match count {
        ..1_000 => count.to_string(),
        _ => format!("{},{:03}", thousands(count / 1_000), count % 1_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_separated() {
        let counts = [0, 999, 1_000, 1_234_567].map(thousands);
        assert_eq!(counts, ["0", "999", "1,000", "1,234,567"]);
    }

    #[test]
    fn sizes_and_durations_need_a_known_unit() {
        assert_eq!(size("8G"), Ok(8 << 30));
        let durations = ["250us", "50ms", "90 s", "10m", "1h"].map(|text| duration(text).ok());
        let micros = [250, 50_000, 90_000_000, 600_000_000, 3_600_000_000];
        assert_eq!(durations, micros.map(|micros| Some(Duration::from_micros(micros))));
        for wrong in ["", "8", "G", "-1s", "1.5s", "8T", "99999999999999999h"] {
            assert!(size(wrong).is_err() && duration(wrong).is_err(), "{wrong}");
        }
    }
}
