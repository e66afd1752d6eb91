//! How numbers are dialled in each country: country codes, trunk prefixes and international prefixes.
//!
//! Most countries dial `0` before a national number and `00` before an international one. The tables list the others.

use std::ops::RangeInclusive;

/// Countries whose numbers keep a leading zero after the country code: Italy, San Marino, Ivory Coast, Burkina Faso,
/// Benin, Gabon, the Republic of the Congo and Tajikistan.
const KEEP_THE_ZERO: [&str; 8] = ["39", "378", "225", "226", "229", "241", "242", "992"];

/// Trunk prefixes other than `0`: country, prefix, and the digits that follow it. The length tells a prefix from the
/// start of a number, such as 812 for Saint Petersburg.
const TRUNK_PREFIXES: [(&str, &str, RangeInclusive<usize>); 8] = [
    ("1", "1", 10..=10),
    ("7", "8", 10..=10),
    ("36", "06", 8..=9),
    ("370", "8", 8..=8),
    ("375", "80", 9..=9),
    ("375", "8", 9..=9),
    ("692", "1", 7..=7),
    ("993", "8", 8..=8),
];

/// International prefixes other than `00`, by the country in which they are dialled.
const INTERNATIONAL_PREFIXES: [(&str, &str); 8] = [
    ("1", "011"),
    ("7", "810"),
    ("61", "0011"),
    ("81", "010"),
    ("375", "810"),
    ("692", "011"),
    ("992", "810"),
    ("993", "810"),
];

/// Reads a country code that is written as `49`, `+49` or `0049`, and returns its digits. `None` if no country has it.
#[must_use]
pub fn country_code(typed: &str) -> Option<&str> {
    let digits = without_plus(typed);
    calling_code(digits).filter(|code| *code == digits)
}

/// The start of an international number without its `+` or `00`.
#[must_use]
pub fn without_plus(typed: &str) -> &str {
    let text = crate::trim_pasted(typed);
    text.strip_prefix('+').or(text.strip_prefix("00")).unwrap_or(text)
}

/// The country code at the start of `digits`, from the list of ITU-T E.164: codes have one digit (1, 7), two or three,
/// and none is a prefix of another.
#[must_use]
pub fn calling_code(digits: &str) -> Option<&str> {
    const TWO: [&str; 44] = [
        "20", "27", "30", "31", "32", "33", "34", "36", "39", "40", "41", "43", "44", "45", "46", "47", "48", "49",
        "51", "52", "53", "54", "55", "56", "57", "58", "60", "61", "62", "63", "64", "65", "66", "81", "82", "84",
        "86", "90", "91", "92", "93", "94", "95", "98",
    ];
    /// The first two digits of three-digit codes.
    const THREE: [&str; 23] = [
        "21", "22", "23", "24", "25", "26", "29", "35", "37", "38", "42", "50", "59", "67", "68", "69", "80", "85",
        "87", "88", "96", "97", "99",
    ];
    if digits.starts_with(['1', '7']) {
        return digits.get(..1);
    }
    let two = digits.get(..2)?;
    if TWO.contains(&two) {
        return Some(two);
    }
    let assigned = THREE.contains(&two);
    digits
        .get(..3)
        .filter(|code| assigned && code.bytes().all(|byte| byte.is_ascii_digit()))
}

/// The digits after the international prefix, if they start with `00` or with the prefix that `country` dials.
pub(crate) fn after_international_prefix<'a>(digits: &'a str, country: &str) -> Option<&'a str> {
    let own = INTERNATIONAL_PREFIXES.iter().filter(|(code, _)| *code == country);
    let mut prefixes = own.map(|(_, prefix)| *prefix).chain(["00"]);
    prefixes.find_map(|prefix| digits.strip_prefix(prefix))
}

/// A national number of `country` after its trunk prefix, if it starts with one.
pub(crate) fn after_trunk_prefix<'a>(national: &'a str, country: &str) -> Option<&'a str> {
    let mut own = TRUNK_PREFIXES.iter().filter(|(code, ..)| *code == country);
    own.find_map(|(_, prefix, digits)| {
        national
            .strip_prefix(prefix)
            .filter(|rest| digits.contains(&rest.len()))
    })
    .or_else(|| national.strip_prefix('0').filter(|_| !KEEP_THE_ZERO.contains(&country)))
}

/// Whether digits without any prefix start with the code of `country`, and are too long for a national number there.
pub(crate) fn includes_country_code(digits: &str, country: &str) -> bool {
    let fewest = match country {
        // Denmark, Norway and Singapore have national numbers of eight digits.
        "45" | "47" | "65" => 10,
        // Brazil has an area code 55, and national numbers of eleven digits.
        "55" => 12,
        _ if country.len() == 3 => 10,
        _ => 11,
    };
    digits.len() >= fewest && digits.starts_with(country)
}
