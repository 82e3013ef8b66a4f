//! Times as programs write them: whole numbers of any unit, seconds with a fraction, and ISO 8601.

use super::dates::date;
use super::written::{BILLION, Written, number};
use crate::history::{Clock, Zone};
use crate::value::Value;

/// The longest time that a history is taken to span: 90 days, in nanoseconds.
const LONGEST_RUN: i128 = 90 * 86_400 * BILLION;

/// Whether a value can be a time.
pub(crate) fn is_time(value: &Value) -> bool {
    is_never(value) || written(value).is_some()
}

/// Whether a value is the time of a return that never happened: infinity, or the greatest number.
pub(crate) fn is_never(value: &Value) -> bool {
    const WORDS: [&str; 7] =
        ["inf", "+inf", ".inf", "##inf", "infinity", "18446744073709551615", "9223372036854775807"];
    let is_word = |text: &str| WORDS.iter().any(|it| it.eq_ignore_ascii_case(text));
    *value == Value::Int(i64::MAX) || value.word().or(other(value)).is_some_and(is_word)
}

/// The clock that fits these values: it keeps the fractions of numbers if there are any.
pub(crate) fn clock<'v>(values: impl Iterator<Item = &'v Value>) -> Clock {
    let (mut least, mut greatest, mut has_fraction) = (i128::MAX, 0, false);
    for value in values.filter(|it| !is_never(it)) {
        match written(value) {
            Some(Written::Date(_, zone)) => return Clock::Dates { zone },
            Some(Written::Number(number)) => {
                greatest = number.abs().max(greatest);
                least = if number > 0 { number.min(least) } else { least };
                has_fraction |= number % BILLION != 0;
            }
            None => {}
        }
    }
    // Nanoseconds since the start of a run also pass through the range of seconds since 1970, but
    // they span decades there.
    let is_brief = |(unit, _): &(u32, bool)| greatest - least < LONGEST_RUN * 10_i128.pow(*unit);
    let (unit, is_wall) = Some(unit(greatest / BILLION)).filter(is_brief).unwrap_or_default();
    // Times since 1970 are exact to the nanosecond. Of others, as many digits as fit are kept, so
    // that times up to ten times as great do, too.
    let mut digits = if has_fraction { 9 - if is_wall { unit } else { 0 } } else { 0 };
    let fits = |digits| greatest / BILLION * 10_i128.pow(digits) <= i128::from(i64::MAX) / 10;
    while digits > 0 && !is_wall && !fits(digits) {
        digits -= 1;
    }
    Clock::Numbers { digits, unit, is_wall }
}

/// The digits of the unit below a second, and whether the number looks like a time since 1970.
const fn unit(number: i128) -> (u32, bool) {
    /// The years 2001 to 2128 in seconds.
    const SINCE: std::ops::Range<i128> = 1_000_000_000..5_000_000_000;
    let mut digits = 0;
    let mut rest = number;
    while digits <= 9 {
        if SINCE.start <= rest && rest < SINCE.end {
            return (digits, true);
        }
        rest /= 1000;
        digits += 3;
    }
    (0, false)
}

/// Converts `value` into a time on `clock`, or returns the reason why it is invalid.
pub(crate) fn moment(clock: Clock, value: &Value) -> Result<i64, &'static str> {
    if let (Value::Int(number), Clock::Numbers { digits: 0, .. }) = (value, clock) {
        return Ok(*number);
    }
    if value.word().or(other(value)).is_some_and(is_rounded) {
        return Err("was rounded; save the column as text or as a number without exponent");
    }
    match (written(value), clock) {
        (None, _) => Err("is no time; expected a number or a date like 2026-01-05T10:00:00.123Z"),
        (Some(Written::Date(at, zone)), Clock::Dates { zone: expected }) if zone == expected => {
            Ok(at)
        }
        (Some(Written::Date(..)), Clock::Dates { .. }) => Err(
            "names its time zone differently than the times before; give all of them an offset such as -08:00",
        ),
        (Some(Written::Number(number)), Clock::Numbers { digits, .. }) => {
            let kept = 10_i128.pow(9 - digits);
            if digits == 0 && number % kept != 0 {
                return Err("has a fraction, and the times before have none");
            }
            i64::try_from(number.div_euclid(kept)).map_err(|_| "is too great a number for a time")
        }
        _ => Err("is written in another way than the times before"),
    }
}

/// Converts a duration into units of `clock`. `digits` is its own unit as decimal places of a
/// second, if known.
pub(crate) fn length(clock: Clock, value: &Value, digits: Option<u32>) -> Option<i64> {
    let exact = exact(value);
    let digits = if exact.is_some() { Some(0) } else { digits };
    let written = || match written(value) {
        Some(Written::Number(number)) => Some(number),
        _ => None,
    };
    let number = exact.or_else(written)?;
    let (kept, unit) = match clock {
        Clock::Dates { .. } => (9, 0),
        Clock::Numbers { digits, unit, .. } => (digits, unit),
        Clock::None => return None,
    };
    // In billionths of the clock's unit.
    let number = match digits.unwrap_or(unit) {
        finer if finer >= unit => number / 10_i128.pow(finer - unit),
        coarser => number * 10_i128.pow(unit - coarser),
    };
    // Rounding up is safe, because a longer operation allows more orders.
    let kept = 10_i128.pow(9 - kept);
    i64::try_from((number + kept - 1).div_euclid(kept)).ok()
}

/// Whether a duration without a unit seems to be in seconds: it is below 1, while the clock counts
/// milliseconds or a finer unit.
pub(crate) fn seems_in_seconds(clock: Clock, value: &Value) -> bool {
    let is_fine = matches!(clock, Clock::Numbers { unit: 1.., is_wall: true, .. });
    is_fine && exact(value).is_none() && matches!(written(value), Some(Written::Number(1..BILLION)))
}

/// Whether a large number has lost digits: spreadsheets write 1.76761E+18, and pandas 1.767610e+18.
fn is_rounded(text: &str) -> bool {
    let Some((digits, exponent)) = text.split_once(['e', 'E']) else { return false };
    let is_large = exponent.parse::<i32>().is_ok_and(|exponent| exponent >= 10);
    is_large && digits.bytes().filter(u8::is_ascii_digit).count() < 13
}

fn other(value: &Value) -> Option<&str> {
    match value {
        Value::Other(text) => Some(text),
        _ => None,
    }
}

fn written(value: &Value) -> Option<Written> {
    match value {
        Value::Int(number) => Some(Written::Number(i128::from(*number) * BILLION)),
        Value::Text(text) | Value::Other(text) => {
            let text = text.trim();
            let number = number(text).map(Written::Number);
            number.or_else(|| date(text)).or_else(|| span(text).map(Written::Number))
        }
        // Seconds and nanoseconds, as JavaScript's `hrtime` has them.
        Value::List(pair) => match pair.as_slice() {
            [Value::Int(seconds), Value::Int(nanos @ 0..1_000_000_000)] => {
                Some(Written::Number(i128::from(*seconds) * BILLION + i128::from(*nanos)))
            }
            _ => None,
        },
        Value::Map(fields) => match fields.as_slice() {
            [(_, inner)] => written(inner),
            [(name, seconds), (finer, nanos)] if is_second(name) && !is_second(finer) => {
                let [seconds, nanos] = [seconds, nanos].map(|part| part.number().map(i128::from));
                Some(Written::Number(seconds? * BILLION + nanos?))
            }
            _ => None,
        },
        _ => None,
    }
}

/// Whether a part of a time has the seconds: `secs`, `tv_sec`, `secs_since_epoch`.
fn is_second(name: &Value) -> bool {
    name.word().is_some_and(|name| {
        name.contains("sec") && !name.contains("nsec") && !name.contains("nano")
    })
}

/// The nanoseconds of a duration with its units: `1.2ms` and `1m3.5s` of Go and Rust, `PT0.005S` of
/// Java.
fn span(text: &str) -> Option<i128> {
    let mut rest = text.strip_prefix("PT").unwrap_or(text).trim();
    let mut total = 0;
    while !rest.is_empty() {
        let end = rest.find(|c: char| !(c.is_ascii_digit() || c == '.'))?;
        let (amount, after) = rest.split_at(end);
        let next = after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len());
        let (unit, after) = after.split_at(next);
        let nanos = match unit.trim() {
            "h" | "H" => 3600 * BILLION,
            "m" | "M" | "min" => 60 * BILLION,
            "s" | "S" | "sec" => BILLION,
            "ms" => 1_000_000,
            "us" | "µs" | "μs" => 1_000,
            "ns" => 1,
            _ => return None,
        };
        total += number(amount)? * nanos / BILLION;
        rest = after;
    }
    (total > 0 || text.contains('0')).then_some(total)
}

/// The nanoseconds of a duration that names its unit, or is hours, minutes and seconds.
fn exact(value: &Value) -> Option<i128> {
    match value {
        Value::Text(text) if number(text.trim()).is_none() => match date(text.trim()) {
            Some(Written::Date(nanos, Zone::Unnamed)) => Some(nanos.into()),
            _ => span(text.trim()),
        },
        Value::Map(_) | Value::List(_) => match written(value) {
            Some(Written::Number(nanos)) => Some(nanos),
            _ => None,
        },
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(first: &str, then: &str) -> Result<i64, &'static str> {
        let [first, then] = [first, then].map(Value::text);
        moment(clock([&first].into_iter()), &then)
    }

    #[test]
    fn times_of_one_file_are_exact_and_comparable() {
        let utc = read("2026-01-05T10:00:00Z", "2026-01-05T10:00:00.5Z");
        assert_eq!(utc, Ok(1_767_607_200_500_000_000));
        assert_eq!(read("2026-01-05 10:00:00Z", "2026-01-05 12:00:00,5+02:00"), utc);
        assert_eq!(read("2026-01-05T10:00:00", "2026-01-05 10:00:00.5"), utc);
        assert_eq!(read("1767607200.25", "1767607200.5"), Ok(1_767_607_200_500_000_000));
        let nanos = Ok(1_767_607_200_123_456_789);
        assert_eq!(read("1767607200.25", "1767607200.123456789"), nanos);
        assert_eq!(read("1767607200000.25", "1767607200123.456789"), nanos);
        assert_eq!(read("1767607200", "1767607201"), Ok(1_767_607_201));
        assert_eq!(read("10:00:00.5", "10:00:01"), Ok(36_001_000_000_000));
        let written = read("1.7676072001234568e+18", "1.7676072001234568E18");
        assert_eq!(written, Ok(1_767_607_200_123_456_768));
        for (first, then) in [
            ("1767607200123456789", "1.767607e+18"),
            ("1", "1.5"),
            ("1", "10:00:00"),
            ("10:00:00", "10:00:00Z"),
            ("1", "x"),
        ] {
            assert!(read(first, then).is_err(), "{first} {then}");
        }
        assert!(!is_time(&Value::text("1/5/2026 10:00:00")));
    }

    #[test]
    fn lengths_have_units_of_their_own() {
        let clock = clock([&Value::text("1767607200.25")].into_iter());
        let milliseconds = length(clock, &Value::Int(250), Some(3));
        assert_eq!(milliseconds, length(clock, &Value::text("0.25"), None));
        assert_eq!(milliseconds, Some(250_000_000));
        for text in ["250ms", "0.25s", "250000µs", "PT0.25S", "0:00:00.25"] {
            assert_eq!(length(clock, &Value::text(text), None), milliseconds, "{text}");
        }
    }
}
