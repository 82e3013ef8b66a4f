//! Reads the validity period of a certificate. rustls does not expose it, and an X.509 library
//! would be as large as all of our TLS code.

use std::ops::Range;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The tags of DER (X.690) that come before the validity in a certificate (RFC 5280, §4.1).
const SEQUENCE: u8 = 0x30;
const VERSION: u8 = 0xa0;
const UTC_TIME: u8 = 0x17;
const GENERALIZED_TIME: u8 = 0x18;

/// The time in which a certificate in DER form is valid, if it can be read.
pub(super) fn period(certificate: &[u8]) -> Option<Range<SystemTime>> {
    let mut rest = fields(certificate)?;
    if rest.first() == Some(&VERSION) {
        rest = element(rest)?.2;
    }
    // Serial number, signature algorithm, issuer.
    for _ in 0..3 {
        rest = element(rest)?.2;
    }
    let (_, validity, _) = element(rest).filter(|(tag, ..)| *tag == SEQUENCE)?;
    let first = element(validity)?;
    let read = |(tag, text, _)| time(tag, std::str::from_utf8(text).ok()?);
    // A date before 1970 cannot be read, and is in the past.
    Some(read(first).unwrap_or(UNIX_EPOCH)..read(element(first.2)?)?)
}

/// Whether a certificate has version 1, the only one that does not state its version.
pub(super) fn is_of_first_version(certificate: &[u8]) -> bool {
    fields(certificate).is_some_and(|fields| fields.first() != Some(&VERSION))
}

/// The signed part of a certificate.
fn fields(certificate: &[u8]) -> Option<&[u8]> {
    Some(element(element(certificate)?.1)?.1)
}

/// The first element: its tag, its content, and what follows it.
fn element(bytes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let (&[tag, first], rest) = bytes.split_first_chunk()?;
    let (length, rest) = if first < 0x80 {
        (usize::from(first), rest)
    } else {
        let (length, rest) = rest.split_at_checked(usize::from(first & 0x7f).min(8))?;
        (
            length
                .iter()
                .try_fold(0_usize, |all, byte| Some(all.checked_mul(256)? + usize::from(*byte)))?,
            rest,
        )
    };
    let (content, rest) = rest.split_at_checked(length)?;
    Some((tag, content, rest))
}

/// A time such as `491231235959Z` or `20501231235959Z`.
fn time(tag: u8, text: &str) -> Option<SystemTime> {
    let text = match tag {
        // Two digits of the year: from 1950 to 2049.
        UTC_TIME if text >= "5" => format!("19{text}"),
        UTC_TIME => format!("20{text}"),
        GENERALIZED_TIME => text.to_owned(),
        _ => return None,
    };
    let number = |from: usize, to: usize| text.get(from..to)?.parse::<u64>().ok();
    let (year, month, day) = (number(0, 4)?, number(4, 6)?, number(6, 8)?);
    let seconds = number(8, 10)? * 3_600 + number(10, 12)? * 60 + number(12, 14)?;
    let days = days_since_1970(year, month, day)?;
    UNIX_EPOCH.checked_add(Duration::from_secs(days.checked_mul(86_400)?.checked_add(seconds)?))
}

/// Days in the Gregorian calendar, whose years begin here in March (Hinnant 2013,
/// *chrono-compatible date algorithms*).
fn days_since_1970(year: u64, month: u64, day: u64) -> Option<u64> {
    let year = if month <= 2 { year.checked_sub(1)? } else { year };
    let day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day.checked_sub(1)?;
    (year * 365 + year / 4 - year / 100 + year / 400 + day_of_year).checked_sub(719_468)
}

#[cfg(test)]
mod tests {
    use rustls::pki_types::CertificateDer;
    use rustls::pki_types::pem::PemObject;

    use super::*;

    fn seconds(at: Option<SystemTime>) -> Option<u64> {
        at?.duration_since(UNIX_EPOCH).ok().map(|since| since.as_secs())
    }

    #[test]
    fn times_of_both_forms_are_read() {
        for (tag, text, expected) in [
            (UTC_TIME, "700101000000Z", Some(0)),
            (UTC_TIME, "000229120000Z", Some(951_825_600)),
            (UTC_TIME, "491231235959Z", Some(2_524_607_999)),
            (GENERALIZED_TIME, "20500101000000Z", Some(2_524_608_000)),
            (GENERALIZED_TIME, "2050", None),
            (SEQUENCE, "20500101000000Z", None),
        ] {
            assert_eq!(seconds(time(tag, text)), expected, "{text}");
        }
    }

    #[test]
    fn a_certificate_tells_when_it_expires() {
        let pem = include_bytes!("../../tests/certificates/node.crt");
        let certificate = CertificateDer::from_pem_slice(pem).expect("it is one");
        let expiry = seconds(period(&certificate).map(|it| it.end));
        assert!(expiry.is_some_and(|at| at > 1_700_000_000), "{expiry:?}");
        for end in 0..certificate.len().min(200) {
            assert_eq!(period(&certificate[..end]), None);
        }
    }
}
