//! The State attribute as text. RFC 2865 allows any octets, but some devices keep it as a C string, such as ocserv 1.1.
//!
//! A sealed State starts with its key's ID, and so with a zero. Neither text form does, so all three can be read.

use std::borrow::Cow;

use data_encoding::BASE64URL_NOPAD;
use quorate_seal::limits::MAX_STATE_ATTRIBUTE_LEN;

/// How base64 starts if the first octet is zero.
const BASE64_START: u8 = b'A';

/// How the States of EAP and of proxied logins start.
const OTHER_START: u8 = b'q';

/// The sealed State in base64. If that is too long, every zero is replaced by an octet that does not occur in it.
pub(super) fn write(sealed: Vec<u8>) -> Vec<u8> {
    if BASE64URL_NOPAD.encode_len(sealed.len()) <= MAX_STATE_ATTRIBUTE_LEN {
        return BASE64URL_NOPAD.encode(&sealed).into_bytes();
    }
    let is_free = |octet: &u8| ![BASE64_START, OTHER_START].contains(octet) && !sealed.contains(octet);
    let substitute = (1..=u8::MAX).rfind(is_free);
    replaced(
        &sealed,
        0,
        substitute.expect("invariant: 252 octets leave one of 253 values unused"),
    )
}

/// The sealed State, from any of its forms.
pub(super) fn read(state: &[u8]) -> Cow<'_, [u8]> {
    match state.first() {
        None | Some(0) => state.into(),
        Some(&BASE64_START) => BASE64URL_NOPAD.decode(state).unwrap_or_default().into(),
        Some(&substitute) => replaced(state, substitute, 0).into(),
    }
}

fn replaced(octets: &[u8], old: u8, new: u8) -> Vec<u8> {
    Vec::from_iter(octets.iter().map(|&octet| if octet == old { new } else { octet }))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_state_has_no_zero_and_is_read_in_both_forms(rest in proptest::collection::vec(any::<u8>(), 40..253)) {
            let sealed = [&[0], &rest[..]].concat();
            let text = write(sealed.clone());
            prop_assert!(!text.contains(&0) && text.len() <= MAX_STATE_ATTRIBUTE_LEN);
            prop_assert!(sealed.len() > 189 || text.iter().all(u8::is_ascii_graphic));
            prop_assert_eq!(&*read(&text), &sealed[..]);
            prop_assert_eq!(&*read(&sealed), &sealed[..]);
        }
    }

    #[test]
    fn a_state_with_as_many_different_octets_as_possible_has_a_substitute() {
        let others = (1..=u8::MAX).filter(|it| ![BASE64_START, OTHER_START].contains(it));
        let sealed = Vec::from_iter([0].into_iter().chain(others).take(MAX_STATE_ATTRIBUTE_LEN));
        assert_eq!(*read(&write(sealed.clone())), sealed[..]);
    }
}
