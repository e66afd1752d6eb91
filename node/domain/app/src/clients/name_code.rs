//! A code in the user name, for methods whose password field cannot carry one.

use quorate_core::CodeKind;
use quorate_core::method::is_yubikey_code;
use zeroize::Zeroizing;

/// Splits `alice,123456` into the name and the code. The code can come before or after a realm, because some devices
/// append the realm themselves. A name such as `Doe, Jane` is left as it is.
#[must_use]
pub fn split_name_code(typed: &[u8]) -> (Vec<u8>, Option<Zeroizing<Vec<u8>>>) {
    let (name, rest) = typed.split_at(typed.iter().rposition(|it| *it == b',').unwrap_or(typed.len()));
    let (code, realm) = rest.split_at(rest.iter().position(|it| *it == b'@').unwrap_or(rest.len()));
    match code.get(1..).map(<[u8]>::trim_ascii).filter(|code| is_code(code)) {
        Some(code) => ([name, realm].concat(), Some(Zeroizing::new(code.to_vec()))),
        None => (typed.to_vec(), None),
    }
}

fn is_code(text: &[u8]) -> bool {
    let is_typical = text.iter().any(u8::is_ascii_digit) || text.split(|it| *it == b'-').count() > 2;
    let is_plain = text.iter().all(|it| it.is_ascii_alphanumeric() || b" -".contains(it));
    is_plain && (is_typical || is_yubikey_code(text) || CodeKind::of_keyword(text).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_can_be_a_code_is_taken_from_a_name() {
        for (typed, name, code) in [
            ("alice,123456", "alice", Some("123456")),
            ("CORP\\alice, 123 456 ", "CORP\\alice", Some("123 456")),
            ("alice@corp,123456", "alice@corp", Some("123456")),
            ("alice,123456@corp", "alice@corp", Some("123456")),
            ("Doe, Jane,SMS", "Doe, Jane", Some("SMS")),
            ("Doe, Mary-Jane", "Doe, Mary-Jane", None),
            ("uid=a,ou=site1", "uid=a,ou=site1", None),
            ("alice1", "alice1", None),
        ] {
            let code = code.map(|code| Zeroizing::new(Vec::from(code)));
            assert_eq!(split_name_code(typed.as_bytes()), (name.into(), code), "{typed}");
        }
    }
}
