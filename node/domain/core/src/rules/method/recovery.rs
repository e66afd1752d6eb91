//! A sheet of recovery codes, each valid once. The secret consists of their verifiers.
//!
//! A code is twelve letters and digits that are hard to confuse, in groups of four: 60 bits. Grouping and case of the
//! input do not matter, and a letter that looks like a digit of the sheet is that digit.

use zeroize::Zeroizing;

use super::{
    Code, Method, Moment, Use, typed,
    verifier::{self, SALT_BYTES},
};
use crate::{
    stored::records::{Token, TokenKind, Used},
    values::outcome::Reason,
};

/// Digits and letters without I, L, O and U (Crockford's base 32).
const LETTERS: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";

const LENGTH: usize = 12;
const GROUP: usize = 4;

pub(super) struct Recovery;

impl Method for Recovery {
    fn lengths(&self, _kind: TokenKind) -> &'static [usize] {
        &[LENGTH]
    }

    fn fits(&self, _kind: TokenKind, code: &Code) -> bool {
        plain(code).is_some()
    }

    /// In the groups of the sheet, or without a gap. Then either its letters are capitals, as on the sheet, or none of
    /// them stands for another: most passwords end with twelve letters that could be read as a code.
    fn stands_out(&self, typed: &str) -> bool {
        let code = Code::read(typed.as_bytes());
        let is_on_sheet = |letter: &u8| LETTERS.contains(&letter.to_ascii_uppercase());
        let is_capital = |letter: &u8| !letter.is_ascii_lowercase() || !is_on_sheet(letter);
        let is_plain = code.iter().all(is_on_sheet) || code.iter().all(is_capital);
        typed::groups(typed).eq([GROUP; LENGTH / GROUP]) || (is_plain && typed::groups(typed).eq([LENGTH]))
    }

    fn find(&self, _token: &Token, secret: &[u8], code: &Code, _at: Moment) -> Option<Use> {
        verifier::place(secret, &plain(code)?).map(Use::Slot)
    }

    fn refuse(&self, token: &Token, used: Use, _at: Moment) -> Option<Reason> {
        match (bit(used), token.used) {
            (Some(bit), Used::Slots { spent }) => (spent & bit != 0).then_some(Reason::CodeUsed),
            _ => Some(Reason::WrongCode),
        }
    }

    fn after(&self, token: &Token, used: Use, _at: Moment) -> Used {
        match (bit(used), token.used) {
            (Some(bit), Used::Slots { spent }) => Used::Slots { spent: spent | bit },
            _ => token.used,
        }
    }
}

/// The bit of a place; none if no sheet has such a place.
fn bit(used: Use) -> Option<u32> {
    match used {
        Use::Slot(place) => 1u32.checked_shl(u32::from(place)),
        Use::Counter(_) | Use::Once | Use::Pending(_) | Use::InStep(_) => None,
    }
}

/// The code in the form that its verifier was made from; none if the input has another format. O, I and L are not on
/// the sheet: anyone who types them has read 0 or 1.
fn plain(code: &Code) -> Option<Zeroizing<Vec<u8>>> {
    let meant = |letter: &u8| match letter.to_ascii_uppercase() {
        b'O' => b'0',
        b'I' | b'L' => b'1',
        letter => letter,
    };
    let plain = Zeroizing::new(code.iter().map(meant).collect::<Vec<u8>>());
    let fits = plain.len() == LENGTH && plain.iter().all(|letter| LETTERS.contains(letter));
    fits.then_some(plain)
}

/// Generates a sheet: a code for each of these random numbers, and the verifiers, which have to be sealed.
pub fn recovery_sheet(
    salt: [u8; SALT_BYTES],
    random: impl IntoIterator<Item = [u8; 8]>,
) -> (Zeroizing<Vec<String>>, Zeroizing<Vec<u8>>) {
    let codes: Zeroizing<Vec<String>> = Zeroizing::new(random.into_iter().map(code).collect());
    let plain: Vec<_> = codes
        .iter()
        .filter_map(|code| plain(&Code::read(code.as_bytes())))
        .collect();
    let verifiers = verifier::verifiers(salt, plain.iter().map(|code| code.as_slice()));
    (codes, Zeroizing::new(verifiers))
}

/// A code as printed on the sheet, made from 60 of these bits.
fn code(random: [u8; 8]) -> String {
    let bits = u64::from_be_bytes(random);
    let letter = |at: usize| char::from(LETTERS[(bits >> (5 * at)) as usize & 31]);
    let group = |first: usize| (first..first + GROUP).map(letter).collect::<String>();
    (0..LENGTH).step_by(GROUP).map(group).collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_twelve_letters_however_they_are_typed() {
        let (codes, verifiers) = recovery_sheet([7; SALT_BYTES], [[1; 8], [2; 8], [3; 8]]);
        for (at, code) in (0u8..).zip(codes.iter()) {
            assert_eq!(code.len(), 14);
            let misread = code.replace('0', "O").replacen('1', "l", 1).replace('1', "I");
            for typed in [
                code.clone(),
                code.to_lowercase().replace('-', ""),
                code.replace('-', " "),
                misread.clone(),
                misread.to_lowercase().replace('-', ""),
            ] {
                let plain = plain(&Code::read(typed.as_bytes())).unwrap();
                assert_eq!(verifier::place(&verifiers, &plain), Some(at), "{typed}");
            }
        }
        for wrong in [
            "",
            "-",
            "0123-4567-89A",
            "0123-4567-89AU",
            "0123-4567-89AB-C",
            "0123_4567_89AB",
        ] {
            let kind = TokenKind::Recovery { codes: 10 };
            assert!(!Recovery.fits(kind, &Code::read(wrong.as_bytes())), "{wrong}");
        }
    }

    /// Anyone who has a sheet and a password like these would otherwise pay for a second Argon2id at every login.
    #[test]
    fn the_end_of_a_password_is_seldom_taken_for_a_code() {
        for (typed, stands_out) in [
            ("0123-4567-89AB", true),
            ("o123 4567 89ab", true),
            ("0123456789ab", true),
            ("O123456789AB", true),
            ("0l23456789AB", true),
            ("o123456789ab", false),
            ("thorse492039", false),
            ("horse battery", false),
        ] {
            assert_eq!(Recovery.stands_out(typed), stands_out, "{typed}");
        }
    }
}
