//! Dates and times of day as programs and people write them.

use jiff::civil::Date;
use jiff::fmt::strtime::BrokenDownTime;
use jiff::tz::Offset;

use super::written::Written;
use crate::clock::Zone;

/// The layouts of a day. With the month or the day first, slashes would have two meanings.
const DAYS: [&str; 11] = [
    "%Y-%m-%d",
    "%Y/%m/%d",
    "%d.%m.%Y",
    "%Y.%m.%d",
    "%d %b %Y ",
    "%d %B %Y ",
    "%b %d %Y ",
    "%B %d %Y ",
    "%Y %b %d ",
    "%b %d ",
    "%d %b ",
];
const TIMES: [&str; 4] = ["%I:%M:%S%.f %p", "%H:%M:%S%.f", "%I:%M %p", "%H:%M"];
const OFFSETS: [&str; 3] = ["%:z", "%z", "%:::z"];

/// A date with a time of day, or the time of day alone.
pub(crate) fn date(text: &str) -> Option<Written> {
    if !text.contains(':') {
        return None;
    }
    // A comma either separates words, or is the decimal sign.
    let text = text.replace(", ", " ").replace(" at ", " ").replace(',', ".");
    let rest = &mut text.as_str();
    take(rest, &["%A ", "%a "], |_| true);
    let is_day = |it: &BrokenDownTime| it.year().is_none_or(|year| year > 1_000);
    let day = take(rest, &DAYS, is_day);
    if day.is_some() {
        *rest = rest.trim_start_matches(['T', 't', '_', ' ']);
    }
    let time = take(rest, &TIMES, |_| true)?.to_time().ok()?;
    // Git and Java write the year before or after the zone, and some loggers leave it out.
    let year = |rest: &mut &str| {
        let is_next = rest.starts_with(|it: char| it.is_ascii_digit());
        is_next.then(|| take(rest, &["%Y"], is_day)?.year()).flatten()
    };
    let (before, (offset, zone)) = (year(rest), zone(rest)?);
    let year = before.or_else(|| year(rest));
    let day = match day {
        Some(it) => Date::new(it.year().or(year).unwrap_or(2_000), it.month()?, it.day()?).ok()?,
        None => Date::constant(1970, 1, 1),
    };
    // After an offset, Go and JavaScript add the name of the zone.
    let at = offset
        .to_timestamp(day.to_datetime(time))
        .ok()
        .filter(|_| rest.is_empty() || zone == Zone::Offset)?;
    Some(Written::Date(at.as_nanosecond().try_into().ok()?, zone))
}

/// Takes the first of the `layouts` from the start of `rest` that `is_valid`, and the blanks after
/// it.
fn take(
    rest: &mut &str,
    layouts: &[&str],
    is_valid: fn(&BrokenDownTime) -> bool,
) -> Option<BrokenDownTime> {
    let mut parsed = layouts.iter().filter_map(|it| BrokenDownTime::parse_prefix(it, *rest).ok());
    let (parts, length) = parsed.find(|(parts, _)| is_valid(parts))?;
    *rest = rest[length..].trim_start();
    Some(parts)
}

/// Takes the time zone from the start of `rest`: `Z`, `+02:00`, `GMT+0100`, `PST` or nothing.
fn zone(rest: &mut &str) -> Option<(Offset, Zone)> {
    let after = rest.trim_start_matches(|it: char| it.is_ascii_alphabetic());
    let name = &rest[..rest.len() - after.len()];
    *rest = after.trim_start();
    let is_utc = ["Z", "UTC", "GMT"].iter().any(|it| it.eq_ignore_ascii_case(name));
    if rest.starts_with(['+', '-']) && (is_utc || name.is_empty()) {
        return Some((take(rest, &OFFSETS, |_| true)?.offset()?, Zone::Offset));
    }
    let mut letters = [0; 5];
    letters.get_mut(..name.len())?.copy_from_slice(name.as_bytes());
    let zone = match name {
        "" => Zone::Unnamed,
        _ if is_utc => Zone::Offset,
        _ if name.bytes().all(|it| it.is_ascii_uppercase()) => Zone::Abbreviated(letters),
        _ => return None,
    };
    Some((Offset::UTC, zone))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_with_names_of_months_are_the_same() {
        let expected = date("2026-01-05T22:00:00.5Z");
        assert!(expected.is_some());
        for text in [
            "Mon, 05 Jan 2026 22:00:00.5 GMT",
            "Jan 5 2026 10:00:00.5 PM UTC",
            "Mon Jan 05 2026 23:00:00.5 GMT+0100 (Central European Standard Time)",
            "2026-01-05 22:00:00.5 +0000 UTC m=+0.01",
            "Monday, January 5, 2026 22:00:00.5 UTC",
            "Mon Jan  5 22:00:00.5 UTC 2026",
            "2026-01-05 14:00:00,5-08",
            "05.01.2026 23:00:00.5 +01:00",
            "Mon Jan  5 23:00:00.5 2026 +0100",
            "2026 Jan 05 22:00:00.5 UTC",
            "Jan 5, 2026 at 10:00:00.5 PM UTC",
            "2026/01/05_22:00:00.5z",
        ] {
            assert_eq!(date(text), expected, "{text}");
        }
        for wrong in ["January", "2026-02-30 10:00:00", "10:00:00 tomorrow", "10:00:00:00"] {
            assert_eq!(date(wrong), None, "{wrong}");
        }
        assert_eq!(date("x 10:00"), None);
    }
}
