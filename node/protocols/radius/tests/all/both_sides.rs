//! Another implementation and the server side agree on any input, and a reply is valid for a single request only.

use proptest::collection::vec;
use proptest::prelude::*;

use quorate_nas::{Received, ReplyCode, ReplyError, Request, rfc2865};
use quorate_radius::{
    AccessRequest, AttributeType, EncodeError, MessageAuthenticator, Packet, Reply, ReplyTo, SharedSecret,
};

const SECRET: &[u8] = b"between us";

proptest! {
    #[test]
    fn a_request_arrives_as_it_was_meant(
        user in vec(any::<u8>(), 1..=253).prop_filter("a terminator is removed", |it| !it.ends_with(&[0])),
        password in "[ -~]{0,128}",
        state in proptest::option::of(vec(any::<u8>(), 0..=253)),
        secret in vec(any::<u8>(), 1..=70),
        identifier: u8,
        authenticator: [u8; 16],
    ) {
        let mut request = Request::access(&user).password(password.as_bytes());
        if let Some(state) = &state {
            request = request.state(state);
        }
        let sent = request.encode(identifier, authenticator, &secret).unwrap();
        let secret = SharedSecret::new(&secret);
        let packet = Packet::decode(sent.datagram()).unwrap();
        prop_assert_eq!(packet.message_authenticator(&secret), MessageAuthenticator::Valid);
        let parsed = AccessRequest::parse(&packet, &secret).unwrap();
        prop_assert_eq!(parsed.user_name, user);
        prop_assert_eq!(&parsed.password[..], password.as_bytes());
        prop_assert_eq!(parsed.state, state);
    }

    #[test]
    fn a_reply_is_valid_for_its_own_request_only(
        message in "\\PC{0,600}",
        state in vec(any::<u8>(), 0..=253),
        other: [u8; 16],
    ) {
        let request = Request::access(b"ada").password(b"x");
        let sent = request.encode(1, [42; 16], SECRET).unwrap();
        let to = ReplyTo::of(&Packet::decode(sent.datagram()).unwrap());
        let reply = Reply::challenge(&state).message(&message).encode_signed(&to, &SharedSecret::new(SECRET)).unwrap();
        let answer = sent.verify(&reply, SECRET).unwrap();
        prop_assert_eq!(answer.code, ReplyCode::Challenge);
        prop_assert_eq!(answer.messages.concat(), message);
        prop_assert_eq!(answer.state, Some(state));
        prop_assume!(other != [42; 16]);
        let stranger = request.encode(1, other, SECRET).unwrap();
        prop_assert_eq!(stranger.verify(&reply, SECRET), Err(ReplyError::ResponseAuthenticator));
    }

    #[test]
    fn added_attributes_arrive_in_order_as_far_as_the_packet_holds_them(
        added in vec((prop_oneof![Just(0), 1u32..], 85u8..=200, vec(any::<u8>(), 0..=260)), 0..60),
        proxies in 0..5usize,
    ) {
        let mut request = Request::access(b"ada").password(b"x");
        for _ in 0..proxies {
            request = request.attribute(rfc2865::PROXY_STATE_TYPE, &[7; 200]);
        }
        let sent = request.encode(1, [42; 16], SECRET).unwrap();
        let to = ReplyTo::of(&Packet::decode(sent.datagram()).unwrap());
        let mut reply = Reply::accept();
        let mut expected = Vec::new();
        for (vendor, number, value) in added {
            if reply.try_add(&to, &SharedSecret::new(SECRET), vendor, number, &value).is_ok() {
                expected.push(Received { vendor, number, value });
            }
        }
        let reply = reply.encode_signed(&to, &SharedSecret::new(SECRET)).unwrap();
        prop_assert!(reply.len() <= 4_096);
        prop_assert_eq!(sent.verify(&reply, SECRET).unwrap().attributes, expected);
    }
}

#[test]
fn a_reply_with_any_bit_changed_is_rejected() {
    let sent = Request::access(b"ada")
        .password(b"x")
        .encode(1, [42; 16], SECRET)
        .unwrap();
    let to = ReplyTo::of(&Packet::decode(sent.datagram()).unwrap());
    let reply = Reply::reject()
        .message("No")
        .encode_signed(&to, &SharedSecret::new(SECRET))
        .unwrap();
    for bit in 0..reply.len() * 8 {
        let mut changed = reply.clone();
        changed[bit / 8] ^= 1 << (bit % 8);
        assert!(sent.verify(&changed, SECRET).is_err(), "bit {bit}");
    }
}

#[test]
fn values_that_are_too_long_are_errors_and_not_truncated() {
    let secret = SharedSecret::new(SECRET);
    let too_long = [b'x'; 254];
    let mut request = Request::access(b"a");
    for _ in 0..15 {
        request = request.attribute(rfc2865::PROXY_STATE_TYPE, &too_long[..253]);
    }
    let sent = request.encode(0, [0; 16], SECRET).unwrap();
    let to = ReplyTo::of(&Packet::decode(sent.datagram()).unwrap());
    let reply = Reply::challenge(&too_long[..253]).message(&"y".repeat(50));
    assert_eq!(reply.encode_signed(&to, &secret), Err(EncodeError::PacketTooLong));
    assert!(
        Reply::reject().encode_signed(&to, &secret).is_ok(),
        "a bare reject still fits"
    );
    let state = Reply::challenge(&too_long).encode_signed(&to, &secret);
    assert_eq!(state, Err(EncodeError::ValueTooLong(AttributeType::STATE)));
}

/// The fingerprint is computed over these octets.
#[test]
fn a_packet_ends_where_its_length_says_whatever_padding_follows() {
    let sent = Request::access(b"ada")
        .password(b"x")
        .encode(1, [1; 16], SECRET)
        .unwrap();
    let mut padded = sent.datagram().to_vec();
    padded.extend_from_slice(&[0xff; 9]);
    assert_eq!(Packet::decode(&padded).unwrap().bytes(), sent.datagram());
}
