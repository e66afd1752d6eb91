//! What spreadsheets do to numbers that are names (serials, phone numbers, secrets), and to texts that look like
//! formulas.

/// Whether a long number was shortened: `2.3E+12`, `2,3E+12`, or `2.3e+12` by a program.
pub(crate) fn is_rounded(text: &str) -> bool {
    let Some((number, exponent)) = text.trim().split_once(['E', 'e']) else {
        return false;
    };
    let all_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let (whole, fraction) = number.split_once(['.', ',']).unwrap_or((number, "0"));
    whole.len() == 1 && all_digits(whole) && all_digits(fraction) && exponent.strip_prefix('+').is_some_and(all_digits)
}

/// Whether a formula has failed in this cell: `#N/A`, `#REF!`, `#NAME?`, or the same in another language.
pub(crate) fn is_error(text: &str) -> bool {
    let is_shouted = !text.contains(|symbol: char| symbol.is_lowercase() || symbol == ' ');
    matches!(text, "#N/A" | "#NV") || text.starts_with('#') && text.ends_with(['!', '?']) && is_shouted
}

/// A number that was turned into one with a fraction, as by pandas: `4711.0`.
pub(crate) fn whole_number(text: &str) -> Option<&str> {
    let number = text.strip_suffix(".0")?;
    (!number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit())).then_some(number)
}

/// The text of `="0012345"`, which keeps Excel from dropping the zeroes.
pub(crate) fn unforced(text: &str) -> &str {
    let text = text.trim();
    let inside = text.strip_prefix("=\"").and_then(|text| text.strip_suffix('"'));
    inside.filter(|inside| !inside.contains('"')).unwrap_or(text)
}

/// A cell with an apostrophe in front of what a spreadsheet would take for a formula.
#[must_use]
pub fn guarded(cell: &str) -> String {
    before_formulas(cell, |text| text.push('\''))
}

/// Undoes [`guarded`].
pub(crate) fn unguarded(cell: &str) -> String {
    before_formulas(cell, |text| {
        text.truncate(text.strip_suffix('\'').unwrap_or(text).len())
    })
}

/// Copies a cell, and edits the copy wherever a formula begins: at the start, or after a semicolon, where spreadsheets
/// in much of Europe begin a new cell.
fn before_formulas(cell: &str, edit: impl Fn(&mut String)) -> String {
    let (mut text, mut at_start) = (String::with_capacity(cell.len()), true);
    for character in cell.chars() {
        if at_start && "=+-@＝＋－＠".contains(character) {
            edit(&mut text);
        }
        text.push(character);
        let is_skipped = character.is_whitespace() || matches!(character, '"' | '\'');
        at_start = matches!(character, ';' | '\t' | '\r' | '\n') || (at_start && is_skipped);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounded_numbers_are_recognised() {
        for text in ["2.3E+12", "2,3E+12", "4.9171E+11", "2e+12", " 5E+07 "] {
            assert!(is_rounded(text), "{text}");
        }
        for text in [
            "2300000000017",
            "E+12",
            "12E+12",
            "2E12",
            "A.3E+12",
            "alice",
            "2.E+1",
            "",
        ] {
            assert!(!is_rounded(text), "{text}");
        }
    }

    #[test]
    fn a_guard_can_be_taken_off() {
        for (cell, written) in [
            ("=1", "'=1"),
            ("'=1", "''=1"),
            ("a;@b", "a;'@b"),
            ("'t Hooft", "'t Hooft"),
        ] {
            assert_eq!((&*guarded(cell), &*unguarded(written)), (written, cell));
        }
    }

    #[test]
    fn numbers_keep_their_zeroes() {
        assert_eq!(unforced("=\"0012\""), "0012");
        assert_eq!(unforced("=0012"), "=0012");
        assert_eq!(
            (whole_number("30.0"), whole_number("30.5"), whole_number(".0")),
            (Some("30"), None, None)
        );
    }
}
