//! Floating-point numbers as Redis prints and parses them.

/// A number as C's `printf` writes it with `%.{digits}g`.
pub(crate) fn printed(number: f64, digits: usize) -> String {
    let scientific = format!("{number:.*e}", digits - 1);
    let Some((mantissa, exponent)) = scientific.split_once('e') else {
        return scientific.to_lowercase();
    };
    let exponent: isize = exponent.parse().expect("Rust prints a number there");
    let trimmed = |text: &str| {
        let is_fraction = text.contains('.');
        if is_fraction { text.trim_end_matches('0').trim_end_matches('.') } else { text }.to_owned()
    };
    if exponent < -4 || exponent >= digits.cast_signed() {
        format!("{}e{exponent:+03}", trimmed(mantissa))
    } else {
        trimmed(&format!("{number:.*}", (digits - 1).saturating_sub_signed(exponent)))
    }
}

/// The number in a text. Infinity has to be spelt out: `1e999` is out of range, and NaN is no
/// number.
pub(crate) fn float(text: &[u8]) -> Option<f64> {
    let number: f64 = std::str::from_utf8(text).ok()?.parse().ok()?;
    let is_spelt_out = number.is_infinite() && !text.iter().any(u8::is_ascii_digit);
    (number.is_finite() || is_spelt_out).then_some(number)
}
