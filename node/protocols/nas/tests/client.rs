//! What a NAS accepts and refuses, with the packets of the RFC.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

use proptest::prelude::*;
use quorate_nas::{ReplyError, Request, Sent};

const SECRET: &[u8] = b"xyzzy5461";

/// The Access-Accept of RFC 2865 §7.1.
const ACCEPT: [u8; 38] = [
    0x02, 0x00, 0x00, 0x26, 0x86, 0xfe, 0x22, 0x0e, 0x76, 0x24, 0xba, 0x2a, 0x10, 0x05, 0xf6, 0xbf, 0x9b, 0x55, 0xe0,
    0xb2, 0x06, 0x06, 0x00, 0x00, 0x00, 0x01, 0x0f, 0x06, 0x00, 0x00, 0x00, 0x00, 0x0e, 0x06, 0xc0, 0xa8, 0x01, 0x03,
];

/// The request that it answers.
fn nemo() -> Sent {
    let authenticator = 0x0f40_3f94_7397_8057_bd83_d5cb_98f4_227a_u128.to_be_bytes();
    Request::access(b"nemo").encode(0, authenticator, SECRET).unwrap()
}

/// The condition for BlastRADIUS: a reply that is accepted without a Message-Authenticator.
#[test]
fn a_reply_without_message_authenticator_is_refused_unless_asked_for() {
    assert_eq!(nemo().verify(&ACCEPT, SECRET), Err(ReplyError::Unsigned));
    assert!(!nemo().verify_leniently(&ACCEPT, SECRET).unwrap().signed);
    assert_eq!(
        nemo().verify(&ACCEPT, b"another"),
        Err(ReplyError::ResponseAuthenticator)
    );
}

#[test]
fn values_that_are_too_long_are_errors_and_not_truncated() {
    let too_long = [b'x'; 254];
    let fails = |request: Request| request.encode(0, [0; 16], SECRET).is_err();
    assert!(!fails(Request::access(&too_long[..253]).password(&too_long[..128])));
    assert!(fails(Request::access(&too_long)));
    assert!(fails(Request::access(b"a").password(&too_long[..129])));
    let state = |request: Request, _| request.state(&too_long[..253]);
    assert!(fails((0..16).fold(Request::access(b"a"), state)));
}

proptest! {
    #[test]
    fn nothing_makes_it_panic(datagram in any::<Vec<u8>>(), at in 0..38usize, octet: u8) {
        prop_assert!(nemo().verify_leniently(&datagram, SECRET).is_err());
        let mut changed = ACCEPT;
        changed[at] = octet;
        prop_assert_eq!(nemo().verify_leniently(&changed, SECRET).is_ok(), changed == ACCEPT);
    }
}
