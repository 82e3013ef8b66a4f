//! Dates and times of day as programs and people write them.

use super::written::{Written, number};

/// A date with a time of day, or the time of day alone.
pub(crate) fn date(text: &str) -> Option<Written> {
    numeric(text).or_else(|| named(text))
}

fn numeric(text: &str) -> Option<Written> {
    let (day, time) = match text.split_once(['T', 't', ' ', '_']) {
        Some((day, time)) if !day.contains(':') => (days(day)?, time.trim()),
        _ => (0, text),
    };
    let zone = time.find(['Z', 'z', '+', '-', ' ']).unwrap_or(time.len());
    let (time, zone) = time.split_at(zone);
    // Go adds the name of the zone, and its clock.
    let zone = zone.split_whitespace().next().unwrap_or_default();
    let mut parts = time.split(':');
    let mut part = || parts.next()?.parse::<i64>().ok();
    let (hour, minute) = (part()?, part()?);
    let seconds = parts.next().unwrap_or("0");
    if parts.next().is_some() || !(0..=24).contains(&hour) || !(0..60).contains(&minute) {
        return None;
    }
    let seconds = i64::try_from(number(&seconds.replace(',', "."))?)
        .ok()
        .filter(|nanos| *nanos < 61_000_000_000)?;
    let offset = match zone.trim() {
        "" => None,
        "Z" | "z" | "UTC" | "GMT" => Some(0),
        zone => Some(offset(zone)?),
    };
    let minutes = (day * 24 + hour) * 60 + minute - offset.unwrap_or(0);
    let at = minutes.checked_mul(60_000_000_000)?.checked_add(seconds)?;
    Some(Written::Date(at, offset.is_some()))
}

/// The minutes of a zone such as `+02:00`.
fn offset(zone: &str) -> Option<i64> {
    let sign = if zone.starts_with('-') { -1 } else { 1 };
    let digits: String = zone.get(1..)?.chars().filter(|c| *c != ':').collect();
    let (hours, minutes) = match digits.len() {
        2 => (digits.parse::<i64>().ok()?, 0),
        4 => (digits[..2].parse::<i64>().ok()?, digits[2..].parse::<i64>().ok()?),
        _ => return None,
    };
    Some(sign * (hours * 60 + minutes))
}

/// The days since 1970 of `2026-01-05`, `2026/01/05` or `05.01.2026`. With the month or the day
/// first, slashes would have two meanings.
fn days(text: &str) -> Option<i64> {
    let mut parts = text.split(['-', '/', '.']).map(|part| part.parse::<i64>().ok());
    let (first, month, last) = (parts.next()??, parts.next()??, parts.next()??);
    let is_german = text.contains('.') && last > 1000;
    let (year, day) = if is_german { (last, first) } else { (first, last) };
    let is_date = (1000..10_000).contains(&year) && (1..=12).contains(&month);
    if !is_date || !(1..=31).contains(&day) || parts.next().is_some() {
        return None;
    }
    // Years begin in March, so that the leap day is the last one.
    let year = if month <= 2 { year - 1 } else { year };
    let (era, of_era) = (year.div_euclid(400), year.rem_euclid(400));
    let of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    Some(era * 146_097 + of_era * 365 + of_era / 4 - of_era / 100 + of_year - 719_468)
}

/// A date with the name of its month: `Jan 5 2026 10:00:00 AM`, `Mon, 05 Jan 2026 10:00:00 GMT`.
fn named(text: &str) -> Option<Written> {
    const MONTHS: [&str; 12] =
        ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
    let (mut month, mut day, mut year, mut time, mut zone) = (None, None, None, None, "");
    let mut half = None;
    for word in text.split([' ', ',']).filter(|word| !word.is_empty()) {
        let lower = word.to_lowercase();
        let is_month = |name: &str| lower.starts_with(name);
        match &*lower {
            "am" | "pm" => half = Some(lower == "pm"),
            "z" | "utc" | "gmt" => zone = "Z",
            _ if word.contains(':') => time = Some(word),
            _ if lower.starts_with("gmt") => zone = &word[3..],
            _ if word.starts_with(['+', '-']) => zone = word,
            _ if word.starts_with('(') => break,
            _ => match word.parse::<i64>() {
                Ok(number @ 1..=31) if day.is_none() => day = Some(number),
                Ok(number @ 1000..10_000) => year = Some(number),
                Ok(_) => return None,
                Err(_) => month = month.or(MONTHS.iter().position(|name| is_month(name))),
            },
        }
    }
    let mut time = time?.to_owned();
    if let Some(is_afternoon) = half {
        let (hour, rest) = time.split_once(':')?;
        let hour = hour.parse::<i64>().ok()? % 12 + if is_afternoon { 12 } else { 0 };
        time = format!("{hour}:{rest}");
    }
    // Some loggers leave out the year.
    numeric(&format!("{:04}-{:02}-{:02}T{time}{zone}", year.unwrap_or(2000), month? + 1, day?))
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
        ] {
            assert_eq!(date(text), expected, "{text}");
        }
        assert_eq!(date("January"), None);
        assert_eq!(date("x 10:00"), None);
    }
}
