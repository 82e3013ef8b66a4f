//! Represents a time or a decimal number as the file wrote it, before its unit is known.

use crate::clock::Zone;

/// The parts of a unit in which numbers are kept.
pub(crate) const BILLION: i128 = 1_000_000_000;

/// A time as it is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Written {
    /// Billionths of the written unit.
    Number(i128),
    /// Nanoseconds since 1970, and how the zone is named.
    Date(i64, Zone),
}

/// A decimal number in billionths.
pub(crate) fn number(text: &str) -> Option<i128> {
    let text = text.strip_suffix(['M', 'N']).unwrap_or(text);
    // A comma after few digits may separate thousands.
    let comma = text.find(',').is_none_or(|comma| comma > 3);
    let (whole, fraction) = text.split_once(['.', ',']).filter(|_| comma).unwrap_or((text, ""));
    let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let negative = whole.starts_with('-');
    let unsigned = whole.trim_start_matches(['-', '+']);
    if unsigned.is_empty() || unsigned.len() > 19 {
        return None;
    }
    if !digits(unsigned) || !digits(fraction) {
        let float: f64 = text.parse().ok().filter(|_| text.contains(['e', 'E']))?;
        // Large ones are whole numbers, and multiplying them would round.
        let billionths = if float.fract() == 0.0 {
            float as i128 * BILLION
        } else {
            (float * 1e9).round() as i128
        };
        return (float.abs() < 1e19).then_some(billionths);
    }
    let fraction: String = fraction.chars().chain("000000000".chars()).take(9).collect();
    let number = unsigned.parse::<i128>().ok()? * BILLION + fraction.parse::<i128>().ok()?;
    Some(if negative { -number } else { number })
}
